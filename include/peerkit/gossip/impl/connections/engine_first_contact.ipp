// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// engine: first contact. A node calls an address. The node there answers with its record, and accepts the caller as a
// member once the caller has proven that it knows the receiver's present run.
#ifndef PEERKIT_GOSSIP_IMPL_CONNECTIONS_ENGINE_FIRST_CONTACT_IPP
#define PEERKIT_GOSSIP_IMPL_CONNECTIONS_ENGINE_FIRST_CONTACT_IPP

#include <peerkit/gossip/engine_core.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

/// What an open frame says: it is a call (`hello` and `proof`), or the answer to one (`ack`).
struct engine_core::contact {
    wire::message_type kind{};
    std::uint64_t nonce = 0;
    byte_view record;
    byte_view proof;

    /// False if there is anything else in it.
    [[nodiscard]] bool read(wire::packet_view const& packet) noexcept {
        auto messages = packet.messages();
        for (wire::message m; messages.next(m);) {
            switch (m.type) {
            case wire::message_type::announce: record = m.record; break;
            case wire::message_type::proof: proof = m.record; break;
            case wire::message_type::hello:
            case wire::message_type::ack:
                kind = m.type;
                nonce = m.nonce;
                break;
            default: return false;
            }
        }
        return !record.empty() && (kind == wire::message_type::ack || !proof.empty());
    }
};

PEERKIT_DECL void engine_core::hello(ip_endpoint const& where, time_point now, outbox& out) {
    if (!active()) return;
    enter(now, &out);
    if (!paths_.may_contact(where)) return refuse(gossip_error::ruled_out);
    transport_.send_hello(*this, where, no_slot);
}

/// A datagram that any holder of the network key can have made, and anybody can have recorded; or no frame at all.
PEERKIT_DECL short_id engine_core::on_open_frame(byte_span bytes, ip_endpoint const& from) {
    auto const decoded = wire::envelope::decode(bytes);
    if (!decoded) {
        count_unopened(decoded.error(), bytes, from);
        return {};
    }
    wire::envelope const& head = *decoded;
    auto const frame = crypto::detail::open_frame(head, traits_.suite, options_.network, id_, nullptr, bytes,
                                                  [&](std::uint32_t id, crypto::nonce_view nonce, byte_view ad,
                                                      byte_span text) { return open(id, nonce, ad, text); });
    if (!frame) {
        count_unopened(frame.error(), bytes, from);
        return {};
    }
    if (head.sender == key_) {
        if (may_work_for(contact_budget::answer, head, from)) own_record_.on_own_frame(*this, *frame, from);
        return {};
    }
    auto const packet = wire::packet_view::parse(frame->plain);
    contact said;
    if (!packet) {
        ++counters_.malformed;
        return {};
    }
    if (!said.read(*packet)) {
        refuse(gossip_error::message_out_of_place);
        return {};
    }
    ++counters_.datagrams_accepted;
    if (said.kind == wire::message_type::ack) {
        on_called_back(said, head, from);
    } else {
        on_call(said, head, bytes, from);
    }
    return head.sender;
}

/// Takes what a frame costs from the budget of senders that have proven nothing yet.
PEERKIT_DECL bool engine_core::may_work_for(std::uint32_t cost, wire::envelope const& head, ip_endpoint const& from) {
    if (unproven_.take(cost, head, from.address, now())) return true;
    refuse(gossip_error::contact_over_budget);
    return false;
}

/// Handles the answer to a call: the record of the node at that address.
PEERKIT_DECL void engine_core::on_called_back(contact const& said, wire::envelope const& head,
                                              ip_endpoint const& source) {
    origin const from{source, head.sender};
    if (!transport_.acks_hello(said.nonce, source, now())) return refuse(gossip_error::unexpected_ack);
    reply answer;
    answer.answered = true;
    if (wire::record_view::trusted(said.record).short_id() == key_) {
        // The other node remembers a later record of this one than it has itself.
        return on_record(said.record, from, answer);
    }
    auto const held = [&] { return table_.find_same(wire::record_view::trusted(said.record)); };
    if (slot const same = held(); same != no_slot) {
        // It was called by its address alone, and may not know this node, or that it is held dead. This answer may be a
        // recording: what it says to a call with a proof counts.
        bool const dead = table_[same].state > member_state::suspect;
        if ((dead || (table_[same].met == 0 && transport_.keys().find(same) == nullptr)) &&
            may_work_for(contact_budget::answer, head, source))
            transport_.send_hello(*this, source, same);
        return;
    }
    bool const was_alive = is_live(table_.find(from.sender));
    on_record(said.record, from, answer);
    if (held() == no_slot) {
        // It began again below the incarnation that this node remembers, and continues above it once it knows.
        if (older_than_held(said.record)) exchange_at(from.source);
        return;
    }
    last_received_ = now();
    updates_.schedule(*this);
    if (!was_alive) begin_exchange(from);
}

