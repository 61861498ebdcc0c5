// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Waits with Asio for what Asio has not opened: pipes, processes, local services and the sockets of other code.
#ifndef PEERKIT_SYS_ASYNC_HPP
#define PEERKIT_SYS_ASYNC_HPP

#include <peerkit/detail/config.hpp>
#include <peerkit/sys/descriptor.hpp>
#include <peerkit/sys/socket.hpp>

#include <asio/any_io_executor.hpp>
#include <asio/awaitable.hpp>
#include <asio/error.hpp>
#include <asio/error_code.hpp>
#include <asio/redirect_error.hpp>
#include <asio/use_awaitable.hpp>
#if defined(_WIN32)
#    include <asio/steady_timer.hpp>
#    include <asio/windows/basic_object_handle.hpp>
#    include <asio/windows/basic_stream_handle.hpp>
#else
#    include <asio/local/stream_protocol.hpp>
#    include <asio/posix/basic_stream_descriptor.hpp>
#    include <asio/posix/stream_descriptor.hpp>

#    include <sys/un.h>
#endif

#include <chrono>
#include <cstddef>
#include <string>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace sys {

/// Returns true if binding has failed because another socket has the port.
[[nodiscard]] inline bool means_port_in_use(asio::error_code const& ec) noexcept {
#if defined(_WIN32)
    if (ec == asio::error::access_denied) return true; // the port is exclusive or reserved; none needs privileges
#endif
    return ec == asio::error::address_in_use;
}

/// Returns whether a read has failed because the other side has closed its end. Pipes of Windows have their own code.
[[nodiscard]] inline bool is_end(asio::error_code const& ec) noexcept {
    return ec == asio::error::eof || ec == asio::error::broken_pipe;
}

#if defined(_WIN32)

template <typename Executor = asio::any_io_executor>
using async_pipe = asio::windows::basic_stream_handle<Executor>;

template <typename Executor>
using async_process = asio::windows::basic_object_handle<Executor>;
template <typename Executor, typename Token>
auto async_wait_for_end(async_process<Executor>& process, Token&& token) {
    return process.async_wait(std::forward<Token>(token));
}

/// The socket sets an event. Asio's own wait would need its thread with `select`, and could not give the socket back.
class socket_watch {
public:
    explicit socket_watch(asio::any_io_executor const& executor) : event_{executor}, pause_{executor} {}
    socket_watch(socket_watch const&) = delete;
    socket_watch& operator=(socket_watch const&) = delete;
    ~socket_watch() { end(); }

    [[nodiscard]] int begin(socket_handle socket) {
        owned_fd made{::CreateEventW(nullptr, TRUE, FALSE, nullptr)};
        if (!made || ::WSAEventSelect(socket, made.get(), FD_READ | FD_CLOSE) != 0)
            return errno_of(static_cast<int>(::GetLastError()));
        event_.assign(made.release());
        socket_ = socket;
        return 0;
    }
    void end() noexcept {
        if (is_active()) ::WSAEventSelect(std::exchange(socket_, no_socket), nullptr, 0);
        asio::error_code ignored;
        event_.close(ignored);
    }
    [[nodiscard]] bool is_active() const noexcept { return socket_ != no_socket; }

    template <typename Token>
    auto async_wait_to_read(Token&& token) {
        ::ResetEvent(event_.native_handle());
        if (detail::is_ready(socket_, false)) ::SetEvent(event_.native_handle());
        return event_.async_wait(std::forward<Token>(token));
    }
    // Windows reports room only after a failed write, so this asks again and again.
    template <typename Handler>
    void when_writable(Handler then) {
        pause_.expires_after(std::chrono::milliseconds{detail::is_ready(socket_, true) ? 0 : 5});
        pause_.async_wait([this, call = std::move(then)](asio::error_code ec) {
            if (!ec && !is_active()) ec = asio::error::operation_aborted;
            if (ec || detail::is_ready(socket_, true)) return call(ec);
            when_writable(call);
        });
    }
    void cancel() noexcept {
        asio::error_code ignored;
        event_.cancel(ignored);
    }

private:
    asio::windows::basic_object_handle<> event_;
    asio::steady_timer pause_;
    socket_handle socket_ = no_socket;
};

