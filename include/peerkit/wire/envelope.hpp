// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The frame around an encrypted packet: its head, additional data, and tag.
#ifndef PEERKIT_WIRE_ENVELOPE_HPP
#define PEERKIT_WIRE_ENVELOPE_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/network_id.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/wire/detail/message.hpp>
#include <peerkit/wire/detail/record_block.hpp>
#include <peerkit/wire/error.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <span>

PEERKIT_BEGIN_NAMESPACE
namespace wire {

/// The numbers of sealing suites; see `envelope::suite`.
namespace suites {
inline constexpr std::uint8_t open = 0;              ///< no encryption; damage is noticed
inline constexpr std::uint8_t xchacha20poly1305 = 1; ///< network key, XChaCha20-Poly1305
} // namespace suites

/// The 24 bytes of a nonce as they are in the head of a frame: session, counter and random number.
using nonce_view = std::span<std::byte const, 24>;

/// The head of a frame. It is not encrypted, but the seal protects it. docs/internals/wire.md has the layout.
///
/// @par Example
/// @code
/// auto const head = wire::envelope::decode(frame);
/// if (head) log(head->sender, head->session, head->counter);
/// @endcode
struct envelope {
    static constexpr std::uint8_t format_version = 2;
    /// The size of the head: version, flags, key id, sender, nonce.
    static constexpr std::size_t head = 38;
    /// The size of the tag behind the encrypted packet.
    static constexpr std::size_t tail = 16;
    /// The size of the head without the nonce.
    static constexpr std::size_t before_nonce = 14;
    /// The size of the shortest frame: one message without content.
    static constexpr std::size_t min_frame = head + tail + message_head;

    std::uint8_t suite = 0; ///< see `suites`
    bool addressed = false; ///< sealed for one receiver, whose node id is part of the additional data
    bool stream = false;    ///< a frame of a stream, not a datagram
    bool paired = false;    ///< a datagram that is sealed with a key of only the sender and the receiver
    std::uint32_t key_id = 0;
    short_id sender{};         ///< as the sender claims; proven if a paired frame can be opened
    std::uint64_t session = 0; ///< of the sender; higher after each start
    std::uint64_t counter = 0; ///< unique within the session
    std::uint64_t random = 0;  ///< makes the nonce unpredictable, and different from those of other nodes

    /// Reads the head of a frame and checks what can be checked without a key.
    /// @par Errors
    /// `truncated`, `bad_version`, `bad_flags`, `bad_suite`, `frame_too_large`
    [[nodiscard]] static result<envelope> decode(byte_view frame) noexcept {
        if (frame.size() < min_frame) return fail(wire_error::truncated, frame.size(), "frame");
        if (frame[0] != std::byte{format_version}) return fail(wire_error::bad_version, 0, "frame version");
        auto const flags = std::to_integer<unsigned>(frame[1]);
        envelope e;
        e.suite = static_cast<std::uint8_t>(flags & 0x0fU);
        e.addressed = (flags & addressed_bit) != 0;
        e.stream = (flags & stream_bit) != 0;
        e.paired = (flags & paired_bit) != 0;
        if (e.paired && (e.addressed || e.stream)) return fail(wire_error::bad_flags, 1, "frame flags");
        if (e.suite > suites::xchacha20poly1305) return fail(wire_error::bad_suite, 1, "suite");
        if (frame.size() > (e.stream ? limits::stream_frame : limits::datagram)) {
            return fail(wire_error::frame_too_large, frame.size(), "frame");
        }
        e.key_id = load_big<std::uint32_t>(frame.data() + 2);
        e.sender = sender_of(frame);
        e.session = load_big<std::uint64_t>(frame.data() + 14);
        e.counter = load_big<std::uint64_t>(frame.data() + 22);
        e.random = load_big<std::uint64_t>(frame.data() + 30);
        return e;
    }
    /// Returns the sender in the head of a frame, which must have at least `head` bytes. Nothing is checked.
    [[nodiscard]] static short_id sender_of(byte_view frame) noexcept {
        return static_cast<short_id>(load_big<std::uint64_t>(frame.data() + 6));
    }
    /// Writes the head.
    void encode(std::span<std::byte, head> to) const noexcept {
        to[0] = std::byte{format_version};
        to[1] = static_cast<std::byte>((suite & 0x0fU) | (addressed ? addressed_bit : 0U) | (stream ? stream_bit : 0U) |
                                       (paired ? paired_bit : 0U));
        store_big(to.data() + 2, key_id);
        store_big(to.data() + 6, static_cast<std::uint64_t>(sender));
        store_big(to.data() + 14, session);
        store_big(to.data() + 22, counter);
        store_big(to.data() + 30, random);
    }

