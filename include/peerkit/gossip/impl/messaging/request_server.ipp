// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/detail/messaging/request_server.hpp.
#ifndef PEERKIT_GOSSIP_IMPL_MESSAGING_REQUEST_SERVER_IPP
#define PEERKIT_GOSSIP_IMPL_MESSAGING_REQUEST_SERVER_IPP

#include <peerkit/gossip/detail/engine_context.hpp>
#include <peerkit/gossip/detail/messaging/request_server.hpp>
#include <peerkit/wire/detail/flush_message.hpp>

#include <chrono>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// The row of a member that sent something to this run of the node; none if the member is not known, or meant an
/// earlier run.
PEERKIT_DECL membership::slot request_server::sender(context node, std::uint64_t session, origin const& from,
                                                     reply& answer) noexcept {
    slot const at = node.sender_slot(from);
    if (at == no_slot) {
        answer.want(from.sender, 0);
        node.refuse(gossip_error::unknown_subject);
    } else if (node.table()[at].revoked()) { // by an earlier message of this packet
        node.refuse(gossip_error::not_admitted);
        return no_slot;
    } else if (session < node.self().session()) {
        answer.announce(node.self().own_slot());
        node.refuse(gossip_error::stale);
        return no_slot;
    } else if (!node.self().active()) {
        node.refuse(gossip_error::not_running);
        return no_slot;
    }
    return at;
}

/// The requests of the run of a member that has sent something; null if a later run is known.
PEERKIT_DECL request_source* request_server::source(context node, origin const& from, stream_id stream, bool numbered) {
    slot const at = node.sender_slot(from);
    if (at == no_slot) return nullptr;
    stream_state const* const s = node.connections().find(stream);
    return served_.source(from.sender, s != nullptr ? s->partner_session : node.table()[at].window.session, numbered);
}

PEERKIT_DECL void request_server::on_message(context node, byte_view body, origin const& from, reply& answer) {
    auto const what = wire::user_message_view::parse(body);
    if (!what) return node.refuse_malformed();
    slot const at = sender(node, what->life, from, answer);
    if (at == no_slot) return;
    ++node.counters().messages_delivered;
    node.out().deliver(
        {delivery_kind::message, node.table()[at].record().id(), bounded_text<limits::topic>::cut(what->topic), {}, {}},
        what->payload);
}

PEERKIT_DECL void request_server::on_arrived(context node, byte_view body, origin const& from, stream_id stream) {
    auto const told = wire::arrived_view::parse(body);
    request_source* const by = told ? source(node, from, stream, true) : nullptr;
    if (by == nullptr) return;
    served_.arrived(*by, *told);
    // The sender does not repeat a request that went over a stream, so it has no receipt for it. Its window is about to
    // fill up behind that one.
    if (by->places.end() - by->places.low() < wire::arrived_view::window / 2) return;
    served_request* const first = served_.find(*by, by->places.low());
    if (first == nullptr || first->ready || (!first->waiting && first->size <= limits::datagram_payload)) return;
    if (stream != stream_id{} || node.paths().is_path_proven(node, node.sender_slot(from)))
        send_receipt(node, *first, stream);
}

/// Sends a response without an answer. True if the stream is not needed any more.
PEERKIT_DECL bool request_server::send_status(context node, short_id to, stream_id stream, std::uint64_t id,
                                              wire::response_status status) {
    auto const write = [&](wire::packet_writer& packet) { (void)wire::response_view{id, status, {}}.write(packet); };
    stream_state* const over = node.connections().find(stream);
    if (over == nullptr) {
        node.transport().send(node, node.table().find(to), write, transport::max_unproven_response);
        return false;
    }
    node.transport().send_frame(node, *over, write);
    return !over->lasting;
}

/// Says that this node has a request whose result is still to come. For a reliable message "confirmed" would be final.
PEERKIT_DECL bool request_server::send_receipt(context node, served_request& of, stream_id stream) {
    of.told = true;
    return send_status(node, of.from, stream, of.id,
                       of.confirms ? wire::response_status::busy : wire::response_status::confirmed);
}

