// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Describes a user message that has arrived, or the result of one that was sent.
#ifndef PEERKIT_GOSSIP_DELIVERY_HPP
#define PEERKIT_GOSSIP_DELIVERY_HPP

#include <peerkit/core/bounded_text.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

/// Identifies a request or a reliable message until it has ended. Never 0; not used again within 2^32 requests.
enum class request_id : std::uint64_t {};

/// What a delivery is.
enum class delivery_kind : std::uint8_t {
    broadcast, ///< a message to all members
    message,   ///< a message to this node
    request,   ///< a request to this node; answer it with `respond`, or refuse it with `decline`
    response,  ///< the answer to a request of this node
    confirmed, ///< a reliable message of this node has reached the host of `from`
    failed,    ///< a request or reliable message of this node has failed; `why` is the reason
};

/// Returns the name of the enumerator.
[[nodiscard]] constexpr std::string_view to_string(delivery_kind kind) noexcept {
    switch (kind) {
    case delivery_kind::broadcast: return "broadcast";
    case delivery_kind::message: return "message";
    case delivery_kind::request: return "request";
    case delivery_kind::response: return "response";
    case delivery_kind::confirmed: return "confirmed";
    case delivery_kind::failed: return "failed";
    }
    return "unknown";
}

/// Everything about a delivery except its payload. Handlers get it as `incoming::what`. A host without Asio gets it as
/// `message` of the action `deliver`, whose `bytes` are the payload.
struct delivery {
    delivery_kind kind{};
    /// The member that sent the message, or to which this node sent its own. It is authentic: no other member can send
    /// in its name. In an open network that holds only for broadcasts, which are signed.
    node_id from{};
    bounded_text<limits::topic> topic{};
    request_id request{}; ///< zero for broadcasts and messages
    /// For broadcasts: identifies the run of the sender. It grows with every start.
    std::uint64_t session = 0;
    /// For broadcasts: their number in this run, counted from 1. Broadcasts can arrive in any order.
    std::uint64_t sequence = 0;
    /// For `failed`: the reason. After `request_busy` and `request_refused` the member has not handled the request.
    /// After `request_failed` its handler has failed, and after `request_answer_lost` it has handled the request. After
    /// `request_timed_out`, `no_path`, `not_reachable`, `not_admitted` and `not_running` that is not known.
    std::optional<error> why{};
    /// For reliable messages to this node: pass it to `decline` or `report_failure` if no handler takes the message.
    /// Otherwise the message is confirmed with the next `on_tick`, unless `defer_confirmation` is called. Zero for all
    /// others.
    request_id confirms{};

    /// Returns `confirms` for a reliable message, and otherwise `request`: zero if the sender waits for nothing.
    [[nodiscard]] constexpr request_id awaited() const noexcept {
        return confirms != request_id{} ? confirms : request;
    }
};

/// Whether a message that has waited in a queue may still be handled; see `engine_core::access_of`.
enum class sender_access : std::uint8_t {
    granted, ///< the sender is still a member
    /// The request arrived under a network key that has been removed since. A sender that has a current key
    /// retransmits it, which restores `granted`.
    suspended,
    denied, ///< the sender was removed
};

/// What a node still owes to its clients; see `engine_core::drain`.
struct drain_status {
    std::size_t handlers = 0;  ///< requests and reliable messages that the host has yet to finish
    std::size_t responses = 0; ///< responses that may not have arrived yet
};

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
