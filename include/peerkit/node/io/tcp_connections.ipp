// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The coroutines that dial, accept and read TCP connections.
#ifndef PEERKIT_NODE_IO_TCP_CONNECTIONS_IPP
#define PEERKIT_NODE_IO_TCP_CONNECTIONS_IPP

#include <peerkit/node/io/tcp_connections.hpp>
#include <peerkit/sys/socket.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

PEERKIT_DECL void tcp_connections::open(gossip::stream_id id, ip_endpoint const& to) {
    auto const socket = std::make_shared<tcp::socket>(context_.executor());
    connections_[id] = {socket, nullptr};
    ++context_.counters()->streams_dialled;
    context_.spawn(dial(context_.share(*this), id, to, socket));
}

PEERKIT_DECL void tcp_connections::close(gossip::stream_id id) {
    auto const closing = connections_.extract(id);
    if (!closing) return;
    if (closing.mapped().stream)
        closing.mapped().stream->finish();
    else
        close_quietly(*closing.mapped().dialling);
}

PEERKIT_DECL asio::awaitable<void> tcp_connections::dial(pointer self, gossip::stream_id id, ip_endpoint to,
                                                         std::shared_ptr<tcp::socket> socket) {
    node_context& context = self->context_;
    duration const timeout = context.tunables().stream_timeout;
    asio::error_code failed;
    bool timed_out = false;
    {
        watchdog const guard{context.executor(), context.stopping(), timeout, [socket] { close_quietly(*socket); }};
        auto const route = self->addresses_.routes()->for_connection(to);
        tcp::endpoint const target{with_zone(to.address, route.nic), to.port};
        failed = self->open_socket(*socket, to, route);
        if (std::uint16_t const limit = context.logic().engine().max_segment_size(id); !failed && limit != 0)
            sys::limit_segment_size(socket->native_handle(), limit);
        if (!failed) co_await socket->async_connect(target, asio::redirect_error(asio::use_awaitable, failed));
        timed_out = guard.timed_out();
    }
    // Last time this address closed without replying. Stay silent briefly: if it closes again, our handshake was not
    // the cause, and it is probably a proxy with no server behind it.
    bool closed_early = false;
    if (!failed && self->unanswered_.contains(to)) closed_early = co_await ends_unasked(context.stopping(), socket);
    if (!self->connections_.contains(id)) co_return; // closed by the core meanwhile, or the node has stopped
    if (failed || closed_early || !socket->is_open()) {
        error reason{net_error::dial_failed, system_code(failed), "dial"};
        if (timed_out) reason = {net_error::dial_timed_out, in_milliseconds(timeout), "dial"};
        if (closed_early) reason = gossip::contact_error::closed_unasked;
        ++context.counters()->streams_dial_failed;
        self->on_closed(id, reason);
        co_return;
    }
    auto const stream = self->add(id, std::move(*socket));
    self->addresses_.refresh_addresses_for(to.address);
    context.logic().on_stream_opened(id, context.now(), context.outbox());
    context.carry_out();
    co_await serve(self, id, stream, to);
}

PEERKIT_DECL asio::error_code tcp_connections::open_socket(tcp::socket& socket, ip_endpoint const& to,
                                                           sys::packet_info const& route) const {
    asio::error_code failed;
    socket.open(to_asio<tcp>(to).protocol(), failed);
    if (failed) return failed;
    close_on_exec(socket.native_handle());
    ip_address const& local = sockets_.local().address;
    if (!local.is_unspecified() && local.family() == to.address.family()) socket.bind({with_zone(local), 0}, failed);
    asio::error_code ignored; // if the address is gone, let the kernel choose
    if (route.local) socket.bind({to_asio(route.local), 0}, ignored);
    return failed;
}

