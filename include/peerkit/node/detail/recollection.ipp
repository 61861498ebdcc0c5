// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of node/detail/recollection.hpp.
#ifndef PEERKIT_NODE_DETAIL_RECOLLECTION_IPP
#define PEERKIT_NODE_DETAIL_RECOLLECTION_IPP

#include <peerkit/node/detail/recollection.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace node {

PEERKIT_DECL recollection::recollection(std::size_t most, std::vector<remembered_peer> earlier)
    : most_{most}, peers_{std::move(earlier)} {
    trim();
}

PEERKIT_DECL void recollection::refresh(gossip::engine_core const& engine, candidate_book const& book, time_point now,
                                        std::int64_t clock_ms) {
    membership::detail::hash_index<std::uint32_t> places; // by short id
    for (std::uint32_t i = 0; i < peers_.size(); ++i) {
        auto const key = wire::record_view::peek(peers_[i].record);
        if (key) places.insert(static_cast<std::uint64_t>(key->subject), i);
    }
    engine.for_each_member([&](auto const& m) {
        if (m.is_self()) return;
        std::size_t at = peers_.size();
        places.find(static_cast<std::uint64_t>(m.short_id()), [&at](std::size_t i) {
            at = std::min(at, i); // a store may have a peer twice
            return false;
        });
        remembered_peer& peer = at < peers_.size() ? peers_[at] : peers_.emplace_back();
        byte_view const record = m.record().bytes();
        if (!std::equal(record.begin(), record.end(), peer.record.begin(), peer.record.end())) {
            if (!m.record().revoked() && peer.is_revoked()) return; // a full member table has evicted it
            peer.record.assign(record.begin(), record.end());
        }
        known_candidate const* const entry = book.find(m.id());
        if (entry != nullptr) peer.sources.insert(entry->sources);
        peer.sources.erase(discovery::provenance::stored);
        if (peer.sources.empty()) peer.sources.insert(discovery::provenance::gossip);
        if (m.reachable()) peer.last_endpoint = m.endpoint();
        auto const heard = m.last_heard(now);
        if (!heard && !m.reachable() && !m.record().revoked()) return;
        duration const ago = now - heard.value_or(m.since());
        peer.last_heard_ms = clock_ms - std::chrono::duration_cast<std::chrono::milliseconds>(ago).count();
    });
    if (engine.guarded()) {
        std::erase_if(peers_, [&](remembered_peer const& peer) {
            auto const record = wire::record_view::parse(peer.record);
            return record && !record->revoked() && !engine.admitted(record->id());
        });
    }
    trim();
}

PEERKIT_DECL void recollection::trim() {
    std::sort(peers_.begin(), peers_.end(), [](remembered_peer const& a, remembered_peer const& b) {
        if (a.last_heard_ms != b.last_heard_ms) return a.last_heard_ms > b.last_heard_ms;
        return std::lexicographical_compare(a.record.begin(), a.record.end(), b.record.begin(), b.record.end());
    });
    if (peers_.size() <= most_) return;
    auto const revocations = static_cast<std::size_t>(std::ranges::count_if(peers_, &remembered_peer::is_revoked));
    std::size_t excess = revocations - std::min(revocations, max_revocations);
    std::size_t room = std::min(most_, std::max(most_, max_revocations) - (revocations - excess));
    has_dropped_revocations_ = has_dropped_revocations_ || excess != 0;
    std::erase_if(peers_, [&](remembered_peer const& peer) {
        bool const is_revoked = peer.is_revoked();
        std::size_t& quota = is_revoked ? excess : room;
        if (quota == 0) return !is_revoked;
        --quota;
        return is_revoked;
    });
}

} // namespace node
PEERKIT_END_NAMESPACE

#endif
