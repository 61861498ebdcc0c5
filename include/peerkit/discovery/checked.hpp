// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Lets the result of a strategy's `create` stand in for the strategy.
#ifndef PEERKIT_DISCOVERY_CHECKED_HPP
#define PEERKIT_DISCOVERY_CHECKED_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/candidate.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/discovery/strategy.hpp>

#include <concepts>
#include <optional>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE

namespace discovery {

/// A strategy, or the error that prevented its creation. It behaves like the strategy if there is one. Otherwise
/// `configuration_error` returns the error, and every run fails with it.
///
/// Combinators and assignments to an `any_strategy` wrap a `result` in this class automatically. Name it yourself to
/// initialise an `any_strategy`, to pass a `result` to a driver, or to spell out the type of a combinator.
///
/// @par Example
/// @code
/// discovery::any_strategy peers = discovery::checked{discovery::static_list::create("db1, db2:9100")};
/// if (auto const invalid = peers.configuration_error()) log(invalid->message());
/// @endcode
template <typename Strategy>
class checked {
    static_assert(check_strategy<Strategy>());

public:
    // A template, because testing other types for a conversion to `result<any_strategy>` would recurse.
    /// Takes over the strategy or the error.
    template <std::same_as<result<Strategy>> Result>
    checked(Result inner) noexcept : inner_{std::move(inner)} {} // NOLINT: combinators convert their arguments

    /// Implements `DiscoveryStrategy`. The name is that of the inner strategy, or "invalid".
    /// @{
    [[nodiscard]] std::string_view name() const noexcept { return inner_ ? inner_->name() : "invalid"; }
    [[nodiscard]] step begin(time_point now) { return inner_ ? inner_->begin(now) : step::failed(inner_.error()); }
    [[nodiscard]] step resume(ticket which, outcome got, time_point now) {
        return inner_ ? inner_->resume(which, std::move(got), now) : step::failed(inner_.error());
    }
    [[nodiscard]] step farewell(time_point now) { return inner_ ? say_farewell(*inner_, now) : step::found({}); }
    [[nodiscard]] std::vector<candidate> take_partial_answer() {
        return inner_ ? discovery::partial_answer_of(*inner_) : std::vector<candidate>{};
    }
    void disable_waiting() {
        if (inner_) discovery::disable_waiting_in(*inner_);
    }
    void set_candidate_check(candidate_check const& check) {
        if (inner_) discovery::set_candidate_check_in(*inner_, check);
    }
    void append_attempts(std::vector<attempt>& out) {
        if (inner_) discovery::append_attempts_of(*inner_, out);
    }
    void append_sources(std::vector<std::string>& out) const {
        if (inner_) discovery::append_sources_of(*inner_, out);
    }
    [[nodiscard]] std::optional<error> configuration_error() const {
        return inner_ ? discovery::configuration_error_of(*inner_) : inner_.error();
    }
    /// @}

    /// Returns the inner strategy or the error.
    [[nodiscard]] result<Strategy>& inner() noexcept { return inner_; }

private:
    result<Strategy> inner_;
};

/// Deduces the strategy from its `result`.
template <typename Strategy>
checked(result<Strategy>) -> checked<Strategy>;

namespace detail {

template <typename T>
inline constexpr int strategy_members = int{HasStrategyName<T>} + int{HasStrategyBegin<T>} + int{HasStrategyResume<T>};

/// Replaces an argument that is not a strategy, so that the compiler reports it once, with no follow-up errors.
template <typename T>
struct not_a_strategy {
    template <typename Argument>
        requires std::same_as<std::decay_t<Argument const>, T> || std::same_as<Argument, result<T>>
    not_a_strategy(Argument const& /*unused*/) noexcept { // NOLINT: combinators convert their arguments
        static_assert(strategy_members<T> > 0,
                      "peerkit: expected a discovery strategy or the result of its `create`, "
                      "such as `discovery::static_list::create(text)`; see docs/find_peers.md");
        if constexpr (strategy_members<T> > 0) (void)check_strategy<T>();
    }
    [[nodiscard]] std::string_view name() const noexcept { return {}; }
    [[nodiscard]] step begin(time_point /*now*/) { return step::found({}); }
    [[nodiscard]] step resume(ticket /*which*/, outcome const& /*got*/, time_point /*now*/) { return step::found({}); }
};

template <typename T>
struct stored_strategy {
    using type = std::conditional_t<strategy_members<T> == 3, T, not_a_strategy<T>>;
};
template <typename T>
struct stored_strategy<result<T>> {
    using type = std::conditional_t<strategy_members<T> == 3, checked<T>, not_a_strategy<T>>;
};

/// The strategy that a combinator stores for an argument of type `T`.
template <typename T>
using strategy_for = typename stored_strategy<T>::type;

} // namespace detail
} // namespace discovery

PEERKIT_END_NAMESPACE

#endif
