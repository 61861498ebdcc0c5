// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The options of the resolver that uses c-ares.
#ifndef PEERKIT_NET_CARES_OPTIONS_HPP
#define PEERKIT_NET_CARES_OPTIONS_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/detail/config.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// The settings of a `cares_resolver`.
struct cares_options {
    /// Addresses of name servers, with or without a port, separated by commas, in order of preference:
    /// "192.0.2.1, [2001:db8::1]:5353, fe80::1%eth0". Empty: those of the system. Before c-ares 1.24, the first IPv6
    /// server decides the interface for all IPv6 servers.
    std::string servers{};
    /// The port of servers that are given without one.
    std::uint16_t port = 53;
    /// How long c-ares waits for a server before it abandons it for the next, so keep it above the servers' RTT. It
    /// doubles with each pass through the list. From c-ares 1.32, it adapts to the latency and is at least 250 ms.
    std::chrono::milliseconds server_timeout{500};
    /// How many queries may run at once. Others wait, which counts towards their timeout.
    std::size_t max_queries = 256;
    /// The file with the system's name servers; empty: /etc/resolv.conf. It is read again when it changes.
    std::string resolv_conf{};
};

/// Checks a list of name servers for `cares_options::servers`, and returns it with the port of each server.
/// @par Example
/// @code
/// auto servers = net::cares_servers("192.0.2.1, [2001:db8::1]:5353"); // "192.0.2.1:53,[2001:db8::1]:5353"
/// @endcode
/// @par Errors
/// `discovery_error::bad_option`; the position is the index of the wrong server
[[nodiscard]] PEERKIT_DECL result<std::string> cares_servers(std::string_view text, std::uint16_t port = 53);

namespace detail {

/// Where a name server listens.
struct name_server {
    ip_endpoint where{};
    std::string zone{}; ///< interface of a link-local IPv6 address, by name or number ("fe80::1%eth0"); empty: none

    /// Reads an address with or without port and interface: "192.0.2.1", "[2001:db8::1]:5353", "fe80::1%eth0",
    /// "[fe80::1%eth0]:53". The interface of any other address means nothing and is dropped.
    /// @par Errors Those of `endpoint::parse`; `bad_host_name` for a host name, `bad_character` for the interface.
    [[nodiscard]] PEERKIT_DECL static result<name_server> parse(std::string_view text, std::uint16_t default_port = 53);
    /// "192.0.2.1:53", "[fe80::1%eth0]:53".
    [[nodiscard]] PEERKIT_DECL std::string to_string() const;
    [[nodiscard]] friend bool operator==(name_server const&, name_server const&) = default;
};

/// A list with commas.
/// @par Errors `bad_option` (position: the index of the entry that is no address)
[[nodiscard]] PEERKIT_DECL result<std::vector<name_server>> parse_name_servers(std::string_view text,
                                                                               std::uint16_t default_port = 53);

/// fec0::/10, given up by RFC 3879: routers announce such name servers, and nobody answers there.
[[nodiscard]] constexpr bool is_site_local(ip_address const& address) noexcept {
    byte_view const bytes = address.bytes();
    return address.family() == ip_family::v6 && bytes[0] == std::byte{0xfe} &&
           (bytes[1] & std::byte{0xc0}) == std::byte{0xc0};
}

/// The name servers in the text of a resolv.conf(5), up to `most`; entries that are no address are passed over. Without
/// any the name server is on this machine, as for the C library.
[[nodiscard]] PEERKIT_DECL std::vector<name_server> name_servers_of(std::string_view resolv_conf,
                                                                    std::uint16_t default_port = 53,
                                                                    std::size_t most = 8);

} // namespace detail

} // namespace net
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/discovery/io/cares_options.ipp>
#endif

#endif
