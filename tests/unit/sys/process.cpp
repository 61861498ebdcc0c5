// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of starting and ending processes.
#include <peerkit/sys/process.hpp>

#include <doctest/doctest.h>

#include <array>
#include <chrono>
#include <thread>

using namespace peerkit;

namespace {

int status_of(sys::process_id child) {
    int status = -1;
    while (sys::reap(child, status) == EAGAIN) std::this_thread::sleep_for(std::chrono::milliseconds{1});
    return status;
}

} // namespace

TEST_CASE("a program gets its environment, and its output and exit status come back") {
    sys::pipe out;
    REQUIRE(out.open_to_read() == 0);
    sys::program what{
        {"sh", "-c", "printf $WORD; exit 3"}, {"WORD=hello"}, -1, out.write_end.get(), out.write_end.get()};
    sys::process_id child = 0;
    REQUIRE(what.start(child) == 0);
    CHECK(status_of(child) == 3);
    std::array<std::byte, 16> room{};
    std::size_t got = 0;
    REQUIRE(sys::read_some(out.read_end.get(), room, got) == 0);
    CHECK(as_text(byte_view{room}.first(got)) == "hello");
}

TEST_CASE("a child runs until it is killed, and can be removed only once") {
    sys::program what{{"sleep", "100"}, {}, -1, 1, 2};
    sys::process_id child = 0;
    REQUIRE(what.start(child) == 0);
    int status = 0;
    CHECK(sys::reap(child, status) == EAGAIN);
    CHECK(sys::process_runs(child));
    sys::kill_group(child);
    CHECK(status_of(child) == 128 + SIGKILL);
    CHECK(sys::reap(child, status) == ECHILD);
}
