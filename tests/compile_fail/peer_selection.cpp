// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The checkers explain a wrong peer selection policy, and optional members that would otherwise be ignored.
// expect: a peer selection policy needs `std::uint8_t weight
// expect: optional `group` must be `std::uint64_t group
// expect: optional `suspicion_for` must be
#include <peerkit/gossip/peer_selection.hpp>
#include <peerkit/gossip/plain_swim.hpp>

using namespace peerkit;

struct without_weight {};
struct throwing_group : gossip::uniform_peers {
    [[nodiscard]] std::uint64_t group(wire::record_view const& record) const;
};
struct without_usual : gossip::plain_swim {
    [[nodiscard]] membership::suspicion_time suspicion_for(gossip::suspected_member const& member) const noexcept;
};

#if PEERKIT_COMPILE_FAIL
static_assert(gossip::check_peer_selection<without_weight>());
static_assert(gossip::check_peer_selection<throwing_group>());
static_assert(gossip::check_failure_detector<without_usual>());
#else
static_assert(gossip::check_peer_selection<gossip::prefer_own_zone>());
static_assert(!gossip::PeerSelection<without_weight>);
#endif
