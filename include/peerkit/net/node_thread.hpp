// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A node on a thread of its own, for programs that do not use Asio.
#ifndef PEERKIT_NET_NODE_THREAD_HPP
#define PEERKIT_NET_NODE_THREAD_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/delivery.hpp>
#include <peerkit/gossip/event.hpp>
#include <peerkit/gossip/event_queue.hpp>
#include <peerkit/gossip/topics.hpp>
#include <peerkit/net/cancellation.hpp>
#include <peerkit/net/detail/node/inbox.hpp>
#include <peerkit/net/error.hpp>
#include <peerkit/net/event_channel.hpp>
#include <peerkit/net/message.hpp>
#include <peerkit/net/node.hpp>
#include <peerkit/net/node_config.hpp>
#include <peerkit/net/system.hpp>
#include <peerkit/sys/descriptor.hpp>
#include <peerkit/wire/user_message.hpp>

#include <asio/any_io_executor.hpp>
#include <asio/awaitable.hpp>
#include <asio/bind_cancellation_slot.hpp>
#include <asio/cancellation_signal.hpp>
#include <asio/co_spawn.hpp>
#include <asio/error_code.hpp>
#include <asio/executor_work_guard.hpp>
#include <asio/io_context.hpp>
#include <asio/post.hpp>
#include <asio/steady_timer.hpp>
#include <asio/use_awaitable.hpp>

#include <array>
#include <atomic>
#include <cerrno>
#include <chrono>
#include <concepts>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <exception>
#include <functional>
#include <future>
#include <limits>
#include <memory>
#include <mutex>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <system_error>
#include <thread>
#include <type_traits>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {
namespace detail {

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

template <typename Node, typename Part>
class on_node_thread;

} // namespace detail

/// A node on a thread of its own. The program calls it from any thread, and needs no Asio. `net::node_thread` is the
/// one for `net::node`.
///
/// Functions that ask the node wait for its answer. Events and messages wait until the program takes them with `poll`,
/// so its handlers run on the program's thread and need no locks:
/// - a game calls `node.poll()` once a frame;
/// - a program with `epoll`, `poll` or Qt waits until `descriptor()` is readable, and then calls `poll()`;
/// - a program without a loop calls `node.poll(100ms)`.
///
/// The destructor stops the node. Coroutines and timers that the program has started on the node's executor then have
/// one second to end, and are destroyed after that. Maps, topics and owners may outlive it. Do not destroy it on the
/// node's own thread.
///
/// @par Thread safety
/// All functions may be called on any thread. If several threads call `poll`, message handlers run concurrently, while
/// the event handler, each subscription and each watcher still get one call at a time, in order.
/// @par Example
/// @code
/// auto node = net::node_thread::start(std::move(config));
/// if (!node) return log(node.error().message());
/// node->on_event([](gossip::event const& e) { log(to_string(e.kind)); });
/// while (!done) {
///     node->poll(); // calls the handlers
///     draw_frame(*node->members());
/// }
/// @endcode
template <typename Node>
class basic_node_thread {
public:
    /// A list of members that does not change any more.
    using member_list = std::shared_ptr<std::vector<member_info> const>;

    /// Creates a node on a new thread without starting it. Register handlers and open maps, then call `start()`, so
    /// that no request arrives before its handler. The arguments are those of `Node::create`, without the executor.
    /// @par Errors
    /// those of `Node::create`; `net_error::no_thread`
    template <typename... Arguments>
    [[nodiscard]] static result<basic_node_thread> create(node_config config, Arguments... arguments) {
        return spawn(
            [&](auto const& executor) { return Node::create(executor, std::move(config), std::move(arguments)...); });
    }
    /// Starts a node that `create` returned.
    /// @par Errors
    /// those of `node_base::start`
    [[nodiscard]] result<void> start() {
        return call([this](Node& n) { return running_->start(n); });
    }

