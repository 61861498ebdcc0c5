// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The policy that detects failed members: which members a node probes, and when it declares one dead.
#ifndef PEERKIT_GOSSIP_DETECTOR_HPP
#define PEERKIT_GOSSIP_DETECTOR_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/derived_policy.hpp>
#include <peerkit/gossip/suspicion.hpp>
#include <peerkit/gossip/tunables.hpp>
#include <peerkit/wire/record.hpp>

#include <algorithm>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <type_traits>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

/// Which members a node watches.
enum class watching : std::uint8_t {
    shuffled, ///< each period it probes another random member, and all of them before the first one again
    ring,     ///< it probes the next member on a ring that all nodes order alike; if that is silent, the next ones too
    heartbeats, ///< it probes none; the three members behind it on the ring send heartbeats, and `T::silence` periods
                ///< without one lead to an accusation
};
/// What a node does when a member did not answer a probe.
enum class accusing : std::uint8_t {
    openly,  ///< suspects the member at once, and informs all members
    quietly, ///< first asks some members to probe it; suspects it only if none of them gets an answer
};
/// When a node declares a suspected member dead.
enum class burying : std::uint8_t {
    on_hearsay,   ///< when the time to refute is over, or another member declares it dead
    after_a_look, ///< when the time to refute is over, and the node's own last pings were not answered
};

/// How a detector works. These values cannot change while the program runs.
struct detector_traits {
    watching watch = watching::shuffled;
    accusing accuse = accusing::openly;
    burying bury = burying::on_hearsay;
};

/// The steps of one probe. `helpers_after`, `helpers_again` and `verdict_after` count from its beginning.
struct probe_plan {
    std::uint8_t tries = 1;     ///< direct pings
    std::uint8_t waves = 1;     ///< how often helpers are asked, 0 to 2 times
    std::uint8_t helpers = 3;   ///< members asked each time
    duration retry{};           ///< time between two direct pings
    duration helpers_after{};   ///< when helpers are asked first
    duration helpers_again{};   ///< when other helpers are asked; equal to `helpers_after` if `waves` is 1
    duration verdict_after{};   ///< when the probe has failed
    bool helpers_retry = false; ///< as a helper, this node pings twice
    bool nacks = true;          ///< as a helper, this node reports that it got no answer
};

/// Returns the plan that uses all values of the tunables: all direct pings, and helpers twice.
[[nodiscard]] constexpr probe_plan full_plan(tunables const& t) noexcept {
    return {t.direct_tries, 2, t.helpers, t.probe_retry, t.helpers_after, t.helpers_again, t.verdict_after, true, true};
}

/// Returns a plan with more time for a member that is far away. The engine calls this for every probe. A plan that
/// gives enough time already stays as it is.
/// @param plan    what the detector planned
/// @param subject how long answers of the probed member take at most
/// @param others  the same for members in general
[[nodiscard]] constexpr probe_plan stretched(probe_plan plan, duration subject, duration others) noexcept {
    duration const between = plan.helpers_again - plan.helpers_after;
    duration const last = std::max(plan.verdict_after - plan.helpers_again, 2 * others);
    if (subject > plan.retry) {
        plan.helpers_after = std::max(plan.helpers_after, subject * std::min<int>(plan.tries, 2));
        plan.retry = subject;
        auto const fit = 1 + (plan.helpers_after - duration{1}) / subject; // pings that go out before
        plan.tries = static_cast<std::uint8_t>(std::min<duration::rep>(plan.tries, fit));
    }
    plan.helpers_again = plan.helpers_after + between;
    plan.verdict_after = plan.helpers_again + last;
    return plan;
}

/// A probe without an answer.
struct failed_probe {
    short_id subject{};   ///< the probed member
    unsigned helpers = 0; ///< helpers that were asked
    unsigned nacks = 0;   ///< helpers that reported that they got no answer either
};

/// The outages from which a member has recovered without restarting, as its record announces them. An outage counts if
/// it led to a suspicion and the member noticed it too. The history ends when the penalty has worn off.
struct flap_history {
    unsigned outages = 0;
    duration last_outage{};    ///< estimated length of the latest one
    duration since_recovery{}; ///< time since it ended
    /// Twice the sum of the outages, limited to `tunables::max_flap_penalty` and halved every hour.
    duration penalty{};
};

