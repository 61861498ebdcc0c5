// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A node on a thread of its own, for programs that do not use Asio.
#ifndef PEERKIT_NET_NODE_THREAD_HPP
#define PEERKIT_NET_NODE_THREAD_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/strategy.hpp>
#include <peerkit/gossip/delivery.hpp>
#include <peerkit/gossip/detail/policy_objects.hpp>
#include <peerkit/gossip/event.hpp>
#include <peerkit/gossip/member_snapshot.hpp>
#include <peerkit/gossip/topics.hpp>
#include <peerkit/net/message.hpp>
#include <peerkit/net/node.hpp>
#include <peerkit/net/node_config.hpp>
#include <peerkit/node/io/node_runner.hpp>
#include <peerkit/sys/descriptor.hpp>
#include <peerkit/wire/detail/user_message.hpp>

#include <chrono>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {
namespace detail {

template <typename Node, typename Part>
class on_node_thread;

/// Whether the last argument of `start` is a set-up function, even a mistaken one, rather than a policy object.
template <typename Node, typename... Arguments>
consteval bool ends_with_set_up() {
    using last = std::tuple_element_t<sizeof...(Arguments), std::tuple<int, Arguments...>>;
    return sizeof...(Arguments) != 0 && gossip::detail::roles_of<typename Node::policies, last> == 0 &&
           (std::convertible_to<last, std::function<void(Node&)>> || std::is_pointer_v<last> ||
            requires { &last::operator(); });
}

} // namespace detail

/// A node with its own thread and a blocking interface, for programs that do not use Asio. `net::node_thread` is the
/// instance for `net::node`.
///
/// Calls into the node block until it has answered. Events, notices and messages are queued until the program calls
/// `poll`, so handlers run on the program's thread and need no locks:
/// - a game calls `node.poll()` once per frame;
/// - a program with `epoll`, `poll` or Qt waits until `descriptor()` is readable, and then calls `poll()`;
/// - a program without an event loop calls `node.poll(100ms)`.
///
/// The destructor stops the node. The program's coroutines and timers on the node's executor then have one second to
/// finish before they are destroyed. Maps, topics and owners may outlive this object. Do not destroy it on the node's
/// own thread.
///
/// Threads do not survive `fork` or `daemon`, so create the node afterwards. In a child process, calls into the node
/// fail with `net_error::forked`, or throw it as a `std::system_error` if they return no `result`.
///
/// @par Thread safety
/// All functions may be called on any thread. If several threads call `poll`, message handlers run concurrently, while
/// the event and notice handlers, each subscription and each watcher still get one call at a time, in order.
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
    static_assert(std::derived_from<Node, node_base>,
                  "peerkit: basic_node_thread takes a node type, as in `basic_node_thread<basic_node<policies>>`");

