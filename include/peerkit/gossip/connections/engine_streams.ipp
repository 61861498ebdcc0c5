// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The life of a TCP connection: handshake, frames, timeouts and fallback to other addresses.
#ifndef PEERKIT_GOSSIP_CONNECTIONS_ENGINE_STREAMS_IPP
#define PEERKIT_GOSSIP_CONNECTIONS_ENGINE_STREAMS_IPP

#include <peerkit/gossip/engine_core.hpp>

#include <algorithm>
#include <cstddef>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

/// Makes room for an inbound connection. Unauthenticated connections compete only with each other, first within their
/// address (or IPv6 /64) and then overall, and the oldest is evicted.
PEERKIT_DECL void engine_core::evict_unproven(ip_address const& from) {
    auto const same_source = [&](ip_address const& other) {
        byte_view const ours = from.bytes(), theirs = other.bytes();
        return ours.size() == theirs.size() &&
               equal(ours.first(ours.size() == 16 ? 8 : 4), theirs.first(ours.size() == 16 ? 8 : 4));
    };
    stream_state const *oldest = nullptr, *oldest_of_source = nullptr;
    std::size_t total = 0, of_source = 0;
    auto const count = [](stream_state const& s, std::size_t& number, stream_state const*& first) {
        ++number;
        if (first == nullptr || s.id < first->id) first = &s;
    };
    for (stream_state const& s : connections_.all()) {
        if (!s.unproven()) continue;
        count(s, total, oldest);
        if (same_source(s.where.address)) count(s, of_source, oldest_of_source);
    }
    // Local nodes all share one address, and a local attacker could use others anyway.
    bool const crowded = of_source >= unproven_per_source && !from.is_loopback();
    if (!crowded && total < unproven_streams) return;
    refuse(gossip_error::too_many_streams);
    connections_.drop(*this, (crowded ? oldest_of_source : oldest)->id, std::nullopt, true);
}

/// Returns false if the connection has been dropped.
PEERKIT_DECL bool engine_core::write_handshake(stream_state& s) {
    byte_span const buffer = out().room(wire::stream_prefix + detail::stream_session::max_message_size);
    auto const size = s.session.write(as_stream_owner(*policies_), buffer.subspan(wire::stream_prefix));
    if (size)
        transport_.send_sealed(*this, s.id, buffer, *size);
    else
        connections_.drop(*this, s.id, size.error(), true);
    return size.has_value();
}

PEERKIT_DECL void engine_core::read_handshake(stream_state& s, byte_span message) {
    stream_id const id = s.id;
    bool const first = !s.session.began();
    // Reject a peer that speaks out of turn or at excessive length before spending any time on decryption.
    if ((first && s.use != purpose::serve) || message.size() > limits::datagram) {
        refuse(gossip_error::stream_protocol);
        return connections_.drop(*this, id, error{gossip_error::stream_protocol, 0, "handshake"}, true);
    }
    auto const head = wire::envelope::decode(message);
    auto const read = s.session.read(as_stream_owner(*policies_), message);
    if (!first) ++counters_.signatures_checked;
    if (!read) {
        if (first)
            count_undecryptable(read.error(), message, {s.where.address, 0});
        else
            ++counters_.malformed;
        if (read.error() == gossip_error::stream_unproven) refuse(gossip_error::stream_unproven);
        return connections_.drop(*this, id, read.error(), true);
    }
    if (*read) return on_authenticated(s, **read);
    if (!try_spend_unproven(contact_budget::handshake, *head, s.where))
        return connections_.drop(*this, id, error{gossip_error::contact_over_budget, 0, "handshake"}, true);
    (void)write_handshake(s);
}

/// Returns zero if the connection was dialled to a bare address.
PEERKIT_DECL short_id engine_core::dialled_for(stream_state const& s) noexcept {
    probe const* const pending = s.use == purpose::probe ? prober_.find(s.nonce) : nullptr;
    return pending != nullptr ? pending->subject_key() : s.partner;
}

