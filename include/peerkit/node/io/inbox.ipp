// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Queueing, overflow and strand ordering of the inbox.
#ifndef PEERKIT_NODE_IO_INBOX_IPP
#define PEERKIT_NODE_IO_INBOX_IPP

#include <peerkit/node/io/inbox.hpp>

#include <peerkit/io/detail/tasks.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// Proxy for a `handler_host` that posts each call to the node's executor, so that any thread can use it.
class inbox::host_proxy final : public handler_host {
public:
    host_proxy(asio::any_io_executor node, std::weak_ptr<handler_host> host)
        : node_{std::move(node)}, host_{std::move(host)} {}

    void answer(gossip::request_id id, byte_view response) override {
        post([id, bytes = std::vector<std::byte>{response.begin(), response.end()}](handler_host& host) {
            host.answer(id, bytes);
        });
    }
    void spawn(asio::awaitable<void> work) override {
        post([shared = std::make_shared<asio::awaitable<void>>(std::move(work))](handler_host& host) {
            host.spawn(std::move(*shared));
        });
    }
    void handler_failed(gossip::delivery const& delivery, std::string_view reason) override {
        post([delivery, text = std::string{reason}](handler_host& host) { host.handler_failed(delivery, text); });
    }
    void handler_ended(gossip::delivery const& delivery) override {
        if (delivery.confirms != gossip::request_id{})
            post([delivery](handler_host& host) { host.handler_ended(delivery); });
    }
    void redeliver(message const& queued) override {
        post([queued](handler_host& host) { host.redeliver(queued); });
    }

private:
    template <typename Call>
    void post(Call call) {
        post_task(node_, [host = host_, call = std::move(call)] {
            if (auto const locked = host.lock()) call(*locked);
        });
    }
    asio::any_io_executor node_;
    std::weak_ptr<handler_host> host_;
};

template <typename Call>
void inbox::run(std::unique_lock<std::mutex>& locked, strand* order, Call const& call) {
    if (empty())
        clear_ready();
    else
        work_arrived_.notify_one();
    // A handler may poll recursively, so restore the strand's previous owner instead of clearing it.
    auto const previous =
        order != nullptr ? std::exchange(order->owner_, std::this_thread::get_id()) : std::thread::id{};
    locked.unlock();
    at_exit const release{[&] {
        locked.lock();
        if (order == nullptr) return;
        order->owner_ = previous;
        strand_released_.notify_all();
        if (!empty()) work_arrived_.notify_one();
    }};
    call();
}

PEERKIT_DECL inbox::inbox() = default;
PEERKIT_DECL inbox::~inbox() = default;

PEERKIT_DECL void inbox::set_event_capacity(event_capacity limits) {
    std::lock_guard const locked{mutex_};
    events_ = event_queue{limits};
}

PEERKIT_DECL void inbox::push(gossip::event const& event) {
    std::lock_guard const locked{mutex_};
    events_.push(event);
    signal_ready();
}

PEERKIT_DECL void inbox::push(discovery::notice const& notice) {
    std::lock_guard const locked{mutex_};
    notices_.push(notice);
    if (on_notice_) signal_ready();
}

PEERKIT_DECL void inbox::on_notice(discovery::notice_handler handler) {
    auto replaced = handler ? std::make_shared<discovery::notice_handler const>(std::move(handler)) : nullptr;
    std::lock_guard const locked{mutex_};
    on_notice_.swap(replaced);
    if (empty())
        clear_ready();
    else
        signal_ready();
}

PEERKIT_DECL void inbox::interrupt() {
    std::lock_guard const locked{mutex_};
    ++interrupts_;
    work_arrived_.notify_all();
}

PEERKIT_DECL void inbox::push(std::function<void()> call, std::shared_ptr<strand> order) {
    enqueue({std::move(call), std::move(order)});
}

PEERKIT_DECL void inbox::enqueue(queued_call call) {
    std::lock_guard const locked{mutex_};
    calls_.push_back(std::move(call));
    signal_ready();
}

PEERKIT_DECL void inbox::wait_until_free(strand const& order) {
    std::unique_lock locked{mutex_};
    strand_released_.wait(locked, [&] { return order.is_free(); });
}

PEERKIT_DECL message_handler inbox::defer_to_poll(asio::any_io_executor node, message_handler handler) {
    return [self = shared_from_this(), node = std::move(node),
            shared = std::make_shared<message_handler>(std::move(handler))](std::shared_ptr<handler_host> const& origin,
                                                                            gossip::incoming const& received) {
        if (!self->try_admit(received.what))
            return origin->handler_failed(received.what, "too many messages are waiting for the application");
        origin->handler_deferred(received.what);
        auto call = [shared, host = std::make_shared<host_proxy>(node, origin), copy = message::copy_of(received),
                     deadline = origin->deadline_of(received.what), ticket = access_ticket{*origin}] {
            if (deadline <= system_steady_clock{}.now()) return; // the sender has timed out
            // A member may have lost access while this message was queued, so the node must check its sender.
            if (ticket.expired()) return host->redeliver(copy);
            (*shared)(host, gossip::incoming{copy.what, copy.payload});
            host->handler_ended(copy.what);
        };
        self->enqueue({std::move(call), nullptr, received.what.awaited(), received.what.from});
    };
}

