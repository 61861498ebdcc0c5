// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Deduplicates incoming requests, delivers them, and sends the responses.
#ifndef PEERKIT_GOSSIP_MESSAGING_REQUEST_SERVER_IPP
#define PEERKIT_GOSSIP_MESSAGING_REQUEST_SERVER_IPP

#include <peerkit/gossip/detail/engine_context.hpp>
#include <peerkit/gossip/messaging/request_server.hpp>
#include <peerkit/wire/detail/flush_message.hpp>

#include <algorithm>
#include <chrono>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

// ---- Receiving ------------------------------------------------------------------------------------------------------

/// Returns the sender's slot, or `no_slot` if its message must be dropped. `session` is the incarnation of this node
/// that the sender addressed.
PEERKIT_DECL membership::slot request_server::check_sender(context node, std::uint64_t session, origin const& from,
                                                           reply& answer, bool even_if_leaving) noexcept {
    slot const at = node.sender_slot(from);
    if (at == no_slot) {
        answer.want(from.sender, 0);
        node.refuse(gossip_error::unknown_subject);
    } else if (node.table()[at].revoked()) { // by an earlier message in this packet
        node.refuse(gossip_error::not_admitted);
        return no_slot;
    } else if (session < node.self().first_incarnation()) {
        answer.announce(node.self().own_slot()); // tell the sender about the restart
        node.refuse(gossip_error::stale);
        return no_slot;
    } else if (!node.self().active() && !even_if_leaving) {
        node.refuse(gossip_error::not_running);
        return no_slot;
    }
    return at;
}

/// Returns the state of the sender's session, or null if a later one is known.
PEERKIT_DECL request_source* request_server::client_of(context node, origin const& from, stream_id stream) {
    slot const at = node.sender_slot(from);
    if (at == no_slot) return nullptr;
    stream_state const* const conn = node.connections().find(stream);
    return served_.source(from.sender, conn != nullptr ? conn->partner_session : node.table()[at].window.session);
}

PEERKIT_DECL void request_server::on_message(context node, byte_view body, origin const& from, reply& answer) {
    auto const message = wire::user_message_view::parse(body);
    if (!message) return node.refuse_malformed();
    slot const at = check_sender(node, message->life, from, answer);
    if (at == no_slot) return;
    ++node.counters().messages_delivered;
    auto const topic = bounded_text<limits::topic>::cut(message->topic);
    node.out().deliver({delivery_kind::message, node.table()[at].record().id(), topic, {}, {}}, message->payload);
}

