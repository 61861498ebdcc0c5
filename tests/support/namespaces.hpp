// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Runs a part of a test with a network or a disk of its own (Linux), or skips it where that is not permitted.
#ifndef PEERKIT_TESTS_SUPPORT_NAMESPACES_HPP
#define PEERKIT_TESTS_SUPPORT_NAMESPACES_HPP

#if defined(__linux__)

#    include "support/skip.hpp"

#    include <doctest/doctest.h>

#    include <net/if.h>
#    include <sched.h>
#    include <sys/ioctl.h>
#    include <sys/mount.h>
#    include <sys/socket.h>
#    include <sys/wait.h>
#    include <unistd.h>

#    include <cstddef>
#    include <cstdlib>
#    include <exception>
#    include <fstream>
#    include <functional>
#    include <future>
#    include <iostream>
#    include <string>
#    include <string_view>

namespace tests {

/// Calls unshare(2). Without the privilege, the process first enters a user namespace, which needs a single thread.
[[nodiscard]] inline bool enter_namespace(int kind) {
    if (::unshare(kind) == 0) return true;
    std::string const user = std::to_string(::geteuid()), group = std::to_string(::getegid());
    auto const set = [](char const* file, std::string const& text) {
        std::ofstream to{file};
        return static_cast<bool>(to << text << std::flush);
    };
    // A user that is not mapped cannot create files.
    return ::unshare(CLONE_NEWUSER) == 0 && set("/proc/self/uid_map", user + " " + user + " 1\n") &&
           set("/proc/self/setgroups", "deny") && set("/proc/self/gid_map", group + " " + group + " 1\n") &&
           ::unshare(kind) == 0;
}

/// Checks that `body` returns true in a child process. Skips with `why` if `prepare` returns false there.
/// A failed REQUIRE in the child fails the test case, but a failed CHECK does not.
inline void check_in_child(std::string_view why, std::function<bool()> const& prepare,
                           std::function<bool()> const& body) {
    std::cout.flush(); // or both processes print the buffer
    pid_t const child = ::fork();
    REQUIRE(child >= 0);
    if (child == 0) {
        bool passed = false;
        try {
            if (!prepare()) ::_exit(skipped_status);
            passed = body();
        } catch (std::exception const& e) {
            std::cout << e.what() << '\n';
        } catch (...) {
            std::cout << "a REQUIRE failed in the child process\n";
        }
        std::cout.flush();
        ::_exit(passed ? EXIT_SUCCESS : EXIT_FAILURE);
    }
    int status = -1;
    REQUIRE(::waitpid(child, &status, 0) == child);
    if (WIFEXITED(status) && WEXITSTATUS(status) == skipped_status) return skip(why);
    CHECK(status == 0);
}

/// Checks that `body` returns true in a child process that has a file system of `capacity` bytes at `path`.
inline void check_on_small_disk(std::string const& path, std::size_t capacity, std::function<bool()> const& body) {
    std::string const options = "mode=0700,size=" + std::to_string(capacity);
    auto const mount_disk = [&] {
        return enter_namespace(CLONE_NEWNS) && ::mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr) == 0 &&
               ::mount("peerkit-test", path.c_str(), "tmpfs", 0, options.c_str()) == 0;
    };
    check_in_child("this process may not mount a file system", mount_disk, body);
}

/// Runs `body` in an empty network namespace. It must assert with REQUIRE, because it may run in a child process.
inline void in_own_network(std::function<void()> const& body) {
    auto const run = [&] {
        body();
        return true;
    };
    // A thread is the first choice, because the sanitizers check less in a forked child.
    if (std::async(std::launch::async, [&] { return ::unshare(CLONE_NEWNET) == 0 && run(); }).get()) return;
    check_in_child(
        "this process may not create a network namespace", [] { return enter_namespace(CLONE_NEWNET); }, run);
}

/// Takes the loopback interface up or down. Call it only inside `in_own_network`.
[[nodiscard]] inline bool set_loopback(bool up) {
    int const control = ::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    ifreq request{};
    std::string_view{"lo"}.copy(request.ifr_name, IFNAMSIZ - 1);
    request.ifr_flags = up ? IFF_UP : 0;
    bool const done = ::ioctl(control, SIOCSIFFLAGS, &request) == 0;
    ::close(control);
    return done;
}

} // namespace tests

#endif

#endif
