// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The implementation that all blocking wrappers share.
#ifndef PEERKIT_DATA_IO_ON_NODE_THREAD_HPP
#define PEERKIT_DATA_IO_ON_NODE_THREAD_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/net/node_thread.hpp>
#include <peerkit/net/subscription.hpp>

#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// Creates, calls and destroys a `Part` on the node's thread. It may outlive the node.
template <typename Node, typename Part>
class on_node_thread {
    using thread_pointer = std::shared_ptr<node_runner>;

public:
    /// Has `poll` run the calls of one handler, in order and one at a time.
    class poll_queue {
    public:
        explicit poll_queue(thread_pointer const& thread) : thread_{thread}, inbox_{thread->inbox()} {}

        void push(std::function<void()> work) const { inbox_->push(std::move(work), order_); }
        /// Waits for a call on another thread to return, unless that call could be waiting for this thread.
        void join() const {
            if (auto const thread = thread_.lock(); thread && !thread->is_own_thread())
                inbox_->wait_until_free(*order_);
        }

    private:
        std::weak_ptr<node_runner> thread_;
        std::shared_ptr<inbox> inbox_;
        std::shared_ptr<inbox::strand> order_ = std::make_shared<inbox::strand>();
    };

    /// @param open returns a `result<Part>` for a `Node&`
    template <typename Open>
    [[nodiscard]] static result<std::shared_ptr<on_node_thread>> make(basic_node_thread<Node>& thread,
                                                                      Open const& open) {
        return thread.call([&](Node& local_node) { return adopt(thread.runner_, open(local_node)); });
    }
    /// Constructs `Part{node, arguments...}` in place.
    template <typename... Arguments>
    [[nodiscard]] static std::shared_ptr<on_node_thread> construct(basic_node_thread<Node>& thread,
                                                                   Arguments... arguments) {
        auto proxy = std::make_shared<on_node_thread>(thread.runner_);
        thread.call([&](Node& local_node) { proxy->part_.emplace(local_node, std::move(arguments)...); });
        return proxy;
    }
    /// Takes over a part that was created on the node's thread.
    [[nodiscard]] static result<std::shared_ptr<on_node_thread>> adopt(thread_pointer const& thread,
                                                                       result<Part> part) {
        if (!part) return fail(part.error());
        auto proxy = std::make_shared<on_node_thread>(thread);
        proxy->part_.emplace(std::move(*part));
        return proxy;
    }
    explicit on_node_thread(thread_pointer thread) noexcept : thread_{std::move(thread)} {}
    on_node_thread(on_node_thread const&) = delete;
    on_node_thread& operator=(on_node_thread const&) = delete;
    ~on_node_thread() {
        thread_->call([this] { part_.reset(); });
    }

    /// Returns `f(Part&)`, as `basic_node_thread::call` does.
    template <typename F>
    auto call(F const& f) {
        return thread_->call([&] { return f(*part_); });
    }
    /// Only for the part's thread-safe functions.
    [[nodiscard]] Part& unsynchronised() noexcept { return *part_; }
    [[nodiscard]] thread_pointer const& thread() const noexcept { return thread_; }
    [[nodiscard]] bool is_node_thread() const noexcept { return thread_->is_own_thread(); }

    [[nodiscard]] poll_queue make_poll_queue() const { return poll_queue{thread_}; }
    /// Returns a function that turns the exception that is being handled into a notice about `name`.
    [[nodiscard]] std::function<void()> exception_reporter(std::string name) const {
        return [&thread = *thread_, name = std::move(name)] { thread.log_exception(name); };
    }

    /// Returns a subscription that calls `end`, ends `inner` on the node's thread, and waits for a running handler.
    [[nodiscard]] static subscription wrap(std::shared_ptr<on_node_thread> const& self, subscription inner,
                                           poll_queue queue, std::function<void()> end) {
        return subscription{[weak = std::weak_ptr{self}, end = std::move(end), queue = std::move(queue),
                             held = std::make_shared<subscription>(std::move(inner))] {
            end();
            if (auto const alive = weak.lock()) alive->call([&](Part&) { held->reset(); });
            queue.join();
        }};
    }

private:
    thread_pointer thread_;
    std::optional<Part> part_;
};

/// A part with a single replaceable handler. Its changes accumulate in a `Pending` until `poll` reports them together.
template <typename Node, typename Part, typename Handler, typename Pending>
class polled_part {
public:
    using proxy = on_node_thread<Node, Part>;

    explicit polled_part(std::shared_ptr<proxy> part)
        : part_{std::move(part)}, state_{std::make_shared<state>(part_)}, closer_{[self = state_] {
              self->handler.set(nullptr);
              self->queue.join();
          }} {}

    struct state {
        explicit state(std::shared_ptr<proxy> const& owner) : part{owner}, queue{owner->make_poll_queue()} {}

        std::weak_ptr<proxy> part;
        typename proxy::poll_queue queue;
        replaceable_handler<Handler> handler;
        std::mutex mutex;
        std::optional<Pending> pending;
    };

    [[nodiscard]] proxy* operator->() const noexcept { return part_.get(); }

    /// Sets the application's handler, and returns the one to install in the part. That calls
    /// `add(optional<Pending>&, change...)` on the node's thread, and has `poll` call `report(state&, Pending)`.
    template <typename Add, typename Report>
    [[nodiscard]] Handler set_handler(Handler handler, Add add, Report report) {
        bool const is_empty = !handler;
        state_->handler.set(std::move(handler));
        if (is_empty) return {};
        return [self = state_, add, report](auto const&... change) {
            std::lock_guard const locked{self->mutex};
            if (!self->pending) self->queue.push([weak = std::weak_ptr{self}, report] { flush(weak.lock(), report); });
            add(self->pending, change...);
        };
    }

private:
    template <typename Report>
    static void flush(std::shared_ptr<state> const& self, Report const& report) {
        if (!self) return;
        std::unique_lock locked{self->mutex};
        auto const pending = std::exchange(self->pending, std::nullopt);
        locked.unlock();
        if (pending) report(*self, *pending);
    }

    std::shared_ptr<proxy> part_;
    std::shared_ptr<state> state_;
    subscription closer_;
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
