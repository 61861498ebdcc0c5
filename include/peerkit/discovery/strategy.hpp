// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The concept of discovery strategies, and the steps by which they ask for I/O.
#ifndef PEERKIT_DISCOVERY_STRATEGY_HPP
#define PEERKIT_DISCOVERY_STRATEGY_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/detail/moves_safely.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/plain_function.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/attempt.hpp>
#include <peerkit/discovery/candidate.hpp>
#include <peerkit/discovery/effect.hpp>

#include <concepts>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE

namespace discovery {

// ---- A step ----------------------------------------------------------------------------------------------------

/// Something that a strategy reports while it runs, for logs. It does not end the run.
struct notice {
    /// How serious a notice is.
    enum class severity : std::uint8_t { info, warning };
    severity level = severity::warning;
    error what;         ///< what happened
    std::string text{}; ///< the strategy, name or entry that the notice is about
    bool whole = false; ///< `text` is a complete sentence, so `to_string` leaves out `what`
};
/// Returns the notice as one line for a log: what it is about, then what happened.
[[nodiscard]] PEERKIT_DECL std::string to_string(notice const& told);
/// Receives the notices of strategies while they run.
using notice_handler = plain_function<notice const&>;

/// Identifies an effect within a run. It can be used again once the outcome of the effect has arrived.
using ticket = std::uint32_t;

/// An effect to begin, and the ticket with which its outcome comes back.
struct request {
    ticket id = 0;
    effect what;
};

/// What a strategy wants next: effects to begin, effects to cancel, or the end of the run. Each step can also have
/// notices.
///
/// An effect is pending until its outcome arrives, it is cancelled, or the run ends. A run that has neither ended nor
/// any pending effect fails with `stalled`.
///
/// @par Example
/// @code
/// auto next = discovery::step::ask(discovery::read_file{.path = "peers.txt"}); // begins an effect
/// next = discovery::step::found({peer});                                       // ends the run with one candidate
/// next = discovery::step::failed(discovery::discovery_error::unavailable);     // ends the run without an answer
/// @endcode
class step {
public:
    /// Copies, moves and destroys the step.
    /// @{
    PEERKIT_DECL step(step const&);
    PEERKIT_DECL step(step&&) noexcept;
    PEERKIT_DECL step& operator=(step const&);
    PEERKIT_DECL step& operator=(step&&) noexcept;
    PEERKIT_DECL ~step();
    /// @}

    /// Begins an effect.
    [[nodiscard]] PEERKIT_DECL static step ask(effect one, ticket id = 0);
    /// Begins several effects at the same time. Their tickets are 0, 1, 2 and so on.
    [[nodiscard]] PEERKIT_DECL static step ask(std::vector<effect> effects);
    /// Begins nothing; the strategy waits for its pending effects.
    [[nodiscard]] PEERKIT_DECL static step wait() noexcept;
    /// Ends the run with these candidates. An empty list is an answer too: there are no peers.
    [[nodiscard]] PEERKIT_DECL static step found(std::vector<candidate> candidates) noexcept;
    /// Ends the run without an answer. The candidates of earlier runs stay in use.
    [[nodiscard]] PEERKIT_DECL static step failed(error why) noexcept;

    /// Begins another effect in the same step.
    PEERKIT_DECL void ask_also(ticket id, effect one);
    /// Cancels a pending effect; its outcome never arrives. Effects are cancelled before new ones begin, so the ticket
    /// is free again in the same step.
    PEERKIT_DECL void cancel(ticket id);

    /// Adds notices and returns the step.
    /// @{
    [[nodiscard]] PEERKIT_DECL step with(notice told) &&;
    [[nodiscard]] PEERKIT_DECL step with(std::vector<notice> told) &&;
    /// @}
    /// Adds an effect that starts the next run early when it completes, such as `watch_file`. Only for the last step of
    /// a run.
    [[nodiscard]] PEERKIT_DECL step watching(effect change) &&;

    /// Returns true if the run has ended and `answer()` can be called.
    [[nodiscard]] bool ended() const noexcept { return answer_.has_value(); }
    /// Returns the notices of this step.
    /// @{
    [[nodiscard]] std::vector<notice>& notices() noexcept { return notices_; }
    [[nodiscard]] std::vector<notice> const& notices() const noexcept { return notices_; }
    /// @}
    /// Returns the effects to begin. Empty if the run has ended.
    /// @{
    [[nodiscard]] std::vector<request>& requests() noexcept { return requests_; }
    [[nodiscard]] std::vector<request> const& requests() const noexcept { return requests_; }
    /// @}
    /// Returns the tickets of the effects to cancel.
    /// @{
    [[nodiscard]] std::vector<ticket>& cancelled() noexcept { return cancelled_; }
    [[nodiscard]] std::vector<ticket> const& cancelled() const noexcept { return cancelled_; }
    /// @}
    /// Returns the effects that run until the next run begins. Empty unless the run has ended.
    /// @{
    [[nodiscard]] std::vector<effect>& watches() noexcept { return watches_; }
    [[nodiscard]] std::vector<effect> const& watches() const noexcept { return watches_; }
    /// @}
    /// Returns the candidates, or why the run failed. Requires `ended()`.
    /// @{
    [[nodiscard]] result<std::vector<candidate>>& answer() noexcept { return *answer_; }
    [[nodiscard]] result<std::vector<candidate>> const& answer() const noexcept { return *answer_; }
    /// @}

private:
    PEERKIT_DECL step() noexcept;

