// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of crypto/network_key.hpp.
#ifndef PEERKIT_CRYPTO_DETAIL_NETWORK_KEY_IPP
#define PEERKIT_CRYPTO_DETAIL_NETWORK_KEY_IPP

#include <peerkit/crypto/network_key.hpp>

#include <algorithm>

PEERKIT_BEGIN_NAMESPACE
namespace crypto {

PEERKIT_DECL std::string network_key_advice(error const& why) {
    std::string const form = "a network key is 64 hexadecimal digits, as printed by `openssl rand -hex 32`";
    if (why == crypto_error::bad_key_length) return form + "; found " + std::to_string(why.position()) + " characters";
    if (why == crypto_error::bad_key_text)
        return form + "; character " + std::to_string(why.position() + 1) + " is not a hexadecimal digit";
    if (why == crypto_error::key_ring_full)
        return "a node can have at most two network keys" +
               (why.excess() ? ", not " + std::to_string(why.position()) : "");
    if (why == crypto_error::key_file_malformed) return form + "; this is another kind of key file";
    return std::string{why.sentence()};
}

PEERKIT_DECL result<network_key> network_key::generate() noexcept {
    if (auto const ready = ensure_sodium(); !ready) return fail(ready.error());
    network_key made;
    crypto_kdf_keygen(made.bytes_.data());
    return made;
}

PEERKIT_DECL result<network_key> network_key::from_bytes(byte_view bytes) noexcept {
    if (auto const ready = ensure_sodium(); !ready) return fail(ready.error());
    if (bytes.size() != size) return fail(crypto_error::bad_key_length, bytes.size(), "network key");
    if (detail::is_one_value(bytes)) return fail(crypto_error::weak_key, 0, "network key");
    network_key made;
    copy_bytes(bytes, made.bytes_.span());
    return made;
}

PEERKIT_DECL result<network_key> network_key::parse(std::string_view text) noexcept {
    text = detail::trim_key_text(text);
    if (text.starts_with("peerkit")) {
        if (!text.starts_with(detail::network_key_header)) return fail(crypto_error::key_file_malformed, 1, "header");
        text.remove_prefix(detail::network_key_header.size());
        std::string_view const digits = detail::trim_key_text(text);
        bool const is_header = text.empty() || digits.data() != text.data();
        if (!is_header) return fail(crypto_error::key_file_malformed, 1, "header");
        text = digits;
    }
    if (text.size() != 2 * size) return fail(crypto_error::bad_key_length, text.size(), "network key");
    secret_bytes<size> bytes;
    if (sodium_hex2bin(bytes.data(), size, text.data(), text.size(), nullptr, nullptr, nullptr) != 0) {
        return fail(crypto_error::bad_key_text, text.find_first_not_of("0123456789abcdefABCDEF"), "network key");
    }
    return from_bytes(bytes.view());
}

PEERKIT_DECL std::uint32_t network_key::id() const noexcept {
    constexpr std::string_view domain{"peerkit/key-id/1\0", 17};
    std::array<std::byte, crypto_generichash_BYTES_MIN> hash;
    crypto_generichash(detail::raw(hash.data()), hash.size(), detail::raw(as_bytes(domain).data()), domain.size(),
                       bytes_.data(), size);
    return load_big<std::uint32_t>(hash.data());
}

PEERKIT_DECL network_key::subkey network_key::for_suite(std::uint8_t suite) const noexcept {
    subkey made;
    crypto_kdf_derive_from_key(made.data(), 32, suite, "peerkit1", bytes_.data());
    return made;
}

PEERKIT_DECL void network_key::to_hex(std::span<char, 2 * size> out) const noexcept {
    secret_bytes<2 * size + 1> text; // libsodium appends a null character
    char const* const digits = sodium_bin2hex(reinterpret_cast<char*>(text.data()), 2 * size + 1, bytes_.data(), size);
    std::copy_n(digits, out.size(), out.begin());
}

} // namespace crypto
PEERKIT_END_NAMESPACE

#endif
