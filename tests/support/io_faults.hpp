// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Fault injection for file system calls, with seccomp user notifications (Linux 5.8).
#ifndef PEERKIT_TESTS_SUPPORT_IO_FAULTS_HPP
#define PEERKIT_TESTS_SUPPORT_IO_FAULTS_HPP

#include "scratch_directory.hpp"
#include "skip.hpp"

#include <doctest/doctest.h>

#if defined(__linux__)
#    include <linux/filter.h>
#    include <linux/seccomp.h>
#    include <sys/ioctl.h>
#    include <sys/prctl.h>
#    include <sys/syscall.h>
#endif
#include <poll.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <future>
#include <string>
#include <vector>

namespace tests {

struct io_call {
    int number = 0;  ///< of the system call
    ino_t inode = 0; ///< 0 if the call takes a path
    bool is_sync = false;
};
using fault_plan = std::function<bool(io_call const&)>;

#if defined(__linux__)

// clang-format off
inline constexpr int descriptor_calls[]{
    SYS_read, SYS_pread64, SYS_write, SYS_pwrite64, SYS_lseek, SYS_ftruncate, SYS_fallocate, SYS_fsync, SYS_fdatasync,
    SYS_fstat, SYS_fchmod, SYS_fchown, SYS_flock, SYS_fcntl, SYS_getdents64, SYS_close};
inline constexpr int path_calls[]{
    SYS_openat, SYS_newfstatat, SYS_statx, SYS_faccessat, SYS_readlinkat, SYS_mkdirat, SYS_renameat, SYS_renameat2,
    SYS_linkat, SYS_unlinkat,
#    if defined(SYS_open)
    SYS_open, SYS_stat, SYS_lstat, SYS_access, SYS_readlink, SYS_mkdir, SYS_rename, SYS_link, SYS_unlink,
#    endif
};
// clang-format on

/// Makes the calling thread's file system calls wait for a verdict on the returned descriptor. Returns -1 on failure.
[[nodiscard]] inline int intercept_io() {
    std::vector<sock_filter> filter{{BPF_LD | BPF_W | BPF_ABS, 0, 0, offsetof(seccomp_data, nr)}};
    auto const intercept = [&](int number) {
        filter.push_back({BPF_JMP | BPF_JEQ | BPF_K, 0, 1, static_cast<std::uint32_t>(number)});
        filter.push_back({BPF_RET | BPF_K, 0, 0, SECCOMP_RET_USER_NOTIF});
    };
    for (int const number : descriptor_calls) intercept(number);
    for (int const number : path_calls) intercept(number);
    // Sleeps return immediately: SQLite retries a failed lock for up to ten seconds.
    filter.push_back({BPF_JMP | BPF_JEQ | BPF_K, 0, 1, SYS_clock_nanosleep});
    filter.push_back({BPF_RET | BPF_K, 0, 0, SECCOMP_RET_ERRNO});
    filter.push_back({BPF_RET | BPF_K, 0, 0, SECCOMP_RET_ALLOW});
    sock_fprog const program{static_cast<unsigned short>(filter.size()), filter.data()};
    if (::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0) return -1;
    return static_cast<int>(
        ::syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_NEW_LISTENER, &program));
}

/// Uses raw system calls, because the thread sanitizer cannot know that the descriptor's owner is suspended.
[[nodiscard]] inline bool inject_fault(seccomp_data const& call, fault_plan const& fails) {
    struct ::stat file{};
    auto const fd = static_cast<int>(call.args[0]);
    if (std::count(std::begin(descriptor_calls), std::end(descriptor_calls), call.nr) != 0) {
        if (fd <= STDERR_FILENO || ::syscall(SYS_fstat, fd, &file) != 0) return false;
        if (!S_ISREG(file.st_mode) && !S_ISDIR(file.st_mode)) return false;
    }
    if (!fails({call.nr, file.st_ino, call.nr == SYS_fsync || call.nr == SYS_fdatasync})) return false;
    if (call.nr == SYS_close) ::syscall(SYS_close, fd); // even a failed close releases the descriptor
    return true;
}

/// Runs `workload` on a new thread and fails the calls that `fails` selects with EIO, including those inside SQLite and
/// the C library. Skips the test and returns false if the system does not support this.
[[nodiscard]] inline bool run_with_io_faults(std::function<void()> const& workload, fault_plan const& fails) {
    constexpr int pending = -2;
    std::atomic<int> listener{pending};
    auto finished = std::async(std::launch::async, [&] {
        listener = intercept_io();
        listener.notify_one();
        if (listener >= 0) workload();
    });
    listener.wait(pending);
    if (listener < 0) return skip("seccomp user notifications are not available"), false;
    for (::pollfd ready{listener, POLLIN, 0}; (ready.revents & POLLHUP) == 0;) {
        if (::poll(&ready, 1, -1) <= 0 || (ready.revents & POLLIN) == 0) continue;
        seccomp_notif request{};
        // The ioctl of musl takes an int, which these requests do not fit.
        if (::syscall(SYS_ioctl, ready.fd, SECCOMP_IOCTL_NOTIF_RECV, &request) != 0) continue;
        seccomp_notif_resp verdict{request.id, 0, 0, SECCOMP_USER_NOTIF_FLAG_CONTINUE};
        if (inject_fault(request.data, fails)) verdict = {request.id, 0, -EIO, 0};
        ::syscall(SYS_ioctl, ready.fd, SECCOMP_IOCTL_NOTIF_SEND, &verdict);
    }
    ::close(listener);
    finished.get();
    return true;
}

#else

[[nodiscard]] inline bool run_with_io_faults(std::function<void()> const&, fault_plan const&) {
    skip("injecting I/O errors needs Linux");
    return false;
}

#endif

/// Fails each file system call of `workload` in turn: once alone, and once with all later calls, which leaves the files
/// as a crash would. Every run starts in a fresh copy of `initial`.
/// @param workload gets the directory, and returns whether all of its operations succeeded
/// @param verify   reopens the directory without faults, and checks what `workload` had confirmed
inline void fail_each_io_call(scratch_directory const& initial, std::function<bool(std::string const&)> const& workload,
                              std::function<void(std::string const&)> const& verify) {
    std::size_t failed_runs = 0;
    for (std::size_t first = 0;; ++first) {
        for (bool const persists : {false, true}) {
            scratch_directory const copy{fast_parent()};
            std::filesystem::copy(initial.path(), copy.path(), std::filesystem::copy_options::recursive);
            std::size_t calls = 0;
            int system_call = -1;
            bool succeeded = false;
            auto const fails = [&](io_call const& call) {
                std::size_t const index = calls++;
                if (index == first) system_call = call.number;
                return persists ? index >= first : index == first;
            };
            if (!run_with_io_faults([&] { succeeded = workload(copy.path()); }, fails)) return;
            INFO("failed call ", first, " (system call ", system_call, "), and all later ones: ", persists);
            verify(copy.path());
            if (!succeeded) ++failed_runs;
            if (calls > first) continue;
            CHECK(succeeded); // nothing was injected
            CHECK(failed_runs > 0);
            return;
        }
    }
}

} // namespace tests

#endif
