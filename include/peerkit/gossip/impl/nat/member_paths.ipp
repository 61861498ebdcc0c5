// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/detail/nat/member_paths.hpp.
#ifndef PEERKIT_GOSSIP_IMPL_NAT_MEMBER_PATHS_IPP
#define PEERKIT_GOSSIP_IMPL_NAT_MEMBER_PATHS_IPP

#include <peerkit/gossip/detail/engine_context.hpp>
#include <peerkit/gossip/detail/nat/member_paths.hpp>
#include <peerkit/gossip/detail/nat/observed_addresses.hpp>
#include <peerkit/gossip/detail/nat/relay_path.hpp>

#include <algorithm>
#include <cstddef>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

// ---- Questions -----------------------------------------------------------------------------------------------------

PEERKIT_DECL std::size_t member_paths::index_of(slot at) const noexcept {
    auto const comes_before = [at](path const& p) { return p.at < at; };
    return static_cast<std::size_t>(std::partition_point(paths_.begin(), paths_.end(), comes_before) - paths_.begin());
}

PEERKIT_DECL member_paths::path const* member_paths::find(slot at, time_point now) const noexcept {
    path const* const p = paths_.begin() + index_of(at);
    return p != paths_.end() && p->at == at && (p->hidden || now < p->followed_until) ? p : nullptr;
}

PEERKIT_DECL member_paths::path* member_paths::find(slot at, time_point now) noexcept {
    return std::as_const(*this).find(at, now) != nullptr ? &paths_[index_of(at)] : nullptr;
}

PEERKIT_DECL bool member_paths::is_behind_nat(slot at) const noexcept { return find(at, never) != nullptr; }

PEERKIT_DECL ip_endpoint member_paths::direct_path(const_context node, slot at) const noexcept {
    path const* const p = find(at, node.now());
    return p != nullptr && p->direct ? p->direct : node.paths().default_path(node, at);
}

PEERKIT_DECL ip_endpoint member_paths::current_path(const_context node, slot at) const noexcept {
    path const* const p = find(at, node.now());
    if (p == nullptr) return node.paths().default_path(node, at);
    // A member keeps the path to each of its relays open.
    bool const is_kept_open = p->hidden && p->hidden->names(node.self().key()) && !p->silent_since;
    short_id const relay = node.now() < p->open_until || is_kept_open ? short_id{} : relays_for(node, at)[0];
    return relay != short_id{} ? path_through(relay) : direct_path(node, at);
}

PEERKIT_DECL bool member_paths::is_open(const_context node, slot at, ip_endpoint const& where) const noexcept {
    path const* const p = find(at, node.now());
    return p != nullptr && p->direct == where && node.now() < p->open_until;
}

PEERKIT_DECL member_paths::relay_pair member_paths::relays_for(const_context node, slot at) const noexcept {
    known_relays const& known = node.relays();
    if (known.empty()) return {};
    path const* const p = find(at, node.now());
    relay_pair found{};
    std::size_t count = 0;
    for (short_id const named : p != nullptr && p->hidden ? p->hidden->relays : relay_pair{}) {
        if (known.contains(named) && node.is_live(node.table().find(named))) found[count++] = named;
    }
    if (count == 0) {
        short_id const key = node.table()[at].key;
        found[0] = known.next_for(node.table(), key);
        if (found[0] != short_id{}) found[1] = known.next_for(node.table(), key, found[0]);
    }
    if (p != nullptr && p->relay != short_id{} && p->relay == found[1]) std::swap(found[0], found[1]);
    return found;
}

PEERKIT_DECL bool member_paths::has_relay(const_context node, slot at) const noexcept {
    path const* const p = find(at, never);
    auto const lives = [&](short_id relay) { return relay != short_id{} && node.is_live(node.table().find(relay)); };
    return p != nullptr && (lives(p->hidden->relays[0]) || lives(p->hidden->relays[1]));
}

