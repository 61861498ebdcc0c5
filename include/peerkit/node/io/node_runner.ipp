// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The node's thread, and blocking calls into it.
#ifndef PEERKIT_NODE_IO_NODE_RUNNER_IPP
#define PEERKIT_NODE_IO_NODE_RUNNER_IPP

#include <peerkit/node/io/node_runner.hpp>

#include <peerkit/io/cancellation.hpp>
#include <peerkit/io/detail/system.hpp>
#include <peerkit/io/detail/tasks.hpp>
#include <peerkit/node/io/member_copies.hpp>
#include <peerkit/node/io/member_publisher.hpp>
#include <peerkit/sys/host.hpp>

#include <asio/error_code.hpp>
#include <asio/use_awaitable.hpp>

#include <cerrno>
#include <cstdint>
#include <exception>
#include <stdexcept>
#include <system_error>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

PEERKIT_DECL node_runner::node_runner()
    : inbox_{std::make_shared<detail::inbox>()}, copies_{std::make_shared<member_copies>()},
      process_id_{sys::own_process_id()} {}
PEERKIT_DECL node_runner::~node_runner() = default;

PEERKIT_DECL result<std::shared_ptr<node_runner>> node_runner::create() {
    auto runner = std::make_shared<node_runner>();
    if (!sys::is_valid(runner->inbox_->descriptor()))
        return fail(net_error::socket_failed, static_cast<std::uint64_t>(errno));
    return runner;
}

PEERKIT_DECL result<void> node_runner::launch(std::shared_ptr<node_base> node) {
    node_ = std::move(node);
    id_ = node_->id();
    members_ = node_->published_members();
    members_->set_has_readers();
    node_->on_drain([this] {
        // Another member can retry elsewhere, but what the node has sent to itself is part of its flush.
        auto const spared = inbox_->is_polled() ? std::optional{id_} : std::nullopt;
        for (gossip::request_id const id : inbox_->take_requests(spared)) (void)node_->decline(id);
        return inbox_->blocked_requests();
    });
    collect_notices();
    int const failed = start_thread(thread_, [this] { run_loop(); });
    if (failed != 0) return fail(net_error::no_thread, static_cast<std::uint64_t>(failed), "node");
    return {};
}

PEERKIT_DECL void node_runner::shut_down() {
    if (is_forked()) {
        // There is no thread to join, and closing the sockets would remove them from the parent's epoll set.
        leaked_ = shared_from_this();
        return;
    }
    std::lock_guard const locked{lifecycle_};
    if (thread_.joinable()) {
        post_task(executor_, [this] {
            node_->stop();
            work_.reset();
            // Cancelled operations, and the application's own coroutines, get a second to finish.
            shutdown_deadline_ = steady::now() + std::chrono::seconds{1};
            loop_.stop();
        });
        thread_.join();
    }
    is_shut_down_ = true;
    inbox_->clear();
    inbox_->on_notice(nullptr);
    on_event_.set(nullptr);
    node_.reset();
    work_.reset();
    loop_.shutdown(); // destroys the application's remaining coroutines
}

PEERKIT_DECL bool node_runner::is_forked() const noexcept { return sys::own_process_id() != process_id_; }

PEERKIT_DECL void node_runner::throw_if_forked() const {
    if (is_forked()) throw std::system_error{error{net_error::forked}.code()};
}

PEERKIT_DECL void node_runner::run(borrowed<void> function) {
    if (is_own_thread()) return function();
    lock locked{lifecycle_};
    if (is_shut_down_) return function();
    std::promise<void> promise;
    auto outcome = promise.get_future();
    post_task(executor_, [&function, done = std::move(promise)]() mutable {
        try {
            function();
            done.set_value();
        } catch (...) {
            done.set_exception(std::current_exception());
        }
    });
    wait_for(std::move(outcome), std::move(locked));
}

PEERKIT_DECL void node_runner::await(borrowed<asio::awaitable<void>> start) {
    if (is_own_thread()) throw std::system_error{std::make_error_code(std::errc::resource_deadlock_would_occur)};
    lock locked{lifecycle_};
    if (is_shut_down_) return;
    std::promise<void> promise;
    auto outcome = promise.get_future();
    post_task(executor_, [this, &start, pending = std::move(promise)]() mutable {
        std::optional<asio::awaitable<void>> work;
        try {
            work.emplace(start());
        } catch (...) {
            return pending.set_exception(std::current_exception());
        }
        spawn_task(executor_, std::move(*work), [done = std::move(pending)](std::exception_ptr const& thrown) mutable {
            if (thrown)
                done.set_exception(thrown);
            else
                done.set_value();
        });
    });
    wait_for(std::move(outcome), std::move(locked));
}

