// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Stable names of the `gossip_error` values, for metric labels.
#ifndef PEERKIT_GOSSIP_DETAIL_REFUSAL_NAME_HPP
#define PEERKIT_GOSSIP_DETAIL_REFUSAL_NAME_HPP

#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/error.hpp>

#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

/// Returns the enumerator's name. Unlike the error's message, it does not change between releases.
///
/// @par Example
/// @code
/// log(gossip::refusal_name(gossip::gossip_error::bad_signature)); // "bad_signature"
/// @endcode
[[nodiscard]] constexpr std::string_view refusal_name(gossip_error why) noexcept {
    return peerkit::detail::row_of<domain_of<gossip_error>::rows>(why).name;
}

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
