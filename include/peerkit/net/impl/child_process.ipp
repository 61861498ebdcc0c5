// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of net/detail/child_process.hpp.
#ifndef PEERKIT_NET_IMPL_CHILD_PROCESS_IPP
#define PEERKIT_NET_IMPL_CHILD_PROCESS_IPP

#include <peerkit/net/detail/child_process.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net {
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
#if defined(__GLIBC__) && (__GLIBC__ > 2 || (__GLIBC__ == 2 && __GLIBC_MINOR__ >= 34))
        // Descriptors of the host that are not marked close-on-exec are none of the program's business.
        if (failed == 0) failed = ::posix_spawn_file_actions_addclosefrom_np(&actions, 3);
#endif
        sigset_t none, all;
        sigemptyset(&none);
        sigfillset(&all);
        sigdelset(&all, SIGKILL);
        sigdelset(&all, SIGSTOP);
        if (failed == 0) failed = ::posix_spawnattr_setsigmask(&attributes, &none);
        if (failed == 0) failed = ::posix_spawnattr_setsigdefault(&attributes, &all);
        if (failed == 0) failed = ::posix_spawnattr_setpgroup(&attributes, 0);
        if (failed == 0) {
            failed = ::posix_spawnattr_setflags(
                &attributes,
                static_cast<short>(POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETPGROUP));
        }
        return failed;
    }
};

/// Both ends close-on-exec and above the standard descriptors, so that dup2 in the child always makes a copy; the
/// reading end does not block.
[[nodiscard]] inline bool make_pipe(owned_fd& read_end, owned_fd& write_end) noexcept {
    int ends[2] = {-1, -1};
#if defined(__linux__)
    if (::pipe2(ends, O_CLOEXEC) != 0) return false;
#else
    if (::pipe(ends) != 0) return false;
#endif
    owned_fd first{ends[0]}, second{ends[1]};
    read_end = owned_fd{::fcntl(first.get(), F_DUPFD_CLOEXEC, 3)};
    write_end = owned_fd{::fcntl(second.get(), F_DUPFD_CLOEXEC, 3)};
    if (!read_end || !write_end) return false;
    int const flags = ::fcntl(read_end.get(), F_GETFL);
    return flags >= 0 && ::fcntl(read_end.get(), F_SETFL, flags | O_NONBLOCK) == 0;
}

/// The reading end of a pipe that holds all of the text and ends behind it.
[[nodiscard]] inline result<owned_fd> pipe_with(std::string_view text) noexcept {
    owned_fd read_end, write_end;
    bool const made = make_pipe(read_end, write_end) && ::fcntl(read_end.get(), F_SETFL, 0) == 0 &&
                      ::fcntl(write_end.get(), F_SETFL, O_NONBLOCK) == 0;
    if (!made) return fail(discovery::discovery_error::unavailable, static_cast<std::uint64_t>(errno), "pipe");
    ssize_t const written = ::write(write_end.get(), text.data(), text.size());
    if (written != static_cast<ssize_t>(text.size()))
        return fail(discovery::discovery_error::too_large, text.size(), "standard input");
    return read_end;
}

} // namespace detail

PEERKIT_DECL awaited_children& awaited_children::all() {
    static auto* const made = new awaited_children;
    return *made;
}

PEERKIT_DECL void awaited_children::remove(pid_t id) noexcept {
    std::lock_guard const held{mutex_};
    std::erase(ids_, id);
}

PEERKIT_DECL std::size_t awaited_children::collect_others() noexcept {
    std::lock_guard const held{mutex_};
    for (std::size_t count = 0;; ++count) {
        siginfo_t ended{};
        // The system names one ended child. If it is awaited, others may stand behind it until the next call.
        if (::waitid(P_ALL, 0, &ended, WEXITED | WNOHANG | WNOWAIT) != 0 || ended.si_pid == 0) return count;
        if (std::find(ids_.begin(), ids_.end(), ended.si_pid) != ids_.end()) return count;
        if (::waitpid(ended.si_pid, nullptr, WNOHANG) <= 0) return count;
    }
}

PEERKIT_DECL result<child_process> child_process::start(std::vector<std::string> argv, child_input input) {
    if (argv.empty() || argv.front().empty()) return fail(discovery::discovery_error::bad_option, 0, "argv");
    owned_fd out_read, out_write, error_read, error_write;
    if (!detail::make_pipe(out_read, out_write) || !detail::make_pipe(error_read, error_write)) {
        return fail(discovery::discovery_error::unavailable, static_cast<std::uint64_t>(errno), "pipe");
    }
    owned_fd in_read;
    if (!input.text.empty()) {
        auto filled = detail::pipe_with(input.text);
        if (!filled) return fail(filled.error());
        in_read = std::move(*filled);
    }
    auto const pointers = [](std::vector<std::string>& texts) {
        std::vector<char*> made;
        for (std::string& one : texts) made.push_back(one.data());
        made.push_back(nullptr);
        return made;
    };
    std::vector<char*> const arguments = pointers(argv), variables = pointers(input.environment);

    detail::spawn_settings settings;
    int failed = settings.prepare(in_read.get(), out_write.get(), error_write.get());
    pid_t pid = -1;
    if (failed == 0) {
        auto const spawn = [&](pid_t& made) {
            return ::posix_spawnp(&made, argv.front().c_str(), &settings.actions, &settings.attributes,
                                  arguments.data(), input.environment.empty() ? environ : variables.data());
        };
        failed = awaited_children::all().add(spawn, pid);
    }
    if (failed != 0)
        return fail(discovery::discovery_error::unavailable, static_cast<std::uint64_t>(failed), "program");
    child_process made;
    made.pid_ = pid;
    made.output_ = std::move(out_read);
    made.diagnostics_ = std::move(error_read);
    return made;
}

PEERKIT_DECL child_process::child_process(child_process&& from) noexcept
    : pid_{std::exchange(from.pid_, -1)}, output_{std::move(from.output_)}, diagnostics_{std::move(from.diagnostics_)} {
}

PEERKIT_DECL void child_process::kill() noexcept {
    if (pid_ <= 0) return;
    ::kill(-pid_, SIGKILL);
    killed_ = true;
    if (wake_) wake_();
}

PEERKIT_DECL int child_process::open_handle([[maybe_unused]] pid_t pid) noexcept {
#if defined(__linux__) && defined(SYS_pidfd_open)
    return static_cast<int>(::syscall(SYS_pidfd_open, pid, 0U));
#else
    return -1;
#endif
}

PEERKIT_DECL void child_process::abandon() noexcept {
    if (pid_ <= 0) return;
    pid_t const left = pid_;
    if (::waitpid(left, nullptr, WNOHANG) != 0) return forget();
    pid_ = -1;
    int const failed = run_detached([left] {
        while (::waitpid(left, nullptr, 0) < 0 && errno == EINTR) {}
        awaited_children::all().remove(left);
    });
    if (failed != 0) awaited_children::all().remove(left);
}

} // namespace net

PEERKIT_END_NAMESPACE

#endif