PEERKIT_DECL void request_server::on_request(context node, byte_view body, origin const& from, stream_id stream,
                                             reply& answer) {
    auto const request = wire::request_view::parse(body);
    if (!request) return node.refuse_malformed();
    // Random ids would defeat the window that deduplicates requests.
    if ((request->flags & wire::request_view::numbered) == 0) return node.refuse(gossip_error::release_too_old);
    slot const at = check_sender(node, request->life, from, answer, !is_internal(request->topic));
    if (at == no_slot) return;
    // Gossip may not reach this client before the node stops, and its requests would then go unanswered.
    if (node.self().leaving()) answer.announce(node.self().own_slot());
    // Anti-amplification: reserve the response now, because it may be sent later.
    constexpr std::size_t max_response = transport::max_unproven_response;
    bool const is_unproven = stream == stream_id{} && !node.paths().is_path_proven(node, at);
    if (is_unproven && !node.transport().may_respond(node, at, node.paths().current_path(node, at),
                                                     transport::overhead + max_response))
        return;
    request_source* const client = client_of(node, from, stream);
    if (client == nullptr) return node.refuse(gossip_error::stale);
    stream_state* const conn = node.connections().find(stream);
    if (conn != nullptr) node.connections().share(*conn);
    auto const respond = [&](wire::response_status status) {
        send_status(node, from.sender, stream, request->id, status);
    };
    node.self().depend_on_key(from.key_id);
    // At most once: an id that is in progress, or finished and discarded, never reaches the handler again.
    if (served_request* const original = served_.find(*client, request->id)) {
        original->key_id = from.key_id;
        ++node.counters().requests_repeated;
        return on_duplicate(node, *client, *original, stream);
    }
    if (served_.is_over(*client, request->id)) {
        ++node.counters().requests_repeated;
        return respond(wire::response_status::not_kept);
    }
    duration const timeout = std::chrono::milliseconds{request->patience};
    if (node.now() < backlog_until_ && timeout < pause_) [[unlikely]] {
        // It may have expired during a pause. If not, the client retransmits, though over TCP only if rejected.
        if (conn != nullptr) respond(wire::response_status::overloaded);
        return;
    }
    served_request* const served =
        served_.add(*client, request->id, node.now() + timeout + served_requests::grace, node.now());
    if (served == nullptr) { // backpressure
        node.refuse(gossip_error::too_many_requests);
        return respond(wire::response_status::overloaded);
    }
    served->stream = stream;
    served->key_id = from.key_id;
    served->is_bulk = (request->flags & wire::request_view::bulk) != 0;
    if (request->topic == wire::flush_topic) [[unlikely]]
        serve_flush(node, request->payload, *served, from, answer);
    else if ((is_draining() || node.self().leaving()) && !is_internal(request->topic)) [[unlikely]]
        (void)finish(node, served->handle, wire::response_status::refused, {});
    else
        deliver(node, *client, node.table()[at].record().id(), *request, *served);
}

PEERKIT_DECL bool request_server::on_local_request(context node, wire::request_view const& request) {
    request_source* const client = served_.source(node.self().key(), node.self().session());
    if (client == nullptr) return false;
    // Local requests are never retransmitted, so the window can advance past all earlier ids.
    served_.arrived(*client, {request.id, {}});
    time_point const until = node.now() + std::chrono::milliseconds{request.patience} + served_requests::grace;
    served_request* const served = served_.add(*client, request.id, until, node.now());
    if (served == nullptr) return false;
    deliver(node, *client, node.self().id(), request, *served);
    return true;
}

/// Passes a new request to the application through the outbox, which leads to `message_handlers::dispatch`.
PEERKIT_DECL void request_server::deliver(context node, request_source& client, node_id const& from,
                                          wire::request_view const& request, served_request& served) {
    ++node.counters().messages_delivered;
    served.owed = !is_draining() && !is_internal(request.topic);
    served.confirms = (request.flags & wire::request_view::confirm_only) != 0;
    delivery incoming{served.confirms ? delivery_kind::message : delivery_kind::request, from,
                      bounded_text<limits::topic>::cut(request.topic), served.confirms ? request_id{} : served.handle};
    if (served.confirms) incoming.confirms = served.handle;
    node.out().deliver(incoming, request.payload);
    if (!served.confirms) return;
    // A reliable message is confirmed at the next tick, unless the application declines or defers it first.
    served_.make_ready(client, served);
    schedule_send(node, client.key);
}

/// Answers a retransmission with a receipt or the cached response.
PEERKIT_DECL void request_server::on_duplicate(context node, request_source& client, served_request& served,
                                               stream_id stream) {
    stream_state const* const conn = node.connections().find(stream);
    stream_id const previous = std::exchange(served.stream, conn != nullptr ? stream : served.stream);
    if (served.waiting) {
        if (!served.ready) send_receipt(node, served, stream);
        return;
    }
    if (served.size > limits::datagram_payload) {
        // TCP will deliver a response that was already written, unless it stalled or the client switched connections.
        stream_state const* const used = previous == served.stream ? node.connections().find(previous) : nullptr;
        if (!served.queued && used != nullptr && used->works()) return send_receipt(node, served, stream);
        if (conn == nullptr && !served.answer.empty() && node.connections().shared_with(client.key) == nullptr)
            return send_status(node, client.key, stream, served.id, wire::response_status::by_stream);
        if (served.queued) {
            schedule_send(node, client.key);
            return send_receipt(node, served, stream);
        }
    } else if (conn == nullptr) {
        served.stream = stream_id{}; // the response did not get through over TCP, so use UDP
    }
    // Sending other ready entries early could confirm a reliable message that the application may still decline.
    bool const is_alone = client.ready.empty();
    served_.make_ready(client, served);
    if (is_alone) send_ready(node, client);
}

