// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A node played by the test: signs records, seals and opens frames, says whatever the test wants said.
#ifndef PEERKIT_TESTS_SUPPORT_PUPPET_HPP
#define PEERKIT_TESTS_SUPPORT_PUPPET_HPP

#include <peerkit/core/description.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/network_id.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/crypto/detail/frame.hpp>
#include <peerkit/crypto/detail/signed_bytes.hpp>
#include <peerkit/crypto/detail/signed_record.hpp>
#include <peerkit/crypto/fake.hpp>
#include <peerkit/crypto/pairing.hpp>
#include <peerkit/gossip/connections/stream_session.hpp>
#include <peerkit/gossip/outbox.hpp>
#include <peerkit/wire/detail/message.hpp>
#include <peerkit/wire/envelope.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace tests {

using bytes = std::vector<std::byte>;

/// A message with its own copies of what it refers to.
struct heard {
    peerkit::wire::message_type type{};
    std::uint64_t nonce = 0;
    peerkit::short_id subject{};
    std::uint64_t incarnation = 0;
    std::uint32_t count = 0;
    std::uint8_t flags = 0;
    std::vector<peerkit::short_id> accusers{};
    bytes record{};
    peerkit::ip_endpoint where{};
    std::uint32_t epoch = 0;

    [[nodiscard]] peerkit::wire::record_view view() const { return peerkit::wire::record_view::trusted(record); }
};

inline std::vector<heard> read_messages(peerkit::byte_view plain) {
    std::vector<heard> all;
    auto const packet = peerkit::wire::packet_view::parse(plain);
    if (!packet) return all;
    auto messages = packet->messages();
    for (peerkit::wire::message m; messages.next(m);) {
        heard h{m.type,   m.nonce, m.subject, m.incarnation, m.count, m.flags, {}, {m.record.begin(), m.record.end()},
                m.where()};
        h.epoch = m.epoch;
        h.accusers.assign(m.accuser_list().begin(), m.accuser_list().end());
        all.push_back(std::move(h));
    }
    return all;
}

/// The world all puppets and engines of a test live in.
struct world_keys {
    peerkit::network_id network{};
    peerkit::crypto::fake_sealing sealing{7};
};

inline peerkit::ip_endpoint address_of(std::uint64_t seed) {
    return {peerkit::ip_address::v4(10, 0, static_cast<std::uint8_t>(seed >> 8U), static_cast<std::uint8_t>(seed)),
            9000};
}

inline peerkit::description description_of(std::uint64_t seed) {
    peerkit::description d;
    d.name = "n" + std::to_string(seed);
    d.gossip_port = 9000;
    d.addresses.push_back({address_of(seed).address, 0, peerkit::address_kind::local});
    return d;
}

/// `accusers` in the order the wire wants.
inline std::vector<peerkit::short_id> ascending(std::vector<peerkit::short_id> accusers) {
    std::sort(accusers.begin(), accusers.end());
    return accusers;
}

struct puppet_session;

struct puppet {
    explicit puppet(std::uint64_t number) : puppet{peerkit::crypto::fake_identity{number}, number} {}
    /// One that has the key of another node.
    explicit puppet(peerkit::crypto::fake_identity const& who, std::uint64_t number = 0)
        : identity{who}, seed{number}, where{address_of(number)}, self{description_of(number)} {}

    [[nodiscard]] peerkit::node_id id() const { return identity.id(); }
    [[nodiscard]] peerkit::short_id key() const { return identity.id().short_id(); }

    /// A signed record of this puppet.
    [[nodiscard]] bytes record(std::uint64_t with_incarnation, bool left = false) const {
        bytes made(peerkit::limits::record);
        auto const run = peerkit::wire::run_block{versions.lowest, versions.highest, run_key()}.encode();
        bytes blocks(run.begin(), run.end());
        blocks.insert(blocks.end(), more_blocks.begin(), more_blocks.end());
        auto const view =
            peerkit::crypto::sign_record(identity, keys.network, self, with_incarnation, left, made, blocks);
        made.resize(view ? view->size() : 0);
        return made;
    }
    [[nodiscard]] bytes record() const { return record(incarnation); }

