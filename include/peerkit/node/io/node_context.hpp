// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The state that all components of a running node share: executor, core, outbox and stop signal.
#ifndef PEERKIT_NODE_IO_NODE_CONTEXT_HPP
#define PEERKIT_NODE_IO_NODE_CONTEXT_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/outbox.hpp>
#include <peerkit/gossip/tunables.hpp>
#include <peerkit/io/cancellation.hpp>
#include <peerkit/io/detail/system.hpp>
#include <peerkit/io/detail/tasks.hpp>
#include <peerkit/io/detail/virtual_host.hpp>
#include <peerkit/io/error.hpp>
#include <peerkit/io/traffic.hpp>
#include <peerkit/node/node_core.hpp>

#include <asio/any_io_executor.hpp>
#include <asio/awaitable.hpp>

#include <memory>
#include <type_traits>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// Wraps an application handler for storage; null if it is empty. Copy the pointer before each call, because the
/// handler may replace itself.
template <typename Handler>
[[nodiscard]] std::shared_ptr<Handler const> shared_handler(Handler handler) {
    return handler ? std::make_shared<Handler const>(std::move(handler)) : nullptr;
}

/// The part of `node_runtime` that its components may use. The node's `logic` is its sans-I/O core, which does nothing
/// itself but appends actions to the outbox. Call all functions on the node's executor.
///
/// Any application handler may stop or destroy the node. Code that calls one must therefore hold a `share` of the node,
/// and check `stopped` afterwards.
class node_context : public std::enable_shared_from_this<node_context> {
public:
    using logic_type = peerkit::node::node_core;

    node_context(asio::any_io_executor executor, std::unique_ptr<logic_type> logic, gossip::tunables const& tunables)
        : executor_{std::move(executor)}, logic_{std::move(logic)}, tunables_{tunables} {}
    node_context(node_context const&) = delete;
    node_context& operator=(node_context const&) = delete;
    virtual ~node_context() = default;

    /// Executes the actions in the outbox, in order, including any that handlers add by re-entering the node.
    virtual void carry_out() = 0;
    /// The variant for network input, which also invokes the completion handlers of the requests that it finished.
    virtual void carry_out_and_complete() = 0;

    /// Returns an aliasing pointer to a component, which keeps the whole node alive.
    template <typename Component>
    [[nodiscard]] std::shared_ptr<Component> share(Component& component) {
        return {shared_from_this(), &component};
    }
    /// Runs code that may throw, such as an application handler or an allocation. An exception stops the node and is
    /// rethrown. The caller must keep the node alive.
    template <typename Call>
    decltype(auto) guarded(Call&& call) {
        try {
            return std::forward<Call>(call)();
        } catch (...) {
            stop();
            throw;
        }
    }
    /// Invokes `call(logic, now, outbox)`, carries out the resulting actions, and returns the call's result.
    template <typename Call>
    auto call_logic(Call const& call) {
        auto const alive = shared_from_this();
        return guarded([&] {
            if constexpr (std::is_void_v<decltype(call(*logic_, time_point{}, outbox_))>) {
                call(*logic_, now(), outbox_);
                carry_out();
            } else {
                auto value = call(*logic_, now(), outbox_);
                carry_out();
                return value;
            }
        });
    }
    /// `call_logic` for the public API: fails unless the node is running.
    template <typename Call>
    auto call_if_running(Call const& call) {
        using outcome = decltype(call_logic(call));
        using returned = std::conditional_t<std::is_void_v<outcome>, result<void>, outcome>;
        if (auto const ready = check_running(); !ready) return returned{fail(ready.error())};
        if constexpr (std::is_void_v<outcome>) {
            call_logic(call);
            return returned{};
        } else {
            return call_logic(call);
        }
    }
    /// If the coroutine throws, the node stops and `run()` throws the exception.
    void spawn(asio::awaitable<void> work) { spawn_task(executor_, std::move(work), rethrow_in_run{stop_}); }

    /// Stops the node immediately. Its coroutines exit when they next run.
    void stop() {
        if (stopped()) return;
        auto const alive = shared_from_this();
        stop_->stop();
    }
    [[nodiscard]] bool started() const noexcept { return started_; }
    [[nodiscard]] bool stopped() const noexcept { return stop_->stopped(); }
    [[nodiscard]] result<void> check_running() const noexcept {
        if (stopped()) return fail(net_error::stopped);
        if (!started_) return fail(net_error::not_started);
        return {};
    }

    [[nodiscard]] std::shared_ptr<stop_state> const& stopping() const noexcept { return stop_; }
    [[nodiscard]] asio::any_io_executor const& executor() const noexcept { return executor_; }
    [[nodiscard]] logic_type const& logic() const noexcept { return *logic_; }
    [[nodiscard]] logic_type& logic() noexcept { return *logic_; }
    [[nodiscard]] gossip::outbox& outbox() noexcept { return outbox_; }
    [[nodiscard]] gossip::tunables const& tunables() const noexcept { return tunables_; }
    [[nodiscard]] std::shared_ptr<traffic> const& counters() const noexcept { return counters_; }
    [[nodiscard]] time_point now() const noexcept { return clock_.now(); }
    [[nodiscard]] std::chrono::system_clock::time_point wall_time() const noexcept { return clock_.wall_time(); }
    /// Null on a real executor.
    [[nodiscard]] virtual_host* simulation() const noexcept { return simulation_; }

protected:
    void set_started() noexcept { started_ = true; }

private:
    asio::any_io_executor executor_;
    std::shared_ptr<stop_state> stop_ = std::make_shared<stop_state>();
    std::shared_ptr<traffic> counters_ = std::make_shared<traffic>();
    executor_clock clock_ = executor_clock::of(executor_);
    virtual_host* simulation_ = virtual_host::of(executor_);
    std::unique_ptr<logic_type> logic_;
    gossip::outbox outbox_;
    gossip::tunables tunables_;
    bool started_ = false;
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
