// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/messaging/request_table.hpp.
#ifndef PEERKIT_GOSSIP_MESSAGING_REQUEST_TABLE_IPP
#define PEERKIT_GOSSIP_MESSAGING_REQUEST_TABLE_IPP

#include <peerkit/gossip/messaging/request_table.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

PEERKIT_DECL void pending_request::tried(time_point now) noexcept {
    if (tries < 255) ++tries;
    next = now + wait;
    wait = std::min(wait * 2, std::max(wait, longest_wait));
}

PEERKIT_DECL void request_route::note_load(std::size_t node_total) noexcept {
    std::uint32_t const threshold = node_total >= std::size_t{4} * many ? many / 4 : many;
    if (under_way >= large + threshold)
        crowded = std::min(crowded + static_cast<std::uint32_t>(ready.size()), 2 * busy);
    else if (crowded != 0)
        --crowded;
}

PEERKIT_DECL void request_route::note_datagram(time_point now) noexcept {
    if (now - second >= std::chrono::seconds{1}) {
        second = now;
        this_second = 0;
    }
    ++this_second;
    ++datagrams;
    if (lost != 0) --lost;
}

PEERKIT_DECL void request_route::on_connection_failed(time_point now, std::size_t free_attempts) noexcept {
    constexpr duration max_backoff = std::chrono::seconds{1};
    if (lost_connections < 255) ++lost_connections;
    if (lost_connections <= free_attempts) return;
    backoff_until = now + max_backoff / (64U >> std::min<std::size_t>(lost_connections - free_attempts, 6));
}

PEERKIT_DECL duration request_route::patience(duration usual) const noexcept {
    if (trip == duration{}) return usual;
    // On a steady link the variation tends to zero, and the slightest jitter would cause a retransmission.
    return std::clamp(trip + std::max(4 * variation, trip / 4), shortest_wait, pending_request::longest_wait);
}

PEERKIT_DECL void request_route::on_response(pending_request const& r, bool is_final, time_point now) noexcept {
    duration const took = now - r.began;
    if (r.copies == 1) answered = std::max(answered, r.datagram);
    if (!r.repeated) return measured(took);
    bool const is_plain = is_final && !r.running && r.refusals == 0 && r.copies > 1;
    if (is_plain && now >= ambiguous.expires) ambiguous = {r.number, r.copies - 1, took, now + 2 * took};
}

PEERKIT_DECL void request_route::on_duplicate_response(std::uint64_t number) noexcept {
    if (number == ambiguous.number && --ambiguous.missing_responses == 0) measured(std::exchange(ambiguous, {}).took);
}

PEERKIT_DECL std::uint16_t request_table::place_of(pending_request const& r) const noexcept {
    return static_cast<std::uint16_t>(&r - entries_.begin());
}

/// As TCP does (RFC 6298).
PEERKIT_DECL void request_route::measured(duration took) noexcept {
    if (trip == duration{}) {
        trip = std::max(took, duration{1});
        variation = took / 2;
        return;
    }
    duration const off = took > trip ? took - trip : trip - took;
    variation += (off - variation) / 4;
    trip = std::max(trip + (took - trip) / 8, duration{1});
}

PEERKIT_DECL request_route* request_table::route(short_id to) noexcept {
    auto const found = routes_.find(to);
    return found == routes_.end() ? nullptr : &found->second;
}

PEERKIT_DECL request_route& request_table::route(short_id to, std::uint64_t first) {
    return routes_.try_emplace(to, to, first).first->second;
}

PEERKIT_DECL void request_table::drop_route(short_id to) noexcept { routes_.erase(to); }

PEERKIT_DECL pending_request& request_table::add(request_route& by, node_id const& to, std::string_view topic,
                                                 byte_view payload, bool is_bulk) {
    if (free_.empty()) {
        free_.push_back(static_cast<std::uint16_t>(entries_.size()));
        entries_.emplace_back();
    }
    std::uint16_t const place = free_.back();
    free_.pop_back();
    ++count_;
    pending_request& made = entries_[place];
    auto kept = std::move(made.payload);
    made = pending_request{};
    made.payload = std::move(kept);
    made.payload.assign(payload.begin(), payload.end());
    made.id = request_id{by.next};
    made.number = by.next;
    made.responses_before = by.responses;
    made.to = to;
    made.is_bulk = is_bulk;
    if (is_bulk) ++bulk_count_;
    made.topic = bounded_text<limits::topic>::cut(topic);
    by.places.set(by.next++, static_cast<detail::number_window::value>(place + 1));
    ++by.under_way;
    if (payload.size() > limits::datagram_payload) ++by.large;
    return made;
}

