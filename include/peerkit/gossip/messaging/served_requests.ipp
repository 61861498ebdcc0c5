// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/messaging/served_requests.hpp.
#ifndef PEERKIT_GOSSIP_MESSAGING_SERVED_REQUESTS_IPP
#define PEERKIT_GOSSIP_MESSAGING_SERVED_REQUESTS_IPP

#include <peerkit/gossip/messaging/served_requests.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

PEERKIT_DECL request_source* served_requests::source(short_id from, std::uint64_t session) {
    request_source& found = sources_[from];
    if (found.session > session) return nullptr;
    found.retired = never;
    if (found.session < session) {
        found.key = from;
        release_all(found);
        found.session = session;
        found.places = detail::number_window{};
    }
    return &found;
}

PEERKIT_DECL request_source* served_requests::source(short_id from) noexcept {
    auto const found = sources_.find(from);
    return found == sources_.end() ? nullptr : &found->second;
}

PEERKIT_DECL served_request* served_requests::find(request_source const& by, std::uint64_t id) noexcept {
    auto const place = by.places[id];
    return place < 2 ? nullptr : &entries_[place - 2U];
}

PEERKIT_DECL bool served_requests::is_over(request_source const& by, std::uint64_t id) const noexcept {
    return by.places[id] == (id < by.places.low() ? 0 : 1);
}

PEERKIT_DECL served_request* served_requests::find(request_id handle) noexcept {
    served_request const* const found = std::as_const(*this).find(handle);
    return found == nullptr ? nullptr : &entries_[place_of(*found)];
}

PEERKIT_DECL served_request const* served_requests::find(request_id handle) const noexcept {
    std::size_t const place = static_cast<std::uint64_t>(handle) & 0xffffU;
    if (place >= entries_.size() || entries_[place].handle != handle || !entries_[place].waiting) return nullptr;
    return &entries_[place];
}

PEERKIT_DECL served_request* served_requests::add(request_source& by, std::uint64_t id, time_point until,
                                                  time_point now) {
    if (id >= by.places.low() + wire::arrived_view::window) return nullptr;
    auto const crowded = [&] {
        return held_ >= capacity_ || (held_ >= capacity_ / 2 && by.held > capacity_ / 4) || by.unread > most_unread ||
               unsent_bytes_ > limits::stream_total || by.unsent_bytes > most_unread;
    };
    if (crowded()) {
        let_go_expired(now);
        if (crowded()) return nullptr;
    }
    if (size() >= most_remembered()) {
        served_request* const oldest = next_of(&yields);
        if (oldest == nullptr) return nullptr;
        let_go(sources_.at(oldest->from), *oldest);
    }
    if (free_.empty()) {
        free_.push_back(static_cast<std::uint16_t>(entries_.size()));
        entries_.emplace_back();
    }
    std::uint16_t const place = free_.back();
    free_.pop_back();
    served_request& made = entries_[place];
    auto kept = std::move(made.answer);
    made = served_request{};
    made.answer = std::move(kept);
    made.from = by.key;
    made.id = id;
    made.handle = request_id{++last_ << 16U | place};
    made.until = until;
    by.places.set(id, static_cast<detail::number_window::value>(place + 2));
    set_waiting(by, made, true);
    first_until_ = std::min(first_until_, until);
    return &made;
}

PEERKIT_DECL void served_requests::answered(served_request& of, wire::response_status status, byte_view answer) {
    request_source& by = sources_.at(of.from);
    of.status = status;
    keep(by, of, answer);
    set_waiting(by, of, false);
    make_ready(by, of);
}

PEERKIT_DECL void served_requests::make_ready(request_source& by, served_request& of) {
    if (!std::exchange(of.ready, true)) by.ready.push_back(place_of(of));
}

PEERKIT_DECL void served_requests::withhold(served_request& of) {
    if (std::exchange(of.ready, false)) std::erase(sources_.at(of.from).ready, place_of(of));
}

PEERKIT_DECL void served_requests::set_queued(request_source& by, served_request& of, bool queued) noexcept {
    set_unsent(by, of, queued);
    if (std::exchange(of.queued, queued) == queued) return;
    by.unread += of.answer.size() - std::exchange(of.size, of.answer.size());
}

PEERKIT_DECL void served_requests::set_unsent(request_source& by, served_request& of, bool unsent) noexcept {
    if (std::exchange(of.unsent, unsent) == unsent) return;
    std::size_t const size = of.answer.size();
    by.unsent_bytes = unsent ? by.unsent_bytes + size : by.unsent_bytes - size;
    unsent_bytes_ = unsent ? unsent_bytes_ + size : unsent_bytes_ - size;
}

PEERKIT_DECL void served_requests::trim(request_source& by) {
    auto const drop = [&](auto&& fits) {
        served_request* const found = next_of(
            [&](served_request const& e) { return e.sent && !e.ready && !e.queued && !e.answer.empty() && fits(e); });
        if (found == nullptr) return false;
        request_source& of = sources_.at(found->from);
        keep(of, *found, {});
        found->status = wire::response_status::not_kept;
        return true;
    };
    while (by.kept - by.unsent_bytes > max_bytes_ / 4 &&
           drop([&](served_request const& e) { return e.from == by.key; })) {}
    while (bytes_ - unsent_bytes_ > max_bytes_ && drop([](served_request const&) { return true; })) {}
}

