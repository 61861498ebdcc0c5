// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of applications.hpp.
#include <peerkit/sim/scenarios.hpp>

#include "../applications.hpp"

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

#include "clients.hpp"

namespace scenario {

using namespace sweep::messaging;

/// The receiving side of one run.
class applications::handlers {
public:
    handlers(applications& owner, net::node_base& node, node_index machine)
        : owner_{owner}, node_{node}, machine_{machine} {
        owner.ids_[current_run(owner.cluster_, machine)] = node.id();
        owner.machines_[node.id().short_id()] = machine;
        node.on_topic("fast", [this](gossip::incoming const& message) {
            return respond(begin(message.what, message.text()), message.what);
        });
        node.on_topic("slow", [this](net::message message) { return respond_later(std::move(message)); });
        node.on_topic("all", [this](gossip::incoming const& message) { owner_.on_broadcast(machine_, message); });
        node.on_event([this](gossip::event const& event) { owner_.on_event(machine_, event); });
    }

private:
    std::size_t begin(gossip::delivery const& delivery, std::string_view payload) {
        // The node would swallow an exception, so an unknown serial number is charged to the latest call.
        std::size_t const serial = std::min(tests::serial_of(payload), owner_.history_.calls.size() - 1);
        tests::recorded_call& call = owner_.history_.calls.at(serial);
        ++call.handler_runs;
        if (machine_ != call.to || delivery.from != owner_.ids_[call.from] ||
            payload != tests::payload_of(serial, call.shape.size))
            call.arrived_changed = true;
        return serial;
    }
    peerkit::result<std::string> respond(std::size_t serial, gossip::delivery const& delivery) {
        tests::recorded_call& call = owner_.history_.calls[serial];
        call.handler_ended = owner_.cluster_.elapsed();
        if (call.shape.end == tests::handler_end::fails) return peerkit::fail(peerkit::core_error::not_found);
        if (call.shape.end == tests::handler_end::declines) (void)node_.decline(delivery.awaited()); // may have expired
        return tests::payload_of(serial, call.shape.kind == tests::call_kind::request ? call.shape.answer_size : 0);
    }
    asio::awaitable<peerkit::result<std::string>> respond_later(net::message message) {
        std::size_t const serial = begin(message.what, message.text());
        net::node_timer work{node_.executor(), owner_.history_.calls[serial].shape.work};
        co_await work.async_wait(asio::use_awaitable);
        co_return respond(serial, message.what);
    }

