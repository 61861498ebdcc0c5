// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Which broadcasts of each member were received, which are missing, and which are lost for good.
#ifndef PEERKIT_GOSSIP_DETAIL_MESSAGE_WINDOWS_HPP
#define PEERKIT_GOSSIP_DETAIL_MESSAGE_WINDOWS_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/budget.hpp>
#include <peerkit/wire/user_message.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

/// The highest sequence of the newest session of an origin, and the gaps below it.
///
/// A gap that is given up counts as lost if it lies above a broadcast that the application has got. What lies below the
/// first one may have been sent before this node started.
class message_window {
public:
    /// With more gaps than this, the oldest is given up.
    static constexpr std::size_t most_gaps = 512;

    [[nodiscard]] std::uint64_t session() const noexcept { return session_; }
    /// Neither received nor given up.
    [[nodiscard]] bool fresh(std::uint64_t session, std::uint64_t sequence) const noexcept;
    /// It was received. A newer session gives up all gaps of the one before.
    /// @param delivered false if it is from before this node started. Unless an earlier one was delivered, all earlier
    /// ones are given up as well.
    void mark(std::uint64_t session, std::uint64_t sequence, time_point now, bool delivered = true);

    /// When the oldest gap was noticed; `never` if there is none.
    [[nodiscard]] time_point oldest_gap() const noexcept { return gaps_.empty() ? never : gaps_.front().noticed; }
    /// Gives up the gaps that were noticed at `before` or earlier.
    void give_up(time_point before) noexcept;
    /// Returns how many broadcasts were lost since the last call.
    [[nodiscard]] std::uint64_t take_lost() noexcept { return std::exchange(lost_, 0); }
    [[nodiscard]] bool has_lost() const noexcept { return lost_ != 0; }

private:
    static constexpr std::uint64_t none = std::numeric_limits<std::uint64_t>::max();

    struct gap {
        std::uint64_t first = 0;
        std::uint64_t last = 0;
        time_point noticed{};
    };

    /// The index of the first gap that ends at `sequence` or above.
    [[nodiscard]] std::size_t place(std::uint64_t sequence) const noexcept;
    void fill(std::uint64_t sequence);
    void give_up_oldest(std::size_t count) noexcept;

    std::uint64_t session_ = 0;
    std::uint64_t highest_ = 0;
    std::uint64_t first_delivered_ = none;
    std::uint64_t lost_ = 0;
    std::vector<gap> gaps_; ///< ascending, and so the oldest first
};

/// One window for each origin, at most `capacity`. If there is no room for another origin, the one that was silent for
/// the longest time is evicted, if that was `keep` or longer: honest members do not repeat its broadcasts any more. (A
/// dishonest member could then repeat one once more.) If all have sent something lately, the new origin has to wait.
///
/// Sorted by origin: found in logarithmic time, with no hash that an attacker could aim at. Memory grows to the
/// capacity and stays; nothing is allocated once the origins settle.
class message_windows {
public:
    message_windows(std::size_t capacity, duration keep, std::uint32_t rate, std::uint32_t burst) noexcept
        : capacity_{capacity}, keep_{keep}, rate_{rate}, burst_{burst} {}

    /// Whether a broadcast was neither received nor given up. True for an origin that nothing is known of.
    [[nodiscard]] bool fresh(short_id origin, std::uint64_t session, std::uint64_t sequence) const noexcept;
    /// It is of a session that is over.
    [[nodiscard]] bool stale(short_id origin, std::uint64_t session) const noexcept;
    /// Whether `take` would succeed.
    [[nodiscard]] bool ready(short_id origin, time_point now) const noexcept;
    /// Takes one broadcast from the origin's budget. False if that is used up, or there is no room for the origin.
    [[nodiscard]] bool take(short_id origin, time_point now);
    /// See `message_window::mark`. Only for origins that `take` has admitted.
    void mark(short_id origin, std::uint64_t session, std::uint64_t sequence, time_point now, bool delivered = true);
    /// What of an offer is fresh, as a bitmap of the same shape; 0 if nothing.
    [[nodiscard]] std::uint64_t missing(wire::broadcast_range const& offered) const noexcept;

