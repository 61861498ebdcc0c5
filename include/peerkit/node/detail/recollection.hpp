// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The peers a node would want to know of after a restart: kept up to date, merged with an earlier life, bounded.
#ifndef PEERKIT_NODE_DETAIL_RECOLLECTION_HPP
#define PEERKIT_NODE_DETAIL_RECOLLECTION_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/candidate.hpp>
#include <peerkit/gossip/engine_core.hpp>
#include <peerkit/gossip/members/hash_index.hpp>
#include <peerkit/node/detail/candidate_book.hpp>
#include <peerkit/node/detail/known_candidate.hpp>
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
/// Revocations do not count towards `most`, and are kept even if their identity is excluded.
class recollection {
public:
    /// The capacity of a store. Revocations displace other peers to stay within it, and the oldest ones are kept.
    static constexpr std::size_t max_revocations = 16384;

    /// `earlier`: what was written down in an earlier life.
    PEERKIT_DECL explicit recollection(std::size_t most, std::vector<remembered_peer> earlier = {});

    /// The most recently heard first.
    [[nodiscard]] std::vector<remembered_peer> const& peers() const noexcept { return peers_; }
    [[nodiscard]] bool has_dropped_revocations() const noexcept { return has_dropped_revocations_; }

    /// Takes in everybody whom the engine knows now. `clock_ms` is the unix time of `now`. Walks through all members
    /// and copies their records; meant for every few seconds at most.
    PEERKIT_DECL void refresh(gossip::engine_core const& engine, candidate_book const& book, time_point now,
                              std::int64_t clock_ms);

private:
    PEERKIT_DECL void trim();

    std::size_t most_;
    std::vector<remembered_peer> peers_;
    bool has_dropped_revocations_ = false;
};

} // namespace node
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/node/detail/recollection.ipp>
#endif

#endif
