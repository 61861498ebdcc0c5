// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tells systemd or Windows when a service is ready.
#ifndef PEERKIT_PROCESS_SERVICE_MANAGER_HPP
#define PEERKIT_PROCESS_SERVICE_MANAGER_HPP

#include <process/windows_service.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdlib>
#include <string>
#include <string_view>

#if !defined(_WIN32)
#    include <sys/socket.h>
#    include <sys/un.h>
#    include <unistd.h>
#endif

namespace process {

#if defined(_WIN32)

struct service_manager {
    static void notify(std::string_view lines) noexcept {
        if (lines.starts_with("READY=1")) windows_service::report(SERVICE_RUNNING);
    }
};

#elif defined(__APPLE__)

/// launchd has no readiness protocol.
struct service_manager {
    static void notify(std::string_view) noexcept {}
};

#else

/// The protocol of sd_notify(3). Without the variable NOTIFY_SOCKET it does nothing.
class service_manager {
public:
    /// Takes the variable away from the programs that this one runs. Make it before any thread starts.
    service_manager() {
        if (char const* const given = std::getenv("NOTIFY_SOCKET")) path_ = given;
        ::unsetenv("NOTIFY_SOCKET");
        if (path_.starts_with('@')) path_.front() = '\0'; // an abstract socket
    }

    /// Sends lines such as "READY=1". It never waits, and ignores errors: systemd reports a service that stays silent.
    void notify(std::string_view lines) const noexcept {
        sockaddr_un to{};
        if (path_.empty() || path_.size() >= sizeof to.sun_path) return;
        to.sun_family = AF_UNIX;
        std::copy(path_.begin(), path_.end(), static_cast<char*>(to.sun_path));
        int const socket = ::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
        if (socket < 0) return;
        auto const size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + path_.size());
        (void)::sendto(socket, lines.data(), lines.size(), MSG_NOSIGNAL, reinterpret_cast<sockaddr const*>(&to), size);
        ::close(socket);
    }

private:
    std::string path_;
};

#endif

} // namespace process

#endif
