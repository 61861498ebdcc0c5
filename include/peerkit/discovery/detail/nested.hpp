// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The parts for strategies that run other strategies, such as `first_of`.
#ifndef PEERKIT_DISCOVERY_DETAIL_NESTED_HPP
#define PEERKIT_DISCOVERY_DETAIL_NESTED_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/any_strategy.hpp>
#include <peerkit/discovery/attempt.hpp>
#include <peerkit/discovery/candidate.hpp>
#include <peerkit/discovery/checked.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/discovery/strategy.hpp>

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE

namespace discovery {

/// The strategies of a list, and how each of them did.
struct list_view {
    std::span<strategy_ref> strategies;
    std::span<attempt> attempts;
};

/// Base class of strategies that have a list of strategies.
///
/// @par Example
/// @code
/// discovery::first_of list{discovery::mdns::create(), discovery::static_list::create("db1, db2")};
/// for (discovery::attempt const& one : list.attempts()) log(one.strategy, one.candidates);
/// @endcode
template <typename... Strategies>
class strategy_list {
public:
    /// Returns how each strategy did in the current or last run, in the order of the list.
    [[nodiscard]] std::array<attempt, sizeof...(Strategies)> attempts() const noexcept {
        auto all = attempts_;
        std::size_t i = 0;
        std::apply([&](auto const&... strategy) { ((all[i++].strategy = strategy.name()), ...); }, strategies_);
        return all;
    }
    /// Returns the strategy with this index.
    template <std::size_t I>
    [[nodiscard]] auto& get() noexcept {
        return std::get<I>(strategies_);
    }
    /// Returns the first error of a failed `create` in the list; see `configuration_error_of`.
    [[nodiscard]] std::optional<error> configuration_error() const {
        std::optional<error> first;
        std::apply(
            [&](auto const&... strategy) { (void)((first = discovery::configuration_error_of(strategy)) || ...); },
            strategies_);
        return first;
    }
    /// See `append_sources_of`.
    void append_sources(std::vector<std::string>& out) const {
        std::apply([&](auto const&... strategy) { (discovery::append_sources_of(strategy, out), ...); }, strategies_);
    }

protected:
    static constexpr std::size_t size = sizeof...(Strategies);

    /// Takes over the strategies.
    explicit strategy_list(Strategies... strategies) noexcept : strategies_{std::move(strategies)...} {}

    /// Returns references to the strategies. Valid until the list is moved.
    [[nodiscard]] std::array<strategy_ref, size> refs() noexcept {
        return std::apply([](auto&... strategy) { return std::array{strategy_ref{&strategy}...}; }, strategies_);
    }

    std::tuple<Strategies...> strategies_;
    std::array<attempt, sizeof...(Strategies)> attempts_{};
};

/// How the run of an inner strategy has ended.
struct nested_end {
    result<std::vector<candidate>> answer;
    std::vector<effect> watches{};
};

/// Runs strategies inside the run of another strategy. It maps the tickets of the inner runs to those of the outer one
/// and cancels what is pending when an inner run ends. An outer strategy that needs effects of its own uses another run
/// number for them.
///
/// An inner strategy that uses its tickets wrongly can break its own run only. Not thread-safe.
///
/// @par Example
/// @code
/// struct wrapper {
///     discovery::any_strategy inner;
///     discovery::nested_runs runs{};
///     discovery::step begin(time_point now) {
///         runs.clear();
///         auto out = discovery::step::wait();
///         auto ended = runs.begin(0, inner, now, out);
///         return ended && ended->answer ? runs.end(discovery::step::found(*ended->answer), std::move(out)) : out;
///     }
/// };
/// @endcode
class nested_runs {
public:
    /// The run that an outcome belongs to, and the ticket that this run uses for it.
    struct arrival {
        std::size_t run;
        ticket id;
    };

    /// Forgets all runs. Call it when a run of the outer strategy begins.
    PEERKIT_DECL void clear() noexcept;
    /// Returns the run that an arriving outcome belongs to. None if no effect with this ticket is pending.
    [[nodiscard]] PEERKIT_DECL std::optional<arrival> arrived(ticket outer) noexcept;
    /// Returns the step to answer with if `arrived` returned none.
    [[nodiscard]] PEERKIT_DECL step unexpected() const noexcept;

