// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The addresses of members that answer only where their packets come from.
#ifndef PEERKIT_MEMBERSHIP_DETAIL_RETURN_PATHS_HPP
#define PEERKIT_MEMBERSHIP_DETAIL_RETURN_PATHS_HPP

#include <peerkit/core/endpoint.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/membership/detail/address_book.hpp>
#include <peerkit/membership/detail/plain_vector.hpp>
#include <peerkit/membership/member_table.hpp>

#include <cstddef>
#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace membership {

/// Endpoints from which members were heard although they do not announce them: those of members behind address
/// translation. Each is one more to try. Once the member has answered there several times in a row, and not at an
/// address it announces, everything is sent there (`member::elsewhere`), until it answers at an announced one. Capped;
/// not thread safe.
class return_paths {
public:
    /// Members that are kept. Further ones take the place of those that are reached at an announced address as well.
    static constexpr std::size_t most = 256;
    /// Answers in a row.
    static constexpr std::uint8_t needed = 3;

    [[nodiscard]] bool empty() const noexcept { return paths_.empty(); }
    /// None if that member is heard at its own addresses only.
    [[nodiscard]] PEERKIT_DECL ip_endpoint find(slot at) const noexcept;
    /// An authenticated datagram of a member came from an endpoint it does not announce. What is sent to a member that
    /// moved goes to its announced address again until it has answered at the new endpoint.
    /// `rule` is asked about endpoints that are new; those it does not allow are never used.
    PEERKIT_DECL void heard(member_table& table, slot at, ip_endpoint const& where, contact_rule const& rule = {});
    /// A member answered what was sent to `where`. True, once, if it turns out to be reached at no announced address.
    [[nodiscard]] PEERKIT_DECL bool answered(member_table& table, slot at, ip_endpoint const& where) noexcept;
    /// Adds the endpoint of a member to those it announces: as the first where it is in use and no other is looked for,
    /// else as the last.
    PEERKIT_DECL void add_to(address_book::endpoints& ways, member const& row, slot at, bool look) const noexcept;
    /// The slot is another member's from now on, or the member announces other addresses.
    PEERKIT_DECL void forget(member& row, slot at) noexcept;

private:
    struct path {
        ip_endpoint where{};
        slot at = no_slot;
        std::uint8_t answers = 0; ///< in a row
        bool told = false;
        bool barred = false; ///< the host does not let this node send there
    };

    plain_vector<path> paths_;
};

} // namespace membership
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/membership/impl/return_paths.ipp>
#endif

#endif
