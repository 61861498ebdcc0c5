// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The properties that every simulated cluster must have, by number.
#ifndef PEERKIT_SIM_DETAIL_PROPERTY_HPP
#define PEERKIT_SIM_DETAIL_PROPERTY_HPP

#include <peerkit/detail/config.hpp>

#include <cstdint>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace sim {

/// What must hold in every simulated cluster. The value of an enumerator is the number of the property, such as 8 for
/// "P8".
enum class property : std::uint8_t {
    none = 0,                      ///< not a property: the node or the test broke a rule of the simulation
    only_grows = 3,                ///< the member list of a node never returns to older information
    own_incarnation_grows = 4,     ///< the incarnation of a node never decreases within a run
    signed_by_subject = 5,         ///< members are shown only with what they signed
    no_resurrection = 8,           ///< a member that left does not return with the same incarnation
    replay_is_nothing = 9,         ///< a replayed packet or stream has no effect
    alive_to_itself = 10,          ///< a node is alive in its own member list
    events_tell_the_view = 11,     ///< the events of a node match its member list
    fits_a_datagram = 19,          ///< no datagram is too large
    strangers_change_nothing = 20, ///< packets without the network key have no effect
    strangers_get_no_answer = 21,  ///< packets without the network key get no answer
    known_destinations = 23,       ///< nodes send only to addresses that they learnt
    bounded_traffic = 25,          ///< a node sends a limited number of datagrams
    bounded_bytes = 26,            ///< a node sends a limited number of bytes
    bounded_memory = 27,           ///< member lists and streams stay within their limits
    bounded_checks = 28,           ///< a node checks a limited number of signatures
    quiescence = 30,               ///< while nothing happens, nodes send probes and nothing else
    stored_before_said = 33,       ///< a node stores an incarnation before it announces it
    completeness = 35,             ///< all nodes notice when a node ends
    accuracy = 37,                 ///< a healthy node is not declared dead
    convergence = 38,              ///< after the last fault all nodes see each other
    liars_bring_down_nobody = 40,  ///< dishonest members cannot have others declared dead
    discovery_goes_on = 42,        ///< nodes search for others again and again
    coverage = 45,                 ///< every kind of incident occurs in a sweep
    broadcasts_arrive = 46,        ///< a broadcast arrives at every node that stays connected
    requests_end = 47,             ///< a request is handled at most once, and its sender learns the result
    entries_agree = 48,            ///< all nodes have the same records and entries
    one_holder = 49,               ///< if two nodes have one key, all others see the same one
    faults_are_contained = 50,     ///< one node's outage makes no healthy member refute or accuse another
    faults_are_cheap = 51,         ///< one node's outage costs the others few signature checks and bytes
    overload_ends = 52,            ///< a cluster with CPU to spare returns to idle after an overload or a mass start
    mass_failure_is_detected = 53, ///< the survivors of a mass failure soon know of it
    gossip_is_even = 54,           ///< no member receives much more than its share, even after churn
    joining_is_cheap = 55,         ///< a joiner's signature checks follow the number of live members
    reverts_lose_nothing = 56,     ///< messages arrive again shortly after a node is reverted to a snapshot
    isolation = 57,                ///< sick members neither slow down detection nor keep healthy members busy
    accounting = 58,               ///< a broadcast is delivered, or reported as lost
};

/// Returns the number and name of a property, such as "P8 no resurrection"; empty for `none`.
///
/// @par Example
/// @code
/// for (sim::violation const& v : world.violations()) log(sim::to_string(v.broken));
/// @endcode
[[nodiscard]] constexpr std::string_view to_string(property p) noexcept {
    switch (p) {
    case property::none: return "";
    case property::only_grows: return "P3 a view only grows";
    case property::own_incarnation_grows: return "P4 the own incarnation grows";
    case property::signed_by_subject: return "P5 only what the subject signed";
    case property::no_resurrection: return "P8 no resurrection";
    case property::replay_is_nothing: return "P9 a replay is nothing";
    case property::alive_to_itself: return "P10 a node is alive to itself";
    case property::events_tell_the_view: return "P11 events tell the view";
    case property::fits_a_datagram: return "P19 it fits a datagram";
    case property::strangers_change_nothing: return "P20 strangers change nothing";
    case property::strangers_get_no_answer: return "P21 strangers get no answer";
    case property::known_destinations: return "P23 only known destinations";
    case property::bounded_traffic: return "P25 bounded traffic";
    case property::bounded_bytes: return "P26 bounded bytes";
    case property::bounded_memory: return "P27 bounded memory";
    case property::bounded_checks: return "P28 bounded signature checks";
    case property::quiescence: return "P30 quiescence";
    case property::stored_before_said: return "P33 stored before said";
    case property::completeness: return "P35 the crashed are found";
    case property::accuracy: return "P37 no healthy node is declared dead";
    case property::convergence: return "P38 all see all in the end";
    case property::liars_bring_down_nobody: return "P40 dishonest members bring down no node";
    case property::discovery_goes_on: return "P42 discovery goes on";
    case property::coverage: return "P45 every fault strikes";
    case property::broadcasts_arrive: return "P46 broadcasts arrive";
    case property::requests_end: return "P47 requests are carried out once and end";
    case property::entries_agree: return "P48 all nodes hold the same in the end";
    case property::one_holder: return "P49 all agree who has a key";
    case property::faults_are_contained: return "P50 faults are contained";
    case property::faults_are_cheap: return "P51 faults are cheap";
    case property::overload_ends: return "P52 overload ends";
    case property::mass_failure_is_detected: return "P53 mass failure is detected";
    case property::gossip_is_even: return "P54 gossip is evenly spread";
    case property::joining_is_cheap: return "P55 joining is cheap";
    case property::reverts_lose_nothing: return "P56 a revert loses no later message";
    case property::isolation: return "P57 sick members are isolated";
    case property::accounting: return "P58 every broadcast is accounted for";
    }
    return "an unknown property";
}

} // namespace sim
PEERKIT_END_NAMESPACE

#endif
