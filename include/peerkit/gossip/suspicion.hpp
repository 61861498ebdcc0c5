// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The members that did not answer, and how much time each has left to refute that.
#ifndef PEERKIT_GOSSIP_SUSPICION_HPP
#define PEERKIT_GOSSIP_SUSPICION_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/member_table.hpp>
#include <peerkit/gossip/members/plain_vector.hpp>

#include <algorithm>
#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <span>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace membership {

/// Returns the binary logarithm of `value`, multiplied by 65,536; 0 if `value` is 0. Uses only integers, so the result
/// is the same on every platform.
[[nodiscard]] constexpr std::uint64_t log2_fixed(std::uint64_t value) noexcept {
    if (value <= 1) return 0;
    auto const whole = static_cast<std::uint64_t>(std::bit_width(value) - 1);
    std::uint64_t fraction = 0, mantissa = value << (63 - whole);
    for (std::uint64_t bit = 1U << 15U; bit != 0; bit >>= 1U) {
        std::uint64_t const high = mantissa >> 32U;
        std::uint64_t const square = high * high;
        if (square >> 63U != 0) {
            fraction |= bit;
            mantissa = square;
        } else {
            mantissa = square << 1U;
        }
    }
    return whole << 16U | fraction;
}

/// Returns the decimal logarithm of `value`, multiplied by 65,536.
[[nodiscard]] constexpr std::uint64_t log10_fixed(std::uint64_t value) noexcept {
    return log2_fixed(value) * 19728U >> 16U;
}

/// Returns the decimal logarithm of `n + 1`, rounded up. The number of times that an update is sent grows with it.
[[nodiscard]] constexpr unsigned decades(std::uint64_t n) noexcept {
    unsigned digits = 0;
    for (std::uint64_t reach = 1; reach < n + 1 && digits < 19; reach *= 10) ++digits;
    return digits;
}

/// How long a suspicion lasts. With one accuser it lasts for `longest`, and with each further accuser it gets shorter.
///
/// @par Example
/// @code
/// // 100 members, a probe period of one second
/// auto const time = membership::suspicion_time::of(100, 1s, 4, 6, 3);
/// log(time.after(0)); // one accuser: about 48 seconds
/// log(time.after(3)); // four accusers: about 8 seconds
/// @endcode
struct suspicion_time {
    duration shortest{};
    duration longest{};
    unsigned confirmations = 0; ///< further accusers after which the time is `shortest`
    unsigned looks = 0;         ///< how often the member is probed again before it is declared dead
    duration look_gap{};        ///< the time between two of these probes

    /// Returns the times for a network, with the formula of Lifeguard.
    /// @param members the number of members
    /// @param period the time between two probes
    /// @param factor `shortest` is so many periods, multiplied by the decimal logarithm of `members` if that is above 1
    /// @param max_factor `longest` is so many times `shortest`
    /// @param confirmations further accusers that make the time as short as possible. If there are not that many other
    /// members, it is `shortest` from the start.
    [[nodiscard]] static constexpr suspicion_time of(std::size_t members, duration period, unsigned factor,
                                                     unsigned max_factor, unsigned confirmations) noexcept {
        std::uint64_t const scale = std::max<std::uint64_t>(65536, log10_fixed(members));
        suspicion_time made;
        made.shortest = period * factor / 256 * static_cast<duration::rep>(scale / 256);
        made.longest = made.shortest * max_factor;
        made.confirmations = members < 2 + std::size_t{confirmations} ? 0 : confirmations;
        return made;
    }
    /// Returns how long a suspicion lasts, from its start, with `confirmed` accusers besides the first one.
    [[nodiscard]] constexpr duration after(unsigned confirmed) const noexcept {
        if (confirmed >= confirmations) return shortest;
        auto const part =
            static_cast<duration::rep>(log2_fixed(confirmed + 1U) * 1024U / log2_fixed(confirmations + 1U));
        return longest - (longest - shortest) / 1024 * part;
    }
};

/// The suspicion that one member has failed.
struct suspicion {
    slot subject = no_slot;
    time_point start{};
    time_point deadline = never;
    suspicion_time bounds{};
    std::array<short_id, limits::accusers> accusers{}; ///< ascending, each one once
    std::uint8_t accuser_count = 0;
    std::uint8_t looked = 0;  ///< probes so far, since the last answer
    std::uint8_t answers = 0; ///< how often the member has answered these probes
    time_point not_before{};  ///< no probe and no decision before this time
    bool is_local = false;    ///< raised while this node heard from nobody, and so kept from the others
    bool is_refused = false;  ///< the member's port is closed, so neither flapping nor overload explains its silence