    /// Begins a run of `strategy` and adds its first step to `out`. Cancels an earlier run with the same number.
    /// @returns the result if the run has already ended
    template <DiscoveryStrategy S>
    [[nodiscard]] std::optional<nested_end> begin(std::size_t run, S& strategy, time_point now, step& out) {
        cancel(run, out);
        return pass_on(run, strategy.begin(now), out);
    }
    /// Resumes `strategy` with an outcome and adds its step to `out`.
    /// @returns the result if the run has ended
    template <DiscoveryStrategy S>
    [[nodiscard]] std::optional<nested_end> resume(arrival const& whose, S& strategy, outcome got, time_point now,
                                                   step& out) {
        return pass_on(whose.run, strategy.resume(whose.id, std::move(got), now), out);
    }
    /// Adds an effect of a run to `out`.
    PEERKIT_DECL void ask(std::size_t run, ticket inner, effect what, step& out);
    /// Cancels all pending effects of a run. `out` must not begin effects of that run.
    PEERKIT_DECL void cancel(std::size_t run, step& out);
    /// Returns the number of pending effects of a run.
    [[nodiscard]] PEERKIT_DECL std::size_t under_way(std::size_t run) const noexcept;

    /// Ends the run of the outer strategy: returns `last` with the notices of `out` and with `watches`.
    [[nodiscard]] PEERKIT_DECL step end(step last, step out, std::vector<effect> watches = {});

    /// Starts the last run (`say_farewell`) of all strategies at the same time. It fails if one of them fails.
    [[nodiscard]] PEERKIT_DECL step farewell_of(std::span<strategy_ref> strategies, time_point now);
    /// Returns true after `farewell_of`, until `clear`. Outcomes then go to `resume_farewell_of`.
    [[nodiscard]] bool leaving() const noexcept { return leaving_; }
    /// Continues the last run of the strategies with an outcome.
    [[nodiscard]] PEERKIT_DECL step resume_farewell_of(std::span<strategy_ref> strategies, ticket outer, outcome got,
                                                       time_point now);
    /// Starts the last run of a single strategy; see `farewell_of`.
    template <DiscoveryStrategy S>
    [[nodiscard]] step farewell(time_point now, S& strategy) {
        std::array all{strategy_ref{&strategy}};
        return farewell_of(all, now);
    }
    /// Continues the last run of the same strategy; see `resume_farewell_of`.
    template <DiscoveryStrategy S>
    [[nodiscard]] step resume_farewell(ticket outer, outcome got, time_point now, S& strategy) {
        std::array all{strategy_ref{&strategy}};
        return resume_farewell_of(all, outer, std::move(got), now);
    }

private:
    static constexpr std::size_t no_run = static_cast<std::size_t>(-1);
    struct slot {
        ticket inner;
        std::size_t run; ///< `no_run`: free
    };

    [[nodiscard]] PEERKIT_DECL std::optional<nested_end> pass_on(std::size_t run, step said, step& out);
    PEERKIT_DECL void release(ticket outer) noexcept;
    PEERKIT_DECL void note_farewell(std::span<strategy_ref> strategies, std::size_t run,
                                    std::optional<nested_end> ended, step& out);
    [[nodiscard]] PEERKIT_DECL step parted(step out);

    std::vector<slot> slots_; ///< by outer ticket
    std::vector<ticket> free_;
    std::map<std::size_t, std::size_t> pending_; ///< number of slots in use, by run
    std::size_t remaining_ = 0;                  ///< last runs that have not ended
    std::optional<error> failed_;                ///< why the first of them failed
    bool leaving_ = false;
};

namespace detail {

// ---- Strategies with a list of others: `first_of`, `all_of`, and lists in texts -------------------------------------

/// When the strategies of a list run.
enum class list_order : std::uint8_t {
    first_of, ///< one after the other, until one leads to a member
    all_of,   ///< all at the same time
};

/// How long a slow strategy may delay the others in its list.
inline constexpr duration hedge_delay = std::chrono::milliseconds{250};
/// How long after its first run has begun a `first_of` gives a source's candidates to become members. It ends before a
/// lone node's second run.
inline constexpr duration join_grace = std::chrono::milliseconds{500};
/// How often a finished strategy runs again while its list waits for a slow one.
inline constexpr duration rerun_interval = std::chrono::seconds{15};

/// Returns whether a strategy may wait for its source to come up. Only the last resort of a `first_of` may.
[[nodiscard]] constexpr bool may_wait(list_order order, std::size_t index, std::size_t count) noexcept {
    return order == list_order::first_of && index + 1 == count;
}

/// Appends the attempts of the sources inside `strategy`, or `own`, its attempt as a whole, if it is a single source.
PEERKIT_DECL void append_sources(strategy_ref strategy, attempt const& own, std::vector<attempt>& out);

/// Runs a list of strategies, whatever their types and number. Every call gets the same list.
///
/// A run ends once every strategy that can affect the answer has finished, so timing never overrides the order of
/// preference. Until then, `first_of` hedges by starting the next strategy, the peers found so far are offered as a
/// partial answer, and finished strategies are watched and rerun, because the node cannot start another run.
class list_run {
public:
    PEERKIT_DECL explicit list_run(list_order order) noexcept;

