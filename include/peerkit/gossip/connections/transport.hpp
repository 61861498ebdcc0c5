// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Builds, encrypts and sends the engine's datagrams and TCP frames.
#ifndef PEERKIT_GOSSIP_CONNECTIONS_TRANSPORT_HPP
#define PEERKIT_GOSSIP_CONNECTIONS_TRANSPORT_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/crypto/pairing.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/connections/address_proofs.hpp>
#include <peerkit/gossip/connections/pair_keys.hpp>
#include <peerkit/gossip/detail/engine_view.hpp>
#include <peerkit/gossip/nat/path_selector.hpp>
#include <peerkit/gossip/nat/relay_path.hpp>
#include <peerkit/wire/detail/message.hpp>
#include <peerkit/wire/detail/path_messages.hpp>
#include <peerkit/wire/detail/user_message.hpp>
#include <peerkit/wire/envelope.hpp>

#include <cstddef>
#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// The engine's sending side. Packets are written in place in the outbox, so sending allocates and copies nothing:
/// each `fill(wire::packet_writer&)` writes the plaintext, and an empty packet is not sent.
///
/// A datagram for a member is sealed under a *pair key*, which the two nodes derive from each other's records. A node
/// that may lack this node's record first gets a *hello*, which needs only the network key.
///
/// Address validation works as in QUIC. Until a member has acknowledged a *challenge* at an address, that address gets
/// only small packets, and the responses to a datagram total at most three times its size.
class transport : component<connection_table, path_selector, policy_calls, ring, tcp_fallback> {
public:
    /// The bytes that a datagram adds to its plaintext.
    static constexpr std::size_t overhead = wire::envelope::head + wire::envelope::tail;
    static constexpr std::size_t max_unproven = path_selector::max_unproven;
    /// The plaintext limit for a response to an unproven address, which makes it three times the smallest request.
    static constexpr std::size_t max_unproven_response =
        3 * (overhead + wire::message_head + wire::request_view::head + 1) - overhead;

    explicit transport(crypto::siphash_key const& secret) noexcept : challenges_{secret} {}

    /// @name Datagrams
    /// @{
    /// Sends on the member's current path. If that is unproven, the packet starts with a challenge and is limited to
    /// `unproven_limit` bytes.
    template <typename Fill>
    void send(context node, slot to, Fill&& fill, std::size_t unproven_limit = max_unproven) {
        route const path = choose_route(node, to);
        send(node, path.where, to, path.proven ? limits::packet : unproven_limit, [&](wire::packet_writer& packet) {
            if (!path.proven) write_challenge(node, to, path.where, packet);
            fill(packet);
        });
    }
    /// Sends at most `limit` bytes on a given path. Does nothing if `to` is empty or the member has been forgotten.
    template <typename Fill>
    void send(context node, ip_endpoint const& to, slot receiver, std::size_t limit, Fill&& fill) {
        if (prepare(node, to, receiver)) respond(node, to, receiver, limit, fill);
    }
    /// Like `send`, for a member that has just used the pair key and so needs no hello. `IsDirect` skips the test for
    /// a relayed path.
    template <bool IsDirect = false, typename Fill>
    void respond(context node, ip_endpoint const& to, slot receiver, std::size_t limit, Fill&& fill) {
        bool const relayed = !IsDirect && is_relayed(to);
        draft datagram = begin_datagram(node, to, relayed, limit);
        fill(datagram.packet);
        if (!datagram.packet.empty()) finish_datagram(node, to, relayed, receiver, datagram);
    }
    /// Sends under the network key alone. The sender is unauthenticated, so the receiver trusts only signed content.
    template <typename Fill>
    void send_unpaired(context node, ip_endpoint const& to, Fill&& fill) {
        draft datagram = begin_datagram(node, to, false, limits::packet);
        fill(datagram.packet);
        if (!datagram.packet.empty()) finish_unpaired(node, to, next_envelope(node), datagram);
    }
    /// Relays a packet that another member has sealed. Returns false if there is no pair key for the receiver.
    PEERKIT_DECL bool forward(context node, ip_endpoint const& to, slot receiver, byte_view packet);
    /// @}

    /// @name TCP frames
    /// @{
    template <typename Fill>
    void send_frame(context node, stream_state& s, Fill&& fill) {
        draft frame = begin_frame(node, s);
        std::size_t const progress_report = frame.packet.size();
        fill(frame.packet);
        finish_frame(node, s, frame, progress_report);
    }
    /// Writes frames from the connection's `frame_scheduler` while its window has space.
    PEERKIT_DECL void send_scheduled(context node, stream_state& s);
    /// Relays a frame that another member has sealed.
    PEERKIT_DECL static void forward(context node, stream_id to, byte_view frame);
    /// Sends the `size` bytes that follow the space for the length prefix in `buffer`.
    PEERKIT_DECL static void send_sealed(context node, stream_id to, byte_span buffer, std::size_t size);
    /// @}

    /// Decompresses a received plaintext to at most `max_size` bytes, if necessary, and validates its messages.
    [[nodiscard, gnu::flatten]] PEERKIT_DECL static result<wire::packet_view> decode(context node, byte_span plain,
                                                                                     std::size_t max_size) noexcept;

