// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/detail/output_digest.hpp.
#ifndef PEERKIT_GOSSIP_DETAIL_OUTPUT_DIGEST_IPP
#define PEERKIT_GOSSIP_DETAIL_OUTPUT_DIGEST_IPP

#include <peerkit/gossip/detail/output_digest.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

PEERKIT_DECL void output_digest::clear() noexcept {
    hash_ = word_hash{seed};
    room_.clear();
}

PEERKIT_DECL void output_digest::sealed(byte_view nonce, byte_view ad, byte_view text) noexcept {
    hash_.part(nonce);
    hash_.part(ad);
    hash_.part(text);
}

PEERKIT_DECL void output_digest::actions(outbox const& out, std::size_t first) {
    for (std::size_t i = first; i < out.size(); ++i) {
        action const a = out[i];
        bool const ciphertext = a.kind == action_kind::send_datagram || a.kind == action_kind::send_frame;
        room_.u8(static_cast<std::uint8_t>(a.kind));
        room_.u32(static_cast<std::uint32_t>(a.stream));
        room_.varint(a.bytes.size());
        place(a.to);
        if (a.what != nullptr) told(*a.what);
        if (a.message != nullptr) delivered(*a.message);
        if (!ciphertext && !a.bytes.empty()) hash_.part(a.bytes);
    }
}

PEERKIT_DECL std::uint32_t output_digest::finish(std::uint64_t returned, time_point deadline) {
    room_.u64(returned);
    room_.u64(static_cast<std::uint64_t>(deadline.time_since_epoch().count()));
    hash_.part(room_.bytes());
    std::uint64_t const all = hash_.value();
    clear();
    return static_cast<std::uint32_t>(all ^ all >> 32U);
}

PEERKIT_DECL void output_digest::place(ip_endpoint const& where) {
    room_.u8(static_cast<std::uint8_t>(where.address.family()));
    room_.raw(where.address.bytes());
    room_.u16(where.port);
}

PEERKIT_DECL void output_digest::told(event const& e) {
    room_.u8(static_cast<std::uint8_t>(e.kind));
    room_.u8(static_cast<std::uint8_t>(e.why));
    room_.raw(e.subject.bytes);
    room_.u64(e.incarnation);
    room_.u64(static_cast<std::uint64_t>(e.by));
    place(e.where);
    room_.u8(e.what ? 1 : 0);
    room_.u32(e.count);
    room_.u64(static_cast<std::uint64_t>(e.age.count()));
    for (short_id const who : e.accuser_list()) room_.u64(static_cast<std::uint64_t>(who));
    room_.text(e.key.view());
    room_.u64(e.version);
}

PEERKIT_DECL void output_digest::delivered(delivery const& d) {
    room_.u8(static_cast<std::uint8_t>(d.kind));
    room_.raw(d.from.bytes);
    room_.text(d.topic.view());
    room_.u64(static_cast<std::uint64_t>(d.request));
    room_.u64(d.session);
    room_.u64(d.sequence);
    room_.u8(d.why ? 1 : 0);
}

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
