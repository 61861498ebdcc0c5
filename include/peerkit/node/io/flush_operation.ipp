// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The polling loop behind flush and leave.
#ifndef PEERKIT_NODE_IO_FLUSH_OPERATION_IPP
#define PEERKIT_NODE_IO_FLUSH_OPERATION_IPP

#include <peerkit/node/io/flush_operation.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

PEERKIT_DECL asio::awaitable<void> flush_operation::flush(std::shared_ptr<node_runtime> runtime, duration timeout,
                                                          std::shared_ptr<pending_operation> operation) {
    if (auto const ready = runtime->check_running(); !ready) co_return operation->finish({fail(ready.error())});
    // Nobody reads a detached send's result, so a flush reports the failures since the previous flush.
    std::uint64_t const reported = runtime->requests().reported_failures();
    flush_operation barrier{runtime, collect_backlogs(*runtime, false)};
    try {
        co_await barrier.wait(timeout, false);
    } catch (std::system_error const&) { // Asio throws this into a cancelled coroutine
        if (runtime->stopped()) throw;   // not a cancellation: an application handler threw
        co_return operation->finish({fail(net_error::cancelled)});
    }
    if (auto const ready = runtime->check_running(); !ready) co_return operation->finish({fail(ready.error())});
    std::uint64_t const failures = runtime->counters()->detached_failures;
    completion outcome;
    for (auto const& [count, kind] : barrier.unconfirmed(static_cast<std::size_t>(failures - reported))) {
        if (count != 0 && outcome.answer) outcome.answer = fail(net_error::not_delivered, count, kind);
    }
    // A flush that is cancelled at the last moment leaves the failures to the next one.
    post_task(runtime->executor(), [runtime, operation, failures, outcome = std::move(outcome)]() mutable {
        if (!operation->is_wanted()) return operation->cancel();
        runtime->requests().mark_failures_reported(failures);
        operation->finish_now(std::move(outcome));
    });
}

PEERKIT_DECL asio::awaitable<void> flush_operation::leave(std::shared_ptr<node_runtime> runtime,
                                                          std::shared_ptr<pending_operation> operation) {
    try {
        co_await asio::post(runtime->executor(), asio::use_awaitable); // lets posted sends start first
        if (!runtime->started()) runtime->leave_outcome() = {};        // it has accepted nothing
        if (runtime->check_running() && runtime->logic().running()) co_await finish_handlers(runtime);
        if (runtime->check_running() && runtime->logic().running()) co_await drain(runtime);
        co_await node_runtime::leave(runtime);
    } catch (...) { // from an application handler, so it leaves the event loop
        operation->finish({fail(net_error::stopped)});
        throw;
    }
    operation->finish(to_completion(runtime->leave_outcome()));
}

PEERKIT_DECL asio::awaitable<void> flush_operation::finish_handlers(std::shared_ptr<node_runtime> runtime) {
    runtime->call_logic([](auto& logic, time_point now, gossip::outbox& out) { logic.drain(now, out); });
    time_point const deadline = saturating_add(runtime->now(), runtime->tunables().leave_patience);
    while (!runtime->stopped() && runtime->logic().running() && !runtime->requests().drain_gate()) {
        if (runtime->handlers().count_unfinished() == 0 || runtime->now() >= deadline) break;
        co_await pause_for(runtime->executor(), runtime->stopping(), std::chrono::milliseconds{5});
    }
}

PEERKIT_DECL asio::awaitable<void> flush_operation::drain(std::shared_ptr<node_runtime> runtime) {
    if (auto const drained = runtime->requests().drain_gate()) co_return co_await drained->wait();
    auto backlogs = collect_backlogs(*runtime, true); // before the drain, while sources can still write entries
    at_exit const on_exit{[drained = runtime->requests().begin_drain()] { drained->open(); }};
    flush_operation barrier{runtime, std::move(backlogs)};
    co_await barrier.wait(runtime->logic().engine().numbers().leave_patience, true);
    if (runtime->stopped()) co_return;
    result<void> const kept = barrier.report_losses(), delivered = barrier.report_unconfirmed();
    runtime->leave_outcome() = kept ? delivered : kept;
}