    /// No gap was noticed earlier, and no loss that is still to be reported; `never` if there is neither.
    [[nodiscard]] time_point oldest_gap() const noexcept { return oldest_gap_; }
    /// Gives up the gaps that were noticed at `before` or earlier, and calls `report(origin, count)` for each origin
    /// with losses.
    template <typename Report>
    void give_up(time_point before, Report report) {
        oldest_gap_ = never;
        for (entry& e : entries_) {
            e.window.give_up(before);
            oldest_gap_ = std::min(oldest_gap_, e.window.oldest_gap());
            if (e.window.has_lost()) report(e.origin, e.window.take_lost());
        }
    }

    [[nodiscard]] std::size_t size() const noexcept { return entries_.size(); }

    /// 0, or: 61 over the capacity, 62 not sorted.
    [[nodiscard]] int check_invariants() const noexcept;

private:
    struct entry {
        short_id origin{};
        message_window window{};
        token_bucket budget{};
        time_point used{};
    };

    [[nodiscard]] std::size_t place(short_id origin) const noexcept;
    [[nodiscard]] entry const* find(short_id origin) const noexcept;
    [[nodiscard]] entry* find(short_id origin) noexcept;
    [[nodiscard]] entry* make(short_id origin, time_point now);

    std::size_t capacity_;
    duration keep_;
    std::uint32_t rate_;
    std::uint32_t burst_;
    std::vector<entry> entries_;
    time_point oldest_gap_ = never;
};

#ifdef PEERKIT_ENGINE_BODIES
PEERKIT_INLINE bool message_window::fresh(std::uint64_t session, std::uint64_t sequence) const noexcept {
    if (session != session_) return session > session_;
    if (sequence > highest_) return true;
    std::size_t const at = place(sequence);
    return at < gaps_.size() && gaps_[at].first <= sequence;
}

PEERKIT_INLINE void message_window::mark(std::uint64_t session, std::uint64_t sequence, time_point now,
                                         bool delivered) {
    if (!fresh(session, sequence)) return;
    if (session > session_) {
        give_up_oldest(gaps_.size());
        session_ = session;
        highest_ = 0;
        first_delivered_ = none;
    }
    if (delivered)
        first_delivered_ = std::min(first_delivered_, sequence);
    else if (sequence > first_delivered_)
        ++lost_;
    if (sequence <= highest_) fill(sequence);
    if (sequence > highest_ + 1) gaps_.push_back({highest_ + 1, sequence - 1, now});
    highest_ = std::max(highest_, sequence);
    if (!delivered && sequence < first_delivered_) give_up_oldest(place(sequence));
    if (gaps_.size() > most_gaps) give_up_oldest(1);
}

PEERKIT_INLINE void message_window::give_up(time_point before) noexcept {
    auto const stays = std::find_if(gaps_.begin(), gaps_.end(), [&](gap const& g) { return g.noticed > before; });
    give_up_oldest(static_cast<std::size_t>(stays - gaps_.begin()));
}

PEERKIT_INLINE std::size_t message_window::place(std::uint64_t sequence) const noexcept {
    auto const at = std::partition_point(gaps_.begin(), gaps_.end(), [&](gap const& g) { return g.last < sequence; });
    return static_cast<std::size_t>(at - gaps_.begin());
}

PEERKIT_INLINE void message_window::fill(std::uint64_t sequence) {
    auto const at = gaps_.begin() + static_cast<std::ptrdiff_t>(place(sequence));
    if (at->first == at->last) {
        gaps_.erase(at);
    } else if (sequence == at->last) {
        --at->last;
    } else {
        gap const below{std::exchange(at->first, sequence + 1), sequence - 1, at->noticed};
        if (below.first <= below.last) gaps_.insert(at, below);
    }
}

