// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Runs blocking file I/O on a background thread, and its completion handlers on an executor.
#ifndef PEERKIT_IO_DETAIL_IO_WORKER_HPP
#define PEERKIT_IO_DETAIL_IO_WORKER_HPP

#include <peerkit/io/detail/system.hpp>
#include <peerkit/io/detail/tasks.hpp>
#include <peerkit/io/detail/virtual_host.hpp>

#include <condition_variable>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <thread>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// A FIFO queue of blocking jobs with one thread. Each job is destroyed before its handler runs on the executor.
///
/// Shutdown: call `join` or `detach` on the executor, or while it is not running. Either lets all submitted jobs finish
/// but cancels their handlers. Once it returns, the worker never touches the executor, which may then be destroyed.
class io_worker {
public:
    /// @param simulation if not null, replaces the thread: it runs each job after the simulated disk latency
    io_worker(asio::any_io_executor executor, virtual_host* simulation) : simulation_{simulation} {
        queue_->executor = std::move(executor);
    }
    io_worker(io_worker const&) = delete;
    io_worker& operator=(io_worker const&) = delete;
    ~io_worker() { detach(); }

    /// Starts the thread unless it is running. Returns 0 or the system's error code. Must succeed before `submit`.
    [[nodiscard]] int start() {
        if (simulation_ != nullptr || thread_.joinable()) return 0;
        return start_thread(thread_, [queue = queue_] { queue->run(); });
    }
    /// Queues `job`, which must not throw, and later calls `handler(job())`. Thread-safe.
    template <typename Job, typename Handler>
    void submit(Job job, Handler handler) {
        auto const outcome = std::make_shared<std::optional<decltype(job())>>();
        std::lock_guard const lock{queue_->mutex};
        queue_->jobs.emplace_back([outcome, job = std::move(job)]() mutable { outcome->emplace(job()); });
        queue_->handlers.emplace_back([outcome, handler = std::move(handler)] { handler(std::move(**outcome)); });
        queue_->changed.notify_one();
        if (simulation_ != nullptr) simulation_->schedule_write([queue = queue_] { queue->run_one(); });
    }
    /// Calls `handler` on the executor, unless shutdown comes first. Thread-safe.
    void post(std::function<void()> handler) {
        std::lock_guard const lock{queue_->mutex};
        queue_->post(std::move(handler));
    }

    /// Blocks until all jobs have finished, so they may refer to the worker's owner.
    void join() {
        request_stop();
        if (thread_.joinable()) thread_.join();
        queue_->run(); // in a simulation, jobs may still be waiting for the disk
        detach();
    }
    /// Leaves unfinished jobs to complete in the background, so they must own all that they use.
    void detach() {
        bool const is_idle = request_stop();
        if (thread_.joinable()) is_idle ? thread_.join() : thread_.detach();
        decltype(queue_->handlers) cancelled; // destroyed last and without the lock: a handler may own this worker
        std::lock_guard const lock{queue_->mutex};
        queue_->executor = asio::any_io_executor{};
        cancelled.swap(queue_->handlers);
    }

private:
    struct job_queue : std::enable_shared_from_this<job_queue> {
        void run() {
            while (run_one()) {}
        }
        bool run_one() {
            std::unique_lock lock{mutex};
            changed.wait(lock, [this] { return !jobs.empty() || is_stopping; });
            if (jobs.empty()) return false;
            auto job = std::exchange(jobs.front(), nullptr);
            lock.unlock();
            job();
            job = nullptr;
            lock.lock();
            jobs.pop_front();
            post([this] { take_handler()(); });
            return true;
        }
        /// Requires the lock, so that `detach` cannot return during the call.
        void post(std::function<void()> handler) {
            if (!executor) return;
            post_task(executor, [self = shared_from_this(), handler = std::move(handler)] {
                if (self->executor) handler(); // needs no lock, because `detach` never runs concurrently with this
            });
        }
        std::function<void()> take_handler() {
            std::lock_guard const lock{mutex};
            auto handler = std::move(handlers.front());
            handlers.pop_front();
            return handler;
        }

        std::mutex mutex;
        std::condition_variable changed;
        asio::any_io_executor executor;             ///< null after shutdown
        std::deque<std::function<void()>> jobs;     ///< the running job keeps its slot at the front
        std::deque<std::function<void()>> handlers; ///< kept apart, so that the thread never destroys one
        bool is_stopping = false;
    };

    /// Returns true if no job is queued or running.
    bool request_stop() {
        std::lock_guard const lock{queue_->mutex};
        queue_->is_stopping = true;
        queue_->changed.notify_one();
        return queue_->jobs.empty();
    }

    std::shared_ptr<job_queue> queue_ = std::make_shared<job_queue>();
    virtual_host* simulation_;
    std::thread thread_;
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
