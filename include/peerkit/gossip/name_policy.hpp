// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The rule for two nodes with the same name.
#ifndef PEERKIT_GOSSIP_NAME_POLICY_HPP
#define PEERKIT_GOSSIP_NAME_POLICY_HPP

#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/member_state.hpp>
#include <peerkit/gossip/member_table.hpp>
#include <peerkit/gossip/members/slot_index.hpp>
#include <peerkit/wire/record.hpp>

#include <cstdint>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

/// What happens if two live members have the same name. All nodes of a network should use the same policy.
///
/// Nodes are identified by their keys, and by default names need not be unique. The node that was started first is the
/// one with the lower incarnation. Any member can announce any name, so a name does not prove an identity.
///
/// @par Example
/// @code
/// config.names = gossip::name_policy::refuse;
/// @endcode
enum class name_policy : std::uint8_t {
    allow,   ///< several members may have the same name
    refuse,  ///< the node that was started first keeps the name; others are refused until it is dead or has left
    replace, ///< the node that was started last gets the name; the other one is dropped
};

/// Returns true if the node of `claim` may use a name that the node of `held` has already.
[[nodiscard]] constexpr bool wins_name(name_policy policy, wire::record_key const& claim,
                                       wire::record_key const& held) noexcept {
    std::pair const claimed{claim.incarnation, claim.subject}, holding{held.incarnation, held.subject};
    return policy == name_policy::allow || (policy == name_policy::refuse ? claimed < holding : holding < claimed);
}

namespace detail {

/// Finds members by name. Not thread safe.
class name_index {
public:
    void note(membership::slot at, std::string_view name) {
        (void)index_.note(at, membership::detail::slot_index::hash_of(as_bytes(name)));
    }
    void clear(membership::slot at) noexcept { index_.clear(at); }
    /// The row of a member with that name that is alive or suspected, other than `except`; `no_slot` if there is none.
    [[nodiscard]] membership::slot find(membership::member_table const& table, std::string_view name,
                                        membership::slot except) const noexcept {
        using namespace membership;
        for (slot at = index_.first(membership::detail::slot_index::hash_of(as_bytes(name))); at != no_slot;
             at = index_.next(at)) {
            member const& row = table[at];
            if (at != except && row.used && row.state <= member_state::suspect && row.record().name() == name)
                return at;
        }
        return no_slot;
    }

private:
    membership::detail::slot_index index_;
};

} // namespace detail
} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
