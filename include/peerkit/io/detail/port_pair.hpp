// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A UDP socket and a TCP listener on the same address and port.
#ifndef PEERKIT_IO_DETAIL_PORT_PAIR_HPP
#define PEERKIT_IO_DETAIL_PORT_PAIR_HPP

#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/io/detail/convert.hpp>
#include <peerkit/io/detail/system.hpp>
#include <peerkit/io/error.hpp>
#include <peerkit/io/listen_options.hpp>
#include <peerkit/sys/async.hpp>
#include <peerkit/sys/interfaces.hpp>
#include <peerkit/sys/socket.hpp>

#include <asio/any_io_executor.hpp>
#include <asio/ip/tcp.hpp>
#include <asio/ip/udp.hpp>
#include <asio/ip/v6_only.hpp>
#include <asio/socket_base.hpp>

#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// Converts an address to Asio. `zone`, an interface index, applies only to an IPv6 link-local address.
[[nodiscard]] inline asio::ip::address with_zone(ip_address const& address, std::uint32_t zone) {
    asio::ip::address const plain = to_asio(address);
    return plain.is_v6() && address.is_link_local() ? asio::ip::address_v6{plain.to_v6().to_bytes(), zone} : plain;
}

/// Converts one of this machine's addresses to Asio, with the zone that binding to it requires.
[[nodiscard]] inline asio::ip::address with_zone(ip_address const& own) { return with_zone(own, sys::zone_of(own)); }

/// Makes a TCP socket listen. Old connections that still time out do not keep a port from its next owner;
/// a port that is in use is refused.
/// @param dual an IPv6 socket accepts IPv4 as well
/// @par Errors `port_in_use`, `bind_failed`, `listen_failed`, `socket_failed` (errno), all with the field "tcp"
[[nodiscard]] inline result<void> listen_at(asio::ip::tcp::acceptor& socket, asio::ip::tcp::endpoint const& where,
                                            bool dual) {
    asio::error_code ec;
    auto const failed = [&](net_error why) {
        if (sys::means_port_in_use(ec)) return fail(net_error::port_in_use, where.port(), "tcp");
        return fail(why, system_code(ec), "tcp");
    };
    socket.open(where.protocol(), ec);
    if (ec) return failed(net_error::socket_failed);
    close_on_exec(socket.native_handle());
    if (where.address().is_v6()) socket.set_option(asio::ip::v6_only{!dual}, ec);
    if (ec) return failed(net_error::socket_failed);
    if (!sys::claim_port(socket.native_handle(), false))
        return fail(net_error::socket_failed, static_cast<std::uint64_t>(errno), "tcp");
    socket.bind(where, ec);
    if (ec) return failed(net_error::bind_failed);
    socket.listen(asio::socket_base::max_listen_connections, ec);
    if (ec) return failed(net_error::listen_failed);
    return {};
}

/// The two sockets of a node: non-blocking, not inherited by child programs.
class port_pair {
public:
    /// Opens both sockets, as `listen_at` does: a restarted node gets its port back.
    /// @par Errors `port_in_use` (field "udp" or "tcp"), `bind_failed`, `listen_failed`, `socket_failed` (errno),
    /// `no_free_port`
    [[nodiscard]] static result<port_pair> open(asio::any_io_executor const& executor, listen_options const& options) {
        bool const given = !options.address.is_unspecified();
        ip_family const family = given || options.address ? options.address.family() : options.family;
        if (family != ip_family::none) return open_port(executor, options, family, false);
        auto both = open_port(executor, options, ip_family::v6, true);
        if (both || both.error() != net_error::socket_failed) return both;
        return open_port(executor, options, ip_family::v4, false); // a system without IPv6
    }

    [[nodiscard]] asio::ip::udp::socket& datagrams() noexcept { return datagrams_; }
    [[nodiscard]] asio::ip::tcp::acceptor& listener() noexcept { return listener_; }
    /// The address as asked for (the wildcard of its family, if none was) and the real port.
    [[nodiscard]] ip_endpoint const& local() const noexcept { return local_; }
    /// AF_INET or AF_INET6: the kind of socket addresses both sockets take.
    [[nodiscard]] int system_family() const noexcept { return v6_socket_ ? AF_INET6 : AF_INET; }
    /// Both families on one socket: IPv4 peers are written as IPv4-mapped IPv6.
    [[nodiscard]] bool dual() const noexcept { return dual_; }

