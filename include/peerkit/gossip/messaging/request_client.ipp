// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Starts requests, sends them over UDP or TCP, and completes them. Timers are in request_retries.ipp.
#ifndef PEERKIT_GOSSIP_MESSAGING_REQUEST_CLIENT_IPP
#define PEERKIT_GOSSIP_MESSAGING_REQUEST_CLIENT_IPP

#include <peerkit/gossip/detail/engine_context.hpp>
#include <peerkit/gossip/messaging/request_client.hpp>
#include <peerkit/gossip/messaging/sendable.hpp>

#include <algorithm>
#include <array>
#include <chrono>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

// ---- Starting a request ---------------------------------------------------------------------------------------------

/// Validates a message and returns the recipient's slot, which may be this node's own.
PEERKIT_DECL result<membership::slot> request_client::check_message(const_context node, node_id const& to,
                                                                    std::string_view topic, byte_view payload,
                                                                    std::size_t max_size) noexcept {
    if (!node.self().active()) return fail(gossip_error::not_running, 0, "message");
    if (auto const ok = check_sendable(topic, payload, max_size); !ok) return fail(ok.error());
    slot const at = node.slot_of(to);
    if (at == no_slot) return fail(gossip_error::unknown_subject, 0, "member");
    if (node.table()[at].state > member_state::suspect) return fail(gossip_error::not_reachable, 0, "member");
    return at;
}

/// Returns the state of this node's requests to a member, creating it on first use.
PEERKIT_DECL request_route& request_client::route_to(context node, short_id key) {
    if (request_route* const known = pending_.route(key)) return *known;
    // Each new route starts above all earlier ones, so no id repeats within a session, even if a route is dropped. The
    // protocol asks for a random first id.
    if (id_prefix_ == 0) id_prefix_ = node.draw() >> 41U;
    return pending_.route(key, ++id_prefix_ << 40U | node.draw() >> 26U);
}

PEERKIT_DECL result<void> request_client::send_message(context node, node_id const& to, std::string_view topic,
                                                       byte_view payload) {
    auto const at = check_message(node, to, topic, payload, limits::datagram_payload);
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
    // The message is too large for an unproven address. Defer it until the challenge that went instead is acked.
    if (pending_.full()) return fail(gossip_error::too_many_requests, pending_.size(), "requests");
    pending_request& deferred = pending_.add(route_to(node, to.short_id()), to, topic, payload);
    deferred.life = node.table()[*at].incarnation();
    deferred.unconfirmed = true;
    deferred.wait = node.tunables().message_interval;
    deferred.next = node.now() + deferred.wait;
    deferred.deadline = node.now() + node.tunables().probe_period;
    pending_.sooner(deferred);
    return {};
}

PEERKIT_DECL result<request_id> request_client::start(context node, kind type, node_id const& to,
                                                      std::string_view topic, byte_view payload, duration timeout) {
    time_point const now = node.now();
    auto const at = check_message(node, to, topic, payload, limits::payload);
    if (!at) return fail(at.error());
    bool const is_bulk = type == kind::bulk_request;
    if (pending_.full(is_bulk)) return fail(gossip_error::too_many_requests, pending_.size(), "requests");
    request_route& route = route_to(node, to.short_id());
    pending_request& req = pending_.add(route, to, topic, payload, is_bulk);
    request_id const id = req.id;
    req.life = node.table()[*at].incarnation();
    req.confirm_only = type == kind::reliable_message;
    req.by_stream = payload.size() > limits::datagram_payload;
    req.timeout =
        std::clamp<duration>(timeout, std::chrono::milliseconds{1}, std::chrono::milliseconds{limits::patience});
    req.deadline = now + req.timeout;
    req.next = never;
    pending_.sooner(req);
    if (*at == node.self().own_slot()) return id; // the caller passes it to `request_server`
    req.began = now;
    req.by_stream = req.by_stream || node.tcp_fallback().is_needed(node, *at);
    req.wait = node.ping_timeout(*at);
    // A measured RTO below the ping timeout earns an early retransmission, which does not count towards TCP fallback.
    if (duration const rto = route.patience(req.wait); rto < req.wait) {
        req.next = now + rto;
    } else {
        req.wait = rto;
        req.tried(now);
    }
    pending_.sooner(req);
    make_ready(node, route, req);
    if (route.under_way <= max_unbatched) send_ready(node);
    return id;
}

