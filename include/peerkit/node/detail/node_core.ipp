// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of node/node_core.hpp: records each input, forwards it to the engine, and drives discovery.
#ifndef PEERKIT_NODE_DETAIL_NODE_CORE_IPP
#define PEERKIT_NODE_DETAIL_NODE_CORE_IPP

#include <peerkit/gossip/detail/output_digest.hpp>
#include <peerkit/gossip/detail/policy_recorder.hpp>
#include <peerkit/gossip/flight_recorder.hpp>
#include <peerkit/node/detail/recorded_values.hpp>
#include <peerkit/node/node_core.hpp>
#include <peerkit/wire/envelope.hpp>

#include <algorithm>
#include <type_traits>

PEERKIT_BEGIN_NAMESPACE
namespace node {

namespace detail {

/// Erases the failed joins of addresses that are no longer candidates. No later attempt would clear them.
inline void forget_failed_joins(gossip::contact_notes& failures, candidate_book const& book, time_point now) {
    using enum gossip::contact_error;
    gossip::contact_notes const before = failures;
    before.for_each(now, [&](gossip::contact_notes::note const& note) {
        bool const is_about_member = note.why == identity_in_use || note.why == unreachable_address ||
                                     note.why == datagrams_blocked || note.why == no_datagrams;
        if (!is_about_member && book.find(note.where) == nullptr) failures.erase(note.where);
    });
}

} // namespace detail

PEERKIT_DECL node_core::node_core(options& config, node_id const& id, std::uint8_t suite, std::uint64_t random)
    : recorder_{begin_recording(config, id, suite, random)},
      rule_{config.may_dial ? std::make_shared<detail::address_rule>(std::move(config.may_dial)) : nullptr},
      rng_{seeded_rng{random}}, schedule_{config.discovery}, discovery_clock_{config.discovery},
      decider_{config.discovery},
      book_{{config.discovery.max_candidates, config.discovery.max_strangers, config.discovery.linger}, rng_()},
      gate_{std::move(config.own),
            rule_ == nullptr
                ? dial_rule{}
                : [rule = rule_](auto const& endpoint, auto from) { return rule->allows_candidate(endpoint, from); }},
      remembered_{config.most_remembered, std::move(config.remembered)}, has_store_{config.has_store} {}

PEERKIT_DECL node_core::~node_core() = default;

PEERKIT_DECL gossip::flight_recorder* node_core::begin_recording(options& config, node_id const& id, std::uint8_t suite,
                                                                 std::uint64_t random) {
    // The structured binding stops compiling when an option is added, so that none goes unrecorded.
    auto const& [network, self, tunables, discovery, incarnation, subnets, observed, shared, own, rule, names,
                 remembered, most_remembered, has_store, recorder, relay_limits] = config;
    static_cast<void>(shared); // does not affect behaviour
    if (recorder == nullptr) return nullptr;
    recorder->renew();
    value_writer to{recorder->birth()};
    to.put(suite, id, network, incarnation, names, observed, static_cast<bool>(rule), has_store);
    to.put(std::uint64_t{most_remembered}, remembered, self, subnets, own);
    to.numbers(tunables);
    to.numbers(discovery);
    to.put(wire::spoken_versions.highest, discovery.search_ports);
    to.put(relay_limits.bytes_per_second, relay_limits.streams, tunables.max_connections);
    to.put(tunables.max_flap_penalty, tunables.max_load_factor);
    recorder->drew(random);
    if (rule) {
        config.may_dial = [inner = std::move(config.may_dial), notes = gossip::detail::policy_recorder{recorder}](
                              ip_endpoint const& endpoint, discovery::provenance from) {
            using enum gossip::answer_kind;
            return notes.decided(inner(endpoint, from), callable, ruled_out);
        };
    }
    return recorder;
}

PEERKIT_DECL time_point node_core::last_input_time() const noexcept {
    return recorder_ != nullptr ? recorder_->now() : time_point{};
}

auto node_core::arguments(auto const&... values) {
    return [&](value_writer& to) { to.put(values...); };
}

template <typename Arguments, typename Call>
auto node_core::handle(input kind, time_point now, gossip::outbox& out, Arguments const& write_arguments, Call&& call) {
    return record<true>(kind, now, &out, write_arguments, std::forward<Call>(call));
}

template <bool RunsAfterInput, typename Arguments, typename Call>
auto node_core::record(input kind, time_point now, gossip::outbox* out, Arguments const& write_arguments, Call&& call) {
    std::size_t const first_action = out != nullptr ? out->size() : 0;
    std::size_t const first_event = out != nullptr ? out->events().size() : 0;
    // A second `start` fails, and must not replace the first one in the recording.
    bool const is_recorded = recorder_ != nullptr && !(kind == input::start && recorder_->started());
    if (is_recorded) {
        value_writer to{recorder_->begin(kind, now)};
        write_arguments(to);
    }
    auto const finish = [&](std::uint64_t returned) {
        if constexpr (RunsAfterInput) after_input(first_event, now, *out);
        if (!is_recorded) return;
        if (out != nullptr)
            recorder_->end(*out, first_action, first_event, returned, next_deadline());
        else
            recorder_->end(returned, next_deadline());
    };
    if constexpr (std::is_void_v<decltype(call())>) {
        call();
        finish(0);
    } else {
        auto outcome = call();
        finish(gossip::output_digest::returned(outcome));
        return outcome;
    }
}

PEERKIT_DECL membership::contact_rule node_core::member_rule() const {
    if (rule_ == nullptr) return {};
    return [rule = rule_](ip_endpoint const& endpoint) { return rule->allows_member(endpoint); };
}

PEERKIT_DECL result<void> node_core::start(time_point now, gossip::outbox& out) {
    duration const since_epoch = now.time_since_epoch();
    return record(input::start, now, &out, arguments(since_epoch), [&]() -> result<void> {
        if (auto ok = check(schedule_); !ok) return ok;
        std::size_t const first_event = out.events().size();
        if (auto ok = engine().start(now, out); !ok) return ok;
        gate_.advertised(engine().id(), engine().self());
        // Restore revocations first, so that a revoked identity cannot rejoin after a restart.
        for (remembered_peer const& peer : remembered_.peers()) {
            auto const record = wire::record_view::parse(peer.record);
            if (record && record->revoked()) (void)engine().introduce(peer.record, now, out);
        }
        discovery_clock_.hurry(now);
        startup_.begin(now, has_store_);
        after_input(first_event, now, out);
        return {};
    });
}

PEERKIT_DECL void node_core::on_datagram(byte_span bytes, ip_endpoint const& from, time_point now,
                                         gossip::outbox& out) {
    handle(input::datagram, now, out, arguments(from, bytes), [&] {
        short_id const sender = engine().on_datagram(bytes, from, now, out);
        if (sender != short_id{} && now < responses_expected_until_ && book_.answered(from, sender, now))
            failures_.erase(from);
    });
}

PEERKIT_DECL void node_core::on_unreachable(ip_endpoint const& where, time_point now, gossip::outbox& out) {
    handle(input::unreachable, now, out, arguments(where), [&] { engine().on_unreachable(where, now, out); });
}

PEERKIT_DECL result<gossip::stream_id> node_core::on_stream_accepted(ip_endpoint const& from, time_point now,
                                                                     gossip::outbox& out) {
    return record(input::stream_accepted, now, &out, arguments(from),
                  [&] { return engine().on_stream_accepted(from, now, out); });
}

PEERKIT_DECL void node_core::on_stream_opened(gossip::stream_id stream, time_point now, gossip::outbox& out) {
    handle(input::stream_opened, now, out, arguments(stream), [&] { engine().on_stream_opened(stream, now, out); });
}

PEERKIT_DECL void node_core::on_stream_frame(gossip::stream_id stream, byte_span frame, time_point now,
                                             gossip::outbox& out) {
    handle(input::stream_frame, now, out, arguments(stream, frame),
           [&] { engine().on_stream_frame(stream, frame, now, out); });
}

PEERKIT_DECL void node_core::on_stream_closed(gossip::stream_id stream, std::optional<error> why, time_point now,
                                              gossip::outbox& out) {
    handle(input::stream_closed, now, out, arguments(stream, why),
           [&] { engine().on_stream_closed(stream, why, now, out); });
}

PEERKIT_DECL void node_core::on_tick(time_point now, gossip::outbox& out) {
    handle(input::tick, now, out, arguments(), [&] {
        engine().on_tick(now, out);
        contact_candidates(now, out);
    });
}

PEERKIT_DECL time_point node_core::next_deadline() const noexcept {
    time_point const at = engine().next_deadline();
    if (!is_active()) return at;
    time_point const call = may_contact() ? decider_.next() : startup_.deadline();
    return std::min({at, call, discovery_clock_.next(), reverse_lookups_.next(), next_rtt_probe_});
}

PEERKIT_DECL void node_core::on_candidates(std::span<discovery::candidate const> found, time_point now,
                                           gossip::outbox& out) {
    handle(input::candidates, now, out, arguments(found), [&] {
        auto const merged = book_.take_answer(found, gate_, now);
        detail::forget_failed_joins(failures_, book_, now);
        discovery_clock_.ended(!engine().joined(), false, book_.shortest_life(), now, rng_);
        notify(gossip::event_kind::discovery_found, merged.named, std::nullopt, out);
        if (merged.news) decider_.hurry(now);
        startup_.discovered();
        contact_candidates(now, out);
    });
}

PEERKIT_DECL void node_core::on_discovery_failed(error why, time_point now, gossip::outbox& out) {
    handle(input::discovery_failed, now, out, arguments(why), [&] {
        discovery_clock_.ended(!engine().joined(), true, book_.shortest_life(), now, rng_);
        notify(gossip::event_kind::discovery_failed, book_.size(), why, out);
        startup_.discovered();
        contact_candidates(now, out);
    });
}

PEERKIT_DECL void node_core::on_kept(time_point now, gossip::outbox& out) {
    handle(input::kept, now, out, arguments(), [&] {
        startup_.kept();
        contact_candidates(now, out);
    });
}

PEERKIT_DECL void node_core::on_discovery_hint(time_point now, gossip::outbox& out) {
    handle(input::discovery_hint, now, out, arguments(), [&] { discovery_clock_.hint(now); });
}

PEERKIT_DECL void node_core::on_host_name(ip_address const& of, result<std::string_view> name, time_point now,
                                          gossip::outbox& out) {
    record(input::host_name, now, &out, arguments(of, name), [&] {
        bool const is_transient = !name && !(name.error() == discovery::discovery_error::unresolved) &&
                                  !(name.error() == discovery::discovery_error::unsupported);
        if (!reverse_lookups_.answered(of, is_transient, now)) return;
        if (name && name->ends_with('.')) name->remove_suffix(1);
        if (name && is_host_name(*name)) {
            book_.name(of, *name, [&](known_candidate const& peer) {
                out.notify({.kind = gossip::event_kind::peer_named,
                            .why = gossip::cause::requested,
                            .subject = peer.id,
                            .where = peer.places.front().where});
            });
        }
        after_input(out.events().size(), now, out);
    });
}

PEERKIT_DECL result<void> node_core::update(description changed, time_point now, gossip::outbox& out) {
    return record(input::update, now, &out, arguments(changed), [&] {
        auto const done = engine().update(std::move(changed), now, out);
        if (done) gate_.advertised(engine().id(), engine().self());
        return done;
    });
}

PEERKIT_DECL result<void> node_core::introduce(byte_view record, time_point now, gossip::outbox& out) {
    return handle(input::introduce, now, out, arguments(record), [&] { return engine().introduce(record, now, out); });
}

PEERKIT_DECL void node_core::moved(std::vector<ip_prefix> subnets, std::vector<ip_address> own) {
    record(input::moved, last_input_time(), nullptr, arguments(subnets, own), [&] {
        engine().set_subnets(std::move(subnets));
        gate_.moved(std::move(own));
    });
}

PEERKIT_DECL void node_core::drain(time_point now, gossip::outbox& out) {
    record(input::drain, now, &out, arguments(), [&] { engine().drain(now, out); });
}

PEERKIT_DECL void node_core::leave(time_point now, gossip::outbox& out) {
    record(input::leave, now, &out, arguments(), [&] { engine().leave(now, out); });
}

PEERKIT_DECL void node_core::set_access(gossip::access_lists lists, time_point now, gossip::outbox& out) {
    handle(input::set_access, now, out, arguments(lists), [&] {
        engine().set_access(std::move(lists), now, out);
        on_access_changed(now);
    });
}

PEERKIT_DECL void node_core::recheck_access(time_point now, gossip::outbox& out) {
    handle(input::recheck_access, now, out, arguments(), [&] {
        engine().recheck_access(now, out);
        on_access_changed(now);
    });
}

PEERKIT_DECL result<void> node_core::ban(node_id const& id, time_point now, gossip::outbox& out) {
    return handle(input::ban, now, out, arguments(id), [&] { return engine().ban(id, now, out); });
}

PEERKIT_DECL result<void> node_core::unban(node_id const& id, time_point now, gossip::outbox& out) {
    return handle(input::unban, now, out, arguments(id), [&] {
        auto const done = engine().unban(id, now, out);
        if (done) on_access_changed(now);
        return done;
    });
}

PEERKIT_DECL void node_core::compare_with(node_id const& id, time_point now, gossip::outbox& out) {
    handle(input::compare_with, now, out, arguments(id), [&] { engine().compare_with(id, now, out); });
}

PEERKIT_DECL result<void> node_core::force_leave(node_id const& id, time_point now, gossip::outbox& out) {
    return handle(input::force_leave, now, out, arguments(id), [&] { return engine().force_leave(id, now, out); });
}

PEERKIT_DECL result<void> node_core::prune(node_id const& id, time_point now, gossip::outbox& out) {
    return handle(input::prune, now, out, arguments(id), [&] { return engine().prune(id, now, out); });
}

PEERKIT_DECL result<void> node_core::measure(node_id const& id, time_point now, gossip::outbox& out) {
    return handle(input::measure, now, out, arguments(id), [&] { return engine().measure(id, now, out); });
}

PEERKIT_DECL bool node_core::is_refused(known_candidate const& entry) const noexcept {
    if (!engine().guarded()) return false;
    return entry.id ? !engine().admitted(entry.id) : entry.member != short_id{} && engine().refuses(entry.member);
}

PEERKIT_DECL void node_core::on_access_changed(time_point now) noexcept {
    book_.for_each([&](known_candidate& entry) {
        if (book_.due(entry) == never && entry.sought() && !is_refused(entry)) book_.set_due(entry, now);
    });
    decider_.hurry(now);
}

PEERKIT_DECL result<std::uint64_t> node_core::broadcast(std::string_view topic, byte_view payload, time_point now) {
    return record(input::broadcast, now, nullptr, arguments(topic, payload),
                  [&] { return engine().broadcast(topic, payload, now); });
}

PEERKIT_DECL result<void> node_core::send_message(node_id const& to, std::string_view topic, byte_view payload,
                                                  gossip::outbox& out) {
    return record(input::send_message, last_input_time(), &out, arguments(to, topic, payload),
                  [&] { return engine().send_message(to, topic, payload, out); });
}

PEERKIT_DECL result<gossip::request_id> node_core::send_reliably(node_id const& to, std::string_view topic,
                                                                 byte_view payload, duration timeout, time_point now,
                                                                 gossip::outbox& out) {
    return record(input::send_reliably, now, &out, arguments(to, topic, payload, timeout),
                  [&] { return engine().send_reliably(to, topic, payload, timeout, now, out); });
}

PEERKIT_DECL result<gossip::request_id> node_core::request(node_id const& to, std::string_view topic, byte_view payload,
                                                           duration timeout, time_point now, gossip::outbox& out) {
    return record(input::request, now, &out, arguments(to, topic, payload, timeout),
                  [&] { return engine().request(to, topic, payload, timeout, now, out); });
}

PEERKIT_DECL result<gossip::request_id> node_core::bulk_request(node_id const& to, std::string_view topic,
                                                                byte_view payload, duration timeout, time_point now,
                                                                gossip::outbox& out) {
    return record(input::bulk_request, now, &out, arguments(to, topic, payload, timeout),
                  [&] { return engine().bulk_request(to, topic, payload, timeout, now, out); });
}

PEERKIT_DECL void node_core::cancel_request(gossip::request_id id, gossip::outbox& out) {
    record(input::cancel_request, last_input_time(), &out, arguments(id), [&] { engine().cancel_request(id, out); });
}

PEERKIT_DECL result<void> node_core::respond(gossip::request_id to, byte_view payload, time_point now,
                                             gossip::outbox& out) {
    return record(input::respond, now, &out, arguments(to, payload),
                  [&] { return engine().respond(to, payload, now, out); });
}

PEERKIT_DECL result<void> node_core::defer_confirmation(gossip::request_id id, time_point now) {
    return record(input::defer_confirmation, now, nullptr, arguments(id),
                  [&] { return engine().defer_confirmation(id, now); });
}

PEERKIT_DECL result<void> node_core::decline(gossip::request_id id, time_point now, gossip::outbox& out) {
    return record(input::decline, now, &out, arguments(id), [&] { return engine().decline(id, now, out); });
}

PEERKIT_DECL result<void> node_core::report_failure(gossip::request_id id, time_point now, gossip::outbox& out) {
    return record(input::report_failure, now, &out, arguments(id),
                  [&] { return engine().report_failure(id, now, out); });
}

PEERKIT_DECL result<void> node_core::put(std::string_view key, byte_view value, time_point now) {
    return record(input::put, now, nullptr, arguments(key, value), [&] { return engine().put(key, value, now); });
}

PEERKIT_DECL result<void> node_core::erase(std::string_view key, time_point now) {
    return record(input::erase, now, nullptr, arguments(key), [&] { return engine().erase(key, now); });
}

PEERKIT_DECL std::optional<wire::entry_view> node_core::get(node_id const& owner, std::string_view key) const noexcept {
    return engine().get(owner, key);
}

PEERKIT_DECL void node_core::contact(ip_endpoint const& where, time_point now, gossip::outbox& out) {
    record(input::contact, now, &out, arguments(where), [&] {
        discovery::candidate manual;
        manual.addresses = {where};
        manual.source = discovery::provenance::host;
        known_candidate* const entry = book_.keep(manual, gate_, now);
        // If the book is full, `entry` is null and the address is still dialled once.
        if (!is_active() || gate_.why_not(manual, where)) return;
        if (startup_.store_awaited()) return; // startup will contact it with the others
        if (entry != nullptr) {
            book_.called(*entry, where, now);
            book_.set_due(*entry, now + schedule_.retry_first);
        }
        decider_.hurry(now + schedule_.retry_first);
        dial(where, true, now, out);
    });
}

PEERKIT_DECL std::vector<remembered_peer> const& node_core::recollect(time_point now, std::int64_t clock_ms) {
    record(input::recollect, now, nullptr, arguments(clock_ms),
           [&] { remembered_.refresh(engine(), book_, now, clock_ms); });
    return remembered_.peers();
}

PEERKIT_DECL std::optional<gossip::member_view> node_core::find(node_id const& id) const noexcept {
    return engine().find(id);
}

PEERKIT_DECL std::optional<gossip::member_view> node_core::find(short_id key) const noexcept {
    return engine().find(key);
}

PEERKIT_DECL std::optional<gossip::explanation> node_core::explain(node_id const& id, time_point now) const {
    return engine().explain(id, now);
}

PEERKIT_DECL time_point node_core::last_trouble() const noexcept {
    return std::max({failures_.last_report(), engine().other_networks().last_report(), engine().last_cut_off()});
}

PEERKIT_DECL std::uint64_t node_core::candidates_dropped() const noexcept {
    return book_.dropped(drop_reason::no_room) + book_.dropped(drop_reason::evicted);
}

PEERKIT_DECL int node_core::check_invariants() const noexcept {
    if (int const code = engine().check_invariants(); code != 0) return code;
    if (int const code = book_.check_invariants(); code != 0) return code;
    bool const within = reverse_lookups_.waiting() <= host_name_queue::most_waiting &&
                        reverse_lookups_.under_way() <= host_name_queue::most_under_way;
    return within ? 0 : 51;
}

PEERKIT_DECL node_core::address_list node_core::addresses_of(gossip::member_view const& member) noexcept {
    address_list addresses;
    wire::record_view const record = member.record();
    for (typed_address const& announced : record.addresses()) {
        static_cast<void>(
            addresses.push_back({announced.address, announced.port != 0 ? announced.port : record.gossip_port()}));
    }
    return addresses;
}

PEERKIT_DECL candidate_standing node_core::standing_of(known_candidate& entry, time_point now) const noexcept {
    bool const sought = entry.sought();
    auto const expected = entry.id ? engine().find(entry.id) : sought ? std::nullopt : engine().find(entry.member);
    if (expected && !expected->is_self()) {
        if (expected->reachable()) return candidate_standing::member;
        // The engine itself tries to reconnect to the dead members that it remembers.
        if (!sought && !expected->record().left()) return candidate_standing::others_call;
    }
    // Otherwise, look for any live member at these addresses, starting with the one found there last.
    auto const last_found = engine().find(entry.member);
    bool const answered = entry.last.what == call_result::answered && entry.last.by == entry.member &&
                          now - entry.last.when < response_ttl;
    if (last_found && last_found->reachable() && !last_found->is_self()) {
        if (answered) return candidate_standing::member;
        for (ip_endpoint const& where : addresses_of(*last_found)) {
            if (entry.has(where)) return candidate_standing::member;
        }
    }
    bool found = false;
    engine().for_each_member([&](gossip::member_view const& member) {
        if (found || member.is_self() || !member.reachable() || !entry.has(member.record().first_endpoint())) return;
        found = true;
        entry.member = member.short_id();
    });
    return found ? candidate_standing::member : candidate_standing::stranger;
}

PEERKIT_DECL std::optional<gossip::member_view> node_core::member_of(known_candidate const& entry) const noexcept {
    auto member = engine().find(entry.member);
    if (member && (member->is_self() || !member->reachable())) member.reset();
    return member;
}

PEERKIT_DECL bool node_core::is_announced(ip_endpoint const& where) const noexcept {
    return book_.any_at(where, [&](known_candidate const& entry) {
        auto const member = member_of(entry);
        return member && addresses_of(*member).contains(where);
    });
}

PEERKIT_DECL bool node_core::contact_unannounced(known_candidate const& entry, time_point now, gossip::outbox& out) {
    bool has_dialled = false;
    for (known_place const& known : entry.places) {
        bool const is_listed = !known.named.empty() || known.kept.contains(discovery::provenance::host);
        bool const has_just_answered = entry.last.what == call_result::answered && entry.last.where == known.where &&
                                       now - entry.last.when < response_ttl;
        if (!is_listed || has_just_answered || is_announced(known.where) || gate_.is_own(known.where)) continue;
        dial(known.where, false, now, out);
        has_dialled = true;
    }
    return has_dialled;
}

PEERKIT_DECL discovery::candidate_status node_core::status_of(discovery::candidate const& found) const noexcept {
    using enum discovery::candidate_status;
    auto const expected = found.id ? engine().find(found.id) : std::nullopt;
    if (expected && !expected->is_self() && expected->reachable()) return member;
    auto status = dropped;
    for (ip_endpoint const& where : found.addresses) {
        if (gate_.why_unusable(found, where)) continue;
        // A member behind NAT answers at an address that it does not announce.
        auto const has_answered = [&](known_candidate const& entry) {
            return entry.proven_place != known_candidate::no_place && entry.places[entry.proven_place].where == where &&
                   member_of(entry);
        };
        if (is_announced(where) || book_.any_at(where, has_answered)) return member;
        status = unconfirmed;
    }
    return status;
}

PEERKIT_DECL discovery_report node_core::explain_discovery(time_point now) const {
    discovery_report report{.alone = engine().alive_count() < 2, .port = engine().self().gossip_port};
    book_.for_each([&](known_candidate const& entry) {
        std::string const source =
            entry.strategy.empty() ? entry.sources.to_string() : std::string{entry.strategy.view()};
        for (known_place const& known : entry.places) {
            candidate_report row{.name = entry.name, .source = source, .address = known.where};
            row.last = known.last;
            row.why = known.why && is_closed_by_peer(*known.why) ? gossip::contact_error::closed_unanswered : known.why;
            auto const* const hint = engine().other_networks().find(known.where, now);
            if (gate_.is_own(known.where)) {
                row.dropped = drop_reason::own_address;
            } else if (is_announced(known.where)) {
                row.last = call_result::answered;
            } else if (is_refused(entry) || hint != nullptr) {
                row.last = call_result::refused;
                row.why = hint != nullptr ? *hint->why : error{gossip::gossip_error::not_admitted};
            }
            report.candidates.push_back(std::move(row));
        }
    });
    for (dropped_address const& address : book_.last_dropped()) {
        if (book_.find(address.where) != nullptr) continue; // still in the book, and reported above
        report.candidates.push_back({.name = std::string{address.name.view()},
                                     .source = std::string{address.strategy.view()},
                                     .address = address.where,
                                     .dropped = address.why});
    }
    return report;
}

PEERKIT_DECL void node_core::contact_candidates(time_point now, gossip::outbox& out) {
    advance_startup(now, out);
    if (!may_contact() || decider_.next() > now) return;
    bool const alone = !engine().joined();
    auto const standing = [&](known_candidate& entry) { return standing_of(entry, now); };
    discovery::candidate guess; // represents the addresses that `fallback_order` guesses
    guess.source = discovery::provenance::stored;
    auto const try_address = [&](ip_endpoint const& where) {
        known_candidate* const entry = book_.find(where);
        if (gate_.is_own(where) || (entry == nullptr && gate_.why_not(guess, where))) return;
        if (entry != nullptr && is_refused(*entry)) return book_.set_due(*entry, never);
        // A TCP join exchanges the full state, so only a node that is alone starts any, and only a few at a time.
        dial(where, alone && joins_in_flight_ < schedule_.parallel_joins && !engine().is_joining(where), now, out);
    };
    bool const announcing = startup_.step() == start_step::announcing;
    if (alone || announcing)
        decider_.call_all(book_, alone, now, rng_, standing, try_address);
    else
        decider_.call_some(book_, now, rng_, standing, try_address,
                           [&](known_candidate const& entry) { return contact_unannounced(entry, now, out); });
    if (announcing) finish_announcing(now, out);
}

PEERKIT_DECL void node_core::advance_startup(time_point now, gossip::outbox& out) {
    if (!is_active()) return;
    if (engine().joined()) startup_.joined();
    while (auto const step = startup_.next(now)) {
        if (*step == start_step::recalling) load_remembered_peers(now, out);
        if (*step == start_step::listening) {
            out.listen();
            std::optional<error> timeout;
            if (!startup_.has_discovered()) timeout = error{discovery::discovery_error::timed_out, 0, "discovery"};
            notify(gossip::event_kind::listening, 0, timeout, out);
        }
        if (*step == start_step::announcing) decider_.hurry(now);
    }
}

PEERKIT_DECL void node_core::load_remembered_peers(time_point now, gossip::outbox& out) {
    std::uint32_t loaded = 0;
    for (remembered_peer const& peer : remembered_.peers()) {
        auto const record = wire::record_view::parse(peer.record);
        if (!record || record->revoked() || record->id() == engine().id() || !engine().admitted(record->id())) continue;
        discovery::candidate stored;
        stored.id = record->id();
        stored.name = stored.name.cut(record->name());
        stored.source = discovery::provenance::stored;
        if (peer.last_endpoint) static_cast<void>(stored.addresses.push_back(peer.last_endpoint));
        for (std::size_t i = 0; i < record->address_count(); ++i) {
            ip_endpoint const where = record->gossip_endpoint(i);
            if (!stored.addresses.contains(where)) static_cast<void>(stored.addresses.push_back(where));
        }
        if (book_.recall(stored, fallback_order::services_of(*record), gate_, now) != nullptr) ++loaded;
    }
    if (!remembered_.peers().empty()) notify(gossip::event_kind::peers_recalled, loaded, std::nullopt, out);
}

PEERKIT_DECL void node_core::finish_announcing(time_point now, gossip::outbox& out) {
    std::uint32_t called = 0;
    bool waiting = false;
    book_.for_each([&](known_candidate const& entry) {
        if (entry.last.what != call_result::untried)
            ++called;
        else if (book_.due(entry) <= now)
            waiting = true;
    });
    if (waiting) return;
    startup_.announced();
    notify(gossip::event_kind::announced, called, std::nullopt, out);
}

PEERKIT_DECL void node_core::notify(gossip::event_kind kind, std::size_t count, std::optional<error> why,
                                    gossip::outbox& out) const {
    out.notify({.kind = kind,
                .why = gossip::cause::scheduled,
                .subject = id(),
                .what = why,
                .count = static_cast<std::uint32_t>(count)});
}

PEERKIT_DECL void node_core::dial(ip_endpoint const& where, bool over_tcp, time_point now, gossip::outbox& out) {
    responses_expected_until_ = now + response_timeout;
    if (over_tcp && engine().join(where, now, out)) ++joins_in_flight_;
    engine().hello(where, now, out); // UDP may get through where TCP is blocked
}

PEERKIT_DECL void node_core::process_events(std::size_t first_event, time_point now, gossip::outbox& out) {
    for (std::size_t i = first_event, end = out.events().size(); i < end; ++i) {
        gossip::event const event = out.events()[i]; // copied, because handling it may append more
        switch (event.kind) {
        case gossip::event_kind::member_up:
            add_member_as_candidate(event, true, now, out);
            rtt_probes_left_ += 2; // one ping may get lost
            next_rtt_probe_ = std::min(next_rtt_probe_, now + std::chrono::seconds{1});
            break;
        case gossip::event_kind::member_updated: add_member_as_candidate(event, false, now, out); break;
        case gossip::event_kind::member_left: book_.said_goodbye(event.subject); [[fallthrough]];
        case gossip::event_kind::member_dead:
            if (book_.expect_return(event.subject, now + schedule_.retry_first))
                decider_.hurry(now + schedule_.retry_first);
            break;
        case gossip::event_kind::member_removed:
            if (event.why == gossip::cause::not_admitted || event.why == gossip::cause::requested) {
                book_.said_goodbye(event.subject);
                break;
            }
            book_.forgotten(event.subject, now);
            decider_.hurry(now);
            break;
        case gossip::event_kind::joined:
            (void)book_.answered(event.where, event.by, now);
            failures_.erase(event.where);
            if (joins_in_flight_ != 0) --joins_in_flight_;
            break;
        case gossip::event_kind::join_failed:
            on_join_failed(event.where, *event.what, now);
            if (joins_in_flight_ != 0) --joins_in_flight_;
            break;
        case gossip::event_kind::conflict:
            if (event.subject == engine().id() && event.where)
                failures_.add(event.where, gossip::contact_error::identity_in_use, now);
            break;
        case gossip::event_kind::unreachable_address:
            failures_.add(event.where, gossip::contact_error::unreachable_address, now);
            break;
        case gossip::event_kind::datagrams_blocked:
            failures_.add(*event.what == gossip::contact_error::no_datagrams ? engine().find(engine().id())->endpoint()
                                                                             : event.where,
                          *event.what, now);
            break;
        default: break;
        }
    }
}

PEERKIT_DECL bool node_core::is_closed_by_peer(error const& why) noexcept {
    return why == gossip::gossip_error::stream_refused || why == gossip::contact_error::closed_unanswered;
}

PEERKIT_DECL void node_core::on_join_failed(ip_endpoint const& where, error why, time_point now) {
    // Reaching ourselves is not a failure to report: a floating IP or load balancer may lead elsewhere next time.
    if (why == gossip::contact_error::is_this_node) return book_.refused(where, why, now);
    auto const* const hint = engine().other_networks().find(where, now);
    book_.refused(where, hint != nullptr && is_closed_by_peer(why) ? *hint->why : why, now);
    if (engine().rival().proven() && engine().rival().where() == where) return; // reported as a duplicate id
    known_candidate const* const entry = book_.find(where);
    // Log a transient error only on its fourth occurrence, because peers that start a moment later refuse at first.
    if (entry != nullptr && names_members(entry->sources)) failures_.add(where, why, now, is_lasting(why) ? 1 : 4);
}

PEERKIT_DECL void node_core::add_member_as_candidate(gossip::event const& event, bool is_new_member, time_point now,
                                                     gossip::outbox& out) {
    auto const member = engine().find(event.subject);
    if (!member || (!is_new_member && book_.find(event.subject) == nullptr)) return;
    address_list const addresses = addresses_of(*member);
    for (ip_endpoint const& endpoint : addresses) failures_.erase(endpoint);
    auto const from =
        event.why == gossip::cause::contacted ? discovery::provenance::inbound : discovery::provenance::gossip;
    auto const learnt = book_.learn(event.subject, addresses.span(), from, gate_, now);
    if (learnt.entry == nullptr) return;
    if (learnt.entry->sought()) learnt.entry->services = fallback_order::services_of(member->record());
    if (!learnt.is_new) return;
    if (schedule_.find_names) (void)reverse_lookups_.add(learnt.entry->places.front().where.address, now);
    gossip::event found = event;
    found.kind = gossip::event_kind::peer_found;
    out.notify(found);
}

PEERKIT_DECL void node_core::measure_round_trips(time_point now, gossip::outbox& out) {
    constexpr std::size_t small_cluster = 65, max_per_second = 8;
    next_rtt_probe_ = never;
    if (engine().alive_count() > small_cluster) rtt_probes_left_ = 0;
    if (rtt_probes_left_ == 0) return;
    std::size_t const limit = std::min(max_per_second, rtt_probes_left_);
    std::size_t pings = 0;
    engine().for_each_member([&](gossip::member_view const& member) {
        bool const wanted =
            !member.is_self() && member.state() == membership::member_state::alive && !member.round_trip();
        if (wanted && pings < limit && engine().measure(member.id(), now, out)) ++pings;
    });
    rtt_probes_left_ = pings == 0 ? 0 : rtt_probes_left_ - pings;
    if (rtt_probes_left_ != 0) next_rtt_probe_ = now + std::chrono::seconds{1};
}

PEERKIT_DECL void node_core::after_input(std::size_t first_event, time_point now, gossip::outbox& out) {
    if (first_event != out.events().size()) process_events(first_event, now, out);
    if (rule_ != nullptr && rule_->take_changed()) engine().reconsider_addresses();
    if (!is_active()) return;
    advance_startup(now, out);
    bool const joined = engine().joined();
    // The node has just become isolated: rediscover now, and retry every candidate without backoff.
    if (was_joined_ && !joined) {
        discovery_clock_.hurry(now);
        decider_.on_isolated(book_, now);
        joins_in_flight_ = 0;
    }
    if (joined && !was_joined_) discovery_clock_.reset();
    was_joined_ = joined;
    while (auto const address = reverse_lookups_.ask(now)) out.resolve_address(*address);
    if (next_rtt_probe_ <= now) measure_round_trips(now, out);
    if (!discovery_clock_.begin(now)) return;
    out.notify({gossip::event_kind::discovery_started, joined ? gossip::cause::scheduled : gossip::cause::alone, id()});
    out.run_discovery();
}

} // namespace node
PEERKIT_END_NAMESPACE

#endif