using local_stream = async_pipe<>;
inline constexpr std::size_t longest_local_path = 256;

template <typename Stream>
[[nodiscard]] asio::awaitable<asio::error_code> connect_local(Stream& to, std::string path) {
    auto const failed = [](DWORD code) {
        return asio::error_code{static_cast<int>(code), asio::error::get_system_category()};
    };
    if (!detail::is_pipe_name(path)) co_return failed(ERROR_FILE_NOT_FOUND);
    // The service may learn who this user is, as Tailscale needs it, but cannot act in the user's name.
    constexpr DWORD flags = FILE_FLAG_OVERLAPPED | SECURITY_SQOS_PRESENT | SECURITY_IDENTIFICATION;
    asio::steady_timer pause{to.get_executor()};
    // A pipe is busy for a moment after each client.
    for (int tries = 1;; ++tries) {
        std::wstring const name = detail::wide(path);
        owned_fd made{
            ::CreateFileW(name.c_str(), GENERIC_READ | GENERIC_WRITE, 0, nullptr, OPEN_EXISTING, flags, nullptr)};
        asio::error_code ec = failed(made ? 0 : ::GetLastError());
        if (made) to.assign(made.get(), ec);
        if (!ec) (void)made.release();
        if (ec.value() != ERROR_PIPE_BUSY || tries == 20) co_return ec;
        pause.expires_after(std::chrono::milliseconds{10});
        co_await pause.async_wait(asio::redirect_error(asio::use_awaitable, ec));
    }
}

#else

/// Reads or writes a pipe.
template <typename Executor = asio::any_io_executor>
using async_pipe = asio::posix::basic_stream_descriptor<Executor>;

/// Takes what `watch_process` returns.
template <typename Executor>
using async_process = asio::posix::basic_stream_descriptor<Executor>;
template <typename Executor, typename Token>
auto async_wait_for_end(async_process<Executor>& process, Token&& token) {
    return process.async_wait(process.wait_read, std::forward<Token>(token));
}

/// Waits for a non-blocking socket that other code owns. A handler has to keep this object alive.
class socket_watch {
public:
    explicit socket_watch(asio::any_io_executor const& executor) : socket_{executor} {}
    socket_watch(socket_watch const&) = delete;
    socket_watch& operator=(socket_watch const&) = delete;
    ~socket_watch() { end(); }

    /// Returns 0, or the errno with which the system refuses.
    [[nodiscard]] int begin(socket_handle socket) {
        asio::error_code failed;
        socket_.assign(socket, failed);
        return failed.value();
    }
    /// Call this before the socket is closed. Handlers that wait get an error.
    void end() noexcept {
        if (is_active()) socket_.release();
    }
    [[nodiscard]] bool is_active() const noexcept { return socket_.is_open(); }

    template <typename Token>
    auto async_wait_to_read(Token&& token) {
        return socket_.async_wait(socket_.wait_read, std::forward<Token>(token));
    }
    template <typename Handler>
    void when_writable(Handler then) {
        socket_.async_wait(socket_.wait_write, std::move(then));
    }
    /// Ends the waiting to read.
    void cancel() noexcept {
        asio::error_code ignored;
        socket_.cancel(ignored);
    }

private:
    asio::posix::stream_descriptor socket_;
};

/// A connection to a service of this machine, whose address is a path: a Unix domain socket, or a named pipe.
using local_stream = asio::local::stream_protocol::socket;
inline constexpr std::size_t longest_local_path = sizeof(sockaddr_un{}.sun_path) - 1;

template <typename Stream>
[[nodiscard]] asio::awaitable<asio::error_code> connect_local(Stream& to, std::string path) {
    asio::local::stream_protocol::endpoint const where{path};
    asio::error_code ec;
    to.open(where.protocol(), ec);
    if (ec) co_return ec;
    close_on_exec(to.native_handle());
    co_await to.async_connect(where, asio::redirect_error(asio::use_awaitable, ec));
    co_return ec;
}

#endif

} // namespace sys
PEERKIT_END_NAMESPACE

#endif
