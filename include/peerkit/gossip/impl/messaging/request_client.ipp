// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/detail/messaging/request_client.hpp.
#ifndef PEERKIT_GOSSIP_IMPL_MESSAGING_REQUEST_CLIENT_IPP
#define PEERKIT_GOSSIP_IMPL_MESSAGING_REQUEST_CLIENT_IPP

#include <peerkit/gossip/detail/engine_context.hpp>
#include <peerkit/gossip/detail/messaging/request_client.hpp>
#include <peerkit/gossip/detail/messaging/sendable.hpp>

#include <algorithm>
#include <array>
#include <chrono>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

// ---- Calls of the host ---------------------------------------------------------------------------------------------

/// The row of a member that can be sent something; this node counts.
PEERKIT_DECL result<membership::slot> request_client::receiver(const_context node, node_id const& to,
                                                               std::string_view topic, byte_view payload,
                                                               std::size_t most) noexcept {
    if (!node.self().active()) return fail(gossip_error::not_running, 0, "message");
    if (auto const ok = check_sendable(topic, payload, most); !ok) return fail(ok.error());
    slot const at = node.slot_of(to);
    if (at == no_slot) return fail(gossip_error::unknown_subject, 0, "member");
    if (node.table()[at].state > member_state::suspect) return fail(gossip_error::not_reachable, 0, "member");
    return at;
}

PEERKIT_DECL request_route& request_client::route_to(context node, short_id key) {
    if (request_route* const known = pending_.route(key)) return *known;
    // No id is used twice in a run, whatever was forgotten meanwhile, and they grow for each member. The random part is
    // for members of earlier releases, which do not tell the runs of a sender apart.
    if (first_ids_ == 0) first_ids_ = node.draw() >> 41U;
    return pending_.route(key, ++first_ids_ << 40U | node.draw() >> 26U);
}

PEERKIT_DECL result<void> request_client::send_message(context node, node_id const& to, std::string_view topic,
                                                       byte_view payload) {
    auto const at = receiver(node, to, topic, payload, limits::datagram_payload);
    if (!at) return fail(at.error());
    if (*at == node.self().own_slot()) {
        ++node.counters().messages_delivered;
        node.out().deliver({delivery_kind::message, to, bounded_text<limits::topic>::cut(topic)}, payload);
        return {};
    }
    bool sent = false;
    node.transport().send(node, *at, [&](wire::packet_writer& packet) {
        sent = wire::user_message_view{node.table()[*at].incarnation(), topic, payload}.write(packet);
    });
    if (sent) return {};
    if (pending_.full()) return fail(gossip_error::too_many_requests, pending_.size(), "requests");
    // Too large for an address that is not proven. The ping that went there will be answered soon.
    pending_request& held = pending_.add(route_to(node, to.short_id()), to, topic, payload);
    held.life = node.table()[*at].incarnation();
    held.unconfirmed = true;
    held.wait = node.tunables().message_interval;
    held.next = node.now() + held.wait;
    held.deadline = node.now() + node.tunables().probe_period;
    pending_.sooner(held);
    return {};
}

PEERKIT_DECL result<request_id> request_client::start(context node, kind what, node_id const& to,
                                                      std::string_view topic, byte_view payload, duration timeout) {
    time_point const now = node.now();
    auto const at = receiver(node, to, topic, payload, limits::payload);
    if (!at) return fail(at.error());
    if (pending_.full()) return fail(gossip_error::too_many_requests, pending_.size(), "requests");
    request_route& by = route_to(node, to.short_id());
    pending_request& made = pending_.add(by, to, topic, payload);
    request_id const id = made.id;
    made.life = node.table()[*at].incarnation();
    made.confirm_only = what == kind::reliable_message;
    made.by_stream = payload.size() > limits::datagram_payload;
    made.deadline =
        now + std::clamp<duration>(timeout, std::chrono::milliseconds{1}, std::chrono::milliseconds{limits::patience});
    made.next = never;
    pending_.sooner(made);
    if (*at == node.self().own_slot()) return id; // the engine hands it over
    made.began = now;
    made.by_stream = made.by_stream || node.tcp_fallback().is_needed(node, *at);
    made.wait = node.ping_timeout(*at);
    if (duration const expected = by.patience(made.wait); expected < made.wait) {
        made.next = now + expected;
    } else {
        made.wait = expected;
        made.tried(now);
    }
    pending_.sooner(made);
    make_ready(node, by, made);
    if (by.under_way <= sent_at_once) send_ready(node);
    return id;
}

