// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of gossip/nat/path_selector.hpp.
#ifndef PEERKIT_GOSSIP_NAT_PATH_SELECTOR_IPP
#define PEERKIT_GOSSIP_NAT_PATH_SELECTOR_IPP

#include <peerkit/gossip/detail/engine_context.hpp>
#include <peerkit/gossip/nat/path_selector.hpp>

#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

PEERKIT_DECL bool path_selector::is_path_proven(const_context node, slot at) const noexcept {
    // For most members the row suffices, which saves reading the record.
    member const& row = node.table()[at];
    bool const is_plain = !row.elsewhere && row.usable() && members_.empty();
    return (is_plain && row.has_answered(row.address)) || is_proven(node, at, current_path(node, at));
}

PEERKIT_DECL bool path_selector::is_proven(const_context node, slot at, ip_endpoint const& where,
                                           membership::announced_address const& as) const noexcept {
    // A relay sends only to addresses that are proven to it.
    if (is_relayed(where) || (!members_.empty() && members_.is_open(node, at, where))) return true;
    if (as.as == announced_as::nothing) return false;
    member const& row = node.table()[at];
    return row.has_answered(as.index) || (row.elsewhere && where == return_paths_.find(at));
}

PEERKIT_DECL ip_endpoint path_selector::default_path(const_context node, slot at) const noexcept {
    member const& row = node.table()[at];
    return row.elsewhere || !row.usable() ? return_paths_.find(at) : row.endpoint();
}

PEERKIT_DECL membership::address_book::endpoints path_selector::candidate_paths(const_context node, slot at,
                                                                                bool retry_better) const noexcept {
    return members_.empty() ? default_paths(node, at, retry_better)
                            : members_.candidate_paths(node, at, default_paths(node, at, retry_better));
}

PEERKIT_DECL membership::address_book::endpoints path_selector::default_paths(const_context node, slot at,
                                                                              bool retry_better) const noexcept {
    auto paths = addresses_.to_try(node.table()[at], retry_better);
    if (!return_paths_.empty()) return_paths_.add_to(paths, node.table()[at], at, retry_better);
    return paths;
}

PEERKIT_DECL membership::address_book::endpoints path_selector::dial_addresses(const_context node,
                                                                               slot at) const noexcept {
    member const& row = node.table()[at];
    auto paths = addresses_.to_try(row);
    if (row.elsewhere && return_paths_.find(at).port == row.record().gossip_port())
        return_paths_.add_to(paths, row, at, false);
    return paths;
}

PEERKIT_DECL membership::announced_address path_selector::announced(const_context node, slot at,
                                                                    ip_endpoint const& source) const noexcept {
    if (at == no_slot) return {};
    if (is_relayed(source)) return {announced_as::endpoint}; // a relayed path has no address to report
    membership::announced_address match = membership::announcement_of(node.table()[at].record(), source);
    // A response from the return path is as good as an announcement.
    if (match.as == announced_as::nothing && node.table()[at].elsewhere && return_paths_.find(at) == source)
        match.as = announced_as::address;
    return match;
}

PEERKIT_DECL bool path_selector::should_retry_better_address(context node, slot at) noexcept {
    member& row = node.table()[at];
    // Besides the address book's own retries, one probe in eight checks whether a preferred address works again.
    return (row.several || row.elsewhere) && (addresses_.wants_look(row) || (node.draw() & 7U) == 0);
}

PEERKIT_DECL ip_endpoint path_selector::first_hop(const_context node, ip_endpoint const& path) const noexcept {
    if (!is_relayed(path)) return path;
    slot const relay = node.table().find(relay_of(path));
    return relay == no_slot ? ip_endpoint{} : members_.direct_path(node, relay);
}

PEERKIT_DECL void path_selector::locate(context node, slot at) {
    if (node.is_live(at) && !is_path_proven(node, at)) node.upcalls().on_path_in_doubt(at);
}

PEERKIT_DECL void path_selector::on_probe_ack(context node, slot at, ip_endpoint const& where) {
    addresses_.answered(node.table()[at], where);
    note_path(node, at, where);
}

PEERKIT_DECL bool path_selector::is_seeking_relay(const_context node, slot at) noexcept {
    return (!node.relays().empty() || node.relay_server().is_enabled()) &&
           node.now() - node.table()[at].since < 3 * node.tunables().probe_period;
}

PEERKIT_DECL void path_selector::note_path(context node, slot at, ip_endpoint const& where) {
    if (!members_.empty()) members_.on_ack(node, at, where);
    if (is_relayed(where) || (is_seeking_relay(node, at) && where == return_path(at))) return;
    // A member on this host is reached over loopback while the host has no other address.
    if (return_paths_.answered(node.table(), at, where) && !where.address.is_loopback() &&
        !members_.has_relay(node, at))
        node.notify(event_kind::unreachable_address, cause::contacted, at, node.table()[at].key);
}

PEERKIT_DECL void path_selector::on_challenge_ack(context node, slot at, ip_endpoint const& where) {
    addresses_.prove(node.table()[at], where);
    node.tcp_fallback().prefer_udp(node.table()[at].key);
    // Keepalives go to all of a relay's addresses after a miss. Switch to the one that responds.
    if (!is_relayed(where) && node.own_relays().on_ack(node, node.table()[at].key) && !is_path_proven(node, at))
        addresses_.answered(node.table()[at], where);
    member const& row = node.table()[at];
    bool const needs_no_address = members_.has_relay(node, at) || is_seeking_relay(node, at);
    if (row.elsewhere || where != return_path(at) || needs_no_address) return note_path(node, at, where);
    members_.on_ack(node, at, where);
    // This does not show that the announced addresses fail: the member may only prefer another link. A probe tries
    // both.
    if (row.state == member_state::alive) node.upcalls().on_path_in_doubt(at);
}

PEERKIT_DECL std::uint16_t path_selector::max_segment_size(const_context node, stream_id stream) const noexcept {
    stream_state const* const dial =
        node.connections().all().find_if([&](stream_state const& s) { return s.id == stream; });
    if (dial == nullptr || dial->where.address.is_loopback()) return 0;
    // A node that dials on another's behalf may only receive, and so would not notice a stall.
    bool const may_miss_stall = dial->use == purpose::relay || node.own_relays().announced().has_value();
    return may_miss_stall || node.now() < small_segments_until_ ? std::uint16_t{limits::datagram} : std::uint16_t{0};
}

PEERKIT_DECL void path_selector::on_record(context node, slot at, bool same_session) {
    if (node.relays().on_record(node.table()[at].record())) node.own_relays().on_new_relay(node);
    members_.on_record(node, at, same_session);
}

PEERKIT_DECL void path_selector::forget_address(member& row, slot at, ip_endpoint const& where) noexcept {
    if (return_path(at) == where) return_paths_.forget(row, at);
    members_.forget_address(at, where);
}

PEERKIT_DECL void path_selector::forget(context node, slot at) noexcept {
    member& row = node.table()[at];
    forget_return_path(row, at);
    members_.forget(at);
    node.relays().forget(row.key);
    node.tcp_fallback().prefer_udp(row.key);
}

PEERKIT_DECL void path_selector::tick(context node) {
    next_ = never;
    // The order matters: by sending, each can create work for the later ones.
    wake_at(node.tcp_fallback().tick(node));
    wake_at(node.own_relays().tick(node));
    wake_at(node.dial_backs().tick(node));
    members_.tick(node);
    wake_at(node.relay_server().tick(node));
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
