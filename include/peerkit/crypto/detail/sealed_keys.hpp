// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Encrypts network keys for one member, so that they can be sent to it.
#ifndef PEERKIT_CRYPTO_DETAIL_SEALED_KEYS_HPP
#define PEERKIT_CRYPTO_DETAIL_SEALED_KEYS_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/crypto/detail/secret_bytes.hpp>
#include <peerkit/crypto/network_key.hpp>
#include <peerkit/crypto/network_keys.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/wire/detail/key_message.hpp>

#include <cstddef>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace crypto {

static_assert(sizeof(wire::key_address) == crypto_box_PUBLICKEYBYTES && crypto_box_SECRETKEYBYTES == 32);

/// Receives network keys during one run of a node. Its secret is never stored, so recorded packets do not reveal the
/// keys later.
///
/// @par Example
/// @code
/// auto const receiver = crypto::key_receiver::make();
/// if (!receiver) return fail(receiver.error());
/// auto const sealed = crypto::seal_keys(receiver->address(), new_key, nullptr); // on another node
/// if (!sealed) return fail(sealed.error());
/// auto const keys = receiver->open(*sealed);
/// @endcode
class key_receiver {
public:
    /// Returns a receiver with a new secret.
    /// @par Errors
    /// `unavailable`
    [[nodiscard]] static result<key_receiver> make() noexcept {
        if (auto const ready = ensure_sodium(); !ready) return fail(ready.error());
        key_receiver made;
        crypto_box_keypair(detail::raw(made.address_.data()), made.secret_.data());
        return made;
    }

    /// Returns the public key that senders need.
    [[nodiscard]] wire::key_address const& address() const noexcept { return address_; }
    /// Decrypts keys.
    /// @par Errors
    /// `forged`; those of `network_keys::parse`
    [[nodiscard]] result<network_keys> open(byte_view sealed) const noexcept {
        network_keys::text room;
        if (sealed.size() <= crypto_box_SEALBYTES || sealed.size() > crypto_box_SEALBYTES + room.view().size())
            return fail(crypto_error::forged, 0, "network keys");
        if (crypto_box_seal_open(room.data(), detail::raw(sealed.data()), sealed.size(), detail::raw(address_.data()),
                                 secret_.data()) != 0)
            return fail(crypto_error::forged, 0, "network keys");
        return network_keys::parse(as_text(room.view().first(sealed.size() - crypto_box_SEALBYTES)));
    }

private:
    key_receiver() noexcept = default;

    secret_bytes<32> secret_;
    wire::key_address address_{};
};

/// Encrypts one or two network keys for a receiver (`crypto_box_seal` of libsodium). `other` may be null.
/// @par Errors
/// `forged` if the address is invalid
[[nodiscard]] inline result<std::vector<std::byte>> seal_keys(wire::key_address const& to, network_key const& first,
                                                              network_key const* other) {
    network_keys::text room;
    std::string_view const text = network_keys::write(first, other, room);
    std::vector<std::byte> sealed(text.size() + crypto_box_SEALBYTES);
    if (crypto_box_seal(detail::raw(sealed.data()), room.data(), text.size(), detail::raw(to.data())) != 0)
        return fail(crypto_error::forged, 0, "key address");
    return sealed;
}

} // namespace crypto
PEERKIT_END_NAMESPACE

#endif
