// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/detail/messaging/broadcast_tallies.hpp.
#ifndef PEERKIT_GOSSIP_IMPL_MESSAGING_BROADCAST_TALLIES_IPP
#define PEERKIT_GOSSIP_IMPL_MESSAGING_BROADCAST_TALLIES_IPP

#include <peerkit/gossip/detail/engine_context.hpp>
#include <peerkit/gossip/detail/messaging/broadcast_tallies.hpp>
#include <peerkit/wire/detail/tally.hpp>

#include <algorithm>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

PEERKIT_DECL std::uint64_t broadcast_tallies::session_tag(member const& row) noexcept {
    byte_view const key = row.record().run_key();
    return key.size() < sizeof(std::uint64_t) ? 0 : load_big<std::uint64_t>(key.data());
}

PEERKIT_DECL void broadcast_tallies::on_sent(std::uint64_t session, std::uint64_t sequence) noexcept {
    if (std::exchange(session_, session) != session) before_session_ = last_;
    last_ = sequence;
}

PEERKIT_DECL void broadcast_tallies::on_recovery(const_context node, slot at) {
    if (last_ == 0 || receiver_at(at).before == last_) return;
    receiver_at(at).has_returned = true;
    next_ = std::min(next_, node.now() + node.tunables().offer_interval); // by then it has this node's record
}

PEERKIT_DECL void broadcast_tallies::write(const_context node, slot to, wire::packet_writer& packet) const noexcept {
    if (last_ == 0 || to == no_slot) return;
    std::uint64_t const before_run = to < receivers_.size() ? receivers_[to].before : 0;
    wire::detail::tally{session_tag(node.table()[to]), session_, std::max(before_session_, before_run), last_}.write(packet);
}

PEERKIT_DECL void broadcast_tallies::tick(context node) {
    std::size_t sent = 0;
    for (slot at = 0; at < receivers_.size() && sent < datagrams_per_tick; ++at) {
        if (!std::exchange(receivers_[at].has_returned, false) || !node.table()[at].used) continue;
        node.transport().send(node, at, [&](wire::packet_writer& packet) { write(node, at, packet); });
        ++sent;
    }
    next_ = sent == datagrams_per_tick ? node.now() + node.tunables().gossip_interval : never;
}

PEERKIT_DECL broadcast_tallies::receiver& broadcast_tallies::receiver_at(slot at) {
    while (at >= receivers_.size()) receivers_.emplace_back();
    return receivers_[at];
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