    /// @name Handshake
    /// @{
    /// Sends this node's record and asks for the receiver's. If `receiver` is not `no_slot`, the hello also proves
    /// this node's identity to that member.
    PEERKIT_DECL void send_hello(context node, ip_endpoint const& to, slot receiver);
    /// Call before retransmitting a ping: sends the hello that was skipped because gossip should have made it needless.
    PEERKIT_DECL void send_skipped_hello(context node, ip_endpoint const& to, slot receiver);
    [[nodiscard]] bool acks_hello(std::uint64_t nonce, ip_endpoint const& from, time_point now) const noexcept {
        return challenges_.proves(nonce, short_id{}, from, now);
    }
    /// Call when a member stops responding, since it may have lost this node's record.
    PEERKIT_DECL static void require_handshake(context node, slot at) noexcept;
    /// Derives the key on first use. Returns null if the member is revoked or its record has no valid session key.
    [[nodiscard]] crypto::pair_key const* pair_key(context node, slot at) {
        crypto::pair_key const* const cached = keys_.find(at);
        return cached != nullptr ? cached : derive_pair_key(node, at);
    }
    [[nodiscard]] pair_keys& keys() noexcept { return keys_; }
    [[nodiscard]] pair_keys const& keys() const noexcept { return keys_; }
    /// @}

    /// @name Indirect acks
    /// A MAC under the pair key of prober and target, so that the helper between them cannot forge an ack.
    /// @{
    PEERKIT_DECL void write_ack_proof(context node, std::uint64_t nonce, short_id asker, wire::packet_writer& packet);
    [[nodiscard]] PEERKIT_DECL bool verify_ack_proof(context node, short_id subject, std::uint64_t nonce,
                                                     byte_view proof);
    /// @}

    /// @name Address validation
    /// @{
    /// Writes a ping whose ack proves that the member is at `where`. `mask` is XORed into the nonce.
    PEERKIT_DECL void write_challenge(const_context node, slot to, ip_endpoint const& where,
                                      wire::packet_writer& packet, std::uint64_t mask = 0) const noexcept;
    PEERKIT_DECL void send_challenge(context node, slot to, ip_endpoint const& where);
    [[nodiscard]] bool acks_challenge(std::uint64_t nonce, short_id sender, ip_endpoint const& from,
                                      time_point now) const noexcept {
        return challenges_.proves(nonce, sender, from, now);
    }
    /// Writes the acks that `answer` owes, plus a challenge if `where` is unproven, and marks both as sent.
    PEERKIT_DECL void write_acks(context node, reply& answer, slot sender, ip_endpoint const& where,
                                 wire::packet_writer& packet);
    /// Resets the anti-amplification limits for a received datagram.
    void on_datagram(std::size_t size) noexcept {
        allowance_ = size * 3;
        pinged_unproven_ = false;
    }
    /// The bytes that the current input may still cause to be sent to an unproven address.
    [[nodiscard]] std::size_t& allowance() noexcept { return allowance_; }
    /// Whether a response of `bytes` may go to `where`. For an unproven address they are deducted from the allowance
    /// now, even if the response is sent later.
    [[nodiscard]] PEERKIT_DECL bool may_respond(context node, slot to, ip_endpoint const& where,
                                                std::size_t bytes) noexcept;
    /// Whether this node may ping `subject` on another member's behalf. One datagram can trigger at most one ping to
    /// an unproven address.
    [[nodiscard]] PEERKIT_DECL bool may_ping_indirectly(context node, slot subject) noexcept;
    /// @}

private:
    struct route {
        ip_endpoint where;
        bool proven;
    };
    /// Space in the outbox. The plaintext starts at `text`, which leaves room for the headers.
    struct draft {
        byte_span buffer;
        byte_span text;
        wire::packet_writer packet;
    };
    /// Where the inner frame starts in a datagram for a relay.
    static constexpr std::size_t relayed_offset = wire::envelope::head + wire::detail::relayed_frame::head;

    [[nodiscard]] PEERKIT_DECL static route choose_route(context node, slot to);
    [[nodiscard]] PEERKIT_DECL bool prepare(context node, ip_endpoint const& to, slot receiver);
    [[nodiscard]] PEERKIT_DECL static bool should_know_us(const_context node, slot receiver) noexcept;
    [[nodiscard, gnu::noinline]] PEERKIT_DECL crypto::pair_key const* derive_pair_key(context node, slot at);
    [[nodiscard]] PEERKIT_DECL crypto::pair_key const* find_pair_key(context node, short_id member_key);

    [[nodiscard]] PEERKIT_DECL draft begin_datagram(context node, ip_endpoint const& to, bool relayed,
                                                    std::size_t limit);
    PEERKIT_DECL void finish_datagram(context node, ip_endpoint const& to, bool relayed, slot receiver,
                                      draft const& datagram);
    PEERKIT_DECL static void finish_unpaired(context node, ip_endpoint const& to, wire::envelope head,
                                             draft const& datagram);
    [[nodiscard]] PEERKIT_DECL static draft begin_frame(context node, stream_state& s);
    PEERKIT_DECL static void finish_frame(context node, stream_state& s, draft const& frame,
                                          std::size_t progress_report);
    [[nodiscard]] PEERKIT_DECL std::size_t max_relayed_size(context node, ip_endpoint const& path);
    PEERKIT_DECL void send_relayed(context node, ip_endpoint const& path, slot receiver, byte_span buffer,
                                   std::size_t size);

    [[nodiscard]] PEERKIT_DECL static wire::envelope next_envelope(context node) noexcept;
    [[nodiscard]] PEERKIT_DECL static std::size_t compress(context node, slot receiver, byte_span text,
                                                           std::size_t size) noexcept;
    [[nodiscard]] PEERKIT_DECL byte_span seal(context node, slot receiver, byte_span buffer, std::size_t plain_size);
    PEERKIT_DECL static void emit(context node, ip_endpoint const& to, slot receiver, byte_span datagram);

    pair_keys keys_;
    address_proofs challenges_;
    std::size_t allowance_ = 0;
    bool pinged_unproven_ = false;
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