PEERKIT_DECL void request_server::on_arrived(context node, byte_view body, origin const& from, stream_id stream) {
    auto const completed = wire::arrived_view::parse(body);
    request_source* const client = completed ? client_of(node, from, stream) : nullptr;
    if (client == nullptr) return;
    served_.arrived(*client, *completed);
    // A request over TCP is not retransmitted, so it has drawn no receipt. Send one before it blocks the window.
    if (client->places.end() - client->places.low() < wire::arrived_view::window / 2) return;
    served_request* const oldest = served_.find(*client, client->places.low());
    if (oldest == nullptr || oldest->ready || (!oldest->waiting && oldest->size <= limits::datagram_payload)) return;
    if (stream != stream_id{} || node.paths().is_path_proven(node, node.sender_slot(from)))
        send_receipt(node, *oldest, stream);
}

/// Serves a member's `node::flush`: stores the entries that it encloses, and reports how much of its data is here.
PEERKIT_DECL void request_server::serve_flush(context node, byte_view payload, served_request& served,
                                              origin const& from, reply& answer) {
    schedule_send(node, from.sender);
    auto const question = wire::flush_question::parse(payload);
    if (!question) return served_.answered(served, wire::response_status::refused, {});
    wire::flush_answer progress;
    for (byte_view const entry : question->entries) {
        if (!node.entries().accept_from_owner(node, entry, from, answer)) break;
        ++progress.entries;
    }
    for (auto const& [sequence, age] : question->broadcasts) {
        time_point const sent = node.now() - std::chrono::milliseconds{age};
        if (node.broadcasts().lacks(from.sender, question->session, sequence, sent)) break;
        ++progress.broadcasts;
    }
    std::uint64_t sum = 0;
    node.entries().store().for_each_with_erased(node.sender_slot(from), [&](wire::entry_view const& entry, bool) {
        if (entry.version() >= question->lowest_version) sum += entry.signature_word();
    });
    progress.same_sum = sum == question->sum;
    served_.answered(served, wire::response_status::answered, progress.encode(question->session));
}

// ---- Responding -----------------------------------------------------------------------------------------------------

/// Sends a response without a payload.
PEERKIT_DECL void request_server::send_status(context node, short_id to, stream_id stream, std::uint64_t id,
                                              wire::response_status status) {
    auto const write = [&](wire::packet_writer& packet) { (void)wire::response_view{id, status, {}}.write(packet); };
    if (stream_state* const conn = node.connections().find(stream))
        node.transport().send_frame(node, *conn, write);
    else
        node.transport().send(node, node.table().find(to), write, transport::max_unproven_response);
}

/// Acknowledges a request whose result is pending. A reliable message gets `busy`, because `confirmed` would end it.
PEERKIT_DECL void request_server::send_receipt(context node, served_request& served, stream_id stream) {
    served.told = true;
    send_status(node, served.from, stream, served.id,
                served.confirms ? wire::response_status::busy : wire::response_status::confirmed);
}

PEERKIT_DECL result<void> request_server::finish(context node, request_id handle, wire::response_status status,
                                                 byte_view payload) {
    if (!node.self().running()) return fail(gossip_error::not_running, 0, "answer");
    served_request* const served = served_.find(handle);
    if (served == nullptr || served->until <= node.now()) return fail(gossip_error::no_such_request, 0, "request");
    request_source& client = *served_.source(served->from);
    if (served->confirms && status == wire::response_status::answered) {
        status = wire::response_status::confirmed;
        payload = {};
    }
    if (served->from == node.self().key()) {
        std::uint64_t const id = served->id;
        served_.let_go(client, *served);
        node.request_client().on_outcome(node, node.self().key(), {id, status, payload});
        return {};
    }
    bool const send_now = client.ready.empty() && client.held <= max_unbatched;
    served_.answered(*served, status, payload);
    if (send_now)
        send_ready(node, client);
    else
        schedule_send(node, client.key);
    return {};
}

