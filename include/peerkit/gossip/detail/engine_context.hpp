// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What all parts of an engine work with: this node, its members, the ways to send to them, and the other parts.
#ifndef PEERKIT_GOSSIP_DETAIL_ENGINE_CONTEXT_HPP
#define PEERKIT_GOSSIP_DETAIL_ENGINE_CONTEXT_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/description.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/core/network_id.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/crypto/detail/signed_bytes.hpp>
#include <peerkit/crypto/frame.hpp>
#include <peerkit/crypto/signed_record.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/access_lists.hpp>
#include <peerkit/gossip/counters.hpp>
#include <peerkit/gossip/detail/budget.hpp>
#include <peerkit/gossip/detail/connections/address_proofs.hpp>
#include <peerkit/gossip/detail/connections/connection_table.hpp>
#include <peerkit/gossip/detail/connections/pair_keys.hpp>
#include <peerkit/gossip/detail/connections/reordered_frames.hpp>
#include <peerkit/gossip/detail/detection/accusations.hpp>
#include <peerkit/gossip/detail/detection/probe.hpp>
#include <peerkit/gossip/detail/detection/prober.hpp>
#include <peerkit/gossip/detail/detection/ring.hpp>
#include <peerkit/gossip/detail/dissemination/digest_sync.hpp>
#include <peerkit/gossip/detail/dissemination/entries.hpp>
#include <peerkit/gossip/detail/dissemination/own_record.hpp>
#include <peerkit/gossip/detail/dissemination/updates.hpp>
#include <peerkit/gossip/detail/engine_state.hpp>
#include <peerkit/gossip/detail/journal.hpp>
#include <peerkit/gossip/detail/messaging/broadcasts.hpp>
#include <peerkit/gossip/detail/messaging/request_client.hpp>
#include <peerkit/gossip/detail/messaging/request_server.hpp>
#include <peerkit/gossip/detail/nat/own_addresses.hpp>
#include <peerkit/gossip/detail/nat/path_selector.hpp>
#include <peerkit/gossip/detail/nat/relay_path.hpp>
#include <peerkit/gossip/detail/nat/relay_server.hpp>
#include <peerkit/gossip/detail/policy_calls.hpp>
#include <peerkit/gossip/error.hpp>
#include <peerkit/gossip/event.hpp>
#include <peerkit/gossip/member_view.hpp>
#include <peerkit/gossip/name_policy.hpp>
#include <peerkit/gossip/outbox.hpp>
#include <peerkit/gossip/path.hpp>
#include <peerkit/gossip/tunables.hpp>
#include <peerkit/membership/detail/address_book.hpp>
#include <peerkit/membership/detail/contact_log.hpp>
#include <peerkit/membership/detail/endpoint_index.hpp>
#include <peerkit/membership/detail/plain_vector.hpp>
#include <peerkit/membership/detail/slot_index.hpp>
#include <peerkit/membership/detail/source_cache.hpp>
#include <peerkit/membership/detail/transmit_queue.hpp>
#include <peerkit/membership/member_table.hpp>
#include <peerkit/membership/shared_records.hpp>
#include <peerkit/membership/suspicion.hpp>
#include <peerkit/wire/detail/path_messages.hpp>
#include <peerkit/wire/envelope.hpp>
#include <peerkit/wire/message.hpp>
#include <peerkit/wire/record.hpp>
#include <peerkit/wire/record_block.hpp>
#include <peerkit/wire/stream.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

class flight_recorder;