PEERKIT_DECL asio::awaitable<void> tcp_connections::accept_loop(pointer self) {
    node_context const& context = self->context_;
    asio::error_code failed;
    while (!context.stopped()) {
        tcp::socket socket =
            co_await self->sockets_.listener().async_accept(asio::redirect_error(asio::use_awaitable, failed));
        if (context.stopped()) break;
        if (!failed) {
            self->accept(std::move(socket));
            continue;
        }
        ++context.counters()->accept_errors;
        // Back off: when descriptors run out, the connection stays in the backlog and this loop would spin.
        if (failed != asio::error::connection_aborted)
            co_await pause_for(context.executor(), context.stopping(), std::chrono::milliseconds{50});
    }
}

PEERKIT_DECL void tcp_connections::accept(tcp::socket socket) {
    asio::error_code gone;
    tcp::endpoint const remote = socket.remote_endpoint(gone);
    if (gone) return;
    ip_endpoint const from = from_asio(remote);
    // Remember which interface a link-local peer is on, because its address does not say.
    if (peer_routes::needs_zone(from.address)) {
        sys::packet_info const arrival{from_asio(socket.local_endpoint(gone)).address,
                                       static_cast<std::uint32_t>(remote.address().to_v6().scope_id())};
        if (!gone) addresses_.routes()->learn(from, arrival, peer_routes::clock::now());
    }
    addresses_.refresh_addresses_for(from.address);
    traffic& counters = *context_.counters();
    // Sockets linger after the core has closed them, so its own limits do not bound the number of descriptors.
    std::size_t const core_limit = context_.tunables().max_streams + context_.tunables().max_connections +
                                   context_.logic().engine().most_relayed_streams();
    bool const is_full = counters.streams_open >= (core_limit * 2) + gossip::engine_core::unproven_streams;
    auto const id = is_full ? result<gossip::stream_id>{fail(gossip::gossip_error::too_many_streams)}
                            : context_.logic().on_stream_accepted(from, context_.now(), context_.outbox());
    if (id) {
        ++counters.streams_accepted;
        context_.spawn(serve(context_.share(*this), *id, add(*id, std::move(socket)), {}));
    } else {
        ++counters.streams_refused;
    }
    context_.carry_out();
}

PEERKIT_DECL std::shared_ptr<framed_stream> tcp_connections::add(gossip::stream_id id, tcp::socket socket) {
    stream_bounds bounds;
    bounds.idle = context_.tunables().stream_timeout * 2; // a backstop: the core times out first
    bounds.introduction = 1;                              // one handshake message
    auto stream = std::make_shared<framed_stream>(std::move(socket), context_.stopping(), context_.counters(), bounds);
    connections_[id] = {nullptr, stream};
    return stream;
}

PEERKIT_DECL asio::awaitable<void> tcp_connections::serve(pointer self, gossip::stream_id id,
                                                          std::shared_ptr<framed_stream> stream, ip_endpoint dialled) {
    node_context& context = self->context_;
    ++context.counters()->streams_open;
    at_exit const on_exit{[&] { --context.counters()->streams_open; }};
    bool answered = !dialled;
    time_point const opened_at = context.now();
    auto reason = co_await stream->run([&self, &context, id, &answered, &dialled](byte_span frame) {
        if (!std::exchange(answered, true)) self->unanswered_.answered(dialled);
        context.logic().on_stream_frame(id, frame, context.now(), context.outbox());
        context.carry_out_and_complete();
    });
    if (reason) ++context.counters()->streams_broken;
    if (context.stopped() || stream->finishing()) co_return;
    if (!answered && reason == wire::wire_error::bad_length) {
        // The position is the frame length, that is, the first four bytes of the reply.
        bool const is_http = reason->position() == load_big<std::uint32_t>(as_bytes("HTTP").data());
        reason = is_http ? gossip::contact_error::speaks_http : gossip::contact_error::other_protocol;
    } else if (!answered) {
        if (auto const cause = self->unanswered_.closed(dialled, context.now() - opened_at)) reason = cause;
    }
    self->on_closed(id, reason);
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