PEERKIT_INLINE void message_window::give_up_oldest(std::size_t count) noexcept {
    for (std::size_t i = 0; i < count; ++i) {
        if (gaps_[i].first > first_delivered_) lost_ += gaps_[i].last - gaps_[i].first + 1;
    }
    gaps_.erase(gaps_.begin(), gaps_.begin() + static_cast<std::ptrdiff_t>(count));
}

PEERKIT_INLINE bool message_windows::fresh(short_id origin, std::uint64_t session,
                                           std::uint64_t sequence) const noexcept {
    entry const* const e = find(origin);
    return e == nullptr || e->window.fresh(session, sequence);
}

PEERKIT_INLINE bool message_windows::stale(short_id origin, std::uint64_t session) const noexcept {
    entry const* const e = find(origin);
    return e != nullptr && session < e->window.session();
}

PEERKIT_INLINE void message_windows::mark(short_id origin, std::uint64_t session, std::uint64_t sequence,
                                          time_point now, bool delivered) {
    entry* const e = find(origin);
    if (e == nullptr) return;
    e->window.mark(session, sequence, now, delivered);
    oldest_gap_ = std::min({oldest_gap_, e->window.oldest_gap(), e->window.has_lost() ? now : never});
}

PEERKIT_INLINE message_windows::entry* message_windows::find(short_id origin) noexcept {
    return const_cast<entry*>(static_cast<message_windows const&>(*this).find(origin));
}

PEERKIT_INLINE bool message_windows::ready(short_id origin, time_point now) const noexcept {
    if (entry const* const e = find(origin); e != nullptr) {
        token_bucket trial = e->budget;
        return trial.take(now);
    }
    return entries_.size() < capacity_ ||
           std::any_of(entries_.begin(), entries_.end(), [&](entry const& e) { return now - e.used >= keep_; });
}

PEERKIT_INLINE bool message_windows::take(short_id origin, time_point now) {
    entry* const e = make(origin, now);
    if (e == nullptr || !e->budget.take(now)) return false;
    e->used = now;
    return true;
}

PEERKIT_INLINE std::uint64_t message_windows::missing(wire::broadcast_range const& offered) const noexcept {
    entry const* const e = find(offered.origin);
    if (e == nullptr) return offered.bitmap;
    std::uint64_t lacking = 0;
    for (std::uint64_t i = 0; i < 64; ++i) {
        std::uint64_t const bit = std::uint64_t{1} << i;
        if ((offered.bitmap & bit) == 0) continue;
        if (e->window.fresh(offered.session, offered.highest - i)) lacking |= bit;
    }
    return lacking;
}

PEERKIT_INLINE int message_windows::check_invariants() const noexcept {
    if (entries_.size() > capacity_) return 61;
    for (std::size_t i = 1; i < entries_.size(); ++i) {
        if (entries_[i - 1].origin >= entries_[i].origin) return 62;
    }
    return 0;
}

PEERKIT_INLINE std::size_t message_windows::place(short_id origin) const noexcept {
    auto const at = std::lower_bound(entries_.begin(), entries_.end(), origin,
                                     [](entry const& e, short_id key) { return e.origin < key; });
    return static_cast<std::size_t>(at - entries_.begin());
}

PEERKIT_INLINE message_windows::entry const* message_windows::find(short_id origin) const noexcept {
    std::size_t const at = place(origin);
    return at < entries_.size() && entries_[at].origin == origin ? &entries_[at] : nullptr;
}

PEERKIT_INLINE message_windows::entry* message_windows::make(short_id origin, time_point now) {
    if (entry* const e = find(origin); e != nullptr) return e;
    if (entries_.size() >= capacity_) {
        auto const oldest = std::min_element(entries_.begin(), entries_.end(),
                                             [](entry const& a, entry const& b) { return a.used < b.used; });
        if (oldest == entries_.end() || now - oldest->used < keep_) return nullptr;
        entries_.erase(oldest);
    }
    auto const at = entries_.begin() + static_cast<std::ptrdiff_t>(place(origin));
    return &*entries_.insert(at, {origin, {}, token_bucket{rate_, burst_}, now});
}

#endif

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