/// What the parts of an engine (`broadcasts`, `requests` and the others) are given with each call. Here they also find
/// the time and the outbox of the call that the host has made, and each other.
class engine_context : public policy_calls, public detail::part_names {
public:
    struct options {
        network_id network{};
        description self; ///< at least one address
        gossip::tunables tunables = lan();
        /// The first incarnation: more than any used before, `max(stored + 1, unix time in microseconds)`. If others
        /// remember a higher one, theirs plus one is taken.
        std::uint64_t incarnation = 1;
        /// This host's own subnets, each with the host's address in it, without loopback and container bridges: they
        /// decide which of a member's addresses is tried first (`dial_rank`). Without any it is the first announced.
        std::vector<ip_prefix> subnets{};
        /// Announce, as the last address, the one that several members say they see this node at.
        bool advertise_observed = false;
        /// Lets engines on one thread keep one copy of each record that they have in common. Must outlive them.
        membership::shared_records* shared = nullptr;
        /// What becomes of two nodes with one name.
        name_policy names = name_policy::allow;
        /// Where this node may send to: addresses of members and the places that they are heard from, wherever it got
        /// them. An empty function allows all. Packets that arrive are answered all the same. Asked when an address is
        /// new; it must not throw.
        membership::contact_rule may_contact{};
        /// Records what the policies answer; null: nothing is recorded. Only `node::node_logic` sets it, because the
        /// answers belong to the inputs that it records.
        flight_recorder* recorder = nullptr;
        /// What this node does for others at most, while it announces `relay_capability`.
        gossip::relay_limits relay_limits{};
    };

    enum class life : std::uint8_t { fresh, running, leaving, left };

    // The host's call that is being handled.
    /// When it came.
    [[nodiscard]] time_point now() const noexcept { return now_; }
    /// Takes the actions that it leads to.
    [[nodiscard]] outbox& out() const noexcept { return *out_; }

    // The parts that others need.
    [[nodiscard]] gossip::accusations& accusations() noexcept { return accusations_; }
    [[nodiscard]] gossip::broadcasts& broadcasts() noexcept { return broadcasts_; }
    [[nodiscard]] gossip::entries& entries() noexcept { return entries_; }
    [[nodiscard]] gossip::own_addresses& own_addresses() noexcept { return own_addresses_; }
    [[nodiscard]] gossip::own_record& own_record() noexcept { return own_record_; }
    [[nodiscard]] connection_table& connections() noexcept { return connections_; }
    [[nodiscard]] connection_table const& connections() const noexcept { return connections_; }
    [[nodiscard]] path_selector& paths() noexcept { return paths_; }
    [[nodiscard]] path_selector const& paths() const noexcept { return paths_; }
    [[nodiscard]] gossip::probing& probing() noexcept { return probing_; }
    [[nodiscard]] gossip::relaying& relaying() noexcept { return relaying_; }
    [[nodiscard]] gossip::relaying const& relaying() const noexcept { return relaying_; }
    [[nodiscard]] gossip::repair& repair() noexcept { return repair_; }
    [[nodiscard]] gossip::requests& requests() noexcept { return requests_; }
    [[nodiscard]] gossip::serving& serving() noexcept { return serving_; }
    [[nodiscard]] gossip::updates& updates() noexcept { return updates_; }

