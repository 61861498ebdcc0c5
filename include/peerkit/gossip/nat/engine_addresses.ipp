// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// engine_core: changes of address, addresses that several nodes use, and unreachable ones.
#ifndef PEERKIT_GOSSIP_NAT_ENGINE_ADDRESSES_IPP
#define PEERKIT_GOSSIP_NAT_ENGINE_ADDRESSES_IPP

#include <peerkit/gossip/engine_core.hpp>

#include <algorithm>
#include <chrono>
#include <span>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

PEERKIT_DECL void engine_core::set_subnets(std::vector<ip_prefix> own) {
    // A member at an address that this host has just lost runs on this host too, so loopback still reaches it.
    for (slot at = 0; at < table_.end(); ++at) {
        ip_endpoint where = table_[at].used && at != self_ ? table_[at].endpoint() : ip_endpoint{};
        auto const has_address = [&](ip_prefix const& subnet) { return subnet.address == where.address; };
        if (!where || !paths_.is_own(where.address) || std::any_of(own.begin(), own.end(), has_address)) continue;
        where.address = ip_address::parse(where.address.family() == ip_family::v4 ? "127.0.0.1" : "::1").value();
        paths_.on_other_source(table_, at, where);
    }
    paths_.set_subnets(table_, std::move(own));
    if (self_ != no_slot) paths_.on_own_record(table_[self_]);
}

PEERKIT_DECL std::span<ip_prefix const> engine_core::subnets() const noexcept { return paths_.subnets(); }

PEERKIT_DECL std::vector<ip_address> engine_core::used_addresses() const {
    std::vector<ip_address> used = own_addresses_.omitted();
    for (ip_family const family : {ip_family::v4, ip_family::v6})
        if (ip_endpoint const reflexive = observed(family)) used.push_back(reflexive.address);
    for (ip_prefix const& subnet : paths_.subnets()) {
        bool has_members = false;
        table_.for_each([&](slot at, member const& row) {
            has_members = has_members || (at != self_ && row.state <= member_state::suspect &&
                                          subnet.contains(view(at, row).endpoint().address));
        });
        if (has_members) used.push_back(subnet.address);
    }
    return used;
}

PEERKIT_DECL void engine_core::reconsider_addresses() { paths_.reconsider_addresses(table_); }

PEERKIT_DECL void engine_core::suspect_displaced(slot newcomer, origin const& from) {
    short_id const key = table_[newcomer].key;
    bool const is_first_hand = from.sender == key;
    auto const suspect_if_displaced = [&](slot at, slot by) {
        // Machines behind different NATs often have the same private address.
        auto const is_behind_nat = [&](slot index) { return path_to(table_[index].key)->hidden; };
        if (at != no_slot && at != self_ && table_[at].state == member_state::alive && !is_behind_nat(at) &&
            !is_behind_nat(by))
            transitions_.suspect(*this, at, std::span{&key_, 1}, cause::address_taken, table_[by].key);
    };
    // Only the few members that the newcomer contacts raise the suspicion. The rest receive it by gossip.
    if (is_first_hand) suspect_if_displaced(endpoints_.displaced_by(table_, newcomer), newcomer);
    // Conversely, gossip may bring the record of a node that had this node's addresses before.
    if (!is_first_hand && paths_.is_self(table_[newcomer].record().first_endpoint()) &&
        membership::detail::covers(table_[self_].record(), table_[newcomer].record()) &&
        endpoints_.displaced_by(table_, self_) == newcomer)
        suspect_if_displaced(newcomer, self_);
}

