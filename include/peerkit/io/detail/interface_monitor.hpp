// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Notices when the addresses of this machine change: by netlink on Linux, and by listing them now and then.
#ifndef PEERKIT_IO_DETAIL_INTERFACE_MONITOR_HPP
#define PEERKIT_IO_DETAIL_INTERFACE_MONITOR_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/io/cancellation.hpp>
#include <peerkit/io/interfaces.hpp>
#include <peerkit/sys/async.hpp>
#include <peerkit/sys/netlink.hpp>

#include <asio/any_io_executor.hpp>
#include <asio/awaitable.hpp>
#include <asio/error_code.hpp>
#include <asio/redirect_error.hpp>
#include <asio/use_awaitable.hpp>

#include <algorithm>
#include <chrono>
#include <functional>
#include <memory>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// The pace of `watch_interfaces`.
struct interface_monitor_options {
    std::chrono::milliseconds settle{500};   ///< time without a further report before the addresses are listed
    std::chrono::milliseconds longest{5000}; ///< the longest time from the first report until then
    std::chrono::milliseconds look{30'000};  ///< without reports: routes change without one, and reports can be lost
    std::chrono::milliseconds poll{5'000};   ///< the same if the system sends no reports
    bool listen = true;                      ///< use the reports of the system
};

/// The function that lists the addresses of this machine: `list_interfaces`, or another one in tests.
using interface_lister = std::function<result<std::vector<interface_address>>()>;
/// The function that gets all addresses after each change. If they cannot be listed, it gets the error once.
using interface_handler = std::function<void(result<std::vector<interface_address>> const&)>;

/// Calls `changed` on the executor when the addresses of this machine differ from the last ones, at first from `known`.
/// Ends when `stop` is stopped. Several changes in a row count as one, because an interface that comes up gets one
/// address after another. An address that is back at the end of them does not count as changed.
///
/// @code{.unparsed}
/// co_spawn(executor, net::watch_interfaces(executor, stop, {}, [&](auto const& now) {
///     if (now) move_to(net::choose_addresses(*now), net::own_subnets(*now)); // engine::update and set_subnets
/// }), asio::detached);
/// @endcode
[[nodiscard]] PEERKIT_DECL asio::awaitable<void> watch_interfaces(
    asio::any_io_executor executor, std::shared_ptr<stop_state> stop, std::vector<interface_address> known,
    interface_handler changed, interface_monitor_options options = {},
    interface_lister list = [] { return list_interfaces(); });

} // namespace net
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/io/detail/interface_monitor.ipp>
#endif

#endif
