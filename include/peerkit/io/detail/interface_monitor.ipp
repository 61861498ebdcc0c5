// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of io/detail/interface_monitor.hpp.
#ifndef PEERKIT_IO_DETAIL_INTERFACE_MONITOR_IPP
#define PEERKIT_IO_DETAIL_INTERFACE_MONITOR_IPP

#include <peerkit/io/detail/interface_monitor.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net {

namespace detail {

/// The socket on which the system reports changes.
struct interface_reports {
    explicit interface_reports(asio::any_io_executor const& executor) : watch{executor} {}

    sys::owned_socket socket;
    sys::socket_watch watch;
};

/// Waits until the system reports a change. False if `limit` is over or `stop` has come.
[[nodiscard]] inline asio::awaitable<bool> interfaces_changed(asio::any_io_executor executor,
                                                              std::shared_ptr<stop_state> stop,
                                                              interface_reports& reports,
                                                              std::chrono::milliseconds limit) {
    if (!reports.watch.is_active()) {
        co_await pause_for(executor, stop, limit);
        co_return false;
    }
    asio::error_code ec;
    {
        watchdog const guard{executor, stop, limit, [&reports] { reports.watch.cancel(); }};
        co_await reports.watch.async_wait_to_read(asio::redirect_error(asio::use_awaitable, ec));
        if (guard.fired()) co_return false;
    }
    bool broken = ec.operator bool();
    bool const changed = !broken && sys::drain_netlink(reports.socket.get(), broken);
    if (broken) reports.watch.end();
    co_return changed;
}

} // namespace detail

PEERKIT_DECL asio::awaitable<void> watch_interfaces(asio::any_io_executor executor, std::shared_ptr<stop_state> stop,
                                                    std::vector<interface_address> known, interface_handler changed,
                                                    interface_monitor_options options, interface_lister list) {
    using clock = std::chrono::steady_clock;
    detail::interface_reports reports{executor};
    if (options.listen) reports.socket = sys::open_netlink(true);
    if (reports.socket) (void)reports.watch.begin(reports.socket.get());
    bool failed = false;
    while (!stop->stopped()) {
        auto now = list();
        if (now) {
            // The system may list the same addresses in another order.
            bool const same = std::is_permutation(now->begin(), now->end(), known.begin(), known.end());
            if (std::exchange(failed, false) || !same) changed(now);
            known = std::move(*now);
        } else if (!std::exchange(failed, true)) {
            changed(now);
        }
        auto const limit = reports.watch.is_active() ? options.look : options.poll;
        if (stop->stopped() || !co_await detail::interfaces_changed(executor, stop, reports, limit)) continue;
        auto const begun = clock::now();
        while (!stop->stopped() && clock::now() - begun < options.longest &&
               co_await detail::interfaces_changed(executor, stop, reports, options.settle)) {}
    }
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
