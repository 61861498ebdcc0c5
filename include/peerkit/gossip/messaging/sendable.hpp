// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Validates the topic and size of an application's message.
#ifndef PEERKIT_GOSSIP_MESSAGING_SENDABLE_HPP
#define PEERKIT_GOSSIP_MESSAGING_SENDABLE_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/error.hpp>
#include <peerkit/wire/detail/user_message.hpp>

#include <cstddef>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// @par Errors those of `wire::check_topic`; `message_too_large`
[[nodiscard]] inline result<void> check_sendable(std::string_view topic, byte_view payload,
                                                 std::size_t max_size) noexcept {
    if (auto ok = wire::check_topic(topic); !ok) return ok;
    if (payload.size() > max_size)
        return fail_over_limit(gossip_error::message_too_large, payload.size(), max_size, "payload");
    return {};
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
