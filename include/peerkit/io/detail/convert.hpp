// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Converts addresses, endpoints and times between peerkit and Asio.
#ifndef PEERKIT_IO_DETAIL_CONVERT_HPP
#define PEERKIT_IO_DETAIL_CONVERT_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/detail/config.hpp>

#include <asio/ip/address.hpp>
#include <asio/ip/basic_endpoint.hpp>

#include <chrono>
#include <span>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// Converts an address of Asio. An IPv4-mapped IPv6 address becomes IPv4. The zone of a link-local address is lost.
/// @par Example
/// @code
/// ip_address const local = net::from_asio(asio::ip::make_address("127.0.0.1"));
/// ip_endpoint const peer = net::from_asio(socket.remote_endpoint());
/// @endcode
[[nodiscard]] PEERKIT_DECL ip_address from_asio(asio::ip::address const& from) noexcept;
/// Converts an endpoint of Asio.
template <typename Protocol>
[[nodiscard]] ip_endpoint from_asio(asio::ip::basic_endpoint<Protocol> const& from) noexcept {
    return {from_asio(from.address()), from.port()};
}

/// Converts an address to Asio. An empty address becomes the IPv4 wildcard, 0.0.0.0.
/// @param mapped return IPv4 as IPv4-mapped IPv6, which dual-stack sockets need
[[nodiscard]] PEERKIT_DECL asio::ip::address to_asio(ip_address const& from, bool mapped = false) noexcept;
/// Converts an endpoint to Asio.
/// @par Example
/// @code
/// auto const where = net::to_asio<asio::ip::tcp>({ip_address::v4(192, 0, 2, 7), 9000});
/// @endcode
template <typename Protocol>
[[nodiscard]] asio::ip::basic_endpoint<Protocol> to_asio(ip_endpoint const& from, bool mapped = false) noexcept {
    return {to_asio(from.address, mapped), from.port};
}

/// Converts a time to the clock of Asio's steady timers. `never` becomes the last time of this clock.
[[nodiscard]] PEERKIT_DECL std::chrono::steady_clock::time_point to_steady(time_point at) noexcept;

} // namespace net
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/io/detail/convert.ipp>
#endif

#endif
