// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/detail/engine_context.hpp.
#ifndef PEERKIT_GOSSIP_IMPL_ENGINE_CONTEXT_IPP
#define PEERKIT_GOSSIP_IMPL_ENGINE_CONTEXT_IPP

#include <peerkit/gossip/detail/engine_context.hpp>
#include <peerkit/gossip/flight_recorder.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

PEERKIT_DECL engine_context::engine_context(options chosen, node_id const& id, policy_traits const& traits,
                                            std::array<std::uint64_t, 2> const& first_words)
    : options_{std::move(chosen)}, traits_{traits}, id_{id}, key_{id.short_id()},
      table_{options_.tunables.max_members, first_words[0], options_.shared}, suspicions_{numbers().max_suspicions},
      sources_known_{first_words[1]}, paths_{std::move(options_.subnets), std::move(options_.may_contact)},
      proofs_{{first_words[1], first_words[0]}}, verifies_{numbers().verifies_per_second, first_words[1]},
      probing_{numbers()}, accusations_{numbers()}, entries_{numbers()}, repair_{numbers()},
      broadcasts_{numbers(), key_}, requests_{numbers()}, serving_{numbers()}, relaying_{options_.relay_limits} {
    if (options_.recorder == nullptr) return;
    for (std::uint64_t const word : first_words) options_.recorder->drew(word);
}

PEERKIT_DECL engine_context::~engine_context() = default;

PEERKIT_DECL bool engine_context::inherits(node_id const& id) const noexcept {
    node_id at = id;
    // Each step leads to an identity that was given up; they may name one another.
    for (std::size_t steps = 0; steps <= heirs_.size(); ++steps) {
        std::span<node_id const> const banned = access().banned();
        if (std::binary_search(banned.begin(), banned.end(), at)) return false;
        heir const* const found = heirs_.find_if([&](heir const& h) { return h.id == at; });
        if (found == nullptr) return false;
        at = found->former;
        if (access().admits(at) && (!traits_.selective || admits(at))) return true;
    }
    return false;
}

PEERKIT_DECL bool engine_context::inherits(short_id key) const noexcept {
    return heirs_.find_if([&](heir const& h) { return h.id.short_id() == key && inherits(h.id); }) != nullptr;
}

PEERKIT_DECL void engine_context::find_heirs() {
    heirs_.clear();
    table_.for_each([&](slot, member const& row) {
        if (!row.revoked()) return;
        if (node_id const successor = row.record().successor()) heirs_.push_back({successor, row.record().id()});
    });
}

PEERKIT_DECL void engine_context::refuse(gossip_error why) noexcept {
    counters_.refuse(why);
    last_refusal_ = why;
}

namespace detail {

/// Calls `f(byte_view)` with the member that a message is surely from, or else with the address that it came from.
template <typename F>
auto with_source(origin const& from, F&& f) {
    if (!from.proven()) return f(from.source.address.bytes());
    std::array<std::byte, sizeof(std::uint64_t)> member{};
    store_big(member.data(), static_cast<std::uint64_t>(from.sender));
    return f(byte_view{member});
}

} // namespace detail

PEERKIT_DECL bool engine_context::affords(origin const& from, shared_bucket& budget) noexcept {
    return detail::with_source(from, [&](byte_view source) { return verifies_.take(source, now(), budget); });
}

PEERKIT_DECL void engine_context::charge_forgery(origin const& from) noexcept {
    detail::with_source(from, [&](byte_view source) { verifies_.forged(source, now()); });
}

PEERKIT_DECL membership::slot engine_context::row_of(node_id const& id) const noexcept {
    slot const at = table_.find(id.short_id());
    return at != no_slot && table_[at].record().id() == id ? at : no_slot;
}

PEERKIT_DECL membership::slot engine_context::random_alive(short_id except) noexcept {
    slot const end = table_.end();
    bool const any_other = except == key_ && table_.count(member_state::alive) == table_.end();
    auto const fits = [&](slot at) {
        if (any_other) return at != self_; // no need to fetch a row that may be in no cache
        member const& row = table_[at];
        return row.used && at != self_ && row.state == member_state::alive && row.key != except;
    };
    for (int tries = 0; tries < 8; ++tries) {
        if (slot const at = table_.any(rng()); fits(at)) return at;
    }
    slot const first = table_.any(rng());
    for (slot i = 0; i < end; ++i) {
        if (slot const at = (first + i) % end; fits(at)) return at;
    }
    return no_slot;
}