/// The handshake has established the peer's identity. Checks that it is admitted, and is the node that was dialled.
PEERKIT_DECL void engine_core::on_authenticated(stream_state& s, detail::stream_session::peer const& peer) {
    stream_id const id = s.id;
    auto const reject = [&](gossip_error why) {
        refuse(why);
        connections_.drop(*this, id, error{why, 0, "stream"}, true);
    };
    if (peer.id == id_) {
        refuse(gossip_error::from_self);
        bool const is_self = peer.session == session_; // a clone would have another session
        auto const why = is_self ? contact_error::is_this_node : contact_error::identity_in_use;
        return connections_.drop(*this, id, error{why}, true);
    }
    // The key may have been removed since the first message.
    if (!serves(peer.id) || !policies_->holds_key(s.session.key_id())) return reject(gossip_error::not_admitted);
    if (!peer.is_supported) return refuse_older_release(s, peer);
    depend_on_key(s.session.key_id());
    short_id const key = peer.id.short_id();
    if (older_releases_.find(key, peer.session) != nullptr) older_releases_.erase(key); // it has been upgraded
    slot const at = table_.find(key);
    s.identity = peer.id;
    s.partner_session = peer.session;
    s.reports = peer.reports;
    if (peer.reports) s.flow.allow_fragments();
    if (traits_.compresses) s.flow.scheduler().split_only_bulk(); // the policy may depend on seeing a whole payload
    if (s.use == purpose::serve) {
        unproven_budget_.give_back(contact_budget::handshake, s.where.address, now());
        if (s.partner != short_id{} && s.partner != key) return reject(gossip_error::other_node_answers); // via a relay
        if (!connections_.may_stay(*this, key) &&
            !(connections_.drop_idlest(*this) && connections_.may_stay(*this, key)))
            return reject(gossip_error::too_many_streams);
        stream_state& accepted = *connections_.find(id); // an eviction may have moved it
        accepted.partner = key;
        accepted.deadline = now() + load_.stretch(tuning().stream_timeout);
        connections_.arm(accepted, now());
        return;
    }
    short_id const expected = dialled_for(s);
    if (expected != short_id{} && expected != key) {
        // The member may be at another of its addresses. An unknown node here may have replaced it, so say hello.
        stream_state const failed = std::move(s);
        reject(gossip_error::other_node_answers);
        if (at == no_slot && !detail::is_relayed(failed.where)) transport_.send_hello(*this, failed.where, no_slot);
        return dial_next_address(failed);
    }
    s.partner = key;
    // A handshake at an announced address is fresh evidence, so it overrides a replay window that ran ahead.
    if (at != no_slot) {
        if (table_[at].window.session >= peer.session &&
            paths_.announced(*this, at, s.where).as == announced_as::endpoint)
            rewind_replay_window(table_[at], peer.session, peer.counter, s.counter_before);
        paths_.on_handshake(table_[at], s.where);
    }
    if (write_handshake(s)) on_established(s);
}

/// Closes the connection and removes the member. Its records and datagrams look like those of any other node, so its
/// session is remembered, or gossip would bring it back.
PEERKIT_DECL void engine_core::refuse_older_release(stream_state const& s, detail::stream_session::peer const& peer) {
    // Sessions are numbered by the clock in microseconds and each record adds 1, so this covers the records of this
    // session but not of one that starts a second later. A node without a clock is readmitted by its next handshake.
    constexpr std::uint64_t records_per_session = 1'000'000;
    older_releases_.add({peer.id.short_id(), peer.session + records_per_session, now()});
    slot const at = slot_of(peer.id);
    ip_endpoint where = s.where;
    if (s.use == purpose::serve || detail::is_relayed(where))
        where = at != no_slot ? table_[at].record().first_endpoint() : ip_endpoint{where.address, 0};
    refuse(gossip_error::release_too_old);
    other_networks_.add(where, contact_error::older_release, now());
    connections_.drop(*this, s.id, error{contact_error::older_release}, true);
    if (at == no_slot || is_supported(table_[at].record())) return;
    exclude(at);
    notify_if_alone();
}