/// A request that this node has came again. True if the stream is not needed any more.
PEERKIT_DECL bool request_server::on_repetition(context node, request_source& by, served_request& known,
                                                stream_id stream) {
    stream_state const* const over = node.connections().find(stream);
    stream_id const before = std::exchange(known.stream, over != nullptr ? stream : known.stream);
    if (known.waiting) {
        // Members of release 0.1b take any response on a stream, or to a reliable message, for the last one.
        bool const ends_it = (over != nullptr && !over->lasting) || (known.confirms && !by.numbered());
        return !known.ready && !ends_it && send_receipt(node, known, stream);
    }
    if (known.size > limits::datagram_payload) {
        // An answer on a stream arrives, unless that has stalled or the sender has turned to another one.
        stream_state const* const carrier = before == known.stream ? node.connections().find(before) : nullptr;
        if (!known.queued && carrier != nullptr && carrier->works()) return send_receipt(node, known, stream);
        if (over == nullptr && !known.answer.empty() && node.connections().shared_with(by.key) == nullptr)
            return send_status(node, by.key, stream, known.id, wire::response_status::by_stream);
        if (known.queued) {
            note_ready(node, by.key);
            return send_receipt(node, known, stream);
        }
    } else if (over == nullptr) {
        known.stream = stream_id{}; // the answer has not come over that one
    }
    // A reliable message that the application may still refuse can be among the answers that wait for the next tick.
    bool const alone = by.ready.empty();
    served_.make_ready(by, known);
    if (alone) send_ready(node, by);
    return false;
}

PEERKIT_DECL bool request_server::on_request(context node, byte_view body, origin const& from, stream_id stream,
                                             reply& answer) {
    auto const what = wire::request_view::parse(body);
    if (!what) {
        node.refuse_malformed();
        return false;
    }
    slot const at = sender(node, what->life, from, answer);
    if (at == no_slot) return false;
    constexpr std::size_t room = transport::max_unproven_response;
    bool const is_limited = stream == stream_id{} && !node.paths().is_path_proven(node, at);
    if (is_limited &&
        !node.transport().may_respond(node, at, node.paths().current_path(node, at), transport::overhead + room))
        return false;
    bool const numbered = (what->flags & wire::request_view::numbered) != 0;
    request_source* const by = source(node, from, stream, numbered);
    if (by == nullptr) {
        node.refuse(gossip_error::stale);
        return false;
    }
    stream_state* const over = node.connections().find(stream);
    if (over != nullptr && over->lasting) over->shared = true;
    auto const respond = [&](wire::response_status status) {
        return send_status(node, from.sender, stream, what->id, status);
    };
    node.self().depend_on_key(from.key_id);
    if (served_request* const known = served_.find(*by, what->id)) {
        known->key_id = from.key_id;
        ++node.counters().requests_repeated;
        return on_repetition(node, *by, *known, stream);
    }
    if (served_.is_over(*by, what->id)) {
        ++node.counters().requests_repeated;
        return respond(wire::response_status::not_kept);
    }
    duration const patience = std::chrono::milliseconds{what->patience};
    if (node.now() < backlog_until_ && patience < slept_) [[unlikely]] {
        // Its time may be over. If not, its sender repeats it: a datagram by itself, and on a stream after a refusal.
        if (over == nullptr) return false;
        if (numbered) return respond(wire::response_status::overloaded);
    }
    served_request* const made = served_.add(*by, what->id, node.now() + patience + served_requests::grace, node.now());
    if (made == nullptr) {
        node.refuse(gossip_error::too_many_requests);
        return respond(numbered ? wire::response_status::overloaded : wire::response_status::busy);
    }
    made->stream = stream;
    made->key_id = from.key_id;
    if (what->topic == wire::flush_topic) [[unlikely]]
        answer_flush(node, what->payload, *made, from, answer);
    else
        deliver(node, *by, node.table()[at].record().id(), *what, *made);
    return false;
}

/// Takes the entries that a member sends along, and reports how much of what it asks about is here.
PEERKIT_DECL void request_server::answer_flush(context node, byte_view payload, served_request& made,
                                               origin const& from, reply& answer) {
    note_ready(node, from.sender);
    auto const asked = wire::flush_question::parse(payload);
    if (!asked) return served_.answered(made, wire::response_status::refused, {});
    wire::flush_answer held;
    for (byte_view const entry : asked->entries) {
        if (!node.entries().accept_from_owner(node, entry, from, answer)) break;
        ++held.entries;
    }
    for (auto const& [sequence, age] : asked->broadcasts) {
        time_point const sent = node.now() - std::chrono::milliseconds{age};
        if (node.broadcasts().lacks(from.sender, asked->session, sequence, sent)) break;
        ++held.broadcasts;
    }
    std::uint64_t sum = 0;
    node.entries().store().for_each_with_erased(node.sender_slot(from), [&](wire::entry_view const& e, bool) {
        if (e.version() >= asked->lowest_version) sum += e.signature_word();
    });
    held.same_sum = sum == asked->sum;
    served_.answered(made, wire::response_status::answered, held.encode(asked->session));
}