PEERKIT_DECL void node_runner::wait_for(std::future<void> outcome, lock locked) {
    locked.unlock();
    try {
        outcome.get();
    } catch (...) {
        sync_with_loop();
        throw;
    }
}

// Waits until the node's thread has dropped its reference to an exception that it passed on. ThreadSanitizer cannot see
// the standard library's reference counting, and reports a race if two threads share an exception.
PEERKIT_DECL void node_runner::sync_with_loop() {
    lock locked{lifecycle_};
    if (is_shut_down_) return;
    std::promise<void> promise;
    auto const synced = promise.get_future();
    post_task(executor_, [reached = std::move(promise)]() mutable { reached.set_value(); });
    locked.unlock();
    synced.wait();
}

PEERKIT_DECL void node_runner::log_exception(std::string name) {
    post_task(executor_, [this, handler = std::move(name), reason = caught_exception()] {
        node_->contain(handler, [&] { throw std::runtime_error{reason}; });
    });
}

PEERKIT_DECL message_handler node_runner::defer_to_poll(message_handler handler) {
    return inbox_->defer_to_poll(executor_, std::move(handler));
}

PEERKIT_DECL std::size_t node_runner::poll(duration timeout) {
    throw_if_forked();
    return inbox_->poll(timeout, [this](gossip::event const& event) {
        if (auto const handler = on_event_.get()) (*handler)(event);
    });
}

PEERKIT_DECL void node_runner::run_loop() {
    thread_id_ = std::this_thread::get_id();
    at_exit const forget_id{[this] { thread_id_ = std::thread::id{}; }};
    for (;;) {
        std::exception_ptr thrown;
        try {
            if (!shutdown_deadline_) loop_.run();
            loop_.restart();
            if (shutdown_deadline_) return void(loop_.run_until(*shutdown_deadline_));
        } catch (...) {
            thrown = std::current_exception();
        }
        // Nobody could catch it on this thread, so `poll` rethrows it.
        if (thrown) inbox_->push([failure = std::move(thrown)] { std::rethrow_exception(failure); });
    }
}

PEERKIT_DECL void node_runner::start_collecting() {
    if (events_) return;
    inbox_->set_event_capacity(event_capacity::for_members(node_->logic().engine().numbers().max_members));
    events_ = node_->add_event_handler([this](gossip::event const& event) { inbox_->push(event); });
}

PEERKIT_DECL void node_runner::collect_notices() {
    node_->on_notice([this](discovery::notice const& notice) { inbox_->push(notice); });
}

PEERKIT_DECL subscription node_runner::watch(gossip::member_query query, members_handler handler) {
    struct shared_watch {
        replaceable_handler<members_handler> handler;
        std::shared_ptr<detail::inbox::strand> order = std::make_shared<detail::inbox::strand>();
        subscription on_node;
        std::mutex mutex;
        std::optional<std::vector<member_info>> latest;

        std::optional<std::vector<member_info>> exchange(std::optional<std::vector<member_info>> next) {
            std::lock_guard const locked{mutex};
            return std::exchange(latest, std::move(next));
        }
    };
    auto const state = std::make_shared<shared_watch>();
    state->handler.set(std::move(handler));
    auto const deliver = [state] {
        auto const matching = state->exchange(std::nullopt);
        if (auto const current = state->handler.get(); current && matching) (*current)(*matching);
    };
    auto const enqueue = [state, deliver, queue = inbox_](std::vector<member_info> const& matching) {
        if (!state->exchange(matching)) queue->push(deliver, state->order);
    };
    state->on_node = call([&] { return node_->watch(std::move(query), enqueue); });
    return subscription{[self = shared_from_this(), state] {
        state->handler.set(nullptr);
        self->call([&] { state->on_node.reset(); });
        if (!self->is_own_thread()) self->inbox_->wait_until_free(*state->order);
    }};
}

PEERKIT_DECL gossip::member_snapshot node_runner::snapshot() const noexcept { return members_->read(); }

PEERKIT_DECL node_runner::member_list node_runner::members() const {
    gossip::member_snapshot const latest = snapshot();
    return copies_->of(latest, system_steady_clock{}.now());
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