PEERKIT_DECL bool engine_context::may_answer(slot to, ip_endpoint const& where, std::size_t bytes) noexcept {
    if (paths_.proven_at(*this, to, where)) return true;
    if (bytes > allowance_) {
        refuse(gossip_error::address_unproven);
        return false;
    }
    allowance_ -= bytes;
    return true;
}

PEERKIT_DECL bool engine_context::may_ping_for_other(slot subject) noexcept {
    if (paths_.way_is_proven(*this, subject) || !std::exchange(pinged_for_other_, true)) return true;
    refuse(gossip_error::address_unproven);
    return false;
}

PEERKIT_DECL void engine_context::ask_for_proof(slot to, ip_endpoint const& where,
                                                wire::packet_writer& packet) const noexcept {
    packet.ping(proofs_.nonce(table_[to].key, where, now()), incarnation_, ring_.epoch());
}

PEERKIT_DECL void engine_context::write_proofs(reply& answer, slot sender, ip_endpoint const& where,
                                               wire::packet_writer& packet) {
    if (answer.question_of != short_id{}) prove_answer(answer.question, answer.question_of, packet);
    for (std::size_t i = 0; i < answer.ack_count; ++i) packet.ack(answer.acks[i], incarnation_, ring_.epoch());
    if (answer.ack_count != 0 && paths_.announced(*this, sender, where).as != announced_as::endpoint)
        packet.observed(where);
    if (!answer.proof_asked && !paths_.proven_at(*this, sender, where)) ask_for_proof(sender, where, packet);
    answer.question_of = short_id{};
    answer.ack_count = 0;
    answer.proof_asked = true;
}

// Inline by its declaration: g++ warns if a definition repeats that after `noinline`.
crypto::pair_key const* engine_context::make_key(slot at) {
    wire::record_view const record = table_[at].record();
    byte_view const run = record.run_key();
    crypto::pair_key made{};
    // A revocation may carry a run key, because whoever has the identity can sign one.
    if (run.empty() || record.revoked() || !agree({record.id(), run}, made)) return nullptr;
    crypto::pair_key const* const kept = pairs_.set(at, made);
    wipe(made);
    return kept;
}

namespace detail {

/// The nonce of such a proof. No datagram has it, since no session is that high.
[[nodiscard]] inline auto answer_nonce(std::uint64_t question, short_id subject) noexcept {
    std::array<std::byte, 24> made{};
    store_big(made.data(), ~std::uint64_t{0});
    store_big(made.data() + 8, question);
    store_big(made.data() + 16, static_cast<std::uint64_t>(subject));
    return made;
}
inline constexpr std::string_view answer_domain{"peerkit/answer/2"};

} // namespace detail

PEERKIT_DECL void engine_context::prove_answer(std::uint64_t question, short_id asker, wire::packet_writer& packet) {
    slot const at = table_.find(asker);
    crypto::pair_key const* const key = at == no_slot || at == self_ ? nullptr : key_of(at);
    if (key == nullptr) return;
    std::array<std::byte, wire::detail::answer_proof_size> proof{};
    store_big(proof.data(), question);
    store_big(proof.data() + 8, next_frame().key_id);
    seal(*key, detail::answer_nonce(question, key_), as_bytes(detail::answer_domain), byte_span{proof}.subspan(12));
    (void)packet.proof_for(proof);
}

PEERKIT_DECL bool engine_context::has_answered(short_id subject, std::uint64_t question, byte_view proof) {
    slot const at = table_.find(subject);
    crypto::pair_key const* const key = at == no_slot || at == self_ ? nullptr : key_of(at);
    if (key == nullptr || proof.empty() || load_big<std::uint64_t>(proof.data()) != question) return false;
    std::array<std::byte, wire::envelope::tail> tag{};
    copy_bytes(proof.subspan(12), tag);
    return open(*key, load_big<std::uint32_t>(proof.data() + 8), detail::answer_nonce(question, subject),
                as_bytes(detail::answer_domain), tag) == crypto::seal_state::opened;
}