    // This node.
    /// From the start until a leave has ended.
    [[nodiscard]] bool running() const noexcept { return active() || leaving(); }
    [[nodiscard]] bool leaving() const noexcept { return life_ == life::leaving; }
    /// Running, and not leaving.
    [[nodiscard]] bool active() const noexcept { return life_ == life::running; }
    [[nodiscard]] node_id const& id() const noexcept { return id_; }
    [[nodiscard]] short_id key() const noexcept { return key_; }
    /// Its own row in the table.
    [[nodiscard]] slot self_row() const noexcept { return self_; }
    [[nodiscard]] std::uint64_t incarnation() const noexcept { return incarnation_; }
    /// The incarnation with which this run of the node began: grows with every start.
    [[nodiscard]] std::uint64_t session() const noexcept { return session_; }
    /// The node continues with a higher first incarnation than it started with.
    void begin_session(std::uint64_t incarnation) noexcept {
        session_ = incarnation;
        frames_ = 0;
    }
    /// Signs this node's record anew and sends it to the others.
    [[nodiscard]] PEERKIT_DECL result<void> announce_self(std::uint64_t incarnation, bool left);
    /// This node's identity was given up for good, as `revocation` says: spreads that and leaves.
    PEERKIT_DECL void retire(wire::record_view const& revocation);
    /// Frames sent in this session.
    [[nodiscard]] std::uint64_t sent_frames() const noexcept { return frames_; }
    /// As the host gave them, but for what it changed since.
    [[nodiscard]] options const& chosen() const noexcept { return options_; }
    [[nodiscard]] network_id const& network() const noexcept { return options_.network; }
    [[nodiscard]] gossip::tunables const& numbers() const noexcept { return options_.tunables; }
    [[nodiscard]] gossip::counters& counted() noexcept { return counters_; }
    /// From the first exchange with another member until no other member is alive.
    [[nodiscard]] bool joined() const noexcept { return joined_; }
    /// Records and entries accepted so far.
    [[nodiscard]] std::uint64_t news() const noexcept { return news_; }
    void count_news() noexcept { ++news_; }
    /// Counts something that was not accepted.
    PEERKIT_DECL void refuse(gossip_error why) noexcept;
    /// Counts something that cannot be decrypted or decoded.
    void refuse_malformed() noexcept { ++counters_.malformed; }
    [[nodiscard]] policy_calls& rng() noexcept { return *this; }

    // Signatures.
    /// Memory for what is being signed.
    [[nodiscard]] crypto::signing_room& signing_room() noexcept { return signing_room_; }
    /// Whether the node `by` signed these bytes for this network and the purpose that `domain` names.
    [[nodiscard]] bool has_signed(node_id const& by, std::string_view domain, byte_view bytes, byte_view signature) {
        return verify(by, crypto::detail::bytes_to_sign(domain, network(), bytes, signing_room_), signature);
    }
    /// Whether the node that a record describes has signed it for this network.
    [[nodiscard]] bool verify_record(wire::record_view const& record) {
        byte_view const part = record.unsigned_part();
        return has_signed(record.id(), crypto::detail::announcement_domain_of(part), part, record.signature());
    }
    /// What this node's records say of its run.
    [[nodiscard]] byte_view run_block() const noexcept { return run_; }

    // What members cost. The member that sent a message pays for it; the address, if the member is not proven.
    /// Whether the sender may have something done that `budget` limits.
    [[nodiscard]] PEERKIT_DECL bool affords(origin const& from, shared_bucket& budget) noexcept;
    /// Checks a signature in a message with `check() -> bool`, if `budget` allows that. Counts why not.
    template <typename Check>
    [[nodiscard]] bool check_signature(origin const& from, shared_bucket& budget, Check&& check) {
        if (affords(from, budget)) return is_signed(from, std::forward<Check>(check));
        refuse(gossip_error::verify_over_budget);
        return false;
    }
    /// Whether the signature of a record is good and the budget allows to check it.
    [[nodiscard]] PEERKIT_DECL bool signed_well(wire::record_view const& record, origin const& from, reply& answer);

    // Which nodes may be members.
    [[nodiscard]] access_lists const& access() const noexcept { return access_; }
    /// Some nodes are not admitted, by the lists or by the policy.
    [[nodiscard]] bool guarded() const noexcept { return traits_.selective || !access().admits_all(); }
    /// Whether lists and policy admit a node.
    [[nodiscard]] bool admitted(node_id const& id) const noexcept {
        return (access().admits(id) && (!traits_.selective || admits(id))) || (!heirs_.empty() && inherits(id));
    }
    /// Whether this node serves an identity. This is the only access decision for routes that outlive a datagram.
    [[nodiscard]] PEERKIT_DECL bool serves(node_id const& id) const noexcept;
    /// Records that a stream or a pending request depends on a network key, so that its removal is noticed.
    void depend_on_key(std::uint32_t key_id) {
        if (std::find(keys_in_use_.begin(), keys_in_use_.end(), key_id) == keys_in_use_.end())
            keys_in_use_.push_back(key_id);
    }
    /// Whether the lists refuse a node of which only the short id is known.
    [[nodiscard]] bool refuses(short_id key) const noexcept {
        return !access().admits_all() && access().refuses(key) && (heirs_.empty() || !inherits(key));
    }