PEERKIT_DECL void served_requests::arrived(request_source& by, wire::arrived_view const& told) {
    by.places.pass(told.low, [&](detail::number_window::value place) {
        if (place < 2) return false;
        served_request& e = entries_[place - 2U];
        if (e.waiting || e.told) return true; // its sender went on without the answer
        release(by, e);
        return false;
    });
    for (std::uint64_t id = by.places.low(); id < told.low + told.above(); ++id) {
        if (!told.has_ended(id)) continue;
        if (served_request* const e = find(by, id)) release(by, *e);
        by.places.set(id, 1);
    }
    told.for_each_late([&](std::uint64_t id) {
        if (served_request* const e = find(by, id)) let_go(by, *e);
    });
}

PEERKIT_DECL void served_requests::forget(short_id from) noexcept {
    request_source* const by = source(from);
    if (by == nullptr) return;
    for (served_request& e : entries_) {
        if (e.handle != request_id{} && e.from == from) let_go(*by, e);
    }
}

PEERKIT_DECL void served_requests::retire(short_id from, time_point now) {
    request_source* const by = source(from);
    if (by == nullptr) return;
    forget(from);
    by->retired = now;
    retired_.emplace_back(from, now);
    time_point const over = now - std::chrono::milliseconds{limits::patience} - grace;
    while (retired_.size() > capacity_ || retired_.front().second < over) {
        auto const [key, since] = retired_.front();
        if (request_source const* const oldest = source(key); oldest != nullptr && oldest->retired == since) drop(key);
        retired_.erase(retired_.begin());
    }
}

PEERKIT_DECL void served_requests::drop(short_id from) noexcept {
    auto const found = sources_.find(from);
    if (found == sources_.end()) return;
    release_all(found->second);
    sources_.erase(found);
}

PEERKIT_DECL bool served_requests::awaits_answer_on(stream_id stream) const noexcept {
    return std::any_of(entries_.begin(), entries_.end(),
                       [&](served_request const& e) { return e.waiting && e.stream == stream; });
}

PEERKIT_DECL int served_requests::check_invariants() const noexcept {
    if (held_ > std::min(size(), capacity_) || size() > most_remembered()) return 66;
    std::size_t held = 0, kept = 0, unsent = 0;
    for (served_request const& e : entries_) {
        if (e.handle == request_id{}) continue;
        held += e.waiting ? 1U : 0U;
        kept += e.answer.size();
        unsent += e.unsent ? e.answer.size() : 0U;
    }
    return held == held_ && kept == bytes_ && unsent == unsent_bytes_ ? 0 : 67;
}

PEERKIT_DECL void served_requests::set_waiting(request_source& by, served_request& of, bool waiting) noexcept {
    if (std::exchange(of.waiting, waiting) == waiting) return;
    waiting ? ++held_ : --held_;
    waiting ? ++by.held : --by.held;
}

/// Replaces the answer that is kept.
PEERKIT_DECL void served_requests::keep(request_source& by, served_request& of, byte_view answer) {
    bytes_ += answer.size() - of.answer.size();
    by.kept += answer.size() - of.answer.size();
    if (answer.empty() && of.answer.capacity() > 1024)
        std::vector<std::byte>{}.swap(of.answer);
    else
        of.answer.assign(answer.begin(), answer.end());
}

PEERKIT_DECL void served_requests::release(request_source& by, served_request& of) noexcept {
    if (of.ready) std::erase(by.ready, place_of(of));
    if (of.queued) std::erase(by.queued, place_of(of));
    set_queued(by, of, false);
    set_waiting(by, of, false);
    keep(by, of, {});
    by.unread -= of.size;
    of.handle = request_id{};
    of.ready = of.owed = false;
    free_.push_back(place_of(of));
}

PEERKIT_DECL void served_requests::release_all(request_source& by) noexcept {
    for (served_request& e : entries_) {
        if (e.handle != request_id{} && e.from == by.key) release(by, e);
    }
}

PEERKIT_DECL void served_requests::let_go(request_source& by, served_request& of) noexcept {
    by.places.set(of.id, of.id >= by.places.low() ? 1 : 0);
    release(by, of);
}

PEERKIT_DECL void served_requests::let_go_expired(time_point now) noexcept {
    if (now < first_until_) return;
    first_until_ = never;
    for (served_request& e : entries_) {
        if (e.handle == request_id{}) continue;
        if (e.until <= now && !e.ready)
            let_go(sources_.at(e.from), e);
        else
            first_until_ = std::min(first_until_, e.until);
    }
}

/// The next one that fits, so that the oldest go first, more or less.
template <typename Fits>
served_request* served_requests::next_of(Fits&& fits) noexcept {
    for (std::size_t i = 0; i < entries_.size(); ++i) {
        hand_ = hand_ + 1 < entries_.size() ? hand_ + 1 : 0;
        if (fits(entries_[hand_])) return &entries_[hand_];
    }
    return nullptr;
}

PEERKIT_DECL std::uint16_t served_requests::place_of(served_request const& of) const noexcept {
    return static_cast<std::uint16_t>(&of - entries_.begin());
}

PEERKIT_DECL bool served_requests::yields(served_request const& of) noexcept {
    return of.handle != request_id{} && !of.waiting && !of.ready && !of.queued;
}

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