/// During a key rotation, a peer that closes silently may lack the network key that was used, so retry with the other
/// one. Returns false if there is nothing to try.
PEERKIT_DECL bool engine_core::dial_with_other_key(stream_state const& refused) {
    if (!active() || !traits_.keys_streams || !refused.session.unanswered() ||
        policies_->other_key() == refused.session.key_id())
        return false;
    auto const dialled = connections_.dial(*this, refused.where, refused.use, refused.reason);
    if (!dialled) return false;
    stream_state& next = *connections_.find(*dialled);
    next.session.use_other_key();
    next.partner = refused.partner;
    next.beyond = refused.beyond;
    next.tried = refused.tried;
    next.nonce = refused.nonce;
    if (refused.use == purpose::fetch) broadcasts_.on_redial(refused.id, *dialled);
    if (refused.use == purpose::request) request_client_.on_redial(refused.id, *dialled);
    return true;
}

// ---- Frames --------------------------------------------------------------------------------------------------------

PEERKIT_DECL void engine_core::dial_next_address(stream_state const& failed) {
    if (!active()) return;
    if (failed.use == purpose::probe) {
        if (probe* const p = prober_.find(failed.nonce)) {
            if (!failed.session.began()) prober_.on_dial_refused(*p);
            detail::prober::dial_next_address(*this, *p);
        }
    }
    if (failed.session.proven() || failed.tried == 0) return;
    slot const at = table_.find(failed.partner);
    bool const has_others = is_live(at) && (table_[at].several || table_[at].elsewhere);
    stream_id const next = has_others ? connections_.dial_member(*this, at, failed.use, failed.tried) : stream_id{};
    if (failed.use == purpose::fetch) broadcasts_.on_redial(failed.id, next);
    if (failed.use != purpose::relay) return;
    if (next != stream_id{})
        connections_.find(next)->beyond = failed.beyond;
    else
        dial_backs_.on_relay_refused(*this, failed.beyond);
}

PEERKIT_DECL result<void> engine_core::join(ip_endpoint const& where, time_point now, outbox& out) {
    if (!active()) return fail(gossip_error::not_running, 0, "join");
    enter(now, &out);
    if (!paths_.may_contact(where)) {
        refuse(gossip_error::ruled_out);
        return fail(gossip_error::ruled_out, 0, "join");
    }
    if (auto const dialled = connections_.dial(*this, where, purpose::exchange, exchange_reason::join); !dialled)
        return fail(dialled.error());
    return {};
}

PEERKIT_DECL result<stream_id> engine_core::on_stream_accepted(ip_endpoint const& from, time_point now, outbox& out) {
    if (!running()) return fail(gossip_error::not_running, 0, "stream");
    enter(now, &out);
    evict_unproven(from.address);
    return connections_.add(*this, from, load_.stretch(std::min(handshake_time, tuning().stream_timeout))).id;
}

PEERKIT_DECL void engine_core::on_stream_opened(stream_id id, time_point now, outbox& out) {
    if (!running()) return;
    enter(now, &out);
    digest_sync_.on_connected();
    stream_state* const s = connections_.find(id);
    if (s == nullptr) return;
    if (slot const at = table_.find(dialled_for(*s)); at != no_slot) s->counter_before = table_[at].window.highest;
    (void)write_handshake(*s);
}

/// An outbound handshake is complete, so send whatever the connection was dialled for.
PEERKIT_DECL void engine_core::on_established(stream_state& s) {
    bool used = true;
    switch (s.use) {
    case purpose::exchange: open_exchange(s); break;
    case purpose::request:
        share(s);
        used = request_client_.on_stream_opened(*this, s);
        used = dial_backs_.on_opened(*this, s) || used;
        break;
    case purpose::relay: return on_relay_handshake(s);
    case purpose::tunnel: return tcp_fallback_.on_dialled(*this, s);
    case purpose::fetch: used = broadcasts_.on_stream_opened(*this, s); break;
    case purpose::probe:
        used = prober_.find(s.nonce) != nullptr;
        if (!used) break;
        transport_.send_frame(*this, s, [&](wire::packet_writer& packet) {
            packet.ping(s.nonce, incarnation_, ring_.epoch());
            // TCP may be the only working path, so send everything that normally travels over UDP.
            (void)updates_.write_update(*this, self_, packet);
            updates_.piggyback(*this, packet);
            broadcasts_.write_offer(*this, table_.find(s.partner), packet);
            broadcasts_.tallies().write(*this, table_.find(s.partner), packet);
            detail::digest_sync::write_request(*this, packet);
        });
        break;
    case purpose::serve: break;
    }
    if (!used) connections_.drop(*this, s.id, std::nullopt, true);
}

