// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Time types of the library, and the concept of a clock.
#ifndef PEERKIT_CORE_CLOCK_HPP
#define PEERKIT_CORE_CLOCK_HPP

#include <peerkit/detail/config.hpp>

#include <chrono>
#include <concepts>
#include <cstdint>

PEERKIT_BEGIN_NAMESPACE

/// A length of time, in nanoseconds.
using duration = std::chrono::nanoseconds;

/// The clock type of `time_point`. It has no `now()`: callers pass the current time to the library.
struct steady_time {
    using rep = std::chrono::nanoseconds::rep;
    using period = std::chrono::nanoseconds::period;
    using duration = std::chrono::nanoseconds;
    using time_point = std::chrono::time_point<steady_time>;
    static constexpr bool is_steady = true;
};

/// A moment on a steady clock. Its zero is arbitrary, and stays the same while a node runs.
using time_point = steady_time::time_point;

/// A moment that never comes. Deadlines have this value if nothing is due.
inline constexpr time_point never = time_point::max();

/// `clock.now()` can be called.
template <typename T>
concept ClockHasNow = requires(T& clock) { clock.now(); };

/// `clock.now()` returns a `peerkit::time_point`.
template <typename T>
concept ClockTellsTimePoint = requires(T& clock) {
    { clock.now() } -> std::same_as<time_point>;
};

/// A clock that never goes back and does not follow changes of the system time. See docs/internals/extend.md.
template <typename T>
concept SteadyClock = ClockHasNow<T> && ClockTellsTimePoint<T>;

/// Returns true if `T` is a `SteadyClock`. Otherwise the program does not compile, and the message names what is
/// missing.
///
/// @par Example
/// @code
/// static_assert(check_clock<system_steady_clock>());
/// @endcode
template <typename T>
[[nodiscard]] consteval bool check_clock() noexcept {
    static_assert(ClockHasNow<T>, "peerkit: a SteadyClock needs `now()`; see docs/internals/extend.md");
    if constexpr (ClockHasNow<T>) {
        static_assert(ClockTellsTimePoint<T>, "peerkit: a SteadyClock needs `now()` to return peerkit::time_point, "
                                              "not another clock's time; see docs/internals/extend.md");
    }
    return SteadyClock<T>;
}

/// Returns `at + delay`, or `never` if that would overflow. A negative delay counts as zero.
[[nodiscard]] constexpr time_point saturating_add(time_point at, duration delay) noexcept {
    if (delay <= duration::zero()) return at;
    if (at.time_since_epoch() > duration::max() - delay) return never;
    return at + delay;
}

/// `std::chrono::steady_clock` as a `SteadyClock`.
///
/// @par Example
/// @code
/// time_point const deadline = system_steady_clock{}.now() + 5s;
/// @endcode
struct system_steady_clock {
    /// Returns the current time.
    [[nodiscard]] time_point now() const noexcept {
        return time_point{std::chrono::duration_cast<duration>(std::chrono::steady_clock::now().time_since_epoch())};
    }
};

PEERKIT_END_NAMESPACE

#endif
