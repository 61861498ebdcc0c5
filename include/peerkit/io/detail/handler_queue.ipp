// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of io/detail/handler_queue.hpp.
#ifndef PEERKIT_IO_DETAIL_HANDLER_QUEUE_IPP
#define PEERKIT_IO_DETAIL_HANDLER_QUEUE_IPP

#include <peerkit/io/detail/handler_queue.hpp>
#include <peerkit/io/detail/virtual_time.hpp>

#include <asio/post.hpp>
#include <asio/this_coro.hpp>
#include <asio/use_awaitable.hpp>

#include <deque>
#include <map>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

class handler_queue::backlog {
public:
    void push(call next, std::size_t cost, std::string key, std::size_t capacity) {
        cost_ += cost;
        if (auto const found = by_key_.find(key); found != by_key_.end()) {
            cost_ -= std::exchange(found->second->cost, cost);
            found->second->start = std::move(next);
        } else {
            item& added = items_.emplace_back(item{std::move(next), cost, std::move(key)});
            if (!added.key.empty()) by_key_.emplace(added.key, &added);
        }
        for (; cost_ > capacity && items_.size() > 1; ++dropped_) pop();
    }
    call pop() {
        by_key_.erase(items_.front().key);
        cost_ -= items_.front().cost;
        call oldest = std::move(items_.front().start);
        items_.pop_front();
        return oldest;
    }
    [[nodiscard]] bool empty() const noexcept { return items_.empty(); }
    [[nodiscard]] std::size_t take_dropped() noexcept { return std::exchange(dropped_, 0); }

private:
    struct item {
        call start;
        std::size_t cost;
        std::string key;
    };

    std::deque<item> items_;
    std::map<std::string_view, item*> by_key_;
    std::size_t cost_ = 0;
    std::size_t dropped_ = 0;
};

PEERKIT_DECL void handler_queue::push(call next, std::size_t cost, std::string key) {
    if (!options_.is_open()) return;
    auto waiting = backlog_.lock();
    if (!waiting) {
        backlog_ = waiting = std::make_shared<backlog>();
        options_.spawn(drain(weak_from_this(), waiting, options_.on_exception));
    }
    waiting->push(std::move(next), cost, std::move(key), options_.capacity);
}

PEERKIT_DECL handler_queue::call handler_queue::take(std::weak_ptr<handler_queue> const& queue, backlog& waiting) {
    auto const self = queue.lock();
    if (!self) return {};
    if (waiting.empty() || !self->options_.is_open()) {
        self->backlog_.reset();
        return {};
    }
    std::size_t const dropped = waiting.take_dropped();
    return dropped != 0 ? self->options_.on_overflow(dropped) : waiting.pop();
}

PEERKIT_DECL asio::awaitable<void> handler_queue::drain(std::weak_ptr<handler_queue> queue,
                                                        std::shared_ptr<backlog> waiting,
                                                        std::function<void()> on_exception) {
    auto const executor = co_await asio::this_coro::executor;
    auto const clock = executor_clock::of(executor);
    for (time_point yield_at = clock.now() + time_slice;;) {
        // A coroutine that never suspends would otherwise block the node for the whole backlog.
        if (clock.now() >= yield_at) {
            co_await asio::post(executor, asio::use_awaitable);
            yield_at = clock.now() + time_slice;
        }
        call const current = take(queue, *waiting);
        if (!current) co_return;
        try {
            asio::awaitable<void> work = current();
            if (work.valid()) co_await std::move(work);
        } catch (...) {
            if (!on_exception) throw;
            on_exception();
        }
    }
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