    /// What its record says of its run.
    [[nodiscard]] peerkit::crypto::run_key run_key() const {
        return peerkit::crypto::plain_run{identity.id(), session}.key();
    }
    /// What it shares with another node.
    [[nodiscard]] peerkit::crypto::pair_key pair_with(peerkit::crypto::run_key const& other) const {
        peerkit::crypto::pair_key made{};
        (void)peerkit::crypto::plain_run{identity.id(), session}.agree(keys.network, {}, {{}, other}, made);
        return made;
    }
    [[nodiscard]] peerkit::crypto::pair_key pair_with(peerkit::node_id const& other) const {
        return pair_with(peerkit::crypto::plain_run{other, others_session}.key());
    }

    /// A datagram for `to` (zero: for anyone) whose plaintext `fill(packet_writer&)` writes.
    template <typename Fill>
    [[nodiscard]] bytes datagram(peerkit::node_id const& to, Fill&& fill) {
        if (!to) return seal(to, nullptr, peerkit::limits::datagram, static_cast<Fill&&>(fill));
        bytes buffer(peerkit::limits::datagram);
        std::size_t const size = write(buffer, static_cast<Fill&&>(fill));
        return sealed_for(to, std::move(buffer), size);
    }
    /// The same with a plaintext that may be anything.
    [[nodiscard]] bytes datagram_of(peerkit::node_id const& to, peerkit::byte_view plain) {
        using peerkit::wire::envelope;
        bytes buffer(envelope::head + plain.size() + envelope::tail);
        peerkit::copy_bytes(plain, peerkit::byte_span{buffer}.subspan(envelope::head));
        return sealed_for(to, std::move(buffer), plain.size());
    }
    /// A call, with the proof that this is the node in its record. Without a receiver it proves nothing.
    [[nodiscard]] bytes call(peerkit::node_id const& to, std::uint64_t nonce = 1) {
        using peerkit::wire::envelope;
        bytes buffer(peerkit::limits::datagram);
        envelope head = next_head();
        std::size_t const size = write(buffer, [&](peerkit::wire::packet_writer& packet) {
            packet.announce(record());
            packet.hello(nonce, incarnation);
            peerkit::byte_span const proof =
                packet.body(peerkit::wire::message_type::proof,
                            std::min<std::size_t>(400, packet.remaining() - peerkit::wire::message_head));
            if (!to) return;
            head.suite = peerkit::crypto::fake_sealing::suite;
            head.key_id = keys.sealing.key_id();
            head.encode(std::span<std::byte, envelope::head>{buffer.data(), envelope::head});
            peerkit::wire::additional_data const ad{buffer, keys.network, to, true, nullptr};
            peerkit::crypto::detail::pairing<peerkit::crypto::fake_sealing>::seal(
                keys.sealing, pair_with(to), peerkit::wire::nonce_of(buffer), ad.bytes(), proof.first(envelope::tail));
        });
        auto const frame = peerkit::crypto::seal_frame(keys.sealing, head, keys.network, {}, nullptr, buffer, size);
        buffer.resize(frame.size());
        return buffer;
    }
    /// The body of `proof_for` with which this puppet shows `asker`, through whomever, that it answers the question.
    [[nodiscard]] bytes answer_to(peerkit::node_id const& asker, std::uint64_t question) const {
        return answer_proof(asker, key(), question);
    }
    /// The same from `subject` to this puppet.
    [[nodiscard]] bytes answer_of(peerkit::node_id const& subject, std::uint64_t question) const {
        return answer_proof(subject, subject.short_id(), question);
    }
    /// The answer to a call, for whoever asked.
    [[nodiscard]] bytes call_back(std::uint64_t nonce) {
        return datagram({}, [&](peerkit::wire::packet_writer& packet) {
            packet.ack(nonce, incarnation);
            packet.announce(record());
        });
    }
    template <typename Fill>
    [[nodiscard]] bytes seal(peerkit::node_id const& to, peerkit::wire::frame_binding const* binding, std::size_t most,
                             Fill&& fill) {
        bytes plain(most - peerkit::wire::envelope::head - peerkit::wire::envelope::tail);
        peerkit::wire::packet_writer packet{plain};
        fill(packet);
        plain.resize(packet.size());
        return seal_plain(to, binding, plain);
    }
    [[nodiscard]] bytes seal_plain(peerkit::node_id const& to, peerkit::wire::frame_binding const* binding,
                                   peerkit::byte_view plain) {
        using peerkit::wire::envelope;
        bytes frame(envelope::head + plain.size() + envelope::tail);
        peerkit::copy_bytes(plain, peerkit::byte_span{frame}.subspan(envelope::head));
        (void)peerkit::crypto::seal_frame(keys.sealing, next_head(), keys.network, to, binding, frame, plain.size());
        return frame;
    }
    [[nodiscard]] peerkit::wire::envelope next_head() {
        peerkit::wire::envelope head;
        head.sender = key();
        head.session = session + renewals;
        head.counter = ++counter;
        head.random = counter;
        return head;
    }

