// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// world: datagrams and stream frames on their way.
#ifndef PEERKIT_SIM_DETAIL_WORLD_TRAFFIC_HPP
#define PEERKIT_SIM_DETAIL_WORLD_TRAFFIC_HPP

#include <peerkit/sim/world.hpp>

#include <cstddef>
#include <cstdint>
#include <optional>

PEERKIT_BEGIN_NAMESPACE
namespace sim {

template <SimulatedNode Node>
bool world<Node>::is_routed(ip_endpoint const& where) const noexcept {
    if (routers_.empty()) return false;
    node_index const owner = residents_.index_at(where);
    return routers_.at(where.address) != no_router || (owner != nobody && endpoint_of(owner) == where);
}

template <SimulatedNode Node>
simulated_route world<Node>::route_datagram(node_index from, ip_endpoint const& where) {
    if (!is_routed(where)) return residents_.route(from, where);
    auto const machine_at = [this](ip_endpoint const& there) { return residents_.index_at(there); };
    routers::arrival const passed = routers_.pass(from, {where, endpoint_of(from)}, now_, machine_at);
    return passed.where ? simulated_route{residents_.route(from, passed.where).to, passed.source} : simulated_route{};
}

template <SimulatedNode Node>
node_index world<Node>::route_stream(node_index from, ip_endpoint const& where) const noexcept {
    node_index const to = residents_.route(from, where).to;
    return to == nobody || !is_routed(where) || routers_.connect(from, endpoint_of(from).address, to) ? to : nobody;
}

template <SimulatedNode Node>
void world<Node>::send_datagram(node_index from, ip_endpoint const& where, byte_view bytes) {
    resident_type& r = residents_[from];
    ++r.stats.datagrams_sent;
    r.stats.datagram_bytes_sent += bytes.size();
    ++stats_.datagrams_sent;
    stats_.datagram_bytes_sent += bytes.size();
    simulated_route const route = route_datagram(from, where);
    node_index const to = route.to;
    for (auto const& hooks : hooks_) hooks->on_send(from, to);
    if (routers_.at(where.address) == no_router) audit_.check_destination(from, where);
    audit_.check_datagram(from, bytes.size());
    if (send_handler_) send_handler_(from, to, bytes);
    time_point const departure = net_.queue_of(from).offer_datagram(net_.uplink_of(from), bytes.size(), now_);
    if (departure == never) {
        ++stats_.lost;
        audit_.disturb(); // a congested network is not fault-free
        audit_.impair();
        return;
    }
    if (to == nobody || bytes.size() > byte_pool::max_size) {
        ++stats_.nobody_there;
        return;
    }
    datagram_fate const fate = net_.draw_fate(from, to, network_rng_);
    switch (fate.how) {
    case datagram_fate::end::cut: ++stats_.cut; return;
    case datagram_fate::end::blocked: ++stats_.blocked; return;
    case datagram_fate::end::lost: ++stats_.lost; return;
    case datagram_fate::end::delivered: break;
    }
    stats_.duplicated += fate.copies - 1U;
    stats_.reordered += fate.reordered ? 1 : 0;
    for (std::size_t copy = 0; copy < fate.copies; ++copy) {
        std::uint32_t const slot = take_slot(parcels_, free_parcels_);
        parcel& p = parcels_[slot];
        p = {from, to, pool_.take(bytes.size()), static_cast<std::uint32_t>(bytes.size()), false, route.source, where};
        std::byte* const kept = pool_.data(p.bytes);
        copy_bytes(bytes, {kept, bytes.size()});
        if (copy == 0 && fate.corrupted && !bytes.empty()) {
            std::uint64_t const bit = uniform(network_rng_, std::uint64_t{bytes.size() * 8});
            kept[bit / 8] ^= static_cast<std::byte>(1U << bit % 8);
            p.corrupted = true;
            ++stats_.corrupted;
        }
        schedule(departure + fate.delay[copy], {occurrence_kind::datagram, slot, 0});
    }
}

template <SimulatedNode Node>
void world<Node>::deliver_datagram(occurrence const& what) {
    parcel const p = parcels_[what.a];
    resident_type& r = residents_[p.to];
    if (r.node == nullptr) {
        ++stats_.nobody_there;
        return report_unreachable(what.a);
    }
    if (put_aside(p.to, what)) return;
    byte_span const bytes{pool_.data(p.bytes), p.size};
    ++r.stats.datagrams_received;
    ++stats_.datagrams_delivered;
    trace_line const line{elapsed(), trace_kind::datagram, p.from, p.to, p.size, hash_bytes(bytes)};
    if (p.corrupted && audit_.enabled()) {
        note(line);
        deliver_unauthentic(p.to, p.source, bytes, "a packet damaged in transit", false);
    } else {
        audit_.know_node(p.to, p.from);
        for (auto const& hooks : hooks_) hooks->before_datagram(p.to, p.from, p.source, bytes, p.corrupted);
        enter(
            p.to, line, [&](Node& n, time_point now, gossip::outbox& out) { n.on_datagram(bytes, p.source, now, out); },
            call_reason::datagram, bytes);
        for (auto const& hooks : hooks_) hooks->after_datagram(p.to);
    }
    give_back_parcel(what.a);
}

template <SimulatedNode Node>
bool world<Node>::put_aside(node_index to, occurrence const& what) {
    resident_type& r = residents_[to];
    if (!r.suspended() && !is_deaf(to)) return false;
    if (r.waiting_datagrams >= options_.socket_buffer) {
        ++stats_.buffer_full;
        give_back_parcel(what.a);
    } else {
        ++r.waiting_datagrams;
        r.waiting.push_back(what);
    }
    return true;
}

template <SimulatedNode Node>
void world<Node>::report_unreachable(std::uint32_t slot) {
    if constexpr (NodeTakesReports<Node>) {
        parcel const& p = parcels_[slot];
        if (!residents_[p.to].machine_down) {
            datagram_fate const fate = net_.draw_fate(p.to, p.from, network_rng_);
            if (fate.how == datagram_fate::end::delivered)
                return schedule(now_ + fate.delay[0], {occurrence_kind::report, slot, 0});
        }
    }
    give_back_parcel(slot);
}

template <SimulatedNode Node>
void world<Node>::deliver_report(occurrence const& what) {
    if constexpr (NodeTakesReports<Node>) {
        parcel const p = parcels_[what.a];
        if (up(p.from)) {
            if (put_aside(p.from, what)) return;
            enter(p.from, {elapsed(), trace_kind::unreachable, p.to, p.from, 0, 0},
                  [&](Node& n, time_point now, gossip::outbox& out) { n.on_unreachable(p.where, now, out); });
        }
    }
    give_back_parcel(what.a);
}

template <SimulatedNode Node>
void world<Node>::deliver_unauthentic(node_index to, ip_endpoint const& from, byte_span bytes, std::string_view what,
                                      bool genuine) {
    resident_type& r = residents_[to];
    // A node whose timer is due or overdue may do on any packet what it would do then.
    bool const punctual = r.node->next_deadline() > r.clock.to_node(now_);
    // Any input makes a process run its overdue handlers. Run them first, so that the packet is not blamed for them.
    if (NodeIsProcess<Node> && !punctual) r.node->on_tick(r.clock.to_node(now_), out_);
    std::uint64_t const state = audit_.digest(*r.node, false);
    time_point const timer = r.node->next_deadline();
    property const nothing = genuine ? property::replay_is_nothing : property::strangers_change_nothing;
    auto const receive = [&](Node& n, time_point now, gossip::outbox& out) { n.on_datagram(bytes, from, now, out); };
    apply_input(to, receive, bytes);
    if (audit_.digest(*r.node, false) != state)
        audit_.violate(to, nothing, std::string{what} + " changed its state");
    else if (punctual && r.node->next_deadline() != timer)
        audit_.violate(to, nothing, std::string{what} + " moved its timer");
    bool answered = false, told = false, delivered = false;
    for (std::size_t k = 0; k < out_.size(); ++k) {
        (out_[k].kind == gossip::action_kind::notify    ? told
         : out_[k].kind == gossip::action_kind::deliver ? delivered
                                                        : answered) = true;
    }
    if (told && punctual) audit_.violate(to, nothing, std::string{what} + " caused an event");
    if (delivered && punctual) audit_.violate(to, nothing, std::string{what} + " was delivered");
    if (answered && !genuine && punctual)
        audit_.violate(to, property::strangers_get_no_answer, std::string{what} + " was answered");
    settle(to, call_reason::datagram);
}

// ---- Streams, between the stream layer and the nodes ----------------------------------------------------------------

template <SimulatedNode Node>
void world<Node>::send_frame(node_index i, gossip::stream_id stream, byte_view bytes) {
    resident_type& r = residents_[i];
    ++r.stats.frames_sent;
    r.stats.frame_bytes_sent += bytes.size();
    ++stats_.frames_sent;
    for (auto const& hooks : hooks_) hooks->on_send(i, nobody);
    stats_.frame_bytes_sent += bytes.size();
    if (bytes.size() < 4 || bytes.size() > byte_pool::max_size ||
        load_big<std::uint32_t>(bytes.data()) != bytes.size() - 4) {
        return audit_.violate(i, "sent a frame whose length prefix is wrong or too large");
    }
    if (!streams_.send(i, stream, bytes.subspan(4)))
        audit_.violate(i, "sent a frame to a stream it does not have open");
}

template <SimulatedNode Node>
void world<Node>::tell_opened(node_index i, gossip::stream_id stream) {
    for (auto const& hooks : hooks_) hooks->on_handshake(i, stream, false);
    enter(i, {elapsed(), trace_kind::dial_opened, nobody, i, 0, static_cast<std::uint64_t>(stream)},
          [&](Node& n, time_point now, gossip::outbox& out) { n.on_stream_opened(stream, now, out); });
}

template <SimulatedNode Node>
bool world<Node>::tell_accepted(node_index i, node_index dialer, std::uint32_t connection) {
    // The source port of a dial is not the port its node listens on.
    ip_address const own = endpoint_of(dialer).address, outer = routers_.connect(dialer, own, i);
    ip_endpoint const from{outer ? outer : own, static_cast<std::uint16_t>(49152 + connection % 16384)};
    bool taken = false;
    audit_.know_node(i, dialer);
    enter(i, {elapsed(), trace_kind::dial_accepted, dialer, i, 0, 0},
          [&](Node& n, time_point now, gossip::outbox& out) {
              auto const id = n.on_stream_accepted(from, now, out);
              taken = id.has_value();
              if (!taken || &out != &out_) return; // a hook may repeat the call on a twin of the node
              streams_.bind(connection, *id);
              for (auto const& hooks : hooks_) hooks->on_handshake(i, *id, true);
          });
    return taken;
}

template <SimulatedNode Node>
void world<Node>::tell_frame(node_index i, gossip::stream_id stream, node_index from, byte_span bytes) {
    for (auto const& hooks : hooks_) hooks->before_frame(i, stream, bytes);
    enter(
        i, {elapsed(), trace_kind::frame, from, i, static_cast<std::uint32_t>(bytes.size()), hash_bytes(bytes)},
        [&](Node& n, time_point now, gossip::outbox& out) { n.on_stream_frame(stream, bytes, now, out); },
        call_reason::other, bytes);
}

template <SimulatedNode Node>
void world<Node>::tell_closed(node_index i, gossip::stream_id stream, std::optional<error> why) {
    enter(i, {elapsed(), trace_kind::stream_closed, nobody, i, 0, why ? std::uint64_t{why->value()} : 0U},
          [&](Node& n, time_point now, gossip::outbox& out) { n.on_stream_closed(stream, why, now, out); });
}

} // namespace sim
PEERKIT_END_NAMESPACE

#endif
