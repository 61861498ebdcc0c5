// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Routes each call of gossip/detail/upcalls.hpp to the components that it concerns.
#ifndef PEERKIT_GOSSIP_DETAIL_UPCALLS_IPP
#define PEERKIT_GOSSIP_DETAIL_UPCALLS_IPP

#include <peerkit/gossip/detail/engine_context.hpp>
#include <peerkit/gossip/detail/upcalls.hpp>
#include <peerkit/gossip/dissemination/push_pull.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

PEERKIT_DECL void upcalls::on_exchange_dialled() const noexcept { engine_.digest_sync_.on_dialled(); }

PEERKIT_DECL bool upcalls::is_in_use(stream_id connection) const noexcept {
    return engine_.request_client_.uses(connection) || engine_.request_server_.uses(connection);
}

PEERKIT_DECL void upcalls::on_connection_ended(stream_state const& connection, bool has_failed) const {
    if (connection.use == purpose::request || connection.is_shared())
        engine_.request_client_.on_stream_lost(engine_, connection, has_failed);
    if (connection.use == purpose::fetch) engine_.broadcasts_.on_stream_ended(connection.partner, engine_.now());
}

PEERKIT_DECL void upcalls::on_connection_failed(stream_state const& connection, error why) const {
    push_pull::on_connection_lost(engine_, connection, why);
}

PEERKIT_DECL void upcalls::on_connected(short_id partner, stream_state& connection) const {
    on_path_recovered(partner);
    engine_.broadcasts_.on_connection(engine_, connection);
}

PEERKIT_DECL void upcalls::on_path_recovered(short_id partner) const {
    engine_.request_client_.on_connection(engine_, partner);
}

PEERKIT_DECL void upcalls::on_path_in_doubt(slot at) const {
    if (engine_.prober_.can_start_extra_probe() && !engine_.prober_.has_extra_probe(engine_.table_[at].key))
        engine_.prober_.start_extra_probe(engine_, at);
}

PEERKIT_DECL void upcalls::on_clone_unreachable() const noexcept { engine_.own_record_.on_clone_unreachable(); }

PEERKIT_DECL bool upcalls::is_yielding() const noexcept { return engine_.own_record_.is_yielding(engine_.now()); }

PEERKIT_DECL bool upcalls::has_broadcasts() const noexcept { return engine_.broadcasts_.pending(engine_); }

PEERKIT_DECL void upcalls::write_broadcasts(slot to, wire::packet_writer& packet) const {
    engine_.broadcasts_.fill(engine_, to, packet);
}

PEERKIT_DECL void upcalls::write_tallies(slot to, wire::packet_writer& packet) const {
    engine_.broadcasts_.tallies().write(engine_, to, packet);
}

PEERKIT_DECL void upcalls::on_departure(slot at, membership::departure how, short_id sender) const {
    reply unsent;
    engine_.transitions_.on_accusation(engine_, at, {engine_.table_[at].incarnation(), member_state::dead, how},
                                       std::span{&sender, 1}, {.sender = sender, .in_exchange = true}, unsent);
}

PEERKIT_DECL void upcalls::on_revoked() const { engine_.find_successors(); }

PEERKIT_DECL void upcalls::on_pruned() const noexcept { engine_.sweep_soon(); }

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