PEERKIT_DECL result<void> request_server::defer_confirmation(request_id handle) {
    served_request* const served = served_.find(handle);
    if (served == nullptr || !served->confirms) return fail(gossip_error::no_such_request, 0, "message");
    served_.withhold(*served);
    return {};
}

PEERKIT_DECL time_point request_server::deadline_of(request_id handle) const noexcept {
    served_request const* const served = served_.find(handle);
    return served == nullptr ? never : served->until - served_requests::grace;
}

PEERKIT_DECL void request_server::on_writable(context node, short_id key) {
    request_source const* const to = served_.source(key);
    if (to != nullptr && !to->queued.empty()) schedule_send(node, key);
}

PEERKIT_DECL void request_server::schedule_send(context node, short_id key) {
    if (ready_.empty()) ready_since_ = node.now();
    if (ready_.empty() || ready_.back() != key) ready_.push_back(key);
}

PEERKIT_DECL void request_server::tick(context node) {
    for (std::size_t i = 0; i < ready_.size(); ++i) {
        request_source* const client = served_.source(ready_[i]);
        if (client == nullptr) continue;
        if (ready_[i] != node.self().key()) {
            send_ready(node, *client);
            continue;
        }
        while (!client->ready.empty()) { // reliable messages to this node itself that were not declined
            served_request& served = served_.at(client->ready.front());
            std::uint64_t const id = served.id;
            served_.let_go(*client, served);
            node.request_client().on_outcome(node, node.self().key(), {id, wire::response_status::confirmed, {}});
        }
    }
    ready_.clear();
    if (served_.next_expiry() <= node.now()) served_.let_go_expired(node.now());
    if (next_drain_ <= node.now()) tick_drain(node);
}

/// Moves large responses from `ready` to `queued`, drops the expired ones, and moves back as many as the connection's
/// window allows, or passes them to its scheduler. Returns that connection, or zero.
PEERKIT_DECL stream_id request_server::apply_backpressure(context node, request_source& client) {
    auto const is_large = [&](std::uint16_t index) {
        return served_.at(index).answer.size() > limits::datagram_payload;
    };
    auto const first_large = std::find_if(client.ready.begin(), client.ready.end(), is_large);
    if (client.queued.empty() && first_large == client.ready.end()) return stream_id{};
    stream_state* conn = node.connections().shared_with(client.key);
    if (conn == nullptr)
        conn = node.connections().find(served_.at(client.queued.empty() ? *first_large : client.queued.back()).stream);
    if (conn == nullptr || !conn->flow.paced()) return stream_id{};

    std::erase_if(client.ready, [&](std::uint16_t index) {
        if (!is_large(index)) return false;
        served_.at(index).ready = false;
        served_.set_queued(client, served_.at(index), true);
        client.queued.push_back(index);
        return true;
    });
    auto const deadline = [&](std::uint16_t index) { return served_.at(index).until - served_requests::grace; };
    for (std::size_t i = client.queued.size(); i-- > 0;) {
        served_request& waiting = served_.at(client.queued[i]);
        // Only a connection that stops making progress lets a bulk response expire.
        if (waiting.is_bulk) waiting.until = node.now() + std::chrono::milliseconds{limits::patience};
        if (deadline(client.queued[i]) <= node.now()) served_.let_go(client, waiting);
    }

    std::size_t const small_count = client.ready.size();
    auto const scheduled = conn->flow.choose(client.queued, client.ready, node.now(), [&](std::uint16_t index) {
        return stream_flow::item{served_.at(index).answer.size(), deadline(index), lane_of(served_.at(index))};
    });
    for (std::size_t i = small_count; i < client.ready.size(); ++i) {
        served_request& chosen = served_.at(client.ready[i]);
        served_.set_queued(client, chosen, false);
        chosen.ready = true;
        chosen.stream = conn->id;
    }
    for (std::optional<std::uint16_t> const index : scheduled) {
        if (!index) continue;
        served_request& chosen = served_.at(*index);
        served_.set_queued(client, chosen, false);
        chosen.sent_at = node.now();
        chosen.stream_end = 0;
        conn->flow.scheduler().push(lane_of(chosen), chosen.id, chosen.answer.size(), [&](wire::packet_writer& packet) {
            (void)write_response(client, chosen, conn->id, packet);
        });
    }
    return conn->id;
}

