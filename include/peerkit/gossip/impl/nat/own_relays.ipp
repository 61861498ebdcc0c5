// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/detail/nat/own_relays.hpp.
#ifndef PEERKIT_GOSSIP_IMPL_NAT_OWN_RELAYS_IPP
#define PEERKIT_GOSSIP_IMPL_NAT_OWN_RELAYS_IPP

#include <peerkit/gossip/detail/engine_context.hpp>
#include <peerkit/gossip/detail/nat/own_relays.hpp>

#include <algorithm>
#include <cstddef>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

PEERKIT_DECL bool own_relays::is_hidden(const_context node) const noexcept {
    bool const matters = !node.relays().empty() || node.now() < unreached_until_;
    return refuses_connections_ || (node.now() < translated_until_ && matters);
}

PEERKIT_DECL void own_relays::on_nat_observed(context node, ip_endpoint const& where, short_id by) {
    translated_until_ = node.now() + sign_lasts;
    if (!seen_at_ || node.relays().contains(by)) seen_at_ = where;
    if (node.tcp_fallback().is_udp_blocked()) seen_at_ = {}; // a TCP port is useless for hole punching
    wake_if_hidden(node);
}

PEERKIT_DECL void own_relays::on_unreachable(context node) {
    unreached_until_ = node.now() + sign_lasts;
    wake_if_hidden(node);
}

PEERKIT_DECL void own_relays::wake_if_hidden(context node) const {
    if (!announced_ && is_hidden(node)) node.paths().wake_at(node.now());
}

PEERKIT_DECL void own_relays::on_new_relay(context node) {
    wake_if_hidden(node);
    if (announced_ && places_[0].relay == short_id{} && places_[1].relay == short_id{})
        node.paths().wake_at(places_[0].next = node.now());
}

PEERKIT_DECL void own_relays::on_inbound_failure(context node) {
    if (node.relays().empty() || announced_ || test_.relay != short_id{} || node.now() < test_.next) return;
    test_ = {next_relay(node)};
    if (test_.relay != short_id{}) node.paths().wake_at(node.now());
}

PEERKIT_DECL void own_relays::on_probe_timeout(context node) {
    if (is_hidden(node) || node.now() < next_question_) return;
    short_id const relay = next_relay(node);
    if (relay == short_id{}) return;
    slot const at = node.table().find(relay);
    node.transport().send_challenge(node, at, node.paths().direct_path(node, at));
    next_question_ = node.now() + node.tunables().probe_period;
}

PEERKIT_DECL bool own_relays::on_ack(context node, short_id from) {
    if (from == test_.relay && test_.answers < test_questions) ++test_.answers;
    for (place& one : places_) {
        if (one.relay != from) continue;
        if (!one.answers) node.paths().wake_at(node.now());
        one = {from, true, 0, node.now() + node.tunables().probe_period};
        last_relay_ = node.paths().direct_path(node, node.table().find(from));
        recalls_left_ = max_recalls;
        return true;
    }
    return false;
}

PEERKIT_DECL void own_relays::on_dialled_back(context node, short_id from) {
    if (from != test_.relay) return;
    refuses_connections_ = false;
    test_ = {.next = node.now() + sign_lasts};
}

PEERKIT_DECL void own_relays::on_addresses_changed(const_context node) noexcept {
    translated_until_ = std::min(translated_until_, node.now() + 5 * node.tunables().probe_period);
    unreached_until_ = {};
    test_ = {};
}

PEERKIT_DECL short_id own_relays::next_relay(const_context node) noexcept {
    // Past the end of the order, and past both relays that have a place.
    for (std::size_t tries = 0; tries < places_.size() + 2; ++tries) {
        tried_last_ = node.relays().next_for(node.table(), node.self().key(), tried_last_);
        if (tried_last_ != short_id{} && tried_last_ != places_[0].relay && tried_last_ != places_[1].relay)
            return tried_last_;
    }
    return {};
}