PEERKIT_DECL membership::address_book::endpoints member_paths::candidate_paths(
    const_context node, slot at, membership::address_book::endpoints const& usual) const noexcept {
    if (find(at, node.now()) == nullptr) return usual;
    membership::address_book::endpoints ways;
    auto const add = [&](ip_endpoint const& way) {
        auto const last = ways.where.begin() + ways.size;
        if (way && last != ways.where.end() && std::find(ways.where.begin(), last, way) == last)
            ways.where[ways.size++] = way;
    };
    add(current_path(node, at));
    for (short_id const relay : relays_for(node, at)) {
        if (relay != short_id{}) add(path_through(relay));
    }
    add(direct_path(node, at));
    for (std::size_t i = 0; i < usual.size; ++i) add(usual.where[i]);
    return ways;
}

PEERKIT_DECL member_path member_paths::describe(const_context node, slot at) const noexcept {
    path const* const p = find(at, node.now());
    member_path made{.hidden = is_behind_nat(at), .needs_relay = is_behind_nat(at) && !has_relay(node, at)};
    ip_endpoint const way = current_path(node, at);
    if (!way || !node.is_live(at) || (p != nullptr && p->silent_since)) {
        made.kind = path_kind::none;
    } else if (is_relayed(way)) {
        made.kind = path_kind::relayed;
        made.relay = relay_of(way);
    } else if (node.paths().is_proven(node, at, way)) {
        made.kind = path_kind::direct;
        made.where = way;
    }
    return made;
}

PEERKIT_DECL std::optional<time_point> member_paths::cut_off_since(const_context node, slot at) const noexcept {
    path const* const p = find(at, never);
    return p != nullptr && node.is_live(at) && !has_relay(node, at) ? p->silent_since : std::nullopt;
}

// ---- What happens --------------------------------------------------------------------------------------------------

PEERKIT_DECL void member_paths::on_record(context node, slot at, bool same_run) {
    auto const hidden = wire::detail::hidden_block::find(node.table()[at].record().blocks());
    if (!same_run || hidden.has_value() != is_behind_nat(at)) forget(at);
    if (!hidden) return;
    std::optional const before = std::exchange(find_or_add(at).hidden, hidden);
    if (before == hidden) return;
    for (short_id const relay : before.value_or(*hidden).relays) {
        if (relay != short_id{} && !hidden->names(relay))
            node.connections().outdate_relayed(node, relay, node.table()[at].key);
    }
    path& p = find_or_add(at);
    p.sure_until = {};
    // A relay has to know the path before the first frame comes, and a failed path may work now.
    if (hidden->names(node.self().key()) || p.silent_since) schedule(node, at, p.check_at, node.now());
}

PEERKIT_DECL void member_paths::forget(slot at) noexcept {
    if (path* const p = paths_.begin() + index_of(at); p != paths_.end() && p->at == at) paths_.erase(p);
}

PEERKIT_DECL void member_paths::forget_address(slot at, ip_endpoint const& where) noexcept {
    path* const p = find(at, never);
    if (p == nullptr || p->direct != where) return;
    p->direct = {};
    p->open_until = p->sure_until = {};
}

PEERKIT_DECL void member_paths::expire(time_point now) noexcept {
    paths_.erase_if([&](path const& p) { return !p.hidden && p.followed_until <= now; });
}

PEERKIT_DECL member_paths::path& member_paths::find_or_add(slot at) {
    std::size_t const index = index_of(at);
    return index < paths_.size() && paths_[index].at == at ? paths_[index] : paths_.insert(index, {.at = at});
}

PEERKIT_DECL member_paths::path& member_paths::follow(const_context node, slot at) {
    path* p = find(at, node.now());
    if (p == nullptr) p = &(find_or_add(at) = {.at = at, .open_until = never});
    p->followed_until = node.now() + doubted_for;
    return *p;
}

