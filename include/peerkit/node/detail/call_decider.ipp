// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of node/detail/call_decider.hpp.
#ifndef PEERKIT_NODE_DETAIL_CALL_DECIDER_IPP
#define PEERKIT_NODE_DETAIL_CALL_DECIDER_IPP

#include <peerkit/node/detail/call_decider.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace node {

PEERKIT_DECL void call_decider::on_isolated(candidate_book& book, time_point now) noexcept {
    book.for_each([&](known_candidate& entry) {
        book.set_due(entry, now);
        entry.unanswered = 0;
        entry.tried = 0;
    });
    next_ = not_before_ = now;
}

PEERKIT_DECL duration call_decider::max_backoff_alone(candidate_book const& book,
                                                      known_candidate const& entry) const noexcept {
    constexpr duration per_candidate = std::chrono::milliseconds{125};
    if (entry.standing == trust::user) return numbers_.retry_most;
    duration const spread = per_candidate * static_cast<duration::rep>(book.size());
    return std::max(numbers_.retry_most, std::min(spread, numbers_.contact_most));
}

PEERKIT_DECL void call_decider::rest(candidate_book& book, known_candidate& entry, time_point now, seeded_rng& rng) {
    entry.unanswered = 0;
    book.set_due(entry, entry.sought() ? now + jitter(rng, recheck, 20) : never);
}

PEERKIT_DECL ip_endpoint call_decider::next_address(candidate_book& book, known_candidate& entry, duration first,
                                                    duration most, time_point now, seeded_rng& rng) const {
    auto const place = fallback_order::next_place(entry);
    ip_endpoint const guess = numbers_.search_ports ? fallback_order::guess(entry) : ip_endpoint{};
    ip_endpoint const where = place ? entry.places[*place].where : guess ? guess : entry.places.front().where;
    book.called(entry, where, now);
    if (place) entry.tried = static_cast<std::uint8_t>(entry.tried | 1U << *place);
    if (place && (fallback_order::next_place(entry) || guess)) {
        book.set_due(entry, now + numbers_.stagger);
    } else {
        entry.tried = 0;
        book.set_due(entry, now + jitter(rng, backed_off(first, entry.unanswered, most), 20));
        ++entry.unanswered;
    }
    return where;
}

PEERKIT_DECL void call_decider::collect(candidate_book& book, bool by_turns, time_point now, seeded_rng& rng) {
    due_.clear();
    book.for_each_due(now, [&](known_candidate& entry) {
        time_point const since = book.due(entry) + (by_turns ? duration::zero() : handicap(entry));
        due_.push_back({&entry, by_turns && entry.standing != trust::user, since});
    });
    shuffle(std::span{due_}, rng);
    // A total order, so that every library sorts alike.
    for (std::size_t i = 0; i < due_.size(); ++i) due_[i].place = i;
    std::sort(due_.begin(), due_.end(), [](waiting const& a, waiting const& b) {
        if (a.second_rank != b.second_rank) return b.second_rank;
        return a.since != b.since ? a.since < b.since : a.place < b.place;
    });
}

PEERKIT_DECL duration call_decider::handicap(known_candidate const& entry) noexcept {
    bool const remembered = entry.sources == provenance_set{discovery::provenance::stored};
    switch (entry.state) {
    case discovery::presence::online: return {};
    case discovery::presence::unknown: return std::chrono::milliseconds{remembered ? 7500 : 5000};
    case discovery::presence::offline: return std::chrono::seconds{10};
    }
    return {};
}

} // namespace node
PEERKIT_END_NAMESPACE

#endif
