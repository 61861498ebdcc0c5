// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Detects two machines that use the same address.
#ifndef PEERKIT_GOSSIP_NAT_ADDRESS_CONFLICTS_HPP
#define PEERKIT_GOSSIP_NAT_ADDRESS_CONFLICTS_HPP

#include <peerkit/core/bounded_text.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/members/plain_vector.hpp>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// Reports a conflict when packets from one address keep alternating between nodes. After a mere handover, the previous
/// node stays silent there. An address is watched only once a hello has come from it while another member announces it,
/// so this is normally empty. Not thread safe.
class address_conflicts {
public:
    static constexpr std::size_t max_watched = 8;
    /// How often an earlier sender must reappear. Packets may be reordered, so at most one per `min_interval` counts.
    static constexpr unsigned min_alternations = 3;
    static constexpr duration min_interval = std::chrono::seconds{1};
    static constexpr duration watch_time = std::chrono::minutes{5}; ///< from the last change of sender

    struct node {
        short_id id{};
        bounded_text<limits::name> name{};
        /// The session and counter of a hello, which no replay window protects. Zero for other packets.
        std::pair<std::uint64_t, std::uint64_t> frame{};
    };

    [[nodiscard]] bool empty() const noexcept { return watched_.empty(); }
    /// Starts watching `where`, which `occupant` announces too. Returns true on a conflict.
    bool on_hello(ip_endpoint const& where, node const& sender, node const& occupant, time_point now) {
        if (find(where) == nullptr) {
            if (watched_.size() == max_watched) watched_.erase(watched_.begin());
            watched_.push_back({where, {occupant}, 0, now});
        }
        return on_packet(where, sender, now);
    }
    /// Returns true on a conflict. Ignores addresses that are not watched.
    bool on_packet(ip_endpoint const& where, node const& sender, time_point now) noexcept {
        watched_address* const entry = find(where);
        if (entry == nullptr) return false;
        auto const known =
            std::find_if(entry->nodes.begin(), entry->nodes.end(), [&](node const& n) { return n.id == sender.id; });
        bool const is_known = known != entry->nodes.end();
        if (is_known && sender.frame != node{}.frame && sender.frame <= known->frame) return false; // a replay
        auto const frame = is_known ? std::max(sender.frame, known->frame) : sender.frame;
        bool const is_same_sender = known == entry->nodes.begin();
        std::rotate(entry->nodes.begin(), is_known ? known : entry->nodes.end() - 1,
                    is_known ? known + 1 : entry->nodes.end());
        entry->nodes.front() = {sender.id, sender.name, frame};
        if (is_same_sender) return false;
        if (is_known && now - entry->changed < min_interval) return false;
        entry->changed = now;
        entry->alternations += is_known ? 1 : 0;
        return entry->alternations >= min_alternations;
    }
    [[nodiscard]] bool watches(ip_endpoint const& where) const noexcept { return find(where) != nullptr; }
    void expire(time_point now) noexcept {
        watched_.erase_if([&](watched_address const& entry) { return now - entry.changed >= watch_time; });
    }
    /// The two most recent senders at an address.
    [[nodiscard]] std::array<node, 2> nodes_at(ip_endpoint const& where) const noexcept {
        watched_address const* const entry = find(where);
        return entry == nullptr ? std::array<node, 2>{} : std::array<node, 2>{entry->nodes[0], entry->nodes[1]};
    }

private:
    struct watched_address {
        ip_endpoint where{};
        std::array<node, 4> nodes{}; ///< the most recent sender first
        unsigned alternations = 0;
        time_point changed{};
    };

    [[nodiscard]] watched_address* find(ip_endpoint const& where) const noexcept {
        return watched_.find_if([&](watched_address const& entry) { return entry.where == where; });
    }

    membership::detail::plain_vector<watched_address> watched_;
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
