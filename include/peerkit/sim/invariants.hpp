// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What is checked in a simulated cluster: options, limits, and violations.
#ifndef PEERKIT_SIM_INVARIANTS_HPP
#define PEERKIT_SIM_INVARIANTS_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/engine_core.hpp>
#include <peerkit/gossip/event.hpp>
#include <peerkit/gossip/member_state.hpp>
#include <peerkit/gossip/members/ring.hpp>
#include <peerkit/gossip/path.hpp>
#include <peerkit/gossip/tunables.hpp>
#include <peerkit/sim/detail/property.hpp>
#include <peerkit/sim/trace.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace sim {

/// A broken invariant.
struct violation {
    duration when{};          ///< since the start of the simulation
    node_index node = nobody; ///< the node that broke it; `nobody`: the cluster as a whole
    std::string what;         ///< what happened, as a sentence
    property broken{};        ///< the property that does not hold

    /// Returns the violation as a line of text, such as "1.500000 node 3: P8 no resurrection: a member that left is
    /// back with the same incarnation (node 4)".
    [[nodiscard]] std::string text() const {
        std::string const who = node == nobody ? std::string{"the world"} : "node " + std::to_string(node);
        std::string const name = broken == property::none ? "" : std::string{to_string(broken)} + ": ";
        return trace::seconds(when) + " " + who + ": " + name + what;
    }
};

/// For `invariant_options::views_per_call`: check the whole member list of a node after every call.
inline constexpr std::uint32_t every_call = ~std::uint32_t{0};

/// Which invariants are checked, how often, and with which limits. A limit of 0 is not checked. `invariants_of` returns
/// the limits that follow from the tunables of a node.
///
/// @par Example
/// @code
/// auto options = sim::options_for(nodes, 42);
/// options.invariants.views_per_call = sim::every_call; // thorough, for a small cluster
/// @endcode
struct invariant_options {
    bool enabled = true;
    /// How many members are compared per call into a node, on average. This decides what the checks cost. The member
    /// list of a node is always compared as a whole, as soon as enough calls were made. 0: only the cheap checks.
    std::uint32_t views_per_call = 2;
    std::size_t max_members = 0;            ///< members in the list of a node, dead ones included
    std::size_t max_streams = 0;            ///< streams of a node
    std::uint32_t replies_per_datagram = 0; ///< datagrams that a node sends because of a received one
    std::uint32_t timer_datagrams = 0;      ///< datagrams that the timer of a node sends per `period`, ...
    /// ... and in addition for each datagram that was received in this period and the one before.
    std::uint32_t timer_datagrams_per_received = 0;
    duration period = std::chrono::seconds{1};
    std::uint64_t datagram_bytes = 0;   ///< bytes in datagrams that a node sends per `period`, without those it relays
    std::uint32_t signature_checks = 0; ///< per second, for nodes with `counters()`
    std::uint32_t signature_burst = 0;  ///< signature checks at once in addition to `signature_checks`
    duration discovery_gap{};           ///< the longest time between two searches for other nodes
    /// In a network without faults, this long after the last change of membership, the whole cluster sends at most
    /// `quiet_per_mille` datagrams per 1,000 nodes and `period`.
    duration settled_after = std::chrono::minutes{2};
    std::uint32_t quiet_per_mille = 0;
    /// In a network without faults, this long after the last change of any kind, every node sees exactly the running
    /// nodes, and no healthy node is declared dead any more. Only for clusters in which all nodes can find each other,
    /// with a latency that suits the tunables.
    duration converged_after{};
    /// In a network that had no faults for this long, no member list has a node as alive or suspect that ended before
    /// that, whatever happens to other nodes.
    duration gone_after{};
    /// Streams that a relay may have in addition to `max_streams`.
    std::size_t relayed_streams = gossip::relay_limits{}.streams;
};

/// A broken property of a member list or event; false if everything is right.
struct objection {
    property broken{};
    char const* what = nullptr;
    /// Returns true if a property is broken.
    [[nodiscard]] explicit operator bool() const noexcept { return what != nullptr; }
};

