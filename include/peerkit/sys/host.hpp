// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// This machine and this process: name, clocks, signals, and what the process uses.
#ifndef PEERKIT_SYS_HOST_HPP
#define PEERKIT_SYS_HOST_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/sys/descriptor.hpp>

#if defined(_WIN32)
#    include <psapi.h>
#else
#    include <dirent.h>
#    include <fcntl.h>
#    include <pthread.h>
#    include <sys/resource.h>
#    include <time.h> // NOLINT(*-deprecated-headers): POSIX declares its clocks there
#    include <unistd.h>
#endif

#include <array>
#include <chrono>
#include <csignal>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <ctime>
#include <optional>
#include <span>
#include <string>

PEERKIT_BEGIN_NAMESPACE
namespace sys {

#if defined(_WIN32)

[[nodiscard]] inline std::string machine_name() {
    std::array<wchar_t, 256> name{};
    auto size = static_cast<DWORD>(name.size());
    return ::GetComputerNameExW(ComputerNameDnsHostname, name.data(), &size) ? detail::narrow(name.data()) : "";
}

[[nodiscard]] inline std::uint64_t own_process_id() noexcept { return ::GetCurrentProcessId(); }

[[nodiscard]] inline std::optional<std::string> environment_variable(std::string const& name) {
    std::wstring const wanted = detail::wide(name);
    std::wstring value(32768, L'\0'); // the longest that Windows allows
    ::SetLastError(0);
    value.resize(::GetEnvironmentVariableW(wanted.c_str(), value.data(), static_cast<DWORD>(value.size())));
    if (::GetLastError() == ERROR_ENVVAR_NOT_FOUND) return std::nullopt;
    return detail::narrow(value);
}

[[nodiscard]] inline std::tm utc(std::time_t at) noexcept {
    std::tm parts{};
    ::gmtime_s(&parts, &at);
    return parts;
}

[[nodiscard]] inline std::optional<std::chrono::nanoseconds> time_since_boot() noexcept {
    return std::chrono::milliseconds{::GetTickCount64()};
}

/// Windows handles signals on a thread of their own.
struct signals_blocked {
    [[nodiscard]] static int failure() noexcept { return 0; }
};

[[nodiscard]] inline std::optional<std::chrono::microseconds> processor_time() noexcept {
    FILETIME begun{}, ended{}, kernel{}, user{};
    if (!::GetProcessTimes(::GetCurrentProcess(), &begun, &ended, &kernel, &user)) return std::nullopt;
    return std::chrono::microseconds{(detail::ticks_of(kernel) + detail::ticks_of(user)) / 10};
}

[[nodiscard]] inline std::optional<std::uint64_t> resident_bytes() noexcept {
    PROCESS_MEMORY_COUNTERS used{};
    if (!::GetProcessMemoryInfo(::GetCurrentProcess(), &used, sizeof used)) return std::nullopt;
    return used.WorkingSetSize;
}

[[nodiscard]] inline std::optional<std::uint64_t> open_descriptors() noexcept {
    DWORD count = 0;
    if (!::GetProcessHandleCount(::GetCurrentProcess(), &count)) return std::nullopt;
    return count;
}

[[nodiscard]] inline std::optional<std::uint64_t> descriptor_limit() noexcept { return std::nullopt; }

#else

/// Returns an empty name if the system does not tell it.
[[nodiscard]] inline std::string machine_name() {
    std::array<char, 256> name{};
    return ::gethostname(name.data(), name.size() - 1) == 0 ? std::string{name.data()} : std::string{};
}

[[nodiscard]] inline std::uint64_t own_process_id() noexcept { return static_cast<std::uint64_t>(::getpid()); }

[[nodiscard]] inline std::optional<std::string> environment_variable(std::string const& name) {
    char const* const value = std::getenv(name.c_str());
    if (value == nullptr) return std::nullopt;
    return value;
}

[[nodiscard]] inline std::tm utc(std::time_t at) noexcept {
    std::tm parts{};
    ::gmtime_r(&at, &parts);
    return parts;
}

/// Returns the time of a steady clock that goes on while the machine is suspended. That of FreeBSD stands still then.
[[nodiscard]] inline std::optional<std::chrono::nanoseconds> time_since_boot() noexcept {
#    if defined(__linux__)
    constexpr clockid_t clock = CLOCK_BOOTTIME;
#    else
    constexpr clockid_t clock = CLOCK_MONOTONIC;
#    endif
    timespec at{};
    if (::clock_gettime(clock, &at) != 0) return std::nullopt;
    return std::chrono::seconds{at.tv_sec} + std::chrono::nanoseconds{at.tv_nsec};
}

/// While this object exists, its thread handles no signal. A thread that starts meanwhile never does.
class signals_blocked {
public:
    signals_blocked() noexcept {
        sigset_t all;
        sigfillset(&all);
        failure_ = ::pthread_sigmask(SIG_SETMASK, &all, &before_);
    }
    signals_blocked(signals_blocked const&) = delete;
    signals_blocked& operator=(signals_blocked const&) = delete;
    ~signals_blocked() {
        if (failure_ == 0) ::pthread_sigmask(SIG_SETMASK, &before_, nullptr);
    }

    /// Returns 0, or the errno with which the system has refused.
    [[nodiscard]] int failure() const noexcept { return failure_; }

private:
    sigset_t before_{};
    int failure_;
};

// What this process uses. Each function returns none if the system does not tell; only Linux tells all.

[[nodiscard]] inline std::optional<std::chrono::microseconds> processor_time() noexcept {
    rusage used{};
    if (::getrusage(RUSAGE_SELF, &used) != 0) return std::nullopt;
    return std::chrono::seconds{used.ru_utime.tv_sec + used.ru_stime.tv_sec} +
           std::chrono::microseconds{used.ru_utime.tv_usec + used.ru_stime.tv_usec};
}

[[nodiscard]] inline std::optional<std::uint64_t> resident_bytes() noexcept {
    owned_fd const file{::open("/proc/self/statm", O_RDONLY | O_CLOEXEC)};
    std::array<char, 64> text{};
    std::size_t got = 0;
    if (!file || read_some(file.get(), std::as_writable_bytes(std::span{text}).first(63), got) != 0)
        return std::nullopt;
    char const* const second = std::strchr(text.data(), ' '); // the number of resident pages
    if (second == nullptr) return std::nullopt;
    return std::strtoull(second, nullptr, 10) * static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE));
}

[[nodiscard]] inline std::optional<std::uint64_t> open_descriptors() noexcept {
    DIR* const all = ::opendir("/proc/self/fd");
    if (all == nullptr) return std::nullopt;
    std::uint64_t count = 0;
    while (dirent const* const one = ::readdir(all)) count += one->d_name[0] == '.' ? 0 : 1;
    ::closedir(all);
    return count - 1; // the directory itself was one
}

[[nodiscard]] inline std::optional<std::uint64_t> descriptor_limit() noexcept {
    rlimit limit{};
    if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return std::nullopt;
    return static_cast<std::uint64_t>(limit.rlim_cur);
}

#endif

} // namespace sys
PEERKIT_END_NAMESPACE

#endif
