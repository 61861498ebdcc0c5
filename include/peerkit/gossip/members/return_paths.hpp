// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The observed source addresses of members behind NAT.
#ifndef PEERKIT_GOSSIP_MEMBERS_RETURN_PATHS_HPP
#define PEERKIT_GOSSIP_MEMBERS_RETURN_PATHS_HPP

#include <peerkit/core/endpoint.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/member_table.hpp>
#include <peerkit/gossip/members/address_book.hpp>
#include <peerkit/gossip/members/plain_vector.hpp>

#include <cstddef>
#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace membership {

/// Remembers the endpoint that a member sends from if it does not announce it, which usually means a NAT mapping. At
/// first this return path is only an extra address to probe. After `required_acks` consecutive acks there, all traffic
/// switches to it (`member::elsewhere`), until the member responds at an announced address again. Not thread safe.
class return_paths {
public:
    /// When the table is full, a new path replaces one that is not in use, or is dropped if all are.
    static constexpr std::size_t capacity = 256;
    static constexpr std::uint8_t required_acks = 3;

    [[nodiscard]] bool empty() const noexcept { return paths_.empty(); }
    /// Returns a member's return path, or an empty endpoint if it has none that the dial rule allows.
    [[nodiscard]] PEERKIT_DECL ip_endpoint find(slot at) const noexcept;
    /// Records an authenticated datagram from an endpoint that the member does not announce. If the endpoint has
    /// changed, traffic reverts to the announced address until the next ack from the new one. `rule` is consulted once
    /// per new endpoint.
    PEERKIT_DECL void heard(member_table& table, slot at, ip_endpoint const& where, contact_rule const& rule = {});
    /// Records an ack for a ping sent to `where`. Returns true the first time that traffic switches to the return path.
    [[nodiscard]] PEERKIT_DECL bool answered(member_table& table, slot at, ip_endpoint const& where) noexcept;
    /// Adds the return path to the endpoints to probe: first if it is in use and `retry_better` is false, otherwise
    /// last. If the list is full, its last endpoint is dropped.
    PEERKIT_DECL void add_to(address_book::endpoints& endpoints, member const& row, slot at,
                             bool retry_better) const noexcept;
    /// Drops a member's return path. Call it when the slot is reused or the member announces different addresses.
    PEERKIT_DECL void forget(member& row, slot at) noexcept;

private:
    struct path {
        ip_endpoint where{};
        slot at = no_slot;
        std::uint8_t consecutive_acks = 0;
        bool is_reported = false;
        bool is_forbidden = false; ///< rejected by the dial rule
    };

    detail::plain_vector<path> paths_;
};

} // namespace membership
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/gossip/members/return_paths.ipp>
#endif

#endif
