// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The receive path of a datagram: authenticate, check for replay, dispatch its messages, reply.
#ifndef PEERKIT_GOSSIP_DETAIL_ENGINE_PACKETS_IPP
#define PEERKIT_GOSSIP_DETAIL_ENGINE_PACKETS_IPP

#include <peerkit/gossip/engine_core.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

PEERKIT_DECL short_id engine_core::on_datagram(byte_span bytes, ip_endpoint const& from, time_point now, outbox& out) {
    if (!running()) return {};
    enter(now, &out);
    ++counters_.datagrams_received;
    counters_.bytes_received += bytes.size();
    // The header's address does not escape, so the compiler decodes only the fields that the paired path needs.
    auto const head = wire::envelope::decode(bytes);
    return head && head->paired ? on_paired_datagram(*head, bytes, from) : on_unpaired_datagram(bytes, from);
}

/// Handles a datagram under a pair key, which only the member that it names can have sealed. The checks run in order of
/// cost, and nothing changes until the datagram is authenticated.
inline short_id engine_core::on_paired_datagram(wire::envelope const& head, byte_span bytes, ip_endpoint const& from) {
    slot const hint = senders_[0].key == head.sender ? senders_[0].row : expect_sender(head.sender).row;
    slot const sender = table_.find(head.sender, hint);
    crypto::pair_key const* key = transport_.keys().find(sender);
    if (key == nullptr && sender != no_slot && sender != self_) key = transport_.pair_key(*this, sender);
    if (key == nullptr) {
        refuse(sender == self_ && sender != no_slot ? gossip_error::from_self : gossip_error::unknown_subject);
        return {};
    }
    byte_span const text = bytes.subspan(wire::envelope::head);
    if (head.suite != traits_.suite ||
        policies_->open(*key, head.key_id, wire::nonce_of(bytes), wire::paired_data_of(bytes), text) !=
            crypto::seal_state::opened) {
        ++counters_.malformed;
        return {};
    }
    byte_span const plain = text.first(text.size() - wire::envelope::tail);
    if (auto const ping = wire::detail::lone_ping::parse(plain)) {
        ping_outcome const outcome = try_fast_ping(*ping, head.session, head.counter, sender, from);
        if (outcome != ping_outcome::slow_path) return outcome == ping_outcome::answered ? head.sender : short_id{};
    }
    auto const packet = transport_.decode(*this, plain, limits::packet);
    if (!packet) {
        ++counters_.malformed;
        return {};
    }
    member& row = table_[sender];
    std::uint64_t const known_session = row.window.session;
    crypto::replay_verdict const verdict = row.window.accept(head.session, head.counter);
    bool const is_unseen =
        !reordered_frames_.empty() && reordered_frames_.note(head.sender, head.session, head.counter);
    // A member that forwards a burst sends more datagrams at once than the usual window holds.
    if (verdict == crypto::replay_verdict::too_old && head.session == row.window.session &&
        packet->bytes()[0] == static_cast<std::byte>(wire::message_type::batch)) [[unlikely]]
        reordered_frames_.watch(head.sender, row.window, now());
    if (verdict != crypto::replay_verdict::fresh && !(is_unseen && is_overtaken(verdict, row, head, plain))) {
        auto const counter_before = counter_before_ping(*packet, row, head.session, from);
        if (!counter_before) {
            refuse(gossip_error::replayed);
            // Never reply to an ack, or two nodes could bounce packets forever.
            if (auto const nonce = ping_nonce_unless_ack(*packet))
                challenge_stale_session(sender, *wire::envelope::decode(bytes), *nonce, from);
            return {};
        }
        // An ack cannot be older than its ping, unless the sender was rolled back.
        if (head.session == row.window.session && head.counter <= *counter_before)
            transport_.send(*this, sender, [&](wire::packet_writer& report) { write_seen(sender, report); });
        rewind_replay_window(row, head.session, head.counter, *counter_before);
    }
    if (!accept_datagram(row, from)) return {};
    counters_.messages_skipped += packet->skipped();
    origin const source{.source = from,
                        .sender = head.sender,
                        .row = sender,
                        .key_id = head.key_id,
                        .is_behind = is_worth_reporting(row, head.counter),
                        .known_session = known_session};
    if (plain[0] == static_cast<std::byte>(wire::message_type::relayed)) [[unlikely]]
        on_relayed(plain, source);
    else
        on_packet(*packet, source, bytes.size());
    return head.sender;
}

