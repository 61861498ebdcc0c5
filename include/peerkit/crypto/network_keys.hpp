// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The one or two network keys with which a node starts.
#ifndef PEERKIT_CRYPTO_NETWORK_KEYS_HPP
#define PEERKIT_CRYPTO_NETWORK_KEYS_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/crypto/detail/secret_bytes.hpp>
#include <peerkit/crypto/network_key.hpp>
#include <peerkit/detail/config.hpp>

#include <array>
#include <cstddef>
#include <optional>
#include <span>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace crypto {

/// The key of a network, and a second one while the key is being replaced.
///
/// @par Example
/// @code
/// auto const keys = crypto::load_network_keys("/etc/example/net.key");
/// if (!keys) return fail(keys.error());
/// crypto::xchacha_sealing sealing{keys->first};
/// if (keys->other) use(sealing.install(*keys->other));
/// @endcode
struct network_keys {
    network_key first;                ///< encrypts and decrypts
    std::optional<network_key> other; ///< only decrypts

    /// Parses one key as `network_key::parse` does, or two keys on two lines or with a blank between them.
    /// @par Errors
    /// Those of `network_key::parse`; `key_ring_full` for more than two keys.
    [[nodiscard]] PEERKIT_DECL static result<network_keys> parse(std::string_view text) noexcept;

    /// A buffer for `write`, which is overwritten when it is destroyed.
    using text = secret_bytes<4 * network_key::size + 1>;
    /// Writes the keys into `room` as text that `parse` can read, and returns it. `other` may be null.
    PEERKIT_DECL static std::string_view write(network_key const& first, network_key const* other, text& room) noexcept;
};

} // namespace crypto
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/crypto/detail/network_keys.ipp>
#endif

#endif
