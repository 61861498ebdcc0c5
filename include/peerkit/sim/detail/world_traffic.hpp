// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// world: datagrams and stream frames on their way, and those of the intruder.
#ifndef PEERKIT_SIM_DETAIL_WORLD_TRAFFIC_HPP
#define PEERKIT_SIM_DETAIL_WORLD_TRAFFIC_HPP

#include <peerkit/sim/world.hpp>

#include <peerkit/wire/stream.hpp>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace sim {
namespace detail {

/// Datagrams that a node has read, if it counts them, without those whose answers it refused.
template <typename Node>
[[nodiscard]] std::optional<std::int64_t> datagrams_taken(Node const& node) noexcept {
    if constexpr (requires { node.counters().refused(gossip::gossip_error::unexpected_ack); }) {
        gossip::counters const& c = node.counters();
        return static_cast<std::int64_t>(c.datagrams_accepted - c.refused(gossip::gossip_error::unexpected_ack));
    }
    return std::nullopt;
}

} // namespace detail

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
    work_ += options_.cpu.packet;
    charge_key_agreement(from, to);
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
    bool const overheard = intruder_.active() && !p.corrupted && residents_[p.from].honest() &&
                           intruder_.overhear(p.to, r.self.life, p.source, bytes);
    auto const taken_before = detail::datagrams_taken(*r.node);
    trace_line const line{elapsed(), trace_kind::datagram, p.from, p.to, p.size, hash_bytes(bytes)};
    if (p.corrupted && audit_.enabled()) {
        note(line);
        deliver_unauthentic(p.to, p.source, bytes, "a packet damaged in transit", false);
    } else {
        audit_.know_node(p.to, p.from);
        charge_key_agreement(p.to, p.from);
        enter(
            p.to, line,
            [&](Node& n, time_point now, gossip::outbox& out) {
                n.on_datagram(input_for(out, bytes), p.source, now, out);
            },
            call_reason::datagram);
        // What its receiver could not read yet may count when it comes again, and so may the answer of a member whose
        // record it did not have.
        if (overheard && taken_before && r.node != nullptr && detail::datagrams_taken(*r.node) <= taken_before)
            intruder_.forget_last();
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
    auto const receive = [&](Node& n, time_point now, gossip::outbox& out) {
        n.on_datagram(input_for(out, bytes), from, now, out);
    };
    mirror(to, receive);
    receive(*r.node, r.clock.to_node(now_), out_);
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

template <SimulatedNode Node>
void world<Node>::make_noise() {
    schedule(now_ + intruder_.interval(), {occurrence_kind::noise, 0, 0});
    if (residents_.size() == 0) return;
    node_index dialled = nobody;
    if (auto const* const recorded = intruder_.draw_stream(residents_.size(), dialled))
        return replay_stream(*recorded, dialled);
    auto const same_life = [&](node_index i, std::uint32_t life) { return up(i) && residents_[i].self.life == life; };
    intruder::shot const shot = intruder_.forge(residents_.size(), noise_, same_life);
    if (shot.to == nobody || !up(shot.to) || is_paused(shot.to) || is_deaf(shot.to)) return;
    // A node that gets a packet of an earlier run of its own asks once whether there is a copy of it.
    if (shot.kind == noise_kind::replayed && shot.from == endpoint_of(shot.to)) return;
    ++stats_.noise;
    deliver_unauthentic(shot.to, shot.from, byte_span{noise_}.first(shot.size), to_string(shot.kind),
                        shot.kind == noise_kind::replayed);
}

template <SimulatedNode Node>
void world<Node>::replay_stream(intruder::recorded_stream const& recorded, node_index to) {
    if (!up(to) || is_paused(to) || is_deaf(to) || twin_of(to) != nullptr) return;
    resident_type& r = residents_[to];
    time_point const now = r.clock.to_node(now_);
    if (r.node->next_deadline() <= now) return; // it may do on any input what its timer is due for
    ++stats_.noise;
    std::uint64_t const state = audit_.digest(*r.node, false);
    auto const id = r.node->on_stream_accepted(intruder_.stranger(), now, out_);
    std::size_t sent = 0, answered = 0;
    bool closed = !id, other = false;
    for (std::size_t k = 0; !closed && k < recorded.frames.size(); ++k) {
        std::vector<std::byte> frame = recorded.frames[k];
        sent += frame.size();
        r.node->on_stream_frame(*id, frame, now, out_);
        for (std::size_t i = 0; i < out_.size(); ++i)
            closed = closed || out_[i].kind == gossip::action_kind::close_stream;
    }
    if (!closed) r.node->on_stream_closed(*id, std::nullopt, now, out_);
    for (std::size_t i = 0; i < out_.size(); ++i) {
        gossip::action const a = out_[i];
        if (a.kind == gossip::action_kind::send_frame && a.stream == *id)
            answered += a.bytes.size() - wire::stream_prefix;
        else
            other = other || a.kind != gossip::action_kind::close_stream || a.stream != *id;
    }
    out_.clear();
    if (other || audit_.digest(*r.node, false) != state)
        audit_.violate(to, property::replay_is_nothing, "a replayed stream changed something");
    if (answered > sent) audit_.violate(to, property::replay_is_nothing, "a replayed stream got more than it sent");
    settle(to, call_reason::other);
}

// ---- Streams, between the stream layer and the nodes ----------------------------------------------------------------

template <SimulatedNode Node>
void world<Node>::send_frame(node_index i, gossip::stream_id stream, byte_view bytes) {
    resident_type& r = residents_[i];
    ++r.stats.frames_sent;
    r.stats.frame_bytes_sent += bytes.size();
    ++stats_.frames_sent;
    work_ += options_.cpu.packet;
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
    work_ += options_.cpu.handshake;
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
              if (!taken || &out != &out_) return;
              work_ += options_.cpu.handshake;
              streams_.bind(connection, *id);
              if (intruder_.active()) intruder_.overhear_stream(i, residents_[i].self.life, *id);
          });
    return taken;
}

template <SimulatedNode Node>
void world<Node>::tell_frame(node_index i, gossip::stream_id stream, node_index from, byte_span bytes) {
    if (intruder_.active()) intruder_.overhear_frame(i, residents_[i].self.life, stream, bytes);
    enter(i, {elapsed(), trace_kind::frame, from, i, static_cast<std::uint32_t>(bytes.size()), hash_bytes(bytes)},
          [&](Node& n, time_point now, gossip::outbox& out) {
              n.on_stream_frame(stream, input_for(out, bytes), now, out);
          });
}

template <SimulatedNode Node>
void world<Node>::tell_closed(node_index i, gossip::stream_id stream, std::optional<error> why) {
    if (why) ++stats_.streams_failed;
    enter(i, {elapsed(), trace_kind::stream_closed, nobody, i, 0, why ? std::uint64_t{why->value()} : 0U},
          [&](Node& n, time_point now, gossip::outbox& out) { n.on_stream_closed(stream, why, now, out); });
}

} // namespace sim
PEERKIT_END_NAMESPACE

#endif
