// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of node/node_core.hpp: records each input, and forwards it to the engine or the joiner.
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

PEERKIT_DECL node_core::node_core(std::unique_ptr<gossip::detail::policy_calls> policies, options config)
    : recorder_{begin_recording(config, *policies)}, joiner_{config, policies->draw()},
      engine_{std::move(policies),
              {config.network, std::move(config.self), config.tunables, config.incarnation, std::move(config.subnets),
               config.advertise_observed, config.shared, config.names, joiner_.member_rule(), recorder_,
               config.relay_limits}} {
    if (recorder_ != nullptr) recorder_->made();
}

PEERKIT_DECL node_core::~node_core() = default;

PEERKIT_DECL gossip::flight_recorder* node_core::begin_recording(options& config,
                                                                 gossip::detail::policy_calls& policies) {
    // The structured binding stops compiling when an option is added, so that none goes unrecorded.
    auto const& [network, self, tunables, discovery, incarnation, subnets, observed, shared, own, rule, names,
                 remembered, most_remembered, has_store, recorder, relay_limits] = config;
    static_cast<void>(shared); // does not affect behaviour
    if (recorder == nullptr) return nullptr;
    recorder->renew();
    value_writer to{recorder->birth()};
    to.put(policies.traits().suite, policies.id(), network, incarnation, names, observed, static_cast<bool>(rule),
           has_store);
    to.put(std::uint64_t{most_remembered}, remembered, self, subnets, own);
    to.numbers(tunables);
    to.numbers(discovery);
    to.put(wire::spoken_versions.highest, discovery.search_ports);
    to.put(relay_limits.bytes_per_second, relay_limits.streams, tunables.max_connections);
    to.put(tunables.max_flap_penalty, tunables.max_load_factor);
    policies.record_to(recorder);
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

PEERKIT_DECL result<void> node_core::start(time_point now, gossip::outbox& out) {
    duration const since_epoch = now.time_since_epoch();
    return record(input::start, now, &out, arguments(since_epoch), [&] {
        std::size_t const first_event = out.events().size();
        auto const started = joiner_.start({engine_, now, out});
        if (started) after_input(first_event, now, out);
        return started;
    });
}

PEERKIT_DECL void node_core::on_datagram(byte_span bytes, ip_endpoint const& from, time_point now,
                                         gossip::outbox& out) {
    handle(input::datagram, now, out, arguments(from, bytes), [&] {
        short_id const sender = engine_.on_datagram(bytes, from, now, out);
        if (sender != short_id{}) joiner_.on_datagram(sender, from, now);
    });
}

PEERKIT_DECL void node_core::on_unreachable(ip_endpoint const& where, time_point now, gossip::outbox& out) {
    handle(input::unreachable, now, out, arguments(where), [&] { engine_.on_unreachable(where, now, out); });
}

PEERKIT_DECL result<gossip::stream_id> node_core::on_stream_accepted(ip_endpoint const& from, time_point now,
                                                                     gossip::outbox& out) {
    return record(input::stream_accepted, now, &out, arguments(from),
                  [&] { return engine_.on_stream_accepted(from, now, out); });
}

PEERKIT_DECL void node_core::on_stream_opened(gossip::stream_id stream, time_point now, gossip::outbox& out) {
    handle(input::stream_opened, now, out, arguments(stream), [&] { engine_.on_stream_opened(stream, now, out); });
}

PEERKIT_DECL void node_core::on_stream_frame(gossip::stream_id stream, byte_span frame, time_point now,
                                             gossip::outbox& out) {
    handle(input::stream_frame, now, out, arguments(stream, frame),
           [&] { engine_.on_stream_frame(stream, frame, now, out); });
}

PEERKIT_DECL void node_core::on_stream_closed(gossip::stream_id stream, std::optional<error> why, time_point now,
                                              gossip::outbox& out) {
    handle(input::stream_closed, now, out, arguments(stream, why),
           [&] { engine_.on_stream_closed(stream, why, now, out); });
}

PEERKIT_DECL void node_core::on_tick(time_point now, gossip::outbox& out) {
    handle(input::tick, now, out, arguments(), [&] {
        engine_.on_tick(now, out);
        joiner_.dial_due_candidates({engine_, now, out});
    });
}

PEERKIT_DECL time_point node_core::next_deadline() const noexcept {
    time_point const at = engine_.next_deadline();
    if (!engine_.running() || engine_.leaving()) return at;
    return std::min({at, joiner_.next_deadline(), next_rtt_probe_});
}

PEERKIT_DECL void node_core::on_candidates(std::span<discovery::candidate const> found, time_point now,
                                           gossip::outbox& out) {
    handle(input::candidates, now, out, arguments(found), [&] { joiner_.on_seeds({engine_, now, out}, found); });
}

PEERKIT_DECL void node_core::on_discovery_failed(error why, time_point now, gossip::outbox& out) {
    handle(input::discovery_failed, now, out, arguments(why),
           [&] { joiner_.on_discovery_failed({engine_, now, out}, why); });
}

PEERKIT_DECL void node_core::on_kept(time_point now, gossip::outbox& out) {
    handle(input::kept, now, out, arguments(), [&] { joiner_.on_stored({engine_, now, out}); });
}

PEERKIT_DECL void node_core::on_discovery_hint(time_point now, gossip::outbox& out) {
    handle(input::discovery_hint, now, out, arguments(), [&] { joiner_.on_discovery_hint(now); });
}

PEERKIT_DECL void node_core::on_host_name(ip_address const& of, result<std::string_view> name, time_point now,
                                          gossip::outbox& out) {
    record(input::host_name, now, &out, arguments(of, name), [&] {
        if (joiner_.on_host_name({engine_, now, out}, of, name)) after_input(out.events().size(), now, out);
    });
}

PEERKIT_DECL result<void> node_core::update(description changed, time_point now, gossip::outbox& out) {
    return record(input::update, now, &out, arguments(changed), [&] {
        auto const done = engine_.update(std::move(changed), now, out);
        if (done) joiner_.on_announced(engine_);
        return done;
    });
}

PEERKIT_DECL result<void> node_core::introduce(byte_view record, time_point now, gossip::outbox& out) {
    return handle(input::introduce, now, out, arguments(record), [&] { return engine_.introduce(record, now, out); });
}

PEERKIT_DECL void node_core::moved(std::vector<ip_prefix> subnets, std::vector<ip_address> own) {
    record(input::moved, last_input_time(), nullptr, arguments(subnets, own), [&] {
        engine_.set_subnets(std::move(subnets));
        joiner_.on_moved(std::move(own));
    });
}

PEERKIT_DECL void node_core::drain(time_point now, gossip::outbox& out) {
    record(input::drain, now, &out, arguments(), [&] { engine_.drain(now, out); });
}

PEERKIT_DECL void node_core::leave(time_point now, gossip::outbox& out) {
    record(input::leave, now, &out, arguments(), [&] { engine_.leave(now, out); });
}

PEERKIT_DECL void node_core::set_access(gossip::access_lists lists, time_point now, gossip::outbox& out) {
    handle(input::set_access, now, out, arguments(lists), [&] {
        engine_.set_access(std::move(lists), now, out);
        joiner_.on_access_changed(engine_, now);
    });
}

PEERKIT_DECL void node_core::recheck_access(time_point now, gossip::outbox& out) {
    handle(input::recheck_access, now, out, arguments(), [&] {
        engine_.recheck_access(now, out);
        joiner_.on_access_changed(engine_, now);
    });
}

PEERKIT_DECL result<void> node_core::ban(node_id const& id, time_point now, gossip::outbox& out) {
    return handle(input::ban, now, out, arguments(id), [&] { return engine_.ban(id, now, out); });
}

PEERKIT_DECL result<void> node_core::unban(node_id const& id, time_point now, gossip::outbox& out) {
    return handle(input::unban, now, out, arguments(id), [&] {
        auto const done = engine_.unban(id, now, out);
        if (done) joiner_.on_access_changed(engine_, now);
        return done;
    });
}

PEERKIT_DECL void node_core::compare_with(node_id const& id, time_point now, gossip::outbox& out) {
    handle(input::compare_with, now, out, arguments(id), [&] { engine_.compare_with(id, now, out); });
}

PEERKIT_DECL result<void> node_core::force_leave(node_id const& id, time_point now, gossip::outbox& out) {
    return handle(input::force_leave, now, out, arguments(id), [&] { return engine_.force_leave(id, now, out); });
}

PEERKIT_DECL result<void> node_core::prune(node_id const& id, time_point now, gossip::outbox& out) {
    return handle(input::prune, now, out, arguments(id), [&] { return engine_.prune(id, now, out); });
}

PEERKIT_DECL result<void> node_core::measure(node_id const& id, time_point now, gossip::outbox& out) {
    return handle(input::measure, now, out, arguments(id), [&] { return engine_.measure(id, now, out); });
}

PEERKIT_DECL result<std::uint64_t> node_core::broadcast(std::string_view topic, byte_view payload, time_point now) {
    return record(input::broadcast, now, nullptr, arguments(topic, payload),
                  [&] { return engine_.broadcast(topic, payload, now); });
}

PEERKIT_DECL result<void> node_core::send_message(node_id const& to, std::string_view topic, byte_view payload,
                                                  gossip::outbox& out) {
    return record(input::send_message, last_input_time(), &out, arguments(to, topic, payload),
                  [&] { return engine_.send_message(to, topic, payload, out); });
}

PEERKIT_DECL result<gossip::request_id> node_core::send_reliably(node_id const& to, std::string_view topic,
                                                                 byte_view payload, duration timeout, time_point now,
                                                                 gossip::outbox& out) {
    return record(input::send_reliably, now, &out, arguments(to, topic, payload, timeout),
                  [&] { return engine_.send_reliably(to, topic, payload, timeout, now, out); });
}

PEERKIT_DECL result<gossip::request_id> node_core::request(node_id const& to, std::string_view topic, byte_view payload,
                                                           duration timeout, time_point now, gossip::outbox& out) {
    return record(input::request, now, &out, arguments(to, topic, payload, timeout),
                  [&] { return engine_.request(to, topic, payload, timeout, now, out); });
}

PEERKIT_DECL result<gossip::request_id> node_core::bulk_request(node_id const& to, std::string_view topic,
                                                                byte_view payload, duration timeout, time_point now,
                                                                gossip::outbox& out) {
    return record(input::bulk_request, now, &out, arguments(to, topic, payload, timeout),
                  [&] { return engine_.bulk_request(to, topic, payload, timeout, now, out); });
}

PEERKIT_DECL void node_core::cancel_request(gossip::request_id id, gossip::outbox& out) {
    record(input::cancel_request, last_input_time(), &out, arguments(id), [&] { engine_.cancel_request(id, out); });
}

PEERKIT_DECL result<void> node_core::respond(gossip::request_id to, byte_view payload, time_point now,
                                             gossip::outbox& out) {
    return record(input::respond, now, &out, arguments(to, payload),
                  [&] { return engine_.respond(to, payload, now, out); });
}

PEERKIT_DECL result<void> node_core::defer_confirmation(gossip::request_id id, time_point now) {
    return record(input::defer_confirmation, now, nullptr, arguments(id),
                  [&] { return engine_.defer_confirmation(id, now); });
}

PEERKIT_DECL result<void> node_core::decline(gossip::request_id id, time_point now, gossip::outbox& out) {
    return record(input::decline, now, &out, arguments(id), [&] { return engine_.decline(id, now, out); });
}

PEERKIT_DECL result<void> node_core::report_failure(gossip::request_id id, time_point now, gossip::outbox& out) {
    return record(input::report_failure, now, &out, arguments(id),
                  [&] { return engine_.report_failure(id, now, out); });
}

PEERKIT_DECL result<void> node_core::put(std::string_view key, byte_view value, time_point now) {
    return record(input::put, now, nullptr, arguments(key, value), [&] { return engine_.put(key, value, now); });
}

PEERKIT_DECL result<void> node_core::put_for_session(std::string_view key, byte_view value, time_point now) {
    return record(input::put_for_session, now, nullptr, arguments(key, value),
                  [&] { return engine_.put_for_session(key, value, now); });
}

PEERKIT_DECL result<void> node_core::erase(std::string_view key, time_point now) {
    return record(input::erase, now, nullptr, arguments(key), [&] { return engine_.erase(key, now); });
}

PEERKIT_DECL std::optional<wire::entry_view> node_core::get(node_id const& owner, std::string_view key) const noexcept {
    return engine_.get(owner, key);
}

PEERKIT_DECL void node_core::contact(ip_endpoint const& where, time_point now, gossip::outbox& out) {
    record(input::contact, now, &out, arguments(where), [&] { joiner_.add_seed({engine_, now, out}, where); });
}

PEERKIT_DECL std::vector<remembered_peer> const& node_core::recollect(time_point now, std::int64_t clock_ms) {
    record(input::recollect, now, nullptr, arguments(clock_ms),
           [&] { joiner_.refresh_saved_peers(engine_, now, clock_ms); });
    return joiner_.saved_peers().peers();
}

PEERKIT_DECL std::optional<gossip::member_view> node_core::find(node_id const& id) const noexcept {
    return engine_.find(id);
}

PEERKIT_DECL std::optional<gossip::member_view> node_core::find(short_id key) const noexcept {
    return engine_.find(key);
}

PEERKIT_DECL std::optional<gossip::explanation> node_core::explain(node_id const& id, time_point now) const {
    return engine_.explain(id, now);
}

PEERKIT_DECL time_point node_core::last_trouble() const noexcept {
    return std::max(joiner_.last_failure_report(), engine_.last_problem());
}

PEERKIT_DECL std::uint64_t node_core::candidates_dropped() const noexcept {
    return candidates().dropped(drop_reason::no_room) + candidates().dropped(drop_reason::evicted);
}

PEERKIT_DECL int node_core::check_invariants() const noexcept {
    int const code = engine_.check_invariants();
    return code != 0 ? code : joiner_.check_invariants();
}

PEERKIT_DECL void node_core::measure_round_trips(time_point now, gossip::outbox& out) {
    constexpr std::size_t small_cluster = 65, max_per_second = 8;
    next_rtt_probe_ = never;
    if (engine_.alive_count() > small_cluster) rtt_probes_left_ = 0;
    if (rtt_probes_left_ == 0) return;
    std::size_t const limit = std::min(max_per_second, rtt_probes_left_);
    std::size_t pings = 0;
    engine_.for_each_member([&](gossip::member_view const& member) {
        bool const wanted =
            !member.is_self() && member.state() == membership::member_state::alive && !member.round_trip();
        if (wanted && pings < limit && engine_.measure(member.id(), now, out)) ++pings;
    });
    rtt_probes_left_ = pings == 0 ? 0 : rtt_probes_left_ - pings;
    if (rtt_probes_left_ != 0) next_rtt_probe_ = now + std::chrono::seconds{1};
}

PEERKIT_DECL void node_core::after_input(std::size_t first_event, time_point now, gossip::outbox& out) {
    for (gossip::event const& event : out.events().subspan(first_event)) {
        if (event.kind != gossip::event_kind::member_up) continue;
        rtt_probes_left_ += 2; // one ping may get lost
        next_rtt_probe_ = std::min(next_rtt_probe_, now + std::chrono::seconds{1});
    }
    if (!joiner_.after_input({engine_, now, out}, first_event)) return;
    if (next_rtt_probe_ <= now) measure_round_trips(now, out);
    joiner_.start_due_discovery({engine_, now, out});
}

} // namespace node
PEERKIT_END_NAMESPACE

#endif