PEERKIT_DECL void request_client::cancel(context node, request_id id) {
    if (pending_request* const found = pending_.find(id)) erase(node, *found);
}

// ---- Sending --------------------------------------------------------------------------------------------------------

/// Queues a request for the next `send_ready`.
PEERKIT_DECL void request_client::make_ready(context node, request_route& route, pending_request& req) {
    if (route.ready.empty()) schedule_send(node, route.key);
    pending_.make_ready(route, req);
}

PEERKIT_DECL void request_client::schedule_send(context node, short_id key) {
    if (ready_.empty()) ready_since_ = node.now();
    if (ready_.empty() || ready_.back() != key) ready_.push_back(key);
}

PEERKIT_DECL void request_client::on_writable(context node, short_id key) {
    request_route const* const route = pending_.route(key);
    if (route != nullptr && !route->queued.empty()) schedule_send(node, key);
}

PEERKIT_DECL void request_client::on_progress(context node, short_id key) noexcept {
    request_route* const route = pending_.route(key);
    if (route == nullptr) return;
    route->last_progress = node.now();
    route->reset_backoff();
}

PEERKIT_DECL void request_client::on_bulk_received(context node, short_id key) noexcept {
    if (request_route* const route = pending_.route(key)) route->last_bulk_received = node.now();
}

PEERKIT_DECL void request_client::send_ready(context node) {
    for (std::size_t i = 0; i < ready_.size(); ++i) {
        request_route* const route = pending_.route(ready_[i]);
        if (route != nullptr && (!route->ready.empty() || !route->queued.empty())) send_ready(node, *route);
    }
    ready_.clear();
}

/// Whether TCP to the member goes through a relay, or would, while UDP goes directly.
PEERKIT_DECL bool request_client::is_tcp_relayed(context node, slot to, stream_state const* conn) noexcept {
    if (!node.paths().is_behind_nat(to) || is_relayed(node.paths().current_path(node, to))) return false;
    return conn != nullptr ? is_relayed(conn->where) : node.own_relays().announced().has_value();
}

/// Chooses UDP or TCP for each of a member's ready requests, and sends them.
PEERKIT_DECL void request_client::send_ready(context node, request_route& route) {
    time_point const now = node.now();
    slot const to = node.table().find(route.key);
    stream_state* const conn = node.connections().shared_with(route.key);
    if (route.next - route.places.low() > wire::arrived_view::window) unblock_window(node, route);
    route.note_load(pending_.size());
    // Members limit the datagrams per second from each source address.
    bool const near_rate_limit =
        route.this_second > node.tunables().packets_per_source / 2 && now - route.second < std::chrono::seconds{1};
    // Sustained load moves to TCP, except that a few small requests should not queue behind large ones.
    bool const is_busy = (route.prefers_stream() || near_rate_limit) &&
                         (route.large == 0 || route.under_way > route.large + max_unbatched);
    // UDP beats TCP through a relay, and recovers from loss sooner, but must not congest the link.
    bool const prefers_tcp = is_busy && (route.is_lossy() ? route.may_be_congested() : !is_tcp_relayed(node, to, conn));
    bool const is_dialling = prefers_tcp && conn == nullptr && to != no_slot && route.dial_again <= now &&
                             dial(node, route, to) != stream_id{};
    auto const load_needs_tcp = [&](pending_request const& req) {
        // Retransmissions would crowd out the handshake, so all but the oldest wait for it.
        if (is_dialling) return req.repeated && req.number >= route.places.low() + request_route::many;
        // Retransmissions avoid a connection that cannot report a stall.
        return prefers_tcp && conn != nullptr && (!req.repeated || conn->flow.paced());
    };
    tcp_batch_.clear();
    std::size_t udp_count = 0;
    for (std::uint16_t const index : route.ready) {
        pending_request& req = pending_.at(index);
        // The server would reject a request beyond its window. The retransmission timer will try again.
        bool const is_beyond_window = req.number >= route.places.low() + wire::arrived_view::window;
        if (to == no_slot || is_beyond_window) {
            req.ready = false;
        } else if (req.by_stream || now < route.closed_until || load_needs_tcp(req)) {
            tcp_batch_.push_back(index);
        } else {
            route.ready[udp_count++] = index;
        }
    }
    route.ready.resize(udp_count);
    if (udp_count != 0) send_datagrams(node, route, to);
    if (tcp_batch_.empty() && route.queued.empty()) return;
    if (conn != nullptr) {
        route.ready = tcp_batch_;
        return send_frames(node, route, *conn);
    }
    // There is no connection yet. `on_stream_opened` sends these after the handshake.
    for (std::uint16_t const index : tcp_batch_) {
        pending_request& req = pending_.at(index);
        req.ready = false;
        if (req.stream == stream_id{}) req.stream = dial(node, route, to);
    }
}

