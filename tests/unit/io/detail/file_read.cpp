// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of reading files and pipes: whole and bounded.
#include <peerkit/io/detail/file_read.hpp>

#include "unit/net/support.hpp"

#include <asio/steady_timer.hpp>
#include <doctest/doctest.h>

#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <memory>
#include <string>
#include <thread>
#include <utility>

using namespace net_test;
using peerkit::result;
using peerkit::discovery::discovery_error;
using peerkit::discovery::file_text;
using peerkit::net::stop_state;

namespace {

result<file_text> read(std::string path, std::size_t limit = 1 << 20) {
    asio::io_context loop;
    peerkit::discovery::read_file what;
    what.path = std::move(path);
    what.max_bytes = limit;
    return finish(loop, peerkit::net::read_file(loop.get_executor(), std::make_shared<stop_state>(), std::move(what)));
}

} // namespace

TEST_CASE("a file is read whole, in several turns when it is large") {
    scratch_directory const scratch;
    std::string text(300000, 'x');
    text[70000] = '\0';
    text.back() = '!';
    auto const got = read(scratch.write("large", text));
    REQUIRE(got);
    CHECK(got->text == text);
    CHECK(read(scratch.write("empty", "")).value().text.empty());
}

TEST_CASE("a file above the limit is refused, at the limit read") {
    scratch_directory const scratch;
    CHECK(read(scratch.write("ten", "0123456789"), 10).value().text == "0123456789");
    auto const got = read(scratch.write("eleven", "0123456789a"), 10);
    REQUIRE_FALSE(got);
    CHECK(got.error() == discovery_error::too_large);
    CHECK(got.error().message().find("11 bytes; the limit is 10") != std::string::npos);
    // Files of the proc file system say that they are empty; what is read counts.
    CHECK(read("/proc/self/status", 10).error() == discovery_error::too_large);
    CHECK(read("/proc/self/status").value().text.size() > 10);
}

TEST_CASE("what is missing, not permitted or neither file nor pipe is unavailable, with the reason") {
    scratch_directory const scratch;
    auto const missing = read(scratch.file("none"));
    REQUIRE_FALSE(missing);
    CHECK(missing.error() == discovery_error::unavailable);
    CHECK(missing.error().position() == ENOENT);
    CHECK(read(scratch.path()).error().position() == EINVAL);
    CHECK(read("/dev/null").error().position() == EINVAL);
    CHECK(read(scratch.write("x", "") + std::string(1, '\0')).error().position() == EINVAL);
}

TEST_CASE("the stop ends the reading between two turns") {
    scratch_directory const scratch;
    std::string const path = scratch.write("large", std::string(1 << 20, 'x'));
    asio::io_context loop;
    auto const stop = std::make_shared<stop_state>();
    stop->stop();
    auto const got = finish(loop, peerkit::net::read_file(loop.get_executor(), stop, {path, 1 << 21}));
    REQUIRE_FALSE(got);
    CHECK(got.error().position() == ECANCELED);
}

TEST_CASE("a pipe is read until its writer is done, and again from memory") {
    std::array<int, 2> ends{};
    REQUIRE(::pipe(ends.data()) == 0);
    std::string const path = "/dev/fd/" + std::to_string(ends[0]);
    std::thread writer{[out = ends[1]] {
        std::this_thread::sleep_for(20ms);
        CHECK(::write(out, "192.0.2.7\n", 10) == 10);
        std::this_thread::sleep_for(20ms);
        CHECK(::write(out, "192.0.2.8\n", 10) == 10);
        ::close(out);
    }};
    CHECK(read(path).value().text == "192.0.2.7\n192.0.2.8\n");
    writer.join();
    CHECK(read(path).value().text == "192.0.2.7\n192.0.2.8\n");
    CHECK(read(path, 10).error() == discovery_error::too_large);
    ::close(ends[0]);
}

TEST_CASE("a pipe without a writer says nothing, and one that is silent ends with the stop") {
    scratch_directory const scratch;
    REQUIRE(::mkfifo(scratch.file("pipe").c_str(), 0600) == 0);
    CHECK(read(scratch.file("pipe")).error() == discovery_error::empty_document);
    std::array<int, 2> ends{};
    REQUIRE(::pipe(ends.data()) == 0);
    asio::io_context loop;
    auto const stop = std::make_shared<stop_state>();
    asio::steady_timer later{loop, 20ms};
    later.async_wait([&](asio::error_code) { stop->stop(); });
    peerkit::discovery::read_file what{.path = "/dev/fd/" + std::to_string(ends[0])};
    auto const got = finish(loop, peerkit::net::read_file(loop.get_executor(), stop, std::move(what)));
    REQUIRE_FALSE(got);
    CHECK(got.error().position() == ECANCELED);
    for (int const end : ends) ::close(end);
}
