// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Signs the records with which nodes announce themselves, and verifies them.
#ifndef PEERKIT_CRYPTO_DETAIL_SIGNED_RECORD_HPP
#define PEERKIT_CRYPTO_DETAIL_SIGNED_RECORD_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/description.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/network_id.hpp>
#include <peerkit/crypto/detail/signed_bytes.hpp>
#include <peerkit/crypto/signing.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/wire/record.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace crypto {

/// The prefix of the signed bytes. It makes the signature useless for any other purpose.
inline constexpr std::string_view announcement_domain{"peerkit/announcement/1\0", 23};
/// The prefix for records with additional blocks.
inline constexpr std::string_view announcement_domain_2{"peerkit/announcement/2\0", 23};

namespace detail {

/// The domain of a record, signed or not.
[[nodiscard]] inline std::string_view announcement_domain_of(byte_view record) noexcept {
    bool const plain = record[wire::record_layout::format] == std::byte{wire::record_layout::format_version};
    return plain ? announcement_domain : announcement_domain_2;
}
/// Where the bytes that an announcement signature covers are put together.
using announcement_room = std::array<std::byte, before_signed(announcement_domain) + limits::record>;

} // namespace detail

/// Writes the signed record of a node into `out`, and returns a view of it.
///
/// Never sign two different records with the same incarnation: members keep only one of them.
/// @param signer the identity of the node
/// @param network the network for which the record is valid
/// @param d the description; `normalize` must have been called for it
/// @param incarnation the version of the record; higher ones replace lower ones
/// @param left whether the record announces that the node leaves
/// @param out the buffer; `limits::record` bytes are always enough
/// @param blocks additional data, as for `wire::encode_record`
/// @par Errors
/// Those of `wire::encode_record`.
///
/// @par Example
/// @code
/// std::array<std::byte, limits::record> buffer;
/// auto const record = crypto::sign_record(identity, network, about, incarnation, false, buffer);
/// if (!record) return fail(record.error());
/// log(crypto::verify_record<crypto::ed25519_identity>(*record, network)); // true
/// @endcode
template <SigningSigns Signer>
[[nodiscard]] result<wire::record_view> sign_record(Signer const& signer, network_id const& network,
                                                    description const& d, std::uint64_t incarnation, bool left,
                                                    byte_span out, byte_view blocks = {}) noexcept {
    auto const size = wire::encode_record(d, signer.id(), incarnation, left, out, blocks);
    if (!size) return fail(size.error());
    std::size_t const total = *size + wire::record_layout::signature_size;
    if (out.size() < total) return fail(wire::wire_error::no_room, total, "signature");
    byte_view const part = out.first(*size);
    detail::announcement_room room;
    copy_bytes(signer.sign(detail::bytes_to_sign(detail::announcement_domain_of(part), network, part, room)),
               out.subspan(*size));
    return wire::record_view::trusted(out.first(total));
}

/// Returns whether the node that the record describes has signed it for this network.
template <SigningVerifies Signer>
[[nodiscard]] bool verify_record(wire::record_view record, network_id const& network) noexcept {
    byte_view const part = record.unsigned_part();
    detail::announcement_room room;
    return Signer::verify(record.id(), detail::bytes_to_sign(detail::announcement_domain_of(part), network, part, room),
                          record.signature());
}

} // namespace crypto
PEERKIT_END_NAMESPACE

#endif