    world_keys keys{};
    peerkit::crypto::fake_identity identity;
    std::uint64_t seed;
    peerkit::ip_endpoint where;
    peerkit::description self;
    std::uint64_t incarnation = 1;
    std::uint64_t session = 1;
    std::uint64_t renewals = 0; ///< of the session, which keep its keys
    std::uint64_t counter = 0;
    std::uint64_t others_session = 1;            ///< with which the run of the receivers began
    peerkit::wire::version_range versions{2, 2}; ///< of the protocol, in its record

    std::vector<std::shared_ptr<puppet_session>> streams{}; ///< it dialled or accepted
    bytes more_blocks{};                                    ///< of its record, behind that of its run
    /// Of its handshakes. Like the minimal client of docs/internals/wire.md, it sends no progress reports.
    std::optional<std::byte> proof_flags = peerkit::gossip::detail::stream_session::keep_alive_flag |
                                           peerkit::gossip::detail::stream_session::fragments_flag;

private:
    [[nodiscard]] bytes answer_proof(peerkit::node_id const& other, peerkit::short_id by,
                                     std::uint64_t question) const {
        bytes proof(28);
        peerkit::store_big(proof.data(), question);
        peerkit::store_big(proof.data() + 8, keys.sealing.key_id());
        std::array<std::byte, 24> nonce{};
        peerkit::store_big(nonce.data(), ~std::uint64_t{0});
        peerkit::store_big(nonce.data() + 8, question);
        peerkit::store_big(nonce.data() + 16, static_cast<std::uint64_t>(by));
        peerkit::crypto::detail::pairing<peerkit::crypto::fake_sealing>::seal(keys.sealing, pair_with(other), nonce,
                                                                              peerkit::as_bytes("peerkit/answer/2"),
                                                                              peerkit::byte_span{proof}.subspan(12));
        return proof;
    }
    [[nodiscard]] bytes sealed_for(peerkit::node_id const& to, bytes buffer, std::size_t size) {
        auto const frame = peerkit::crypto::seal_paired(keys.sealing, pair_with(to), next_head(), buffer, size);
        buffer.resize(frame.size());
        return buffer;
    }
    template <typename Fill>
    [[nodiscard]] static std::size_t write(bytes& buffer, Fill&& fill) {
        using peerkit::wire::envelope;
        peerkit::wire::packet_writer packet{
            peerkit::byte_span{buffer}.subspan(envelope::head, buffer.size() - envelope::head - envelope::tail)};
        fill(packet);
        return packet.size();
    }
};

/// The handshake of a puppet, and how its frames are bound to the stream. Tests that only want to say something on a
/// stream use `puppet_stream`.
struct puppet_session {
    enum class side : std::uint8_t { dialer, acceptor };

    puppet_session(puppet& by, side which) : owner{&by}, dials{which == side::dialer} {
        sends.direction = dials ? peerkit::wire::frame_binding::dialer : peerkit::wire::frame_binding::acceptor;
        receives.direction = dials ? peerkit::wire::frame_binding::acceptor : peerkit::wire::frame_binding::dialer;
    }