    /// Returns whether the member must be probed again before a decision.
    [[nodiscard]] bool to_look() const noexcept { return looked < bounds.looks; }
    /// Returns when the next probe or the decision is due.
    [[nodiscard]] PEERKIT_DECL time_point due() const noexcept;
    /// Returns the accusers.
    [[nodiscard]] std::span<short_id const> names() const noexcept { return {accusers.data(), accuser_count}; }

    /// Adds an accuser. Returns false if that changes nothing: it is known already, or the time cannot get shorter.
    PEERKIT_DECL bool add(short_id accuser) noexcept;
    /// Removes an accuser, and gives the member more time again. Returns false if it is the only accuser, or not one of
    /// them.
    PEERKIT_DECL bool remove(short_id accuser) noexcept;
};

/// All running suspicions of a node, up to a maximum number.
///
/// The functions take the member table, whose rows refer to their suspicions. Only one thread at a time may use a set.
///
/// @par Example
/// @code
/// membership::slot const at = suspicions.expired(now);
/// if (at != membership::no_slot) {
///     membership::suspicion const& due = suspicions[table[at].suspicion];
///     log(table[at].record().name(), due.names().size()); // the member, and how many others accuse it
/// }
/// @endcode
class suspicion_set {
public:
    /// Creates an empty set for at most `max` suspicions.
    PEERKIT_DECL explicit suspicion_set(std::size_t max);

    /// Returns the number of running suspicions.
    [[nodiscard]] std::size_t size() const noexcept { return running_.size(); }
    /// Returns whether no other suspicion can begin.
    [[nodiscard]] bool full() const noexcept { return running_.size() >= max_; }
    /// Returns when the next probe or decision is due; `never` if there is none.
    [[nodiscard]] time_point next() const noexcept { return next_; }
    /// Returns a suspicion. `member::suspicion` is its index.
    [[nodiscard]] suspicion const& operator[](std::uint32_t i) const noexcept { return running_[i]; }

    /// Begins the suspicion of a member that has none. Does nothing if the set is full.
    PEERKIT_DECL void start(member_table& table, slot subject, std::span<short_id const> accusers,
                            suspicion_time bounds, time_point now);
    /// Marks a member's running suspicion as `suspicion::is_local`.
    void keep_local(member_table const& table, slot subject) noexcept {
        running_[table[subject].suspicion].is_local = true;
    }
    /// Adds accusers to a running suspicion, and returns how many of them are new.
    PEERKIT_DECL unsigned confirm(member_table const& table, slot subject, std::span<short_id const> accusers) noexcept;
    /// Notes that a suspected member was probed again.
    PEERKIT_DECL void looked(member_table const& table, slot subject, time_point now) noexcept;
    /// Notes that a suspected member has answered a probe. The probes begin again after the shortest time.
    PEERKIT_DECL void answered(member_table const& table, slot subject, time_point now) noexcept;
    /// Delays all probes and decisions about a member until the given time.
    PEERKIT_DECL void defer(member_table const& table, slot subject, time_point until) noexcept;
    /// Shortens a suspicion to the time that it would have with all accusers.
    PEERKIT_DECL void hurry(member_table const& table, slot subject) noexcept;
    /// Lowers the timeouts of a running suspicion to at most `bounds`.
    PEERKIT_DECL void shorten(member_table const& table, slot subject, suspicion_time const& bounds) noexcept;
    /// Marks a running suspicion as `is_refused`.
    void on_refused(member_table const& table, slot subject) noexcept {
        running_[table[subject].suspicion].is_refused = true;
    }
    /// Ends the suspicion of a member, if there is one.
    PEERKIT_DECL void stop(member_table& table, slot subject) noexcept;
    /// Returns a member whose next probe or decision is due, or `no_slot`.
    [[nodiscard]] PEERKIT_DECL slot expired(time_point now) const noexcept;
    /// Removes an accuser from all suspicions in which it is not the only one.
    /// @returns a member that only this accuser suspects, or `no_slot`. The caller ends that suspicion and calls the
    /// function again.
    [[nodiscard]] PEERKIT_DECL slot withdraw(short_id accuser) noexcept;
    /// Extends all suspicions by `gap`. Used after this node itself was suspended.
    PEERKIT_DECL void postpone(duration gap) noexcept;

    /// Checks the set, for tests. Returns 0 if it is correct, or a number: 11 a suspicion and its row disagree; 12 a
    /// suspect member has no suspicion, or the reverse; 13 `next` is wrong; 14 there are too many suspicions.
    [[nodiscard]] PEERKIT_DECL int check_invariants(member_table const& table) const noexcept;

private:
    PEERKIT_DECL void refresh() noexcept;

    std::size_t max_;
    detail::plain_vector<suspicion> running_;
    time_point next_ = never;
};

} // namespace membership
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/gossip/members/suspicion.ipp>
#endif

#endif
