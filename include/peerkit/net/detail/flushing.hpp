// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Waits until other members have what a node has accepted, also before it leaves.
#ifndef PEERKIT_NET_DETAIL_FLUSHING_HPP
#define PEERKIT_NET_DETAIL_FLUSHING_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/strategy.hpp>
#include <peerkit/net/cancellation.hpp>
#include <peerkit/net/detail/completion.hpp>
#include <peerkit/net/detail/group_request.hpp>
#include <peerkit/net/detail/node_runtime.hpp>
#include <peerkit/net/error.hpp>
#include <peerkit/net/message.hpp>
#include <peerkit/node/detail/flush.hpp>
#include <peerkit/wire/detail/flush_message.hpp>

#include <asio/awaitable.hpp>
#include <asio/post.hpp>
#include <asio/use_awaitable.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <exception>
#include <memory>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// Covers the requests, reliable messages, broadcasts and entries that the node has when this object is made. Lives on
/// the node's executor.
class flushing {
public:
    /// @see node_base::flush
    [[nodiscard]] static asio::awaitable<result<void>> flush(std::shared_ptr<node_runtime> on, duration timeout) {
        if (auto const ready = on->check_running(); !ready) co_return ready;
        std::uint64_t const reported = on->detached_failures_flushed();
        flushing all{on};
        try {
            co_await all.wait(timeout, false);
        } catch (std::system_error const&) { // how Asio ends a coroutine that was cancelled
            if (on->stopped()) throw;        // by a handler of the application, which has stopped the node
            co_return fail(net_error::cancelled);
        }
        if (auto const ready = on->check_running(); !ready) co_return ready;
        auto const failed = static_cast<std::size_t>(on->flush_detached_failures() - reported);
        for (auto const& [count, kind] : all.unconfirmed(failed)) {
            if (count != 0) co_return fail(net_error::not_delivered, count, kind);
        }
        co_return result<void>{};
    }

    /// Delivers what the node has accepted, and then leaves. The node leaves even if the caller stops waiting for it.
    [[nodiscard]] static asio::awaitable<void> leave(std::shared_ptr<node_runtime> on,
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

    explicit flushing(std::shared_ptr<node_runtime> on)
        : on_{std::move(on)}, spread_{on_->logic().engine(), on_->now()}, sends_{on_->open_sends()} {}
    flushing(flushing const&) = delete;
    flushing& operator=(flushing const&) = delete;
    /// Cancels the questions that are under way, so none of them calls this object later.
    ~flushing() {
        for (auto const& one : questions_) one->cancel();
    }

private:
    using state = peerkit::node::flush::state;

    /// Further callers of `leave` wait for the first one.
    [[nodiscard]] static asio::awaitable<void> deliver_once(std::shared_ptr<node_runtime> on) {
        if (auto const begun = on->last_delivery()) co_return co_await begun->wait();
        detail::at_exit const ends{[over = on->begin_last_delivery()] { over->open(); }};
        flushing all{on};
        co_await all.wait(on->logic().engine().numbers().leave_patience, true);
        all.report_what_is_left();
    }

    [[nodiscard]] asio::awaitable<void> wait(duration timeout, bool leaves) {
        time_point const end = saturating_add(on_->now(), timeout);
        while (!on_->stopped() && on_->logic().running()) {
            while (!sends_.empty() && sends_.back()->finished()) sends_.pop_back();
            std::erase_if(questions_, [](auto const& one) { return one->finished(); });
            for (auto& question : spread_.step(on_->logic().engine(), on_->now())) ask(std::move(question));
            bool const spread = spread_.current() == state::confirmed || (leaves && spread_.current() == state::alone);
            if ((spread && sends_.empty()) || on_->now() >= end) break;
            co_await pause_for(on_->executor(), on_->stopping(), std::chrono::milliseconds{5});
        }
    }
    void ask(peerkit::node::flush::question question) {
        auto const take = [this](member_answer const& got) { spread_.on_answer(got.from, got.answer, on_->now()); };
        questions_.push_back(std::make_shared<member_request>(question.to, take));
        on_->begin_own_request({question.to, std::string{wire::flush_topic}, std::move(question.payload),
                                peerkit::node::flush::question_timeout},
                               questions_.back());
    }

    /// How many items of each kind are not confirmed.
    [[nodiscard]] std::vector<std::pair<std::size_t, char const*>> unconfirmed(std::size_t failed_sends) const {
        auto const open = std::ranges::count_if(sends_, [](auto const& one) { return !one->finished(); });
        return {{failed_sends + static_cast<std::size_t>(open), "messages"},
                {spread_.entries_left(), "entries"},
                {spread_.broadcasts_left(), "broadcasts"}};
    }
    void report_what_is_left() const {
        using enum membership::member_state;
        auto const& engine = on_->logic().engine();
        bool const is_last = engine.alive_count() == 1 && engine.count(left) != 0 && engine.count(dead) == 0;
        std::string text;
        std::size_t total = 0;
        for (auto const& [count, kind] : unconfirmed(0)) {
            if (count != 0) text.append(total == 0 ? "" : ", ").append(kind).append(": " + std::to_string(count));
            total += count;
        }
        if (total == 0 || is_last) return;
        on_->tell_notice({discovery::notice::severity::warning,
                          {net_error::not_delivered, total},
                          "the node leaves, but members have not confirmed all that it has accepted (" + text + ')',
                          true});
    }

    std::shared_ptr<node_runtime> on_;
    peerkit::node::flush spread_;
    std::vector<std::shared_ptr<pending_operation>> sends_, questions_;
};

} // namespace net
PEERKIT_END_NAMESPACE

#endif
