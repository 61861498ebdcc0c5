// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The secret key that all nodes of a network share.
#ifndef PEERKIT_CRYPTO_NETWORK_KEY_HPP
#define PEERKIT_CRYPTO_NETWORK_KEY_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/crypto/secret_bytes.hpp>
#include <peerkit/crypto/sodium.hpp>
#include <peerkit/detail/config.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace crypto {
namespace detail {

inline constexpr std::string_view network_key_header = "peerkit network key 1";

/// Without what editors, shells and `docker run --env-file` put around a text: blanks, line ends, a byte-order mark,
/// one pair of quotes.
[[nodiscard]] constexpr std::string_view trim_key_text(std::string_view text) noexcept {
    constexpr std::string_view blanks = " \t\r\n";
    auto const trim = [&] {
        while (!text.empty() && blanks.find(text.front()) != std::string_view::npos) text.remove_prefix(1);
        while (!text.empty() && blanks.find(text.back()) != std::string_view::npos) text.remove_suffix(1);
    };
    if (text.starts_with("\xef\xbb\xbf")) text.remove_prefix(3);
    trim();
    bool const quoted = text.size() > 1 && text.front() == text.back() && (text.front() == '"' || text.front() == '\'');
    if (quoted) {
        text = text.substr(1, text.size() - 2);
        trim();
    }
    return text;
}

} // namespace detail

/// Returns how to correct a text that was refused as a network key. Mentions nothing of the text except its length.
[[nodiscard]] PEERKIT_INLINE std::string network_key_advice(error const& why);

/// The secret key of a network: 32 bytes. Only nodes that have it can join the network.
///
/// Can be moved, and copied only by `copy`. It overwrites its bytes when it is destroyed. Packets are encrypted with
/// keys that are made from it, never with the key itself.
///
/// @par Example
/// @code
/// auto const key = crypto::network_key::parse(std::getenv("NETWORK_KEY"));
/// if (!key) return fail(key.error());
/// crypto::xchacha_sealing sealing{*key};
/// @endcode
class network_key {
public:
    /// The size of the key in bytes.
    static constexpr std::size_t size = crypto_kdf_KEYBYTES;
    /// A key that is made from the network key for one purpose.
    using subkey = secret_bytes<32>;

    /// Returns a new random key.
    /// @par Errors
    /// `unavailable`
    [[nodiscard]] static result<network_key> generate() noexcept;
    /// Returns the key with these 32 bytes.
    /// @par Errors
    /// `unavailable`, `bad_key_length`, `weak_key`
    [[nodiscard]] static result<network_key> from_bytes(byte_view bytes) noexcept;
    /// Parses 64 hexadecimal digits in upper or lower case.
    ///
    /// Ignores blanks, line ends, quotes and a byte-order mark around them, and the first line of a network key file.
    /// @par Errors
    /// `unavailable`; `bad_key_length` with the length; `bad_key_text` with the offset among the digits; `weak_key`;
    /// `key_file_malformed` if the text begins as another kind of key file.
    [[nodiscard]] static result<network_key> parse(std::string_view text) noexcept;

    /// Returns a second object with the same key, such as for another node in this process.
    [[nodiscard]] network_key copy() const noexcept {
        network_key made;
        copy_bytes(bytes_.view(), made.bytes_.span());
        return made;
    }

    /// Returns the id that packets carry so that receivers find the key. It reveals nothing about the key.
    [[nodiscard]] std::uint32_t id() const noexcept;
    /// Returns the key for one kind of encryption (`wire::suites`).
    [[nodiscard]] subkey for_suite(std::uint8_t suite) const noexcept;

    /// Writes the key as text that `parse` can read. The caller must overwrite the text after use.
    void to_hex(std::span<char, 2 * size> out) const noexcept;

    /// Returns whether the keys are equal. Takes constant time.
    [[nodiscard]] friend bool operator==(network_key const& left, network_key const& right) noexcept {
        return left.bytes_ == right.bytes_;
    }

private:
    network_key() noexcept = default;

    secret_bytes<size> bytes_;
};

static_assert(crypto_kdf_CONTEXTBYTES == 8);

#ifdef PEERKIT_KEYS_BODIES

PEERKIT_INLINE std::string network_key_advice(error const& why) {
    std::string const form = "a network key is 64 hexadecimal digits, as `openssl rand -hex 32` prints them";
    if (why == crypto_error::bad_key_length) return form + "; found " + std::to_string(why.position()) + " characters";
    if (why == crypto_error::bad_key_text)
        return form + "; character " + std::to_string(why.position() + 1) + " is none";
    if (why == crypto_error::key_ring_full) return "a node takes two network keys at most";
    if (why == crypto_error::key_file_malformed) return form + "; this is another kind of key file";
    return std::string{why.sentence()};
}

PEERKIT_INLINE result<network_key> network_key::generate() noexcept {
    if (auto const ready = ensure_sodium(); !ready) return fail(ready.error());
    network_key made;
    crypto_kdf_keygen(made.bytes_.data());
    return made;
}

PEERKIT_INLINE result<network_key> network_key::from_bytes(byte_view bytes) noexcept {
    if (auto const ready = ensure_sodium(); !ready) return fail(ready.error());
    if (bytes.size() != size) return fail(crypto_error::bad_key_length, bytes.size(), "network key");
    if (detail::is_one_value(bytes)) return fail(crypto_error::weak_key, 0, "network key");
    network_key made;
    copy_bytes(bytes, made.bytes_.span());
    return made;
}

PEERKIT_INLINE result<network_key> network_key::parse(std::string_view text) noexcept {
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
    if (auto const ok = from_hex(text, bytes.span()); !ok) {
        return fail(crypto_error::bad_key_text, ok.error().position(), "network key");
    }
    return from_bytes(bytes.view());
}

PEERKIT_INLINE std::uint32_t network_key::id() const noexcept {
    constexpr std::string_view domain{"peerkit/key-id/1\0", 17};
    std::array<std::byte, crypto_generichash_BYTES_MIN> hash;
    crypto_generichash(detail::raw(hash.data()), hash.size(), detail::raw(as_bytes(domain).data()), domain.size(),
                       bytes_.data(), size);
    return load_big<std::uint32_t>(hash.data());
}

PEERKIT_INLINE network_key::subkey network_key::for_suite(std::uint8_t suite) const noexcept {
    subkey made;
    crypto_kdf_derive_from_key(made.data(), 32, suite, "peerkit1", bytes_.data());
    return made;
}

PEERKIT_INLINE void network_key::to_hex(std::span<char, 2 * size> out) const noexcept {
    constexpr std::string_view digits = "0123456789abcdef";
    for (std::size_t i = 0; i < size; ++i) {
        auto const b = std::to_integer<unsigned>(bytes_.view()[i]);
        out[2 * i] = digits[b >> 4U];
        out[2 * i + 1] = digits[b & 15U];
    }
}

#endif

} // namespace crypto
PEERKIT_END_NAMESPACE

#endif