/// Returns the limits that follow from the tunables of the nodes.
[[nodiscard]] constexpr invariant_options invariants_of(gossip::tunables const& t) noexcept {
    invariant_options o;
    o.max_members = t.max_members;
    o.max_streams = t.max_streams + t.max_connections + gossip::engine_core::unproven_streams;
    o.period = t.probe_period;
    // An answer, up to eight datagrams with what a comparison found missing, and questions to a few juries: after a
    // storm one datagram can bring several accusations forward (43 in all were seen in 1,000 random worlds).
    o.replies_per_datagram = 9 + 5 * static_cast<std::uint32_t>(gossip::detail::witness_set::most);
    auto const rounds = static_cast<std::uint32_t>(t.probe_period / t.eager_interval) + 2;
    // A period may hold the end of one probe and the beginning of the next; candidates are called in both families.
    // Members with several addresses are pinged at the others too.
    auto const other_addresses = static_cast<std::uint32_t>(limits::addresses) + t.direct_tries;
    o.timer_datagrams = 2U * (t.direct_tries + other_addresses + 2U * t.helpers) + rounds * t.fan_out + 4U * t.contacts;
    // All of them full, those of comparisons beside them; a last look is small.
    o.datagram_bytes = limits::datagram * (std::uint64_t{o.timer_datagrams} + t.comparison_packets);
    // Records, entries and broadcasts have a budget each, with two, ten and two seconds in hand.
    o.signature_checks = t.verifies_per_second + t.entry_verifies_per_second + t.message_verifies_per_second;
    o.signature_burst =
        2 * t.verifies_per_second + 10 * t.entry_verifies_per_second + 2 * t.message_verifies_per_second;
    // Last looks have a budget of their own, and with it a second in hand; they go to two addresses.
    auto const seconds = static_cast<std::uint32_t>(t.probe_period / std::chrono::seconds{1}) + 2U;
    o.timer_datagrams += 2U * t.looks_per_second * seconds;
    // Helping costs a repeated ping, to two addresses of the subject if it has them, and a nack.
    o.timer_datagrams_per_received = 3;
    // One ping and one ack, and a tenth for comparisons and what is called without being alive.
    auto const calls = 2 * t.contacts * static_cast<std::uint32_t>(1000 * t.probe_period / t.contact_period);
    o.quiet_per_mille = 2200 + calls;
    return o;
}

/// Remembers the member list of one node, and checks that each change of it is allowed. `world` has one for each node.
///
/// @par Example
/// @code
/// sim::view_memory seen;
/// auto const up = seen.on_event(4, gossip::event_kind::member_up, 7);      // node 4 with incarnation 7: allowed
/// auto const again = seen.on_event(4, gossip::event_kind::member_up, 7);   // broken: it was up already
/// if (again) log(to_string(again.broken), again.what);
/// @endcode
class view_memory {
public:
    /// Forgets everything, at the start of a run.
    void forget() noexcept { memory_.clear(); }

    /// Checks an event. Events of one member must come in the order `(up (updated | suspected | refuted)* (dead |
    /// left)? removed?)*`. A member that left must not come up again with the same incarnation.
    [[nodiscard]] objection on_event(node_index subject, gossip::event_kind kind, std::uint64_t incarnation) {
        entry& e = at(subject);
        using enum gossip::event_kind;
        bool const up = e.told == phase::alive || e.told == phase::suspect;
        auto const from_up_to = [&](phase next, char const* otherwise) {
            if (up) e.told = next;
            return told_wrong_unless(up, otherwise);
        };
        switch (kind) {
        case member_up:
            if (up) return told_wrong("member_up was reported for a member that was already up");
            if (e.shown && e.last.state == membership::member_state::left && incarnation <= e.last.incarnation) {
                return {property::no_resurrection, "a member that left came back with the incarnation it left with"};
            }
            e.told = phase::alive;
            return {};
        case member_updated: return told_wrong_unless(up, "an update was reported for a member that was not up");
        case member_suspected:
            return from_up_to(phase::suspect, "a suspicion was reported for a member that was not up");
        case member_refuted: return from_up_to(phase::alive, "a refutation was reported for a member that was not up");
        case member_dead: return from_up_to(phase::dead, "a death was reported for a member that was not up");
        case member_left: return from_up_to(phase::left, "a leave was reported for a member that was not up");
        case member_removed: e = entry{}; return {};
        default: return {};
        }
    }

    /// The accusers of a suspected member are not admitted any more, so it may be alive with the same incarnation.
    void on_accusation_withdrawn(node_index subject) {
        membership::standing& last = at(subject).last;
        if (last.state == membership::member_state::suspect) last.state = membership::member_state::alive;
    }

    /// The node has withdrawn a verdict that it reached alone, so the member may be alive with the same incarnation.
    void on_verdict_withdrawn(node_index subject) {
        membership::standing& last = at(subject).last;
        if (last.state != membership::member_state::left) last.state = membership::member_state::alive;
    }

    /// The node does not admit this one. If it had never reported it, it has dropped it without an event.
    void on_not_admitted(node_index subject) {
        if (at(subject).told == phase::none) at(subject) = entry{};
    }

