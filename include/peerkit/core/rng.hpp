// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The concept of a random number generator, a deterministic generator, and functions that use one.
#ifndef PEERKIT_CORE_RNG_HPP
#define PEERKIT_CORE_RNG_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/detail/config.hpp>

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <span>
#include <utility>

PEERKIT_BEGIN_NAMESPACE

/// `rng()` can be called.
template <typename T>
concept RngDraws = requires(T& rng) { rng(); };

/// `rng()` returns a `std::uint64_t`.
template <typename T>
concept RngDrawsWords = requires(T& rng) {
    { rng() } -> std::same_as<std::uint64_t>;
};

/// `rng()` is noexcept.
template <typename T>
concept RngIsNoexcept = requires(T& rng) {
    { rng() } noexcept;
};

/// If `T` has `min()` and `max()`, they span all 64 bits. On some platforms, `std::mt19937` returns 32-bit numbers in a
/// 64-bit type.
template <typename T>
concept RngFillsWords = !requires {
    T::min();
    T::max();
} || requires { requires T::min() == 0 && T::max() == ~std::uint64_t{0}; };

/// A source of uniformly distributed 64-bit numbers. See docs/internals/extend.md.
///
/// A node in production needs unpredictable numbers (`crypto::secure_rng`). Simulations use `seeded_rng`, which returns
/// the same sequence on every platform.
template <typename T>
concept Rng = RngDraws<T> && RngDrawsWords<T> && RngIsNoexcept<T> && RngFillsWords<T>;

/// Returns true if `T` is an `Rng`. Otherwise the program does not compile, and the message names what is missing.
///
/// @par Example
/// @code
/// static_assert(check_rng<seeded_rng>());
/// @endcode
template <typename T>
[[nodiscard]] consteval bool check_rng() noexcept {
    static_assert(RngDraws<T>, "peerkit: an Rng needs `operator()()`; see docs/internals/extend.md");
    if constexpr (RngDraws<T>) {
        static_assert(RngDrawsWords<T>,
                      "peerkit: an Rng needs `operator()()` to return std::uint64_t; see docs/internals/extend.md");
        static_assert(RngIsNoexcept<T>,
                      "peerkit: an Rng needs `operator()()` to be noexcept; see docs/internals/extend.md");
        static_assert(RngFillsWords<T>,
                      "peerkit: an Rng needs `min()` and `max()`, if it has them, to span all 64 bits; "
                      "see docs/internals/extend.md");
    }
    return Rng<T>;
}

/// A small and fast generator: SplitMix64. The same seed gives the same sequence on every platform. Not for secrets.
///
/// @par Example
/// @code
/// seeded_rng rng{42};
/// duration const pause = jitter(rng, 10s, 20); // 8 to 12 seconds
/// @endcode
class seeded_rng {
public:
    /// Creates a generator from a seed.
    explicit constexpr seeded_rng(std::uint64_t seed) noexcept : state_{seed} {}

    /// Returns the next number.
    constexpr std::uint64_t operator()() noexcept {
        std::uint64_t z = (state_ += 0x9e3779b97f4a7c15ULL);
        z = (z ^ (z >> 30)) * 0xbf58476d1ce4e5b9ULL;
        z = (z ^ (z >> 27)) * 0x94d049bb133111ebULL;
        return z ^ (z >> 31);
    }

    /// Returns a generator with an independent sequence. Takes one number of this one.
    [[nodiscard]] constexpr seeded_rng split() noexcept { return seeded_rng{(*this)() ^ 0x6a09e667f3bcc909ULL}; }

private:
    std::uint64_t state_;
};

/// Returns a random number from 0 to `bound` - 1; 0 if `bound` is 0. Takes exactly one number of `rng`.
template <Rng R>
[[nodiscard]] constexpr std::uint64_t uniform(R& rng, std::uint64_t bound) noexcept {
    std::uint64_t const word = rng();
    std::uint64_t const high = word >> 32, low = word & 0xffffffffU;
    if (bound <= 0xffffffffU) return (high * bound + ((low * bound) >> 32)) >> 32;
    return bound == 0 ? 0 : word % bound;
}

/// Returns a random duration that is at least zero and shorter than `bound`. Returns zero if `bound` is not positive.
template <Rng R>
[[nodiscard]] constexpr duration uniform(R& rng, duration bound) noexcept {
    return bound <= duration::zero()
               ? duration::zero()
               : duration{static_cast<duration::rep>(uniform(rng, static_cast<std::uint64_t>(bound.count())))};
}

/// Returns `base`, made longer or shorter at random by at most `percent` per cent. More than 100 per cent count as 100.
/// Returns `base` itself if it is not positive.
template <Rng R>
[[nodiscard]] constexpr duration jitter(R& rng, duration base, unsigned percent) noexcept {
    duration const width = base / 100 * (percent < 100 ? percent : 100);
    if (width <= duration::zero()) return base;
    duration const low = base - width;
    std::uint64_t const extra = uniform(rng, static_cast<std::uint64_t>(width.count()) * 2);
    auto const room = static_cast<std::uint64_t>((duration::max() - low).count());
    return extra > room ? duration::max() : low + duration{static_cast<duration::rep>(extra)};
}

/// Returns true with a probability of `chance_per_million` / 1,000,000.
template <Rng R>
[[nodiscard]] constexpr bool happens(R& rng, std::uint32_t chance_per_million) noexcept {
    return chance_per_million != 0 && uniform(rng, std::uint64_t{1'000'000}) < chance_per_million;
}

/// Puts the items into a random order. Unlike with `std::shuffle`, the order for one seed is the same on every
/// platform.
template <typename T, std::size_t Extent, Rng R>
constexpr void shuffle(std::span<T, Extent> items, R& rng) noexcept {
    for (std::size_t left = items.size(); left > 1; --left) {
        std::swap(items[left - 1], items[static_cast<std::size_t>(uniform(rng, std::uint64_t{left}))]);
    }
}

PEERKIT_END_NAMESPACE

#endif