    // Members.
    [[nodiscard]] membership::member_table& table() noexcept { return table_; }
    [[nodiscard]] membership::member_table const& table() const noexcept { return table_; }
    /// The row of the member that sent a message; `no_slot` if it is not known.
    [[nodiscard]] slot sender_row(origin const& from) const noexcept { return table_.find(from.sender, from.row); }
    /// The row of the member with that id; `no_slot` if it is not known.
    [[nodiscard]] PEERKIT_DECL slot row_of(node_id const& id) const noexcept;
    /// Whether there is a row, and its member is alive or suspected.
    [[nodiscard]] bool lives(slot at) const noexcept {
        return at != no_slot && table_[at].state <= member_state::suspect;
    }
    /// A random alive member but this node and `except`. Falls back to a scan, so that it finds one if there is one.
    [[nodiscard]] PEERKIT_DECL slot random_alive(short_id except) noexcept;
    /// Accuses a member, as each of `accusers` does.
    PEERKIT_DECL void suspect(slot at, std::span<short_id const> accusers, cause why, short_id by = short_id{});
    PEERKIT_DECL void declare_dead(slot at, cause why, short_id by);
    /// How many members each update is sent to.
    [[nodiscard]] PEERKIT_DECL unsigned transmit_limit() const noexcept;

    /// Writes what is new of a member: its record, or the accusation. False if it does not fit.
    [[nodiscard]] PEERKIT_DECL bool write_update(slot at, wire::packet_writer& packet) const;
    /// Writes a member's record and, if it is suspected or dead, the accusation, so that no member gets one without the
    /// other.
    PEERKIT_DECL void write_member(slot at, wire::packet_writer& packet) const;
    /// Bytes that `write_member` takes.
    [[nodiscard]] PEERKIT_DECL std::size_t member_size(slot at) const noexcept;

    // Limits on what is sent to unproven addresses, and timeouts.
    static constexpr std::size_t unproven_room = path_selector::unproven_room;
    /// Bytes of a datagram around its plaintext.
    static constexpr std::size_t around = wire::envelope::head + wire::envelope::tail;
    /// Bytes of plaintext in the answer to a request, if it goes to an address that is not proven. With this the answer
    /// has three times the bytes of the smallest request.
    static constexpr std::size_t response_room =
        3 * (around + wire::message_head + wire::request_view::head + 1) - around;
    /// Whether a datagram of `bytes` may go to `where` because `to` asked for it. As long as the address is not proven,
    /// all answers to one datagram together have at most three times its bytes: this takes them from what is left. An
    /// answer that is sent later counts when it is asked for.
    [[nodiscard]] PEERKIT_DECL bool may_answer(slot to, ip_endpoint const& where, std::size_t bytes) noexcept;
    /// Whether this node may ping a member because a datagram of another one asks for it. While the member has not
    /// answered at its address, each datagram can ask for one such member.
    [[nodiscard]] PEERKIT_DECL bool may_ping_for_other(slot subject) noexcept;
    /// Returns how long to wait for an answer of a member, or of any with `no_slot`. At most one probe period.
    [[nodiscard]] PEERKIT_DECL duration answer_time(slot at) const noexcept;
    /// Returns after how long a ping to a member is repeated.
    [[nodiscard]] duration ping_patience(slot at) const noexcept {
        return std::max(numbers().probe_retry, answer_time(at));
    }