public:
    /// An immutable snapshot of the member list.
    using member_list = std::shared_ptr<std::vector<member_info> const>;

    /// Creates a node on a new thread without starting it. Register handlers and open maps, then call `start()`, so
    /// that no request arrives before its handler. The arguments are those of `Node::create`, without the executor.
    /// @par Errors
    /// those of `Node::create`; `net_error::no_thread`
    template <typename... Arguments>
    [[nodiscard]] static result<basic_node_thread> create(node_config config, Arguments... arguments) {
        auto runner = detail::node_runner::create();
        if (!runner) return fail(runner.error());
        basic_node_thread handle{std::move(*runner)};
        auto created = Node::create(handle.runner_->executor(), std::move(config), std::move(arguments)...);
        if (!created) return fail(created.error());
        if (auto const launched = handle.runner_->launch(std::make_shared<Node>(std::move(*created))); !launched)
            return fail(launched.error());
        return handle;
    }
    /// Starts a node that `create` returned.
    /// @par Errors
    /// those of `node_base::start`; `net_error::forked`
    [[nodiscard]] result<void> start() {
        return call([this](Node& n) {
            runner_->start_collecting();
            return n.start();
        });
    }

    /// Creates a node and starts it on a new thread.
    /// @param arguments policy objects in any order, as for `basic_node::create`. They may be followed by a function of
    /// `Node&`, which is called on the new thread before the node starts, to set handlers that run there.
    /// @par Example
    /// @code
    /// using closed_node = net::basic_node<net::node::policies::with_announcements<gossip::allow_list>>;
    /// auto node = net::basic_node_thread<closed_node>::start(std::move(config), gossip::allow_list{{member}});
    /// @endcode
    /// @par Errors
    /// those of `Node::create` and `node_base::start`; `net_error::no_thread`
    template <typename... Arguments>
        requires(sizeof...(Arguments) != 1 || (detail::NotPlainHandler<Arguments, Node&> && ...))
    [[nodiscard]] static result<basic_node_thread> start(node_config config, Arguments... arguments) {
        if constexpr (detail::ends_with_set_up<Node, Arguments...>())
            return launch_split(config, std::tie(arguments...), std::make_index_sequence<sizeof...(Arguments) - 1>{});
        else
            return launch(config, nullptr, arguments...);
    }
    /// As above, without policy objects.
    [[nodiscard]] static result<basic_node_thread> start(node_config config, std::function<void(Node&)> set_up) {
        return launch(config, std::move(set_up));
    }
    /// @cond
    template <typename = void>
    static result<basic_node_thread> start(detail::unmoved_config) {
        return reject_unmoved_config();
    }
    template <typename First, typename... Rest>
    static result<basic_node_thread> start(detail::unmoved_config, First, Rest...) {
        return reject_unmoved_config();
    }
    template <typename = void>
    static result<basic_node_thread> create(detail::unmoved_config) {
        return reject_unmoved_config();
    }
    template <typename First, typename... Rest>
    static result<basic_node_thread> create(detail::unmoved_config, First, Rest...) {
        return reject_unmoved_config();
    }
    /// @endcond

    /// Moves the handle; the thread keeps running. The moved-from object may only be destroyed or assigned to.
    basic_node_thread(basic_node_thread&&) noexcept = default;
    /// Stops this node as the destructor does, and takes over the other one.
    basic_node_thread& operator=(basic_node_thread&& from) noexcept {
        basic_node_thread const previous{std::exchange(runner_, std::exchange(from.runner_, nullptr))};
        return *this;
    }
    /// Stops the node and joins its thread.
    ~basic_node_thread() {
        if (runner_) runner_->shut_down();
    }

    /// Runs `f(Node&)` on the node's thread and returns its result, or rethrows its exception. If `f` returns an
    /// `asio::awaitable<T>`, blocks until that completes and returns the `T`.
    /// @par Example
    /// @code
    /// auto const nearest = own_thread.call([](net::node& n) { return n.nearest(3); });
    /// auto const answers = own_thread.call([&](net::node& n) { return n.request_all({}, "load", "", 1s); });
    /// @endcode
    template <typename F>
    auto call(F&& f) { // NOLINT(*-missing-std-forward): called as an lvalue
        return runner_->call([&f, &n = static_cast<Node&>(runner_->node())] { return f(n); });
    }

    /// Waits until the node has joined another member.
    /// @par Errors
    /// `net_error::not_joined` on timeout; `net_error::stopped`
    [[nodiscard]] result<void> wait_joined(duration timeout) {
        return call([&](Node& n) { return n.async_joined(timeout); });
    }
    /// Waits until the membership has settled; see `node_base::async_settled`.
    [[nodiscard]] result<void> wait_settled(duration timeout) {
        return call([&](Node& n) { return n.async_settled(timeout); });
    }

    /// Returns an indexed view of all members and their entries, without waiting; see `node_base::snapshot`.
    [[nodiscard]] gossip::member_snapshot snapshot() const noexcept { return runner_->snapshot(); }
    /// Returns copies of all members, dead ones included, in no particular order. Never waits for the node. RTTs and
    /// ages are at most a second old.
    [[nodiscard]] member_list members() const { return runner_->members(); }
    /// Returns the id of this node.
    [[nodiscard]] node_id const& id() const noexcept { return runner_->id(); }

    /// Blocking versions of the node's functions of the same names. Unlike `members`, the queries return the node's
    /// current state. The function passed to `edit` runs on the node's thread.
    /// @{
    [[nodiscard]] bool ready() const {
        return runner_->call([&, &n = runner_->node()] { return n.ready(); });
    }
    [[nodiscard]] unsigned load_factor() const {
        return runner_->call([&, &n = runner_->node()] { return n.load_factor(); });
    }
    [[nodiscard]] std::optional<member_info> find(node_id const& member) const {
        return runner_->call([&, &n = runner_->node()] { return n.find(member); });
    }
    [[nodiscard]] std::optional<std::vector<std::byte>> get(node_id const& owner, std::string_view key) const {
        return runner_->call([&, &n = runner_->node()] { return n.get(owner, key); });
    }
    [[nodiscard]] result<void> prune(node_id const& id) {
        return call([&](Node& n) { return n.prune(id); });
    }
    [[nodiscard]] result<void> send_message(node_id const& to, std::string_view topic, payload_view payload) {
        return call([&](Node& n) { return n.send_message(to, topic, payload); });
    }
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
    [[nodiscard]] result<void> put_for_session(std::string_view key, payload_view value) {
        return call([&](Node& n) { return n.put_for_session(key, value); });
    }
    [[nodiscard]] result<void> erase(std::string_view key) {
        return call([&](Node& n) { return n.erase(key); });
    }
    template <typename Strategy>
    [[nodiscard]] result<void> set_discovery(Strategy strategy, std::optional<local_link_maker> link = std::nullopt) {
        return call([&](Node& n) { return n.set_discovery(std::move(strategy), std::move(link)); });
    }
    template <typename Change>
    [[nodiscard]] result<void> edit(Change change) {
        return call([&](Node& n) { return n.edit(change); });
    }
    [[nodiscard]] result<void> flush(duration timeout) {
        return call([&](Node& n) { return n.flush(timeout); });
    }
    /// @}
    /// Leaves the cluster and blocks until the node has stopped; see `node_base::leave`. Handlers that are running on
    /// other threads finish first, and requests that are still queued for `poll` get `gossip_error::request_refused`.
    /// A handler that calls this cannot respond afterwards, so its own request fails.
    leave_result leave() {
        auto const inbox = runner_->inbox();
        inbox->set_leaving(true);
        detail::at_exit const on_exit{[&] { inbox->set_leaving(false); }};
        return call([](Node& n) { return n.leave(); });
    }
    /// Stops the node immediately, without a leave message; see `node_base::stop`. Blocked calls fail with
    /// `net_error::stopped`, but a waiting `poll` needs `interrupt`. What is already queued can still be polled.
    void stop() {
        call([](Node& n) { n.stop(); });
    }

    /// Sets the handler that `poll` calls for every event. Events are queued as for `node_base::events`.
    void on_event(event_handler handler) { runner_->on_event(std::move(handler)); }
    /// @cond
    template <detail::NotPlainHandler<gossip::event const&> Handler>
    void on_event(Handler) {
        detail::reject_handler<Handler, gossip::event const&>();
    }
    /// @endcond
    /// Has `poll` call the handler with the members that match a query, and again when they have changed; see
    /// `node_base::watch`. The query's `where` runs on the node's thread.
    [[nodiscard]] subscription watch(gossip::member_query which, members_handler handler) {
        return runner_->watch(std::move(which), std::move(handler));
    }
    /// Sets the function that `poll` calls for every notice; see `node_base::on_notice`. An exception in a message
    /// handler becomes such a notice. The latest 1,024 notices are kept, including those from before this call, and one
    /// with `net_error::handler_lagged` says how many were dropped. Replaces a notice handler set on the node itself.
    /// @par Example
    /// @code
    /// own_thread.on_notice([](discovery::notice const& n) { log(to_string(n)); });
    /// @endcode
    void on_notice(discovery::notice_handler handler) {
        runner_->call([this] { runner_->collect_notices(); });
        runner_->inbox()->on_notice(std::move(handler));
    }
    /// @cond
    template <detail::NotPlainHandler<discovery::notice const&> Handler>
    void on_notice(Handler) {
        detail::reject_handler<Handler, discovery::notice const&>();
    }
    /// @endcond
    /// Sets the handler that `poll` calls for messages with this topic; see `node_base::on_message`. A reliable message
    /// is acknowledged once its handler returns, and no handler starts after its sender has timed out. Once 1,024
    /// messages are queued, further requests and reliable messages fail with `gossip_error::request_failed`; other
    /// messages are dropped, and counted in a `lagged` event with the reason `net_error::inbox_full`.
    /// @par Errors
    /// those of `wire::check_topic`
    template <typename Handler>
    [[nodiscard]] result<void> on_message(std::string_view topic, Handler handler) {
        if (!topic.empty()) {
            if (auto ok = wire::check_topic(topic); !ok) return ok;
        }
        set_polled_handler(topic, std::move(handler));
        return {};
    }
    /// Like `on_message`, for a literal topic. The topic is checked at compile time, so this cannot fail.
    template <typename Handler>
    void on_topic(literal_topic topic, Handler handler) {
        set_polled_handler(topic.text(), std::move(handler));
    }

    /// Runs the handlers for the queued events, notices and messages on the calling thread, and returns their number.
    /// Also rethrows any exception from a handler on the node's thread, which will have stopped the node.
    /// @param patience how long to block if nothing is queued
    std::size_t poll(duration patience = duration::zero()) {
        auto const runner = runner_; // a handler may move or destroy this object
        return runner->poll(patience);
    }
    /// Makes one waiting `poll` return. If none is waiting, the next one with a `patience` does not wait, so there is
    /// no race between testing a flag and calling `poll`. Call it once for each thread that polls. It does not make
    /// `descriptor()` readable, and is not async-signal-safe.
    /// @par Example
    /// @code
    /// std::atomic<bool> quit = false;
    /// std::thread poller{[&] {
    ///     while (!quit) own_thread.poll(1h);
    /// }};
    /// quit = true;
    /// own_thread.interrupt();
    /// poller.join();
    /// @endcode
    void interrupt() { runner_->inbox()->interrupt(); }
    /// Returns a descriptor that is readable while `poll` has something to do. Only wait for it: do not read or close
    /// it. It is an `int`, and on Windows the `HANDLE` of an event for `WaitForMultipleObjects`.
    [[nodiscard]] sys::descriptor descriptor() const noexcept { return runner_->inbox()->descriptor(); }

