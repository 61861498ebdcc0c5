// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of what the system tells about this machine and this process.
#include <peerkit/sys/host.hpp>

#include <doctest/doctest.h>

#include <vector>

using namespace peerkit;

#if !defined(_WIN32)
TEST_CASE("signals are blocked only while the object exists") {
    auto const is_blocked = [] {
        sigset_t now;
        ::pthread_sigmask(SIG_SETMASK, nullptr, &now);
        return sigismember(&now, SIGUSR1) == 1;
    };
    {
        sys::signals_blocked const blocked;
        CHECK(is_blocked());
    }
    CHECK_FALSE(is_blocked());
}
#endif

#if defined(__linux__)
TEST_CASE("the number of open descriptors grows by two with a pipe") {
    auto const before = sys::open_descriptors();
    REQUIRE(before);
    sys::pipe pipe;
    REQUIRE(pipe.open_to_read() == 0);
    CHECK(sys::open_descriptors() == *before + 2);
}
#endif

#if defined(__linux__) || defined(_WIN32)
TEST_CASE("resident memory grows when the process writes to new memory") {
    auto const before = sys::resident_bytes();
    REQUIRE(before);
    std::vector<char> const written(std::size_t{64} << 20U, 'x');
    auto const after = sys::resident_bytes();
    CHECK(after.value_or(0) > *before + written.size() / 2);
    CHECK(written[*before % written.size()] == 'x'); // the compiler must keep the memory
}
#endif