PEERKIT_DECL void member_paths::schedule(context node, slot at, time_point& timer, time_point when) {
    timer = std::min(timer, when);
    if (timed_.find_if([&](slot other) { return other == at; }) == nullptr) timed_.push_back(at);
    node.paths().wake_at(timer);
}

PEERKIT_DECL void member_paths::on_use(context node, slot at) {
    time_point const now = node.now();
    path* const p = find(at, now);
    if (p == nullptr || !node.is_live(at) || (!p->hidden && node.relays().empty())) return;
    // If this is a ping, its answer comes first and spares the check.
    if (now >= p->sure_until && p->check_at == never) schedule(node, at, p->check_at, now + node.ping_timeout(at));
    bool const is_busy = now < std::exchange(p->busy_until, now + open_for);
    if (is_busy && now >= p->search_again && is_relayed(current_path(node, at))) schedule(node, at, p->search_at, now);
}

PEERKIT_DECL void member_paths::on_packet(context node, origin const& from) {
    path* const p = find(from.row, node.now());
    if (is_relayed(from.source)) {
        node.own_relays().on_inbound_failure(node);
        // The sender has no direct path to this node, so there may be none in this direction either.
        if (p == nullptr) (void)follow(node, from.row);
        if (p != nullptr && p->silent_since) p->sure_until = {};
    } else if (p != nullptr && p->hidden && from.source == p->direct && node.now() < p->open_until) {
        p->open_until = node.now() + open_for;
    }
}

PEERKIT_DECL void member_paths::on_answer(context node, slot at, ip_endpoint const& where) {
    time_point const now = node.now();
    path* const p = find(at, now);
    if (p == nullptr) return;
    if (is_relayed(where)) {
        // The other relay answers the same round a moment later.
        ip_endpoint const in_use = current_path(node, at);
        if (where != in_use && (p->rounds == 0 || now < p->open_until)) return;
        p->relay = relay_of(where);
        p->followed_until = now + doubted_for;
    } else if (!p->hidden) {
        return forget(at);
    } else {
        auto const is_announced = [&](ip_endpoint const& way) {
            return node.paths().announced(node, at, way).as == announced_as::endpoint;
        };
        bool const was_announced = now < p->open_until && is_announced(p->direct);
        if (was_announced && !is_announced(where)) return; // a neighbour answers through its router as well
        p->direct = where;
        p->open_until = now + open_for;
        p->searches = 0;
        if (!was_announced && is_announced(where)) node.dial_backs().on_direct_path(node, at);
    }
    if (p->silent_since || p->rounds > 1) {
        // The path has recovered, so dial-backs and requests start afresh instead of waiting out their backoff.
        node.dial_backs().on_connected(node.table()[at].key);
        node.request_client().on_connection(node, node.table()[at].key);
    }
    p->sure_until = now + node.tunables().probe_period;
    p->check_at = never;
    p->rounds = 0;
    p->silent_since.reset();
}

PEERKIT_DECL void member_paths::on_request_timeout(context node, slot at) {
    if (!node.is_live(at) || relays_for(node, at)[0] == short_id{}) return;
    path& p = follow(node, at);
    // Many requests may be repeated at once, and still lead to only one check at a time.
    time_point const answered = p.sure_until - node.tunables().probe_period;
    if (p.rounds == 0 && !p.silent_since)
        schedule(node, at, p.check_at, std::max(node.now(), answered + node.ping_timeout(at)));
}

PEERKIT_DECL void member_paths::on_indirect_ack(context node, slot at) {
    if (relays_for(node, at)[0] != short_id{}) return on_request_timeout(node, at);
    if (!is_behind_nat(at)) follow(node, at).silent_since = node.now();
}

PEERKIT_DECL bool member_paths::on_unreachable(context node, slot at) {
    path* const p = find(at, never);
    if (p == nullptr || relays_for(node, at)[0] == short_id{}) return false;
    p->open_until = {};
    return true;
}

