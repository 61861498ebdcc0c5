// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of node/detail/joiner.hpp, in the order of a join: start, discover, dial, and learn the result.
#ifndef PEERKIT_NODE_DETAIL_JOINER_IPP
#define PEERKIT_NODE_DETAIL_JOINER_IPP

#include <peerkit/node/detail/fallback_order.hpp>
#include <peerkit/node/detail/joiner.hpp>

#include <algorithm>

PEERKIT_BEGIN_NAMESPACE
namespace node::detail {

PEERKIT_DECL joiner::joiner(node_options& config, std::uint64_t random_seed)
    : rule_{config.may_dial ? std::make_shared<address_rule>(std::move(config.may_dial)) : nullptr}, rng_{random_seed},
      schedule_{config.discovery}, discovery_{schedule_}, dial_schedule_{schedule_},
      candidates_{{schedule_.max_candidates, schedule_.max_strangers, schedule_.linger}, rng_()},
      gate_{std::move(config.own),
            rule_ == nullptr
                ? dial_rule{}
                : [rule = rule_](auto const& endpoint, auto from) { return rule->allows_candidate(endpoint, from); }},
      saved_peers_{config.most_remembered, std::move(config.remembered)}, has_store_{config.has_store} {}

PEERKIT_DECL membership::contact_rule joiner::member_rule() const {
    if (rule_ == nullptr) return {};
    return [rule = rule_](ip_endpoint const& endpoint) { return rule->allows_member(endpoint); };
}

// ---- Startup --------------------------------------------------------------------------------------------------------

PEERKIT_DECL result<void> joiner::start(context const& node) {
    if (auto const valid = check(schedule_); !valid) return valid;
    if (auto const started = node.engine.start(node.now, node.out); !started) return started;
    on_announced(node.engine);
    // Restore revocations first, so that a revoked identity cannot rejoin after a restart.
    for (remembered_peer const& peer : saved_peers_.peers()) {
        if (peer.is_revoked()) (void)node.engine.introduce(peer.record, node.now, node.out);
    }
    discovery_.hurry(node.now);
    startup_.begin(node.now, has_store_);
    return {};
}

PEERKIT_DECL void joiner::on_stored(context const& node) {
    startup_.kept();
    dial_due_candidates(node);
}

PEERKIT_DECL void joiner::advance_startup(context const& node) {
    if (node.engine.joined()) startup_.joined();
    while (auto const step = startup_.next(node.now)) {
        if (*step == start_step::recalling) load_saved_peers(node);
        if (*step == start_step::listening) {
            node.out.listen();
            std::optional<error> timeout;
            if (!startup_.has_discovered()) timeout = error{discovery::discovery_error::timed_out, 0, "discovery"};
            notify(node, gossip::event_kind::listening, 0, timeout);
        }
        if (*step == start_step::announcing) dial_schedule_.hurry(node.now);
    }
}

PEERKIT_DECL void joiner::load_saved_peers(context const& node) {
    std::uint32_t loaded = 0;
    for (remembered_peer const& peer : saved_peers_.peers()) {
        auto const record = wire::record_view::parse(peer.record);
        if (!record || record->revoked() || record->id() == node.engine.id() || !node.engine.admitted(record->id()))
            continue;
        discovery::candidate stored;
        stored.id = record->id();
        stored.name = decltype(stored.name)::cut(record->name());
        stored.source = discovery::provenance::stored;
        if (peer.last_endpoint) static_cast<void>(stored.addresses.push_back(peer.last_endpoint));
        for (std::size_t i = 0; i < record->address_count(); ++i) {
            ip_endpoint const where = record->gossip_endpoint(i);
            if (!stored.addresses.contains(where)) static_cast<void>(stored.addresses.push_back(where));
        }
        if (candidates_.recall(stored, fallback_order::services_of(*record), gate_, node.now) != nullptr) ++loaded;
    }
    if (!saved_peers_.peers().empty()) notify(node, gossip::event_kind::peers_recalled, loaded);
}

/// Startup ends once every candidate has been dialled.
PEERKIT_DECL void joiner::finish_startup(context const& node) {
    std::uint32_t dialled = 0;
    bool has_undialled = false;
    candidates_.for_each([&](known_candidate const& candidate) {
        if (candidate.last.what != call_result::untried)
            ++dialled;
        else if (candidates_.due(candidate) <= node.now)
            has_undialled = true;
    });
    if (has_undialled) return;
    startup_.announced();
    notify(node, gossip::event_kind::announced, dialled);
}

PEERKIT_DECL void joiner::notify(context const& node, gossip::event_kind kind, std::size_t count,
                                 std::optional<error> why) {
    node.out.notify({.kind = kind,
                     .why = gossip::cause::scheduled,
                     .subject = node.engine.id(),
                     .what = why,
                     .count = static_cast<std::uint32_t>(count)});
}

// ---- Discovery ------------------------------------------------------------------------------------------------------

PEERKIT_DECL void joiner::start_due_discovery(context const& node) {
    if (!discovery_.begin(node.now)) return;
    gossip::cause const why = node.engine.joined() ? gossip::cause::scheduled : gossip::cause::alone;
    node.out.notify({gossip::event_kind::discovery_started, why, node.engine.id()});
    node.out.run_discovery();
}

PEERKIT_DECL void joiner::on_seeds(context const& node, std::span<discovery::candidate const> seeds) {
    auto const merged = candidates_.take_answer(seeds, gate_, node.now);
    forget_failed_joins(node.now);
    discovery_.ended(!node.engine.joined(), false, candidates_.shortest_life(), node.now, rng_);
    notify(node, gossip::event_kind::discovery_found, merged.named);
    if (merged.news) dial_schedule_.hurry(node.now);
    startup_.discovered();
    dial_due_candidates(node);
}

PEERKIT_DECL void joiner::on_discovery_failed(context const& node, error why) {
    discovery_.ended(!node.engine.joined(), true, candidates_.shortest_life(), node.now, rng_);
    notify(node, gossip::event_kind::discovery_failed, candidates_.size(), why);
    startup_.discovered();
    dial_due_candidates(node);
}

PEERKIT_DECL void joiner::add_seed(context const& node, ip_endpoint const& where) {
    discovery::candidate seed;
    seed.addresses = {where};
    seed.source = discovery::provenance::host;
    // If there is no room, `candidate` is null and the address is still dialled once.
    known_candidate* const candidate = candidates_.keep(seed, gate_, node.now);
    if (!is_active(node.engine) || gate_.why_not(seed, where)) return;
    if (startup_.store_awaited()) return; // startup will dial it with the others
    if (candidate != nullptr) {
        candidates_.called(*candidate, where, node.now);
        candidates_.set_due(*candidate, node.now + schedule_.retry_first);
    }
    dial_schedule_.hurry(node.now + schedule_.retry_first);
    dial(node, where, dial_mode::join);
}

PEERKIT_DECL void joiner::forget_failed_joins(time_point now) {
    using enum gossip::contact_error;
    gossip::contact_notes const before = failures_;
    before.for_each(now, [&](gossip::contact_notes::note const& note) {
        bool const is_about_member = note.why == identity_in_use || note.why == unreachable_address ||
                                     note.why == datagrams_blocked || note.why == no_datagrams;
        if (!is_about_member && candidates_.find(note.where) == nullptr) failures_.erase(note.where);
    });
}

PEERKIT_DECL bool joiner::on_host_name(context const& node, ip_address const& address, result<std::string_view> name) {
    bool const is_transient = !name && !(name.error() == discovery::discovery_error::unresolved) &&
                              !(name.error() == discovery::discovery_error::unsupported);
    if (!reverse_lookups_.answered(address, is_transient, node.now)) return false;
    if (name && name->ends_with('.')) name->remove_suffix(1);
    if (!name || !is_host_name(*name)) return true;
    candidates_.name(address, *name, [&](known_candidate const& peer) {
        node.out.notify({.kind = gossip::event_kind::peer_named,
                         .why = gossip::cause::requested,
                         .subject = peer.id,
                         .where = peer.places.front().where});
    });
    return true;
}

// ---- Dialling -------------------------------------------------------------------------------------------------------

PEERKIT_DECL time_point joiner::next_deadline() const noexcept {
    time_point const next_dial =
        startup_.step() >= start_step::announcing ? dial_schedule_.next() : startup_.deadline();
    return std::min({next_dial, discovery_.next(), reverse_lookups_.next()});
}

PEERKIT_DECL void joiner::dial_due_candidates(context const& node) {
    if (!is_active(node.engine)) return;
    advance_startup(node);
    if (startup_.step() < start_step::announcing || dial_schedule_.next() > node.now) return;
    bool const alone = !node.engine.joined();
    auto const standing = [&](known_candidate& candidate) { return standing_of(node, candidate); };
    discovery::candidate guess; // represents the addresses that `fallback_order` guesses
    guess.source = discovery::provenance::stored;
    auto const try_address = [&](ip_endpoint const& where) {
        known_candidate* const candidate = candidates_.find(where);
        if (candidate != nullptr ? gate_.is_own(where) : gate_.is_local(where) || gate_.why_not(guess, where)) return;
        if (candidate != nullptr && is_refused(node.engine, *candidate)) return candidates_.set_due(*candidate, never);
        // A TCP join exchanges the full state, so only a node that is alone starts any, and only a few at a time.
        bool const may_join = alone && joins_in_flight_ < schedule_.parallel_joins && !node.engine.is_joining(where);
        dial(node, where, may_join ? dial_mode::join : dial_mode::hello);
    };
    bool const is_starting = startup_.step() == start_step::announcing;
    if (alone || is_starting)
        dial_schedule_.call_all(candidates_, alone, node.now, rng_, standing, try_address);
    else
        dial_schedule_.call_some(candidates_, node.now, rng_, standing, try_address,
                                 [&](known_candidate const& candidate) { return dial_unannounced(node, candidate); });
    if (is_starting) finish_startup(node);
}

PEERKIT_DECL bool joiner::dial_unannounced(context const& node, known_candidate const& candidate) {
    bool has_dialled = false;
    for (known_place const& known : candidate.places) {
        bool const is_listed = !known.named.empty() || known.kept.contains(discovery::provenance::host);
        bool const has_just_answered = candidate.last.what == call_result::answered &&
                                       candidate.last.where == known.where &&
                                       node.now - candidate.last.when < response_ttl;
        if (!is_listed || has_just_answered || is_announced(node.engine, known.where) || gate_.is_own(known.where))
            continue;
        // Multicast DNS lists every member's link-local address. Using it would make both nodes advertise theirs.
        if (known.where.address.is_link_local() && known.named == provenance_set{discovery::provenance::mdns}) continue;
        dial(node, known.where, dial_mode::hello);
        has_dialled = true;
    }
    return has_dialled;
}

PEERKIT_DECL void joiner::dial(context const& node, ip_endpoint const& where, dial_mode mode) {
    responses_expected_until_ = node.now + response_timeout;
    if (mode == dial_mode::join && node.engine.join(where, node.now, node.out)) ++joins_in_flight_;
    node.engine.hello(where, node.now, node.out); // UDP may get through where TCP is blocked
}

PEERKIT_DECL candidate_standing joiner::standing_of(context const& node, known_candidate& candidate) const noexcept {
    bool const sought = candidate.sought();
    auto const last_found = node.engine.find(candidate.member);
    std::optional<gossip::member_view> expected = sought ? std::nullopt : last_found;
    if (candidate.id) expected = node.engine.find(candidate.id);
    if (expected && !expected->is_self()) {
        if (expected->reachable()) return candidate_standing::member;
        // The engine itself tries to reconnect to the dead members that it remembers.
        if (!sought && !expected->record().left()) return candidate_standing::others_call;
    }
    // Otherwise, look for any live member at these addresses, starting with the one found there last.
    bool const answered = candidate.last.what == call_result::answered && candidate.last.by == candidate.member &&
                          node.now - candidate.last.when < response_ttl;
    if (last_found && last_found->reachable() && !last_found->is_self()) {
        if (answered) return candidate_standing::member;
        for (ip_endpoint const& where : addresses_of(*last_found)) {
            if (candidate.has(where) && !gate_.is_local(where)) return candidate_standing::member;
        }
    }
    bool found = false;
    node.engine.for_each_member([&](gossip::member_view const& member) {
        if (found || member.is_self() || !member.reachable() || !candidate.has(member.record().first_endpoint()))
            return;
        found = true;
        candidate.member = member.short_id();
    });
    return found ? candidate_standing::member : candidate_standing::stranger;
}

PEERKIT_DECL std::optional<gossip::member_view> joiner::member_of(gossip::engine_core const& engine,
                                                                  known_candidate const& candidate) noexcept {
    auto member = engine.find(candidate.member);
    if (member && (member->is_self() || !member->reachable())) member.reset();
    return member;
}

PEERKIT_DECL bool joiner::is_announced(gossip::engine_core const& engine, ip_endpoint const& where) const noexcept {
    if (gate_.is_local(where)) return false; // every machine may have it, so it says nothing about where it leads
    return candidates_.any_at(where, [&](known_candidate const& candidate) {
        auto const member = member_of(engine, candidate);
        return member && addresses_of(*member).contains(where);
    });
}

PEERKIT_DECL joiner::address_list joiner::addresses_of(gossip::member_view const& member) noexcept {
    address_list addresses;
    wire::record_view const record = member.record();
    for (typed_address const& announced : record.addresses()) {
        static_cast<void>(
            addresses.push_back({announced.address, announced.port != 0 ? announced.port : record.gossip_port()}));
    }
    return addresses;
}

PEERKIT_DECL bool joiner::is_refused(gossip::engine_core const& engine, known_candidate const& candidate) noexcept {
    if (!engine.guarded()) return false;
    return candidate.id ? !engine.admitted(candidate.id)
                        : candidate.member != short_id{} && engine.refuses(candidate.member);
}

PEERKIT_DECL void joiner::on_access_changed(gossip::engine_core const& engine, time_point now) noexcept {
    candidates_.for_each([&](known_candidate& candidate) {
        if (candidates_.due(candidate) == never && candidate.sought() && !is_refused(engine, candidate))
            candidates_.set_due(candidate, now);
    });
    dial_schedule_.hurry(now);
}

// ---- Results --------------------------------------------------------------------------------------------------------

PEERKIT_DECL bool joiner::after_input(context const& node, std::size_t first_event) {
    for (std::size_t i = first_event, end = node.out.events().size(); i < end; ++i)
        on_event(node, gossip::event{node.out.events()[i]}); // a copy, because handling it may append more
    if (rule_ != nullptr && rule_->take_changed()) node.engine.reconsider_addresses();
    if (!is_active(node.engine)) return false;
    advance_startup(node);
    bool const joined = node.engine.joined();
    // The node has just become isolated: rediscover now, and retry every candidate without backoff.
    if (was_joined_ && !joined) {
        discovery_.hurry(node.now);
        dial_schedule_.on_isolated(candidates_, node.now);
        joins_in_flight_ = 0;
    }
    if (joined && !was_joined_) discovery_.reset();
    was_joined_ = joined;
    while (auto const address = reverse_lookups_.ask(node.now)) node.out.resolve_address(*address);
    return true;
}

PEERKIT_DECL void joiner::on_event(context const& node, gossip::event const& event) {
    switch (event.kind) {
    case gossip::event_kind::member_up:
    case gossip::event_kind::member_updated: keep_member(node, event); break;
    case gossip::event_kind::member_left: candidates_.said_goodbye(event.subject); [[fallthrough]];
    case gossip::event_kind::member_dead:
        if (candidates_.expect_return(event.subject, node.now + schedule_.retry_first))
            dial_schedule_.hurry(node.now + schedule_.retry_first);
        break;
    case gossip::event_kind::member_removed:
        if (event.why == gossip::cause::not_admitted || event.why == gossip::cause::requested) {
            candidates_.said_goodbye(event.subject);
            break;
        }
        candidates_.forgotten(event.subject, node.now);
        dial_schedule_.hurry(node.now);
        break;
    case gossip::event_kind::joined:
        forget_failures_of(candidates_.answered(event.where, event.by, node.now));
        failures_.erase(event.where);
        if (joins_in_flight_ != 0) --joins_in_flight_;
        break;
    case gossip::event_kind::join_failed:
        on_join_failed(node, event.where, *event.what);
        if (joins_in_flight_ != 0) --joins_in_flight_;
        break;
    case gossip::event_kind::conflict:
        if (event.subject == node.engine.id() && event.where)
            failures_.add(event.where, gossip::contact_error::identity_in_use, node.now);
        break;
    case gossip::event_kind::unreachable_address:
        failures_.add(event.where, gossip::contact_error::unreachable_address, node.now);
        break;
    case gossip::event_kind::datagrams_blocked:
        failures_.add(*event.what == gossip::contact_error::no_datagrams
                          ? node.engine.find(node.engine.id())->endpoint()
                          : event.where,
                      *event.what, node.now);
        break;
    default: break;
    }
}

PEERKIT_DECL void joiner::forget_failures_of(known_candidate const* member) {
    if (member == nullptr) return;
    for (auto const& place : member->places) failures_.erase(place.where);
}

PEERKIT_DECL bool joiner::is_closed_by_peer(error const& why) noexcept {
    return why == gossip::gossip_error::stream_refused || why == gossip::contact_error::closed_unanswered;
}

PEERKIT_DECL void joiner::on_join_failed(context const& node, ip_endpoint const& where, error why) {
    // Reaching ourselves is not a failure to report: a floating IP or load balancer may lead elsewhere next time.
    if (why == gossip::contact_error::is_this_node) return candidates_.refused(where, why, node.now);
    auto const* const hint = node.engine.other_networks().find(where, node.now);
    candidates_.refused(where, hint != nullptr && is_closed_by_peer(why) ? *hint->why : why, node.now);
    if (node.engine.rival().proven() && node.engine.rival().where() == where) return; // reported as a duplicate id
    known_candidate const* const candidate = candidates_.find(where);
    // Log a transient error only on its fourth occurrence, because peers that start a moment later refuse at first.
    if (candidate != nullptr && names_members(candidate->sources))
        failures_.add(where, why, node.now, is_lasting(why) ? 1 : 4);
}

PEERKIT_DECL void joiner::keep_member(context const& node, gossip::event const& event) {
    bool const is_new_member = event.kind == gossip::event_kind::member_up;
    auto const member = node.engine.find(event.subject);
    if (!member || (!is_new_member && candidates_.find(event.subject) == nullptr)) return;
    address_list const addresses = addresses_of(*member);
    for (ip_endpoint const& endpoint : addresses) failures_.erase(endpoint);
    auto const from =
        event.why == gossip::cause::contacted ? discovery::provenance::inbound : discovery::provenance::gossip;
    auto const learnt = candidates_.learn(event.subject, addresses.span(), from, gate_, node.now);
    if (learnt.entry == nullptr) return;
    if (is_new_member) forget_failures_of(learnt.entry);
    if (learnt.entry->sought()) learnt.entry->services = fallback_order::services_of(member->record());
    if (!learnt.is_new) return;
    if (schedule_.find_names) (void)reverse_lookups_.add(learnt.entry->places.front().where.address, node.now);
    gossip::event found = event;
    found.kind = gossip::event_kind::peer_found;
    node.out.notify(found);
}

} // namespace node::detail
PEERKIT_END_NAMESPACE

#endif