PEERKIT_DECL std::vector<backlog_count> flush_operation::collect_backlogs(node_runtime& runtime, bool is_leaving) {
    std::vector<backlog_count> backlogs;
    auto const sources = runtime.backlog_sources(); // a copy, because a source may add others
    for (auto const& weak : sources) {
        if (auto const source = weak.lock()) backlogs.push_back((*source)(is_leaving));
    }
    return backlogs;
}

PEERKIT_DECL std::size_t flush_operation::remaining_backlog() const {
    std::size_t remaining = 0;
    for (backlog_count const& count : backlogs_) remaining += count();
    return remaining;
}

PEERKIT_DECL asio::awaitable<void> flush_operation::wait(duration timeout, bool is_leaving) {
    time_point deadline = saturating_add(runtime_->now(), timeout);
    while (!runtime_->stopped() && runtime_->logic().running()) {
        // When leaving, the timeout restarts whenever a backlog makes progress.
        if (is_leaving) deadline = std::max(deadline, saturating_add(runtime_->last_backlog_progress(), timeout));
        while (!sends_.empty() && sends_.back()->finished()) sends_.pop_back();
        std::erase_if(confirmations_, [](auto const& pending) { return pending->finished(); });
        for (auto& request : replication_.step(runtime_->logic().engine(), runtime_->now()))
            request_confirmation(std::move(request));
        bool const is_replicated =
            replication_.status() == state::confirmed || (is_leaving && replication_.status() == state::alone);
        bool const has_responded = !is_leaving || runtime_->logic().engine().undrained().responses == 0;
        // Backlogs come first, because polling one may release a send.
        if (remaining_backlog() == 0 && is_replicated && sends_.empty() && has_responded) break;
        if (runtime_->now() >= deadline) break;
        co_await pause_for(runtime_->executor(), runtime_->stopping(), std::chrono::milliseconds{5});
    }
}

PEERKIT_DECL void flush_operation::request_confirmation(peerkit::node::detail::flush::request request) {
    auto const on_response = [this](member_answer const& response) {
        replication_.on_response(response.from, response.answer, runtime_->now());
    };
    confirmations_.push_back(std::make_shared<callback_operation>(request.to, on_response));
    runtime_->requests().submit_internal({request.to, std::string{wire::flush_topic}, std::move(request.payload),
                                          peerkit::node::detail::flush::request_timeout},
                                         confirmations_.back());
}

PEERKIT_DECL std::vector<std::pair<std::size_t, char const*>> flush_operation::unconfirmed(
    std::size_t failed_sends) const {
    auto const in_flight = std::ranges::count_if(sends_, [](auto const& pending) { return !pending->finished(); });
    return {{failed_sends + static_cast<std::size_t>(in_flight), "messages"},
            {replication_.entries_left(), "entries"},
            {replication_.broadcasts_left(), "broadcasts"},
            {remaining_backlog(), "backlog"}};
}

PEERKIT_DECL result<void> flush_operation::report_losses() const {
    result<void> outcome;
    auto const sources = runtime_->loss_sources(); // a copy, because a notice handler may add others
    for (auto const& weak : sources) {
        auto const source = weak.lock();
        auto const loss = source ? (*source)() : std::nullopt;
        if (!loss) continue;
        outcome = fail(loss->why);
        runtime_->notices().warn(*loss);
    }
    return outcome;
}

PEERKIT_DECL result<void> flush_operation::report_unconfirmed() const {
    // The last member has nobody to deliver to. But members that seem dead may only be partitioned from this node.
    auto const& engine = runtime_->logic().engine();
    if (engine.alive_count() == 1 && engine.count(membership::member_state::dead) == 0) return {};
    std::string text;
    std::size_t total = 0;
    result<void> outcome;
    auto counts = unconfirmed(0);
    auto const [handlers, responses] = engine.undrained();
    counts.emplace_back(handlers + responses, "responses");
    for (auto const& [count, kind] : counts) {
        if (count == 0) continue;
        if (outcome) outcome = fail(net_error::not_delivered, count, kind);
        text.append(total == 0 ? "" : ", ").append(kind).append(": " + std::to_string(count));
        total += count;
    }
    if (outcome) return outcome;
    runtime_->notices().warn({{net_error::not_delivered, total},
                              "leaving the cluster with unacknowledged data, which may be lost (" + text + ')'});
    return outcome;
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
