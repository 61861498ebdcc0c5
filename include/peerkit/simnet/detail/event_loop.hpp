// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A deterministic Asio execution context with timers in virtual time.
#ifndef PEERKIT_SIMNET_DETAIL_EVENT_LOOP_HPP
#define PEERKIT_SIMNET_DETAIL_EVENT_LOOP_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/io/detail/system.hpp>
#include <peerkit/io/detail/virtual_time.hpp>

#include <asio/any_io_executor.hpp>
#include <asio/error_code.hpp>
#include <asio/execution_context.hpp>

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <mutex>
#include <thread>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace sim::detail {

/// Runs handlers in FIFO order, and timers by expiry and then in the order in which their waits began. A derived class
/// supplies the clocks. It belongs to the thread that creates it.
class event_loop : public asio::execution_context, public net::detail::virtual_time {
public:
    PEERKIT_DECL event_loop();
    event_loop(event_loop const&) = delete;
    event_loop& operator=(event_loop const&) = delete;
    PEERKIT_DECL ~event_loop() override;

    [[nodiscard]] PEERKIT_DECL asio::any_io_executor get_executor();
    [[nodiscard]] PEERKIT_DECL std::unique_ptr<net::detail::virtual_timer> make_timer() override;

    /// Calls `input` as a handler, then runs everything that is due at `time`. As in a real loop, timers that have
    /// already expired run before whatever the input posts. Throws if the handlers never stop, or if another thread has
    /// used the executor.
    template <typename Input>
    void run(time_point time, Input const& input) {
        is_running_ = true;
        net::detail::at_exit const reset{[this] { is_running_ = false; }};
        expire_timers(time);
        input();
        drain(time);
    }
    /// Destroys all pending handlers, and so all suspended coroutines, without running them.
    PEERKIT_DECL void discard_handlers();

    [[nodiscard]] bool is_running() const noexcept { return is_running_; }
    [[nodiscard]] time_point next_expiry() const noexcept {
        return waits_.empty() ? never : waits_.begin()->first.first;
    }

private:
    class executor;
    class timer;
    using handler = std::unique_ptr<net::detail::wait_handler>;
    using wait_id = std::pair<time_point, std::uint64_t>;

    static constexpr std::size_t max_handlers_per_instant = 1'000'000;

    /// Called when a handler or a wait is added outside `run`.
    virtual void on_work_added() = 0;

    PEERKIT_DECL void post(handler work, asio::error_code outcome);
    PEERKIT_DECL bool cancel(wait_id const& wait);
    PEERKIT_DECL void expire_timers(time_point time);
    PEERKIT_DECL void drain(time_point time);

    std::deque<std::pair<handler, asio::error_code>> ready_;
    std::map<wait_id, handler> waits_;
    std::uint64_t next_sequence_ = 0;
    bool is_running_ = false;

    // Asio completes real timers and sockets on a background thread. Their handlers are never run.
    std::thread::id owner_ = std::this_thread::get_id();
    std::atomic<bool> has_foreign_handlers_ = false;
    std::mutex foreign_mutex_;
    std::vector<handler> foreign_handlers_;
};

} // namespace sim::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/simnet/detail/event_loop.ipp>
#endif

#endif