    // Sending.
    /// Builds one datagram in place: `fill(wire::packet_writer&)` writes the plaintext, of at most `room` bytes. Then
    /// it is sealed under the key that this node shares with the member `receiver`. An empty packet is not sent, and
    /// nothing without an address or to a member that is not known any more. A member that may not know this run of the
    /// node is called first (`has_spread`).
    template <typename Fill>
    void send(ip_endpoint const& to, slot receiver, std::size_t room, Fill&& fill) {
        if (receiver == no_slot || to.port == 0 || !prepare(to, receiver)) return;
        answer(to, receiver, room, std::forward<Fill>(fill));
    }
    /// The same for a member that has just sealed a datagram for this run of the node. A caller that knows the way to
    /// be direct saves the test for a relay with `IsDirect`.
    template <bool IsDirect = false, typename Fill>
    void answer(ip_endpoint const& to, slot receiver, std::size_t room, Fill&& fill) {
        bool const relayed = !IsDirect && is_relayed(to);
        room = std::min(room, relayed ? room_through(to) : limits::packet);
        byte_span const buffer = out().room(limits::datagram);
        byte_span const text = buffer.subspan(wire::envelope::head + (relayed ? relayed_offset : 0));
        wire::packet_writer packet{text.first(room)};
        fill(packet);
        if (packet.empty()) return;
        std::size_t const size = compressed(receiver, text, packet.size());
        if (relayed) [[unlikely]]
            send_through(to, receiver, buffer, size);
        else
            send_sealed(to, receiver, seal_for(receiver, buffer, size));
    }
    /// The same for anybody at an address who has the network key. It proves nothing, and the receiver believes nothing
    /// but what is signed.
    template <typename Fill>
    void send_open(ip_endpoint const& to, std::size_t room, Fill&& fill) {
        byte_span const buffer = out().room(limits::datagram);
        wire::packet_writer packet{buffer.subspan(wire::envelope::head, std::min(room, limits::packet))};
        fill(packet);
        if (!packet.empty()) send_sealed(to, no_slot, seal_open(next_head(), buffer, packet.size()));
    }
    /// Calls the node at an address: tells it of this node, and asks for its record. For the member `whom` the call
    /// proves that this node is the one it names; `no_slot` if it is not known who is there.
    PEERKIT_DECL void call(ip_endpoint const& to, slot whom);
    /// Before a ping is repeated: perhaps the member does not have this node's record after all (`has_spread`).
    PEERKIT_DECL void call_silent(ip_endpoint const& to, slot whom);
    /// Whether a nonce is that of a call to that address.
    [[nodiscard]] bool called(std::uint64_t nonce, ip_endpoint const& where) const noexcept {
        return proofs_.proves(nonce, short_id{}, where, now_);
    }
    /// The key that this node shares with a member; null if it is revoked, or its record has no valid run key.
    [[nodiscard]] crypto::pair_key const* key_of(slot at) {
        crypto::pair_key const* const held = pairs_.find(at);
        return held != nullptr ? held : make_key(at);
    }
    /// Writes what shows `asker`, whoever passes it on, that this node answers its question. Nothing if the two have no
    /// key in common.
    PEERKIT_DECL void prove_answer(std::uint64_t question, short_id asker, wire::packet_writer& packet);
    /// Whether `proof` is what `subject` has written in answer to that question of this node.
    [[nodiscard]] PEERKIT_DECL bool has_answered(short_id subject, std::uint64_t question, byte_view proof);
    /// A member does not answer: perhaps it does not know this run of the node.
    void doubt(slot at) noexcept { table_[at].met = 0; }
    /// The same to where a member is reached. As long as that address is not proven, the packet is small and begins
    /// with a ping that asks for the proof.
    template <typename Fill>
    void send(slot to, Fill&& fill, std::size_t room = unproven_room) {
        if (!paths_.members().empty()) paths_.members().on_use(*this, to);
        ip_endpoint const where = paths_.way_to(*this, to);
        bool const proven = paths_.way_is_proven(*this, to);
        send(where, to, proven ? limits::packet : room, [&](wire::packet_writer& packet) {
            if (!proven) ask_for_proof(to, where, packet);
            fill(packet);
        });
    }
    /// Acknowledges what the sender of a packet asks, and asks for a proof that it is at `where` if there is none yet.
    /// Notes both in `answer`, so that no other datagram repeats them.
    PEERKIT_DECL void write_proofs(reply& answer, slot sender, ip_endpoint const& where, wire::packet_writer& packet);
    /// Writes a ping whose answer proves that the member is at `where`.
    PEERKIT_DECL void ask_for_proof(slot to, ip_endpoint const& where, wire::packet_writer& packet) const noexcept;
    /// Sends such a ping by itself.
    PEERKIT_DECL void ping_for_proof(slot to, ip_endpoint const& where);
    /// Sends what another member has sealed: a packet in a datagram, or a frame on a stream. False if there is no key
    /// for the receiver.
    /// @{
    PEERKIT_DECL bool send_unchanged(ip_endpoint const& to, slot receiver, byte_view packet);
    PEERKIT_DECL void send_unchanged(stream_id to, byte_view frame);
    /// @}
    /// Builds one frame on a stream in place, as `send` builds a datagram.
    template <typename Fill>
    void send_frame(stream_state& s, Fill&& fill) {
        byte_span const buffer = out().room(wire::stream_prefix + limits::stream_frame);
        std::size_t const head = s.session.head();
        wire::packet_writer packet{
            buffer.subspan(wire::stream_prefix + head, limits::stream_frame - head - wire::envelope::tail)};
        if (s.flow.owes_report()) (void)packet.progress(s.flow.report());
        std::size_t const report = packet.size();
        fill(packet);
        s.flow.on_written(packet.size() - report, now());
        if (!packet.empty()) finish_frame(s, buffer, packet.size());
    }