PEERKIT_DECL pending_request* request_table::find(request_route const& by, std::uint64_t id) noexcept {
    auto const place = by.places[id];
    return place == 0 ? nullptr : &entries_[place - 1U];
}

PEERKIT_DECL pending_request* request_table::find(request_id id) noexcept {
    for (pending_request& r : entries_) {
        if (r.id == id && id != request_id{}) return &r;
    }
    return nullptr;
}

PEERKIT_DECL void request_table::erase(pending_request& gone) noexcept {
    std::uint16_t const place = place_of(gone);
    if (request_route* const by = route(gone.to.short_id())) {
        if (gone.ready) std::erase(by->ready, place);
        take_off_stream(*by, gone);
        if (!gone.running) --by->under_way;
        if (gone.payload.size() > limits::datagram_payload) --by->large;
        std::uint64_t const id = gone.number;
        // Without word of those beyond the bitmap, the receiver would fill up and drop answers that are still needed.
        bool const beyond = id >= by->places.low() + wire::arrived_view::most_bytes * 8;
        if ((gone.repeated || beyond) && by->late.size() < request_route::most_late) by->late.push_back(id);
        by->places.set(id, 0);
        advance(*by);
    }
    gone.id = request_id{};
    if (gone.is_bulk) --bulk_count_;
    if (gone.payload.capacity() > kept_bytes) std::vector<std::byte>{}.swap(gone.payload);
    free_.push_back(place);
    if (--count_ == 0) next_ = never;
}

PEERKIT_DECL void request_table::make_ready(request_route& by, pending_request& r) {
    if (std::exchange(r.ready, true)) return;
    by.ready.push_back(place_of(r));
}

PEERKIT_DECL void request_table::take_off_stream(request_route& by, pending_request& r) noexcept {
    r.stream = stream_id{};
    r.stream_end = 0;
    r.is_read = false;
    if (std::exchange(r.queued, false)) std::erase(by.queued, place_of(r));
}

PEERKIT_DECL void request_table::renumber(request_route& by, pending_request& r) {
    by.places.set(std::exchange(r.number, by.next), 0);
    by.places.set(by.next++, static_cast<detail::number_window::value>(place_of(r) + 1));
    advance(by);
}

PEERKIT_DECL void request_table::running(request_route& by, pending_request& r) noexcept {
    if (std::exchange(r.running, true)) return;
    --by.under_way;
    advance(by);
}

/// The window begins with the first request that the receiver may not have.
PEERKIT_DECL void request_table::advance(request_route& by) noexcept {
    std::uint64_t low = by.places.low();
    for (; low < by.places.end(); ++low) {
        pending_request const* const r = find(by, low);
        if (r != nullptr && !r->running) break;
    }
    by.places.pass(low, [](detail::number_window::value) { return true; });
}

PEERKIT_DECL std::size_t request_table::ended(request_route const& by,
                                              std::array<std::byte, wire::arrived_view::most_bytes>& bitmap) noexcept {
    std::uint64_t const low = by.places.low();
    std::uint64_t const end = std::min<std::uint64_t>(by.places.end(), low + bitmap.size() * 8);
    std::size_t size = 0;
    for (std::uint64_t id = low; id < end; ++id) {
        std::size_t const at = static_cast<std::size_t>(id - low);
        if (at % 8 == 0) bitmap[at / 8] = std::byte{0};
        if (by.places[id] != 0) continue;
        bitmap[at / 8] |= std::byte{1} << (at % 8);
        size = at / 8 + 1;
    }
    return size;
}

PEERKIT_DECL void request_table::update_next() noexcept {
    next_ = never;
    for_each([this](pending_request const& r) { sooner(r); });
}

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