    /// Makes a node, and starts it on a new thread.
    /// @param set_up called on the new thread before the node starts, for handlers that run there
    /// @par Errors
    /// those of `Node::create` and `node_base::start`; `net_error::no_thread`
    [[nodiscard]] static result<basic_node_thread> start(node_config config, std::function<void(Node&)> set_up = {}) {
        return launch([&](auto const& executor) { return Node::create(executor, std::move(config)); }, set_up);
    }
    /// Starts a node with an announcement handler that takes constructor arguments.
    /// @par Example
    /// @code
    /// using closed_node = net::basic_node<net::node::policies::with_announcements<gossip::allow_list>>;
    /// auto node = net::basic_node_thread<closed_node>::start(std::move(config), gossip::allow_list{{member}});
    /// @endcode
    template <std::same_as<typename Node::policies::announcements> Announcements, typename SetUp = std::nullptr_t>
    [[nodiscard]] static result<basic_node_thread> start(node_config config, Announcements handler, SetUp set_up = {}) {
        auto seats = Node::seats_of(config, std::move(handler));
        if (!seats) return fail(seats.error());
        network_id const network = crypto::network_id_of(config.network);
        return start(std::move(config), network, std::move(*seats), std::move(set_up));
    }
    /// Starts a node with your own policy objects; see the matching overload of `basic_node::create`.
    template <typename SetUp = std::nullptr_t>
    [[nodiscard]] static result<basic_node_thread> start(node_config config, network_id network,
                                                         typename Node::seats seats, SetUp set_up = {}) {
        if constexpr (detail::NotPlainHandler<SetUp, Node&>) detail::reject_handler<SetUp, Node&>();
        return launch(
            [&](auto const& executor) { return Node::create(executor, std::move(config), network, std::move(seats)); },
            std::move(set_up));
    }
    /// @cond
    template <detail::ReturnsAwaitable<Node&> SetUp>
    static result<basic_node_thread> start(node_config, SetUp) {
        detail::reject_handler<SetUp, Node&>();
    }
    /// @endcond

    /// Moves the handle; the thread keeps running. The object moved from may only be destroyed or assigned to.
    basic_node_thread(basic_node_thread&&) noexcept = default;
    /// Stops this node as the destructor does, and takes over the other one.
    basic_node_thread& operator=(basic_node_thread&& from) noexcept {
        basic_node_thread const previous{std::exchange(running_, std::exchange(from.running_, nullptr))};
        return *this;
    }
    /// Stops the node and joins its thread.
    ~basic_node_thread() {
        if (running_) running_->shut_down();
    }

    /// Calls `f(Node&)` on the node's thread, waits, and returns what `f` returns. If that is an `asio::awaitable<T>`,
    /// waits for it as well, and returns the T. An exception of `f` reaches the caller.
    /// @par Example
    /// @code
    /// auto const nearest = own_thread.call([](net::node& n) { return n.nearest(3); });
    /// auto const answers = own_thread.call([&](net::node& n) { return n.request_all({}, "load", "", 1s); });
    /// @endcode
    template <typename F>
    auto call(F&& f) {
        return running_->call(std::forward<F>(f));
    }

    /// Waits until the node has joined another member.
    /// @par Errors
    /// `net_error::not_joined` if the time is over; `net_error::stopped`
    [[nodiscard]] result<void> wait_joined(duration timeout) {
        return call([&](Node& n) { return joined_within(n, timeout); });
    }

    /// Returns all members, dead ones included. Never waits for the node; the list is at most a second old.
    [[nodiscard]] member_list members() const noexcept { return running_->members.load(); }
    /// Returns the id of this node.
    [[nodiscard]] node_id const& id() const noexcept { return running_->id; }

    /// The functions of the node with the same names; those that the node waits for block the caller.
    /// @{
    [[nodiscard]] result<std::uint64_t> broadcast(std::string_view topic, payload_view payload) {
        return call([&](Node& n) { return n.broadcast(topic, payload); });
    }
    [[nodiscard]] result<void> send_reliably(node_id const& to, std::string_view topic, payload_view payload,
                                             duration timeout = std::chrono::seconds{5}) {
        return call([&](Node& n) { return n.send_reliably(to, topic, payload, timeout); });
    }
    [[nodiscard]] result<std::vector<std::byte>> request(node_id const& to, std::string_view topic,
                                                         payload_view payload,
                                                         duration timeout = std::chrono::seconds{5}) {
        return call([&](Node& n) { return n.request(to, topic, payload, timeout); });
    }
    [[nodiscard]] result<void> put(std::string_view key, payload_view value) {
        return call([&](Node& n) { return n.put(key, value); });
    }
    [[nodiscard]] result<void> flush(duration timeout) {
        return call([&](Node& n) { return n.flush(timeout); });
    }
    void leave() {
        call([](Node& n) { return n.leave(); });
    }
    /// @}