    /// The messages of an opened frame, expanded first if they are compressed, to `most` bytes at most.
    [[nodiscard, gnu::flatten]] PEERKIT_DECL result<wire::packet_view> read_packet(byte_span plain,
                                                                                   std::size_t most) noexcept;

    // Watching members.
    [[nodiscard]] policy_traits const& traits() const noexcept { return traits_; }
    [[nodiscard]] membership::suspicion_set& suspicions() noexcept { return suspicions_; }
    [[nodiscard]] membership::suspicion_set const& suspicions() const noexcept { return suspicions_; }
    [[nodiscard]] gossip::ring& ring() noexcept { return ring_; }
    [[nodiscard]] gossip::ring const& ring() const noexcept { return ring_; }
    /// This node received nothing for three periods: it is cut off, or the last one left. It may then accuse by itself:
    /// no member would receive a wrong accusation.
    [[nodiscard]] PEERKIT_DECL bool lonely() const noexcept;
    /// When the latest valid datagram arrived.
    [[nodiscard]] time_point last_received() const noexcept { return last_received_; }
    /// Reports that a member responds only over TCP.
    PEERKIT_DECL void note_blocked(slot at);
    /// The timetable of a probe, stretched to the round trips of its subject.
    [[nodiscard]] PEERKIT_DECL probe_plan plan_for(slot subject) const noexcept;
    /// A member did not answer a probe.
    void note_silent(slot at) noexcept {
        paths_.addresses().silent(table_[at]);
        doubt(at);
    }
    /// A member answered a ping after so long.
    PEERKIT_DECL void measured(slot at, duration round_trip);
    /// The subject of a probe answered, at the address of that index.
    PEERKIT_DECL void subject_answered(probe const& p, std::size_t address, bool over_stream, bool through_helper);