PEERKIT_DECL void request_client::cancel(context node, request_id which) {
    if (pending_request* const found = pending_.find(which)) erase(node, *found);
}

// ---- Outcomes ------------------------------------------------------------------------------------------------------

PEERKIT_DECL void request_client::on_response(context node, byte_view body, origin const& from) {
    auto const what = wire::response_view::parse(body);
    if (!what) return node.refuse_malformed();
    on_outcome(node, from.sender, *what, from.over_stream);
}

PEERKIT_DECL void request_client::on_outcome(context node, short_id from, wire::response_view const& what,
                                             bool over_stream) {
    request_route* const by = pending_.route(from);
    pending_request* const r = by == nullptr ? nullptr : pending_.find(*by, what.id);
    if (r == nullptr && by != nullptr && !over_stream) by->on_duplicate_response(what.id);
    if (r == nullptr) return node.refuse(gossip_error::unexpected_ack);
    bool const by_datagram = r->stream == stream_id{};
    if (by_datagram) by->closed_until = {};
    by->failed_dials = 0;
    ++by->responses;
    bool const is_final =
        what.status == (r->confirm_only ? wire::response_status::confirmed : wire::response_status::answered);
    bool const fits_datagram = std::max(r->payload.size(), what.payload.size()) <= limits::datagram_payload;
    if (!over_stream && fits_datagram && from != node.self().key()) by->on_response(*r, is_final, node.now());
    if (over_stream && fits_datagram && !r->running && r->copies > pending_request::datagrams)
        node.tcp_fallback().on_datagrams_failed(from);
    auto const failed = [&](gossip_error why) {
        node.refuse(why);
        give_up(node, *r, why);
    };
    switch (what.status) {
    case wire::response_status::answered:
        end(node, *r, r->confirm_only ? delivery_kind::confirmed : delivery_kind::response, std::nullopt, what.payload);
        break;
    case wire::response_status::confirmed:
        if (r->confirm_only) {
            end(node, *r, delivery_kind::confirmed, std::nullopt, {});
            break;
        }
        [[fallthrough]];
    case wire::response_status::busy:
        // The application there is working on it. Members of release 0.1b also say "busy" if they have no room or
        // no answer any more, but handle a request only once.
        r->tries = 1;
        r->repeated = true;
        pending_.running(*by, *r);
        break;
    case wire::response_status::refused: failed(gossip_error::request_refused); break;
    case wire::response_status::failed: failed(gossip_error::request_failed); break;
    case wire::response_status::not_kept: failed(gossip_error::request_answer_lost); break;
    case wire::response_status::overloaded:
        // The receiver may take another copy that is still on its way, so it must have refused them all.
        if (++r->refusals > pending_request::most_refusals && r->surely_unhandled()) {
            failed(gossip_error::request_busy);
            break;
        }
        pending_.take_off_stream(*by, *r); // so that it is written again
        r->tries = 1;
        if (r->refusals > pending_request::most_refusals) break;
        r->next = node.now() + r->refusals * pending_request::pause;
        pending_.sooner(*r);
        break;
    case wire::response_status::by_stream:
        if (r->by_stream) break;
        r->by_stream = true;
        make_ready(node, *by, *r);
        break;
    }
    if (by_datagram) repeat_overtaken(node, *by);
}

/// Hands the host the outcome of a request and forgets the request.
PEERKIT_DECL void request_client::end(context node, pending_request& r, delivery_kind how, std::optional<error> why,
                                      byte_view payload) {
    if (r.unconfirmed) {
        node.refuse(gossip_error::not_reachable);
        return pending_.erase(r);
    }
    delivery outcome{how, r.to, r.topic, r.id};
    outcome.why = why;
    for (gossip_error const counted : {gossip_error::request_timed_out, gossip_error::no_path}) {
        if (why && *why == counted) node.refuse(counted);
    }
    node.out().deliver(outcome, payload);
    erase(node, r);
}

PEERKIT_DECL void request_client::give_up(context node, pending_request& r, gossip_error why) {
    end(node, r, delivery_kind::failed, error{why, 0, "request"}, {});
}

/// Forgets a request, and closes its stream if that carries only one.
PEERKIT_DECL void request_client::erase(context node, pending_request& r) {
    stream_id const stream = r.stream;
    pending_.erase(r);
    stream_state const* const s = node.connections().find(stream);
    if (s != nullptr && !s->lasting) node.connections().drop(node, stream, std::nullopt, true);
}

