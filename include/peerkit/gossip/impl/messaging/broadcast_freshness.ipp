// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Replay protection for broadcasts: decides whether one was sent after this node started.
#ifndef PEERKIT_GOSSIP_IMPL_MESSAGING_BROADCAST_FRESHNESS_IPP
#define PEERKIT_GOSSIP_IMPL_MESSAGING_BROADCAST_FRESHNESS_IPP

#include <peerkit/crypto/detail/signed_bytes.hpp>
#include <peerkit/gossip/detail/engine_context.hpp>
#include <peerkit/gossip/detail/messaging/broadcasts.hpp>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <span>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// A session is the wall-clock time of the start, so adding the uptime gives the current time without reading a clock.
PEERKIT_DECL broadcasts::timestamp broadcasts::sign_timestamp(context node,
                                                              wire::broadcast_view const& broadcast) const {
    auto const uptime = static_cast<std::uint64_t>((node.now() - began_) / std::chrono::microseconds{1});
    timestamp stamp{.time = node.self().session() + uptime};
    stamp.signature = node.policies().sign(crypto::detail::bytes_to_sign(
        timestamp::domain, node.self().network(), stamp.signed_part(broadcast), node.signatures().buffer()));
    return stamp;
}

/// Whether the origin vouches that the broadcast is newer than this run. The age is not enough, because each forwarder
/// writes it. Once one broadcast has passed, later ones of its session need no further signature check.
PEERKIT_DECL bool broadcasts::is_proven_fresh(context node, wire::broadcast_view const& broadcast,
                                              std::optional<timestamp> const& stamp, short_id forwarder) const {
    if (forwarder == broadcast.origin() || broadcast.session() >= node.self().session()) return true;
    if (windows_.is_expected(broadcast.origin(), broadcast.session(), broadcast.sequence())) return true;
    wire::record_view const author = node.table()[node.table().find(broadcast.origin())].record();
    // A record without a run key is a registry's copy, which does not reveal the release.
    bool const is_older_release =
        !author.run_key().empty() && !wire::find_block(author.blocks(), timestamp::block_type);
    if (is_older_release) return true;
    if (!stamp || stamp->time < node.self().session()) return false;
    // A bad signature is not charged to the forwarder, which may have had no reason to check it.
    ++node.counters().signatures_checked;
    return node.signatures().is_valid(node, author.id(), timestamp::domain, stamp->signed_part(broadcast),
                                      stamp->signature);
}

/// The timestamp was dropped on the way, the origin's clock is behind, or this is a replay. The origin's own copy has
/// an age that can be trusted.
PEERKIT_DECL void broadcasts::ask_origin(context node, wire::broadcast_view const& broadcast, origin const& from) {
    slot const author = node.table().find(broadcast.origin());
    name const id{.origin = broadcast.origin(), .session = broadcast.session(), .sequence = broadcast.sequence()};
    auto const is_in_flight = [&](missing const& m) { return m == id && m.asked == id.origin && m.until > node.now(); };
    if (!node.is_live(author) || missing_.find_if(is_in_flight) != nullptr || !node.try_spend(from, fetches_)) return;
    wire::broadcast_range const wanted{.origin = id.origin,
                                       .session = id.session,
                                       .highest = id.sequence,
                                       .bitmap = 1,
                                       .large = !broadcast.fits_datagram()};
    note_missing(node, wanted, id.origin, node.now() + node.ping_timeout(author));
    // As with offers, a broadcast that came over a stream suggests that datagrams do not get through.
    if (from.over_stream && fetch_by_stream(node, author, std::span{&wanted, 1})) return;
    if (wanted.large || !node.transport().may_ping_indirectly(node, author)) return;
    node.transport().send(node, author, [&](wire::packet_writer& packet) {
        (void)wire::range_list_view::write(packet, wire::message_type::fetch, std::span{&wanted, 1});
    });
}

/// Whether a second member reports that a broadcast is older than this run of the node. The clock of one may have
/// leapt, and a broadcast that is refused for its age never reaches the host.
PEERKIT_DECL bool broadcasts::agrees_on_age(const_context node, wire::broadcast_view const& what,
                                            short_id reporter) noexcept {
    if (node.table().reachable() <= 2) return true; // there is no second member to ask
    name const id{what.origin(), what.session(), what.sequence()};
    auto const known = std::find(reported_old_.begin(), reported_old_.end(), id);
    if (known != reported_old_.end()) return known->by != reporter;
    reported_old_[reported_old_at_++ % reported_old_.size()] = {id, reporter};
    return false;
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
