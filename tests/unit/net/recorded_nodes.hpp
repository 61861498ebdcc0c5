// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Three nodes on real sockets whose applications keep a history for the checker of promises.
#ifndef PEERKIT_TESTS_UNIT_NET_RECORDED_NODES_HPP
#define PEERKIT_TESTS_UNIT_NET_RECORDED_NODES_HPP

#include <peerkit/net/key_owners.hpp>

#include "unit/net/threads.hpp"

#include <asio/awaitable.hpp>
#include <asio/steady_timer.hpp>
#include <asio/this_coro.hpp>
#include <asio/use_awaitable.hpp>
#include <doctest/doctest.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <stdexcept>
#include <string>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

#include <support/helper_promises.hpp>

namespace net_test {

/// Node 0 calls two workers: node 1, whose handler is a coroutine, and node 2, whose handler `poll` calls. All record
/// on one thread.
class recorded_nodes {
    using answer = peerkit::result<std::vector<std::byte>>;
    using incoming = peerkit::gossip::incoming;
    using call_kind = tests::call_kind;
    using group_kind = tests::group_kind;
    using handler_end = tests::handler_end;

    scratch_directory folder_;

public:
    tests::helper_history history;
    asio::io_context loop;
    node_thread polled = start_thread(worker("polled", {}));
    ip_endpoint const seed = polled.call([](node& n) { return n.local(); });
    node served = make(loop.get_executor(), worker("served", {seed}));
    node caller = make(loop.get_executor(), waiting());

    recorded_nodes() {
        set_polled_handlers();
        owners_.on_moved([this](peerkit::net::moved_keys const& moved) {
            if (std::ranges::count(moved.came("any key", 2), served.id()) != 0) history.runs_without_hand_over = 0;
        });
        start_served();
        REQUIRE(caller.start());
        // The first call of `on_moved` waits until the caller has joined.
        run_until([&] { return caller.alive_count() == 3 && history.runs_without_hand_over == 0; });
    }

    /// Ten times as many calls as may be under way, of all sizes and with all ends, to members, groups and owners.
    void call_many() {
        for (std::size_t i = 0; i < 2'560; ++i) {
            if (i % 9 == 0) call_group(static_cast<group_kind>(i % 4), shape_of(i), shape_of(i / 4));
            call(i % 2 == 0 ? 1 : 2, shape_of(i));
        }
    }
    tests::recorded_call const& call(std::uint32_t to, tests::call_shape const& shape) {
        std::size_t const serial = add_call(to, shape);
        peerkit::node_id const id = to == 1 ? served.id() : polled.id();
        std::string const payload = tests::payload_of(serial, shape.size);
        if (shape.kind == call_kind::request) {
            caller.request(id, "call", payload, shape.timeout,
                           [=, this](answer const& got) { on_answer(serial, got); });
        } else {
            caller.send_reliably(id, "call", payload, shape.timeout,
                                 [=, this](peerkit::result<void> const& how) { end_call(serial, error_of(how)); });
        }
        return history.calls.back();
    }
    /// One request for both workers. Of `second`, only what the handler does counts.
    void call_group(group_kind kind, tests::call_shape first, tests::call_shape second) {
        first.kind = second.kind = call_kind::request;
        second.size = first.size;
        second.timeout = first.timeout;
        history.groups.push_back({kind, {add_call(1, first), add_call(2, second)}, live_workers()});
        tests::recorded_group& group = history.groups.back();
        std::string const payload = tests::payload_of(group.calls[0], first.size);
        auto const ends = [this, &group](auto const& how) { end_group(group, error_of(how)); };
        auto const takes = [this, &group](peerkit::net::member_answer const& got) {
            group.outcomes.insert(number_of(got.from));
            on_answer(group.calls[number_of(got.from) - 1], got.answer);
            return false;
        };
        if (kind == group_kind::all) {
            caller.request_all(workers_, "group", payload, first.timeout, [=](auto const& answers) {
                if (answers) std::ranges::for_each(*answers, takes);
                ends(answers);
            });
        } else if (kind == group_kind::first_answer) {
            caller.request_each(workers_, "group", payload, first.timeout, takes, ends);
        } else {
            using enum peerkit::net::handled;
            auto const often = kind == group_kind::owner_at_most_once ? at_most_once : at_least_once;
            owners_.request(std::to_string(group.calls[0]), "group", payload, first.timeout, often, ends);
        }
    }
    /// Node 2 gets ten times as many messages as may wait for `poll`. It sends them itself, so the network loses none.
    void flood_inbox() {
        for (std::size_t i = 0; i < 10 * peerkit::net::detail::inbox::capacity; ++i) {
            if (polled.call([](node& n) { return n.send_message(n.id(), "note", "").has_value(); }))
                ++history.inbox_arrived;
        }
        polled.call([](node&) {}); // the last one has arrived
        while (polled.poll() != 0) {}
    }
    /// Node 1 crashes, and begins a new run at another port. Returns when the caller knows that run.
    void restart_served() {
        node next = make(loop.get_executor(), worker("served", {seed}));
        served_owners_.reset();
        served = std::move(next);
        start_served();
        run_until([&] { return caller.find(served.id())->endpoint == served.local(); });
        run_ready(loop);
    }