PEERKIT_DECL void request_client::send_datagrams(context node, request_route& route, slot to) {
    for (std::size_t sent = 0; sent < route.ready.size();) {
        std::size_t const before = sent;
        route.note_datagram(node.now());
        node.transport().send(node, to, [&](wire::packet_writer& packet) {
            write_completed_ids(route, packet);
            while (sent < route.ready.size() &&
                   write_request(route, pending_.at(route.ready[sent]), node.now(), packet))
                ++sent;
        });
        if (sent == before) break; // too large for an unproven address; left to the retransmission timer
    }
    for (std::uint16_t const index : route.ready) pending_.at(index).ready = false;
    route.ready.clear();
}

/// Backpressure: requests wait in `route.queued`, where they can still expire, until the connection's window has space.
PEERKIT_DECL void request_client::send_frames(context node, request_route& route, stream_state& conn) {
    for (std::uint16_t const index : route.ready) {
        pending_request& req = pending_.at(index);
        req.ready = false;
        req.stream = conn.id;
        if (!std::exchange(req.queued, true)) route.queued.push_back(index);
    }
    route.ready.clear();
    auto const scheduled = conn.flow.choose(route.queued, route.ready, node.now(), [&](std::uint16_t index) {
        pending_request const& req = pending_.at(index);
        return stream_flow::item{req.payload.size(), req.deadline, lane_of(req)};
    });
    for (std::size_t sent = 0; sent < route.ready.size();) {
        std::size_t const before = sent;
        node.transport().send_frame(node, conn, [&](wire::packet_writer& packet) {
            // No request is handled until its whole frame has arrived, which takes seconds on a slow link.
            std::size_t const max_batch = std::min(std::size_t{16} << 10U, conn.flow.frame_size());
            write_completed_ids(route, packet);
            while (sent < route.ready.size() && packet.size() < max_batch &&
                   write_request(route, pending_.at(route.ready[sent]), node.now(), packet))
                ++sent;
        });
        if (sent == before) break;
    }
    for (std::optional<std::uint16_t> const index : scheduled) {
        if (!index) continue;
        if (route.ready.empty())
            node.transport().send_frame(node, conn,
                                        [&](wire::packet_writer& packet) { write_completed_ids(route, packet); });
        pending_request& req = pending_.at(*index);
        conn.flow.scheduler().push(lane_of(req), req.number, req.payload.size(), [&](wire::packet_writer& packet) {
            (void)write_request(route, req, node.now(), packet);
        });
        route.ready.push_back(*index);
    }
    for (std::uint16_t const index : route.ready) {
        pending_.at(index).queued = false;
        pending_.at(index).stream = conn.id;
    }
    route.ready.clear();
    if (conn.flow.paced()) node.transport().send_scheduled(node, conn);
}

/// Writes and counts one transmission. Returns false if it does not fit.
PEERKIT_DECL bool request_client::write_request(request_route const& route, pending_request& req, time_point now,
                                                wire::packet_writer& packet) {
    auto const remaining_ms = (req.is_bulk ? req.timeout : req.deadline - now) / std::chrono::milliseconds{1};
    wire::request_view view;
    view.life = req.life;
    view.id = req.number;
    view.flags = wire::request_view::numbered;
    if (req.confirm_only) view.flags |= wire::request_view::confirm_only;
    if (req.is_bulk) view.flags |= wire::request_view::bulk;
    view.patience = static_cast<std::uint32_t>(std::clamp<std::int64_t>(remaining_ms, 1, limits::patience));
    view.topic = req.topic.view();
    view.payload = req.payload;
    if (!view.write(packet)) return false;
    req.datagram = route.datagrams;
    ++req.copies;
    return true;
}

