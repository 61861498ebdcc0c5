// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Other processes: starting, ending and waiting for them.
#ifndef PEERKIT_SYS_PROCESS_HPP
#define PEERKIT_SYS_PROCESS_HPP

#include <peerkit/detail/config.hpp>
#include <peerkit/sys/descriptor.hpp>

#include <cerrno>
#include <csignal>
#include <string>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace sys {

using process_id = int;

/// A program to start, and the descriptors that it gets as its standard input, output and error.
struct program {
    std::vector<std::string> argv;        ///< the first is found through PATH
    std::vector<std::string> environment; ///< empty: that of this process
    descriptor input = no_descriptor;     ///< none: empty
    descriptor output = no_descriptor;
    descriptor diagnostics = no_descriptor;

    /// Starts a child that leads a process group of its own, and has the usual handling of signals. Returns 0 or errno.
    [[nodiscard]] inline int start(process_id& made);
};

} // namespace sys
PEERKIT_END_NAMESPACE

#if defined(_WIN32)
#    include <peerkit/sys/windows/process.hpp>
#else

#    if defined(__APPLE__)
#        include <crt_externs.h>
#    elif defined(__linux__)
#        include <sys/syscall.h>
#    endif
#    include <fcntl.h>
#    include <poll.h>
#    include <spawn.h>
#    include <sys/types.h>
#    include <sys/wait.h>
#    include <unistd.h>

extern char** environ; // NOLINT(*-redundant-declaration): not all systems declare it

PEERKIT_BEGIN_NAMESPACE
namespace sys {

namespace detail {

struct spawn_settings {
    posix_spawn_file_actions_t actions;
    posix_spawnattr_t attributes;

    spawn_settings() noexcept {
        ::posix_spawn_file_actions_init(&actions);
        ::posix_spawnattr_init(&attributes);
    }
    spawn_settings(spawn_settings const&) = delete;
    spawn_settings& operator=(spawn_settings const&) = delete;
    ~spawn_settings() {
        ::posix_spawn_file_actions_destroy(&actions);
        ::posix_spawnattr_destroy(&attributes);
    }
    /// 0 or an error code. @param input -1: standard input is empty
    [[nodiscard]] int prepare(int input, int output, int diagnostics) noexcept {
        int failed = input < 0 ? ::posix_spawn_file_actions_addopen(&actions, 0, "/dev/null", O_RDONLY, 0)
                               : ::posix_spawn_file_actions_adddup2(&actions, input, 0);
        if (failed == 0) failed = ::posix_spawn_file_actions_adddup2(&actions, output, 1);
        if (failed == 0) failed = ::posix_spawn_file_actions_adddup2(&actions, diagnostics, 2);
        int flags = POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETPGROUP;
        // The program does not get descriptors that the application has forgotten to mark as close-on-exec.
#    if defined(__APPLE__)
        flags |= POSIX_SPAWN_CLOEXEC_DEFAULT;
#    elif defined(__FreeBSD__) || (defined(__GLIBC__) && (__GLIBC__ > 2 || (__GLIBC__ == 2 && __GLIBC_MINOR__ >= 34)))
        if (failed == 0) failed = ::posix_spawn_file_actions_addclosefrom_np(&actions, 3);
#    endif
        sigset_t none, all;
        sigemptyset(&none);
        sigfillset(&all);
        sigdelset(&all, SIGKILL);
        sigdelset(&all, SIGSTOP);
        if (failed == 0) failed = ::posix_spawnattr_setsigmask(&attributes, &none);
        if (failed == 0) failed = ::posix_spawnattr_setsigdefault(&attributes, &all);
        if (failed == 0) failed = ::posix_spawnattr_setpgroup(&attributes, 0);
        return failed == 0 ? ::posix_spawnattr_setflags(&attributes, static_cast<short>(flags)) : failed;
    }
};

[[nodiscard]] inline std::vector<char*> pointers_to(std::vector<std::string>& texts) {
    std::vector<char*> made;
    made.reserve(texts.size() + 1);
    for (std::string& one : texts) made.push_back(one.data());
    made.push_back(nullptr);
    return made;
}

[[nodiscard]] inline char** own_environment() noexcept {
#    if defined(__APPLE__)
    return *::_NSGetEnviron(); // shared libraries have no `environ` there
#    else
    return environ;
#    endif
}

} // namespace detail

/// Returns the environment that a child inherits, each variable as "NAME=value".
[[nodiscard]] inline std::vector<std::string> inherited_environment() {
    std::vector<std::string> all;
    for (char** at = detail::own_environment(); at != nullptr && *at != nullptr; ++at) all.emplace_back(*at);
    return all;
}

inline int program::start(process_id& made) {
    std::vector<char*> const arguments = detail::pointers_to(argv), variables = detail::pointers_to(environment);
    detail::spawn_settings settings;
    if (int const failed = settings.prepare(input, output, diagnostics)) return failed;
    return ::posix_spawnp(&made, arguments.front(), &settings.actions, &settings.attributes, arguments.data(),
                          environment.empty() ? detail::own_environment() : variables.data());
}

/// Kills a child and all that it has started, except for processes that have left its group.
inline void kill_group(process_id child) noexcept { ::kill(-child, SIGKILL); }

/// Removes a child that has ended, and sets `status` to its exit status, or to 128 + n after signal n. Returns 0 or
/// errno: EAGAIN while it runs, ECHILD if other code has removed it.
[[nodiscard]] inline int reap(process_id child, int& status) noexcept {
    int how = 0;
    process_id const got = ::waitpid(child, &how, WNOHANG);
    if (got != child) return got == 0 || errno == EINTR ? EAGAIN : errno;
    status = WIFSIGNALED(how) ? 128 + WTERMSIG(how) : WEXITSTATUS(how);
    return 0;
}

/// Blocks until a child has ended, and removes it.
inline void wait_and_reap(process_id child) noexcept {
    while (::waitpid(child, nullptr, 0) < 0 && errno == EINTR) {}
}

/// Returns a child that has ended, without removing it; 0 if there is none.
[[nodiscard]] inline process_id ended_child() noexcept {
    siginfo_t ended{};
    return ::waitid(P_ALL, 0, &ended, WEXITED | WNOHANG | WNOWAIT) == 0 ? ended.si_pid : 0;
}

/// Returns a descriptor that becomes readable when a process ends. Only Linux and Windows have one.
[[nodiscard]] inline owned_fd watch_process([[maybe_unused]] process_id id) noexcept {
#    if defined(__linux__) && defined(SYS_pidfd_open)
    return owned_fd{static_cast<int>(::syscall(SYS_pidfd_open, id, 0U))};
#    else
    return {};
#    endif
}

/// Returns whether a process runs. On Linux, one that has ended and waits to be removed does not.
[[nodiscard]] inline bool process_runs(process_id id) noexcept {
    if (::kill(id, 0) != 0 && errno != EPERM) return false;
    owned_fd const handle = watch_process(id);
    pollfd ended{handle.get(), POLLIN, 0};
    return !handle || ::poll(&ended, 1, 0) == 0;
}

} // namespace sys
PEERKIT_END_NAMESPACE

#endif
#endif