    [[nodiscard]] PEERKIT_DECL std::string_view name() const noexcept;
    [[nodiscard]] PEERKIT_DECL step begin(list_view all, time_point now);
    [[nodiscard]] PEERKIT_DECL step resume(list_view all, ticket which, outcome got, time_point now);
    /// Starts the last run of all strategies at the same time.
    [[nodiscard]] PEERKIT_DECL step farewell(list_view all, time_point now);
    [[nodiscard]] PEERKIT_DECL std::vector<candidate> take_partial_answer();
    void set_candidate_check(candidate_check const& check) { check_ = check; }

private:
    /// The state of one strategy in the current run.
    struct part {
        std::vector<candidate> found{}; ///< its latest answer, partial or final
        std::vector<effect> watches{};
        duration head_start = hedge_delay; ///< over the next strategy of a `first_of`
        time_point started_at = never;
        time_point watch_at = never;
        time_point rerun_at = never;
        bool finished = false; ///< at least once
        bool succeeded = false;
    };

    // In `runs_`, strategy `i` has the number `i`. Watches and the timer follow.
    [[nodiscard]] std::size_t watch_run(std::size_t i) const noexcept { return parts_.size() + i; }
    [[nodiscard]] std::size_t timer_run() const noexcept { return 2 * parts_.size(); }

    /// Starts the strategies whose turn it is, then ends the run or sets the timer.
    [[nodiscard]] PEERKIT_DECL step go_on(list_view all, time_point now, step out);
    /// Returns the best status of a part's candidates. Without a node to ask, every candidate counts as a member.
    [[nodiscard]] PEERKIT_DECL candidate_status status_of(part const& source) const;
    PEERKIT_DECL void start(list_view all, std::size_t i, time_point now, step& out);
    PEERKIT_DECL void note(list_view all, std::size_t i, std::optional<nested_end> ended, time_point now, step& out);
    PEERKIT_DECL void refresh_finished(list_view all, time_point now, step& out);
    [[nodiscard]] PEERKIT_DECL std::vector<candidate> candidates() const;
    [[nodiscard]] PEERKIT_DECL step finish(list_view all, step out);

    list_order order_;
    nested_runs runs_;
    std::vector<part> parts_;
    std::size_t relevant_ = 0; ///< how many leading parts make up the answer
    candidate_check check_;    ///< empty without a node
    time_point grace_until_ = never;
    time_point timer_at_ = never;
    time_point overdue_at_ = never;
    bool overdue_ = false; ///< the run has lasted `hedge_delay`; quicker runs give no partial answer
    bool changed_ = false; ///< since the last partial answer
};

/// Keeps the strategies of a list whose length is known at run time; otherwise see `strategy_list`.
class strategy_vector {
public:
    [[nodiscard]] PEERKIT_DECL std::optional<error> configuration_error() const;
    void append_sources(std::vector<std::string>& out) const {
        for (any_strategy const& strategy : strategies_) strategy.append_sources(out);
    }

protected:
    PEERKIT_DECL explicit strategy_vector(std::vector<any_strategy> strategies);

    [[nodiscard]] PEERKIT_DECL std::vector<strategy_ref> refs();

    std::vector<any_strategy> strategies_;
    std::vector<attempt> attempts_;
};

/// A strategy that runs the strategies in `List`: a `strategy_list` or a `strategy_vector`.
template <typename List>
class list_strategy : public List {
public:
    template <typename... Strategies>
    explicit list_strategy(list_order order, Strategies... strategies) : List{std::move(strategies)...}, run_{order} {
        auto refs = this->refs();
        for (std::size_t i = 0; i < refs.size(); ++i) {
            if (!may_wait(order, i, refs.size())) refs[i].disable_waiting();
        }
    }