/// Tells the server which requests have completed, so that it can discard their responses and advance its window.
PEERKIT_DECL void request_client::write_completed_ids(request_route& route, wire::packet_writer& packet) {
    std::array<std::byte, wire::arrived_view::most_bytes> bitmap;
    std::size_t const size = request_table::ended(route, bitmap);
    std::array<std::byte, 8 * wire::arrived_view::most_late> late;
    std::size_t const count = std::min(route.late.size(), wire::arrived_view::most_late);
    for (std::size_t i = 0; i < count; ++i) store_big(late.data() + 8 * i, route.late[route.late.size() - 1 - i]);
    route.late.resize(route.late.size() - count);
    (void)wire::arrived_view{route.places.low(), byte_view{bitmap}.first(size), byte_view{late}.first(8 * count)}.write(
        packet);
}

// ---- Completion -----------------------------------------------------------------------------------------------------

PEERKIT_DECL void request_client::on_response(context node, byte_view body, origin const& from) {
    auto const response = wire::response_view::parse(body);
    if (!response) return node.refuse_malformed();
    on_outcome(node, from.sender, *response, from.over_stream);
}

PEERKIT_DECL void request_client::on_outcome(context node, short_id from, wire::response_view const& response,
                                             bool over_tcp) {
    request_route* const route = pending_.route(from);
    pending_request* const req = route == nullptr ? nullptr : pending_.find(*route, response.id);
    if (req == nullptr && route != nullptr && !over_tcp) route->on_duplicate_response(response.id);
    if (req == nullptr) return node.refuse(gossip_error::unexpected_ack);
    bool const sent_over_udp = req->stream == stream_id{};
    if (sent_over_udp) route->closed_until = {};
    route->failed_dials = 0;
    if (over_tcp) route->reset_backoff();
    if (req->is_bulk && response.payload.size() > limits::datagram_payload) route->last_bulk_received = node.now();
    ++route->responses;
    bool const is_final =
        response.status == (req->confirm_only ? wire::response_status::confirmed : wire::response_status::answered);
    bool const fits_datagram = std::max(req->payload.size(), response.payload.size()) <= limits::datagram_payload;
    if (!over_tcp && fits_datagram && from != node.self().key()) route->on_response(*req, is_final, node.now());
    // TCP succeeded where several datagrams did not, so UDP may be blocked.
    if (over_tcp && fits_datagram && !req->running && req->copies > pending_request::datagrams)
        node.tcp_fallback().on_datagrams_failed(from);
    auto const failed = [&](gossip_error why) {
        node.refuse(why);
        fail_request(node, *req, why);
    };
    switch (response.status) {
    case wire::response_status::answered:
        complete(node, *req, req->confirm_only ? delivery_kind::confirmed : delivery_kind::response, std::nullopt,
                 response.payload);
        break;
    case wire::response_status::confirmed:
        if (req->confirm_only) {
            complete(node, *req, delivery_kind::confirmed, std::nullopt, {});
            break;
        }
        [[fallthrough]];
    case wire::response_status::busy:
        // A receipt: the handler is still running.
        req->tries = 1;
        req->repeated = true;
        pending_.running(*route, *req);
        break;
    case wire::response_status::refused: failed(gossip_error::request_refused); break;
    case wire::response_status::failed: failed(gossip_error::request_failed); break;
    case wire::response_status::not_kept: failed(gossip_error::request_answer_lost); break;
    case wire::response_status::overloaded:
        // `request_busy` promises that the handler never ran, so the server must have rejected every copy.
        if (++req->refusals > pending_request::most_refusals && req->surely_unhandled()) {
            failed(gossip_error::request_busy);
            break;
        }
        pending_.take_off_stream(*route, *req); // so that it is retransmitted, even over TCP
        req->tries = 1;
        if (req->refusals > pending_request::most_refusals) break;
        req->next = node.now() + req->refusals * pending_request::pause; // linear backoff
        pending_.sooner(*req);
        break;
    case wire::response_status::by_stream: // the response is too large for a datagram
        if (req->by_stream) break;
        req->by_stream = true;
        make_ready(node, *route, *req);
        break;
    }
    if (sent_over_udp) fast_retransmit(node, *route);
}