    template <typename Done>
    void run_until(Done done) {
        REQUIRE(eventually(loop, [&] {
            polled.poll();
            return done();
        }));
    }
    void run_until_ended(std::size_t calls) {
        run_until([&] { return ended_ >= calls; });
    }
    /// Waits for all results, and returns a line for each broken promise.
    [[nodiscard]] std::string broken_promises() {
        run_until_ended(history.calls.size());
        run_until([&] { return std::ranges::all_of(history.groups, &tests::recorded_group::has_ended); });
        compare_owners();
        return tests::describe_broken_promises(history);
    }

private:
    [[nodiscard]] node_config worker(std::string const& name, std::vector<ip_endpoint> peers) const {
        node_config config = quick(name, std::move(peers));
        config.self.roles = {"worker"};
        config.identity_file = folder_.file(name);
        return config;
    }
    [[nodiscard]] node_config waiting() const {
        node_config config = quick("caller", {seed});
        config.wait_for_room = true;
        return config;
    }
    [[nodiscard]] static tests::call_shape shape_of(std::size_t i) {
        tests::call_shape shape{.kind = i % 3 == 0 ? call_kind::reliable_message : call_kind::request,
                                .size = i % 37 == 0 ? peerkit::limits::payload : 100,
                                .answer_size = i % 41 == 0 ? peerkit::limits::payload : 100,
                                .timeout = i % 7 == 0 ? 50ms : 5s,
                                .work = i % 5 == 0 ? 20ms : 0ms};
        if (i % 13 == 0 && shape.kind == call_kind::request) shape.end = handler_end::declines;
        if (i % 11 == 0) shape.end = handler_end::fails;
        return shape;
    }
    template <typename T>
    [[nodiscard]] static std::optional<peerkit::error> error_of(peerkit::result<T> const& how) {
        return how ? std::nullopt : std::optional{how.error()};
    }
    [[nodiscard]] peerkit::duration elapsed() const { return steady::now() - began_; }
    [[nodiscard]] std::uint32_t number_of(peerkit::node_id const& id) const { return id == polled.id() ? 2 : 1; }
    [[nodiscard]] std::set<std::uint32_t> live_workers() const {
        std::set<std::uint32_t> numbers;
        for (peerkit::node_id const& id : caller.ids(workers_)) numbers.insert(number_of(id));
        return numbers;
    }