PEERKIT_DECL void request_client::forget(context node, short_id key, gossip_error why) {
    if (pending_.route(key) == nullptr) return;
    pending_.for_each_to(key, [&](pending_request& r) { give_up(node, r, why); });
    pending_.drop_route(key);
}

PEERKIT_DECL void request_client::fail_all(context node) {
    pending_.for_each([&](pending_request& r) { give_up(node, r, gossip_error::not_running); });
}

PEERKIT_DECL void request_client::on_member_gone(context node, short_id key) {
    pending_.for_each_to(key, [&](pending_request& r) {
        r.over = gossip_error::not_reachable;
        r.next = node.now();
        pending_.sooner(r);
    });
}

PEERKIT_DECL void request_client::on_unreachable(context node, short_id key) {
    request_route* const by = pending_.route(key);
    if (by == nullptr) return;
    by->closed_until = node.now() + std::chrono::seconds{10};
    slot const at = node.table().find(key);
    bool const refuses_all = at == no_slot || by->failed_dials >= node.paths().dial_addresses(node, at).size;
    if (refuses_all || !node.tunables().stream_fallback) return on_member_gone(node, key);
    pending_.for_each_to(key, [&](pending_request& r) {
        if (r.unconfirmed || r.stream != stream_id{}) return;
        r.by_stream = true;
        make_ready(node, *by, r);
    });
}

// ---- Sending -------------------------------------------------------------------------------------------------------

PEERKIT_DECL void request_client::make_ready(context node, request_route& by, pending_request& r) {
    if (by.ready.empty()) note_ready(node, by.key);
    pending_.make_ready(by, r);
}

PEERKIT_DECL void request_client::note_ready(context node, short_id key) {
    if (ready_.empty()) ready_since_ = node.now();
    if (ready_.empty() || ready_.back() != key) ready_.push_back(key);
}

PEERKIT_DECL void request_client::on_writable(context node, short_id key) {
    request_route const* const by = pending_.route(key);
    if (by != nullptr && !by->queued.empty()) note_ready(node, key);
}

PEERKIT_DECL void request_client::send_ready(context node) {
    for (std::size_t i = 0; i < ready_.size(); ++i) {
        request_route* const by = pending_.route(ready_[i]);
        if (by != nullptr && (!by->ready.empty() || !by->queued.empty())) send_ready(node, *by);
    }
    ready_.clear();
}

/// Whether a connection with a member goes through a relay, or would, although datagrams go directly.
PEERKIT_DECL bool request_client::is_detour(context node, slot to, stream_state const* open) noexcept {
    if (!node.paths().is_behind_nat(to) || is_relayed(node.paths().current_path(node, to))) return false;
    return open != nullptr ? is_relayed(open->where) : node.own_relays().announced().has_value();
}

/// Sends what is ready for one member: on the connection with it, or in datagrams.
PEERKIT_DECL void request_client::send_ready(context node, request_route& by) {
    time_point const now = node.now();
    slot const to = node.table().find(by.key);
    stream_state* const open = node.connections().shared_with(by.key);
    if (by.next - by.places.low() > wire::arrived_view::window) pass_stuck(node, by);
    by.note_load(pending_.size());
    // Members take a limited number of datagrams from one address.
    bool const too_many =
        by.this_second > node.tunables().packets_per_source / 2 && now - by.second < std::chrono::seconds{1};
    // A few small requests should not queue behind large ones.
    bool const is_busy = (by.prefers_stream() || too_many) && (by.large == 0 || by.under_way > by.large + sent_at_once);
    // UDP beats TCP through a relay, and recovers from loss sooner, but must not congest the link.
    bool const prefers = is_busy && (by.is_lossy() ? by.may_be_congested() : !is_detour(node, to, open));
    bool const is_dialling = prefers && open == nullptr && !by.single && to != no_slot && by.dial_again <= now &&
                             dial(node, by, to) != stream_id{};
    auto const takes_stream = [&](pending_request const& r) {
        // Retransmissions would crowd out the handshake, so all but the oldest wait for it.
        if (is_dialling) return r.repeated && r.number >= by.places.low() + request_route::many;
        // They avoid a connection that cannot report a stall.
        return prefers && open != nullptr && (!r.repeated || open->flow.paced());
    };
    over_stream_.clear();
    std::size_t left = 0;
    for (std::uint16_t const place : by.ready) {
        pending_request& r = pending_.at(place);
        // The receiver does not take later ones before it has the first.
        bool const beyond = r.number >= by.places.low() + wire::arrived_view::window;
        if (to == no_slot || beyond) {
            r.ready = false;
        } else if (r.by_stream || now < by.closed_until || takes_stream(r)) {
            over_stream_.push_back(place);
        } else {
            by.ready[left++] = place;
        }
    }
    by.ready.resize(left);
    if (left != 0) send_datagrams(node, by, to);
    if (over_stream_.empty() && by.queued.empty()) return;
    if (open != nullptr) {
        by.ready = over_stream_;
        return send_frames(node, by, *open);
    }
    for (std::uint16_t const place : over_stream_) {
        pending_request& r = pending_.at(place);
        r.ready = false;
        if (r.stream == stream_id{}) r.stream = dial(node, by, to);
    }
}

