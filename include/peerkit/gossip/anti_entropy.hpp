// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The policy that decides how often members compare what they know, and what they send to each other.
#ifndef PEERKIT_GOSSIP_ANTI_ENTROPY_HPP
#define PEERKIT_GOSSIP_ANTI_ENTROPY_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/derived_policy.hpp>
#include <peerkit/gossip/member_table.hpp>

#include <bit>
#include <concepts>
#include <cstddef>
#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

/// Why two nodes exchange what they know.
enum class exchange_reason : std::uint8_t {
    join,     ///< this node joins the other one
    periodic, ///< a timer was due
    contact,  ///< a member that was dead has answered
};

/// How an exchange begins.
enum class exchange_opening : std::uint8_t {
    whole,   ///< a TCP connection, over which each side sends everything that it offers
    compare, ///< a datagram with a digest; then both sides send what differs, or everything if most of it differs
};

/// `p.period(base, members)` returns the time between two exchanges that this node begins. It must be above zero.
/// `base` is `tunables::exchange_period`; `members` counts those that are alive or suspected, this node included. The
/// engine varies the time by 20 %, and shortens it while exchanges find differences.
template <typename T>
concept HasExchangePeriod = requires(T const& policy, duration base, std::size_t members) {
    { policy.period(base, members) } noexcept -> std::same_as<duration>;
};

/// `p.offers(row, reason)` returns whether this node sends the member in a full exchange. The engine asks for every
/// member except old tombstones, which it never sends. If a policy leaves out members for `exchange_reason::join`, new
/// nodes do not know them at first.
template <typename T>
concept HasExchangeOffer = requires(T const& policy, membership::member const& row, exchange_reason reason) {
    { policy.offers(row, reason) } noexcept -> std::same_as<bool>;
};

/// `p.opening(reason)` returns how this node begins an exchange. A join always begins with a TCP connection.
template <typename T>
concept HasExchangeOpening = requires(T const& policy, exchange_reason reason) {
    { policy.opening(reason) } noexcept -> std::same_as<exchange_opening>;
};

/// Requirements on the policy that repairs what lost packets left out: from time to time a node exchanges its members
/// with those of a random other one. All functions are `const` and `noexcept`.
///
/// @par Example
/// @code
/// struct hourly : gossip::digest_ranges {
///     duration period(duration, std::size_t) const noexcept { return std::chrono::hours{1}; }
/// };
/// static_assert(gossip::check_anti_entropy<hourly>());
/// @endcode
template <typename T>
concept AntiEntropy = HasExchangePeriod<T> && HasExchangeOffer<T> && HasExchangeOpening<T>;

namespace detail {

template <typename T>
concept ReplacesNoExchangeMember =
    DerivedPolicy<T> && std::same_as<decltype(&T::period), decltype(&T::built_in::period)> &&
    std::same_as<decltype(&T::offers), decltype(&T::built_in::offers)> &&
    std::same_as<decltype(&T::opening), decltype(&T::built_in::opening)>;

} // namespace detail

/// Returns true if `T` is an `AntiEntropy` policy. Otherwise the program does not compile, and the compiler's message
/// names what is missing.
template <typename T>
consteval bool check_anti_entropy() {
    static_assert(
        HasExchangePeriod<T>,
        "peerkit: an anti-entropy policy needs `duration period(duration base, std::size_t members) const noexcept`; "
        "see docs/policies.md");
    static_assert(HasExchangeOffer<T>, "peerkit: an anti-entropy policy needs `bool offers(membership::member const&, "
                                       "exchange_reason) const noexcept`; "
                                       "see docs/policies.md");
    static_assert(HasExchangeOpening<T>,
                  "peerkit: an anti-entropy policy needs `exchange_opening opening(exchange_reason) const noexcept`; "
                  "see docs/policies.md");
    static_assert(!detail::ReplacesNoExchangeMember<T>,
                  "peerkit: this anti-entropy policy replaces no function of its base class; check their spelling; "
                  "see upgrade step \"Misspelt policy functions\"");
    return true;
}

/// Compares digests first and sends only what differs. This is the default. If two members know the same, an exchange
/// is two small datagrams, whatever the size of the cluster.
struct digest_ranges {
    using built_in = digest_ranges; ///< lets the policy checks recognise a derived class
    /// Returns half of `base`.
    [[nodiscard]] duration period(duration base, std::size_t) const noexcept { return base / 2; }
    /// Returns true.
    [[nodiscard]] bool offers(membership::member const&, exchange_reason) const noexcept { return true; }
    /// Returns `compare` for periodic exchanges, and `whole` for nodes that join or come back.
    [[nodiscard]] exchange_opening opening(exchange_reason reason) const noexcept {
        return reason == exchange_reason::periodic ? exchange_opening::compare : exchange_opening::whole;
    }
};

/// Sends everything in both directions at each exchange, as push/pull of memberlist does.
struct full_state {
    using built_in = full_state; ///< lets the policy checks recognise a derived class
    /// Returns `base` for up to 32 members, and one `base` more each time their number doubles.
    [[nodiscard]] duration period(duration base, std::size_t members) const noexcept {
        return members <= 32 ? base : base * static_cast<duration::rep>(std::bit_width((members - 1) / 32) + 1);
    }
    /// Returns true.
    [[nodiscard]] bool offers(membership::member const&, exchange_reason) const noexcept { return true; }
    /// Returns `exchange_opening::whole`.
    [[nodiscard]] exchange_opening opening(exchange_reason) const noexcept { return exchange_opening::whole; }
};

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