PEERKIT_DECL void member_paths::avoid_relay(const_context node, slot at, short_id relay) noexcept {
    path* const p = find(at, node.now());
    if (p == nullptr) return;
    if (relay_pair const both = relays_for(node, at); both[0] == relay) p->relay = both[1];
}

PEERKIT_DECL void member_paths::on_ping_me(context node, byte_view body, origin const& from) {
    auto const asked = wire::detail::ping_me::parse(body);
    if (!asked) return node.refuse_malformed();
    slot const at = node.sender_slot(from);
    if (from.over_stream || !is_relayed(from.source) || !node.is_live(at))
        return node.refuse(gossip_error::message_out_of_place);
    if (!node.try_spend(from, invitations_)) return node.refuse(gossip_error::address_unproven);
    // Only an address that a router can have on the side of the relay.
    ip_address const witness = node.paths().first_hop(node, from.source).address;
    bool const usable = asked->seen_at && observed_addresses::plausible(asked->seen_at.address, witness) &&
                        node.paths().may_contact(asked->seen_at);
    if (asked->seen_at && !usable) node.refuse(gossip_error::implausible_address);
    ping_addresses(node, at, usable ? asked->seen_at : ip_endpoint{});
    if (asked->is_answer) return;
    node.transport().send(node, from.source, at, limits::packet, [&](wire::packet_writer& packet) {
        wire::detail::ping_me{true, node.own_relays().observed_address()}.write(packet);
    });
}

// ---- Checks and searches -------------------------------------------------------------------------------------------

PEERKIT_DECL void member_paths::tick(context node) {
    // A ping may start a probe, and so schedule something.
    std::swap(timed_, ticked_);
    for (slot const at : ticked_) {
        path* const p = find(at, node.now());
        if (p == nullptr) continue;
        if (p->search_at <= node.now()) search(node, at, *p);
        if (p->check_at <= node.now()) check(node, at, *p);
        if (p->check_at != never) schedule(node, at, p->check_at, p->check_at);
    }
    ticked_.clear();
}

PEERKIT_DECL void member_paths::check(context node, slot at, path& p) {
    time_point const now = node.now();
    if (p.rounds == most_rounds || !node.is_live(at)) {
        p.rounds = 0;
        p.check_at = never;
        p.direct = {};
        p.sure_until = now + node.tunables().probe_period * (relays_for(node, at)[0] != short_id{} ? 1 : 5);
        if (p.silent_since) return;
        p.silent_since = now;
        if (cut_off_since(node, at)) last_cut_off_ = now;
        return;
    }
    bool const is_first = p.rounds == 0 && !p.silent_since;
    if (!is_first) p.open_until = {};
    auto const ways = node.paths().candidate_paths(node, at);
    for (std::size_t i = 0; i < ways.size && (i == 0 || !is_first); ++i) {
        node.transport().send_challenge(node, at, ways.where[i]);
        if (!is_first && is_relayed(ways.where[i]))
            node.paths().locate(node, node.table().find(relay_of(ways.where[i])));
    }
    p.check_at = now + node.ping_timeout(at) * ++p.rounds;
}

PEERKIT_DECL void member_paths::search(context node, slot at, path& p) {
    p.search_at = never;
    p.search_again = node.now() + node.tunables().probe_period * (1 << p.searches);
    if (p.searches < most_doublings) ++p.searches;
    node.transport().send(node, node.paths().current_path(node, at), at, limits::packet,
                          [&](wire::packet_writer& packet) {
                              wire::detail::ping_me{false, node.own_relays().observed_address()}.write(packet);
                          });
}

PEERKIT_DECL void member_paths::ping_addresses(context node, slot at, ip_endpoint const& seen_at) {
    auto const usual = node.paths().default_paths(node, at);
    for (std::size_t i = 0; i < usual.size; ++i) {
        if (usual.where[i] != seen_at) node.transport().send_challenge(node, at, usual.where[i]);
    }
    node.transport().send_challenge(node, at, seen_at);
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