PEERKIT_DECL void request_client::send_datagrams(context node, request_route& by, slot to) {
    for (std::size_t at = 0; at < by.ready.size();) {
        std::size_t const before = at;
        by.note_datagram(node.now());
        node.transport().send(node, to, [&](wire::packet_writer& packet) {
            write_ended(by, packet);
            while (at < by.ready.size() && write(by, pending_.at(by.ready[at]), node.now(), packet)) ++at;
        });
        if (at == before) break; // no room yet for so large a packet at that address: they are repeated
    }
    for (std::uint16_t const place : by.ready) pending_.at(place).ready = false;
    by.ready.clear();
}

/// Queues what is ready, and writes what the stream has room for.
PEERKIT_DECL void request_client::send_frames(context node, request_route& by, stream_state& over) {
    for (std::uint16_t const place : by.ready) {
        pending_request& r = pending_.at(place);
        r.ready = false;
        r.stream = over.id;
        if (!std::exchange(r.queued, true)) by.queued.push_back(place);
    }
    by.ready.clear();
    over.flow.choose(by.queued, by.ready, node.now(), [&](std::uint16_t place) {
        return stream_flow::item{pending_.at(place).payload.size(), pending_.at(place).deadline};
    });
    for (std::size_t at = 0; at < by.ready.size();) {
        std::size_t const before = at;
        node.transport().send_frame(node, over, [&](wire::packet_writer& packet) {
            // No request is handled until its whole frame has arrived, which takes seconds on a slow link.
            constexpr std::size_t max_batch = std::size_t{16} << 10U;
            write_ended(by, packet);
            while (at < by.ready.size() && packet.size() < max_batch &&
                   write(by, pending_.at(by.ready[at]), node.now(), packet))
                ++at;
        });
        if (at == before) break;
    }
    for (std::uint16_t const place : by.ready) {
        pending_.at(place).queued = false;
        pending_.at(place).stream = over.id;
    }
    by.ready.clear();
}

/// Writes one copy of a request. False if it does not fit.
PEERKIT_DECL bool request_client::write(request_route const& by, pending_request& r, time_point now,
                                        wire::packet_writer& packet) {
    auto const left = std::chrono::duration_cast<std::chrono::milliseconds>(r.deadline - now).count();
    wire::request_view made;
    made.life = r.life;
    made.id = r.number;
    made.flags = wire::request_view::numbered;
    if (r.confirm_only) made.flags |= wire::request_view::confirm_only;
    made.patience = static_cast<std::uint32_t>(std::clamp<std::int64_t>(left, 1, limits::patience));
    made.topic = r.topic.view();
    made.payload = r.payload;
    if (!made.write(packet)) return false;
    r.datagram = by.datagrams;
    ++r.copies;
    return true;
}

PEERKIT_DECL void request_client::write_ended(request_route& by, wire::packet_writer& packet) {
    std::array<std::byte, wire::arrived_view::most_bytes> bitmap;
    std::size_t const size = request_table::ended(by, bitmap);
    std::array<std::byte, 8 * wire::arrived_view::most_late> late;
    std::size_t const count = std::min(by.late.size(), wire::arrived_view::most_late);
    for (std::size_t i = 0; i < count; ++i) store_big(late.data() + 8 * i, by.late[by.late.size() - 1 - i]);
    by.late.resize(by.late.size() - count);
    (void)wire::arrived_view{by.places.low(), byte_view{bitmap}.first(size), byte_view{late}.first(8 * count)}.write(
        packet);
}

// ---- Streams -------------------------------------------------------------------------------------------------------

