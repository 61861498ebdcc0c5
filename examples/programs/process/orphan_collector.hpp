// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Collects the processes that a program inherits as first process of a container.
#ifndef PEERKIT_PROCESS_ORPHAN_COLLECTOR_HPP
#define PEERKIT_PROCESS_ORPHAN_COLLECTOR_HPP

#include <peerkit/io/detail/command.hpp>

#include <asio/io_context.hpp>
#include <asio/steady_timer.hpp>

#include <chrono>

namespace process {

/// Calls `net::collect_orphans` every second until `stop`. A timer and no handler of SIGCHLD, because that would
/// interrupt system calls on all threads for each check of a service.
class orphan_collector {
public:
    explicit orphan_collector(asio::io_context& loop) : timer_{loop} { wait(); }

    /// The loop may end.
    void stop() {
        stopped_ = true;
        timer_.cancel();
    }

private:
    void wait() {
        timer_.expires_after(std::chrono::seconds{1});
        timer_.async_wait([this](asio::error_code ec) {
            if (ec || stopped_) return;
            static_cast<void>(peerkit::net::collect_orphans());
            wait();
        });
    }

    asio::steady_timer timer_;
    bool stopped_ = false;
};

} // namespace process

#endif