PEERKIT_DECL bool engine_context::prepare(ip_endpoint const& to, slot receiver) {
    bool const known = key_of(receiver) != nullptr;
    if (is_relayed(to)) return known;
    if (!known && table_[receiver].revoked()) return false;
    if (!known || (table_[receiver].met == 0 && !has_spread(receiver))) call(to, receiver);
    return known;
}

PEERKIT_DECL void engine_context::call_silent(ip_endpoint const& to, slot whom) {
    if (table_[whom].met == 0 && has_spread(whom) && !is_relayed(to)) call(to, whom);
}

PEERKIT_DECL bool engine_context::has_spread(slot receiver) const noexcept {
    time_point const later = std::max(table_[self_].since, table_[receiver].since);
    return now() - later > numbers().exchange_period;
}

PEERKIT_DECL void engine_context::call(ip_endpoint const& to, slot whom) {
    byte_span const buffer = out().room(limits::datagram);
    wire::packet_writer packet{buffer.subspan(wire::envelope::head, limits::packet)};
    (void)packet.announce(table_[self_].record_bytes());
    (void)packet.hello(proofs_.nonce(short_id{}, to, now()), incarnation_, ring_.epoch());
    // The answer holds the record of the one who is there, and is no longer than this.
    std::size_t const answer =
        whom == no_slot ? limits::packet : std::size_t{table_[whom].size} + 2 * wire::message_head + 32;
    std::size_t const least = 16, most = packet.remaining() - wire::message_head;
    std::size_t const missing = answer > packet.size() ? answer - packet.size() : 0;
    byte_span const proof = packet.body(wire::message_type::proof, std::clamp(missing, least, most));
    std::fill(proof.begin(), proof.end(), std::byte{0});
    wire::envelope head = next_head();
    crypto::pair_key const* const key = whom == no_slot ? nullptr : key_of(whom);
    if (key != nullptr) {
        head.encode(buffer.first<wire::envelope::head>());
        wire::additional_data const ad{buffer, options_.network, table_[whom].record().id(), true, nullptr};
        seal(*key, wire::nonce_of(buffer), ad.bytes(), proof.first(least));
    }
    send_sealed(to, no_slot, seal_open(head, buffer, packet.size()));
}

PEERKIT_DECL byte_span engine_context::seal_for(slot receiver, byte_span buffer, std::size_t plain_size) {
    byte_span const frame = buffer.first(around + plain_size);
    wire::envelope head = next_head();
    head.paired = true;
    head.encode(frame.first<wire::envelope::head>());
    seal(*key_of(receiver), wire::nonce_of(frame), wire::paired_data_of(frame), frame.subspan(wire::envelope::head));
    return frame;
}

PEERKIT_DECL byte_span engine_context::seal_open(wire::envelope head, byte_span buffer,
                                                 std::size_t plain_size) noexcept {
    return crypto::detail::seal_frame(
        head, options_.network, node_id{}, nullptr, buffer, plain_size,
        [&](crypto::nonce_view nonce, byte_view ad, byte_span text_then_tag) { seal(nonce, ad, text_then_tag); });
}

PEERKIT_DECL std::size_t engine_context::compressed(slot receiver, byte_span room, std::size_t size) noexcept {
    if (!traits_.compresses || receiver == no_slot || !table_[receiver].record().takes_compressed()) return size;
    return compress(room, size, counters_);
}

PEERKIT_DECL void engine_context::finish_frame(stream_state& s, byte_span buffer, std::size_t size) {
    byte_span const body = buffer.subspan(wire::stream_prefix);
    std::size_t const left = compressed(table_.find(s.partner), body.subspan(s.session.head()), size);
    send_sealed(s.id, buffer, s.session.seal(as_owner(), body, left));
    if (s.flow.paced()) connections_.arm(*this);
}

PEERKIT_DECL void engine_context::send_sealed(stream_id to, byte_span buffer, std::size_t size) {
    wire::write_stream_prefix(buffer.first<wire::stream_prefix>(), size);
    ++counters_.frames_sent;
    counters_.stream_bytes_sent += wire::stream_prefix + size;
    out().send_frame(to, wire::stream_prefix + size);
}

