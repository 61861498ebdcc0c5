// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of single checks, against servers and programs that work, fail, hang or say nothing.
#include <peerkit/net/service_check.hpp>

#include "support/skip.hpp"
#include "unit/net/support.hpp"

#include <peerkit/discovery/error.hpp>
#include <peerkit/io/detail/child_process.hpp>
#include <peerkit/io/detail/system.hpp>
#include <peerkit/io/detail/system_resolver.hpp>
#include <peerkit/io/error.hpp>

#include <asio/io_context.hpp>
#include <asio/ip/tcp.hpp>
#include <asio/read_until.hpp>
#include <asio/steady_timer.hpp>
#include <asio/use_awaitable.hpp>
#include <asio/write.hpp>
#include <doctest/doctest.h>

#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <csignal>
#include <memory>
#include <ostream>
#include <string>
#include <utility>
#include <vector>

using namespace net_test;
using peerkit::core_error;
using peerkit::service_health;
using peerkit::discovery::discovery_error;
using peerkit::net::check_result;
using peerkit::net::command_check;
using peerkit::net::http_check;
using peerkit::net::net_error;
using peerkit::net::pid_file_check;
using peerkit::net::service_check;
using peerkit::net::tcp_check;
using tcp = asio::ip::tcp;

namespace {

struct agreeing_client {
    static peerkit::net::http_answer request(std::shared_ptr<peerkit::net::stop_state> /*stop*/,
                                             peerkit::discovery::http_request /*sent*/) {
        peerkit::discovery::http_reply reply;
        reply.status = 200;
        co_return reply;
    }
};

/// A port on loopback that accepts connections and is silent.
struct listener {
    asio::io_context loop;
    tcp::acceptor accepts{loop, {asio::ip::address_v4::loopback(), 0}};

    [[nodiscard]] std::string where() const { return "127.0.0.1:" + std::to_string(accepts.local_endpoint().port()); }

    check_result run(service_check what, std::chrono::milliseconds timeout = patience) {
        peerkit::net::any_resolver names{peerkit::net::system_resolver{loop.get_executor()}};
        return finish(loop, peerkit::net::run_check(loop.get_executor(), std::make_shared<peerkit::net::stop_state>(),
                                                    std::move(what), timeout, names));
    }
    /// Answers one request over HTTP. @returns what the check found
    check_result run_http(std::string answer, std::string* asked = nullptr) {
        auto const serve = [&]() -> asio::awaitable<void> {
            tcp::socket client = co_await accepts.async_accept(asio::use_awaitable);
            std::string request;
            co_await asio::async_read_until(client, asio::dynamic_buffer(request), "\r\n\r\n", asio::use_awaitable);
            if (asked != nullptr) *asked = request;
            co_await asio::async_write(client, asio::buffer(answer), asio::use_awaitable);
        };
        spawn_on(loop, serve());
        return run(http_check{"http://" + where() + "/health?full=1"});
    }
};

check_result run(service_check what, std::chrono::milliseconds timeout = patience) {
    return listener{}.run(std::move(what), timeout);
}
command_check shell(std::string script) { return {{"sh", "-c", std::move(script)}}; }

} // namespace

TEST_CASE("a TCP check passes when the connection opens") {
    listener server;
    CHECK(server.run(tcp_check{server.where()}).health == service_health::passing);
    std::string const port = std::to_string(server.accepts.local_endpoint().port());
    CHECK(server.run(tcp_check{"localhost:" + port}).health == service_health::passing);
}

TEST_CASE("a TCP check fails with the system's error when the connection is refused") {
    asio::io_context loop;
    tcp::socket const bound{loop, {asio::ip::address_v4::loopback(), 0}}; // does not listen
    auto const found = run(tcp_check{"127.0.0.1:" + std::to_string(bound.local_endpoint().port())});
    CHECK(found.health == service_health::critical);
    REQUIRE(found.why);
    CHECK(found.why->system_code() == std::errc::connection_refused);
}

TEST_CASE("a TCP check ends after its timeout when the server takes no more connections") {
    listener server;
    server.accepts.listen(0);
    std::vector<tcp::socket> waiting; // fill its queue
    tcp::endpoint const where = server.accepts.local_endpoint();
    for (int i = 0; i < 4; ++i) {
        waiting.emplace_back(server.loop, tcp::v4());
        waiting.back().native_non_blocking(true);
        (void)::connect(waiting.back().native_handle(), where.data(), static_cast<socklen_t>(where.size()));
    }
    auto const found = server.run(tcp_check{server.where()}, 100ms);
    CHECK(found.health == service_health::critical);
    REQUIRE(found.why);
    CHECK(*found.why == discovery_error::timed_out);
    CHECK(found.why->position() == 100);
}

TEST_CASE("an HTTP check sends the host and path of its URL") {
    std::string asked;
    listener server;
    CHECK(server.run_http("HTTP/1.1 204 No Content\r\n\r\n", &asked).health == service_health::passing);
    CHECK(asked.starts_with("GET /health?full=1 HTTP/1.1\r\nHost: " + server.where() + "\r\n"));
}

TEST_CASE("an HTTP check passes with 2xx, warns with 429 and fails with every other status") {
    auto const health = [](int status) {
        return listener{}.run_http("HTTP/1.1 " + std::to_string(status) + " x\r\nContent-Length: 0\r\n\r\n").health;
    };
    CHECK(health(200) == service_health::passing);
    CHECK(health(299) == service_health::passing);
    CHECK(health(429) == service_health::warning);
    for (int const status : {301, 404, 500, 503}) CHECK(health(status) == service_health::critical);
}