/// Delivers a request's single outcome to the application and erases the request.
PEERKIT_DECL void request_client::complete(context node, pending_request& req, delivery_kind outcome_kind,
                                           std::optional<error> why, byte_view payload) {
    if (req.unconfirmed) { // a deferred best-effort message has no caller to notify
        node.refuse(gossip_error::not_reachable);
        return pending_.erase(req);
    }
    delivery outcome{outcome_kind, req.to, req.topic, req.id};
    outcome.why = why;
    for (gossip_error const counted : {gossip_error::request_timed_out, gossip_error::no_path}) {
        if (why && *why == counted) node.refuse(counted);
    }
    node.out().deliver(outcome, payload);
    erase(node, req);
}

PEERKIT_DECL void request_client::fail_request(context node, pending_request& req, gossip_error why) {
    complete(node, req, delivery_kind::failed, error{why, 0, "request"}, {});
}

/// Also abandons the dial that the request was waiting for.
PEERKIT_DECL void request_client::erase(context node, pending_request& req) {
    stream_id const stream = req.stream;
    pending_.erase(req);
    stream_state const* const conn = node.connections().find(stream);
    if (conn != nullptr && !conn->session.proven()) node.connections().drop(node, stream, std::nullopt, true);
}

PEERKIT_DECL void request_client::forget(context node, short_id key, gossip_error why) {
    if (pending_.route(key) == nullptr) return;
    pending_.for_each_to(key, [&](pending_request& req) { fail_request(node, req, why); });
    pending_.drop_route(key);
}

PEERKIT_DECL void request_client::fail_all(context node, gossip_error why) {
    pending_.for_each([&](pending_request& req) { fail_request(node, req, why); });
}

PEERKIT_DECL void request_client::on_member_gone(context node, short_id key) {
    if (request_route* const route = pending_.route(key)) route->reset_backoff();
    // A leaving member still responds for a moment, and its refusal tells the caller that a retry is safe.
    slot const at = node.table().find(key);
    bool const may_respond =
        at != no_slot && node.table()[at].state == member_state::left && !node.table()[at].revoked();
    pending_.for_each_to(key, [&](pending_request& req) {
        if (may_respond && req.over) return;
        bool const has_last_try = may_respond && !req.unconfirmed;
        if (has_last_try && req.stream == stream_id{}) make_ready(node, *pending_.route(key), req);
        req.over = gossip_error::not_reachable;
        req.next = has_last_try ? node.now() + node.ping_timeout(at) : node.now();
        pending_.sooner(req);
    });
}

PEERKIT_DECL void request_client::on_unreachable(context node, short_id key) {
    request_route* const route = pending_.route(key);
    if (route == nullptr) return;
    // Send no datagrams for a while. A firewall may reject only UDP, so try TCP before giving up.
    route->closed_until = node.now() + std::chrono::seconds{10};
    slot const at = node.table().find(key);
    bool const tcp_failed_too = at == no_slot || route->failed_dials >= node.paths().dial_addresses(node, at).size;
    if (tcp_failed_too || !node.tunables().stream_fallback) return on_member_gone(node, key);
    pending_.for_each_to(key, [&](pending_request& req) {
        if (req.unconfirmed || req.stream != stream_id{}) return;
        req.by_stream = true;
        make_ready(node, *route, req);
    });
}

// ---- TCP connections ------------------------------------------------------------------------------------------------

/// Starts or joins a dial, rotating through the member's addresses, and asks the member to dial back in case that
/// fails. Returns zero if there is no dial.
PEERKIT_DECL stream_id request_client::dial(context node, request_route& route, slot to) {
    node.dial_backs().request_connection(node, to);
    for (stream_state const& conn : node.connections().all()) {
        if (conn.use == purpose::request && conn.partner == route.key && !conn.session.proven() && conn.works())
            return conn.id;
    }
    auto const addresses = node.paths().dial_addresses(node, to);
    if (addresses.size == 0 || (node.paths().has_relay(node, to) && is_relayed(node.paths().current_path(node, to))))
        return stream_id{};
    if (node.now() < route.backoff_until || !node.connections().make_room(node)) return stream_id{};
    auto const dialled = node.connections().dial(node, addresses.where[route.dials++ % addresses.size],
                                                 purpose::request, exchange_reason::periodic);
    if (!dialled) return stream_id{};
    node.connections().find(*dialled)->partner = route.key;
    return *dialled;
}

