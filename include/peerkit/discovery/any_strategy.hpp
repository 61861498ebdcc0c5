// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Discovery strategies whose type is chosen at run time: one that is owned, and one that is referred to.
#ifndef PEERKIT_DISCOVERY_ANY_STRATEGY_HPP
#define PEERKIT_DISCOVERY_ANY_STRATEGY_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/checked.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/discovery/strategy.hpp>

#include <concepts>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE

namespace discovery {

/// Refers to a strategy of any type, so that functions that are no templates can run it. The strategy must outlive it
/// and must not move.
///
/// @par Example
/// @code
/// discovery::strategy_ref one{&seeds};
/// auto next = one.begin(now);
/// @endcode
class strategy_ref {
public:
    /// Refers to `strategy`.
    template <DiscoveryStrategy S>
    explicit strategy_ref(S* strategy) noexcept : strategy_{strategy}, calls_{&calls_to<S>} {}

    /// Implements `DiscoveryStrategy` by calling the strategy.
    /// @{
    [[nodiscard]] std::string_view name() const noexcept { return calls_->name(strategy_); }
    [[nodiscard]] step begin(time_point now) { return calls_->begin(strategy_, now); }
    [[nodiscard]] PEERKIT_DECL step resume(ticket which, outcome got, time_point now);
    [[nodiscard]] step farewell(time_point now) { return calls_->farewell(strategy_, now); }
    [[nodiscard]] std::vector<candidate> take_partial_answer() { return calls_->take_partial_answer(strategy_); }
    void disable_waiting() { calls_->disable_waiting(strategy_); }
    void set_candidate_check(candidate_check const& check) { calls_->set_candidate_check(strategy_, check); }
    void append_attempts(std::vector<attempt>& out) { calls_->append_attempts(strategy_, out); }
    void append_sources(std::vector<std::string>& out) const { calls_->append_sources(strategy_, out); }
    [[nodiscard]] std::optional<error> configuration_error() const { return calls_->configuration_error(strategy_); }
    /// @}

private:
    struct calls {
        std::string_view (*name)(void const* strategy) noexcept;
        step (*begin)(void* strategy, time_point now);
        step (*resume)(void* strategy, ticket which, outcome& got, time_point now);
        step (*farewell)(void* strategy, time_point now);
        std::vector<candidate> (*take_partial_answer)(void* strategy);
        void (*disable_waiting)(void* strategy);
        void (*set_candidate_check)(void* strategy, candidate_check const& check);
        void (*append_attempts)(void* strategy, std::vector<attempt>& out);
        std::optional<error> (*configuration_error)(void const* strategy);
        void (*append_sources)(void const* strategy, std::vector<std::string>& out);
    };
    template <typename S>
    static constexpr calls calls_to{
        [](void const* strategy) noexcept { return static_cast<S const*>(strategy)->name(); },
        [](void* strategy, time_point now) { return static_cast<S*>(strategy)->begin(now); },
        [](void* strategy, ticket which, outcome& got, time_point now) {
            return static_cast<S*>(strategy)->resume(which, std::move(got), now);
        },
        [](void* strategy, time_point now) { return say_farewell(*static_cast<S*>(strategy), now); },
        [](void* strategy) { return discovery::partial_answer_of(*static_cast<S*>(strategy)); },
        [](void* strategy) { discovery::disable_waiting_in(*static_cast<S*>(strategy)); },
        [](void* strategy, candidate_check const& check) {
            discovery::set_candidate_check_in(*static_cast<S*>(strategy), check);
        },
        [](void* strategy, std::vector<attempt>& out) {
            discovery::append_attempts_of(*static_cast<S*>(strategy), out);
        },
        [](void const* strategy) { return discovery::configuration_error_of(*static_cast<S const*>(strategy)); },
        [](void const* strategy, std::vector<std::string>& out) {
            discovery::append_sources_of(*static_cast<S const*>(strategy), out);
        },
    };