    /// Sets the function that `poll` calls for every event. If the program does not call `poll`, the oldest of 1,024
    /// events are dropped, and the event `lagged` says how many.
    void on_event(event_handler handler) { running_->on_event.set(std::move(handler)); }
    /// @cond
    template <detail::NotPlainHandler<gossip::event const&> Handler>
    void on_event(Handler) {
        detail::reject_handler<Handler, gossip::event const&>();
    }
    /// @endcond
    /// Sets the handler that `poll` calls for messages with this topic; see `node_base::on_message`. A reliable message
    /// is confirmed when its handler has returned, and no handler begins after its sender has given up. If 1,024
    /// messages wait already, the sender of a further request or reliable message gets `gossip_error::request_failed`.
    /// Other messages are dropped then, and the event `lagged` with the reason `net_error::inbox_full` says how many.
    /// @par Errors
    /// those of `wire::check_topic`
    template <typename Handler>
    [[nodiscard]] result<void> on_message(std::string_view topic, Handler handler) {
        if (!topic.empty()) {
            if (auto ok = wire::check_topic(topic); !ok) return ok;
        }
        relay(topic, std::move(handler));
        return {};
    }
    /// Does the same for a topic that is a literal. The compiler checks the topic, so this cannot fail.
    template <typename Handler>
    void on_topic(literal_topic topic, Handler handler) {
        relay(topic.text(), std::move(handler));
    }

    /// Calls the handlers for the events and messages that wait, on the calling thread. Returns how many there were. An
    /// exception of a handler that runs on the node's thread has stopped the node; it is thrown here.
    /// @param patience how long to wait if there is nothing yet
    std::size_t poll(duration patience = duration::zero()) {
        auto const state = running_; // a handler may move or destroy this object
        return state->inbox->take(patience, [&](gossip::event const& e) {
            if (auto const handler = state->on_event.get()) (*handler)(e);
        });
    }
    /// Returns a descriptor that is readable while `poll` has something to do. Only wait for it: do not read or close
    /// it. It is an `int`, and on Windows the `HANDLE` of an event for `WaitForMultipleObjects`.
    [[nodiscard]] sys::descriptor descriptor() const noexcept { return running_->inbox->descriptor(); }

private:
    template <typename, typename>
    friend class detail::on_node_thread;

    template <typename Create>
    [[nodiscard]] static result<basic_node_thread> spawn(Create const& create_node) {
        basic_node_thread handle{std::make_shared<running>()};
        running& state = *handle.running_;
        if (!sys::is_valid(state.inbox->descriptor()))
            return fail(net_error::socket_failed, static_cast<std::uint64_t>(errno));
        auto created = create_node(state.loop.get_executor());
        if (!created) return fail(created.error());
        state.node.emplace(std::move(*created));
        state.id = state.node->id();
        int const failed = start_thread(state.thread, [&state] { state.run(); });
        if (failed != 0) return fail(net_error::no_thread, static_cast<std::uint64_t>(failed), "node");
        return handle;
    }
    template <typename Create>
    [[nodiscard]] static result<basic_node_thread> launch(Create const& create_node,
                                                          std::function<void(Node&)> const& set_up) {
        auto handle = spawn(create_node);
        if (!handle) return handle;
        auto const started = handle->call([&](Node& n) {
            if (set_up) set_up(n);
            return handle->running_->start(n);
        });
        if (!started) return fail(started.error());
        return handle;
    }
    template <typename Handler>
    void relay(std::string_view topic, Handler handler) {
        if constexpr (requires {
                          requires !gossip::TakesIncoming<Handler>;
                          requires MessageCoroutine<Handler>;
                      }) {
            detail::reject_handler<Handler, message>();
        } else if constexpr (gossip::check_message_handler<Handler>()) {
            call([&](Node& n) {
                auto relayed = running_->inbox->relay(n.executor(), handler_of(std::move(handler)));
                static_cast<node_base&>(n).handle(topic, std::move(relayed));
            });
        }
    }
    [[nodiscard]] static asio::awaitable<result<void>> joined_within(Node& of, duration timeout) {
        asio::cancellation_signal signal;
        watchdog const guard{of.executor(), std::make_shared<stop_state>(), timeout,
                             [&signal] { signal.emit(asio::cancellation_type::terminal); }};
        auto const joined = co_await of.async_joined(asio::bind_cancellation_slot(signal.slot(), asio::use_awaitable));
        if (!joined && guard.timed_out()) co_return fail(net_error::not_joined);
        co_return joined;
    }

