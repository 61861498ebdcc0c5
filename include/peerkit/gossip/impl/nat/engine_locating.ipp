// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// engine: where members are: a new node at a member's address, endpoints in common, address translation.
#ifndef PEERKIT_GOSSIP_IMPL_NAT_ENGINE_LOCATING_IPP
#define PEERKIT_GOSSIP_IMPL_NAT_ENGINE_LOCATING_IPP

#include <peerkit/gossip/engine_core.hpp>

#include <algorithm>
#include <chrono>
#include <span>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

PEERKIT_DECL void engine_core::set_subnets(std::vector<ip_prefix> own) {
    // Members at an address that this host has lost are on this host as well, where loopback still reaches them.
    for (slot at = 0; at < table_.end(); ++at) {
        ip_endpoint where = table_[at].used && at != self_ ? table_[at].endpoint() : ip_endpoint{};
        auto const same = [&](ip_prefix const& subnet) { return subnet.address == where.address; };
        if (!where || !paths_.is_own(where.address) || std::any_of(own.begin(), own.end(), same)) continue;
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
        if (ip_endpoint const seen = observed(family)) used.push_back(seen.address);
    for (ip_prefix const& subnet : paths_.subnets()) {
        bool inhabited = false;
        table_.for_each([&](slot at, member const& row) {
            inhabited = inhabited || (at != self_ && row.state <= member_state::suspect &&
                                      subnet.contains(view(at, row).endpoint().address));
        });
        if (inhabited) used.push_back(subnet.address);
    }
    return used;
}

PEERKIT_DECL void engine_core::reconsider_addresses() { paths_.reconsider_addresses(table_); }

/// A member is new at an address. Another member that was known at the same addresses is suspected at once: it has
/// failed, or has moved and then refutes from its new address. The few members that the new one contacts check this,
/// and the others receive the suspicion. The same holds for a member that others report at the addresses of this node.
PEERKIT_DECL void engine_core::suspect_displaced(slot comer, origin const& from) {
    short_id const key = table_[comer].key;
    bool const itself = from.sender == key;
    auto const displaced = [&](slot at, slot by) {
        // Machines behind different routers often have the same address.
        auto const is_hidden = [&](slot one) { return path_to(table_[one].key)->hidden; };
        if (at != no_slot && at != self_ && table_[at].state == member_state::alive && !is_hidden(at) && !is_hidden(by))
            suspect(at, std::span{&key_, 1}, cause::address_taken, table_[by].key);
    };
    if (itself) displaced(places_.displaced_by(table_, comer), comer);
    if (!itself && paths_.is_self(table_[comer].record().first_endpoint()) &&
        membership::detail::covers(table_[self_].record(), table_[comer].record()) &&
        places_.displaced_by(table_, self_) == comer)
        displaced(comer, self_);
}

/// A node calls. If another member is at its address, it may have been replaced, or two machines have that address.
PEERKIT_DECL void engine_core::watch_for_address_conflict(wire::record_view const& record, wire::envelope const& head,
                                                          ip_endpoint const& from) {
    slot const other = places_.other_at(table_, from, head.sender);
    if ((other == no_slot && !address_conflicts_.watches(from)) || !record.index_of(from)) return;
    using name = bounded_text<limits::name>;
    detail::address_conflicts::node const caller{head.sender, name::cut(record.name()), {head.session, head.counter}};
    detail::address_conflicts::node there{};
    if (other != no_slot) there = {table_[other].key, name::cut(table_[other].record().name())};
    if (address_conflicts_.on_hello(from, caller, there, now()))
        other_networks_.add(from, contact_error::double_address, now());
    is_watching_addresses_ = true;
}

/// A packet of a member arrived while some address is watched.
PEERKIT_DECL void engine_core::check_address_conflict(origin const& from) noexcept {
    if (!address_conflicts_.watches(from.source)) return;
    auto const name = bounded_text<limits::name>::cut(table_[from.row].record().name());
    if (address_conflicts_.on_packet(from.source, {from.sender, name}, now()))
        other_networks_.add(from.source, contact_error::double_address, now());
}

/// An endpoint that two members announce is used for neither, unless the member itself has answered there.
PEERKIT_DECL void engine_core::mark_shared_addresses(slot comer) noexcept {
    if (table_.with_several() == 0) return; // there is no other address to use
    places_.for_each_at_same(table_, comer, [&](slot at, ip_endpoint const& where) {
        if (at == self_) return; // the address book knows the addresses of this node
        paths_.on_shared_address(table_[at], where);
        paths_.on_shared_address(table_[comer], where);
    });
}

PEERKIT_DECL void engine_core::on_unreachable(ip_endpoint const& where, time_point now, outbox& out) {
    if (!running()) return;
    enter(now, &out);
    slot const at = reports_.take(now) ? find_by_path(where) : no_slot;
    if (leaving()) {
        if (at != no_slot) updates_.on_unreachable(table_[at].key);
        return updates_.schedule(*this);
    }
    bool const has_other_path = at != no_slot && paths_.on_unreachable(*this, at);
    prober_.on_unreachable(*this, at, where);
    if (at != no_slot && !has_other_path) request_client_.on_unreachable(*this, table_[at].key);
}

PEERKIT_DECL membership::slot engine_core::find_by_path(ip_endpoint const& where) const noexcept {
    for (slot at = 0; at < table_.end(); ++at) {
        member const& row = table_[at];
        if (row.used && at != self_ && row.state <= member_state::suspect && paths_.current_path(*this, at) == where)
            return at;
    }
    return no_slot;
}

/// Another node answers where the subject was dialled. The subject may be at another of its addresses. A node that is
/// not known yet is contacted (`suspect_displaced`).
PEERKIT_DECL void engine_core::on_ack_from_other_node(probe& p, origin const& from) {
    refuse(gossip_error::unexpected_ack);
    if (sender_slot(from) == no_slot && !detail::is_relayed(from.source))
        transport_.send_hello(*this, from.source, no_slot);
    detail::prober::dial_next_address(*this, p);
}

/// A member answers over TCP only: tells the host once a minute, and on which side nothing arrives.
PEERKIT_DECL void detail::engine_context::notify_udp_blocked(slot at) {
    if (udp_blocked_reported_ != time_point{} && now() - udp_blocked_reported_ <= std::chrono::minutes{1}) return;
    bool const nothing_comes = counters_.datagrams_accepted == 0 || is_isolated() || tcp_fallback_.is_udp_blocked();
    // Nothing has arrived since the probe began. The next ones show whether that is so for all members.
    if (!nothing_comes && now() - last_received_ >= tuning().helpers_after) return;
    udp_blocked_reported_ = now();
    event e = make_event(at, event_kind::datagrams_blocked, cause::contacted, table_[at].key,
                         view(at, table_[at]).endpoint());
    e.what = error{nothing_comes ? contact_error::no_datagrams : contact_error::datagrams_blocked};
    notify(e);
}

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
