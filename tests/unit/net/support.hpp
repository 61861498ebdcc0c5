// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What the tests of the net floor share: running loops with a limit, scratch directories, servers on unix sockets.
#ifndef PEERKIT_TESTS_UNIT_NET_SUPPORT_HPP
#define PEERKIT_TESTS_UNIT_NET_SUPPORT_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/io/cancellation.hpp>
#include <peerkit/io/detail/tasks.hpp>

#include "support/scratch_directory.hpp"

#include <asio/awaitable.hpp>
#include <asio/co_spawn.hpp>
#include <asio/io_context.hpp>
#include <asio/ip/tcp.hpp>
#include <asio/ip/udp.hpp>
#include <doctest/doctest.h>

#if !defined(_WIN32)
#    include <sys/socket.h>
#    include <sys/un.h>
#    include <unistd.h>
#endif

#include <array>
#include <chrono>
#include <concepts>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <exception>
#include <filesystem>
#include <fstream>
#include <functional>
#include <memory>
#include <optional>
#include <random>
#include <string>
#include <string_view>
#include <system_error>
#include <thread>
#include <type_traits>
#include <utility>

namespace net_test {

using namespace std::chrono_literals;
using steady = std::chrono::steady_clock;

/// Sanitizers and a busy machine make everything slower: limits are for failures, not for measuring.
inline constexpr auto patience = 30s;

/// Runs the loop until `done()`, or gives up after `limit`.
template <typename Done>
bool eventually(asio::io_context& loop, Done done, steady::duration limit = patience) {
    auto const end = steady::now() + limit;
    while (!done()) {
        if (steady::now() > end) return false;
        if (loop.stopped()) loop.restart();
        if (loop.run_one_for(10ms) == 0) std::this_thread::sleep_for(1ms);
    }
    return true;
}

/// Waits for another thread or process, without running a loop.
template <typename Done>
bool becomes_true(Done done) {
    asio::io_context idle;
    return eventually(idle, std::move(done));
}

/// Runs all handlers that are ready, and those that they make ready. It waits for no timer.
inline void run_ready(asio::io_context& loop) {
    if (loop.stopped()) loop.restart();
    loop.poll();
}

/// For a timeout that one operation must reach and another must not: repeats `attempt(timeout)` with a longer timeout
/// until it returns true. So the test is quick on an idle machine and passes on a busy one.
template <typename Attempt>
bool holds_with_some_timeout(std::chrono::milliseconds shortest, Attempt attempt) {
    for (auto timeout = shortest; timeout < patience; timeout *= 4) {
        if (attempt(timeout)) return true;
    }
    return false;
}

/// True if the loop runs out of work within the limit.
inline bool runs_out(asio::io_context& loop, steady::duration limit = patience) {
    if (loop.stopped()) loop.restart();
    loop.run_for(limit);
    return loop.stopped();
}

/// `asio::post`, without instantiating it for each lambda.
template <typename Function>
void post_to(asio::io_context& loop, Function function) {
    peerkit::net::detail::post_task(loop.get_executor(), std::move(function));
}

/// Takes the exception and the value of a coroutine, like a completion handler of `asio::co_spawn`.
template <typename T>
using outcome_handler = peerkit::net::detail::inline_function<void(std::exception_ptr, T), 64>;

template <typename T>
asio::awaitable<void> report_outcome(asio::awaitable<T> work, outcome_handler<T> on_end) {
    std::optional<T> value;
    std::exception_ptr thrown;
    try {
        value.emplace(co_await std::move(work));
    } catch (...) {
        thrown = std::current_exception();
    }
    on_end(thrown, value ? std::move(*value) : T{});
}

/// `asio::co_spawn`, without instantiating it for each lambda and result type. Without `on_end`, it is detached.
/// @{
inline void spawn_on(asio::io_context& loop, asio::awaitable<void> work,
                     peerkit::net::detail::spawn_handler::function_type on_end) {
    peerkit::net::detail::spawn_task(loop.get_executor(), std::move(work), std::move(on_end));
}
inline void spawn_on(asio::io_context& loop, asio::awaitable<void> work) {
    spawn_on(loop, std::move(work), [](std::exception_ptr const&) {});
}
template <std::move_constructible T>
void spawn_on(asio::io_context& loop, asio::awaitable<T> work, std::type_identity_t<outcome_handler<T>> on_end) {
    spawn_on(loop, report_outcome(std::move(work), std::move(on_end)), peerkit::net::detail::rethrow_in_run{});
}
template <std::move_constructible T>
void spawn_on(asio::io_context& loop, asio::awaitable<T> work) {
    spawn_on(loop, std::move(work), [](std::exception_ptr const&, T const&) {});
}
/// @}

/// Runs one coroutine to its end and gives what it returned. Everything it began must have ended, too.
template <typename T>
T finish(asio::io_context& loop, asio::awaitable<T> what) {
    std::optional<T> got;
    std::exception_ptr thrown;
    spawn_on(loop, std::move(what), [&](std::exception_ptr e, T value) {
        thrown = e;
        got.emplace(std::move(value));
    });
    bool const ended = runs_out(loop);
    if (thrown) std::rethrow_exception(thrown);
    REQUIRE_MESSAGE((ended && got.has_value()), "the coroutine did not end");
    return std::move(*got);
}

/// Whether the loopback interface has an IPv6 address.
inline bool has_ipv6() {
    asio::io_context loop;
    asio::ip::tcp::acceptor probe{loop};
    asio::error_code ec;
    probe.open(asio::ip::tcp::v6(), ec);
    if (!ec) probe.bind({asio::ip::address_v6::loopback(), 0}, ec);
    return !ec;
}

/// A port that nobody uses now, below those that the system hands out to tests beside this one.
inline std::uint16_t free_port() {
    asio::io_context loop;
    std::random_device dice;
    for (;;) {
        auto const port = static_cast<std::uint16_t>(20'000 + dice() % 12'000);
        std::error_code taken;
        asio::ip::udp::socket udp{loop, asio::ip::udp::v4()};
        asio::ip::tcp::acceptor tcp{loop, asio::ip::tcp::v4()};
        udp.bind({asio::ip::udp::v4(), port}, taken);
        if (!taken) tcp.bind({asio::ip::tcp::v4(), port}, taken);
        if (!taken) return port;
    }
}

/// A directory that is removed with its owner.
class scratch_directory {
public:
    [[nodiscard]] std::string file(std::string_view name) const { return folder_.path(name); }
    [[nodiscard]] std::string path() const { return folder_.path(); }
    std::string write(std::string_view name, std::string_view text) const {
        folder_.write(name, text);
        return file(name);
    }

private:
    tests::scratch_directory folder_;
};

#if !defined(_WIN32)

/// A server on a unix socket that takes one connection on a thread of its own and lets `serve(fd)` talk to it.
class unix_server {
public:
    unix_server(std::string const& path, std::function<void(int)> serve)
        : listener_{::socket(AF_UNIX, SOCK_STREAM, 0)} {
        sockaddr_un name{};
        name.sun_family = AF_UNIX;
        path.copy(name.sun_path, sizeof name.sun_path - 1);
        REQUIRE(::bind(listener_, reinterpret_cast<sockaddr*>(&name), sizeof name) == 0);
        REQUIRE(::listen(listener_, 4) == 0);
        thread_ = std::thread{[this, serve = std::move(serve)] {
            int const client = ::accept(listener_, nullptr, nullptr);
            if (client < 0) return;
            serve(client);
            ::close(client);
        }};
    }
    unix_server(unix_server const&) = delete;
    unix_server& operator=(unix_server const&) = delete;
    ~unix_server() {
        ::shutdown(listener_, SHUT_RDWR);
        thread_.join();
        ::close(listener_);
    }

private:
    int listener_;
    std::thread thread_;
};

/// Reads a request up to its blank line.
inline std::string read_request(int client) {
    std::string text;
    char c = 0;
    while (!text.ends_with("\r\n\r\n") && ::read(client, &c, 1) == 1) text.push_back(c);
    return text;
}
inline void write_text(int client, std::string_view text) {
    while (!text.empty()) {
        ssize_t const put = ::send(client, text.data(), text.size(), MSG_NOSIGNAL);
        if (put <= 0) return;
        text.remove_prefix(static_cast<std::size_t>(put));
    }
}

#endif

} // namespace net_test

#endif
