// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Encrypts and decrypts whole packets in place, with any sealing policy.
#ifndef PEERKIT_CRYPTO_DETAIL_FRAME_HPP
#define PEERKIT_CRYPTO_DETAIL_FRAME_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/network_id.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/crypto/error.hpp>
#include <peerkit/crypto/sealing.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/wire/envelope.hpp>

#include <cstddef>
#include <cstdint>
#include <span>

PEERKIT_BEGIN_NAMESPACE
namespace crypto {

/// A packet that was decrypted.
struct opened_frame {
    wire::envelope envelope; ///< its header, which is authentic
    byte_span plain;         ///< its content, within the buffer that was decrypted
};

/// The result of decrypting a text: it was decrypted, it was refused, or there is no such key.
enum class seal_state : std::uint8_t { opened, forged, no_key };

/// Decrypts a text in place if `sealing` has the key. The last 16 bytes of the text are the tag.
template <FrameSealing Sealing>
[[nodiscard]] seal_state open_with(Sealing const& sealing, std::uint32_t key, nonce_view nonce, byte_view ad,
                                   byte_span text_then_tag) noexcept {
    if (!sealing.knows(key)) return seal_state::no_key;
    return sealing.open(key, nonce, ad, text_then_tag) ? seal_state::opened : seal_state::forged;
}

namespace detail {

/// The front of `buffer` that a frame with so many bytes of text takes. Empty if it does not fit.
[[nodiscard]] inline byte_span frame_in(byte_span buffer, std::size_t plain_size) noexcept {
    constexpr std::size_t around = wire::envelope::head + wire::envelope::tail;
    if (buffer.size() < around || plain_size > buffer.size() - around) return {};
    return buffer.first(around + plain_size);
}

/// Opens the text of a frame by `open(key_id, nonce, ad, text_then_tag)`, which gives a `seal_state`.
template <typename Open>
[[nodiscard]] result<opened_frame> open_text(wire::envelope const& head, byte_span frame, byte_view ad,
                                             Open&& open) noexcept {
    byte_span const text_then_tag = frame.subspan(wire::envelope::head);
    switch (open(head.key_id, wire::nonce_of(frame), ad, text_then_tag)) {
    case seal_state::opened: break;
    case seal_state::no_key: return fail(crypto_error::no_key, head.key_id, "key id");
    case seal_state::forged: return fail(crypto_error::forged, 0, "frame");
    }
    return opened_frame{head, text_then_tag.first(text_then_tag.size() - wire::envelope::tail)};
}

/// `crypto::seal_frame` for a head that has suite and key id: calls `seal(nonce, ad, text_then_tag)`.
template <typename Seal>
[[nodiscard]] byte_span seal_frame(wire::envelope& fields, network_id const& network, node_id const& receiver,
                                   wire::frame_binding const* binding, byte_span buffer, std::size_t plain_size,
                                   Seal&& seal) noexcept {
    using wire::envelope;
    byte_span const frame = frame_in(buffer, plain_size);
    if (frame.empty()) return {};
    fields.addressed = static_cast<bool>(receiver);
    fields.stream = binding != nullptr;
    fields.encode(std::span<std::byte, envelope::head>{frame.data(), envelope::head});
    wire::additional_data const ad{frame, network, receiver, fields.addressed, binding};
    seal(wire::nonce_of(frame), ad.bytes(), frame.subspan(envelope::head));
    return frame;
}

/// `crypto::open_frame` for a suite and a head that was decoded: see `open_text`.
template <typename Open>
[[nodiscard]] result<opened_frame> open_frame(wire::envelope const& head, std::uint8_t suite, network_id const& network,
                                              node_id const& self, wire::frame_binding const* binding, byte_span frame,
                                              Open&& open) noexcept {
    if (head.suite != suite) return fail(wire::wire_error::bad_suite, 1, "suite");
    if (head.stream != (binding != nullptr)) return fail(wire::wire_error::bad_flags, 1, "stream flag");
    wire::additional_data const ad{frame, network, self, head.addressed, binding};
    return open_text(head, frame, ad.bytes(), open);
}

} // namespace detail

/// Encrypts a packet in place and returns it. The result is the front of `buffer`.
/// @param sealing the sealing policy
/// @param fields the header. The caller sets sender, session, counter and random; no two packets of a sender may have
/// the same three numbers. The function sets the rest.
/// @param network the network of the sender
/// @param receiver the only node that can open the packet; an empty id if every member can
/// @param binding the place of the frame in its stream; null for a datagram
/// @param buffer has the plain content at offset `wire::envelope::head`, and room for `wire::envelope::tail` bytes
/// after it
/// @param plain_size the size of the plain content
/// @returns an empty span if `buffer` is too small
///
/// @par Example
/// @code
/// std::array<std::byte, limits::datagram> buffer;
/// copy_bytes(message, byte_span{buffer}.subspan(wire::envelope::head));
/// wire::envelope head;
/// head.sender = identity.id().short_id();
/// head.session = session;
/// head.counter = ++counter;
/// send(crypto::seal_frame(sealing, head, network, receiver, nullptr, buffer, message.size()));
/// @endcode
template <FrameSealing Sealing>
[[nodiscard]] byte_span seal_frame(Sealing const& sealing, wire::envelope fields, network_id const& network,
                                   node_id const& receiver, wire::frame_binding const* binding, byte_span buffer,
                                   std::size_t plain_size) noexcept {
    fields.suite = Sealing::suite;
    fields.key_id = sealing.key_id();
    return detail::seal_frame(
        fields, network, receiver, binding, buffer, plain_size,
        [&](nonce_view nonce, byte_view ad, byte_span text_then_tag) { sealing.seal(nonce, ad, text_then_tag); });
}

/// Decrypts a received packet in place.
///
/// Never allocates. After an error, the content of `frame` is unspecified.
/// @param sealing the sealing policy
/// @param network the network of this node
/// @param self the id of this node
/// @param binding the expected place of the frame in its stream; null for a datagram
/// @param frame the received bytes
/// @par Errors
/// Those of `wire::envelope::decode`; `bad_suite` if the packet is for another policy; `bad_flags` for a datagram in
/// place of a stream frame, or the reverse; `crypto_error::no_key`; `crypto_error::forged`.
///
/// @par Example
/// @code
/// auto const opened = crypto::open_frame(sealing, network, identity.id(), nullptr, received);
/// if (!opened) return fail(opened.error());
/// use(opened->envelope.sender, opened->plain);
/// @endcode
template <FrameSealing Sealing>
[[nodiscard]] result<opened_frame> open_frame(Sealing const& sealing, network_id const& network, node_id const& self,
                                              wire::frame_binding const* binding, byte_span frame) noexcept {
    auto const head = wire::envelope::decode(frame);
    if (!head) return fail(head.error());
    return detail::open_frame(*head, Sealing::suite, network, self, binding, frame,
                              [&](std::uint32_t key, nonce_view nonce, byte_view ad, byte_span text_then_tag) {
                                  return open_with(sealing, key, nonce, ad, text_then_tag);
                              });
}

} // namespace crypto
PEERKIT_END_NAMESPACE

#endif
