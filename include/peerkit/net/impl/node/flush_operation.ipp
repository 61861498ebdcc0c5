// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of net/detail/node/flush_operation.hpp.
#ifndef PEERKIT_NET_IMPL_NODE_FLUSH_OPERATION_IPP
#define PEERKIT_NET_IMPL_NODE_FLUSH_OPERATION_IPP

#include <peerkit/net/detail/node/flush_operation.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

PEERKIT_DECL asio::awaitable<result<void>> flush_operation::flush(std::shared_ptr<node_runtime> on, duration timeout) {
    if (auto const ready = on->check_running(); !ready) co_return ready;
    std::uint64_t const reported = on->requests().detached_failures_flushed();
    flush_operation all{on, backlogs_of(*on, false)};
    try {
        co_await all.wait(timeout, false);
    } catch (std::system_error const&) { // how Asio ends a coroutine that was cancelled
        if (on->stopped()) throw;        // by a handler of the application, which has stopped the node
        co_return fail(net_error::cancelled);
    }
    if (auto const ready = on->check_running(); !ready) co_return ready;
    auto const failed = static_cast<std::size_t>(on->requests().flush_detached_failures() - reported);
    for (auto const& [count, kind] : all.unconfirmed(failed)) {
        if (count != 0) co_return fail(net_error::not_delivered, count, kind);
    }
    co_return result<void>{};
}

PEERKIT_DECL asio::awaitable<void> flush_operation::leave(std::shared_ptr<node_runtime> on,
                                                          std::shared_ptr<pending_operation> caller) {
    completion how;
    try {
        co_await asio::post(on->executor(), asio::use_awaitable); // sends that were made before begin first
        if (on->check_running() && on->logic().running()) co_await deliver_once(on);
        co_await node_runtime::leave(std::move(on));
    } catch (...) {
        how.thrown = std::current_exception();
    }
    caller->finish(std::move(how));
}

PEERKIT_DECL asio::awaitable<void> flush_operation::deliver_once(std::shared_ptr<node_runtime> on) {
    if (auto const begun = on->requests().last_delivery()) co_return co_await begun->wait();
    auto backlogs = backlogs_of(*on, true); // first, so that their sources can still change entries
    at_exit const ends{[over = on->requests().begin_last_delivery()] { over->open(); }};
    flush_operation all{on, std::move(backlogs)};
    co_await all.wait(on->logic().engine().numbers().leave_patience, true);
    all.report_what_is_left();
}

PEERKIT_DECL std::vector<backlog_count> flush_operation::backlogs_of(node_runtime& on, bool leaves) {
    std::vector<backlog_count> made;
    auto const sources = on.backlog_sources(); // a copy, because a source may add others
    for (auto const& weak : sources) {
        if (auto const source = weak.lock()) made.push_back((*source)(leaves));
    }
    return made;
}

PEERKIT_DECL std::size_t flush_operation::backlog_left() const {
    std::size_t left = 0;
    for (backlog_count const& count : backlogs_) left += count();
    return left;
}

PEERKIT_DECL asio::awaitable<void> flush_operation::wait(duration timeout, bool leaves) {
    time_point end = saturating_add(on_->now(), timeout);
    while (!on_->stopped() && on_->logic().running()) {
        if (leaves) end = std::max(end, saturating_add(on_->last_backlog_progress(), timeout));
        while (!sends_.empty() && sends_.back()->finished()) sends_.pop_back();
        std::erase_if(questions_, [](auto const& one) { return one->finished(); });
        for (auto& question : spread_.step(on_->logic().engine(), on_->now())) ask(std::move(question));
        bool const spread = spread_.status() == state::confirmed || (leaves && spread_.status() == state::alone);
        if ((spread && sends_.empty() && backlog_left() == 0) || on_->now() >= end) break;
        co_await pause_for(on_->executor(), on_->stopping(), std::chrono::milliseconds{5});
    }
}

PEERKIT_DECL void flush_operation::ask(peerkit::node::detail::flush::request question) {
    auto const take = [this](member_answer const& got) { spread_.on_response(got.from, got.answer, on_->now()); };
    questions_.push_back(std::make_shared<callback_operation>(question.to, take));
    on_->requests().begin_own({question.to, std::string{wire::flush_topic}, std::move(question.payload),
                               peerkit::node::detail::flush::request_timeout},
                              questions_.back());
}

PEERKIT_DECL std::vector<std::pair<std::size_t, char const*>> flush_operation::unconfirmed(
    std::size_t failed_sends) const {
    auto const open = std::ranges::count_if(sends_, [](auto const& one) { return !one->finished(); });
    return {{failed_sends + static_cast<std::size_t>(open), "messages"},
            {spread_.entries_left(), "entries"},
            {spread_.broadcasts_left(), "broadcasts"},
            {backlog_left(), "backlog"}};
}

PEERKIT_DECL void flush_operation::report_what_is_left() const {
    if (on_->logic().engine().alive_count() == 1) return; // nobody could have acknowledged anything
    std::string text;
    std::size_t total = 0;
    for (auto const& [count, kind] : unconfirmed(0)) {
        if (count != 0) text.append(total == 0 ? "" : ", ").append(kind).append(": " + std::to_string(count));
        total += count;
    }
    if (total == 0) return;
    on_->notices().emit({discovery::notice::severity::warning,
                         {net_error::not_delivered, total},
                         "leaving the cluster with unacknowledged data, which may be lost (" + text + ')',
                         true});
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