PEERKIT_DECL bool engine_core::older_than_held(byte_view record) const noexcept {
    auto const key = wire::record_view::peek(record);
    slot const at = key ? table_.find(key->subject) : no_slot;
    return at != no_slot && key->incarnation < table_[at].incarnation();
}

/// Handles a call. A caller becomes a member if it proves that it knows this run of the node, with a key that only the
/// owner of its signed record has. Any other caller gets this node's record, in no more bytes than its call had, and
/// the node keeps nothing of it.
PEERKIT_DECL void engine_core::on_call(contact const& said, wire::envelope const& head, byte_view frame,
                                       ip_endpoint const& from) {
    auto const record = wire::record_view::parse(said.record);
    if (!record || record->short_id() != head.sender) return refuse_malformed();
    if (!admitted(record->id())) return refuse(gossip_error::not_admitted);
    bool const understood = shares_version(*record);
    if (!understood) refuse_version(*record, from);
    watch_for_address_conflict(*record, head, from);
    slot const before = table_.find(head.sender);
    bool const same_run = before != no_slot && equal(table_[before].record().run_key(), record->run_key());
    crypto::pair_key const* const known = same_run && understood ? transport_.pair_key(*this, before) : nullptr;
    crypto::pair_key made{};
    std::uint32_t cost = 0;
    if (known == nullptr || !proves(*known, said.proof, head, frame)) {
        bool const agrees = !same_run && understood && !record->run_key().empty() && has_tag(said.proof);
        cost = agrees ? contact_budget::agreement : contact_budget::answer;
        if (!may_work_for(cost, head, from)) return;
        if (!agrees || !agree({record->id(), record->run_key()}, made) || !proves(made, said.proof, head, frame)) {
            detail::wipe(made);
            return call_back(said.nonce, self_, from, frame.size()); // tells the other side why
        }
    }
    if (same_run && table_[before].window.accept(head.session, head.counter) != crypto::replay_verdict::fresh) {
        refuse(gossip_error::replayed);
        return ask_back(before, head, said.nonce, from);
    }

    reply answer;
    on_record(said.record, {.source = from, .sender = head.sender, .called = true, .row = before}, answer);
    slot const at = table_.find(head.sender);
    if (at == no_slot) return;
    if (table_[at].revoked() || !equal(table_[at].record().run_key(), record->run_key())) {
        // It was started with a lower incarnation than it had. It continues above the record that it gets, or leaves
        // if that is its revocation.
        return call_back(said.nonce, at, from, frame.size());
    }
    if (!same_run) {
        unproven_.give_back(cost, from.address, now());
        (void)transport_.keys().set(at, made);
        detail::wipe(made);
        (void)table_[at].window.accept(head.session, head.counter);
    }
    table_[at].met = 1;
    last_received_ = now();
    contacts_.heard.note(at, now());
    transport_.send(*this, from, at, frame.size() - detail::transport::overhead, [&](wire::packet_writer& packet) {
        packet.ack(said.nonce, incarnation_, ring_.epoch());
        // It can refute that it is dead.
        if (table_[at].state != member_state::alive) (void)updates_.write_update(*this, at, packet);
        updates_.piggyback(*this, packet);
    });
    updates_.schedule(*this);
}