    void* strategy_;
    calls const* calls_;
};

/// Owns a strategy of any type. Without one, each run succeeds and finds no peers. It is itself a `DiscoveryStrategy`.
///
/// @par Example
/// @code
/// discovery::any_strategy peers;
/// if (use_multicast) peers = discovery::mdns::create();
/// else peers = discovery::static_list::create("10.0.0.7:9000");
/// if (auto const invalid = peers.configuration_error()) log(invalid->message());
/// @endcode
class any_strategy {
public:
    /// Makes an object without a strategy.
    any_strategy() noexcept = default;
    // Whether S moves must not be asked here: a combinator of an any_strategy could also be made from an any_strategy
    // made from itself, so that the question would be asked again to answer it.
    /// Takes over a strategy.
    template <typename S>
        requires(!std::same_as<S, any_strategy> && HasStrategyName<S> && HasStrategyBegin<S> && HasStrategyResume<S>)
    any_strategy(S strategy) // NOLINT: every strategy is an any_strategy
        : owner_{new S(std::move(strategy)), [](void* held) { std::default_delete<S>{}(static_cast<S*>(held)); }},
          held_{std::in_place, static_cast<S*>(owner_.get())} {
        static_assert(check_strategy<S>());
    }
    /// @cond
    // A type that is nearly a strategy gets a sentence from the compiler, instead of a list of overloads.
    template <typename S>
        requires(!std::same_as<S, any_strategy> && detail::strategy_members<S> == 2)
    any_strategy(S const&) { // NOLINT: converts on purpose
        (void)check_strategy<S>();
    }
    /// @endcond

    // There is no such constructor: it would make `result<S>` convert to a successful `result<any_strategy>` even if it
    // holds an error.
    /// Takes over the result of a strategy's `create`. If that is an error, `configuration_error` returns it. To
    /// initialise an `any_strategy` from a `result`, wrap it in `checked`.
    template <typename S>
    any_strategy& operator=(result<S> strategy) {
        *this = any_strategy{detail::strategy_for<result<S>>{std::move(strategy)}};
        return *this;
    }

    /// Returns the first error of a failed `create` in the strategy, or nothing; see `configuration_error_of`.
    [[nodiscard]] std::optional<error> configuration_error() const {
        return owner_ ? held_->configuration_error() : std::nullopt;
    }

    /// Returns true if there is a strategy.
    [[nodiscard]] explicit operator bool() const noexcept { return owner_ != nullptr; }

    /// Implements `DiscoveryStrategy` by calling the strategy.
    /// @{
    [[nodiscard]] std::string_view name() const noexcept { return owner_ ? held_->name() : "none"; }
    [[nodiscard]] step begin(time_point now) { return owner_ ? held_->begin(now) : step::found({}); }
    [[nodiscard]] PEERKIT_DECL step resume(ticket which, outcome got, time_point now);
    [[nodiscard]] step farewell(time_point now) { return owner_ ? held_->farewell(now) : step::found({}); }
    [[nodiscard]] std::vector<candidate> take_partial_answer() {
        return owner_ ? held_->take_partial_answer() : std::vector<candidate>{};
    }
    void disable_waiting() {
        if (owner_) held_->disable_waiting();
    }
    void set_candidate_check(candidate_check const& check) {
        if (owner_) held_->set_candidate_check(check);
    }
    void append_attempts(std::vector<attempt>& out) {
        if (owner_) held_->append_attempts(out);
    }
    void append_sources(std::vector<std::string>& out) const {
        if (owner_) held_->append_sources(out);
    }
    /// @}

private:
    std::unique_ptr<void, void (*)(void*)> owner_{nullptr, nullptr};
    std::optional<strategy_ref> held_;
};

static_assert(check_strategy<any_strategy>());

} // namespace discovery

PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/discovery/detail/any_strategy.ipp>
#endif

#endif