    /// The first message of a dialer.
    [[nodiscard]] bytes first() {
        bytes plain(session::first_message_size);
        plain[0] = session::mark;
        bytes made = seal(plain);
        note(first_nonce, made);
        receives.binding = first_nonce;
        return made;
    }
    /// The second message, which answers the first one; nothing if that does not open here.
    [[nodiscard]] std::optional<bytes> second(bytes message) {
        if (!open(message)) return std::nullopt;
        note(first_nonce, message);
        sends.binding = first_nonce;
        // The nonce is signed, so it has to be known before the message is.
        peerkit::store_big(second_nonce.data(), owner->session);
        peerkit::store_big(second_nonce.data() + 8, owner->counter + 1);
        peerkit::store_big(second_nonce.data() + 16, owner->counter + 1);
        bytes made = seal(proof());
        bind();
        return made;
    }
    /// The third message, which answers the second one.
    [[nodiscard]] std::optional<bytes> third(bytes message) {
        if (!open(message)) return std::nullopt;
        note(second_nonce, message);
        bind();
        proven = true;
        return seal(proof());
    }
    /// Reads the third message.
    [[nodiscard]] bool finish(bytes message) { return proven = open(message).has_value(); }

    [[nodiscard]] bytes seal(peerkit::byte_view plain) {
        bytes made = owner->seal_plain({}, &sends, plain);
        ++sends.index;
        return made;
    }
    /// The plaintext of the next frame of the other side.
    [[nodiscard]] std::optional<bytes> open(bytes& frame) {
        auto const opened =
            peerkit::crypto::open_frame(owner->keys.sealing, owner->keys.network, owner->id(), &receives, frame);
        if (!opened) return std::nullopt;
        ++receives.index;
        return bytes{opened->plain.begin(), opened->plain.end()};
    }

    puppet* owner;
    bool dials;
    bool proven = false;
    bool taken = false; ///< a `puppet_stream` speaks on it
    peerkit::wire::frame_binding sends{};
    peerkit::wire::frame_binding receives{};

    // What `puppet_stream` made before the handshake, and what went over the wire then.
    std::vector<bytes> waiting{};
    std::vector<bytes> sealed{};
    bytes opening{}, closing{};
    void const* stage = nullptr;
    std::vector<peerkit::gossip::stream_id> at{}; ///< the streams it was sent over; the first one was live

private:
    using session = peerkit::gossip::detail::stream_session;
    using nonce = std::array<std::byte, 24>;

    static void note(nonce& to, peerkit::byte_view frame) { peerkit::copy_bytes(peerkit::wire::nonce_of(frame), to); }
    [[nodiscard]] bytes proof() const {
        peerkit::crypto::stream_keys::proven_key key;
        peerkit::copy_bytes(peerkit::byte_view{first_nonce}.last(16), key);
        peerkit::copy_bytes(peerkit::byte_view{second_nonce}.last(16), peerkit::byte_span{key}.subspan(16));
        bytes plain(session::proof_size + (owner->proof_flags ? 1U : 0U));
        peerkit::byte_writer to{plain};
        to.u8(std::to_integer<std::uint8_t>(session::mark));
        to.bytes(owner->id().bytes);
        to.bytes(owner->identity.sign(peerkit::crypto::stream_key_to_sign(owner->keys.network, key)));
        to.u64(owner->session);
        to.u64(owner->counter);
        if (owner->proof_flags) to.u8(std::to_integer<std::uint8_t>(*owner->proof_flags));
        return plain;
    }
    void bind() {
        peerkit::copy_bytes(peerkit::byte_view{first_nonce}.last(12), sends.binding);
        peerkit::copy_bytes(peerkit::byte_view{second_nonce}.last(12), peerkit::byte_span{sends.binding}.subspan(12));
        receives.binding = sends.binding;
    }

    nonce first_nonce{}, second_nonce{};
};

