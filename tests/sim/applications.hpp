// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Applications on the nodes of a simulated cluster: they send messages, requests and broadcasts, and keep a history.
#ifndef PEERKIT_TESTS_SIM_APPLICATIONS_HPP
#define PEERKIT_TESTS_SIM_APPLICATIONS_HPP

#include <peerkit/sim/scenarios.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include <support/default_world.hpp>
#include <support/history.hpp>

namespace scenario {

/// Takes the handlers `on_deliver` and `on_event` of the cluster, and must live as long as that runs.
class applications {
public:
    using duration = peerkit::duration;
    using node_index = peerkit::sim::node_index;

    explicit applications(peerkit::sim::default_world& world) : world_{world} {
        history_.timer_lateness = 2 * pause_sample; // the pauses are known no better
        world_.on_deliver([this](node_index at, auto const& what, peerkit::byte_view payload) {
            on_delivery(at, what, peerkit::as_text(payload));
        });
        world_.on_event([this](node_index at, peerkit::gossip::event const& e) { on_event(at, e); });
        sample_pauses();
    }
    applications(applications const&) = delete;
    applications& operator=(applications const&) = delete;

    /// Makes one call, unless the sender is down or paused.
    void call(node_index from, node_index to, tests::call_shape const& shape) {
        world_.call(from, [&](auto& node, peerkit::time_point now, peerkit::gossip::outbox& out) {
            std::size_t const serial = history_.calls.size();
            history_.calls.push_back({run_of(from), to, shape, world_.elapsed()});
            history_.calls.back().sender_paused = -paused_[from];
            std::string const text = tests::payload_of(serial, shape.size);
            auto const payload = peerkit::as_bytes(text);
            auto const& id = world_.id_of(to);
            if (shape.kind == tests::call_kind::message) {
                auto const sent = node.send_message(id, "call", payload, out);
                return end_call(serial, sent ? std::nullopt : std::optional{sent.error()});
            }
            auto const begun = shape.kind == tests::call_kind::request
                                   ? node.request(id, "call", payload, shape.timeout, now, out)
                                   : node.send_reliably(id, "call", payload, shape.timeout, now, out);
            if (!begun) return end_call(serial, begun.error());
            serials_[{run_of(from), *begun}] = serial;
        });
    }
    /// Sends one broadcast, unless the sender is down or paused, or refuses it.
    void broadcast(node_index from, std::size_t size) {
        world_.call(from, [&](auto& node, peerkit::time_point now, peerkit::gossip::outbox&) {
            std::string const text = tests::payload_of(history_.broadcasts.size(), size);
            if (!node.broadcast("all", peerkit::as_bytes(text), now)) return;
            history_.broadcasts.push_back({run_of(from), size, world_.elapsed()});
            std::uint64_t session = 0;
            node.engine().for_each_own_broadcast([&](std::uint64_t of, auto...) { session = of; });
            for (node_index to = 0; to < world_.size(); ++to) {
                if (to != from && world_.up(to)) count_broadcast(from, session, to);
            }
        });
    }
    /// A node drops a member, and so forgets which broadcasts were meant for it.
    void on_dropped(node_index at, node_index member) { history_.received[{run_of(member), at}].owed = 0; }
    /// Calls `send()` so often each second, from now until `lasts` is over.
    template <typename Send>
    void repeat(std::uint32_t per_second, duration lasts, Send send) {
        std::uint32_t const at_a_time = (per_second + 99) / 100;
        duration const gap = duration{std::chrono::seconds{at_a_time}} / per_second;
        peerkit::sim::detail::alternate(world_, gap, lasts, [send, at_a_time](std::uint32_t) {
            for (std::uint32_t i = 0; i < at_a_time; ++i) send();
        });
    }

    /// Notes the runs that go on now. Run the cluster for longer than any timeout afterwards.
    void expect_all_results() {
        for (node_index i = 0; i < world_.size(); ++i) {
            if (world_.up(i)) history_.lasting.insert(run_of(i));
        }
    }
    [[nodiscard]] tests::history& history() { return history_; }

private:
    static constexpr duration pause_sample = std::chrono::milliseconds{10};

    [[nodiscard]] tests::node_run run_of(node_index node) const { return {node, world_.life(node)}; }

    void sample_pauses() {
        for (node_index i = 0; i < world_.size(); ++i) {
            if (world_.paused(i)) paused_[i] += pause_sample;
        }
        world_.after(pause_sample, [this] { sample_pauses(); });
    }

    void on_delivery(node_index at, peerkit::gossip::delivery const& what, std::string_view payload) {
        using kind = peerkit::gossip::delivery_kind;
        if (what.kind == kind::broadcast) return on_broadcast(at, what, payload);
        if (what.kind == kind::message || what.kind == kind::request) return run_handler(at, what, payload);
        std::size_t const serial = serials_.at({run_of(at), what.request});
        tests::recorded_call& call = history_.calls[serial];
        call.answer_changed =
            what.kind == kind::response && payload != tests::payload_of(serial, call.shape.answer_size);
        end_call(serial, what.why);
    }
    void end_call(std::size_t serial, std::optional<peerkit::error> const& error) {
        tests::recorded_call& call = history_.calls[serial];
        ++call.results;
        call.ended = world_.elapsed();
        call.sender_paused += paused_[call.from.node];
        call.error = error;
    }