PEERKIT_DECL bool request_client::on_stream_opened(context node, stream_state& conn) {
    request_route* const route = pending_.route(conn.partner);
    slot const to = node.table().find(conn.partner);
    if (route == nullptr || to == no_slot) return false;
    route->failed_dials = 0;
    // `send_frames` takes everything in `route->ready`, so set aside the requests that did not wait for this dial.
    std::vector<std::uint16_t> const set_aside = std::exchange(route->ready, {});
    for (std::uint16_t const index : set_aside) pending_.at(index).ready = false;
    pending_.for_each_to(conn.partner, [&](pending_request& req) {
        if (req.stream == conn.id) pending_.make_ready(*route, req);
    });
    if (!route->ready.empty()) send_frames(node, *route, conn);
    for (std::uint16_t const index : set_aside) {
        if (pending_.at(index).stream != conn.id) make_ready(node, *route, pending_.at(index));
    }
    return true;
}

PEERKIT_DECL void request_client::on_connection(context node, short_id key) {
    request_route* const route = pending_.route(key);
    if (route == nullptr) return;
    route->failed_dials = 0;
    pending_.for_each_to(key, [&](pending_request& req) {
        stream_state const* const current = node.connections().find(req.stream);
        // A small request that was retransmitted may have a large response, lost with an earlier connection.
        if (!(req.by_stream || req.repeated) || req.unconfirmed || (current != nullptr && current->is_shared())) return;
        pending_.take_off_stream(*route, req);
        make_ready(node, *route, req);
    });
}

PEERKIT_DECL void request_client::on_stream_lost(context node, stream_state const& conn, bool failed) {
    request_route* const route = pending_.route(conn.partner);
    slot const to = node.table().find(conn.partner);
    if (route == nullptr || to == no_slot) return;
    bool const was_open = conn.session.proven(), udp_refused = node.now() < route->closed_until;
    // Even an established connection may be closed at once, as by a member that has banned this node.
    if (failed) route->on_connection_failed(node.now(), node.paths().dial_addresses(node, to).size);
    if (!was_open && failed) {
        route->dial_again = node.now() + node.tunables().stream_timeout;
        if (route->failed_dials < 255) ++route->failed_dials;
        if (udp_refused && route->failed_dials >= node.paths().dial_addresses(node, to).size)
            return on_member_gone(node, conn.partner);
        // If the process has exited, this draws an ICMP error, and the requests fail early (`on_unreachable`).
        node.transport().send(node, to, [&](wire::packet_writer& packet) {
            node.transport().write_challenge(node, to, node.paths().current_path(node, to), packet);
        });
    }
    pending_.for_each_to(conn.partner, [&](pending_request& req) {
        if (req.stream != conn.id) return;
        pending_.take_off_stream(*route, req);
        req.by_stream = true;
        // After a failed dial, leave the next one to the retransmission timer, unless waiting cannot help.
        if (was_open || udp_refused || conn.is_outdated()) make_ready(node, *route, req);
    });
}

PEERKIT_DECL void request_client::on_stream_stalled(context node, stream_state const& conn) {
    request_route* const route = pending_.route(conn.partner);
    if (route == nullptr) return;
    pending_.for_each_to(conn.partner, [&](pending_request& req) {
        if (req.running && req.stream == stream_id{}) req.stream = conn.id;
    });
    on_stream_lost(node, conn, true);
}

PEERKIT_DECL void request_client::on_redial(stream_id failed, stream_id next) noexcept {
    if (failed == stream_id{}) return;
    pending_.for_each([&](pending_request& req) {
        if (req.stream == failed) req.stream = next;
    });
}

PEERKIT_DECL bool request_client::uses(stream_id stream) noexcept {
    bool found = false;
    pending_.for_each([&](pending_request const& req) { found = found || req.stream == stream; });
    return found;
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