    // Events.
    /// Makes an event about the member in row `at`, which may be this node.
    [[nodiscard]] PEERKIT_DECL event event_about(slot at, event_kind kind, cause why, short_id by,
                                                 ip_endpoint const& where, std::size_t count = 0) const noexcept;
    PEERKIT_DECL void notify(event const& e);
    /// A change of the member in row `at`, which `by` caused.
    PEERKIT_DECL void notify(event_kind kind, cause why, slot at, short_id by, std::uint32_t count = 0);
    /// Whether a conflict is new to the host. The losing record or entry goes on circulating.
    [[nodiscard]] PEERKIT_DECL bool first_conflict(short_id subject, std::uint64_t version) noexcept;
    /// This node has joined, through `by`.
    PEERKIT_DECL void tell_joined(cause why, short_id by, ip_endpoint const& where);
    /// How this node learnt something about `subject`.
    [[nodiscard]] PEERKIT_DECL static cause learnt(origin const& from, short_id subject) noexcept;

    // User data.
    /// Of a packet of updates, members and user data have so many bytes for themselves while they need them.
    [[nodiscard]] static std::size_t share_of(wire::packet_writer const& packet) noexcept {
        return packet.remaining() / 4;
    }
    /// Whether a host may send this. @par Errors those of `wire::check_topic`; `message_too_large`
    [[nodiscard]] PEERKIT_DECL static result<void> check_sendable(std::string_view topic, byte_view payload,
                                                                  std::size_t most) noexcept;

protected:
    PEERKIT_DECL engine_context(options chosen, node_id const& id, policy_traits const& traits,
                                std::array<std::uint64_t, 2> const& first_words);
    engine_context(engine_context&&) = default;
    PEERKIT_DECL ~engine_context() override;

    /// Checks a signature, whatever the budget.
    template <typename Check>
    [[nodiscard]] bool is_signed(origin const& from, Check&& check) {
        ++counters_.signatures_checked;
        if (check()) return true;
        charge_forgery(from);
        refuse(gossip_error::bad_signature);
        return false;
    }
    PEERKIT_DECL void charge_forgery(origin const& from) noexcept;
    [[nodiscard]] member_view view(slot at, member const& row) const noexcept {
        return {row, at == self_, &contacts_, at, &paths_.return_paths(), &entries_.held()};
    }
    /// There is news of members or entries to be sent.
    [[nodiscard]] bool has_news() const noexcept { return !updates_.empty() || entries_.held().queued() != 0; }
    PEERKIT_DECL void set_state(slot at, member_state state) noexcept;
    PEERKIT_DECL void note_name(slot at);
    PEERKIT_DECL void remember(slot at) noexcept;
    PEERKIT_DECL void attach_evidence(event& e, slot at) noexcept;
    PEERKIT_DECL void notify_if_alone();
    PEERKIT_DECL void begin_leaving();
    PEERKIT_DECL void finish_leaving();
    /// The head of the next frame of this node.
    [[nodiscard]] wire::envelope next_head() noexcept {
        wire::envelope head = next_frame();
        head.sender = key_;
        head.session = session_;
        head.counter = ++frames_;
        return head;
    }
    /// Whether a node takes the place of one that is admitted.
    [[nodiscard]] PEERKIT_DECL bool inherits(node_id const& id) const noexcept;
    [[nodiscard]] PEERKIT_DECL bool inherits(short_id key) const noexcept;
    /// Finds the successors that revocations name. After each change of one.
    PEERKIT_DECL void find_heirs();
    [[nodiscard, gnu::noinline]] PEERKIT_DECL crypto::pair_key const* make_key(slot at);
    /// Calls the member if it may not know this run. False if there is no key for it yet: it was called instead.
    [[nodiscard]] PEERKIT_DECL bool prepare(ip_endpoint const& to, slot receiver);
    /// Whether both nodes have been up for so long that the receiver has got this node's record from others. It is not
    /// called then, unless it does not answer a ping.
    [[nodiscard]] PEERKIT_DECL bool has_spread(slot receiver) const noexcept;
    /// Seals the next datagram of this node under the key that it shares with a member. The text begins behind the room
    /// for a head.
    [[nodiscard]] PEERKIT_DECL byte_span seal_for(slot receiver, byte_span buffer, std::size_t plain_size);
    /// The same under the network key.
    [[nodiscard]] PEERKIT_DECL byte_span seal_open(wire::envelope head, byte_span buffer,
                                                   std::size_t plain_size) noexcept;
    /// Where a frame begins in a datagram for a relay.
    static constexpr std::size_t relayed_offset = wire::envelope::head + wire::detail::relayed_frame::head;
    [[nodiscard]] PEERKIT_DECL std::size_t room_through(ip_endpoint const& way);
    PEERKIT_DECL void send_through(ip_endpoint const& way, slot receiver, byte_span buffer, std::size_t size);
    void send_sealed(ip_endpoint const& to, slot receiver, byte_span frame) {
        if (paths_.tcp_fallback().has_tunnels() && paths_.tcp_fallback().send(*this, to, receiver, frame)) [[unlikely]]
            return;
        ++counters_.datagrams_sent;
        counters_.bytes_sent += frame.size();
        out().send_datagram(to, frame.size());
    }