/// Whether the replay window rejected a frame only because of reordering. Lone pings are excluded, because
/// `reordered_frames_` does not see those that take the fast path.
inline bool engine_core::is_overtaken(crypto::replay_verdict verdict, member const& sender, wire::envelope const& head,
                                      byte_view plain) noexcept {
    return verdict == crypto::replay_verdict::too_old && head.session == sender.window.session &&
           !wire::detail::lone_ping::parse(plain);
}

/// Applies the per-address rate limit. It comes last, so that junk and replays with a spoofed source cannot use up a
/// member's allowance.
inline bool engine_core::accept_datagram(member& sender, ip_endpoint const& from) noexcept {
    if (!source_limits_.take(from.address, now())) [[unlikely]] {
        refuse(gossip_error::source_over_budget);
        return false;
    }
    sender.met = 1; // the pair key proves that the sender has our current record
    ++counters_.datagrams_accepted;
    last_received_ = now();
    return true;
}

/// The fast path for the most frequent datagram: a fresh, lone ping from an alive member at a proven address, while no
/// updates are waiting to be piggybacked. It must have the same effect as `on_packet`; ping_equivalence.cpp checks
/// that.
inline engine_core::ping_outcome engine_core::try_fast_ping(wire::detail::lone_ping const& ping, std::uint64_t session,
                                                            std::uint64_t counter, slot sender,
                                                            ip_endpoint const& from) {
    member& row = table_[sender];
    auto const source = source_cache_.find(sender, from, ping.incarnation);
    bool const is_fast = source && row.has_answered(*source) && row.state == member_state::alive &&
                         !has_pending_updates() && updates_.next() == never && !is_watching_addresses_ && active() &&
                         !transitions_.has_local_suspicions() && !is_worth_reporting(row, counter);
    // Without this hint, g++ treats the rest as cold and optimises it for size.
    if (!is_fast || row.window.accept(session, counter) != crypto::replay_verdict::fresh) [[unlikely]]
        return ping_outcome::slow_path;
    if (!accept_datagram(row, from)) return ping_outcome::refused;

    contacts_.heard.note(sender, now());
    own_record_.on_ping(now());
    ring_.hear(ping.epoch);
    paths_.on_announced_source(row, {announced_as::endpoint, *source});
    constexpr bool is_direct = true; // `source_cache_` never holds a relayed path
    transport_.respond<is_direct>(*this, from, sender, limits::packet, [&](wire::packet_writer& packet) {
        packet.ack(ping.nonce, incarnation_, ring_.epoch());
    });
    return ping_outcome::answered;
}

/// Dispatches the messages of a datagram of `received` bytes. Their handlers collect one combined reply in `answer`.
PEERKIT_DECL void engine_core::on_packet(wire::packet_view const& packet, origin const& source, std::size_t received) {
    contacts_.heard.note(source.row, now());
    transport_.on_datagram(received);
    if (is_watching_addresses_) check_address_conflict(source);
    if (paths_.uses_nat_traversal() || detail::is_relayed(source.source)) paths_.on_packet(*this, source);
    reply answer;
    packet_notes said;
    bool const was_alive = table_[source.row].state == member_state::alive;
    if (transitions_.has_local_suspicions() || !was_alive) transitions_.on_heard_from(*this, source.row);
    for_each_message(packet, [&](wire::message const& m, bool as_dead) {
        bool const is_digest = said.compared.has_value();
        if (m.type == wire::message_type::announce) {
            if (slot const same = table_.find_same(wire::record_view::trusted(m.record)); same != no_slot)
                return on_known_record(same, is_digest, as_dead); // the common case
        }
        origin from = source;
        from.in_exchange = is_digest;
        from.as_dead = as_dead;
        apply(m, from, said, answer);
    });
    if (said.compared)
        reply_to_digest(said, answer, source);
    else if (!answer.empty())
        send_reply(said, answer, source);
    if (said.contact_made && !was_alive) begin_exchange(source);
    updates_.schedule(*this);
}

/// Returns the nonce of the packet's ping, or 0 if it has none. Returns nothing if the packet contains an ack.
PEERKIT_DECL std::optional<std::uint64_t> engine_core::ping_nonce_unless_ack(wire::packet_view const& packet) noexcept {
    std::uint64_t nonce = 0;
    auto messages = packet.messages();
    for (wire::message m; messages.next(m);) {
        if (m.type == wire::message_type::ack) return std::nullopt;
        if (m.type == wire::message_type::ping) nonce = m.nonce;
    }
    return nonce;
}

