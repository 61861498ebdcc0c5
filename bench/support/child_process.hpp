// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Runs one side of a benchmark in a process of its own.
#ifndef PEERKIT_BENCH_SUPPORT_CHILD_PROCESS_HPP
#define PEERKIT_BENCH_SUPPORT_CHILD_PROCESS_HPP

#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <functional>
#include <new>

#include <support/process.hpp>

namespace live {

/// Creates an object that this process shares with its later children. It is never freed.
template <typename T>
[[nodiscard]] T& make_shared_with_children() {
    void* const memory = ::mmap(nullptr, sizeof(T), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    require(memory != MAP_FAILED, "cannot map shared memory");
    return *new (memory) T{};
}

/// Forks, so the parent must have no threads. The child is killed if the parent exits.
class child_process {
public:
    struct usage {
        double cpu_seconds;
        double peak_bytes;
    };

    explicit child_process(std::function<void()> const& body) {
        std::fflush(nullptr);
        id_ = ::fork();
        require(id_ >= 0, "cannot fork");
        if (id_ != 0) return;
        ::prctl(PR_SET_PDEATHSIG, SIGKILL);
        body();
        std::_Exit(0);
    }

    /// Waits for the child, and ends the program unless it has succeeded.
    usage wait() const { // NOLINT(modernize-use-nodiscard)
        int status = 0;
        rusage used{};
        require(::wait4(id_, &status, 0, &used) == id_ && status == 0, "a child process has failed");
        auto const seconds = [](timeval const& time) {
            return static_cast<double>(time.tv_sec) + (1e-6 * static_cast<double>(time.tv_usec));
        };
        return {seconds(used.ru_utime) + seconds(used.ru_stime), 1024 * static_cast<double>(used.ru_maxrss)};
    }

private:
    pid_t id_ = 0;
};

} // namespace live

#endif