PEERKIT_DECL time_point request_server::deadline_of(request_id which) const noexcept {
    served_request const* const found = served_.find(which);
    return found == nullptr ? never : found->until - served_requests::grace;
}

PEERKIT_DECL bool request_server::on_local_request(context node, wire::request_view const& what) {
    request_source* const by = served_.source(node.self().key(), node.self().session(), true);
    if (by == nullptr) return false;
    // As if the request before had ended: this node does not ask itself twice.
    served_.arrived(*by, {what.id, {}});
    time_point const until = node.now() + std::chrono::milliseconds{what.patience} + served_requests::grace;
    served_request* const made = served_.add(*by, what.id, until, node.now());
    if (made == nullptr) return false;
    deliver(node, *by, node.self().id(), what, *made);
    return true;
}

PEERKIT_DECL void request_server::deliver(context node, request_source& by, node_id const& from,
                                          wire::request_view const& what, served_request& made) {
    ++node.counters().messages_delivered;
    made.confirms = (what.flags & wire::request_view::confirm_only) != 0;
    delivery told{made.confirms ? delivery_kind::message : delivery_kind::request, from,
                  bounded_text<limits::topic>::cut(what.topic), made.confirms ? request_id{} : made.handle};
    if (made.confirms) told.confirms = made.handle;
    node.out().deliver(told, what.payload);
    if (!made.confirms) return;
    // A reliable message is confirmed at the next tick: until then the host can refuse it.
    served_.make_ready(by, made);
    note_ready(node, by.key);
}

PEERKIT_DECL result<void> request_server::finish(context node, request_id which, wire::response_status status,
                                                 byte_view payload) {
    if (!node.self().running()) return fail(gossip_error::not_running, 0, "answer");
    served_request* const found = served_.find(which);
    if (found == nullptr || found->until <= node.now()) return fail(gossip_error::no_such_request, 0, "request");
    request_source& by = *served_.source(found->from);
    if (found->confirms && status == wire::response_status::answered) {
        status = wire::response_status::confirmed;
        payload = {};
    }
    if (found->from == node.self().key()) {
        std::uint64_t const id = found->id;
        served_.let_go(by, *found);
        node.request_client().on_outcome(node, node.self().key(), {id, status, payload});
        return {};
    }
    // Earlier releases know no other way to say it.
    if (status == wire::response_status::failed && !by.numbered()) status = wire::response_status::refused;
    bool const alone = by.ready.empty() && by.held <= sent_at_once;
    served_.answered(*found, status, payload);
    if (alone)
        send_ready(node, by);
    else
        note_ready(node, by.key);
    return {};
}

PEERKIT_DECL result<void> request_server::defer_confirmation(request_id which) {
    served_request* const found = served_.find(which);
    if (found == nullptr || !found->confirms) return fail(gossip_error::no_such_request, 0, "message");
    served_.withhold(*found);
    return {};
}

PEERKIT_DECL void request_server::on_writable(context node, short_id key) {
    request_source const* const to = served_.source(key);
    if (to != nullptr && !to->queued.empty()) note_ready(node, key);
}

PEERKIT_DECL void request_server::note_ready(context node, short_id key) {
    if (ready_.empty()) ready_since_ = node.now();
    if (ready_.empty() || ready_.back() != key) ready_.push_back(key);
}

PEERKIT_DECL void request_server::tick(context node) {
    for (std::size_t i = 0; i < ready_.size(); ++i) {
        request_source* const to = served_.source(ready_[i]);
        if (to == nullptr) continue;
        if (ready_[i] != node.self().key()) {
            send_ready(node, *to);
            continue;
        }
        while (!to->ready.empty()) { // messages of this node to itself, which the host has not refused
            served_request& e = served_.at(to->ready.front());
            std::uint64_t const id = e.id;
            served_.let_go(*to, e);
            node.request_client().on_outcome(node, node.self().key(), {id, wire::response_status::confirmed, {}});
        }
    }
    ready_.clear();
    if (served_.next_expiry() <= node.now()) served_.let_go_expired(node.now());
}