PEERKIT_DECL void engine_core::watch_for_address_conflict(wire::record_view const& record, wire::envelope const& head,
                                                          ip_endpoint const& from) {
    slot const other = endpoints_.other_at(table_, from, head.sender);
    if ((other == no_slot && !address_conflicts_.watches(from)) || !record.index_of(from)) return;
    using name = bounded_text<limits::name>;
    detail::address_conflicts::node const sender{head.sender, name::cut(record.name()), {head.session, head.counter}};
    detail::address_conflicts::node occupant{};
    if (other != no_slot) occupant = {table_[other].key, name::cut(table_[other].record().name())};
    if (address_conflicts_.on_hello(from, sender, occupant, now()))
        other_networks_.add(from, contact_error::double_address, now());
    is_watching_addresses_ = true;
}

PEERKIT_DECL void engine_core::check_address_conflict(origin const& from) noexcept {
    if (!address_conflicts_.watches(from.source)) return;
    auto const name = bounded_text<limits::name>::cut(table_[from.row].record().name());
    if (address_conflicts_.on_packet(from.source, {from.sender, name}, now()))
        other_networks_.add(from.source, contact_error::double_address, now());
}

PEERKIT_DECL void engine_core::mark_shared_addresses(slot newcomer) noexcept {
    if (table_.with_several() == 0) return; // no member has another address to fall back on
    endpoints_.for_each_at_same(table_, newcomer, [&](slot at, ip_endpoint const& where) {
        if (at == self_) return; // the address book already avoids this node's addresses
        paths_.on_shared_address(table_[at], where);
        paths_.on_shared_address(table_[newcomer], where);
    });
}

PEERKIT_DECL void engine_core::on_unreachable(ip_endpoint const& where, time_point now, outbox& out) {
    if (!running()) return;
    enter(now, &out);
    slot const at = icmp_errors_.take(now) ? find_by_path(where) : no_slot;
    if (leaving()) {
        if (at != no_slot) updates_.on_unreachable(table_[at].key);
        return updates_.schedule(*this);
    }
    bool const has_other_path = at != no_slot && paths_.on_unreachable(*this, at);
    prober_.on_unreachable(*this, at, where);
    if (at == no_slot || has_other_path) return;
    detail::transitions::on_port_closed(*this, at);
    request_client_.on_unreachable(*this, table_[at].key);
    request_server_.on_unreachable(table_[at].key);
}

PEERKIT_DECL membership::slot engine_core::find_by_path(ip_endpoint const& where) const noexcept {
    for (slot at = 0; at < table_.end(); ++at) {
        member const& row = table_[at];
        if (row.used && at != self_ && row.state <= member_state::suspect && paths_.current_path(*this, at) == where)
            return at;
    }
    return no_slot;
}

PEERKIT_DECL void engine_core::on_ack_from_other_node(probe& p, origin const& from) {
    refuse(gossip_error::unexpected_ack);
    // An unknown node may have replaced the probe's target, which its record will show (`suspect_displaced`).
    if (sender_slot(from) == no_slot && !detail::is_relayed(from.source))
        transport_.send_hello(*this, from.source, no_slot);
    detail::prober::dial_next_address(*this, p);
}

/// Reports, at most once a minute, that a member responds only over TCP, and on which side UDP is blocked.
PEERKIT_DECL void detail::engine_context::notify_udp_blocked(slot at) {
    if (udp_blocked_reported_ != time_point{} && now() - udp_blocked_reported_ <= std::chrono::minutes{1}) return;
    // TCP also gets through heavy loss, which is no firewall's doing.
    for (slot const end : {at, self_}) {
        if (impairment_of(table_[end].record()) == impairment::lossy) return;
    }
    bool const is_blocked_here = counters_.datagrams_accepted == 0 || is_isolated() || tcp_fallback_.is_udp_blocked();
    // No datagram has arrived since the probe began. Later probes will show whether that affects all members.
    if (!is_blocked_here && now() - last_received_ >= tuning().helpers_after) return;
    udp_blocked_reported_ = now();
    event e = make_event(at, event_kind::datagrams_blocked, cause::contacted, table_[at].key,
                         view(at, table_[at]).endpoint());
    e.what = error{is_blocked_here ? contact_error::no_datagrams : contact_error::datagrams_blocked};
    notify(e);
}

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