PEERKIT_DECL void engine_core::on_stream_frame(stream_id id, byte_span frame, time_point now, outbox& out) {
    if (!running()) return;
    enter(now, &out);
    check_keys();
    stream_state* s = connections_.find(id);
    if (s == nullptr) return relay_server_.on_frame(*this, id, frame);
    ++counters_.frames_received;
    if (s->received + frame.size() > limits::stream_total) {
        refuse(gossip_error::stream_too_large);
        return connections_.drop(*this, id, error{gossip_error::stream_too_large, s->received + frame.size(), "stream"},
                                 true);
    }
    if (!s->session.proven()) return read_handshake(*s, frame);
    auto const opened = s->session.open(as_stream_owner(*policies_), frame);
    auto const packet = opened ? transport_.decode(*this, *opened, limits::stream_frame) : fail(opened.error());
    if (!packet) {
        ++counters_.malformed;
        return connections_.drop(*this, id, packet.error(), true);
    }
    depend_on_key(s->session.key_id());
    slot const sender = table_.find(s->partner);
    if (sender != no_slot) contacts_.heard.note(sender, now);
    last_frame_ = now;
    transitions_.on_heard_from(*this, sender);
    if (s->is_shared() && sender != no_slot) detail::accusations::on_shared_frame(*this, sender);
    if (s->mode != detail::stream_mode::single) { // only idleness ends it
        s->received = 0;
        s->deadline = now + tuning().stream_timeout;
    }
    s->received += packet->bytes().size(); // the decompressed size, which is the actual work
    s->flow.on_read(detail::bytes_to_report(packet->bytes()));
    transport_.allowance() = frame.size() * 3;
    packet_notes said;
    reply answer;
    bool done = false;
    short_id const partner = s->partner;
    std::uint32_t const newcomers = push_pull_.newcomer_count();
    last_refusal_.reset();
    byte_view datagram;
    for_each_message(*packet, [&](wire::message const& m, bool as_dead) {
        if (m.type == wire::message_type::tunnelled)
            datagram = m.record;
        else if (!done)
            done = apply_stream_message(id, m, as_dead, said, answer);
    });
    s = connections_.find(id);
    if (s == nullptr) return;
    connections_.arm(*s, now);
    if (!datagram.empty()) return on_tunnelled(*s, datagram);
    if (last_refusal_) s->refused = last_refusal_;
    if (is_stranger(*s)) return answer_stranger(*s, answer);
    if (std::exchange(s->awaits_record, false)) detail::push_pull::begin(*this, *s);
    s->brought += push_pull_.newcomer_count() - newcomers;
    // In a TCP probe, the two sides continue anti-entropy in turns until one has nothing to add.
    if (said.compared)
        done = done || !reply_on_stream(*s, said, answer);
    else if (s->use == purpose::probe)
        done = true;
    else if (!done && s->use == purpose::serve && !s->exchanging && !answer.empty())
        (void)reply_on_stream(*s, said, answer);
    if (done) {
        if (s->exchanging) detail::push_pull::finish(*this, *s);
        connections_.drop(*this, id, std::nullopt, true);
    }
    if (said.compared && said.compared->whole) {
        if (slot const at = table_.find(partner); at != no_slot) digest_sync_.start_push_pull(*this, at);
    }
    updates_.schedule(*this);
}

