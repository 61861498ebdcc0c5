// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Detects two machines that use the same address.
#ifndef PEERKIT_GOSSIP_DETAIL_NAT_ADDRESS_CONFLICTS_HPP
#define PEERKIT_GOSSIP_DETAIL_NAT_ADDRESS_CONFLICTS_HPP

#include <peerkit/core/bounded_text.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/membership/detail/plain_vector.hpp>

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
    PEERKIT_DECL bool on_hello(ip_endpoint const& where, node const& sender, node const& occupant, time_point now);
    /// Returns true on a conflict. Ignores addresses that are not watched.
    PEERKIT_DECL bool on_packet(ip_endpoint const& where, node const& sender, time_point now) noexcept;
    [[nodiscard]] bool watches(ip_endpoint const& where) const noexcept { return find(where) != nullptr; }
    PEERKIT_DECL void expire(time_point now) noexcept;
    /// The two most recent senders at an address.
    [[nodiscard]] PEERKIT_DECL std::array<node, 2> nodes_at(ip_endpoint const& where) const noexcept;

private:
    struct watched_address {
        ip_endpoint where{};
        std::array<node, 4> nodes{}; ///< the most recent sender first
        unsigned alternations = 0;
        time_point changed{};
    };

    [[nodiscard]] PEERKIT_DECL watched_address* find(ip_endpoint const& where) const noexcept;

    membership::detail::plain_vector<watched_address> watched_;
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/gossip/impl/nat/address_conflicts.ipp>
#endif

#endif