    std::vector<notice> notices_;
    std::vector<request> requests_;
    std::vector<ticket> cancelled_;
    std::vector<effect> watches_;
    std::optional<result<std::vector<candidate>>> answer_;
};

// ---- The concept -----------------------------------------------------------------------------------------------

/// A strategy can be moved without throwing.
template <typename S>
concept HasStrategyMove = std::move_constructible<S> && peerkit::detail::moves_safely<S>;

/// `s.name()` returns the name of the strategy for logs and candidates. The text is valid as long as the strategy.
template <typename S>
concept HasStrategyName = requires(S const& strategy) {
    { strategy.name() } noexcept -> std::same_as<std::string_view>;
};

/// `s.begin(now)` starts a run. A run that has not ended is abandoned: its outcomes never arrive.
template <typename S>
concept HasStrategyBegin = requires(S& strategy, time_point now) {
    { strategy.begin(now) } -> std::same_as<step>;
};

/// `s.resume(which, outcome, now)` continues the run with the outcome of one effect.
template <typename S>
concept HasStrategyResume = requires(S& strategy, ticket which, outcome got, time_point now) {
    { strategy.resume(which, std::move(got), now) } -> std::same_as<step>;
};

/// `s.farewell(now)`, which is optional, starts a last run when the node leaves. In it the strategy removes what it has
/// published about this node. Candidates and watches of that run are not used.
template <typename S>
concept HasStrategyFarewell = requires(S& strategy, time_point now) {
    { strategy.farewell(now) } -> std::same_as<step>;
};

/// Finds addresses where peers may be. A strategy does no I/O: it returns steps with the effects that it needs, and a
/// driver carries them out.
///
/// The driver calls `begin`, then `resume` with the outcome of each effect, until a step ends the run. A node does this
/// again and again while it runs. Calls are never concurrent, and the driver may abandon a run between any two of them.
/// A strategy may keep what it has learnt from one run to the next. It must not block, throw or read a clock.
///
/// @par Example
/// @code
/// struct office {
///     std::string_view name() const noexcept { return "office"; }
///     discovery::step begin(time_point) { return discovery::step::ask(discovery::resolve_name{"office.lan"}); }
///     discovery::step resume(discovery::ticket, discovery::outcome got, time_point) {
///         auto const* found = std::get_if<discovery::resolved>(&got);
///         if (found == nullptr) return discovery::step::failed(discovery::why_not(got));
///         discovery::candidate peer;
///         peer.addresses = {{found->addresses.front(), 9000}};
///         return discovery::step::found({peer});
///     }
/// };
/// static_assert(discovery::check_strategy<office>());
/// @endcode
template <typename S>
concept DiscoveryStrategy = HasStrategyMove<S> && HasStrategyName<S> && HasStrategyBegin<S> && HasStrategyResume<S>;

/// Starts the last run of a strategy. If the strategy has no `farewell`, the step that is returned has already ended.
template <DiscoveryStrategy S>
[[nodiscard]] step say_farewell(S& strategy, time_point now) {
    if constexpr (HasStrategyFarewell<S>) {
        return strategy.farewell(now);
    } else {
        return step::found({});
    }
}

/// Returns everything that the current run has found so far, or an empty list if nothing has changed since the last
/// call. Drivers call this after each step that does not end the run, so that a slow source does not delay the others.
///
/// A strategy opts in with a member `std::vector<candidate> take_partial_answer()`. Partial answers are not part of
/// `step`, so they cannot bypass a wrapper that only filters final answers.
template <typename S>
[[nodiscard]] std::vector<candidate> partial_answer_of(S& strategy) {
    if constexpr (requires { strategy.take_partial_answer(); }) {
        return strategy.take_partial_answer();
    } else {
        return {};
    }
}

/// Tells a strategy that it has alternatives, so it should fail instead of waiting for its source to come up. A
/// strategy opts in with a member `void disable_waiting()`, which must not throw.
template <typename S>
void disable_waiting_in(S& strategy) {
    if constexpr (requires { strategy.disable_waiting(); }) strategy.disable_waiting();
}

/// What a node knows about a candidate.
enum class candidate_status : std::uint8_t {
    dropped,     ///< the node does not contact it, for example because it is the node itself
    unconfirmed, ///< no member is known there
    member,      ///< another live member is there
};

/// Asks the node that runs a strategy about a candidate. Call it only from `begin` or `resume`.
using candidate_check = std::function<candidate_status(candidate const&)>;

/// Lets a strategy find out whether its candidates have led to a member. A node calls this before every run. A strategy
/// opts in with a member `void set_candidate_check(candidate_check const&)`, and a wrapper must forward the call, or a
/// `first_of` inside it stops at the first source that returns anything.
template <typename S>
void set_candidate_check_in(S& strategy, candidate_check const& check) {
    if constexpr (requires { strategy.set_candidate_check(check); }) strategy.set_candidate_check(check);
}

/// Appends the outcome of each source inside a strategy, so that a node can report them separately. A strategy that
/// contains others opts in with a member `void append_attempts(std::vector<attempt>&)`.
template <typename S>
void append_attempts_of(S& strategy, std::vector<attempt>& out) {
    if constexpr (requires { strategy.append_attempts(out); }) strategy.append_attempts(out);
}

/// Appends one text for each place where a strategy looks for peers, such as "seed 192.0.2.7:9000". A node uses its
/// saved peers only while these places stay the same, apart from additions or removals.
///
/// A strategy opts in with a member `void append_sources(std::vector<std::string>&) const`. The default is its name.
template <typename S>
void append_sources_of(S const& strategy, std::vector<std::string>& out) {
    if constexpr (requires { strategy.append_sources(out); }) {
        strategy.append_sources(out);
    } else {
        out.emplace_back(strategy.name());
    }
}

/// Returns the first error, from left to right, of a failed `create` inside a strategy, or nothing if all its parts are
/// valid. A node refuses such a strategy, and each of its runs fails with this error.
///
/// A strategy that contains others opts in with a member `std::optional<error> configuration_error() const`.
template <typename S>
[[nodiscard]] std::optional<error> configuration_error_of(S const& strategy) {
    if constexpr (requires { strategy.configuration_error(); }) {
        return strategy.configuration_error();
    } else {
        return std::nullopt;
    }
}

/// Checks that `S` is a `DiscoveryStrategy`. For each member that is missing, the compiler reports one sentence.
///
/// @par Example
/// @code
/// static_assert(discovery::check_strategy<discovery::static_list>());
/// @endcode
template <typename S>
consteval bool check_strategy() {
    if constexpr (!DiscoveryStrategy<S> && requires { typename S::unexpected_type; }) {
        static_assert(DiscoveryStrategy<S>,
                      "peerkit: as a template argument, write `discovery::checked<S>` instead of `result<S>`");
    } else {
        static_assert(HasStrategyMove<S>, "peerkit: a discovery strategy must be movable without throwing; "
                                          "see docs/internals/extend.md");
        static_assert(HasStrategyName<S>,
                      "peerkit: a discovery strategy needs `std::string_view name() const noexcept`; "
                      "see docs/internals/extend.md");
        static_assert(HasStrategyBegin<S>,
                      "peerkit: a discovery strategy needs `discovery::step begin(time_point now)`; "
                      "see docs/internals/extend.md");
        static_assert(HasStrategyResume<S>,
                      "peerkit: a discovery strategy needs "
                      "`discovery::step resume(discovery::ticket which, discovery::outcome got, time_point now)`; "
                      "see docs/internals/extend.md");
        // It may be missing, but not be misspelt.
        if constexpr (requires { &S::farewell; }) {
            static_assert(HasStrategyFarewell<S>, "peerkit: the farewell of a discovery strategy is "
                                                  "`discovery::step farewell(time_point now)`; "
                                                  "see docs/internals/extend.md");
        }
        static_assert(
            !requires { &S::take_partial_answer; } || requires(S& s) { s.take_partial_answer(); },
            "peerkit: a discovery strategy's `take_partial_answer` takes no arguments; "
            "see docs/internals/extend.md");
        static_assert(
            !requires { &S::disable_waiting; } || requires(S& s) { s.disable_waiting(); },
            "peerkit: a discovery strategy's `disable_waiting` takes no arguments; "
            "see docs/internals/extend.md");
        static_assert(
            !requires { &S::set_candidate_check; } ||
                requires(S& s, candidate_check const& check) { s.set_candidate_check(check); },
            "peerkit: a discovery strategy's `set_candidate_check` takes a `discovery::candidate_check const&`; "
            "see docs/internals/extend.md");
        static_assert(
            !requires { &S::append_attempts; } || requires(S& s, std::vector<attempt>& out) { s.append_attempts(out); },
            "peerkit: a discovery strategy's `append_attempts` takes a `std::vector<discovery::attempt>&`; "
            "see docs/internals/extend.md");
    }
    return DiscoveryStrategy<S>;
}

} // namespace discovery

PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/discovery/detail/strategy.ipp>
#endif

#endif
