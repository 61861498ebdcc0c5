// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Makes the record that revokes an identity.
#ifndef PEERKIT_CRYPTO_REVOCATION_HPP
#define PEERKIT_CRYPTO_REVOCATION_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/description.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/network_id.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/crypto/detail/signed_record.hpp>
#include <peerkit/crypto/signing.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/wire/detail/record_block.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace crypto {

/// Returns a record that revokes the identity of `signer` in one network for ever.
///
/// Members that receive it never admit this identity again, and nodes that still use it leave the network. Make the
/// record early and store it in a safe place: any program that has it can revoke the identity. `net::node::revoke`
/// sends it to the network.
/// @param signer the identity to revoke
/// @param network the network in which it is revoked
/// @param successor the identity that replaces it in lists of allowed nodes; an empty id if there is none
/// @par Errors
/// Those of `sign_record`.
///
/// @par Example
/// @code
/// auto const record = crypto::sign_revocation(identity, network);
/// if (!record) return fail(record.error());
/// save("node.revocation", *record);
/// @endcode
template <Signing Signer>
[[nodiscard]] result<std::vector<std::byte>> sign_revocation(Signer const& signer, network_id const& network,
                                                             node_id const& successor = {}) {
    description about;
    about.name = "revoked-" + to_string(signer.id().short_id()); // names may have to be unique
    std::array<std::byte, wire::record_layout::block_head + node_id::size> block{};
    byte_view blocks;
    if (successor) {
        block[0] = std::byte{wire::record_layout::successor_block};
        store_big(block.data() + 1, static_cast<std::uint16_t>(node_id::size));
        copy_bytes(successor.bytes, byte_span{block}.subspan(wire::record_layout::block_head));
        blocks = block;
    }
    std::array<std::byte, limits::record> room;
    auto const record = sign_record(signer, network, about, limits::last_incarnation, true, room, blocks);
    if (!record) return fail(record.error());
    return std::vector<std::byte>{record->bytes().begin(), record->bytes().end()};
}

} // namespace crypto
PEERKIT_END_NAMESPACE

#endif