/// A member that is about to be suspected.
struct suspected_member {
    wire::record_view record; ///< its id, name, roles and labels; valid only during the call
    flap_history history{};
};

/// `T::traits` is a constant `detector_traits`. With `watching::heartbeats`, `T::silence` is a constant number of
/// periods.
template <typename T>
concept HasDetectorTraits = requires {
    { T::traits } -> std::convertible_to<detector_traits>;
    typename std::integral_constant<watching, T::traits.watch>;
} && (T::traits.watch != watching::heartbeats || requires { T::silence* duration{}; });

/// `d.plan(tunables)` returns the steps of the probe that begins now: at least one direct ping, and a verdict before
/// the next probe begins. `d.period(tunables)` returns the time until the next probe, above zero.
template <typename T>
concept HasProbePlan = requires(T const& d, tunables const& t) {
    { d.plan(t) } noexcept -> std::same_as<probe_plan>;
    { d.period(t) } noexcept -> std::same_as<duration>;
};

/// `d.suspicion(tunables, members)` returns how long a member that is accused now can refute. `members` counts those
/// that are alive or suspected, this node included.
template <typename T>
concept HasSuspicionTime = requires(T const& d, tunables const& t, std::size_t members) {
    { d.suspicion(t, members) } noexcept -> std::same_as<membership::suspicion_time>;
};

/// Optional: `d.suspicion_for(tunables, member, usual)` returns the suspicion timeout for one particular member.
/// `usual` is the result of `d.suspicion`, multiplied by the node's load factor.
template <typename T>
concept HasMemberSuspicion =
    requires(T const& d, tunables const& t, suspected_member const& member, membership::suspicion_time usual) {
        { d.suspicion_for(t, member, usual) } noexcept -> std::same_as<membership::suspicion_time>;
    };

/// The detector observes the health of this node itself:
/// - `d.answered(subject, directly)`: a probe was answered; `directly` is false if only through a helper or over TCP.
/// - `d.failed(probe)`: a probe was not answered. Returns true if this node may accuse the member, and false if the
///   fault is more likely here.
/// - `d.refuted()`: other members accused this node, and it refuted that.
/// - `d.confirmed(subject)`: the member was declared dead, so its failed probes were no fault of this node.
/// - `d.sound()` returns false while this node should not judge others. It then does not answer members that ask it to
///   confirm an accusation.
///
/// With `watching::heartbeats` the node makes no probes of its own, so it never calls `answered` or `failed`. It
/// accuses a silent member only while `sound()` is true or it hears from nobody.
template <typename T>
concept HasSelfHealth = requires(T& d, T const& c, short_id subject, bool directly, failed_probe const& probe) {
    { d.answered(subject, directly) } noexcept;
    { d.failed(probe) } noexcept -> std::same_as<bool>;
    { d.refuted() } noexcept;
    { d.confirmed(subject) } noexcept;
    { c.sound() } noexcept -> std::same_as<bool>;
};

/// Base class for detectors that do not observe the health of this node: it may always accuse others.
///
/// @par Example
/// @code
/// struct patient : gossip::no_self_health { // gives each suspected member ten periods to refute
///     static constexpr gossip::detector_traits traits{};
///     duration period(gossip::tunables const& t) const noexcept { return t.probe_period; }
///     gossip::probe_plan plan(gossip::tunables const& t) const noexcept { return gossip::full_plan(t); }
///     membership::suspicion_time suspicion(gossip::tunables const& t, std::size_t) const noexcept {
///         return {.shortest = 10 * t.probe_period, .longest = 10 * t.probe_period};
///     }
/// };
/// static_assert(gossip::check_failure_detector<patient>());
/// @endcode
struct no_self_health {
    /// These functions do nothing; `failed` and `sound` return true.
    /// @{
    constexpr void answered(short_id, bool) noexcept {}
    [[nodiscard]] constexpr bool failed(failed_probe const&) noexcept { return true; }
    constexpr void refuted() noexcept {}
    constexpr void confirmed(short_id) noexcept {}
    [[nodiscard]] constexpr bool sound() const noexcept { return true; }
    /// @}
};

