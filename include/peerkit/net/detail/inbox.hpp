// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What a node on a thread of its own hands over to the program's threads.
#ifndef PEERKIT_NET_DETAIL_INBOX_HPP
#define PEERKIT_NET_DETAIL_INBOX_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/delivery.hpp>
#include <peerkit/gossip/event.hpp>
#include <peerkit/gossip/event_queue.hpp>
#include <peerkit/gossip/topics.hpp>
#include <peerkit/net/message.hpp>
#include <peerkit/net/system.hpp>

#include <asio/any_io_executor.hpp>
#include <asio/awaitable.hpp>
#include <asio/post.hpp>

#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// A value that one thread replaces, and that others read without a lock. `std::atomic<std::shared_ptr>` has a lock
/// inside, and in libstdc++ 12 also a data race.
template <typename T>
class published {
public:
    [[nodiscard]] std::shared_ptr<T const> load() const noexcept {
        for (;;) {
            std::size_t const at = current_;
            ++readers_[at];
            auto copy = current_ == at ? values_[at] : nullptr; // else the writer may be replacing it
            --readers_[at];
            if (copy) return copy;
        }
    }
    /// @param next not null
    void store(std::shared_ptr<T const> next) noexcept {
        std::size_t const spare = 1 - current_;
        while (readers_[spare] != 0) std::this_thread::yield(); // only readers that began before the last store
        values_[spare] = std::move(next);
        current_ = spare;
    }

private:
    std::array<std::shared_ptr<T const>, 2> values_{std::make_shared<T const>(), nullptr};
    mutable std::array<std::atomic<unsigned>, 2> readers_{};
    std::atomic<std::size_t> current_{0};
};

/// Events and messages of a node that wait until the program takes them. All functions may be called on any thread.
class inbox : public std::enable_shared_from_this<inbox> {
public:
    /// So many events wait, and so many messages.
    static constexpr std::size_t most = 1024;

    inbox() {
        std::array<int, 2> ends{-1, -1};
        if (::pipe(ends.data()) != 0) return;
        readable_ = owned_fd{ends[0]};
        writable_ = owned_fd{ends[1]};
        for (int const end : ends) {
            close_on_exec(end);
            ::fcntl(end, F_SETFL, O_NONBLOCK);
        }
    }

    /// Readable while something waits; -1 if the system has no descriptor left.
    [[nodiscard]] int descriptor() const noexcept { return readable_.get(); }

    void push(gossip::event const& e) {
        std::lock_guard const locked{mutex_};
        events_.push(e);
        wake();
    }
    void push(std::function<void()> call) {
        std::lock_guard const locked{mutex_};
        calls_.push_back(std::move(call));
        wake();
    }
    /// Returns a handler for the node that has `handler` called by `take`.
    /// @param node the executor of the node, on which the answers are sent
    [[nodiscard]] message_handler relay(asio::any_io_executor node, message_handler handler) {
        return [self = shared_from_this(), node = std::move(node),
                shared = std::make_shared<message_handler>(std::move(handler))](std::shared_ptr<handler_host> const& on,
                                                                                gossip::incoming const& m) {
            if (self->is_full()) return on->handler_failed(m.what, "too many messages wait for the program");
            self->push([shared, host = std::make_shared<distant_host>(node, on), copy = message::copy_of(m)] {
                (*shared)(host, gossip::incoming{copy.what, copy.payload});
            });
        };
    }

    /// Calls what waits, and `tell` for each event. Returns how many there were.
    /// @param patience how long to wait for the first one
    template <typename Tell>
    std::size_t take(duration patience, Tell&& tell) {
        std::unique_lock locked{mutex_};
        if (patience > duration::zero()) {
            auto const time = std::min<duration>(patience, std::chrono::hours{24});
            arrived_.wait_for(locked, time, [this] { return !empty(); });
        }
        std::size_t const count = events_.size() + calls_.size(); // not those that come meanwhile
        for (std::size_t i = 0; i < count && !empty(); ++i) {
            auto const event = events_.pop();
            std::function<void()> call;
            if (!event) {
                call = std::move(calls_.front());
                calls_.pop_front();
            }
            if (empty()) rest();
            locked.unlock();
            if (event)
                tell(*event);
            else
                call();
            locked.lock();
        }
        return count;
    }
    /// Drops everything.
    void clear() {
        std::lock_guard const locked{mutex_};
        while (events_.pop()) {}
        calls_.clear();
        rest();
    }

private:
    /// A node, for handlers that run on other threads.
    class distant_host final : public handler_host {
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

    private:
        template <typename Call>
        void post(Call call) {
            asio::post(node_, [host = host_, call = std::move(call)] {
                if (auto const there = host.lock()) call(*there);
            });
        }
        asio::any_io_executor node_;
        std::weak_ptr<handler_host> host_;
    };

    [[nodiscard]] bool is_full() {
        std::lock_guard const locked{mutex_};
        return calls_.size() >= most;
    }
    [[nodiscard]] bool empty() const noexcept { return events_.empty() && calls_.empty(); }
    void wake() {
        if (!std::exchange(awake_, true)) (void)!::write(writable_.get(), "", 1);
        arrived_.notify_one();
    }
    void rest() noexcept {
        char byte = 0;
        if (std::exchange(awake_, false)) (void)!::read(readable_.get(), &byte, 1);
    }

    std::mutex mutex_;
    std::condition_variable arrived_;
    gossip::event_queue events_{most};
    std::deque<std::function<void()>> calls_;
    owned_fd readable_, writable_;
    bool awake_ = false; ///< the descriptor is readable
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
