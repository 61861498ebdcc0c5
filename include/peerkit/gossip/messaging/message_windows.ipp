// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/messaging/message_windows.hpp.
#ifndef PEERKIT_GOSSIP_MESSAGING_MESSAGE_WINDOWS_IPP
#define PEERKIT_GOSSIP_MESSAGING_MESSAGE_WINDOWS_IPP

#include <peerkit/gossip/messaging/message_windows.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

PEERKIT_DECL bool message_window::fresh(std::uint64_t sequence) const noexcept {
    if (sequence > highest_) return true;
    std::size_t const at = place(sequence);
    return at < gaps_.size() && gaps_[at].first <= sequence;
}

PEERKIT_DECL void message_window::mark(std::uint64_t sequence, time_point now, bool delivered) {
    if (!fresh(sequence)) return;
    if (delivered)
        count_from(sequence);
    else if (sequence >= first_counted_)
        ++lost_;
    if (sequence <= highest_) fill(sequence);
    if (sequence > highest_ + 1) gaps_.push_back({highest_ + 1, sequence - 1, now});
    highest_ = std::max(highest_, sequence);
    if (!delivered && sequence < first_counted_) give_up_oldest(place(sequence));
    if (gaps_.size() > most_gaps) give_up_oldest(1);
}

PEERKIT_DECL void message_window::await(std::uint64_t first, std::uint64_t last, time_point now) {
    count_from(first);
    if (last > highest_) gaps_.push_back({std::exchange(highest_, last) + 1, last, now});
    if (gaps_.size() > most_gaps) give_up_oldest(1);
}

/// The application has got no broadcast below `first_counted_`. So those of them that are in no gap are lost already.
PEERKIT_DECL void message_window::count_from(std::uint64_t first) noexcept {
    if (first >= first_counted_) return;
    std::uint64_t const end = std::min(std::exchange(first_counted_, first), highest_ + 1);
    if (first >= end) return;
    lost_ += end - first;
    for (gap const& open : gaps_) lost_ -= open.size_from(first) - open.size_from(end);
}

PEERKIT_DECL std::size_t message_window::list_gaps(short_id origin, std::uint64_t after, time_point before,
                                                   std::span<wire::broadcast_range> to) const noexcept {
    std::uint64_t const lowest = std::max(after + 1, first_counted_);
    std::size_t count = 0;
    for (std::size_t i = place(lowest); i < gaps_.size() && gaps_[i].noticed <= before; ++i) {
        for (std::uint64_t sequence = std::max(gaps_[i].first, lowest); sequence <= gaps_[i].last; ++sequence) {
            if (count == 0 || to[count - 1].highest / 64 != sequence / 64) {
                if (count == to.size()) return count;
                to[count++] = {origin, session_, sequence, 0, true};
            }
            wire::broadcast_range& range = to[count - 1];
            range.bitmap = range.bitmap << (sequence - std::exchange(range.highest, sequence)) | 1U;
        }
    }
    return count;
}

PEERKIT_DECL void message_window::give_up(time_point before) noexcept {
    auto const stays = std::find_if(gaps_.begin(), gaps_.end(), [&](gap const& g) { return g.noticed > before; });
    give_up_oldest(static_cast<std::size_t>(stays - gaps_.begin()));
}

PEERKIT_DECL std::size_t message_window::place(std::uint64_t sequence) const noexcept {
    auto const at = std::partition_point(gaps_.begin(), gaps_.end(), [&](gap const& g) { return g.last < sequence; });
    return static_cast<std::size_t>(at - gaps_.begin());
}

PEERKIT_DECL void message_window::fill(std::uint64_t sequence) {
    std::size_t const index = place(sequence);
    gap* const at = &gaps_[index];
    if (at->first == at->last) {
        gaps_.erase(at);
    } else if (sequence == at->last) {
        --at->last;
    } else {
        gap const below{std::exchange(at->first, sequence + 1), sequence - 1, at->noticed};
        if (below.first <= below.last) gaps_.insert(index, below);
    }
}

PEERKIT_DECL void message_window::give_up_oldest(std::size_t count) noexcept {
    for (std::size_t i = 0; i < count; ++i) lost_ += gaps_[i].size_from(first_counted_);
    gaps_.erase(gaps_.begin(), count);
}

PEERKIT_DECL bool message_windows::fresh(short_id origin, std::uint64_t session,
                                         std::uint64_t sequence) const noexcept {
    message_window const* const window = find(origin, session);
    return window != nullptr ? window->fresh(sequence) : !stale(origin, session);
}

PEERKIT_DECL bool message_windows::stale(short_id origin, std::uint64_t session) const noexcept {
    entry const* const e = find(origin);
    return e != nullptr && e->windows.size() == max_sessions && session < e->windows[0].session();
}

PEERKIT_DECL void message_windows::mark(short_id origin, std::uint64_t session, std::uint64_t sequence, time_point now,
                                        bool delivered) {
    entry* const e = find(origin);
    message_window* const window = e != nullptr ? open(*e, session, now) : nullptr;
    if (window == nullptr) return;
    window->mark(sequence, now, delivered);
    note_gaps(*window, now);
}

