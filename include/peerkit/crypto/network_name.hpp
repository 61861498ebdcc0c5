// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Makes the id of a network from its name.
#ifndef PEERKIT_CRYPTO_NETWORK_NAME_HPP
#define PEERKIT_CRYPTO_NETWORK_NAME_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/network_id.hpp>
#include <peerkit/crypto/secret_bytes.hpp>
#include <peerkit/crypto/sodium.hpp>
#include <peerkit/detail/config.hpp>

#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace crypto {

/// Returns the id of the network with that name. Any text is a name. All nodes of a network use the same name; nodes
/// with different names ignore each other, even if they have the same key.
///
/// @par Example
/// @code
/// network_id const network = crypto::network_id_of("example-production");
/// @endcode
[[nodiscard]] PEERKIT_DECL network_id network_id_of(std::string_view name) noexcept;

} // namespace crypto
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/crypto/impl/network_name.ipp>
#endif

#endif
