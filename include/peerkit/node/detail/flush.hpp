// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Waits until other members have a node's entries and broadcasts, and pushes the entries that they lack.
#ifndef PEERKIT_NODE_DETAIL_FLUSH_HPP
#define PEERKIT_NODE_DETAIL_FLUSH_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/engine_core.hpp>
#include <peerkit/gossip/error.hpp>
#include <peerkit/gossip/members/plain_vector.hpp>
#include <peerkit/wire/detail/flush_message.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace node::detail {

/// Collects acknowledgements for the entries and broadcasts that the node has at construction. The host calls `step`
/// periodically, sends the returned requests on `wire::flush_topic`, and passes each result to `on_response`.
///
/// The flush succeeds once `quorum` members (all live ones, if there are fewer) have confirmed everything; gossip does
/// the rest. It asks this node's successors in id order, and adds one per second so that no member can stall it.
class flush {
public:
    static constexpr std::size_t quorum = 3;
    static constexpr duration request_timeout = std::chrono::seconds{2};

    enum class state : std::uint8_t {
        waiting,
        confirmed,
        alone, ///< no member could confirm anything
    };
    struct request {
        node_id to{};
        std::vector<std::byte> payload{};
    };

    PEERKIT_DECL flush(gossip::engine_core const& engine, time_point now);

    /// As of the latest `step`.
    [[nodiscard]] state status() const noexcept { return state_; }
    /// The numbers of entries and broadcasts that the slowest member of the quorum has yet to confirm.
    /// @{
    [[nodiscard]] std::size_t entries_left() const noexcept { return entries_.size() - quorum_progress_.entries; }
    [[nodiscard]] std::size_t broadcasts_left() const noexcept {
        return broadcasts_.size() - quorum_progress_.broadcasts + stale_broadcasts_;
    }
    /// @}

    /// Re-reads the member list, updates the status and returns the requests that are due.
    [[nodiscard]] PEERKIT_DECL std::vector<request> step(gossip::engine_core const& engine, time_point now);

    PEERKIT_DECL void on_response(node_id const& from, result<std::vector<std::byte>> const& outcome, time_point now);

private:
    static constexpr duration retry_delay = std::chrono::milliseconds{100}; ///< after a failure, or no progress
    static constexpr std::size_t max_request_size = std::size_t{32} << 10U;

    /// Counts from the front of `entries_` and `broadcasts_`.
    struct progress {
        std::size_t entries = 0;
        std::size_t broadcasts = 0;

        friend auto operator<=>(progress const&, progress const&) = default;
    };
    struct peer_state {
        progress confirmed{};
        progress sent{};                             ///< in the latest request
        time_point next_request = time_point::min(); ///< `never` while a request is in flight
        std::size_t size_limit = 0;                  ///< 0 until the first response, since most members need no entries
        bool is_second_pass = false;                 ///< it has confirmed each entry once
        bool supports_flush = true;                  ///< false for a minimal client
    };

    [[nodiscard]] progress total() const noexcept { return {entries_.size(), broadcasts_.size()}; }

    /// Returns the members to ask, in ring order. Suspects come last and are not counted in `alive`.
    [[nodiscard]] PEERKIT_DECL std::vector<node_id> successors(gossip::engine_core const& engine,
                                                               std::size_t& alive) const;

    /// Replaces each entry with its latest version, because members confirm only the version that they hold.
    PEERKIT_DECL void refresh_entries(gossip::engine_core const& engine);
    [[nodiscard]] PEERKIT_DECL std::vector<std::byte> encode_request(peer_state& member, time_point now) const;

    time_point started_;
    wire::flush_question header_{.lowest_version = ~std::uint64_t{0}};
    std::vector<std::vector<std::byte>> entries_;
    membership::detail::plain_vector<std::pair<std::uint64_t, time_point>> broadcasts_; ///< sequence number, send time
    /// Broadcasts sent before the node learnt that its clock is behind its previous session. Nobody can confirm them.
    std::size_t stale_broadcasts_ = 0;
    std::map<node_id, peer_state> peers_;
    progress quorum_progress_{};
    state state_ = state::waiting;
};

} // namespace node::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/node/detail/flush.ipp>
#endif

#endif
