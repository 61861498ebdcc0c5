// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Suspends the machine for an hour, as far as the clocks of one process tell.
#ifndef PEERKIT_TESTS_UNIT_NET_SUSPENSION_HPP
#define PEERKIT_TESTS_UNIT_NET_SUSPENSION_HPP

#include "support/namespaces.hpp"

#include <doctest/doctest.h>

#include <fcntl.h>
#include <sched.h>

#include <fstream>

// The thread sanitizer runs a thread of its own, and a process with threads may not enter a time namespace.
#if defined(CLONE_NEWTIME) && !defined(__SANITIZE_THREAD__)
#    define PEERKIT_TEST_SUSPENSION
#endif
#if defined(__has_feature)
#    if __has_feature(thread_sanitizer)
#        undef PEERKIT_TEST_SUSPENSION
#    endif
#endif

#if defined(PEERKIT_TEST_SUSPENSION)

namespace net_test {

/// Checks that `act(suspend)` returns true in a child process. There `suspend()` moves CLOCK_BOOTTIME on by an hour
/// while CLOCK_MONOTONIC stands still, as a suspension does: it enters another time namespace (time_namespaces(7)).
template <typename Act>
void check_when_suspended(Act act) {
    int later = -1;
    auto const prepare = [&] {
        if (!tests::enter_namespace(CLONE_NEWTIME)) return false;
        std::ofstream offsets{"/proc/self/timens_offsets"};
        offsets << "boottime 3600 0" << std::flush;
        if (offsets) later = ::open("/proc/self/ns/time_for_children", O_RDONLY | O_CLOEXEC);
        return later >= 0;
    };
    auto const suspend = [&] { REQUIRE(::setns(later, CLONE_NEWTIME) == 0); };
    tests::check_in_child("this process may not create a time namespace", prepare, [&] { return act(suspend); });
}

} // namespace net_test

#endif

#endif
