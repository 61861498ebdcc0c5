// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The thread and event loop behind a node_thread, for any type of node.
#ifndef PEERKIT_NODE_IO_NODE_RUNNER_HPP
#define PEERKIT_NODE_IO_NODE_RUNNER_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/member_snapshot.hpp>
#include <peerkit/io/detail/coroutine_handler.hpp>
#include <peerkit/io/detail/inline_function.hpp>
#include <peerkit/io/error.hpp>
#include <peerkit/net/event_channel.hpp>
#include <peerkit/net/message.hpp>
#include <peerkit/net/node_base.hpp>
#include <peerkit/node/io/inbox.hpp>
#include <peerkit/sys/descriptor.hpp>

#include <asio/any_io_executor.hpp>
#include <asio/awaitable.hpp>
#include <asio/executor_work_guard.hpp>
#include <asio/io_context.hpp>

#include <atomic>
#include <chrono>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <future>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <type_traits>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

class member_copies;

template <typename T>
asio::awaitable<void> store_result(asio::awaitable<T> work, std::optional<T>* value) {
    value->emplace(co_await std::move(work));
}

template <typename T>
concept Fallible = std::derived_from<T, result<typename T::value_type>>;
template <typename Returned>
struct outcome_of_call : std::type_identity<Returned> {};
template <typename T>
struct outcome_of_call<asio::awaitable<T>> : std::type_identity<T> {};

/// An active object: owns a node and its event loop thread, and runs blocking calls from other threads there. Maps,
/// topics and owners share ownership of it, because their timers need the event loop until they are destroyed. Thread
/// safe, except where noted.
class node_runner : public std::enable_shared_from_this<node_runner> {
public:
    using member_list = std::shared_ptr<std::vector<member_info> const>;

    PEERKIT_DECL node_runner();
    node_runner(node_runner const&) = delete;
    node_runner& operator=(node_runner const&) = delete;
    PEERKIT_DECL ~node_runner();

    /// Fails if the process has run out of descriptors.
    [[nodiscard]] PEERKIT_DECL static result<std::shared_ptr<node_runner>> create();
    /// Takes over a node that was created on `executor()`, and starts the thread. Call it once, before any `call`.
    [[nodiscard]] PEERKIT_DECL result<void> launch(std::shared_ptr<node_base> node);
    /// Stops and destroys the node, and joins the thread.
    PEERKIT_DECL void shut_down();

    /// Runs `function()` on the node's thread and returns its result, awaiting it if it is an `asio::awaitable`. After
    /// `shut_down`, a plain function runs on the caller's thread instead, and an asynchronous one fails.
    ///
    /// In a forked child it returns `net_error::forked` if it can, and otherwise throws that. A function that returns
    /// nothing is skipped, so that destructors return.
    template <typename Function>
    auto call(Function const& function) {
        using returned = std::decay_t<decltype(function())>;
        if constexpr (Fallible<typename outcome_of_call<returned>::type>) {
            if (is_forked()) return typename outcome_of_call<returned>::type{fail(net_error::forked)};
        } else if constexpr (!std::is_void_v<returned>) {
            throw_if_forked();
        }
        if constexpr (std::is_void_v<returned>) {
            if (!is_forked()) run([&] { function(); });
        } else if constexpr (std::same_as<returned, asio::awaitable<void>>) {
            await([&] { return function(); });
        } else if constexpr (requires {
                                 requires std::same_as<returned, asio::awaitable<typename awaited<returned>::type>>;
                             }) {
            using value_type = typename returned::value_type;
            std::optional<value_type> value;
            await([&] { return store_result(function(), &value); });
            if constexpr (Fallible<value_type>) {
                if (!value) return value_type{fail(net_error::stopped)};
            }
            return std::move(value).value(); // NOLINT(bugprone-unchecked-optional-access): throws after `shut_down`
        } else {
            std::optional<returned> value;
            run([&] { value.emplace(function()); });
            return *std::move(value); // NOLINT(bugprone-unchecked-optional-access): `run` has called the function
        }
    }
    /// Logs the current exception as a failure of the handler `name`. Call it from a catch block.
    PEERKIT_DECL void log_exception(std::string name);
    /// Wraps `handler` in one for the node, which queues each message for `poll`.
    [[nodiscard]] PEERKIT_DECL message_handler defer_to_poll(message_handler handler);
    PEERKIT_DECL std::size_t poll(duration timeout);
    /// Like `node_base::watch`, but `poll` calls the handler, with the latest list.
    [[nodiscard]] PEERKIT_DECL subscription watch(gossip::member_query query, members_handler handler);
    /// Whether this is a child of the process that has the node's thread.
    [[nodiscard]] PEERKIT_DECL bool is_forked() const noexcept;

    /// @name Only on the node's thread
    /// @{
    /// Starts feeding events to the inbox. Later calls do nothing.
    PEERKIT_DECL void start_collecting();
    /// Replaces the node's notice handler with one that feeds the inbox.
    PEERKIT_DECL void collect_notices();
    /// @}

    /// Valid until `shut_down`. Use the node only on its own thread.
    [[nodiscard]] node_base& node() const noexcept { return *node_; }
    [[nodiscard]] asio::any_io_executor const& executor() const noexcept { return executor_; }
    [[nodiscard]] bool is_own_thread() const noexcept { return thread_id_.load() == std::this_thread::get_id(); }
    [[nodiscard]] std::shared_ptr<detail::inbox> const& inbox() const noexcept { return inbox_; }
    [[nodiscard]] PEERKIT_DECL gossip::member_snapshot snapshot() const noexcept;
    [[nodiscard]] PEERKIT_DECL member_list members() const;
    [[nodiscard]] node_id const& id() const noexcept { return id_; }
    void on_event(event_handler handler) { on_event_.set(std::move(handler)); }

private:
    using lock = std::unique_lock<std::recursive_mutex>;
    using steady = std::chrono::steady_clock;
    /// Holds a lambda with up to two references.
    template <typename Result>
    using borrowed = inline_function<Result(), 2 * sizeof(void*)>;

    struct event_loop : asio::io_context {
        using asio::io_context::io_context;
        using asio::io_context::shutdown;
    };

    PEERKIT_DECL void throw_if_forked() const;
    PEERKIT_DECL void run(borrowed<void> function);
    /// Does nothing after `shut_down`.
    PEERKIT_DECL void await(borrowed<asio::awaitable<void>> start);
    /// Blocks until a posted call has finished. The lock, held while posting, is released first.
    PEERKIT_DECL void wait_for(std::future<void> outcome, lock locked);
    PEERKIT_DECL void sync_with_loop();
    PEERKIT_DECL void run_loop();

    event_loop loop_{1};
    asio::any_io_executor executor_ = loop_.get_executor();
    asio::executor_work_guard<asio::io_context::executor_type> work_{loop_.get_executor()};
    std::shared_ptr<detail::inbox> inbox_;
    std::shared_ptr<node_base> node_;
    node_id id_;
    event_listener events_;
    replaceable_handler<event_handler> on_event_;
    std::shared_ptr<published_members> members_;
    std::shared_ptr<member_copies> copies_;
    std::optional<steady::time_point> shutdown_deadline_; ///< set by `shut_down`, on the node's thread
    std::thread thread_;
    std::atomic<std::thread::id> thread_id_;
    std::recursive_mutex lifecycle_; ///< orders calls with `shut_down`, and serialises those after it
    bool is_shut_down_ = false;
    std::uint64_t process_id_;
    std::shared_ptr<node_runner> leaked_; ///< this object, in a forked child
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/node/io/node_runner.ipp>
#endif

#endif
