// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The errors of keys, key files, encryption and signatures.
#ifndef PEERKIT_CRYPTO_ERROR_HPP
#define PEERKIT_CRYPTO_ERROR_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>

#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace crypto {

/// Errors of the crypto layer. For most errors whose name begins with `key_file_`, the position is an errno, or 0 if no
/// system call failed.
enum class crypto_error : std::uint16_t {
    unavailable = 1,      ///< The cryptographic library could not be initialised.
    bad_key_length,       ///< The key has the wrong length; position is its length.
    bad_key_text,         ///< The key text has a character that is not a hexadecimal digit; position is its offset.
    weak_key,             ///< All bytes of the key are the same, so it is not random.
    key_id_collision,     ///< Two different keys have the same key id; generate another one.
    key_ring_full,        ///< There are two keys already; remove one first.
    key_in_use,           ///< The primary key cannot be removed.
    no_key,               ///< There is no key with this key id; position is the key id.
    forged,               ///< The data does not decrypt: it is damaged, forged, or for another network or receiver.
    bad_signature,        ///< The signature was not made by this key over these bytes.
    key_file_missing,     ///< The key file does not exist.
    key_file_exists,      ///< The key file exists already and is not overwritten.
    key_file_permissions, ///< Other users can access the key file.
    key_file_owner,       ///< The key file belongs to another user.
    key_file_not_regular, ///< The path is not a regular file.
    key_file_malformed,   ///< The key file has a wrong format; position is the line.
    key_file_mismatch,    ///< The public key in the key file does not belong to its secret.
    key_file_io,          ///< The key file could not be read or written.
};

} // namespace crypto

template <>
struct domain_of<crypto::crypto_error> {
    using enum crypto::crypto_error;
    using enum error_detail;
    static constexpr detail::error_row<crypto::crypto_error, error_detail::unspecified> rows[]{
        {{}, "unknown crypto error"},
        {unavailable, "the cryptographic library could not be initialised"},
        {bad_key_length, "the key has the wrong length", count},
        {bad_key_text, "the key text has a character that is not a hexadecimal digit", offset},
        {weak_key, "the key is one byte repeated, which is not random"},
        {key_id_collision, "two different keys have the same key id", key_id},
        {key_ring_full, "there are already two network keys", key_id},
        {key_in_use, "the key currently used for encryption cannot be removed", key_id},
        {no_key, "there is no key with this id", key_id},
        {forged, "the packet cannot be decrypted: it is damaged, forged, or encrypted with another key"},
        {bad_signature, "the signature does not match the key and data"},
        {key_file_missing, "the key file does not exist", system_code},
        {key_file_exists, "the key file exists, and is never overwritten", system_code},
        {key_file_permissions, "other users may read or write the key file"},
        {key_file_owner, "the key file belongs to another user"},
        {key_file_not_regular, "the key file is not a regular file"},
        {key_file_malformed, "the key file does not contain a key of this kind", line},
        {key_file_mismatch, "the public and secret keys in the file do not match"},
        {key_file_io, "the key file could not be read or written", system_code},
    };
    static constexpr error_domain domain = detail::domain_of_rows<rows>("crypto");
    static constexpr error_domain const& get() noexcept { return domain; }
};

PEERKIT_END_NAMESPACE

#endif
