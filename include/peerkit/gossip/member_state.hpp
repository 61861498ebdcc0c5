// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The states of a member and their order.
#ifndef PEERKIT_GOSSIP_MEMBER_STATE_HPP
#define PEERKIT_GOSSIP_MEMBER_STATE_HPP

#include <peerkit/detail/config.hpp>

#include <compare>
#include <cstdint>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace membership {

/// The state of a member, as one node sees it. If two nodes disagree about the same incarnation, the higher value wins.
enum class member_state : std::uint8_t {
    alive = 0,   ///< it answers, or another member has announced it
    suspect = 1, ///< it did not answer; it becomes `dead` unless it refutes that in time
    dead = 2,    ///< it did not refute the suspicion in time
    left = 3,    ///< it has announced that it leaves, or was forced to leave
};

/// How a member that is dead or has left departed. At the same incarnation, the higher value wins.
enum class departure : std::uint8_t {
    local,     ///< this node declared it dead while it heard from nobody, and tells no other member
    confirmed, ///< the usual case
    forced,    ///< an operator forced it to leave after it died
    pruned,    ///< and asked for its removal
};

/// Returns "alive", "suspect", "dead" or "left".
[[nodiscard]] constexpr std::string_view to_string(member_state state) noexcept {
    switch (state) {
    case member_state::alive: return "alive";
    case member_state::suspect: return "suspect";
    case member_state::dead: return "dead";
    case member_state::left: return "left";
    }
    return "unknown";
}

/// Incarnation and state of a member. Of two views of a member, the greater one is newer: first the incarnation counts,
/// then the state.
///
/// @par Example
/// @code
/// using membership::member_state, membership::standing;
/// log(standing{7, member_state::alive} < standing{7, member_state::dead}); // true
/// log(standing{7, member_state::dead} < standing{8, member_state::alive}); // true
/// @endcode
struct standing {
    std::uint64_t incarnation = 0;
    member_state state = member_state::alive;
    [[nodiscard]] friend constexpr auto operator<=>(standing const&, standing const&) noexcept = default;
};

} // namespace membership
PEERKIT_END_NAMESPACE

#endif