/// What a puppet says on a stream. The handshake is not seen: a stage does it as soon as the first frame of a dialer is
/// handed in, or when it opens a stream to the puppet. Until then `frame` gives a placeholder of the same size. A
/// placeholder that is handed in at another stream later stands for a recording of everything that went over the first.
class puppet_stream {
public:
    using side = puppet_session::side;

    puppet_stream(puppet& owner, side which) : owner_{&owner} {
        if (which == side::acceptor) return;
        session_ = owner.streams.emplace_back(std::make_shared<puppet_session>(owner, which));
    }

    /// A frame, without length prefix, whose plaintext `fill(packet_writer&)` writes.
    template <typename Fill>
    [[nodiscard]] bytes frame(Fill&& fill) {
        constexpr std::size_t around = peerkit::wire::envelope::head + peerkit::wire::envelope::tail;
        bytes plain(peerkit::limits::stream_frame - around);
        peerkit::wire::packet_writer packet{plain};
        fill(packet);
        plain.resize(packet.size());
        find();
        if (session_ == nullptr) return plain;
        if (session_->proven) return session_->seal(plain);
        bytes made(plain.size() + around);
        auto const self = reinterpret_cast<std::uintptr_t>(session_.get());
        peerkit::store_big(made.data(), placeholder);
        peerkit::store_big(made.data() + 8, static_cast<std::uint64_t>(self));
        peerkit::store_big(made.data() + 16, static_cast<std::uint64_t>(session_->waiting.size()));
        session_->waiting.push_back(std::move(plain));
        return made;
    }
    /// What a frame from the other side says; nothing if it does not open here.
    [[nodiscard]] std::optional<std::vector<heard>> open(bytes frame) {
        find();
        auto const plain = session_ != nullptr ? session_->open(frame) : std::nullopt;
        if (!plain) return std::nullopt;
        return read_messages(*plain);
    }

    /// Sends what `data` stands for: calls `send(bytes)` for each message and frame, which returns the first answer.
    /// False if `data` is no placeholder.
    template <typename Send>
    static bool carry(bytes const& data, void const* stage, peerkit::gossip::stream_id id, Send&& send) {
        if (data.size() < 24 || peerkit::load_big<std::uint64_t>(data.data()) != placeholder) return false;
        auto& s = *reinterpret_cast<puppet_session*>(
            static_cast<std::uintptr_t>(peerkit::load_big<std::uint64_t>(data.data() + 8)));
        auto const number = static_cast<std::size_t>(peerkit::load_big<std::uint64_t>(data.data() + 16));
        bool const known = s.stage == stage && std::find(s.at.begin(), s.at.end(), id) != s.at.end();
        if (s.opening.empty()) {
            s.opening = s.first();
            auto answer = send(s.opening, true);
            auto last = answer ? s.third(std::move(*answer)) : std::nullopt;
            if (last) send(s.closing = std::move(*last), true);
            for (bytes const& plain : s.waiting) {
                if (last) s.sealed.push_back(s.seal(plain));
            }
        } else if (!known) {
            send(s.opening, false);
            if (!s.closing.empty()) send(s.closing, false);
        }
        if (s.stage != stage) s.at.clear();
        s.stage = stage;
        if (!known) s.at.push_back(id);
        if (number >= s.sealed.size()) return true;
        bytes frame = s.sealed[number];
        for (std::size_t i = 24; i < frame.size(); ++i) frame[i] ^= data[i]; // a test may have changed it
        send(std::move(frame), false);
        return true;
    }

private:
    static constexpr std::uint64_t placeholder = 0xfe70'6c61'6365'686fULL;

    /// The latest stream that the puppet has accepted.
    void find() {
        if (session_ != nullptr) return;
        for (std::size_t i = owner_->streams.size(); i-- > 0 && session_ == nullptr;) {
            if (!owner_->streams[i]->dials && !owner_->streams[i]->taken) session_ = owner_->streams[i];
        }
        if (session_ != nullptr) session_->taken = true;
    }

    puppet* owner_;
    std::shared_ptr<puppet_session> session_{};
};

} // namespace tests

#endif
