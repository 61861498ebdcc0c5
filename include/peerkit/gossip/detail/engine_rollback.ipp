// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Detects that this node or a member was restored from a memory snapshot, and renews the session.
#ifndef PEERKIT_GOSSIP_DETAIL_ENGINE_ROLLBACK_IPP
#define PEERKIT_GOSSIP_DETAIL_ENGINE_ROLLBACK_IPP

#include <peerkit/gossip/engine_core.hpp>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

// A restored node reuses the frame counters, broadcast numbers and request ids of its lost future, and members drop
// those as duplicates. A member cannot tell that from reordering, so it only reports the highest numbers that it has
// seen. The node knows what it has sent, and begins a new session if the report is ahead of that.

PEERKIT_DECL void engine_core::write_seen(slot member_at, wire::packet_writer& packet) const noexcept {
    member const& row = table_[member_at];
    packet.seen(row.window.session, row.window.highest, broadcasts_.highest_of(row.key, row.window.session));
}

PEERKIT_DECL void engine_core::on_seen(byte_view body) {
    byte_reader fields{body};
    std::uint64_t const session = fields.u64(), frame = fields.u64(), broadcast = fields.u64();
    if (session != session_ || (frame <= frames_ && broadcast <= broadcasts_.last_sent()) || !active()) return;
    // A report cannot be verified, and a renewal fails the requests in flight. A real revert restores this limit too.
    if (now() < next_reported_renewal_) return refuse(gossip_error::unproven);
    next_reported_renewal_ = now() + std::chrono::minutes{1};
    choose_next_session();
    renew_session();
}

/// Where the steady clock keeps running, a revert looks like a long pause.
PEERKIT_DECL void engine_core::on_long_pause() noexcept {
    // The peers have timed these out, and writing to one could reuse a nonce.
    for (stream_state& s : connections_.all()) connections_.outdate(s, now());
    // Most pauses are harmless and a renewal costs every member a signature check, so wait until a number is needed.
    may_be_restored_ = true;
}

/// Like the first session, it is the time in microseconds, so that reverting twice to one snapshot gives two sessions.
PEERKIT_DECL void engine_core::choose_next_session() noexcept {
    may_be_restored_ = false;
    auto const uptime = static_cast<std::uint64_t>((now() - started_) / std::chrono::microseconds{1});
    std::uint64_t const chosen = std::max(first_incarnation_ + uptime, incarnation_ + 1);
    if (active() && chosen < limits::last_incarnation - 1) next_session_ = chosen;
}

PEERKIT_DECL void engine_core::renew_session() {
    if (next_session_ <= session_) return;
    // Announcing stores the incarnation, which the session after a restart must exceed.
    std::uint64_t const incarnation = std::max(std::exchange(next_session_, 0), incarnation_ + 1);
    if (!active() || !announce_self(incarnation, false)) return;
    session_ = incarnation;
    frames_ = 0;
    ++counters_.sessions_renewed;
    // Members detect duplicates per session, so a retransmitted request would be handled twice.
    request_client_.fail_all(*this, gossip_error::not_reachable);
    for (stream_state& s : connections_.all()) connections_.outdate(s, now());
    updates_.schedule(*this);
}

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