/// Returns false if there was nothing to send.
PEERKIT_DECL bool engine_core::reply_on_stream(stream_state& s, packet_notes& said, reply& answer) {
    bool has_written = false;
    transport_.send_frame(*this, s, [&](wire::packet_writer& packet) {
        for (std::size_t i = 0; i < answer.ack_count; ++i) packet.ack(answer.acks[i], incarnation_, ring_.epoch());
        if (slot const at = table_.find(s.partner); at != no_slot) {
            if (answer.accuse_sender) (void)updates_.write_update(*this, at, packet);
            // A node pings over TCP when its datagrams go unanswered, which they do after a rollback.
            if (answer.ack_count != 0 || answer.reports_seen) write_seen(at, packet);
        }
        for (std::size_t i = 0; i < answer.announce_count; ++i)
            updates_.write_member(*this, answer.announces[i], packet);
        if (!answer.empty()) updates_.piggyback(*this, packet);
        if (answer.ack_count != 0) broadcasts_.write_offer(*this, table_.find(s.partner), packet);
        if (said.compared) {
            origin const from{s.where, s.partner, true};
            digest_sync_.write_tcp_response(*this, said, answer, from, s.use != purpose::serve, packet);
        }
        has_written = !packet.empty();
    });
    return has_written;
}

/// Returns true to skip the rest of the frame. Takes an id, because the previous message may have opened or closed
/// connections and so moved this one.
PEERKIT_DECL bool engine_core::apply_stream_message(stream_id id, wire::message const& m, bool as_dead,
                                                    packet_notes& said, reply& answer) {
    stream_state* const found = connections_.find(id);
    if (found == nullptr) return true;
    stream_state& s = *found;
    if (is_stranger(s) && m.type != wire::message_type::exchange_begin)
        return apply_stranger_message(s, m, said, answer);
    origin from{s.where, s.partner, true, s.exchanging || said.compared, as_dead};
    from.key_id = s.session.key_id();
    auto const protocol_error = [&](char const* field) {
        refuse(gossip_error::stream_protocol);
        connections_.drop(*this, id, error{gossip_error::stream_protocol, 0, field}, true);
        return true;
    };
    switch (m.type) {
    case wire::message_type::exchange_begin:
        return detail::push_pull::on_begin(*this, m, s) ? false : protocol_error("exchange_begin");
    case wire::message_type::exchange_end: return push_pull_.on_end(*this, s) ? true : protocol_error("exchange_end");
    case wire::message_type::ack: on_ack(m, from, said); return false;
    case wire::message_type::announce: on_record(m.record, from, said, answer); return false;
    case wire::message_type::progress: on_progress(s, m.nonce); return false;
    case wire::message_type::arrived:
        if (s.reports && s.mode == detail::stream_mode::single && sender_slot(from) != no_slot) share(s);
        request_server_.on_arrived(*this, m.record, from, id);
        return false;
    case wire::message_type::fragment: return on_fragment(s, m.record, said, answer);
    case wire::message_type::request: request_server_.on_request(*this, m.record, from, id, answer); return false;
    case wire::message_type::fetch: broadcasts_.on_fetch(*this, m.record, from, found); return !s.is_shared();
    case wire::message_type::connect: return on_connect(s, m.subject);
    default: apply(m, from, said, answer); return false;
    }
}

/// Applies the request or response that a fragment completes. Returns true to skip the rest of the frame.
PEERKIT_DECL bool engine_core::on_fragment(stream_state& s, byte_view body, packet_notes& said, reply& answer) {
    stream_id const id = s.id;
    if (table_.find(s.partner) == no_slot) answer.want(s.partner, 0);
    s.flow.on_fragment_read(now());
    auto const whole = s.fragments.add(body);
    if (whole && detail::fragment_assembler::lane_of(body) == detail::lane::bulk_responses)
        request_client_.on_bulk_received(*this, s.partner);
    if (whole && whole->empty()) return false;
    auto const packet = whole ? wire::packet_view::parse(*whole) : fail(whole.error());
    wire::message m;
    if (packet && packet->count() == 1 && packet->messages().next(m) &&
        (m.type == wire::message_type::request || m.type == wire::message_type::response))
        return apply_stream_message(id, m, false, said, answer);
    refuse(gossip_error::stream_protocol);
    connections_.drop(*this, id, error{gossip_error::stream_protocol, 0, "fragment"}, true);
    return true;
}

