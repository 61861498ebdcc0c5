// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Runs a program as a service of Windows.
#ifndef PEERKIT_PROCESS_WINDOWS_SERVICE_HPP
#define PEERKIT_PROCESS_WINDOWS_SERVICE_HPP

#if defined(_WIN32)

#    include <peerkit/sys/descriptor.hpp>

#    include <fcntl.h>
#    include <io.h>
#    include <winsvc.h>

#    include <array>
#    include <csignal>
#    include <cstdio>
#    include <functional>
#    include <mutex>
#    include <optional>
#    include <string>
#    include <thread>
#    include <utility>

namespace process {

/// The service that this process is, if the service manager has started it. A request to stop becomes SIGTERM. A
/// service has no console, so each line that the program prints goes to the event log "Application".
class windows_service {
public:
    /// Calls `body` as a service and returns its exit code; none if this process is not a service.
    [[nodiscard]] static std::optional<int> run(std::function<int()> body) {
        if (peerkit::sys::is_valid(::GetStdHandle(STD_ERROR_HANDLE))) return std::nullopt;
        self().body_ = std::move(body);
        std::wstring name; // the system knows it
        std::array<SERVICE_TABLE_ENTRYW, 2> const table{{{name.data(), &begin}, {}}};
        if (!::StartServiceCtrlDispatcherW(table.data())) return std::nullopt;
        return self().code_;
    }

    /// Reports a state, such as SERVICE_RUNNING. Does nothing if this process is not a service.
    static void report(DWORD state) noexcept {
        windows_service& me = self();
        std::lock_guard const held{me.mutex_};
        if (me.status_ == nullptr) return;
        bool const failed = state == SERVICE_STOPPED && me.code_ != 0;
        SERVICE_STATUS status{};
        status.dwServiceType = SERVICE_WIN32_OWN_PROCESS;
        status.dwCurrentState = state;
        status.dwControlsAccepted = state == SERVICE_RUNNING ? SERVICE_ACCEPT_STOP | SERVICE_ACCEPT_SHUTDOWN : 0;
        status.dwWin32ExitCode = failed ? ERROR_SERVICE_SPECIFIC_ERROR : NO_ERROR;
        status.dwServiceSpecificExitCode = failed ? static_cast<DWORD>(me.code_) : 0;
        status.dwWaitHint = 30'000;
        ::SetServiceStatus(me.status_, &status);
    }

private:
    static windows_service& self() {
        static windows_service one;
        return one;
    }

    static void WINAPI begin(DWORD, wchar_t** names) {
        self().status_ = ::RegisterServiceCtrlHandlerW(names[0], &control);
        report(SERVICE_START_PENDING);
        std::thread log = log_output(names[0]);
        self().code_ = self().body_();
        std::fflush(nullptr);
        if (log.joinable()) {
            ::_close(1);
            ::_close(2);
            log.join();
        }
        report(SERVICE_STOPPED);
    }
    static void WINAPI control(DWORD what) {
        if (what != SERVICE_CONTROL_STOP && what != SERVICE_CONTROL_SHUTDOWN) return;
        report(SERVICE_STOP_PENDING);
        std::raise(SIGTERM);
    }

    /// Returns a thread that ends when the standard output and error are closed.
    [[nodiscard]] static std::thread log_output(wchar_t const* source) {
        // Without a console these streams have no descriptors yet.
        for (std::FILE* const one : {stdin, stdout, stderr}) (void)std::freopen("NUL", one == stdin ? "rb" : "wb", one);
        std::array<int, 2> ends{};
        if (::_pipe(ends.data(), 64U << 10U, _O_BINARY | _O_NOINHERIT) != 0) return {};
        ::_dup2(ends[1], 1);
        ::_dup2(ends[1], 2);
        ::_close(ends[1]);
        return std::thread{[from = ends[0], log = ::RegisterEventSourceW(nullptr, source)] {
            constexpr std::size_t longest = 30'000; // of an event
            std::string line;
            for (char c = 0; ::_read(from, &c, 1) == 1;) {
                if (c != '\n' && line.size() < longest) line += c;
                if (c != '\n') continue;
                std::wstring const text = peerkit::sys::detail::wide(std::exchange(line, {}));
                wchar_t const* part = text.c_str();
                ::ReportEventW(log, EVENTLOG_INFORMATION_TYPE, 0, 0, nullptr, 1, 0, &part, nullptr);
            }
        }};
    }

    std::function<int()> body_;
    int code_ = 0;
    std::mutex mutex_;
    SERVICE_STATUS_HANDLE status_ = nullptr;
};

} // namespace process

#endif

#endif
