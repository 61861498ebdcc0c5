// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Notices that two machines use one address.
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

/// Two machines have one address if packets of two nodes arrive from it in turn. A node that was replaced at its
/// address, or has moved, sends nothing from there any more. The engine watches an address from the moment when a node
/// calls from it that another member announces. Empty in an ordinary cluster. Not thread safe.
class address_conflicts {
public:
    static constexpr std::size_t most = 8; ///< addresses that are watched
    /// So often packets of one node must follow on those of another one. Packets may overtake one another, so that
    /// counts once in a `pace`.
    static constexpr unsigned needed = 3;
    static constexpr duration pace = std::chrono::seconds{1};
    static constexpr duration memory = std::chrono::minutes{5}; ///< an address without a change is not watched any more

    struct node {
        short_id id{};
        bounded_text<limits::name> name{};
        /// Of its latest frame, if it is no member: a recording of an earlier one does not count.
        std::pair<std::uint64_t, std::uint64_t> frame{};
    };

    [[nodiscard]] bool empty() const noexcept { return places_.empty(); }
    /// `caller` calls from `where`, which `there` announces as well. True if both are there.
    PEERKIT_DECL bool on_hello(ip_endpoint const& where, node const& caller, node const& there, time_point now);
    /// A packet of a member arrived from `where`. True if another one is there as well.
    PEERKIT_DECL bool on_packet(ip_endpoint const& where, node const& by, time_point now) noexcept;
    [[nodiscard]] bool watches(ip_endpoint const& where) const noexcept { return find(where) != nullptr; }
    PEERKIT_DECL void expire(time_point now) noexcept;
    /// The two nodes whose packets arrived from there last.
    [[nodiscard]] PEERKIT_DECL std::array<node, 2> nodes_at(ip_endpoint const& where) const noexcept;

private:
    struct place {
        ip_endpoint where{};
        std::array<node, 4> nodes{}; ///< the latest first
        unsigned returns = 0;
        time_point changed{};
    };

    [[nodiscard]] PEERKIT_DECL place* find(ip_endpoint const& where) const noexcept;

    membership::detail::plain_vector<place> places_;
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/gossip/impl/nat/address_conflicts.ipp>
#endif

#endif
