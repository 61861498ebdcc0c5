// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of net/detail/node/inbox.hpp.
#ifndef PEERKIT_NET_IMPL_NODE_INBOX_IPP
#define PEERKIT_NET_IMPL_NODE_INBOX_IPP

#include <peerkit/net/detail/node/inbox.hpp>

#include <peerkit/net/detail/io/tasks.hpp>
#include <peerkit/net/detail/node/slow_handler_warning.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// A node, for handlers that run on other threads.
class inbox::distant_host final : public handler_host {
public:
    distant_host(asio::any_io_executor node, std::weak_ptr<handler_host> host)
        : node_{std::move(node)}, host_{std::move(host)} {}

    void answer(gossip::request_id to, byte_view with) override {
        post([to, bytes = std::vector<std::byte>{with.begin(), with.end()}](handler_host& host) {
            host.answer(to, bytes);
        });
    }
    void spawn(asio::awaitable<void> what) override {
        post([shared = std::make_shared<asio::awaitable<void>>(std::move(what))](handler_host& host) {
            host.spawn(std::move(*shared));
        });
    }
    void handler_failed(gossip::delivery const& what, std::string_view why) override {
        post([what, text = std::string{why}](handler_host& host) { host.handler_failed(what, text); });
    }
    void handler_ended(gossip::delivery const& what) override {
        if (what.confirms != gossip::request_id{}) post([what](handler_host& host) { host.handler_ended(what); });
    }
    void redeliver(message const& waiting) override {
        post([waiting](handler_host& host) { host.redeliver(waiting); });
    }

private:
    template <typename Call>
    void post(Call call) {
        post_task(node_, [host = host_, call = std::move(call)] {
            if (auto const there = host.lock()) call(*there);
        });
    }
    asio::any_io_executor node_;
    std::weak_ptr<handler_host> host_;
};

template <typename Call>
void inbox::run(std::unique_lock<std::mutex>& locked, strand* order, Call const& call) {
    if (empty())
        rest();
    else
        arrived_.notify_one();
    auto const previous =
        order != nullptr ? std::exchange(order->owner_, std::this_thread::get_id()) : std::thread::id{};
    locked.unlock();
    at_exit const release{[&] {
        locked.lock();
        if (order == nullptr) return;
        order->owner_ = previous;
        released_.notify_all();
        if (!empty()) arrived_.notify_one();
    }};
    call();
}

PEERKIT_DECL inbox::inbox() = default;
PEERKIT_DECL inbox::~inbox() = default;

PEERKIT_DECL void inbox::push(gossip::event const& e) {
    std::lock_guard const locked{mutex_};
    events_.push(e);
    wake();
}

PEERKIT_DECL void inbox::push(discovery::notice const& notice) {
    std::lock_guard const locked{mutex_};
    notices_.push_back(notice);
    if (notices_.size() > most) {
        notices_.pop_front();
        ++dropped_notices_;
    }
    if (on_notice_) wake();
}

PEERKIT_DECL void inbox::on_notice(discovery::notice_handler handler) {
    auto replaced = handler ? std::make_shared<discovery::notice_handler const>(std::move(handler)) : nullptr;
    std::lock_guard const locked{mutex_};
    on_notice_.swap(replaced);
    if (empty())
        rest();
    else
        wake();
}

PEERKIT_DECL void inbox::interrupt() {
    std::lock_guard const locked{mutex_};
    ++interrupts_;
    arrived_.notify_all();
}

PEERKIT_DECL void inbox::push(std::function<void()> call, std::shared_ptr<strand> order) {
    std::lock_guard const locked{mutex_};
    calls_.push_back({std::move(call), std::move(order)});
    wake();
}

PEERKIT_DECL void inbox::wait_until_free(strand const& order) {
    std::unique_lock locked{mutex_};
    released_.wait(locked, [&] { return order.is_free(); });
}