    [[nodiscard]] friend constexpr bool operator==(envelope const&, envelope const&) noexcept = default;

private:
    static constexpr unsigned addressed_bit = 0x10;
    static constexpr unsigned stream_bit = 0x20;
    static constexpr unsigned paired_bit = 0x40;
};

/// The versions of the protocol that this library speaks.
inline constexpr version_range spoken_versions{envelope::format_version, envelope::format_version};

static_assert(envelope::head + envelope::tail <= limits::sealing_overhead);
static_assert(envelope::before_nonce + 24 == envelope::head);

/// Returns the nonce in the head of a frame, which must have at least `head` bytes.
[[nodiscard]] inline nonce_view nonce_of(byte_view frame) noexcept {
    return nonce_view{frame.data() + envelope::before_nonce, 24};
}

/// Returns the additional data of a datagram that is sealed for one member: the first bytes of its head. The key
/// belongs to these two members in one network, so the seal need not protect more.
[[nodiscard]] inline byte_view paired_data_of(byte_view frame) noexcept { return frame.first(envelope::before_nonce); }

/// Binds a frame to its stream, its position and its direction, so that frames cannot be moved, removed, repeated or
/// sent back unnoticed. `net::node` binds the frames of its streams in another way; see docs/internals/wire.md.
///
/// @par Example
/// @code
/// wire::frame_binding const first; // of the first frame of the side that opened the stream
/// log(wire::additional_data{frame, network, peer, false, &first}.bytes().size()); // 91
/// @endcode
struct frame_binding {
    static constexpr std::uint8_t dialer = 0;
    static constexpr std::uint8_t acceptor = 1;

    std::array<std::byte, 24> binding{}; ///< nonce of the first frame of the opening side; zeros in that frame itself
    std::uint32_t index = 0;             ///< number of the frame in its direction, from 0
    std::uint8_t direction = dialer;     ///< the side that sends the frame
};

/// The additional data of a frame: what the seal protects besides the packet. Allocates nothing.
///
/// @par Example
/// @code
/// wire::additional_data const ad{frame, network, peer, true, nullptr};
/// log(ad.bytes().size()); // 62
/// @endcode
class additional_data {
public:
    static constexpr std::size_t datagram_size = envelope::before_nonce + 16 + node_id::size;
    static constexpr std::size_t stream_size = datagram_size + 24 + 4 + 1;

    /// Builds the additional data of `frame`, which must have at least a head. `receiver` counts only if `addressed` is
    /// true; `binding` is null for datagrams.
    additional_data(byte_view frame, network_id const& network, node_id const& receiver, bool addressed,
                    frame_binding const* binding) noexcept {
        std::byte* to = bytes_.data();
        std::memcpy(to, frame.data(), envelope::before_nonce);
        to += envelope::before_nonce;
        std::memcpy(to, network.bytes.data(), network.bytes.size());
        to += network.bytes.size();
        if (addressed) {
            std::memcpy(to, receiver.bytes.data(), node_id::size);
        } else {
            std::memset(to, 0, node_id::size);
        }
        to += node_id::size;
        if (binding != nullptr) {
            std::memcpy(to, binding->binding.data(), binding->binding.size());
            store_big(to + 24, binding->index);
            to[28] = std::byte{binding->direction};
            to += 29;
        }
        size_ = static_cast<std::size_t>(to - bytes_.data());
    }

    /// Returns the additional data.
    [[nodiscard]] byte_view bytes() const noexcept { return {bytes_.data(), size_}; }

private:
    std::array<std::byte, stream_size> bytes_;
    std::size_t size_;
};

} // namespace wire
PEERKIT_END_NAMESPACE

#endif
