// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What each program does before and after its work.
#ifndef PEERKIT_PROCESS_MAIN_HPP
#define PEERKIT_PROCESS_MAIN_HPP

#include <process/windows_service.hpp>

#include <csignal>
#include <functional>

namespace process {

/// Makes a write to a closed pipe fail, where it would end the process: see `output`.
inline void ignore_closed_pipes() noexcept {
#if defined(SIGPIPE)
    std::signal(SIGPIPE, SIG_IGN);
#endif
}

/// Returns what `body` returns. On Windows the program prints the same bytes as elsewhere, may run as a service, and
/// gets SIGTERM for Ctrl-Break and when its console closes. Its arguments are UTF-8 because of utf8.manifest.
[[nodiscard]] inline int run_main(std::function<int()> const& body) {
#if defined(_WIN32)
    if (auto const code = windows_service::run(body)) return *code;
    for (int const one : {0, 1, 2}) ::_setmode(one, _O_BINARY);
    struct handler {
        static BOOL WINAPI take(DWORD what) {
            if (what == CTRL_C_EVENT) return FALSE; // the C library makes it SIGINT
            std::raise(SIGTERM);
            if (what != CTRL_BREAK_EVENT) ::Sleep(INFINITE); // Windows ends the process when this returns
            return TRUE;
        }
    };
    ::SetConsoleCtrlHandler(&handler::take, TRUE);
    UINT const code_page = ::GetConsoleOutputCP();
    ::SetConsoleOutputCP(CP_UTF8);
    int const code = body();
    std::fflush(nullptr);
    ::SetConsoleOutputCP(code_page); // the console stays after this program
    return code;
#else
    return body();
#endif
}

} // namespace process

#endif
