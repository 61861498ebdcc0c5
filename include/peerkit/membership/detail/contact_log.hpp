// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What this node knows of members by its own experience: round trips, when each sent something last, and from where.
#ifndef PEERKIT_MEMBERSHIP_DETAIL_CONTACT_LOG_HPP
#define PEERKIT_MEMBERSHIP_DETAIL_CONTACT_LOG_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/detail/word_hash.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/membership/detail/slot_column.hpp>
#include <peerkit/membership/member_table.hpp>
#include <peerkit/membership/round_trip.hpp>

#include <algorithm>
#include <bit>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>

PEERKIT_BEGIN_NAMESPACE
namespace membership {

/// When each member was last heard itself, in two bytes a member: steps of two seconds. After 36 hours the count begins
/// anew, so older moments seem more recent; no member that counts as alive is silent for so long. For explanations
/// only: no decision depends on it.
class last_heard {
public:
    static constexpr duration step = std::chrono::seconds{2};

    void note(slot at, time_point now) {
        if (now < step_began_ || now - step_began_ >= step) [[unlikely]] { // spares two divisions for each datagram
            step_began_ = time_point{step * steps(now)};
            moment_ = static_cast<std::uint16_t>(steps(now) % cycle + 1);
        }
        moments_.set(at, moment_);
    }
    /// None if the member was not heard since it is in the table.
    /// @param before not after this, such as now, or when the member died
    [[nodiscard]] std::optional<time_point> find(slot at, time_point before) const noexcept {
        std::uint16_t const held = moments_[at];
        if (held == 0) return std::nullopt;
        std::int64_t const last = steps(before);
        std::int64_t const ago = (last % cycle - (held - 1) + cycle) % cycle;
        return time_point{step * (last - ago)};
    }
    /// Loads ahead of a call for that slot.
    void expect(slot at) const noexcept { moments_.expect(at); }
    /// The slot is another member's from now on.
    void forget(slot at) noexcept { moments_.clear(at); }

private:
    static constexpr std::int64_t cycle = 0xffff;

    [[nodiscard]] static constexpr std::int64_t steps(time_point at) noexcept { return at.time_since_epoch() / step; }

    slot_column<std::uint16_t> moments_;
    time_point step_began_{};  ///< the step of the last `note`
    std::uint16_t moment_ = 1; ///< and its value in `moments_`
};

/// How long members take to answer, by the rule of RFC 6298 (smoothed by 1/8, variation by 1/4). Two bytes a member:
/// ten bits for the smoothed value, from a microsecond to a minute in steps of 3 % or a microsecond; six for the
/// variation as a part of it, from 1/64 to 15 times. The stored value moves by at least one step towards each sample
/// that differs, so that rounding does not hold it back. Samples must be unambiguous (Karn): the answer belongs to one
/// ping only.
///
/// @code
/// trips.note(at, now - sent);
/// if (auto const known = trips.estimate(at)) retry_after = known->timeout();
/// @endcode
class round_trips {
public:
    /// A longer sample counts as this long.
    static constexpr duration longest = std::chrono::minutes{1};

    void note(slot at, duration sample) {
        std::uint64_t const taken = microseconds(sample);
        std::uint16_t const held = codes_[at];
        if (held == 0) return codes_.set(at, packed(trip_code(taken), part_code(taken / 2, taken)));
        unsigned const trip = held >> part_bits, part = held & part_mask;
        std::uint64_t const smoothed = trip_value(trip);
        std::uint64_t const variation = part_of(smoothed, part);
        std::uint64_t const off = smoothed < taken ? taken - smoothed : smoothed - taken;
        std::uint64_t const varies = variation - variation / 4U + off / 4U;
        unsigned const trip_next = stepped(trip, trip_code(smoothed - smoothed / 8U + taken / 8U), trip_code(taken));
        // The variation is a part of the smoothed value, which has just changed.
        std::uint64_t const base = trip_value(trip_next);
        unsigned const part_next = stepped(part_code(variation, base), part_code(varies, base), part_code(off, base));
        codes_.set(at, packed(trip_next, part_next));
    }
    /// None before the first sample.
    [[nodiscard]] std::optional<round_trip> estimate(slot at) const noexcept {
        std::uint16_t const held = codes_[at];
        if (held == 0) return std::nullopt;
        std::uint64_t const smoothed = trip_value(held >> part_bits);
        return round_trip{of(smoothed), of(part_of(smoothed, held & part_mask))};
    }
    /// Loads ahead of a call for that slot.
    void expect(slot at) const noexcept { codes_.expect(at); }
    /// The slot is another member's from now on.
    void forget(slot at) noexcept { codes_.clear(at); }

private:
    static constexpr unsigned part_bits = 6, part_mask = 63;

    [[nodiscard]] static constexpr std::uint64_t microseconds(duration sample) noexcept {
        auto const held = std::clamp(sample, duration{std::chrono::microseconds{1}}, longest);
        return static_cast<std::uint64_t>(std::chrono::duration_cast<std::chrono::microseconds>(held).count());
    }
    [[nodiscard]] static constexpr duration of(std::uint64_t microseconds) noexcept {
        return std::chrono::microseconds{static_cast<std::chrono::microseconds::rep>(microseconds)};
    }