TEST_CASE("an HTTP check goes by the status of a page that is too large to be read") {
    auto const found = listener{}.run_http("HTTP/1.1 200 OK\r\n\r\n" + std::string(100'000, 'x'));
    CHECK(found.health == service_health::passing);
}

TEST_CASE("an HTTP check fails when the server speaks another protocol") {
    auto const found = listener{}.run_http("220 mail ready\r\n");
    CHECK(found.health == service_health::critical);
    REQUIRE(found.why);
    CHECK(*found.why == net_error::http_bad_status);
}

TEST_CASE("an HTTP check ends after its timeout when the server accepts and is silent") {
    listener server;
    auto const found = server.run(http_check{"http://" + server.where()}, 100ms);
    CHECK(found.health == service_health::critical);
    REQUIRE(found.why);
    CHECK(*found.why == discovery_error::timed_out);
}

TEST_CASE("a command passes with status 0, warns with 1 and fails with every other") {
    CHECK(run(shell("exit 0")).health == service_health::passing);
    CHECK(run(shell("exit 1")).health == service_health::warning);
    for (std::string const status : {"2", "3", "127"})
        CHECK(run(shell("exit " + status)).health == service_health::critical);
    CHECK(run(command_check{{"peerkit-no-such-program"}}).health == service_health::critical);
}

TEST_CASE("the first line that a command printed goes with its result") {
    CHECK(run(shell("printf 'DISK \\033OK\\nmore'; echo noise >&2")).text == "DISK OK");
    CHECK(run(shell("echo no disk >&2; exit 2")).text == "no disk");
}

TEST_CASE("a command that ignores SIGTERM is ended after its timeout") {
    auto const found = run(shell("trap '' TERM; while :; do sleep 1000; done"), 100ms);
    CHECK(found.health == service_health::critical);
    REQUIRE(found.why);
    CHECK(*found.why == discovery_error::timed_out);
    CHECK(::waitpid(-1, nullptr, WNOHANG) < 0); // no child is left
}

TEST_CASE("a pid file passes while its process runs, and fails once it has ended, reaped or not") {
    scratch_directory const scratch;
    pid_t const child = ::fork();
    if (child == 0) {
        for (;;) ::pause();
    }
    REQUIRE(child > 0);
    pid_file_check const what{scratch.write("pid", std::to_string(child) + "\n")};
    CHECK(run(what).health == service_health::passing);
    ::kill(child, SIGKILL);
    siginfo_t ended{};
    REQUIRE(::waitid(P_PID, static_cast<id_t>(child), &ended, WEXITED | WNOWAIT) == 0);
#if defined(__linux__)
    if (peerkit::sys::watch_process(child))
        CHECK(run(what).health == service_health::critical);
    else
        tests::skip("this kernel or sandbox has no pidfd_open");
#endif
    REQUIRE(::waitpid(child, nullptr, 0) == child);
    auto const found = run(what);
    CHECK(found.health == service_health::critical);
    REQUIRE(found.why);
    CHECK(found.why->system_code() == std::errc::no_such_process);
}

TEST_CASE("a pid file that is missing or holds no process id fails") {
    scratch_directory const scratch;
    CHECK(run(pid_file_check{scratch.file("missing")}).why->system_code() == std::errc::no_such_file_or_directory);
    for (std::string const text : {"", "0", "-1", "12x", "postgres"}) {
        auto const found = run(pid_file_check{scratch.write("pid", text)});
        CHECK(found.health == service_health::critical);
        CHECK(*found.why == discovery_error::other_document);
    }
}

TEST_CASE("a check over https passes if its client gets the status 200") {
    asio::io_context loop;
    peerkit::net::any_http_client client{agreeing_client{}};
    auto const stop = std::make_shared<peerkit::net::stop_state>();
    check_result const found =
        finish(loop, peerkit::net::detail::run_https_check(stop, {.url = "https://localhost/health"}, 1s, client));
    CHECK(found.health == service_health::passing);
}

TEST_CASE("a check that cannot be carried out is refused with what is wrong") {
    auto const refused = [](service_check const& what) { return peerkit::net::check(what).error(); };
    CHECK(refused(tcp_check{"127.0.0.1"}) == core_error::bad_port);
    CHECK(refused(tcp_check{"127.0.0.1:x"}) == core_error::bad_port);
    CHECK(refused(tcp_check{""}) == core_error::empty);
    for (std::string const url : {"", "127.0.0.1:80", "https://127.0.0.1/", "http:///health", "http://127.0.0.1/a b",
                                  "http://127.0.0.1?full=1", "http://user@127.0.0.1/"})
        CHECK(refused(http_check{url}) == net_error::bad_check_url);
    CHECK(refused(command_check{}) == core_error::empty);
    CHECK(refused(pid_file_check{}) == core_error::empty);
    CHECK(peerkit::net::check(http_check{"http://[::1]:8080/health"}));
}

TEST_CASE("times and counts out of range are refused by name") {
    tcp_check const what{"127.0.0.1:1"};
    CHECK(peerkit::net::check(what, {.every = 9ms}).error().field() == "every");
    CHECK(peerkit::net::check(what, {.timeout = 25h}).error().field() == "timeout");
    CHECK(peerkit::net::check(what, {.failures = 0}).error().field() == "failures");
    CHECK(peerkit::net::check(what, {.successes = 1001}).error() == net_error::bad_check_options);
}