/// If the packet acks an outstanding ping, returns the sender's highest counter from before that ping. Such a packet is
/// fresh whatever the replay window says: the sender may have been rolled back, like a VM restored from a snapshot.
PEERKIT_DECL std::optional<std::uint64_t> engine_core::counter_before_ping(wire::packet_view const& packet,
                                                                           member const& sender, std::uint64_t session,
                                                                           ip_endpoint const& from) const noexcept {
    auto messages = packet.messages();
    for (wire::message m; messages.next(m);) {
        if (m.type != wire::message_type::ack || m.nonce == 0) continue;
        if (detail::running_probe const* const pending = prober_.find_awaiting(sender.key, m.nonce))
            return pending->counter_before;
        if (accusations_.acks_final_probe(*this, m, sender)) return accusations_.counter_before_final_probe(sender);
        if (sender.window.session > session &&
            transport_.acks_challenge(m.nonce ^ sender.window.session, sender.key, from, now()))
            return sender.window.highest;
    }
    return std::nullopt;
}

/// Follows a sender that was rolled back, which shows in a window that was already ahead before the ping. An ack that
/// was merely overtaken must not rewind it, or requests would be handled twice.
PEERKIT_DECL void engine_core::rewind_replay_window(member& sender, std::uint64_t session, std::uint64_t counter,
                                                    std::uint64_t counter_before) noexcept {
    crypto::replay_window const before{sender.window.session, std::min(sender.window.highest, counter_before)};
    if (!before.is_astray(session, counter)) return;
    if (before.session == session)
        request_server_.reset_client(sender.key);
    else
        request_server_.reset_client_if_after(sender.key, session);
    sender.window.restart(session, counter);
}

/// Calls `f(message, as_dead)`. It looks one message ahead to prefetch rows, and to set `as_dead` for a record that is
/// followed by its subject's death, which must not make that member appear alive first.
template <typename F>
void engine_core::for_each_message(wire::packet_view const& packet, F&& f) const {
    auto const prefetch_row = [&](byte_view record) { table_.expect(wire::record_view::trusted(record).short_id()); };
    auto messages = packet.messages();
    std::array<wire::message, 2> buffers;
    wire::message *current = &buffers[0], *following = &buffers[1];
    for (bool more = messages.next(*current); more; std::swap(current, following)) {
        more = messages.next(*following);
        if (more && following->type == wire::message_type::announce) prefetch_row(following->record);
        bool as_dead = false;
        if (more && current->type == wire::message_type::announce && following->type == wire::message_type::dead) {
            auto const key = wire::record_view::peek(current->record);
            as_dead = key && key->subject == following->subject && key->incarnation == following->incarnation;
        }
        f(*current, as_dead);
    }
}

/// Dispatches one message to its component. `m.record` is the raw body, whatever the type. The caller filters out the
/// member records that this node already has.
PEERKIT_DECL void engine_core::apply(wire::message const& m, origin const& from, packet_notes& said, reply& answer) {
    using enum wire::message_type;
    switch (m.type) {
    case ping:
        own_record_.on_ping(now());
        ring_.hear(m.epoch);
        [[fallthrough]];
    case hello:
        answer.ack(m.nonce);
        compare_incarnation(m.incarnation, from, said, answer);
        break;
    case ack:
        ring_.hear(m.epoch);
        compare_incarnation(m.incarnation, from, said, answer);
        on_ack(m, from, said);
        break;
    case nack:
        if (probe* const pending = prober_.find(m.nonce); pending != nullptr && m.nonce == pending->nonce()) {
            pending->nack();
            ++counters_.nacks_received;
        } else {
            refuse(gossip_error::unexpected_ack);
        }
        break;
    case indirect_ping: prober_.on_indirect_ping(*this, m, from); break;
    case prove_to:
        answer.question = m.nonce;
        answer.question_of = m.subject;
        own_relays_.on_inbound_failure(*this);
        break;
    case proof_for: said.proof = m.record; break;
    case announce: on_new_record(m.record, from, said, answer); break;
    // Unlike in SWIM, `dead` by default only starts or shortens a suspicion: this node's own final probes decide.
    case wire::message_type::suspect:
    case dead: on_accusation(m, from, answer); break;
    case want:
        if (slot const at = table_.find(m.subject); at != no_slot) {
            if (table_[at].incarnation() > m.incarnation) answer.announce(at);
        } else {
            refuse(gossip_error::unknown_subject);
        }
        break;
    case observed: own_addresses_.on_observed(*this, m, from, said, answer); break;
    case wire::message_type::broadcast:
    case batch: broadcasts_.on_broadcast(*this, m, from, said, answer); break;
    case timestamp: said.timestamp = m.record; break;
    case user_message: request_server_.on_message(*this, m.record, from, answer); break;
    case arrived: request_server_.on_arrived(*this, m.record, from, stream_id{}); break;
    case progress: refuse(gossip_error::message_out_of_place); break;
    case wire::message_type::request:
        (void)request_server_.on_request(*this, m.record, from, stream_id{}, answer);
        break;
    case response: request_client_.on_response(*this, m.record, from); break;
    case offer: broadcasts_.on_offer(*this, m.record, from, answer); break;
    case tally: broadcasts_.on_tally(*this, m.record, from); break;
    case fetch: broadcasts_.on_fetch(*this, m.record, from, nullptr); break;
    case entry: entries_.on_entry(*this, m.record, from, answer); break;
    case wire::message_type::heartbeat:
        prober_.on_heartbeat(from.sender, now());
        compare_incarnation(m.incarnation, from, said, answer);
        break;
    case check: prober_.on_check(*this, m, from, answer); break;
    case heard:
    case unheard: accusations_.on_witness_report(*this, m, from, said); break;
    case wire::message_type::departures:
        // Outside a comparison it needs no response. A state exchange brings the records and entries anyway.
        if (!said.compared && (from.in_exchange || table_.find(from.sender) != no_slot))
            return void(departures_.merge(*this, m.record, from.sender));
        [[fallthrough]];
    case wire::message_type::digest:
    case wire::message_type::listing:
    case wire::message_type::sums:
    case entry_marks:
    case wire::message_type::pull: digest_sync_.collect(*this, m, from, said, answer); break;
    case wire::message_type::connect: dial_backs_.on_connect(*this, m.subject, from); break;
    case ping_me: paths_.on_ping_me(*this, m.record, from); break;
    case seen: on_seen(m.record); break;
    case relayed:
    case tunnelled:
    case fragment:
    case exchange_begin:
    case exchange_end:
    case proof: refuse(gossip_error::message_out_of_place); break;
    }
}