/// Queues the large answers that are ready, and makes those ready for which the connection has room.
PEERKIT_DECL void request_server::pace(context node, request_source& to) {
    auto const is_large = [&](std::uint16_t place) {
        return served_.at(place).answer.size() > limits::datagram_payload;
    };
    auto const first_large = std::find_if(to.ready.begin(), to.ready.end(), is_large);
    if (!to.numbered() || (to.queued.empty() && first_large == to.ready.end())) return;
    stream_state* over = node.connections().shared_with(to.key);
    if (over == nullptr)
        over = node.connections().find(served_.at(to.queued.empty() ? *first_large : to.queued.back()).stream);
    if (over == nullptr || !over->flow.paced()) return;

    std::erase_if(to.ready, [&](std::uint16_t place) {
        if (!is_large(place)) return false;
        served_.at(place).ready = false;
        served_.set_queued(to, served_.at(place), true);
        to.queued.push_back(place);
        return true;
    });
    auto const deadline = [&](std::uint16_t place) { return served_.at(place).until - served_requests::grace; };
    for (std::size_t i = to.queued.size(); i-- > 0;) {
        if (deadline(to.queued[i]) <= node.now()) served_.let_go(to, served_.at(to.queued[i]));
    }

    std::size_t const small_ones = to.ready.size();
    over->flow.choose(to.queued, to.ready, node.now(), [&](std::uint16_t place) {
        return stream_flow::item{served_.at(place).answer.size(), deadline(place)};
    });
    for (std::size_t i = small_ones; i < to.ready.size(); ++i) {
        served_request& chosen = served_.at(to.ready[i]);
        served_.set_queued(to, chosen, false);
        chosen.ready = true;
        chosen.stream = over->id;
    }
}

/// Answers go where their sender waits for them: on its stream, or in datagrams. Those that stand together share them.
PEERKIT_DECL void request_server::send_ready(context node, request_source& to) {
    slot const at = node.table().find(to.key);
    pace(node, to);
    for (std::size_t i = 0; i < to.ready.size() && at != no_slot;) {
        stream_id const over = way_of(node, to, served_.at(to.ready[i]));
        std::size_t const before = i;
        auto const write = [&](wire::packet_writer& packet) {
            for (; i < to.ready.size(); ++i) {
                served_request& e = served_.at(to.ready[i]);
                if (way_of(node, to, e) != over || !write_answer(to, e, over, packet)) return;
            }
        };
        if (stream_state* const s = over == stream_id{} ? nullptr : node.connections().find(over)) {
            node.transport().send_frame(node, *s, write);
            if (!s->lasting) node.connections().drop(node, over, std::nullopt, true);
        } else {
            node.transport().send(node, at, write, transport::max_unproven_response);
        }
        if (i == before) ++i; // too large for an address that is not proven: its sender asks again
    }
    for (std::uint16_t const place : to.ready) {
        served_request& e = served_.at(place);
        if (e.waiting) served_.answered(e, wire::response_status::confirmed, {});
        e.ready = false;
        bool const is_large = e.answer.size() > limits::datagram_payload;
        if (is_large && to.numbered()) served_.set_unsent(to, e, e.queued || !e.sent);
    }
    to.ready.clear();
    served_.trim(to);
}

/// The stream that an answer takes; zero: a datagram. A small one does not wait behind large ones, of
/// which a paced stream has only few.
PEERKIT_DECL stream_id request_server::way_of(context node, request_source const& to,
                                              served_request const& of) noexcept {
    bool const large = of.answer.size() > limits::datagram_payload;
    stream_state const* over = of.stream == stream_id{} ? nullptr : node.connections().find(of.stream);
    if (over == nullptr && large) over = node.connections().shared_with(to.key);
    if (over == nullptr) return stream_id{};
    return !large && over->lasting && !over->flow.paced() && to.unread > much_unread ? stream_id{} : over->id;
}

PEERKIT_DECL bool request_server::write_answer(request_source& to, served_request& of, stream_id over,
                                               wire::packet_writer& packet) {
    wire::response_view made{of.id, of.waiting ? wire::response_status::confirmed : of.status, of.answer};
    if (over == stream_id{} && of.answer.size() > limits::datagram_payload)
        made = {of.id, wire::response_status::by_stream, {}};
    if (!made.write(packet)) return false;
    of.stream = over;
    of.sent = made.status != wire::response_status::by_stream;
    if (over != stream_id{} && of.size == 0) {
        of.size = of.answer.size();
        to.unread += of.size;
    }
    return true;
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