    void close() noexcept {
        detail::close_quietly(datagrams_);
        detail::close_quietly(listener_);
    }

private:
    /// Attempts to find a port free for both; each takes what the system gives for UDP and tries it for TCP.
    static constexpr unsigned attempts = 32;

    explicit port_pair(asio::any_io_executor const& executor) : datagrams_{executor}, listener_{executor} {}

    [[nodiscard]] static result<port_pair> open_port(asio::any_io_executor const& executor,
                                                     listen_options const& options, ip_family family, bool dual) {
        if (options.port != 0) return open_one(executor, options, family, dual);
        for (unsigned i = 0; i < attempts; ++i) {
            auto pair = open_one(executor, options, family, dual);
            if (pair || pair.error() != net_error::port_in_use) return pair;
        }
        return fail(net_error::no_free_port, attempts, "port");
    }

    [[nodiscard]] static result<port_pair> open_one(asio::any_io_executor const& executor,
                                                    listen_options const& options, ip_family family, bool dual) {
        port_pair made{executor};
        made.v6_socket_ = family == ip_family::v6;
        made.dual_ = dual;
        asio::ip::address const address = !options.address.is_unspecified() ? with_zone(options.address)
                                          : made.v6_socket_ ? asio::ip::address{asio::ip::address_v6::any()}
                                                            : asio::ip::address{asio::ip::address_v4::any()};

        std::uint16_t port = options.port;
        if (!options.streams_only) {
            auto const bound = made.bind_datagrams({address, port}, options);
            if (!bound) return fail(bound.error());
            port = *bound;
        }

        if (auto const listens = listen_at(made.listener_, {address, port}, dual); !listens)
            return fail(listens.error());
        asio::error_code ec;
        port = made.listener_.local_endpoint(ec).port();
        if (ec) return fail(net_error::listen_failed, system_code(ec), "tcp");

        made.local_ = {from_asio(address), port};
        return made;
    }

    /// The port it is bound to.
    [[nodiscard]] result<std::uint16_t> bind_datagrams(asio::ip::udp::endpoint const& where,
                                                       listen_options const& options) {
        asio::error_code ec;
        auto& udp = datagrams_;
        udp.open(where.protocol(), ec);
        if (ec) return fail(net_error::socket_failed, system_code(ec), "udp");
        close_on_exec(udp.native_handle());
        if (v6_socket_) udp.set_option(asio::ip::v6_only{!dual_}, ec);
        if (ec) return fail(net_error::socket_failed, system_code(ec), "udp");
        if (!sys::claim_port(udp.native_handle(), true))
            return fail(net_error::socket_failed, static_cast<std::uint64_t>(errno), "udp");
        asio::error_code granted; // what the system gives is enough to work with
        if (options.receive_buffer > 0)
            udp.set_option(asio::socket_base::receive_buffer_size{options.receive_buffer}, granted);
        if (options.send_buffer > 0) udp.set_option(asio::socket_base::send_buffer_size{options.send_buffer}, granted);
        udp.bind(where, ec);
        if (sys::means_port_in_use(ec)) return fail(net_error::port_in_use, where.port(), "udp");
        if (ec) return fail(net_error::bind_failed, system_code(ec), "udp");
        auto const bound = udp.local_endpoint(ec);
        if (!ec) udp.native_non_blocking(true, ec);
        if (ec) return fail(net_error::socket_failed, system_code(ec), "udp");
        return bound.port();
    }

    asio::ip::udp::socket datagrams_;
    asio::ip::tcp::acceptor listener_;
    ip_endpoint local_;
    bool v6_socket_ = false;
    bool dual_ = false;
};

} // namespace net
PEERKIT_END_NAMESPACE

#endif