    void run_handler(node_index at, peerkit::gossip::delivery const& what, std::string_view payload) {
        std::size_t const serial = tests::serial_of(payload);
        tests::recorded_call& call = history_.calls.at(serial);
        ++call.handler_runs;
        call.arrived_changed = at != call.to || what.from != world_.id_of(call.from.node) ||
                               payload != tests::payload_of(serial, call.shape.size);
        if (call.shape.kind == tests::call_kind::message) return;
        bool const is_request = call.shape.kind == tests::call_kind::request;
        auto const which = is_request ? what.request : what.confirms;
        if (!is_request && call.shape.work == duration{} && call.shape.end == tests::handler_end::completes) {
            call.handler_ended = world_.elapsed(); // the node confirms it by itself
            return;
        }
        if (!is_request) {
            call_later(run_of(at), {}, [which](auto& node, peerkit::time_point now, auto&) {
                (void)node.defer_confirmation(which, now);
            });
        }
        call_later(run_of(at), call.shape.work, [this, &call, serial, which](auto& node, auto now, auto& out) {
            call.handler_ended = world_.elapsed();
            std::string const answer = tests::payload_of(serial, call.shape.answer_size);
            switch (call.shape.end) {
            case tests::handler_end::completes: (void)node.respond(which, peerkit::as_bytes(answer), now, out); break;
            case tests::handler_end::declines: (void)node.decline(which, now, out); break;
            case tests::handler_end::fails: (void)node.report_failure(which, now, out); break;
            }
        });
    }
    /// Calls a node after a while, or when its pause is over, unless its run has ended.
    template <typename Call>
    void call_later(tests::node_run run, duration wait, Call call) {
        world_.after(wait, [this, run, call] {
            if (!world_.up(run.node) || run_of(run.node) != run) return;
            if (!world_.call(run.node, call)) call_later(run, pause_sample, call);
        });
    }

    void count_broadcast(node_index from, std::uint64_t session, node_index to) {
        tests::received_broadcasts& got = history_.received[{run_of(to), from}];
        if (got.runs.try_emplace(session, run_of(from)).first->second != run_of(from)) got.runs_share_a_session = true;
        got.first = std::min(got.first, history_.broadcasts.size() - 1);
        got.last_sender = run_of(from);
        if (std::exchange(got.last_session, session) != session) got.owed = 0;
        auto const known = world_.node(from).find(world_.id_of(to)), real = world_.node(to).find(world_.id_of(to));
        if (known && real && peerkit::equal(known->record().run_key(), real->record().run_key())) ++got.owed;
    }
    void on_broadcast(node_index at, peerkit::gossip::delivery const& what, std::string_view payload) {
        std::size_t const serial = tests::serial_of(payload);
        tests::recorded_broadcast const& sent = history_.broadcasts.at(serial);
        tests::received_broadcasts& got = history_.received[{run_of(at), world_.index_of(what.from)}];
        got.sequences[what.session].insert(what.sequence);
        if (got.runs.try_emplace(what.session, sent.from).first->second != sent.from) got.runs_share_a_session = true;
        got.first = std::min(got.first, serial);
        if (what.from != world_.id_of(sent.from.node) || payload != tests::payload_of(serial, sent.size))
            got.arrived_changed = true;
    }
    void on_event(node_index at, peerkit::gossip::event const& e) {
        bool const has_twin = !has_own_run_key(at);
        if (e.kind != peerkit::gossip::event_kind::broadcasts_lost) return;
        for (node_index sender = 0; sender < world_.size(); ++sender) {
            if (world_.id_of(sender).short_id() != e.by) continue;
            tests::received_broadcasts& got = history_.received[{run_of(at), sender}];
            got.reported_lost += e.count;
            if (has_twin) got.runs_share_a_session = true;
        }
    }
    /// Notes the run key of a node. False if an earlier run had it too: without encryption it follows from the session.
    bool has_own_run_key(node_index at) {
        auto const self = world_.node(at).find(world_.id_of(at));
        if (!self) return true;
        std::string const key{peerkit::as_text(self->record().run_key())};
        return runs_by_key_.try_emplace(key, run_of(at)).first->second == run_of(at);
    }

    peerkit::sim::default_world& world_;
    tests::history history_;
    std::map<std::pair<tests::node_run, peerkit::gossip::request_id>, std::size_t> serials_;
    std::map<std::string, tests::node_run> runs_by_key_;
    std::map<node_index, duration> paused_; ///< so far
};

/// Lifts the limits on what a node sends: here its application decides that.
inline void allow_any_traffic(peerkit::sim::world_options& options) {
    options.invariants.timer_datagrams = 0;
    options.invariants.replies_per_datagram = 0;
    options.invariants.datagram_bytes = 0;
    options.invariants.quiet_per_mille = 0;
}

} // namespace scenario

#endif