    [[nodiscard]] PEERKIT_DECL std::size_t compressed(slot receiver, byte_span room, std::size_t size) noexcept;
    PEERKIT_DECL void finish_frame(stream_state& s, byte_span buffer, std::size_t size);
    /// This node, as the handshakes and frames of its streams need it.
    [[nodiscard]] detail::stream_owner as_owner() noexcept {
        return {*this, traits_, options_.network, id_, session_, frames_};
    }
    /// The first `size` bytes of `buffer` behind the prefix are a frame: puts its length in front and sends it.
    PEERKIT_DECL void send_sealed(stream_id to, byte_span buffer, std::size_t size);

    options options_;
    policy_traits traits_;
    node_id id_{};
    short_id key_{};
    slot self_ = no_slot;
    std::uint64_t incarnation_ = 0;
    std::uint64_t session_ = 0;
    std::uint64_t frames_ = 0;
    life life_ = life::fresh;
    bool joined_ = false;
    std::uint64_t news_ = 0;
    std::optional<gossip_error> last_refusal_{};
    membership::member_table table_;
    membership::suspicion_set suspicions_;
    gossip::ring ring_;
    membership::contact_log contacts_;
    membership::detail::source_cache sources_known_;
    path_selector paths_;
    late_frames late_frames_;
    pair_keys pairs_;
    address_proofs proofs_;
    verify_budget verifies_;
    connection_table connections_;
    time_point now_{};
    outbox* out_ = nullptr;
    time_point last_received_{};    ///< a packet of any node of this network
    std::size_t allowance_ = 0;     ///< bytes that the sender of this datagram may still get at an unproven address
    bool pinged_for_other_ = false; ///< see `may_ping_for_other`
    bool watches_places_ = false;   ///< see `double_addresses`
    crypto::signing_room signing_room_;
    std::array<std::byte, wire::run_block::whole> run_{};
    gossip::counters counters_;
    gossip::journal journal_;
    access_lists access_;
    membership::detail::plain_vector<std::uint32_t> keys_in_use_; ///< see `depend_on_key`
    struct heir {
        node_id id, former;
    };
    membership::detail::plain_vector<heir> heirs_; ///< nodes that take the place of a revoked one
    detail::name_index names_;                     ///< empty where names need not be unique
    membership::detail::endpoint_index places_;
    evidence evidence_;                                             ///< of the state that is being left
    std::array<std::pair<short_id, std::uint64_t>, 8> conflicts_{}; ///< subjects and versions reported lately
    std::size_t conflict_at_ = 0;
    time_point blocked_told_{};

    gossip::own_record own_record_;
    gossip::updates updates_;
    gossip::probing probing_;
    gossip::accusations accusations_;
    gossip::entries entries_;
    gossip::repair repair_;
    gossip::own_addresses own_addresses_;
    gossip::broadcasts broadcasts_;
    gossip::requests requests_;
    gossip::serving serving_;
    gossip::relaying relaying_;
};

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