/// Dials the member, unless that is under way. Each attempt takes the next of its addresses. The member may have to
/// dial instead.
PEERKIT_DECL stream_id request_client::dial(context node, request_route& by, slot to) {
    if (!by.single) node.dial_backs().request_connection(node, to);
    for (stream_state const& s : node.connections().all()) {
        if (!by.single && s.use == purpose::request && s.partner == by.key && !s.session.proven() && s.works())
            return s.id;
    }
    auto const addresses = node.paths().dial_addresses(node, to);
    if (addresses.size == 0 || (node.paths().has_relay(node, to) && is_relayed(node.paths().current_path(node, to))))
        return stream_id{};
    if (!node.connections().make_room(node)) return stream_id{};
    auto const made = node.connections().dial(node, addresses.where[by.dials++ % addresses.size], purpose::request,
                                              exchange_reason::periodic);
    if (!made) return stream_id{};
    node.connections().find(*made)->partner = by.key;
    return *made;
}

PEERKIT_DECL bool request_client::on_stream_opened(context node, stream_state& s) {
    request_route* const by = pending_.route(s.partner);
    slot const to = node.table().find(s.partner);
    if (by == nullptr || to == no_slot) return false;
    by->failed_dials = 0;
    by->single = !s.lasting;
    std::vector<std::uint16_t> const others = std::exchange(by->ready, {});
    for (std::uint16_t const place : others) pending_.at(place).ready = false;
    pending_.for_each_to(s.partner, [&](pending_request& r) {
        if (r.stream == s.id && (s.lasting || by->ready.empty())) return pending_.make_ready(*by, r);
        if (r.stream == s.id) r.stream = stream_id{}; // an earlier release answers one request on each stream
    });
    bool const used = !by->ready.empty();
    if (used) send_frames(node, *by, s);
    for (std::uint16_t const place : others) {
        if (pending_.at(place).stream != s.id) make_ready(node, *by, pending_.at(place));
    }
    if (!s.lasting) {
        pending_.for_each_to(s.partner, [&](pending_request& r) {
            if (r.by_stream && r.stream == stream_id{} && !r.unconfirmed) make_ready(node, *by, r);
        });
    }
    return used || s.lasting;
}

PEERKIT_DECL void request_client::on_connection(context node, short_id key) {
    request_route* const by = pending_.route(key);
    if (by == nullptr) return;
    by->failed_dials = 0;
    pending_.for_each_to(key, [&](pending_request& r) {
        stream_state const* const own = node.connections().find(r.stream);
        // A small request that was repeated may have a large answer, which was lost with an earlier connection.
        if (!(r.by_stream || r.repeated) || r.unconfirmed || (own != nullptr && own->shared)) return;
        pending_.take_off_stream(*by, r);
        make_ready(node, *by, r);
    });
}

PEERKIT_DECL void request_client::on_stream_lost(context node, stream_state const& s, bool failed) {
    request_route* const by = pending_.route(s.partner);
    slot const to = node.table().find(s.partner);
    if (by == nullptr || to == no_slot) return;
    bool const opened = s.session.proven(), closed = node.now() < by->closed_until;
    if (!opened && failed) {
        by->dial_again = node.now() + node.tunables().stream_timeout;
        if (by->failed_dials < 255) ++by->failed_dials;
        if (closed && by->failed_dials >= node.paths().dial_addresses(node, to).size)
            return on_member_gone(node, s.partner);
        // If no program listens at the port any more, this is reported at once.
        node.transport().send(node, to, [&](wire::packet_writer& packet) {
            node.transport().write_challenge(node, to, node.paths().current_path(node, to), packet);
        });
    }
    pending_.for_each_to(s.partner, [&](pending_request& r) {
        if (r.stream != s.id) return;
        pending_.take_off_stream(*by, r);
        r.by_stream = true;
        // Otherwise the next repetition dials again.
        if (opened || closed || s.outdated) make_ready(node, *by, r);
    });
}

PEERKIT_DECL void request_client::on_stream_stalled(context node, stream_state const& s) {
    request_route* const by = pending_.route(s.partner);
    if (by == nullptr) return;
    pending_.for_each_to(s.partner, [&](pending_request& r) {
        if (r.running && r.stream == stream_id{}) r.stream = s.id;
    });
    on_stream_lost(node, s, true);
}

PEERKIT_DECL void request_client::on_redial(stream_id failed, stream_id next) noexcept {
    if (failed == stream_id{}) return;
    pending_.for_each([&](pending_request& r) {
        if (r.stream == failed) r.stream = next;
    });
}

PEERKIT_DECL bool request_client::uses(stream_id stream) noexcept {
    bool found = false;
    pending_.for_each([&](pending_request const& r) { found = found || r.stream == stream; });
    return found;
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
