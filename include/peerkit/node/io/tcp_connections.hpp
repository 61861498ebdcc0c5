// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Dials, accepts and closes a node's TCP connections, and passes their frames to the core.
#ifndef PEERKIT_NODE_IO_TCP_CONNECTIONS_HPP
#define PEERKIT_NODE_IO_TCP_CONNECTIONS_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/contact_error.hpp>
#include <peerkit/gossip/error.hpp>
#include <peerkit/gossip/outbox.hpp>
#include <peerkit/io/cancellation.hpp>
#include <peerkit/io/detail/convert.hpp>
#include <peerkit/io/detail/framed_stream.hpp>
#include <peerkit/io/detail/port_pair.hpp>
#include <peerkit/io/detail/system.hpp>
#include <peerkit/io/detail/unanswered_dials.hpp>
#include <peerkit/io/error.hpp>
#include <peerkit/node/io/address_advertiser.hpp>
#include <peerkit/node/io/node_context.hpp>

#include <asio/awaitable.hpp>
#include <asio/error.hpp>
#include <asio/ip/tcp.hpp>
#include <asio/redirect_error.hpp>
#include <asio/use_awaitable.hpp>

#include <chrono>
#include <memory>
#include <optional>
#include <unordered_map>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// Maps each of the core's `stream_id`s to a TCP socket. The core decides when to dial and close; it hears through
/// `on_stream_closed` only of connections that it did not close itself.
class tcp_connections {
public:
    tcp_connections(node_context& context, address_advertiser& addresses, port_pair& sockets)
        : context_{context}, addresses_{addresses}, sockets_{sockets} {}

    void listen() { context_.spawn(accept_loop(context_.share(*this))); }
    PEERKIT_DECL void open(gossip::stream_id id, ip_endpoint const& to);
    /// @param more true if another frame for this connection follows, so that both go out in one write
    void send(gossip::stream_id id, byte_view frame, bool more) {
        auto const found = connections_.find(id); // a closed connection is reported by its coroutine
        if (found != connections_.end() && found->second.stream) found->second.stream->send(frame, more);
    }
    PEERKIT_DECL void close(gossip::stream_id id);
    /// Forgets all connections. The node's stop signal closes their sockets.
    void stop() noexcept { connections_.clear(); }

private:
    using tcp = asio::ip::tcp;
    using pointer = std::shared_ptr<tcp_connections>;

    struct connection {
        std::shared_ptr<tcp::socket> dialling; ///< null once connected
        std::shared_ptr<framed_stream> stream; ///< null while dialling
    };

    [[nodiscard]] PEERKIT_DECL static asio::awaitable<void> dial(pointer self, gossip::stream_id id, ip_endpoint to,
                                                                 std::shared_ptr<tcp::socket> socket);
    /// Opens the socket and binds its source address, so that `to` sees the one this node listens on or advertises.
    [[nodiscard]] PEERKIT_DECL asio::error_code open_socket(tcp::socket& socket, ip_endpoint const& to,
                                                            sys::packet_info const& route) const;

    [[nodiscard]] PEERKIT_DECL static asio::awaitable<void> accept_loop(pointer self);
    PEERKIT_DECL void accept(tcp::socket socket);

    [[nodiscard]] PEERKIT_DECL std::shared_ptr<framed_stream> add(gossip::stream_id id, tcp::socket socket);
    /// Reads frames until the connection closes.
    /// @param dialled empty for an inbound connection
    [[nodiscard]] PEERKIT_DECL static asio::awaitable<void> serve(pointer self, gossip::stream_id id,
                                                                  std::shared_ptr<framed_stream> stream,
                                                                  ip_endpoint dialled);
    void on_closed(gossip::stream_id id, std::optional<error> const& reason) {
        connections_.erase(id);
        context_.logic().on_stream_closed(id, reason, context_.now(), context_.outbox());
        context_.carry_out();
    }

    node_context& context_;
    address_advertiser& addresses_;
    port_pair& sockets_;
    std::unordered_map<gossip::stream_id, connection> connections_;
    unanswered_dials unanswered_;
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/node/io/tcp_connections.ipp>
#endif

#endif