/// Sends a client's ready responses. Consecutive ones for the same transport share a packet.
PEERKIT_DECL void request_server::send_ready(context node, request_source& client) {
    slot const at = node.table().find(client.key);
    stream_id const paced = apply_backpressure(node, client);
    for (std::size_t i = 0; i < client.ready.size() && at != no_slot;) {
        stream_id const stream = response_connection(node, client, served_.at(client.ready[i]));
        std::size_t const before = i;
        stream_state* const conn = stream == stream_id{} ? nullptr : node.connections().find(stream);
        std::size_t const max_batch = conn != nullptr ? conn->flow.frame_size() : limits::stream_frame;
        auto const write = [&](wire::packet_writer& packet) {
            for (; i < client.ready.size() && packet.size() < max_batch; ++i) {
                served_request& served = served_.at(client.ready[i]);
                if (response_connection(node, client, served) != stream ||
                    !write_response(client, served, stream, packet))
                    return;
            }
        };
        if (conn != nullptr)
            node.transport().send_frame(node, *conn, write);
        else
            node.transport().send(node, at, write, transport::max_unproven_response);
        if (i == before) ++i; // too large for an unproven address; the client will ask again
    }
    for (std::uint16_t const index : client.ready) {
        served_request& served = served_.at(index);
        if (served.waiting) served_.answered(served, wire::response_status::confirmed, {}); // a reliable message
        served.ready = false;
        served.sent_at = node.now();
        served.stream_end = 0;
        bool const is_large = served.answer.size() > limits::datagram_payload;
        if (is_large) served_.set_unsent(client, served, served.queued || !served.sent);
    }
    client.ready.clear();
    if (stream_state* const conn = paced == stream_id{} ? nullptr : node.connections().find(paced))
        node.transport().send_scheduled(node, *conn);
    served_.trim(client);
}

/// The connection for a response, or zero for UDP. A small response bypasses a backlog of large ones, which only builds
/// up on a connection without flow control.
PEERKIT_DECL stream_id request_server::response_connection(context node, request_source const& client,
                                                           served_request const& served) noexcept {
    bool const is_large = served.answer.size() > limits::datagram_payload;
    stream_state const* conn = served.stream == stream_id{} ? nullptr : node.connections().find(served.stream);
    if (conn == nullptr && is_large) conn = node.connections().shared_with(client.key);
    if (conn == nullptr) return stream_id{};
    return !is_large && !conn->flow.paced() && client.unread > max_unread_ahead ? stream_id{} : conn->id;
}

/// Returns false if it does not fit. Over UDP, a large response is replaced by the advice to ask again over TCP.
PEERKIT_DECL bool request_server::write_response(request_source& client, served_request& served, stream_id stream,
                                                 wire::packet_writer& packet) {
    wire::response_view response{served.id, served.waiting ? wire::response_status::confirmed : served.status,
                                 served.answer};
    if (stream == stream_id{} && served.answer.size() > limits::datagram_payload)
        response = {served.id, wire::response_status::by_stream, {}};
    if (!response.write(packet)) return false;
    served.stream = stream;
    served.sent = response.status != wire::response_status::by_stream;
    if (stream != stream_id{} && served.size == 0) {
        served.size = served.answer.size();
        client.unread += served.size;
    }
    return true;
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
