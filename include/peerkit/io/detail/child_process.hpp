// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A child process with its standard output and error on pipes; never left behind, never waited for on the loop.
#ifndef PEERKIT_IO_DETAIL_CHILD_PROCESS_HPP
#define PEERKIT_IO_DETAIL_CHILD_PROCESS_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/io/cancellation.hpp>
#include <peerkit/io/detail/system.hpp>
#include <peerkit/sys/async.hpp>
#include <peerkit/sys/descriptor.hpp>
#include <peerkit/sys/process.hpp>

#include <asio/any_io_executor.hpp>
#include <asio/awaitable.hpp>
#include <asio/redirect_error.hpp>
#include <asio/use_awaitable.hpp>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// The children of this process that a `child_process` waits for. Others may be collected by `collect_orphans`.
class awaited_children {
public:
    /// One for the process. It is never destroyed, because threads may use it until the process ends.
    [[nodiscard]] PEERKIT_DECL static awaited_children& all();

    /// Starts a child. No child is collected meanwhile. Returns 0 or errno.
    [[nodiscard]] PEERKIT_DECL int start(sys::program& what, sys::process_id& made);
    /// The child has been waited for.
    PEERKIT_DECL void remove(sys::process_id id) noexcept;
    PEERKIT_DECL std::size_t collect_others() noexcept;

private:
    std::mutex mutex_;
    std::vector<sys::process_id> ids_;
};

/// What a program gets from `run_command` in addition to its arguments.
struct child_input {
    std::string text{};                     ///< for its standard input, of any size; the program need not read it
    std::vector<std::string> environment{}; ///< all variables, as "NAME=value"; empty: those of this process
};

/// The part of a child's standard input that did not fit into the pipe.
struct unwritten_input {
    /// Has both ends. While the reading end is open here, a write raises no SIGPIPE, even if the child has ended.
    sys::pipe pipe;
    std::string text;
};

/// A running child. It leads its own process group, so that ending it ends what it has started; an interrupt typed at
/// the terminal does not reach it.
///
/// The host's SIGCHLD handling is left alone: only this child is waited for, by its id. Where the host reaps every
/// child itself (SIGCHLD ignored, or `waitpid(-1)`), the exit status may be lost; that is an error, not a guess.
/// Movable until `wait` is called. The destructor kills a child that still runs; it never blocks.
class child_process {
public:
    /// Starts `argv[0]`, found through PATH, without a shell. It inherits nothing but the environment and the working
    /// directory. Blocks until the program is executed, as `posix_spawn` does.
    /// @par Errors `unavailable` with errno: ENOENT (no such program), EACCES, EMFILE, ...; `bad_option` (empty argv)
    [[nodiscard]] PEERKIT_DECL static result<child_process> start(std::vector<std::string> argv,
                                                                  child_input input = {});

    PEERKIT_DECL child_process(child_process&& from) noexcept;
    child_process& operator=(child_process&&) = delete;
    ~child_process() {
        kill();
        abandon();
    }

    [[nodiscard]] sys::process_id pid() const noexcept { return pid_; }
    /// Reading ends of the pipes, non-blocking; to be taken once.
    [[nodiscard]] owned_fd take_output() noexcept { return std::move(output_); }
    [[nodiscard]] owned_fd take_diagnostics() noexcept { return std::move(diagnostics_); }
    /// The child reads the end of its input only after the caller has written this text and closed the pipe.
    [[nodiscard]] unwritten_input take_input() noexcept { return std::move(input_); }

    /// Kills the child and whatever it started in its process group. `wait` then returns soon, whatever happens.
    PEERKIT_DECL void kill() noexcept;

    /// Waits without blocking until the child has ended, and reaps it. A killed child that does not end within
    /// `kill_patience` (stuck in the kernel, or with other rights than ours) is left to a thread that reaps it later.
    /// @returns the exit status, 128 + n when ended by signal n
    /// @par Errors `unavailable` with ECHILD when somebody else reaped it, with EBUSY when it did not end
    template <std::convertible_to<asio::any_io_executor> Executor>
    [[nodiscard]] asio::awaitable<result<int>> wait(Executor executor) {
        asio::error_code ec;
        if (owned_fd handle = sys::watch_process(pid_); handle && !killed_) {
            sys::async_process<Executor> ended{executor};
            ended.assign(handle.get(), ec);
            if (!ec) {
                (void)handle.release();
                detail::at_exit const waits{[&] { wake_ = nullptr; }};
                wake_ = [&ended] {
                    asio::error_code ignored;
                    ended.cancel(ignored);
                };
                co_await sys::async_wait_for_end(ended, asio::redirect_error(asio::use_awaitable, ec));
            }
        }
        // Without a handle, and once killed, the state is polled: at first often, since most commands end soon.
        timer_of<Executor> pause{executor};
        std::chrono::milliseconds waited{0};
        for (std::chrono::milliseconds nap{2};; nap = std::min(nap * 2, std::chrono::milliseconds{64})) {
            int status = 0;
            if (int const failed = sys::reap(pid_, status); failed != EAGAIN) {
                forget();
                if (failed == 0) co_return status;
                co_return fail(discovery::discovery_error::unavailable, static_cast<std::uint64_t>(failed), "wait");
            }
            if (killed_ && (waited += nap) > kill_patience) {
                abandon();
                co_return fail(discovery::discovery_error::unavailable, EBUSY, "wait");
            }
            pause.expires_after(nap);
            co_await pause.async_wait(asio::redirect_error(asio::use_awaitable, ec));
        }
    }

    /// How long `wait` goes on after `kill`.
    static constexpr std::chrono::milliseconds kill_patience{1000};

private:
    child_process() noexcept = default;

    /// The child does not exist any more.
    void forget() noexcept { awaited_children::all().remove(std::exchange(pid_, -1)); }
    /// Leaves the child to a thread of its own, so that it does not stay a zombie.
    PEERKIT_DECL void abandon() noexcept;

    sys::process_id pid_ = -1;
    bool killed_ = false;
    owned_fd output_;
    owned_fd diagnostics_;
    unwritten_input input_;
    std::function<void()> wake_; ///< ends the waiting for the child's end
};

} // namespace net
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/io/detail/child_process.ipp>
#endif

#endif
