// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Helpers for the system: error codes, file descriptors and threads.
#ifndef PEERKIT_IO_DETAIL_SYSTEM_HPP
#define PEERKIT_IO_DETAIL_SYSTEM_HPP

#include <peerkit/detail/config.hpp>
#include <peerkit/sys/descriptor.hpp>
#include <peerkit/sys/host.hpp>

#include <asio/error.hpp>
#include <asio/error_code.hpp>

#include <chrono>
#include <cstdint>
#include <system_error>
#include <thread>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// Returns the number of an Asio error: an errno, or the code of another category of Asio.
[[nodiscard]] inline std::uint64_t system_code(asio::error_code const& ec) noexcept {
    bool const of_system = ec.category() == asio::error::get_system_category();
    return static_cast<std::uint64_t>(of_system ? sys::errno_of(ec.value()) : ec.value());
}

namespace detail {

/// Returns the wall clock as Unix time in milliseconds.
[[nodiscard]] inline std::int64_t wall_clock_ms() noexcept {
    auto const since = std::chrono::system_clock::now().time_since_epoch();
    return std::chrono::duration_cast<std::chrono::milliseconds>(since).count();
}

/// Returns a timeout in the form that is the position of an error.
[[nodiscard]] constexpr std::uint64_t in_milliseconds(std::chrono::nanoseconds time) noexcept {
    return static_cast<std::uint64_t>(std::chrono::duration_cast<std::chrono::milliseconds>(time).count());
}

/// Closes a socket of Asio. An error does not matter: the system releases the descriptor all the same.
template <typename Socket>
void close_quietly(Socket& socket) noexcept {
    asio::error_code ignored;
    socket.cancel(ignored); // under Wine a write would otherwise wait for ever
    socket.close(ignored);
}

/// Calls a function at the end of its scope, also if a coroutine is destroyed while it waits.
template <typename Call>
class at_exit {
public:
    explicit at_exit(Call call) noexcept : call_{std::move(call)} {}
    at_exit(at_exit const&) = delete;
    at_exit& operator=(at_exit const&) = delete;
    ~at_exit() { call_(); }

private:
    Call call_;
};

} // namespace detail

/// Marks a descriptor so that programs that this process starts do not inherit it. Asio does not do that. On Windows it
/// takes only sockets.
inline void close_on_exec(sys::socket_handle descriptor) noexcept { sys::close_on_exec(descriptor); }

/// Owns a file descriptor and closes it in the destructor or in `reset()`. It can be moved. `get()` returns the
/// descriptor, or -1; `release()` gives it to the caller. It converts to true if it has a descriptor. On Windows it
/// owns a `HANDLE`.
/// @par Example
/// @code
/// net::owned_fd const file{::open("/etc/hostname", O_RDONLY | O_CLOEXEC)};
/// if (!file) return log("cannot open the file", errno);
/// @endcode
using owned_fd = sys::owned_fd;

/// Starts a thread that calls `body`, which must not throw. All signals are blocked on it, so that the program's signal
/// handlers run on other threads.
/// @param to an empty `std::thread`, which gets the new thread
/// @returns 0, or the error code of the system if it cannot start a thread
template <typename Body>
[[nodiscard]] int start_thread(std::thread& to, Body body) noexcept {
    sys::signals_blocked const blocked;
    if (blocked.failure() != 0) return blocked.failure();
    try {
        to = std::thread{std::move(body)};
    } catch (std::system_error const& e) {
        return e.code().value();
    }
    return 0;
}

/// Starts a thread as `start_thread` does, and detaches it. `body` must own all that it uses.
/// @returns 0, or the error code of the system if it cannot start a thread
template <typename Body>
[[nodiscard]] int run_detached(Body body) noexcept {
    std::thread thread;
    int const failed = start_thread(thread, std::move(body));
    if (failed == 0) thread.detach();
    return failed;
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