    /// Begins to compare the whole member list. `on_member` follows for each member, then `end_scan`.
    void begin_scan() noexcept { ++scan_; }
    /// Checks one member of the list.
    [[nodiscard]] objection on_member(node_index subject, membership::standing now) {
        entry& e = at(subject);
        bool const again = e.scan == scan_;
        e.scan = scan_;
        bool const fell = e.shown && now < e.last;
        membership::standing const before = e.last;
        e.last = now;
        e.shown = true;
        if (again) return told_wrong("a view has the same member twice");
        if (fell && before.state == membership::member_state::left && before.incarnation == now.incarnation)
            return {property::no_resurrection, "a member that left is back with the same incarnation"};
        if (fell) return {property::only_grows, "a view went back to something older"};
        using enum membership::member_state;
        bool const is_alive = e.told == phase::alive, is_suspect = e.told == phase::suspect;
        // The end of an unknown node is remembered without an event, and so is that of a later run of a member that
        // ended.
        bool const is_down = !is_alive && !is_suspect;
        switch (now.state) {
        case alive: return told_wrong_unless(is_alive, "a view shows a member alive and the events do not");
        case suspect: return told_wrong_unless(is_suspect, "a view shows a suspicion and the events do not");
        case dead: return told_wrong_unless(is_down, "a view shows a death and the events do not");
        case left: return told_wrong_unless(is_down, "a view shows that a member left, and the events do not");
        }
        return told_wrong("a view shows a state that does not exist");
    }
    /// Returns a member that the events announced and the list does not have; none if there is no such member.
    [[nodiscard]] std::optional<node_index> end_scan() noexcept {
        for (std::size_t i = 0; i < memory_.size(); ++i) {
            if (memory_[i].scan == scan_) continue;
            if (memory_[i].told != phase::none) return static_cast<node_index>(i);
            memory_[i] = entry{}; // a tombstone that came without an event is also removed without one
        }
        return std::nullopt;
    }

private:
    [[nodiscard]] static objection told_wrong(char const* what) noexcept {
        return {property::events_tell_the_view, what};
    }
    [[nodiscard]] static objection told_wrong_unless(bool right, char const* what) noexcept {
        return right ? objection{} : told_wrong(what);
    }
    enum class phase : std::uint8_t { none, alive, suspect, dead, left };
    struct entry {
        membership::standing last{};
        std::uint32_t scan = 0;
        phase told = phase::none;
        bool shown = false;
    };
    entry& at(node_index subject) {
        if (memory_.size() <= subject) memory_.resize(std::size_t{subject} + 1);
        return memory_[subject];
    }

    std::vector<entry> memory_;
    std::uint32_t scan_ = 0;
};

/// The incarnations that one node signed, and those with which it left.
///
/// @par Example
/// @code
/// sim::minted_incarnations signed_by_node;
/// signed_by_node.add(7);
/// log(signed_by_node.has(7), signed_by_node.has_goodbye(7)); // true, false
/// @endcode
class minted_incarnations {
public:
    /// Adds an incarnation that the node signed.
    void add(std::uint64_t incarnation) {
        if (!all_.empty() && all_.back() == incarnation) return;
        auto const at = std::lower_bound(all_.begin(), all_.end(), incarnation);
        if (at == all_.end() || *at != incarnation) all_.insert(at, incarnation);
    }
    /// Adds an incarnation with which the node left.
    void add_goodbye(std::uint64_t incarnation) {
        add(incarnation);
        auto const at = std::lower_bound(goodbyes_.begin(), goodbyes_.end(), incarnation);
        if (at == goodbyes_.end() || *at != incarnation) goodbyes_.insert(at, incarnation);
    }
    /// Returns true if the node signed this incarnation.
    [[nodiscard]] bool has(std::uint64_t incarnation) const noexcept {
        return std::binary_search(all_.begin(), all_.end(), incarnation);
    }
    /// Returns true if the node left with this incarnation.
    [[nodiscard]] bool has_goodbye(std::uint64_t incarnation) const noexcept {
        return std::binary_search(goodbyes_.begin(), goodbyes_.end(), incarnation);
    }
    /// Returns the highest incarnation; 0 if there is none.
    [[nodiscard]] std::uint64_t highest() const noexcept { return all_.empty() ? 0 : all_.back(); }

private:
    std::vector<std::uint64_t> all_;      // sorted
    std::vector<std::uint64_t> goodbyes_; // sorted
};

/// Says why `world.all_see_all()` is false: the property that is broken, and a sentence about one of the nodes.
template <typename World>
[[nodiscard]] std::pair<property, std::string> wrong_view(World const& world) {
    auto const there = [&](node_index i) { return world.up(i) && !world.leaving(i); };
    std::pair<property, std::string> found{property::convergence, "a node sees too many members, or too few"};
    for (node_index by = 0; by < world.size(); ++by) {
        for (node_index of = 0; there(by) && of < world.size(); ++of) {
            if (by == of || world.index_of(world.id_of(of)) != of)
                continue; // a copy: the first node with this key counts
            std::string const who = "node " + std::to_string(by);
            if (!there(of) && world.counts(by, of))
                return {property::completeness, who + " still counts node " + std::to_string(of) + ", which ended"};
            if (there(of) && !world.sees(by, of, membership::member_state::alive))
                found.second = who + " does not see node " + std::to_string(of) + " alive";
        }
    }
    return found;
}

} // namespace sim
PEERKIT_END_NAMESPACE

#endif