    applications& owner_;
    net::node_base& node_;
    node_index machine_;
};

applications::applications(sim::cluster& cluster, sim::app_options const& options) : cluster_{cluster} {
    auto const start = [this](net::node_base& node, node_index machine) {
        return std::make_unique<handlers>(*this, node, machine);
    };
    cluster.deploy(0, start, options);
}

void applications::call(node_index from, node_index to, tests::call_shape const& shape) {
    post_to(cluster_, from, [=, this](net::node_base& node) { start_call(node, from, to, shape); });
}

void applications::start_call(net::node_base& node, node_index from, node_index to, tests::call_shape const& shape) {
    std::size_t const serial = history_.calls.size();
    history_.calls.push_back({{}, current_run(cluster_, from), to, shape, !cluster_.up(to)});
    tests::recorded_call& record = history_.calls.back();
    std::string const payload = tests::payload_of(serial, shape.size);
    peerkit::node_id const& receiver = cluster_.id_of(to);
    if (shape.kind == tests::call_kind::message) {
        call_recorder{cluster_, from, record, {}}.finish(error_of(node.send_message(receiver, "fast", payload)));
        if (record.error) return;
        auto const member = node.find(receiver);
        auto const replays = [this, to, relay = member ? member->path.relay : peerkit::short_id{}] {
            std::uint64_t count = 0;
            for (node_index i = 0; i < cluster_.size(); ++i) {
                if (cluster_.up(i) && (i == to || cluster_.id_of(i).short_id() == relay))
                    count += cluster_[i].counters().refused(gossip::gossip_error::replayed);
            }
            return count;
        };
        return cluster_.after(
            500ms, [&record, replays, before = replays()] { record.met_replay_filter = replays() > before; });
    }

    std::string_view const topic = shape.work == duration{} ? "fast" : "slow";
    call_recorder const recorder{cluster_, from, record, shape.timeout};
    if (shape.kind == tests::call_kind::reliable_message) {
        return node.send_reliably(
            receiver, topic, payload, shape.timeout,
            [recorder](peerkit::result<void> const& outcome) { recorder.finish(error_of(outcome)); });
    }
    auto on_response = [recorder, serial, &record](peerkit::result<std::vector<std::byte>> const& response) {
        record.answer_changed =
            response && peerkit::as_text(*response) != tests::payload_of(serial, record.shape.answer_size);
        recorder.finish(error_of(response));
    };
    node.request(receiver, topic, payload, shape.timeout, std::move(on_response));
}

void applications::broadcast(node_index from, std::size_t size) {
    post_to(cluster_, from, [=, this](net::node_base& node) {
        tests::recorded_broadcast const record{.from = current_run(cluster_, from),
                                               .size = size,
                                               .sent = cluster_.elapsed(),
                                               .recipients = cluster_.running() - 1};
        if (!node.broadcast("all", tests::payload_of(history_.broadcasts.size(), size)))
            return history_.refused_broadcasts.push_back(record);
        history_.broadcasts.push_back(record);
        std::uint64_t session = 0;
        cluster_.node(from).engine().for_each_own_broadcast([&](std::uint64_t latest, auto...) { session = latest; });
        for (node_index to = 0; to < cluster_.size(); ++to) {
            if (to != from && cluster_.up(to)) expect_broadcast(from, session, to);
        }
    });
}

void applications::ban(node_index from, node_index member, duration length) {
    post_to(cluster_, from, [=, this](net::node_base& node) {
        peerkit::node_id const id = cluster_.id_of(member);
        if (!node.ban(id)) return;
        // Manual (docs/reference/delivery.md): "Banning a member forgets it, so the same applies to broadcasts from
        // before the ban was lifted."
        history_.received[{current_run(cluster_, member), from}].owed = 0;
        cluster_.after({}, [this] { cluster_.check_all(); }); // a member that was never reported is dropped silently
        auto const timer = std::make_shared<net::node_timer>(node.executor(), length);
        timer->async_wait([timer, id, &node](asio::error_code) { (void)node.unban(id); }); // bans may overlap
    });
}

void applications::repeat(std::uint32_t per_second, duration length, std::function<void()> const& send) {
    std::uint32_t const batch = (per_second + 99) / 100;
    duration const interval = duration{std::chrono::seconds{batch}} / per_second;
    sim::detail::alternate(cluster_, interval, length, [send, batch](std::uint32_t) {
        for (std::uint32_t i = 0; i < batch; ++i) send();
    });
}

tests::history& applications::history() {
    history_.lasting.clear();
    for (node_index machine = 0; machine < cluster_.size(); ++machine) {
        if (cluster_.up(machine)) history_.lasting.insert(current_run(cluster_, machine));
    }
    return history_;
}

void applications::expect_broadcast(node_index from, std::uint64_t session, node_index to) {
    tests::node_run const sender = current_run(cluster_, from);
    tests::received_broadcasts& received = history_.received[{current_run(cluster_, to), from}];
    if (received.runs.try_emplace(session, sender).first->second != sender) received.runs_share_a_session = true;
    received.first = std::min(received.first, history_.broadcasts.size() - 1);
    received.last_sender = sender;
    // Within one run, the session changes only after a restart with a clock that went backwards.
    // Manual (docs/reference/delivery.md): "Members do not report them as lost."
    if (std::exchange(received.last_session, session) != session) received.owed = 0;
    if (knows_current_run(cluster_, from, to)) ++received.owed;
}

void applications::on_broadcast(node_index at, gossip::incoming const& message) {
    std::size_t const serial = std::min(tests::serial_of(message.text()), history_.broadcasts.size() - 1);
    tests::recorded_broadcast& sent = history_.broadcasts.at(serial);
    if (cluster_.elapsed() <= sent.sent + tests::stable_periods::delivery_time) ++sent.timely_deliveries;
    tests::received_broadcasts& received =
        history_.received[{current_run(cluster_, at), machines_[message.what.from.short_id()]}];
    received.sequences[message.what.session].insert(message.what.sequence);
    if (received.runs.try_emplace(message.what.session, sent.from).first->second != sent.from)
        received.runs_share_a_session = true;
    received.first = std::min(received.first, serial);
    if (message.what.from != ids_[sent.from] || message.text() != tests::payload_of(serial, sent.size))
        received.arrived_changed = true;
}

void applications::on_event(node_index at, gossip::event const& event) {
    bool const has_twin = !has_unique_run_key(at);
    if (event.kind != gossip::event_kind::broadcasts_lost) return;
    tests::received_broadcasts& received = history_.received[{current_run(cluster_, at), machines_.at(event.by)}];
    received.reported_lost += event.count;
    if (has_twin) received.runs_share_a_session = true;
}

bool applications::has_unique_run_key(node_index at) {
    auto const self = cluster_.node(at).find(cluster_.id_of(at));
    if (!self) return true;
    tests::node_run const run = current_run(cluster_, at);
    return runs_by_key_.try_emplace(std::string{peerkit::as_text(self->record().run_key())}, run).first->second == run;
}

namespace {

sim::world_options scenario_options(std::uint64_t seed, gossip::tunables const& tunables) {
    sim::world_options options = sim::cluster::default_options(seed, tunables);
    options.invariants.converged_after = 5min;
    return options;
}

} // namespace

recorded_cluster::recorded_cluster(std::uint64_t seed, sim::default_nodes const& nodes)
    : sim::cluster{scenario_options(seed, nodes.tunables)}, apps{*this, options_like(nodes)} {
    set_seeds({0});
}

} // namespace scenario