    /// Implements `DiscoveryStrategy`.
    /// @{
    [[nodiscard]] std::string_view name() const noexcept { return run_.name(); }
    [[nodiscard]] step begin(time_point now) {
        // Falling back to another strategy would hide the mistake.
        if (auto const invalid = this->configuration_error()) return step::failed(*invalid);
        auto refs = this->refs();
        return run_.begin({refs, this->attempts_}, now);
    }
    [[nodiscard]] step resume(ticket which, outcome got, time_point now) {
        auto refs = this->refs();
        return run_.resume({refs, this->attempts_}, which, std::move(got), now);
    }
    [[nodiscard]] step farewell(time_point now) {
        auto refs = this->refs();
        return run_.farewell({refs, this->attempts_}, now);
    }
    [[nodiscard]] std::vector<candidate> take_partial_answer() { return run_.take_partial_answer(); }
    void disable_waiting() {
        for (strategy_ref strategy : this->refs()) strategy.disable_waiting();
    }
    void set_candidate_check(candidate_check const& check) {
        run_.set_candidate_check(check);
        for (strategy_ref strategy : this->refs()) strategy.set_candidate_check(check);
    }
    void append_attempts(std::vector<attempt>& out) {
        auto refs = this->refs();
        for (std::size_t i = 0; i < refs.size(); ++i) append_sources(refs[i], this->attempts_[i], out);
    }
    /// @}

private:
    list_run run_;
};

// ---- Strategies around one other: `with_retry`, `with_timeout`, `keep_last_good` ------------------------------------

/// Runs one strategy for `Derived`, which derives from this class and has these functions:
///
/// - `step go_on(std::optional<nested_end> ended, time_point now, step out)` is called after each step of the inner
///   strategy. If its run has ended, it ends the outer run or starts something else.
/// - `std::optional<nested_end> wake(time_point now, step& out)` is called when the time of `wake_at` has come. What it
///   returns goes to `go_on`. Only for classes that call `wake_at`.
template <typename Derived, typename Strategy>
class wrapper {
    static_assert(check_strategy<Strategy>());

public:
    /// Implements `DiscoveryStrategy`. The name is that of the inner strategy.
    /// @{
    [[nodiscard]] std::string_view name() const noexcept { return inner_.name(); }
    [[nodiscard]] step begin(time_point now) {
        if (auto const invalid = configuration_error()) return step::failed(*invalid);
        runs_.clear();
        step out = step::wait();
        auto ended = begin_inner(now, out);
        return derived().go_on(std::move(ended), now, std::move(out));
    }
    [[nodiscard]] step resume(ticket which, outcome got, time_point now) {
        if (runs_.leaving()) return runs_.resume_farewell(which, std::move(got), now, inner_);
        auto const whose = runs_.arrived(which);
        if (!whose) return runs_.unexpected();
        step out = step::wait();
        auto ended =
            whose->run == timer ? derived().wake(now, out) : runs_.resume(*whose, inner_, std::move(got), now, out);
        return derived().go_on(std::move(ended), now, std::move(out));
    }
    [[nodiscard]] step farewell(time_point now) { return runs_.farewell(now, inner_); }
    [[nodiscard]] std::vector<candidate> take_partial_answer() { return discovery::partial_answer_of(inner_); }
    void disable_waiting() { discovery::disable_waiting_in(inner_); }
    void set_candidate_check(candidate_check const& check) { discovery::set_candidate_check_in(inner_, check); }
    void append_attempts(std::vector<attempt>& out) { discovery::append_attempts_of(inner_, out); }
    void append_sources(std::vector<std::string>& out) const { discovery::append_sources_of(inner_, out); }
    [[nodiscard]] std::optional<error> configuration_error() const { return discovery::configuration_error_of(inner_); }
    /// @}

    /// Returns the inner strategy.
    [[nodiscard]] Strategy& inner() noexcept { return inner_; }

protected:
    explicit wrapper(Strategy inner) noexcept : inner_{std::move(inner)} {}

    [[nodiscard]] std::optional<nested_end> begin_inner(time_point now, step& out) {
        return runs_.begin(strategy, inner_, now, out);
    }
    void wake_at(time_point at, step& out) { runs_.ask(timer, 0, wait_until{at}, out); }
    [[nodiscard]] std::optional<nested_end> wake(time_point, step&) noexcept { return std::nullopt; }
    /// Ends the outer run as the inner one has ended.
    [[nodiscard]] step end(nested_end ended, step out) {
        step last = ended.answer ? step::found(std::move(*ended.answer)) : step::failed(ended.answer.error());
        return runs_.end(std::move(last), std::move(out), std::move(ended.watches));
    }

private:
    static constexpr std::size_t strategy = 0, timer = 1;

    [[nodiscard]] Derived& derived() noexcept { return static_cast<Derived&>(*this); }

    Strategy inner_;
    nested_runs runs_;
};

} // namespace detail
} // namespace discovery

PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/discovery/detail/nested.ipp>
#endif

#endif
