// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The UDP handshake, and reconnection to dead members.
#ifndef PEERKIT_GOSSIP_CONNECTIONS_ENGINE_FIRST_CONTACT_IPP
#define PEERKIT_GOSSIP_CONNECTIONS_ENGINE_FIRST_CONTACT_IPP

#include <peerkit/gossip/engine_core.hpp>
#include <peerkit/gossip/members/eviction.hpp>
#include <peerkit/gossip/members/tombstones.hpp>

#include <algorithm>
#include <array>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

// A hello carries the sender's record under the network key, and the receiver returns its own. Anyone can replay a
// hello, so the receiver stays stateless until one also carries a MAC under the pair key of its current session.

/// The contents of an unpaired datagram: a record, with either `hello` and `proof`, or `ack`.
struct engine_core::hello_packet {
    wire::message_type kind{};
    std::uint64_t nonce = 0;
    byte_view record;
    byte_view proof;

    /// Returns false if the packet contains anything else.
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

/// Handles a datagram that has no pair key. It may be junk, a replay, or the work of anyone with the network key.
PEERKIT_DECL short_id engine_core::on_unpaired_datagram(byte_span bytes, ip_endpoint const& from) {
    auto const decoded = wire::envelope::decode(bytes);
    if (!decoded) {
        count_undecryptable(decoded.error(), bytes, from);
        return {};
    }
    wire::envelope const& head = *decoded;
    auto const frame = crypto::detail::open_frame(head, traits_.suite, options_.network, id_, nullptr, bytes,
                                                  [&](std::uint32_t id, crypto::nonce_view nonce, byte_view ad,
                                                      byte_span text) { return policies_->open(id, nonce, ad, text); });
    if (!frame) {
        count_undecryptable(frame.error(), bytes, from);
        return {};
    }
    if (head.sender == key_) {
        if (try_spend_unproven(contact_budget::answer, head, from)) own_record_.on_own_frame(*this, *frame, from);
        return {};
    }
    auto const packet = wire::packet_view::parse(frame->plain);
    hello_packet message;
    if (!packet) {
        ++counters_.malformed;
        return {};
    }
    if (!message.read(*packet)) {
        refuse(gossip_error::message_out_of_place);
        return {};
    }
    ++counters_.datagrams_accepted;
    if (message.kind == wire::message_type::ack) {
        on_hello_ack(message, head, from);
    } else {
        on_hello(message, head, bytes, from);
    }
    return head.sender;
}

/// Unauthenticated senders share a budget of their own, so a flood of hellos cannot starve members.
PEERKIT_DECL bool engine_core::try_spend_unproven(std::uint32_t cost, wire::envelope const& head,
                                                  ip_endpoint const& from) {
    if (unproven_budget_.take(cost, head, from.address, now())) return true;
    refuse(gossip_error::contact_over_budget);
    return false;
}

PEERKIT_DECL void engine_core::on_hello_ack(hello_packet const& message, wire::envelope const& head,
                                            ip_endpoint const& source) {
    origin const from{source, head.sender};
    if (!transport_.acks_hello(message.nonce, source, now())) return refuse(gossip_error::unexpected_ack);
    packet_notes said;
    reply answer;
    said.answered = true;
    if (wire::record_view::trusted(message.record).short_id() == key_) {
        // The responder remembers a later incarnation of this node.
        return on_record(message.record, from, said, answer);
    }
    auto const find_record = [&] { return table_.find_same(wire::record_view::trusted(message.record)); };
    if (slot const same = find_record(); same != no_slot) {
        // The hello was anonymous, so the responder may not know this node, or that it is considered dead here. This
        // ack proves nothing, since it may be a replay; the ack to an authenticated hello will.
        bool const dead = table_[same].state > member_state::suspect;
        if ((dead || (table_[same].met == 0 && transport_.keys().find(same) == nullptr)) &&
            try_spend_unproven(contact_budget::answer, head, source))
            transport_.send_hello(*this, source, same);
        return;
    }
    bool const was_alive = is_live(table_.find(from.sender));
    on_record(message.record, from, said, answer);
    if (find_record() == no_slot) {
        // It restarted below the incarnation that this node remembers. A state exchange lets it continue above that.
        if (is_stale_record(message.record)) exchange_at(from.source);
        return;
    }
    last_received_ = now();
    transitions_.on_heard_from(*this, find_record());
    updates_.schedule(*this);
    if (!was_alive) begin_exchange(from);
}

PEERKIT_DECL bool engine_core::is_stale_record(byte_view record) const noexcept {
    auto const key = wire::record_view::peek(record);
    slot const at = key ? table_.find(key->subject) : no_slot;
    return at != no_slot && key->incarnation < table_[at].incarnation();
}

/// The sender becomes a member only if its hello is authenticated. Otherwise it just gets this node's record, with
/// which it can derive the pair key and try again.
PEERKIT_DECL void engine_core::on_hello(hello_packet const& message, wire::envelope const& head, byte_view frame,
                                        ip_endpoint const& from) {
    auto const record = wire::record_view::parse(message.record);
    if (!record || record->short_id() != head.sender) return refuse_malformed();
    if (!admitted(record->id())) return refuse(gossip_error::not_admitted);
    bool const is_compatible = shares_version(*record);
    // An older release would take a response for admission, whereas a node of another version learns the cause from it.
    if (!is_supported(*record) && refuse_version(*record, from) == gossip_error::release_too_old) return;
    watch_for_address_conflict(*record, head, from);
    slot const previous = table_.find(head.sender);
    bool const same_session = previous != no_slot && equal(table_[previous].record().run_key(), record->run_key());
    crypto::pair_key const* const cached =
        same_session && is_compatible ? transport_.pair_key(*this, previous) : nullptr;
    crypto::pair_key derived{};
    std::uint32_t cost = 0;
    if (cached == nullptr || !verify_hello(*cached, message.proof, head, frame)) {
        bool const must_derive =
            !same_session && is_compatible && !record->run_key().empty() && claims_pair_key(message.proof);
        bool const must_screen = traits_.screens_records && is_compatible && table_.find_same(*record) == no_slot;
        cost = must_derive || must_screen ? contact_budget::agreement : contact_budget::answer;
        if (!try_spend_unproven(cost, head, from)) return;
        // As above, a response would look like admission.
        if (previous == no_slot && table_.size() >= table_.max_size() &&
            membership::eviction{table_, self_, rng()}.victim_for(*record) == no_slot) {
            table_overflows_.add(now());
            return refuse(gossip_error::table_full);
        }
        if (!must_derive || !policies_->agree(network(), {record->id(), record->run_key()}, derived) ||
            !verify_hello(derived, message.proof, head, frame)) {
            detail::wipe(derived);
            if (must_screen && !accepts_greeting(*record, from)) return;
            return send_hello_ack(message.nonce, self_, from, frame.size()); // the record also shows our versions
        }
    }
    if (same_session && table_[previous].window.accept(head.session, head.counter) != crypto::replay_verdict::fresh) {
        refuse(gossip_error::replayed);
        return challenge_stale_session(previous, head, message.nonce, from);
    }

    packet_notes said;
    reply answer;
    on_record(message.record, {.source = from, .sender = head.sender, .called = true, .row = previous}, said, answer);
    slot const at = table_.find(head.sender);
    if (at == no_slot) return;
    if (table_[at].revoked() || !equal(table_[at].record().run_key(), record->run_key())) {
        // The sender's record is outdated. Given the newer one, it continues above that incarnation, or leaves if it is
        // revoked.
        return send_hello_ack(message.nonce, at, from, frame.size());
    }
    if (!same_session) {
        unproven_budget_.give_back(cost, from.address, now());
        (void)transport_.keys().set(at, derived);
        detail::wipe(derived);
        (void)table_[at].window.accept(head.session, head.counter);
    }
    table_[at].met = 1;
    last_received_ = now();
    contacts_.heard.note(at, now());
    transitions_.on_heard_from(*this, at);
    transport_.send(*this, from, at, frame.size() - detail::transport::overhead, [&](wire::packet_writer& packet) {
        packet.ack(message.nonce, incarnation_, ring_.epoch());
        // Give it the chance to refute.
        if (table_[at].state != member_state::alive) (void)updates_.write_update(*this, at, packet);
        updates_.piggyback_if_near(*this, at, packet);
    });
    updates_.schedule(*this);
}

/// A frame from an earlier session looks like a replay, but the member may have been rolled back, or this node may have
/// lost its replay window. A challenge settles that. The member may be rejecting this node's frames too, so its ping,
/// if any, is acked in the same packet.
PEERKIT_DECL void engine_core::challenge_stale_session(slot sender, wire::envelope const& head,
                                                       std::uint64_t ping_nonce, ip_endpoint const& from) {
    if (table_[sender].window.session <= head.session) return;
    if (!try_spend_unproven(contact_budget::answer, head, from)) return;
    transport_.respond(*this, from, sender, detail::transport::max_unproven, [&](wire::packet_writer& packet) {
        if (ping_nonce != 0) packet.ack(ping_nonce, incarnation_, ring_.epoch());
        // Bound to the known session, or a replayed ack from just before a renewal would rewind the window.
        transport_.write_challenge(*this, sender, from, packet, table_[sender].window.session);
    });
}

/// An anonymous hello has zeros in place of the MAC. Testing for them avoids a key agreement.
PEERKIT_DECL bool engine_core::claims_pair_key(byte_view proof) noexcept {
    proof = proof.first(wire::envelope::tail);
    return std::any_of(proof.begin(), proof.end(), [](std::byte b) { return b != std::byte{0}; });
}

/// Verifies the MAC, which shows that the sender owns its record and knows this node's current session.
PEERKIT_DECL bool engine_core::verify_hello(crypto::pair_key const& key, byte_view proof, wire::envelope const& head,
                                            byte_view frame) const noexcept {
    std::array<std::byte, wire::envelope::tail> tag{};
    copy_bytes(proof.first(tag.size()), tag);
    wire::additional_data const ad{frame, options_.network, id_, true, nullptr};
    return policies_->open(key, head.key_id, wire::nonce_of(frame), ad.bytes(), tag) == crypto::seal_state::opened;
}

/// Responds with the record of `subject`, unless that would be larger than the hello.
PEERKIT_DECL void engine_core::send_hello_ack(std::uint64_t nonce, slot subject, ip_endpoint const& to,
                                              std::size_t received) {
    if (table_[subject].record_bytes().size() + 2 * wire::message_head + 20 + detail::transport::overhead > received)
        return;
    transport_.send_unpaired(*this, to, [&](wire::packet_writer& packet) {
        packet.ack(nonce, incarnation_, ring_.epoch());
        packet.announce(table_[subject].record_bytes());
    });
}

/// Synchronises state with a node that is new or has come back.
PEERKIT_DECL void engine_core::begin_exchange(origin const& from) {
    if (!active()) return;
    slot const partner = table_.find(from.sender);
    if (partner != no_slot && table_[partner].state == member_state::alive &&
        policies_->exchange_opens(exchange_reason::contact) == exchange_opening::compare)
        return digest_sync_.compare_with(*this, partner);
    exchange_at(from.source);
    // If TCP fails, anti-entropy over UDP will do.
    if (!joined_) digest_sync_.expedite(*this);
}

/// Retries a few dead members, so that a partition heals however long it lasted.
PEERKIT_DECL void engine_core::reconnect_dead() {
    next_reconnect_ = now() + jitter(rng(), load_.stretch(tuning().contact_period), 20);
    membership::detail::list_newest_first(table_, member_state::dead, reconnect_candidates_);
    // The other side of a partition is usually among the latest deaths, but churn may have buried it since. Attempts
    // therefore take turns sampling the latest deaths, a wider window, and all of them.
    std::size_t const latest = std::max<std::size_t>(table_.reachable(), tuning().contacts);
    std::array const windows{latest, latest * 16, table_.size()};
    for (unsigned i = 0; i < tuning().contacts && !reconnect_candidates_.empty(); ++i) {
        std::uint64_t const window =
            std::min(windows[reconnect_attempts_ % windows.size()], reconnect_candidates_.size());
        slot* const chosen = &reconnect_candidates_[static_cast<std::size_t>(uniform(rng(), window))];
        slot const at = *chosen;
        reconnect_candidates_.erase(chosen);
        // A hello, not a ping: it may have lost this node's record, or another node may have its address now.
        if (table_[at].usable()) transport_.send_hello(*this, table_[at].endpoint(), at);
        // UDP may be blocked, or rejected because a clone of this node has used later sessions, so try TCP
        // occasionally. Seven is coprime with up to six addresses, so each gets its turn.
        if (++reconnect_attempts_ % 7 == 0) (void)connections_.dial_member(*this, at, purpose::exchange, 0);
        paths_.try_next_address(table_[at]);
    }
}

PEERKIT_DECL void engine_core::exchange_at(ip_endpoint const& where) {
    if (detail::push_pull::furthest_stage(*this, where) == detail::push_pull::stage::none && paths_.may_contact(where))
        (void)connections_.dial(*this, where, purpose::exchange, exchange_reason::contact);
}

/// Frames of another network or version get no reply, but their cause is recorded for the operator.
PEERKIT_DECL void engine_core::count_undecryptable(error const& why, byte_view frame,
                                                   ip_endpoint const& from) noexcept {
    if (foreign_version(frame) != 0)
        refuse(gossip_error::other_version);
    else
        ++counters_.malformed;
    if (auto const cause = cause_of_unopened(traits_.suite, why, frame)) other_networks_.add(from, *cause, now());
}

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