PEERKIT_DECL void engine_context::measured(slot at, duration round_trip) {
    contacts_.measured(at, round_trip);
    counters_.round_trips.add(round_trip);
}

PEERKIT_DECL event engine_context::event_about(slot at, event_kind kind, cause why, short_id by,
                                               ip_endpoint const& where, std::size_t count) const noexcept {
    event made{kind, why, table_[at].record().id(), table_[at].incarnation(), by, where};
    made.count = static_cast<std::uint32_t>(count);
    return made;
}

PEERKIT_DECL void engine_context::notify(event const& e) {
    journal_.note(now(), e.subject.short_id(), e.by, e.kind, e.why);
    out().notify(e);
}

PEERKIT_DECL void engine_context::tell_joined(cause why, short_id by, ip_endpoint const& where) {
    joined_ = true;
    out().notify(
        event_about(self_, event_kind::joined, why, by, paths_.real_address(*this, where), table_.reachable()));
}

PEERKIT_DECL cause engine_context::learnt(origin const& from, short_id subject) noexcept {
    if (from.introduced) return cause::requested;
    return from.in_exchange ? cause::state_exchange : from.sender == subject ? cause::contacted : cause::announced;
}

PEERKIT_DECL result<void> engine_context::check_sendable(std::string_view topic, byte_view payload,
                                                         std::size_t most) noexcept {
    if (auto ok = wire::check_topic(topic); !ok) return ok;
    if (payload.size() > most) return fail(gossip_error::message_too_large, payload.size(), "payload");
    return {};
}

PEERKIT_DECL void engine_context::write_member(slot at, wire::packet_writer& packet) const {
    if (!table_[at].used) return; // dropped since the member was asked for
    member_state const state = table_[at].state;
    if (packet.remaining() < member_size(at) || !packet.announce(table_[at].record_bytes())) return;
    if (state == member_state::suspect || state == member_state::dead) (void)write_update(at, packet);
}

PEERKIT_DECL bool engine_context::lonely() const noexcept {
    return now() - last_received_ > numbers().probe_period * 3;
}

PEERKIT_DECL probe_plan engine_context::plan_for(slot subject) const noexcept {
    return stretched(probe_times(numbers()), answer_time(subject), answer_time(no_slot));
}

PEERKIT_DECL unsigned engine_context::transmit_limit() const noexcept {
    return std::min(membership::detail::max_transmits,
                    numbers().retransmit_factor * membership::decades(table_.reachable()));
}

PEERKIT_DECL bool engine_context::write_update(slot at, wire::packet_writer& packet) const {
    member const& row = table_[at];
    switch (row.state) {
    case member_state::alive:
    case member_state::left: return packet.announce(row.record_bytes());
    case member_state::suspect:
        return packet.accuse(wire::message_type::suspect, row.key, row.incarnation(),
                             suspicions_[row.suspicion].names());
    case member_state::dead:
        return packet.accuse(wire::message_type::dead, row.key, row.incarnation(), std::span{&key_, 1},
                             row.forced_out() ? wire::dead_flags::forced_out : 0);
    }
    return false;
}

PEERKIT_DECL std::size_t engine_context::member_size(slot at) const noexcept {
    member const& row = table_[at];
    std::size_t const record = wire::message_head + row.record_bytes().size();
    std::size_t const accusers = row.state == member_state::suspect ? suspicions_[row.suspicion].names().size()
                                 : row.state == member_state::dead  ? 1
                                                                    : 0;
    if (accusers == 0) return record;
    return record + wire::message_head + wire::detail::accusation_head + 8 * accusers + (row.forced_out() ? 1 : 0);
}

PEERKIT_DECL duration engine_context::answer_time(slot at) const noexcept {
    return std::min(contacts_.timeout(at), numbers().probe_period);
}

PEERKIT_DECL result<wire::packet_view> engine_context::read_packet(byte_span plain, std::size_t most) noexcept {
    if (traits_.compresses) {
        auto const whole = expand(plain, most, counters_);
        if (!whole) return fail(whole.error());
        plain = *whole;
    }
    return wire::packet_view::parse(plain);
}

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