private:
    template <typename, typename>
    friend class detail::on_node_thread;

    template <typename SetUp, typename... Objects>
    [[nodiscard]] static result<basic_node_thread> launch(node_config& config, SetUp set_up, Objects&... objects) {
        if constexpr (detail::NotPlainHandler<SetUp, Node&>)
            detail::reject_handler<SetUp, Node&>();
        else
            return set_up_and_start(create(std::move(config), std::move(objects)...), std::move(set_up));
    }
    /// `arguments` is a tuple of references: the policy objects, and then the set-up function.
    template <typename Tuple, std::size_t... Index>
    [[nodiscard]] static result<basic_node_thread> launch_split(node_config& config, Tuple const& arguments,
                                                                std::index_sequence<Index...>) {
        return launch(config, std::move(std::get<sizeof...(Index)>(arguments)), std::get<Index>(arguments)...);
    }
    [[nodiscard]] static result<basic_node_thread> set_up_and_start(result<basic_node_thread> handle,
                                                                    std::function<void(Node&)> const& set_up) {
        if (!handle) return handle;
        auto const started = handle->call([&](Node& n) {
            if (set_up) set_up(n);
            return handle->start();
        });
        if (!started) return fail(started.error());
        return handle;
    }
    template <typename = void>
    [[nodiscard]] static result<basic_node_thread> reject_unmoved_config() {
        detail::reject_unmoved_config<Node>();
        return basic_node_thread{nullptr};
    }
    template <typename Handler>
    void set_polled_handler(std::string_view topic, Handler handler) {
        if constexpr (requires {
                          requires !gossip::TakesIncoming<Handler>;
                          requires MessageCoroutine<Handler>;
                      }) {
            detail::reject_handler<Handler, message>();
        } else if constexpr (gossip::check_message_handler<Handler>()) {
            call([&](node_base& n) {
                n.set_handler(topic, runner_->defer_to_poll(detail::handler_of(std::move(handler))));
            });
        }
    }

    explicit basic_node_thread(std::shared_ptr<detail::node_runner> runner) noexcept : runner_{std::move(runner)} {}
    std::shared_ptr<detail::node_runner> runner_;
};
/// A `net::node` on a thread of its own.
using node_thread = basic_node_thread<node>;

} // namespace net
PEERKIT_END_NAMESPACE

#endif
