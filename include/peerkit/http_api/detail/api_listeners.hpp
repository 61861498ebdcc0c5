// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Opens the sockets of a node's API.
#ifndef PEERKIT_HTTP_API_DETAIL_API_LISTENERS_HPP
#define PEERKIT_HTTP_API_DETAIL_API_LISTENERS_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/http/detail/http_server.hpp>
#include <peerkit/io/error.hpp>

#include <asio/any_io_executor.hpp>

#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// Listens on exactly `options.port`. Without an address, it takes that port on both loopback addresses, so that
/// `localhost` cannot lead a client and its token to another process.
[[nodiscard]] inline result<std::vector<http_server>> listen_on_port(asio::any_io_executor const& executor,
                                                                     http_server_options options) {
    bool const is_default = !options.address;
    if (is_default) options.address = ip_address::v4(127, 0, 0, 1);
    options.ports = 1;
    auto first = http_server::listen(executor, options);
    if (!first) return fail(first.error());
    std::vector<http_server> servers;
    servers.push_back(std::move(*first));
    if (!is_default) return servers;
    options.address = *ip_address::parse("::1");
    options.port = servers.front().port();
    auto second = http_server::listen(executor, std::move(options));
    if (!second && second.error() == net_error::no_free_port) return fail(second.error());
    if (second) servers.push_back(std::move(*second)); // otherwise, this machine has no IPv6
    return servers;
}

/// Opens one or two servers on the same port. Only the default port falls back to the following ones.
[[nodiscard]] inline result<std::vector<http_server>> open_api_listeners(asio::any_io_executor const& executor,
                                                                         http_server_options options,
                                                                         std::optional<std::uint16_t> port) {
    constexpr unsigned max_attempts = 100;
    for (unsigned attempt = 0; attempt < max_attempts; ++attempt) {
        options.port = port.value_or(static_cast<std::uint16_t>(default_api_port + attempt));
        auto servers = listen_on_port(executor, options);
        if (servers || servers.error() != net_error::no_free_port) return servers;
        if (port.value_or(0) != 0)
            return fail(net_error::port_in_use, *port, "api_options::port; see upgrade step \"API port\"");
    }
    return fail(net_error::no_free_port, max_attempts, "tcp");
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