PEERKIT_DECL void engine_core::on_stream_closed(stream_id id, std::optional<error> why, time_point now, outbox& out) {
    if (!running()) return;
    enter(now, &out);
    stream_state* const found = connections_.find(id);
    if (found == nullptr) return relay_server_.on_closed(*this, id);
    stream_state const s = std::move(*found); // moves only the keys; `drop` reads the rest
    if (dial_with_other_key(s)) return connections_.drop(*this, id, std::nullopt, false);
    if (s.use == purpose::exchange) refuse(gossip_error::stream_refused);
    connections_.drop(*this, id, why ? *why : error{gossip_error::stream_refused, 0, "stream"}, false);
    dial_next_address(s);
}

/// Dropping a connection moves another into its position, so the search then starts again.
PEERKIT_DECL void engine_core::tick_streams() {
    for (std::size_t i = 0; (i = connections_.next_due(i, now())) != detail::deadline_tree::none;) {
        stream_state& s = connections_.all()[i];
        if (s.flow.resume_at() <= now()) resume_writing(s);
        if (s.is_outdated() || (s.flow.overdue() && s.flow.report_due() <= now())) {
            if (!s.is_outdated()) refuse(gossip_error::stream_timed_out);
            connections_.drop(*this, s.id, std::nullopt, true);
            i = 0;
        } else if (s.flow.report_due() <= now()) {
            on_report_overdue(s);
        } else if (s.deadline > now()) {
            connections_.arm(s, now());
            ++i;
        } else if (s.is_shared() && detail::connection_table::is_busy(*this, s)) {
            s.deadline = now() + tuning().stream_timeout;
        } else if (s.mode != detail::stream_mode::single) {
            connections_.drop(*this, s.id, std::nullopt, true); // idle
            i = 0;
        } else {
            stream_state const failed = std::move(s); // moves only the keys; `drop` reads the rest
            if (failed.session.proven()) paths_.on_stall(now());
            refuse(gossip_error::stream_timed_out);
            connections_.drop(*this, failed.id, error{gossip_error::stream_timed_out, 0, "stream"}, true);
            dial_next_address(failed);
            i = 0;
        }
    }
}

// ---- Shared connections --------------------------------------------------------------------------------------------

PEERKIT_DECL void engine_core::share(stream_state& s) {
    connections_.share(s);
    if (s.reports) s.flow.begin(tuning().stream_timeout / 5);
}

PEERKIT_DECL void engine_core::on_progress(stream_state& s, std::uint64_t bytes_read) {
    if (s.flow.on_report(bytes_read, now())) request_client_.on_progress(*this, s.partner);
    if (s.health == detail::stream_health::stalled && !s.flow.overdue()) s.health = detail::stream_health::working;
    transport_.send_scheduled(*this, s);
    resume_writing(s);
}

PEERKIT_DECL void engine_core::resume_writing(stream_state& s) {
    s.flow.on_resumed();
    request_client_.on_writable(*this, s.partner);
    request_server_.on_writable(*this, s.partner);
}

PEERKIT_DECL void engine_core::report_progress() {
    for (std::size_t i = 0; (i = connections_.next_due(i, now())) != detail::deadline_tree::none; ++i) {
        stream_state& s = connections_.all()[i];
        if (s.flow.owes_report()) transport_.send_frame(*this, s, [](wire::packet_writer&) {});
    }
}

/// Moves traffic to another connection, but keeps this one for a while in case the link is only slow. More connections
/// would then make matters worse, so at most one per member counts as stalled.
PEERKIT_DECL void engine_core::on_report_overdue(stream_state& s) {
    s.flow.wait_until(now() + tuning().stream_timeout);
    paths_.on_stall(now());
    if (connections_.all().find_if([&](stream_state const& other) {
            return other.health == detail::stream_health::stalled && other.partner == s.partner;
        }))
        return;
    s.health = std::max(s.health, detail::stream_health::stalled);
    if (detail::is_relayed(s.where)) paths_.avoid_relay(*this, table_.find(s.partner), detail::relay_of(s.where));
    if (s.is_shared()) request_client_.on_stream_stalled(*this, s);
}

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
