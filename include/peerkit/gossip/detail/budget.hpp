// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Budgets: how much of something a source may cause in a second, so that none can use up what others need.
#ifndef PEERKIT_GOSSIP_DETAIL_BUDGET_HPP
#define PEERKIT_GOSSIP_DETAIL_BUDGET_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/crypto/detail/siphash.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/wire/envelope.hpp>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

/// Has `rate` new tokens per second, and at most `burst`.
class token_bucket {
public:
    constexpr token_bucket() noexcept = default;
    constexpr token_bucket(std::uint32_t rate, std::uint32_t burst) noexcept
        : rate_{rate}, burst_{burst}, tokens_{burst} {}

    [[nodiscard]] constexpr bool take(time_point now, std::uint32_t tokens = 1) noexcept {
        if (now > filled_) {
            // Refill in whole tokens and keep the remainder in `filled_`.
            auto const elapsed =
                static_cast<std::uint64_t>(std::min<duration>(now - filled_, std::chrono::seconds{60}).count());
            std::uint64_t const earned = elapsed * rate_ / 1'000'000'000U;
            if (earned != 0) {
                tokens_ = static_cast<std::uint32_t>(std::min<std::uint64_t>(burst_, tokens_ + earned));
                filled_ = tokens_ == burst_
                              ? now
                              : filled_ + duration{static_cast<duration::rep>(earned * 1'000'000'000U / rate_)};
            }
        }
        if (tokens_ < tokens) return false;
        tokens_ -= tokens;
        return true;
    }
    constexpr void give_back(std::uint32_t tokens) noexcept { tokens_ = std::min(burst_, tokens_ + tokens); }

private:
    std::uint32_t rate_ = 1;
    std::uint32_t burst_ = 1;
    std::uint32_t tokens_ = 1;
    time_point filled_{};
};

/// How much each source has cost lately: an address, or a member by its id. The number of cells is fixed, so no flood
/// of forged addresses grows it; two sources that share a cell share its budget. The hash is keyed, so sharing cannot
/// be aimed at.
class source_budget {
public:
    source_budget(std::uint32_t packets_per_second, std::uint64_t hash_key) noexcept
        : limit_{packets_per_second}, hash_key_{hash_key | 1U} {}

    [[nodiscard]] bool take(ip_address const& source, time_point now) noexcept {
        return ++count(source, now) <= limit_;
    }
    /// What was taken for `source` within the present second.
    /// @{
    [[nodiscard]] std::uint32_t& count(byte_view source, time_point now) noexcept {
        cell& c = cells_[place_of(source)];
        // Windows of about a second: coarse, but one comparison and one increment per packet.
        auto const window = static_cast<std::uint32_t>(now.time_since_epoch().count() >> 30U);
        // Without a branch: the processor cannot predict whether a source was here in this window.
        c = {window, c.taken * static_cast<std::uint32_t>(c.window == window)};
        return c.taken;
    }
    [[nodiscard]] std::uint32_t& count(ip_address const& source, time_point now) noexcept {
        return count(source.bytes(), now);
    }
    /// @}
    [[nodiscard]] std::uint64_t hash_key() const noexcept { return hash_key_; }

private:
    struct cell {
        std::uint32_t window = 0;
        std::uint32_t taken = 0;
    };
    [[nodiscard]] std::size_t place_of(byte_view bytes) const noexcept {
        std::uint64_t word = hash_key_;
        for (std::size_t i = 0; i + 4 <= bytes.size(); i += 4) {
            word = (word ^ load_big<std::uint32_t>(&bytes[i])) * 0x9e3779b97f4a7c15ULL;
            word ^= word >> 31U;
        }
        return static_cast<std::size_t>(word * hash_key_ >> 56U);
    }

    std::uint32_t limit_;
    std::uint64_t hash_key_;
    std::array<cell, 256> cells_{};
};

/// A token bucket that all sources share. When one of them has emptied it, a reserve is left to those that had little
/// within the present second.
class shared_bucket {
public:
    /// The reserve per second, and what one source may have of it, as parts of the rate.
    static constexpr std::uint32_t reserve = 4, share = 64;

    shared_bucket(std::uint32_t rate, std::uint32_t burst) noexcept
        : common_{rate, burst}, reserve_{rate / reserve + 1, rate / reserve + 1}, share_{rate / share + 1} {}

    /// @param taken what the source has had within the present second, this time included
    [[nodiscard]] bool take(std::uint32_t taken, time_point now) noexcept {
        return common_.take(now) || (taken <= share_ && reserve_.take(now));
    }

private:
    token_bucket common_;
    token_bucket reserve_;
    std::uint32_t share_;
};

/// How many signatures may be checked, and for which source. Members pass on only what they have checked, so a source
/// that sends a bad signature made it up. After a few of them, nothing more of that source is checked in that second,
/// and the others lose next to nothing.
class verify_budget {
public:
    /// Bad signatures of one source that are checked in a second.
    static constexpr std::uint32_t forgeries = 16;

    verify_budget(std::uint32_t per_second, std::uint64_t hash_key) noexcept
        : records_{per_second, per_second * 2}, sources_{forgeries * forgery, hash_key} {}

    /// Takes one check of a record, or whatever else `from` limits.
    [[nodiscard]] bool take(byte_view source, time_point now, shared_bucket& from) noexcept {
        std::uint32_t& taken = sources_.count(source, now);
        return taken < forgeries * forgery && from.take(++taken, now);
    }
    /// What limits checks of records.
    [[nodiscard]] shared_bucket& records() noexcept { return records_; }
    /// The signature that was taken for was bad.
    void forged(byte_view source, time_point now) noexcept {
        std::uint32_t& taken = sources_.count(source, now);
        if (taken < forgeries * forgery) taken += forgery;
    }

private:
    /// What a bad signature counts for: more than all good ones of a second.
    static constexpr std::uint32_t forgery = 1U << 27U;

    shared_bucket records_;
    source_budget sources_;
};

/// A first contact, and the first message of a stream, can be a recording, or come from a node that is not admitted.
/// What such a frame costs is taken from this budget, and given back if its sender turns out to be a member.
///
/// A frame can be paid for in two ways, so that no flood keeps members out:
/// - **By its address.** One address has an eighth of the budget. An attacker can write the address of a member into
///   its packets, and use up that member's part.
/// - **By its counter**, from a reserve, if the frame is newer than all others of its sender. An attacker without the
///   network key has only old ones. One with the key can invent senders, but not addresses from which it gets answers.
class contact_budget {
public:
    /// What a frame costs, in units of about 5 us.
    static constexpr std::uint32_t answer = 1, agreement = 10, handshake = 60;
    /// Units per second: in all, for one address, and of the reserve. Twice as many at once.
    static constexpr std::uint32_t in_total = 10'000, per_source = in_total / 8, reserve = in_total / 4;

    explicit contact_budget(std::uint64_t hash_key) noexcept : sources_{per_source, hash_key} {}

    /// Whether the node may do this for a frame. @param head of a frame that was decrypted
    [[nodiscard]] bool take(std::uint32_t cost, wire::envelope const& head, ip_address const& source, time_point now) {
        std::uint32_t& had = sources_.count(source, now);
        if (had + cost <= per_source && all_.take(now, cost)) {
            had += cost;
            return true;
        }
        return is_new(head, now) && reserve_.take(now, cost);
    }
    /// The sender of a frame is a member.
    void give_back(std::uint32_t cost, ip_address const& source, time_point now) noexcept {
        std::uint32_t& had = sources_.count(source, now);
        had -= std::min(had, cost);
        all_.give_back(cost);
    }

private:
    struct newest {
        std::uint64_t sender = 0; ///< a hash of its short id and session; 0: free
        std::uint64_t counter = 0;
    };
    /// Four cells in a row are tried. If other senders have them all, this one waits until they are forgotten, after
    /// 4.6 minutes. Which senders share cells changes each time.
    static constexpr std::size_t cells = 1024, tries = 4;

    /// Whether the frame is the newest of its sender. Takes memory during the first flood only.
    [[nodiscard]] bool is_new(wire::envelope const& head, time_point now) {
        auto const period = static_cast<std::uint64_t>(now.time_since_epoch().count()) >> 38U;
        if (newest_ == nullptr) newest_ = std::make_unique<std::array<newest, cells>>();
        if (std::exchange(period_, period) != period) newest_->fill({});
        crypto::siphash hash{{sources_.hash_key(), period}};
        hash.number(static_cast<std::uint64_t>(head.sender));
        hash.number(head.session);
        std::uint64_t const sender = hash.value() | 1U;
        for (std::size_t i = 0; i < tries; ++i) {
            newest& cell = (*newest_)[((sender >> 32U) + i) % cells];
            if (cell.sender != 0 && cell.sender != sender) continue;
            if (cell.sender == sender && head.counter <= cell.counter) return false;
            cell = {sender, head.counter};
            return true;
        }
        return false;
    }

    token_bucket all_{in_total, in_total * 2};
    token_bucket reserve_{reserve, reserve * 2};
    source_budget sources_;
    std::unique_ptr<std::array<newest, cells>> newest_;
    std::uint64_t period_ = 0;
};

/// Counts the KiB that were sent in answer to whole exchanges, per source address and in total, for 17 seconds at a
/// time. The first exchange of an address in that time is always allowed, whatever others had.
class exchange_budget {
public:
    /// KiB for one address, and for all together.
    static constexpr std::uint32_t per_source = 32U << 10U, in_total = 4 * per_source;

    explicit exchange_budget(std::uint64_t hash_key) noexcept : sources_{per_source, hash_key} {}

    /// Whether `source` may have everything.
    [[nodiscard]] bool ready(ip_address const& source, time_point now) noexcept {
        std::uint32_t const had = sources_.count(source, slower(now));
        if (had == 0) return true;
        return had < per_source && (period_ != period(now) || total_ < in_total);
    }
    /// It was sent so many bytes.
    void charge(ip_address const& source, std::uint64_t bytes, time_point now) noexcept {
        auto const sent = static_cast<std::uint32_t>(std::clamp<std::uint64_t>(bytes >> 10U, 1, in_total));
        std::uint32_t& had = sources_.count(source, slower(now));
        had = std::min(had + sent, in_total);
        if (period_ != period(now)) total_ = 0;
        period_ = period(now);
        total_ = std::min(total_ + sent, in_total);
    }

private:
    /// `source_budget` counts for about a second.
    [[nodiscard]] static time_point slower(time_point now) noexcept { return time_point{now.time_since_epoch() / 16}; }
    [[nodiscard]] static std::int64_t period(time_point now) noexcept {
        return slower(now).time_since_epoch().count() >> 30U;
    }

    source_budget sources_;
    std::int64_t period_ = -1;
    std::uint32_t total_ = 0;
};

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
