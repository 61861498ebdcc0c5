// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The interface through which a simulated executor replaces the system clocks and timers.
#ifndef PEERKIT_IO_DETAIL_VIRTUAL_TIME_HPP
#define PEERKIT_IO_DETAIL_VIRTUAL_TIME_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/detail/config.hpp>

#include <asio/cancellation_signal.hpp>
#include <asio/error_code.hpp>
#include <asio/execution/context.hpp>
#include <asio/execution_context.hpp>
#include <asio/query.hpp>

#include <chrono>
#include <cstddef>
#include <memory>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

class virtual_host;

/// The completion handler of a wait on a `virtual_timer`.
class wait_handler {
public:
    virtual ~wait_handler() = default;
    virtual void complete(asio::error_code outcome) = 0;
};

/// The simulated half of a `node_timer`. Destroying it cancels its waits.
class virtual_timer {
public:
    virtual ~virtual_timer() = default;
    virtual void wait(time_point expiry, std::unique_ptr<wait_handler> handler, asio::cancellation_slot slot) = 0;
    virtual std::size_t cancel() = 0;
};

/// The clocks of a simulated machine.
class virtual_time {
public:
    virtual ~virtual_time() = default;
    [[nodiscard]] virtual time_point now() const noexcept = 0;
    [[nodiscard]] virtual std::chrono::system_clock::time_point wall_time() const noexcept = 0;
    [[nodiscard]] virtual std::unique_ptr<virtual_timer> make_timer() = 0;
};

/// Marks an execution context as simulated. Real contexts do not have this service.
class simulation_service final : public asio::execution_context::service {
public:
    inline static asio::execution_context::id id; // NOLINT(*-non-const-global-variables,cert-err58-cpp): Asio's key

    explicit simulation_service(asio::execution_context& owner) : service{owner} {}

    /// Returns null for a real executor. The lookup takes a lock, so keep the result.
    template <typename Executor>
    [[nodiscard]] static simulation_service* find(Executor const& executor) {
        asio::execution_context& owner = asio::query(executor, asio::execution::context);
        return asio::has_service<simulation_service>(owner) ? &asio::use_service<simulation_service>(owner) : nullptr;
    }

    virtual_time* time = nullptr;
    virtual_host* host = nullptr;

private:
    void shutdown() override {}
};

/// Reads an executor's clocks: the system's, or those of its simulated machine.
class executor_clock {
public:
    template <typename Executor>
    [[nodiscard]] static executor_clock of(Executor const& executor) {
        simulation_service const* const simulation = simulation_service::find(executor);
        return executor_clock{simulation != nullptr ? simulation->time : nullptr};
    }

    [[nodiscard]] time_point now() const noexcept {
        return virtual_ != nullptr ? virtual_->now() : system_steady_clock{}.now();
    }
    [[nodiscard]] std::chrono::system_clock::time_point wall_time() const noexcept {
        return virtual_ != nullptr ? virtual_->wall_time() : std::chrono::system_clock::now();
    }
    /// Returns null for a real executor.
    [[nodiscard]] std::unique_ptr<virtual_timer> make_virtual_timer() const {
        return virtual_ != nullptr ? virtual_->make_timer() : nullptr;
    }

private:
    explicit executor_clock(virtual_time* time) noexcept : virtual_{time} {}

    virtual_time* virtual_;
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