    // Small floating-point numbers: an exponent above a mantissa of `Bits`, at the smallest without a leading one.
    template <unsigned Bits>
    [[nodiscard]] static constexpr std::uint64_t decoded(unsigned code) noexcept {
        unsigned const exponent = code >> Bits;
        std::uint64_t const mantissa = code & ((1U << Bits) - 1U);
        return exponent == 0 ? mantissa : (mantissa | 1U << Bits) << (exponent - 1U);
    }
    template <unsigned Bits>
    [[nodiscard]] static constexpr unsigned encoded(std::uint64_t value) noexcept {
        auto const width = static_cast<unsigned>(std::bit_width(value));
        if (width <= Bits) return static_cast<unsigned>(value);
        unsigned const shift = width - Bits - 1U;
        // To the nearest: a carry out of the mantissa raises the exponent, as it should.
        std::uint64_t const half = shift == 0 ? 0 : std::uint64_t{1} << (shift - 1U);
        return static_cast<unsigned>((value + half) >> shift) + (shift << Bits);
    }
    [[nodiscard]] static constexpr std::uint64_t trip_value(unsigned code) noexcept { return decoded<5>(code); }
    [[nodiscard]] static constexpr unsigned trip_code(std::uint64_t value) noexcept {
        return std::max(1U, encoded<5>(value)); // code 0: nothing known
    }
    /// Codes of the variation stand for so many 1/64 of the smoothed value.
    [[nodiscard]] static constexpr std::uint64_t part_of(std::uint64_t smoothed, unsigned code) noexcept {
        return (smoothed * decoded<3>(code) + 32U) / 64U;
    }
    [[nodiscard]] static constexpr unsigned part_code(std::uint64_t variation, std::uint64_t smoothed) noexcept {
        return std::min(part_mask, encoded<3>((variation * 64U + smoothed / 2U) / smoothed));
    }
    [[nodiscard]] static constexpr std::uint16_t packed(unsigned trip, unsigned part) noexcept {
        return static_cast<std::uint16_t>(trip << part_bits | part);
    }
    /// Where smoothing leads, but one step towards the sample at least.
    [[nodiscard]] static constexpr unsigned stepped(unsigned from, unsigned smoothed, unsigned sample) noexcept {
        if (smoothed != from || sample == from) return smoothed;
        return sample > from ? from + 1U : from - 1U;
    }

    slot_column<std::uint16_t> codes_;
};

/// Round trips of all members and when each was last heard, and from that the time to wait for an answer.
struct contact_log {
    round_trips trips{};
    last_heard heard{};

    void measured(slot at, duration taken) {
        trips.note(at, taken);
        taken += taken / 4;
        longest_ -= longest_ / 64;
        usual_ -= usual_ / 64;
        if (at != slowest_) usual_ = std::max(usual_, std::min(taken, longest_));
        if (taken < longest_) return;
        longest_ = taken;
        slowest_ = at;
    }
    /// How long to wait for an answer of that member: by its own round trips (RFC 6298), and no longer than for the
    /// slowest. For a member that was not measured, as long as for the second slowest, so that no single member delays
    /// the detection of other crashes. Zero before the first measurement.
    [[nodiscard]] duration timeout(slot at) const noexcept {
        auto const known = trips.estimate(at);
        return known ? std::min(known->timeout(), longest_) : usual_;
    }

    /// Loads ahead of a call for that slot.
    void expect(slot at) const noexcept {
        trips.expect(at);
        heard.expect(at);
    }
    /// The slot is another member's from now on.
    void forget(slot at) noexcept {
        trips.forget(at);
        heard.forget(at);
    }

private:
    duration longest_{}; ///< about the longest round trip of late, and a quarter more
    duration usual_{};   ///< the same without the member that had it
    slot slowest_ = no_slot;
};

/// Where each member's datagrams come from, so that its record need not be read for each of them: most pings come from
/// the same endpoint with the same incarnation as the one before. Four bytes a member: a keyed hash of both, and the
/// index of that address in the record.
class known_sources {
public:
    /// @param hash_key a number that does not leave the node
    explicit constexpr known_sources(std::uint64_t hash_key) noexcept : key_{word_hash::mixed(hash_key) | 1U} {}

    /// The index of the announced address that `source` is, if that was noted and nothing else since.
    [[nodiscard]] std::optional<std::uint8_t> find(slot at, ip_endpoint const& source,
                                                   std::uint64_t incarnation) const noexcept {
        std::uint32_t const held = marks_[at];
        if (((held ^ mark(source, incarnation)) & ~index_mask) != 0) return std::nullopt;
        return static_cast<std::uint8_t>(held & index_mask);
    }
    void note(slot at, ip_endpoint const& source, std::uint64_t incarnation, std::uint8_t index) {
        marks_.set(at, (mark(source, incarnation) & ~index_mask) | (index & index_mask));
    }
    /// Loads ahead of a call for that slot.
    void expect(slot at) const noexcept { marks_.expect(at); }
    /// The slot is another member's from now on, or the member has another record.
    void forget(slot at) noexcept { marks_.clear(at); }

private:
    static constexpr std::uint32_t index_mask = limits::addresses - 1;
    static_assert(limits::addresses == 8);

    /// Never 0 above the index, which stands for nothing noted.
    [[nodiscard]] std::uint32_t mark(ip_endpoint const& source, std::uint64_t incarnation) const noexcept {
        std::uint64_t word = (key_ ^ incarnation) * 0x9e3779b97f4a7c15ULL;
        auto const absorb = [&](std::uint32_t part) { word = ((word >> 32U) ^ word ^ part) * key_; };
        absorb(source.port);
        byte_view const bytes = source.address.bytes();
        for (std::size_t i = 0; i + 4 <= bytes.size(); i += 4) absorb(load_big<std::uint32_t>(&bytes[i]));
        return static_cast<std::uint32_t>(word >> 32U) | (index_mask + 1);
    }

    std::uint64_t key_;
    slot_column<std::uint32_t> marks_;
};

} // namespace membership
PEERKIT_END_NAMESPACE

#endif