PEERKIT_DECL void message_windows::await(short_id origin, std::uint64_t session, std::uint64_t first,
                                         std::uint64_t last, time_point now) {
    entry* const e = entries_.size() < capacity_ ? make(origin, now) : find(origin);
    message_window* const window = e != nullptr ? open(*e, session, now) : nullptr;
    if (window == nullptr) return;
    window->await(e->may_have_forgotten ? last + 1 : first, last, now);
    note_gaps(*window, now);
}

PEERKIT_DECL message_window* message_windows::open(entry& of, std::uint64_t session, time_point now) {
    std::size_t at = 0;
    while (at < of.windows.size() && of.windows[at].session() < session) ++at;
    if (at < of.windows.size() && of.windows[at].session() == session) return &of.windows[at];
    if (of.windows.size() == max_sessions) {
        if (at-- == 0) return nullptr;
        of.windows[0].give_up(never);
        note_gaps(of.windows[0], now);
        of.lost += of.windows[0].take_lost();
        of.windows.erase(of.windows.begin());
    }
    return &of.windows.insert(at, message_window{session});
}

PEERKIT_DECL message_window const* message_windows::find(short_id origin, std::uint64_t session) const noexcept {
    entry const* const e = find(origin);
    return e == nullptr ? nullptr : e->windows.find_if([&](message_window const& w) { return w.session() == session; });
}

PEERKIT_DECL void message_windows::note_gaps(message_window const& window, time_point now) noexcept {
    oldest_gap_ = std::min({oldest_gap_, window.oldest_gap(), window.has_lost() ? now : never});
}

PEERKIT_DECL message_windows::entry* message_windows::find(short_id origin) noexcept {
    return const_cast<entry*>(static_cast<message_windows const&>(*this).find(origin));
}

PEERKIT_DECL bool message_windows::ready(short_id origin, time_point now, std::uint32_t count) const noexcept {
    if (entry const* const e = find(origin); e != nullptr) {
        token_bucket trial = e->budget;
        return trial.take(now, std::min(count, burst_));
    }
    return entries_.size() < capacity_ ||
           std::any_of(entries_.begin(), entries_.end(), [&](entry const& e) { return now - e.used >= keep_; });
}

PEERKIT_DECL bool message_windows::take(short_id origin, time_point now, std::uint32_t count) {
    entry* const e = make(origin, now);
    if (e == nullptr || !e->budget.take(now, std::min(count, burst_))) return false;
    e->used = now;
    return true;
}

PEERKIT_DECL std::uint64_t message_windows::missing(wire::broadcast_range const& offered) const noexcept {
    message_window const* const window = find(offered.origin, offered.session);
    if (window == nullptr) return stale(offered.origin, offered.session) ? 0 : offered.bitmap;
    std::uint64_t lacking = 0;
    for (std::uint64_t i = 0; i < 64 && offered.bitmap >> i != 0; ++i) {
        std::uint64_t const bit = std::uint64_t{1} << i;
        if ((offered.bitmap & bit) == 0) continue;
        if (window->fresh(offered.highest - i)) lacking |= bit;
    }
    return lacking;
}

PEERKIT_DECL std::size_t message_windows::next_gaps(wire::broadcast_range& last, time_point before,
                                                    std::span<wire::broadcast_range> to) const noexcept {
    for (std::size_t i = place(last.origin); i < entries_.size() && oldest_gap_ <= before; ++i) {
        entry const& e = entries_[i];
        for (message_window const& window : e.windows) {
            if (e.origin == last.origin && window.session() < last.session) continue;
            bool const continues = e.origin == last.origin && window.session() == last.session;
            if (std::size_t const count = window.list_gaps(e.origin, continues ? last.highest : 0, before, to)) {
                last = to[count - 1];
                return count;
            }
        }
    }
    last = {};
    return 0;
}

PEERKIT_DECL int message_windows::check_invariants() const noexcept {
    if (entries_.size() > capacity_) return 61;
    for (std::size_t i = 1; i < entries_.size(); ++i) {
        if (entries_[i - 1].origin >= entries_[i].origin) return 62;
    }
    return 0;
}

PEERKIT_DECL std::size_t message_windows::place(short_id origin) const noexcept {
    auto const at = std::lower_bound(entries_.begin(), entries_.end(), origin,
                                     [](entry const& e, short_id key) { return e.origin < key; });
    return static_cast<std::size_t>(at - entries_.begin());
}

PEERKIT_DECL message_windows::entry const* message_windows::find(short_id origin) const noexcept {
    std::size_t const at = place(origin);
    return at < entries_.size() && entries_[at].origin == origin ? &entries_[at] : nullptr;
}

PEERKIT_DECL message_windows::entry* message_windows::make(short_id origin, time_point now) {
    if (entry* const e = find(origin); e != nullptr) return e;
    bool const is_full = entries_.size() >= capacity_;
    if (is_full) {
        auto const oldest = std::min_element(entries_.begin(), entries_.end(),
                                             [](entry const& a, entry const& b) { return a.used < b.used; });
        if (oldest == entries_.end() || now - oldest->used < keep_) return nullptr;
        entries_.erase(oldest);
    }
    return &entries_.insert(place(origin), {origin, {}, token_bucket{rate_, burst_}, now, is_full});
}

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