PEERKIT_DECL std::size_t inbox::poll(duration timeout, std::function<void(gossip::event const&)> const& on_event) {
    std::unique_lock locked{mutex_};
    poller current;
    pollers_.push_back(&current);
    at_exit const on_exit{[&] {
        std::erase(pollers_, &current);
        polled_until_ = system_steady_clock{}.now() + max_poll_gap;
    }};
    if (timeout > duration::zero()) {
        auto const capped = std::min<duration>(timeout, std::chrono::hours{24});
        work_arrived_.wait_for(locked, capped, [this] {
            return interrupts_ != 0 || has_event() || has_notice() || next_call() != calls_.end();
        });
        if (interrupts_ != 0) --interrupts_;
    }
    std::size_t const count = size(); // excludes later arrivals, so that a busy node cannot trap the caller
    std::size_t calls_made = 0;
    for (; calls_made < count; ++calls_made) {
        if (has_event()) {
            run(locked, &event_order_, [&, event = *next_event()] { on_event(event); });
        } else if (has_notice()) {
            auto handler = on_notice_;
            // Release the handler while unlocked, for the same reason as below.
            run(locked, &event_order_, [&, notice = *notices_.pop()] { (*std::exchange(handler, nullptr))(notice); });
        } else if (auto const found = next_call(); found != calls_.end()) {
            queued_call next = std::move(*found);
            calls_.erase(found);
            current.request = next.request;
            // Destroy the call while unlocked: it may own objects whose destructors use the inbox.
            run(locked, next.order.get(), [&] { std::exchange(next.call, nullptr)(); });
            current.request = {};
        } else {
            break;
        }
    }
    return calls_made;
}

PEERKIT_DECL void inbox::clear() {
    std::lock_guard const locked{mutex_};
    while (events_.pop()) {}
    calls_.clear();
    while (notices_.pop()) {}
    dropped_messages_ = 0;
    clear_ready();
}

PEERKIT_DECL void inbox::set_leaving(bool is_leaving) {
    std::lock_guard const locked{mutex_};
    for (poller* const active : pollers_) {
        if (active->thread == std::this_thread::get_id()) active->is_leaving = is_leaving;
    }
}

PEERKIT_DECL std::vector<gossip::request_id> inbox::blocked_requests() {
    std::lock_guard const locked{mutex_};
    std::vector<gossip::request_id> blocked;
    for (poller const* const active : pollers_) {
        if (active->is_leaving && active->request != gossip::request_id{}) blocked.push_back(active->request);
    }
    return blocked;
}

PEERKIT_DECL bool inbox::is_polled() {
    std::lock_guard const locked{mutex_};
    return system_steady_clock{}.now() < polled_until_ || !std::ranges::all_of(pollers_, &poller::is_leaving);
}

PEERKIT_DECL std::vector<gossip::request_id> inbox::take_requests(std::optional<node_id> const& spared) {
    std::deque<queued_call> all; // destroyed after unlocking: a call may own objects whose destructors use the inbox
    std::lock_guard const locked{mutex_};
    all.swap(calls_);
    std::vector<gossip::request_id> taken;
    for (queued_call& queued : all) {
        if (queued.request == gossip::request_id{} || queued.from == spared)
            calls_.push_back(std::move(queued));
        else
            taken.push_back(queued.request);
    }
    if (empty()) clear_ready();
    return taken;
}

PEERKIT_DECL std::deque<inbox::queued_call>::iterator inbox::next_call() {
    return std::ranges::find_if(calls_, [](queued_call const& next) { return !next.order || next.order->is_free(); });
}

PEERKIT_DECL bool inbox::try_admit(gossip::delivery const& delivery) {
    std::lock_guard const locked{mutex_};
    if (calls_.size() < capacity) return true;
    bool const has_result = delivery.awaited() != gossip::request_id{};
    if (!has_result && dropped_messages_ != std::numeric_limits<std::uint32_t>::max()) ++dropped_messages_;
    return false;
}

PEERKIT_DECL std::optional<gossip::event> inbox::next_event() {
    if (dropped_messages_ == 0) return events_.pop();
    return gossip::event{.kind = gossip::event_kind::lagged,
                         .what = error{net_error::inbox_full},
                         .count = std::exchange(dropped_messages_, 0U)};
}

PEERKIT_DECL std::size_t inbox::size() const noexcept {
    std::size_t const notices = on_notice_ ? notices_.size() : 0U;
    return events_.size() + calls_.size() + (dropped_messages_ != 0 ? 1U : 0U) + notices;
}

PEERKIT_DECL void inbox::signal_ready() {
    if (!std::exchange(is_ready_, true)) ready_flag_.raise();
    work_arrived_.notify_one();
}

PEERKIT_DECL void inbox::clear_ready() noexcept {
    if (std::exchange(is_ready_, false)) ready_flag_.lower();
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