    void start_served() {
        REQUIRE(served.on_message("", [this](peerkit::net::message m) { return work(std::move(m)); }));
        served_owners_.emplace(served, workers_);
        REQUIRE(served.start());
        ++history.runs_without_hand_over;
        if (served_owners_->has("any key")) ++history.keys_owned_before_join;
    }
    void set_polled_handlers() {
        REQUIRE(polled.on_message("", [this](incoming const& m) {
            std::size_t const serial = begin_handler(m.what, m.text(), 2);
            if (declines(serial)) polled.call([&](node& n) { decline(n, m.what); });
            return end_handler(serial);
        }));
        polled.on_topic("note", [this, polling = std::this_thread::get_id()](incoming const&) {
            ++history.inbox_handled;
            if (std::this_thread::get_id() != polling) ++history.handlers_on_other_threads;
        });
        polled.on_event([this](event const& e) {
            if (e.kind == event_kind::lagged && e.what) history.inbox_reported += e.count;
        });
    }
    void compare_owners() {
        if (!caller.running() || !served.running() || names(caller).size() != 3 || names(served).size() != 3) return;
        for (int i = 0; i < 100; ++i) {
            std::string const key = std::to_string(i);
            if (owners_.of(key) != served_owners_->of(key)) ++history.keys_with_two_owners;
            if (owners_.of(key, 1).empty()) ++history.keys_without_owner;
        }
    }

    std::size_t add_call(std::uint32_t to, tests::call_shape const& shape) {
        peerkit::duration const now = elapsed();
        // Manual (docs/reference/delivery.md): "Like any timer, it fires late if the process is suspended or busy, and
        // not at all if the process ends first."
        history.calls.push_back({{.began = now, .timer_fired = now + shape.timeout + patience}, {0, 0}, to, shape});
        return history.calls.size() - 1;
    }
    void on_answer(std::size_t serial, answer const& got) {
        tests::recorded_call& made = history.calls[serial];
        made.answer_changed = got && peerkit::as_text(*got) != tests::payload_of(serial, made.shape.answer_size);
        end_call(serial, error_of(got));
    }
    void end_call(std::size_t serial, std::optional<peerkit::error> const& error) {
        tests::recorded_call& made = history.calls[serial];
        ++made.results;
        ++ended_;
        made.ended = elapsed();
        made.waited = made.ended - made.began;
        made.error = error;
    }
    void end_group(tests::recorded_group& group, std::optional<peerkit::error> const& error) {
        group.has_ended = true;
        group.error = error;
        std::erase_if(group.members, [live = live_workers()](std::uint32_t member) { return !live.contains(member); });
        for (std::size_t const serial : group.calls) { // the caller learns nothing about the remaining members
            if (group.outcomes.contains(history.calls[serial].to)) continue;
            history.calls[serial].is_unused = true;
            end_call(serial, peerkit::net::net_error::cancelled);
        }
    }

    std::size_t begin_handler(peerkit::gossip::delivery const& what, std::string_view payload, std::uint32_t at) {
        std::size_t const named = tests::serial_of(payload);
        std::size_t const serial = what.topic.view() == "group" ? named + at - 1 : named;
        tests::recorded_call& made = history.calls.at(serial);
        ++made.handler_runs;
        made.arrived_changed = at != made.to || payload != tests::payload_of(named, made.shape.size);
        return serial;
    }
    [[nodiscard]] bool declines(std::size_t serial) const {
        return history.calls[serial].shape.end == handler_end::declines;
    }
    static void decline(node& at, peerkit::gossip::delivery const& what) {
        (void)at.decline(what.request); // its sender may have given up
    }
    std::string end_handler(std::size_t serial) {
        tests::recorded_call& made = history.calls[serial];
        made.handler_ended = elapsed();
        if (made.shape.end == handler_end::fails) throw std::runtime_error{"the handler fails"};
        return tests::payload_of(serial, made.shape.answer_size);
    }
    asio::awaitable<std::string> work(peerkit::net::message m) {
        std::size_t const serial = begin_handler(m.what, m.text(), 1);
        if (declines(serial)) decline(served, m.what);
        asio::steady_timer timer{co_await asio::this_coro::executor, history.calls[serial].shape.work};
        co_await timer.async_wait(asio::use_awaitable);
        co_return end_handler(serial);
    }

    steady::time_point began_ = steady::now();
    std::size_t ended_ = 0;
    peerkit::gossip::member_query workers_{.role = "worker"};
    peerkit::net::key_owners owners_{caller, workers_};
    std::optional<peerkit::net::key_owners> served_owners_;
};

} // namespace net_test

#endif