PEERKIT_DECL message_handler inbox::relay(asio::any_io_executor node, message_handler handler) {
    return [self = shared_from_this(), node = std::move(node),
            shared = std::make_shared<message_handler>(std::move(handler))](std::shared_ptr<handler_host> const& on,
                                                                            gossip::incoming const& m) {
        if (!self->admits(m.what))
            return on->handler_failed(m.what, "too many messages are waiting for the application");
        on->handler_deferred(m.what);
        self->push([shared, host = std::make_shared<distant_host>(node, on), copy = message::copy_of(m),
                    deadline = on->deadline_of(m.what), ticket = access_ticket{*on}] {
            if (deadline <= system_steady_clock{}.now()) return; // its sender has given up
            if (ticket.expired()) return host->redeliver(copy);
            (*shared)(host, gossip::incoming{copy.what, copy.payload});
            host->handler_ended(copy.what);
        });
    };
}

PEERKIT_DECL std::size_t inbox::take(duration patience, std::function<void(gossip::event const&)> const& tell) {
    std::unique_lock locked{mutex_};
    if (patience > duration::zero()) {
        auto const time = std::min<duration>(patience, std::chrono::hours{24});
        arrived_.wait_for(locked, time, [this] {
            return interrupts_ != 0 || has_event() || has_notice() || next_call() != calls_.end();
        });
        if (interrupts_ != 0) --interrupts_;
    }
    std::size_t const count = size(); // not those that come meanwhile
    std::size_t taken = 0;
    for (; taken < count; ++taken) {
        if (has_event()) {
            run(locked, &event_order_, [&, event = *next_event()] { tell(event); });
        } else if (has_notice()) {
            auto handler = on_notice_;
            // Released before the lock is taken again, like the calls below.
            run(locked, &event_order_, [&, notice = next_notice()] { (*std::exchange(handler, nullptr))(notice); });
        } else if (auto const found = next_call(); found != calls_.end()) {
            queued_call next = std::move(*found);
            calls_.erase(found);
            // Destroyed before the lock is taken again, because it may own the application's objects.
            run(locked, next.order.get(), [&] { std::exchange(next.call, nullptr)(); });
        } else {
            break;
        }
    }
    return taken;
}

PEERKIT_DECL void inbox::clear() {
    std::lock_guard const locked{mutex_};
    while (events_.pop()) {}
    calls_.clear();
    notices_.clear();
    dropped_ = 0;
    dropped_notices_ = 0;
    rest();
}

PEERKIT_DECL std::deque<inbox::queued_call>::iterator inbox::next_call() {
    return std::ranges::find_if(calls_, [](queued_call const& next) { return !next.order || next.order->is_free(); });
}

PEERKIT_DECL bool inbox::admits(gossip::delivery const& what) {
    std::lock_guard const locked{mutex_};
    if (calls_.size() < most) return true;
    bool const has_result = what.awaited() != gossip::request_id{};
    if (!has_result && dropped_ != std::numeric_limits<std::uint32_t>::max()) ++dropped_;
    return false;
}

PEERKIT_DECL std::optional<gossip::event> inbox::next_event() {
    if (dropped_ == 0) return events_.pop();
    return gossip::event{
        .kind = gossip::event_kind::lagged, .what = error{net_error::inbox_full}, .count = std::exchange(dropped_, 0U)};
}

PEERKIT_DECL discovery::notice inbox::next_notice() {
    if (dropped_notices_ != 0) return slow_handler_warning("the notice handler", std::exchange(dropped_notices_, 0U));
    discovery::notice next = std::move(notices_.front());
    notices_.pop_front();
    return next;
}

PEERKIT_DECL std::size_t inbox::size() const noexcept {
    std::size_t const notices = on_notice_ ? notices_.size() + (dropped_notices_ != 0 ? 1U : 0U) : 0U;
    return events_.size() + calls_.size() + (dropped_ != 0 ? 1U : 0U) + notices;
}

PEERKIT_DECL void inbox::wake() {
    if (!std::exchange(awake_, true)) waiting_.raise();
    arrived_.notify_one();
}

PEERKIT_DECL void inbox::rest() noexcept {
    if (std::exchange(awake_, false)) waiting_.lower();
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