PEERKIT_DECL time_point own_relays::tick(context node) {
    if (!node.self().active()) return never;
    time_point const now = node.now();
    if (refuses_connections_ && test_.relay == short_id{} && test_.next <= now)
        test_ = {places_[0].answers ? places_[0].relay : places_[1].relay};
    if (test_.relay != short_id{} && test_.next <= now) go_on_testing(node);
    time_point next = test_.relay != short_id{} ? test_.next : never;
    bool const hidden = is_hidden(node);
    if (!hidden) places_ = {};
    for (place& one : places_) {
        if (hidden && one.next <= now) keep(node, one);
        if (hidden) next = std::min(next, one.next);
    }
    if (hidden) next = std::min(next, recall_lost_relay(node));
    announce(node, hidden);
    return announced_.has_value() != hidden ? std::min(next, now + node.tunables().probe_period) : next;
}

/// Pings the relay in a place, and gives the place to another one if it does not answer.
PEERKIT_DECL void own_relays::keep(context node, place& one) {
    bool const is_gone = !node.relays().contains(one.relay) || !node.is_live(node.table().find(one.relay));
    if (is_gone || one.misses == (one.answers ? most_misses : most_tries)) {
        if (one.answers) node.connections().outdate_relayed(node, one.relay, {});
        bool const pauses = one.relay != short_id{} && !one.answers;
        one = {pauses ? short_id{} : next_relay(node)};
    }
    if (one.relay == short_id{}) {
        one.next = node.now() + node.tunables().probe_period;
        return;
    }
    slot const at = node.table().find(one.relay);
    ip_endpoint const in_use = node.paths().direct_path(node, at);
    node.transport().send_challenge(node, at, in_use);
    auto const all = one.misses != 0 ? node.paths().default_paths(node, at) : membership::address_book::endpoints{};
    for (std::size_t i = 0; i < all.size; ++i) {
        if (all.where[i] != in_use) node.transport().send_challenge(node, at, all.where[i]);
    }
    ++one.misses;
    one.next = node.now() + node.ping_timeout(at);
}

PEERKIT_DECL time_point own_relays::recall_lost_relay(context node) {
    auto const responds = [](place const& held) { return held.answers && held.misses <= most_tries; };
    if (recalls_left_ == 0 || !last_relay_ || std::ranges::any_of(places_, responds)) return never;
    if (next_recall_ <= node.now()) {
        --recalls_left_;
        next_recall_ = node.now() + node.tunables().probe_period / 4;
        if (node.paths().may_contact(last_relay_))
            node.transport().send_hello(node, last_relay_, no_slot); // it may have a new identity
    }
    return next_recall_;
}

/// Asks a relay to connect. The node refuses connections if the relay answers its pings, and still does not come.
PEERKIT_DECL void own_relays::go_on_testing(context node) {
    slot const at = node.table().find(test_.relay);
    if (test_.questions == test_questions || !node.is_live(at)) {
        bool const has_result = test_.questions == test_questions && test_.answers >= test_questions / 2;
        refuses_connections_ = refuses_connections_ || has_result;
        test_ = {.next = node.now() + (has_result ? sign_lasts : sign_lasts / 60)};
        return;
    }
    ip_endpoint const where = node.paths().direct_path(node, at);
    node.transport().send(node, where, at, transport::max_unproven, [&](wire::packet_writer& packet) {
        node.transport().write_challenge(node, at, where, packet);
        packet.connect(node.self().key());
    });
    ++test_.questions;
    test_.next = node.now() + node.tunables().probe_period;
}

/// Signs a new record if it would say something else: not while a new relay may be about to answer, and at most once in
/// a period.
PEERKIT_DECL void own_relays::announce(context node, bool hidden) {
    std::optional<wire::detail::hidden_block> wanted;
    if (hidden) wanted = wire::detail::hidden_block{};
    for (std::size_t i = 0; hidden && i < places_.size(); ++i) {
        if (places_[i].answers) wanted->relays[i] = places_[i].relay;
        if (places_[i].relay != short_id{} && !places_[i].answers && places_[i].misses <= 1) return;
    }
    if (wanted == announced_ || node.now() < next_announcement_ || node.own_record().is_yielding(node.now())) return;
    next_announcement_ = node.now() + node.tunables().probe_period;
    announced_ = wanted;
    (void)node.announce_self(node.self().incarnation() + 1, false);
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