/// Pings, acks and heartbeats carry the sender's incarnation, which reveals whether either side has a stale record.
PEERKIT_DECL void engine_core::compare_incarnation(std::uint64_t incarnation, origin const& from, packet_notes& said,
                                                   reply& answer) noexcept {
    slot const at = sender_slot(from);
    said.source = at == no_slot ? std::nullopt : source_cache_.find(at, from.source, incarnation);
    if (!said.source) {
        if (at == no_slot || table_[at].incarnation() < incarnation) {
            answer.want(from.sender, at == no_slot ? 0 : table_[at].incarnation());
            return;
        }
        // The sender restarted and lost its incarnation. Its old record tells it where to continue.
        if (table_[at].incarnation() > incarnation) answer.announce(at);
    }
    // Only the sender can refute a suspicion, so make sure that it knows.
    if (table_[at].state != member_state::alive) answer.accuse_sender = true;
}

PEERKIT_DECL void engine_core::on_ack(wire::message const& m, origin const& from, packet_notes& said) {
    if (from.over_stream) {
        if (probe* const pending = prober_.find(m.nonce); pending != nullptr && from.sender != pending->subject_key())
            return on_ack_from_other_node(*pending, from);
    }
    // Offer the nonce to each kind of ping in turn: probe, leave, final probe, hello and address challenge.
    said.has_ack = true;
    if (prober_.on_ack(*this, m.nonce, from, said)) return;
    if (updates_.on_leave_ack(m.nonce, from.sender)) return;
    if (request_server_.on_ack(m.nonce, from.sender)) return;
    slot const at = sender_slot(from);
    bool const acks_hello = transport_.acks_hello(m.nonce, from.source, now());
    // A suspect's ack restarts its final probes. Only a newer record, usually in this packet, ends the suspicion.
    if (!acks_hello && at != no_slot && accusations_.acks_final_probe(*this, m, table_[at])) {
        said.answered = true;
        return suspicions_.answered(table_, at, now());
    }
    bool const direct = at != no_slot && !from.over_stream;
    auto const acks_challenge = [&](std::uint64_t mask) {
        return direct && transport_.acks_challenge(m.nonce ^ mask, from.sender, from.source, now());
    };
    if (!acks_hello && !acks_challenge(0) && !acks_challenge(from.known_session)) {
        if (direct) prober_.on_late_ack(*this, at, m.nonce);
        return refuse(gossip_error::unexpected_ack);
    }
    said.answered = true;
    if (acks_hello) said.contact_made = true;
    if (direct) paths_.on_challenge_ack(*this, at, from.source);
}

