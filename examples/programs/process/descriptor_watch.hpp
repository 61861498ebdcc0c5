// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Notices that a process runs out of file descriptors.
#ifndef PEERKIT_PROCESS_DESCRIPTOR_WATCH_HPP
#define PEERKIT_PROCESS_DESCRIPTOR_WATCH_HPP

#include <peerkit/sys/host.hpp>

#include <asio/io_context.hpp>
#include <asio/steady_timer.hpp>

#include <cerrno>
#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>

namespace process {

/// Without file descriptors a server accepts no connection, and its clients see no more than a timeout. Looks every ten
/// seconds until `stop`. Where the system has no /proc it finds nothing.
class descriptor_watch {
public:
    /// @param log called in the loop's thread with a warning
    descriptor_watch(asio::io_context& loop, std::function<void(std::string)> log)
        : timer_{loop}, log_{std::move(log)} {
        wait();
    }

    /// The loop may end.
    void stop() {
        stopped_ = true;
        timer_.cancel();
    }
    /// A warning when nine of ten descriptors are in use; the next one only after a quarter of them were free.
    [[nodiscard]] std::optional<std::string> check() {
        std::uint64_t const most = peerkit::sys::descriptor_limit().value_or(0);
        if (most == 0 || most > UINT32_MAX) return std::nullopt;
        // Counting them takes one more.
        auto const counted = peerkit::sys::open_descriptors();
        std::uint64_t const open = counted ? *counted : errno == EMFILE ? most : 0;
        if (open * 4 < most * 3) warned_ = false;
        if (warned_ || open * 10 < most * 9) return std::nullopt;
        warned_ = true;
        return std::to_string(open) + " of " + std::to_string(most) +
               " file descriptors are in use, and new connections will be refused: raise the limit (ulimit -n, "
               "or systemd's LimitNOFILE=)";
    }

private:
    void wait() {
        timer_.expires_after(std::chrono::seconds{10});
        timer_.async_wait([this](asio::error_code ec) {
            if (ec || stopped_) return;
            if (auto const warning = check()) log_(*warning);
            wait();
        });
    }

    asio::steady_timer timer_;
    std::function<void(std::string)> log_;
    bool warned_ = false;
    bool stopped_ = false;
};

} // namespace process

#endif
