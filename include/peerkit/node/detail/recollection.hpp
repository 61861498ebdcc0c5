// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The peers a node would want to know of after a restart: kept up to date, merged with an earlier life, bounded.
#ifndef PEERKIT_NODE_DETAIL_RECOLLECTION_HPP
#define PEERKIT_NODE_DETAIL_RECOLLECTION_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/candidate.hpp>
#include <peerkit/gossip/engine_core.hpp>
#include <peerkit/membership/detail/hash_index.hpp>
#include <peerkit/node/candidate_book.hpp>
#include <peerkit/node/known_candidate.hpp>
#include <peerkit/node/remembered_peer.hpp>
#include <peerkit/wire/record.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace node {

/// What is worth writing down of other nodes. Everybody the engine knows is in it, the dead and those who said goodbye
/// included: when all nodes of a network were stopped in good order, these are all there are to find it again. So are
/// those of an earlier life who were not met in this one. Beyond `most` the ones heard longest ago are forgotten.
class recollection {
public:
    /// `earlier`: what was written down in an earlier life.
    explicit recollection(std::size_t most, std::vector<remembered_peer> earlier = {});

    /// The most recently heard first.
    [[nodiscard]] std::vector<remembered_peer> const& peers() const noexcept { return peers_; }

    /// Takes in everybody whom the engine knows now. `clock_ms` is the unix time of `now`. Walks through all members
    /// and copies their records; meant for every few seconds at most.
    void refresh(gossip::engine_core const& engine, candidate_book const& book, time_point now, std::int64_t clock_ms);

private:
    void trim();

    std::size_t most_;
    std::vector<remembered_peer> peers_;
};

#ifdef PEERKIT_ENGINE_BODIES
PEERKIT_INLINE recollection::recollection(std::size_t most, std::vector<remembered_peer> earlier)
    : most_{most}, peers_{std::move(earlier)} {
    trim();
}

PEERKIT_INLINE void recollection::refresh(gossip::engine_core const& engine, candidate_book const& book, time_point now,
                                          std::int64_t clock_ms) {
    membership::hash_index<std::uint32_t> places; // by short id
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
            return record && !engine.admitted(record->id());
        });
    }
    trim();
}

PEERKIT_INLINE void recollection::trim() {
    std::sort(peers_.begin(), peers_.end(), [](remembered_peer const& a, remembered_peer const& b) {
        if (a.last_heard_ms != b.last_heard_ms) return a.last_heard_ms > b.last_heard_ms;
        return std::lexicographical_compare(a.record.begin(), a.record.end(), b.record.begin(), b.record.end());
    });
    if (peers_.size() > most_) peers_.resize(most_);
}
#endif

} // namespace node
PEERKIT_END_NAMESPACE

#endif