/// Requirements on the policy that detects failed members. The engine sends the pings, asks the helpers and keeps the
/// suspicions; the policy decides what to do and when. All functions are `noexcept`. All nodes of a network should use
/// the same detector.
///
/// @par Example
/// @code
/// struct third_time_counts : gossip::persistent_swim { // accuses only after three failed probes in a row
///     void answered(short_id, bool) noexcept { failures = 0; }
///     bool failed(gossip::failed_probe const&) noexcept { return ++failures >= 3; }
///     unsigned failures = 0;
/// };
/// static_assert(gossip::check_failure_detector<third_time_counts>());
/// @endcode
template <typename T>
concept FailureDetector = HasDetectorTraits<T> && HasProbePlan<T> && HasSuspicionTime<T> && HasSelfHealth<T>;

namespace detail {

template <typename T>
concept ReplacesNoDetectorMember =
    DerivedPolicy<T> && std::same_as<decltype(&T::plan), decltype(&T::built_in::plan)> &&
    std::same_as<decltype(&T::period), decltype(&T::built_in::period)> &&
    std::same_as<decltype(&T::suspicion), decltype(&T::built_in::suspicion)> &&
    std::same_as<decltype(&T::answered), decltype(&T::built_in::answered)> &&
    std::same_as<decltype(&T::failed), decltype(&T::built_in::failed)> &&
    std::same_as<decltype(&T::refuted), decltype(&T::built_in::refuted)> &&
    std::same_as<decltype(&T::confirmed), decltype(&T::built_in::confirmed)> &&
    std::same_as<decltype(&T::sound), decltype(&T::built_in::sound)> &&
    (!HasMemberSuspicion<T> || std::same_as<decltype(&T::suspicion_for), decltype(&T::built_in::suspicion_for)>) &&
    (T::traits.watch == T::built_in::traits.watch) && (T::traits.accuse == T::built_in::traits.accuse) &&
    (T::traits.bury == T::built_in::traits.bury) &&
    ((T::traits.watch != watching::heartbeats) || (T::silence == T::built_in::silence));

} // namespace detail

/// Returns true if `T` is a `FailureDetector`. Otherwise the program does not compile, and the compiler's message names
/// what is missing.
template <typename T>
consteval bool check_failure_detector() {
    static_assert(HasDetectorTraits<T>,
                  "peerkit: a failure detector needs `static constexpr gossip::detector_traits traits`, and with "
                  "`watching::heartbeats` `static constexpr unsigned silence`; "
                  "see docs/policies.md");
    static_assert(HasProbePlan<T>, "peerkit: a failure detector needs `probe_plan plan(tunables const&) const "
                                   "noexcept` and `duration period(tunables const&) const noexcept`; "
                                   "see docs/policies.md");
    static_assert(HasSuspicionTime<T>,
                  "peerkit: a failure detector needs `membership::suspicion_time suspicion(tunables const&, "
                  "std::size_t members) const noexcept`; see docs/policies.md");
    static_assert(
        HasSelfHealth<T>,
        "peerkit: a failure detector needs `void answered(short_id, bool) noexcept`, `bool "
        "failed(failed_probe const&) noexcept`, `void refuted() noexcept`, `void confirmed(short_id) noexcept` and "
        "`bool sound() const noexcept`; see docs/policies.md");
    static_assert(
        HasMemberSuspicion<T> || !requires { &T::suspicion_for; },
        "peerkit: a failure detector's optional `suspicion_for` must be `membership::suspicion_time "
        "suspicion_for(tunables const&, suspected_member const&, membership::suspicion_time) const "
        "noexcept`; see docs/policies.md");
    static_assert(!detail::ReplacesNoDetectorMember<T>,
                  "peerkit: this failure detector replaces no member of its base class; check their spelling; "
                  "see upgrade step \"Misspelt policy functions\"");
    return true;
}

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