    /// How `call` gets the value of `f`.
    template <typename F, typename Returned = std::invoke_result_t<F&, Node&>>
    struct waiting {
        using promise = std::promise<Returned>;
        [[nodiscard]] static Returned here(F& f, Node& on) { return f(on); }
        static void begin(F& f, Node& on, promise done) {
            try {
                if constexpr (std::is_void_v<Returned>) {
                    f(on);
                    done.set_value();
                } else {
                    done.set_value(f(on));
                }
            } catch (...) {
                done.set_exception(std::current_exception());
            }
        }
    };
    template <typename F, typename T>
    struct waiting<F, asio::awaitable<T>> {
        using promise = std::promise<T>;
        [[nodiscard]] static T here(F&, Node&) { // its thread cannot wait for itself
            throw std::system_error{std::make_error_code(std::errc::resource_deadlock_would_occur)};
        }
        static void begin(F& f, Node& on, promise done) {
            auto const to = std::make_shared<promise>(std::move(done));
            asio::awaitable<T> begun = [](F& call, Node& with) -> asio::awaitable<T> {
                co_return co_await call(with); // so an exception of the call itself reaches the caller, too
            }(f, on);
            asio::co_spawn(on.executor(), std::move(begun),
                           [to](std::exception_ptr thrown, auto... value) { // none for void
                               if (thrown)
                                   to->set_exception(thrown);
                               else
                                   to->set_value(std::move(value)...);
                           });
        }
    };

    struct event_loop : asio::io_context {
        using asio::io_context::io_context;
        using asio::io_context::shutdown;
    };

    /// Shared with the maps, topics and owners, whose timers need the event loop until they are destroyed.
    struct running {
        static constexpr std::chrono::seconds time_to_end{1};

        void shut_down() {
            std::lock_guard const locked{lifecycle};
            if (thread.joinable()) {
                asio::post(loop.get_executor(), [this] {
                    node->stop();
                    refresh.cancel();
                    work.reset();
                    ends_at = std::chrono::steady_clock::now() + time_to_end;
                    loop.stop();
                });
                thread.join();
            }
            has_ended = true;
            inbox->clear();
            on_event.set(nullptr);
            node.reset();
            work.reset();
            loop.shutdown(); // destroys the application's remaining coroutines
        }

