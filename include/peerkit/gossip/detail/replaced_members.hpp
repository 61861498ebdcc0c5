// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tells the members that have failed from those that have restarted with a new identity.
#ifndef PEERKIT_GOSSIP_DETAIL_REPLACED_MEMBERS_HPP
#define PEERKIT_GOSSIP_DETAIL_REPLACED_MEMBERS_HPP

#include <peerkit/core/endpoint.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/member_snapshot.hpp>

#include <array>
#include <cstddef>
#include <map>
#include <optional>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// A suspected or dead member is replaced if another has the same name and address, and is alive or started later. That
/// is how a node without an identity file looks after a restart. Members behind NAT never count, because machines in
/// different private networks often share both name and address.
///
/// The members of each name are read once, on demand. The snapshot must outlive this object. Not thread safe.
class replaced_members {
public:
    /// A number of members for each of "alive", "suspect", "dead", "left" and "replaced".
    using counts = std::array<std::pair<std::string_view, std::size_t>, 5>;

    explicit replaced_members(member_snapshot const& cluster) noexcept : cluster_{cluster} {}
    explicit replaced_members(member_snapshot const&&) = delete;

    /// Returns the latest member in this one's place; nothing unless it is replaced.
    [[nodiscard]] std::optional<member_view> successor(member_view const& member) const {
        using enum membership::member_state;
        if (member.state() == alive || member.state() == left || is_behind_nat(member)) return std::nullopt;
        auto const& occupants = occupants_named(member.record().name());
        auto const found = occupants.find(member.record().first_endpoint());
        if (found == occupants.end() || found->second.id() == member.id()) return std::nullopt;
        return found->second;
    }
    /// Counts every member once: the replaced ones are neither "suspect" nor "dead".
    [[nodiscard]] PEERKIT_DECL counts census() const;

private:
    using occupant_map = std::map<ip_endpoint, member_view>;

    [[nodiscard]] static bool is_behind_nat(member_view const& member) noexcept {
        return member.snapshot_row()->path().hidden;
    }
    [[nodiscard]] PEERKIT_DECL occupant_map const& occupants_named(std::string_view name) const;

    member_snapshot const& cluster_;
    mutable std::map<std::string_view, occupant_map> by_name_;
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/gossip/detail/replaced_members.ipp>
#endif

#endif