/// A frame of a member counts as a replay, but may be new: the member goes on from an earlier session, or this node has
/// forgotten which frames it received. The answer to a question tells. The member may have forgotten this node as well,
/// so its own question, `asked`, is answered in the same packet; 0 if it asked nothing.
PEERKIT_DECL void engine_core::ask_back(slot sender, wire::envelope const& head, std::uint64_t asked,
                                        ip_endpoint const& from) {
    if (table_[sender].window.session <= head.session) return;
    if (!may_work_for(contact_budget::answer, head, from)) return;
    transport_.respond(*this, from, sender, detail::transport::max_unproven, [&](wire::packet_writer& packet) {
        if (asked != 0) packet.ack(asked, incarnation_, ring_.epoch());
        transport_.write_challenge(*this, sender, from, packet);
    });
}

/// Whether the caller claims to know this run of the node: it writes zeros otherwise.
PEERKIT_DECL bool engine_core::has_tag(byte_view proof) noexcept {
    proof = proof.first(wire::envelope::tail);
    return std::any_of(proof.begin(), proof.end(), [](std::byte b) { return b != std::byte{0}; });
}

/// Whether the caller has the secret that belongs to its record, and knows that of this node's present run.
PEERKIT_DECL bool engine_core::proves(crypto::pair_key const& key, byte_view proof, wire::envelope const& head,
                                      byte_view frame) const noexcept {
    std::array<std::byte, wire::envelope::tail> tag{};
    copy_bytes(proof.first(tag.size()), tag);
    wire::additional_data const ad{frame, options_.network, id_, true, nullptr};
    return open(key, head.key_id, wire::nonce_of(frame), ad.bytes(), tag) == crypto::seal_state::opened;
}

/// Answers a call with the record in row `tell`.
PEERKIT_DECL void engine_core::call_back(std::uint64_t nonce, slot tell, ip_endpoint const& to, std::size_t received) {
    if (table_[tell].record_bytes().size() + 2 * wire::message_head + 20 + detail::transport::overhead > received)
        return;
    transport_.send_unpaired(*this, to, limits::packet, [&](wire::packet_writer& packet) {
        packet.ack(nonce, incarnation_, ring_.epoch());
        packet.announce(table_[tell].record_bytes());
    });
}

/// A node that was not alive before has been reached: both learn what the other one knows.
PEERKIT_DECL void engine_core::begin_exchange(origin const& with) {
    if (!active()) return;
    slot const met = table_.find(with.sender);
    if (met != no_slot && table_[met].state == member_state::alive &&
        exchange_opens(exchange_reason::contact) == exchange_opening::compare)
        return digest_sync_.compare_with(*this, met);
    exchange_at(with.source);
    // If the stream fails, a comparison will do.
    if (!joined_) digest_sync_.expedite(*this);
}

/// Contacts a few dead members, so that partitions heal however long they lasted.
PEERKIT_DECL void engine_core::contact_dead() {
    next_contact_ = now() + jitter(rng(), tuning().contact_period, 20);
    std::size_t const wanted = std::min<std::size_t>(tuning().contacts, table_.count(member_state::dead));
    slot const end = table_.end();
    slot at = table_.any(rng());
    for (std::size_t contacted = 0, seen = 0; contacted < wanted && seen < end; ++seen, at = (at + 1) % end) {
        if (!table_[at].used || table_[at].state != member_state::dead) continue;
        ++contacted;
        // Perhaps it does not know this run of the node, or another one has its address now.
        if (table_[at].usable()) transport_.send_hello(*this, table_[at].endpoint(), at);
        // Datagrams may not pass, or be refused, because another node with this one's key has used newer sessions.
        // Every seventh time, so that each of up to six addresses has its turn.
        if (++contacted_ % 7 == 0) (void)connections_.dial_member(*this, at, purpose::exchange, 0);
        paths_.try_next_address(table_[at]);
    }
}

PEERKIT_DECL void engine_core::exchange_at(ip_endpoint const& where) {
    if (detail::push_pull::furthest_stage(*this, where) == detail::push_pull::stage::none && paths_.may_contact(where))
        (void)connections_.dial(*this, where, purpose::exchange, exchange_reason::contact);
}

/// Frames of another network or version are dropped without a reply; their cause is noted for people.
PEERKIT_DECL void engine_core::count_unopened(error const& why, byte_view frame, ip_endpoint const& from) noexcept {
    if (foreign_version(frame) != 0)
        refuse(gossip_error::other_version);
    else
        ++counters_.malformed;
    if (auto const cause = cause_of_unopened(traits_.suite, why, frame)) other_networks_.add(from, *cause, now());
}

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