        template <typename F>
        auto call(F&& f) {
            if (is_own_thread()) return waiting<F>::here(f, *node);
            return post_and_wait<F>(f, {});
        }
        /// Like `call`, for a function without arguments that uses an attached object such as a map. After the thread
        /// has ended, the function runs on the caller's thread, and one that would wait fails.
        template <typename F>
        auto call_attached(F const& f) {
            auto on_node = [&f](Node&) { return f(); };
            if (is_own_thread()) return waiting<decltype(on_node)>::here(on_node, *node);
            std::unique_lock locked{lifecycle};
            if (!has_ended) return post_and_wait<decltype(on_node)>(on_node, std::move(locked));
            if constexpr (detail::ReturnsAwaitable<F const>)
                return typename decltype(f())::value_type{fail(net_error::stopped)};
            else
                return f();
        }
        [[nodiscard]] bool is_own_thread() const noexcept { return thread_id.load() == std::this_thread::get_id(); }
        template <typename F>
        auto post_and_wait(F& f, std::unique_lock<std::recursive_mutex> until_posted) {
            typename waiting<F>::promise done;
            auto answer = done.get_future();
            asio::post(loop.get_executor(), [&] { waiting<F>::begin(f, *node, std::move(done)); });
            until_posted = {};
            try {
                return answer.get();
            } catch (...) {
                wait_for_turn();
                throw;
            }
        }
        /// After this the node's thread has let go of an exception that it has passed on. ThreadSanitizer does not see
        /// how the standard library counts the owners of an exception, and reports a race if two threads share one.
        void wait_for_turn() {
            std::unique_lock locked{lifecycle};
            if (has_ended) return;
            std::promise<void> reached;
            auto const turn = reached.get_future();
            asio::post(loop.get_executor(), [reached = std::move(reached)]() mutable { reached.set_value(); });
            locked.unlock();
            turn.wait();
        }
        /// Turns the exception that is being handled into a notice about `name`.
        void note_exception(std::string name) {
            asio::post(loop.get_executor(), [this, name = std::move(name), why = detail::caught_exception()] {
                static_cast<node_base&>(*node).contain(name, [&] { throw std::runtime_error{why}; });
            });
        }

        void run() {
            thread_id = std::this_thread::get_id();
            detail::at_exit const forget_id{[this] { thread_id = std::thread::id{}; }};
            for (;;) {
                std::exception_ptr thrown;
                try {
                    if (!ends_at) loop.run();
                    loop.restart();
                    if (ends_at) return void(loop.run_until(*ends_at));
                } catch (...) {
                    thrown = std::current_exception();
                }
                if (thrown) inbox->push([thrown = std::move(thrown)] { std::rethrow_exception(thrown); });
            }
        }
        [[nodiscard]] result<void> start(Node& created) {
            if (!events) follow();
            return created.start();
        }
        /// Begins to collect events and members.
        void follow() {
            events = node->add_event_handler([this](gossip::event const& e) {
                inbox->push(e);
                if (e.kind == gossip::event_kind::joined) copy_members(); // before `wait_joined` returns
                if (e.kind <= gossip::event_kind::member_removed) copy_members_within(std::chrono::milliseconds{20});
            });
            copy_members_within(std::chrono::milliseconds{0});
        }
        void copy_members() { members.store(std::make_shared<std::vector<member_info> const>(node->members())); }
        /// Many changes share a copy.
        void copy_members_within(std::chrono::milliseconds time) {
            auto const at = std::chrono::steady_clock::now() + time;
            if (copies_at <= at) return;
            copies_at = at;
            refresh.expires_at(at);
            refresh.async_wait([this](asio::error_code cancelled) {
                if (cancelled) return;
                copies_at = std::chrono::steady_clock::time_point::max();
                copy_members();
                if (node->running()) copy_members_within(std::chrono::seconds{1});
            });
        }

        event_loop loop{1};
        asio::executor_work_guard<asio::io_context::executor_type> work{loop.get_executor()};
        asio::steady_timer refresh{loop.get_executor()};
        std::chrono::steady_clock::time_point copies_at = std::chrono::steady_clock::time_point::max();
        std::shared_ptr<detail::inbox> inbox = std::make_shared<detail::inbox>();
        std::optional<Node> node;
        node_id id;
        event_listener events;
        detail::replaceable_handler<event_handler> on_event;
        detail::published<std::vector<member_info>> members;
        std::optional<std::chrono::steady_clock::time_point> ends_at; ///< set by `shut_down`, on the node's thread
        std::thread thread;
        std::atomic<std::thread::id> thread_id{};
        std::recursive_mutex lifecycle; ///< orders calls with `shut_down`, and serializes those after it
        bool has_ended = false;
    };

    explicit basic_node_thread(std::shared_ptr<running> made) noexcept : running_{std::move(made)} {}
    std::shared_ptr<running> running_;
};
/// A `net::node` on a thread of its own.
using node_thread = basic_node_thread<node>;

} // namespace net
PEERKIT_END_NAMESPACE

#endif