/// Records the source address of a packet that needs a reply, and returns how the sender's record lists it.
inline membership::announced_address engine_core::note_source(packet_notes const& said, origin const& from,
                                                              slot sender) noexcept {
    if (detail::is_relayed(from.source)) return paths_.announced(*this, sender, from.source);
    membership::announced_address const listed =
        said.source ? membership::announced_address{announced_as::endpoint, *said.source}
                    : paths_.announced(*this, sender, from.source);
    if (!said.source && listed.as == announced_as::endpoint)
        source_cache_.note(sender, from.source, table_[sender].incarnation(), listed.index);
    // Every member pings eventually, so other packets can skip this work.
    if (sender != no_slot) paths_.on_announced_source(table_[sender], listed);
    if (sender != no_slot && listed.as < announced_as::observed) paths_.on_other_source(table_, sender, from.source);
    return listed;
}

PEERKIT_DECL void engine_core::send_reply(packet_notes const& said, reply const& answer, origin const& from) {
    slot const sender = sender_slot(from);
    membership::announced_address const listed = note_source(said, from, sender);
    bool const proven = sender != no_slot && paths_.is_proven(*this, sender, from.source, listed);
    if (!proven && transport_.allowance() < detail::transport::overhead) return refuse(gossip_error::address_unproven);
    std::size_t const limit = proven ? limits::packet : transport_.allowance() - detail::transport::overhead;
    transport_.send(*this, from.source, sender, limit, [&](wire::packet_writer& packet) {
        if (answer.question_of != short_id{})
            transport_.write_ack_proof(*this, answer.question, answer.question_of, packet);
        for (std::size_t i = 0; i < answer.ack_count; ++i) packet.ack(answer.acks[i], incarnation_, ring_.epoch());
        if (answer.accuse_sender && sender != no_slot) (void)updates_.write_update(*this, sender, packet);
        if (sender != no_slot && (answer.reports_seen || from.is_behind)) {
            write_seen(sender, packet);
            next_seen_report_ = now() + tuning().probe_retry;
        }
        for (std::size_t i = 0; i < answer.announce_count; ++i)
            updates_.write_member(*this, answer.announces[i], packet);
        for (std::size_t i = 0; i < answer.entry_count; ++i) {
            auto const& store = entries_.store();
            if (store.holds(answer.entries[i]))
                packet.copy(wire::message_type::entry, store[answer.entries[i]].bytes());
        }
        // As in STUN, tell the sender its source address unless it already announces that as its own.
        if (answer.ack_count != 0 && sender != no_slot && listed.as != announced_as::endpoint)
            packet.observed(from.source);
        for (std::size_t i = 0; i < answer.want_count; ++i) {
            if (refuses(answer.wants[i].subject)) continue;
            if (try_spend(from, record_requests_)) packet.want(answer.wants[i].subject, answer.wants[i].known);
        }
        // Never challenge in reply to an ack, or two nodes could bounce packets forever.
        if (sender != no_slot && !proven && !said.has_ack && !answer.proof_asked)
            transport_.write_challenge(*this, sender, from.source, packet);
        // An ack's sender has just received these updates with the ping, so sending them again would waste
        // transmissions.
        if (has_pending_updates() && (!said.has_ack || updates_.size() > storm))
            updates_.piggyback_if_near(*this, sender, packet);
    });
}

/// The next anti-entropy step carries the acks and the address challenge too. In a separate datagram they might arrive
/// after the partner needs them.
PEERKIT_DECL void engine_core::reply_to_digest(packet_notes& said, reply& answer, origin const& from) {
    slot const sender = sender_slot(from);
    bool const proven =
        sender != no_slot && paths_.is_proven(*this, sender, from.source, note_source(said, from, sender));
    if (proven) transport_.allowance() = ~std::size_t{0};
    digest_sync_.on_comparison(*this, said, answer, from, transport_.allowance());
    if (!answer.empty()) send_reply(said, answer, from);
}

// ---- Prefetching ---------------------------------------------------------------------------------------------------

PEERKIT_DECL void engine_core::expect_following(byte_view datagram, byte_view after_that) noexcept {
    senders_[0] = senders_[1];
    if (after_that.size() >= wire::envelope::head) table_.expect(wire::envelope::sender_of(after_that));
    if (datagram.size() >= wire::envelope::head) senders_[1] = expect_sender(wire::envelope::sender_of(datagram));
}

PEERKIT_DECL engine_core::sender_at engine_core::expect_sender(short_id key) const noexcept {
    slot const at = table_.expect_row(key);
    transport_.keys().expect(at);
    contacts_.expect(at);
    source_cache_.expect(at);
    return {key, at};
}

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
