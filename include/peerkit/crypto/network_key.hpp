// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The secret key that all nodes of a network share.
#ifndef PEERKIT_CRYPTO_NETWORK_KEY_HPP
#define PEERKIT_CRYPTO_NETWORK_KEY_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/detail/utf8.hpp>
#include <peerkit/crypto/detail/secret_bytes.hpp>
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
    text.remove_prefix(byte_order_mark(text));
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
[[nodiscard]] PEERKIT_DECL std::string network_key_advice(error const& why);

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
    [[nodiscard]] PEERKIT_DECL static result<network_key> generate() noexcept;
    /// Returns the key with these 32 bytes.
    /// @par Errors
    /// `unavailable`, `bad_key_length`, `weak_key`
    [[nodiscard]] PEERKIT_DECL static result<network_key> from_bytes(byte_view bytes) noexcept;
    /// Parses 64 hexadecimal digits in upper or lower case.
    ///
    /// Ignores blanks, line ends, quotes and a byte-order mark around them, and the first line of a network key file.
    /// @par Errors
    /// `unavailable`; `bad_key_length` with the length; `bad_key_text` with the offset among the digits; `weak_key`;
    /// `key_file_malformed` if the text begins as another kind of key file.
    [[nodiscard]] PEERKIT_DECL static result<network_key> parse(std::string_view text) noexcept;

    /// Returns a second object with the same key, such as for another node in this process.
    [[nodiscard]] network_key copy() const noexcept {
        network_key made;
        copy_bytes(bytes_.view(), made.bytes_.span());
        return made;
    }

    /// Returns the id that packets carry so that receivers find the key. It reveals nothing about the key.
    [[nodiscard]] PEERKIT_DECL std::uint32_t id() const noexcept;
    /// Returns the key for one kind of encryption (`wire::suites`).
    [[nodiscard]] PEERKIT_DECL subkey for_suite(std::uint8_t suite) const noexcept;

    /// Writes the key as text that `parse` can read. The caller must overwrite the text after use.
    PEERKIT_DECL void to_hex(std::span<char, 2 * size> out) const noexcept;

    /// Returns whether the keys are equal. Takes constant time.
    [[nodiscard]] friend bool operator==(network_key const& left, network_key const& right) noexcept {
        return left.bytes_ == right.bytes_;
    }

private:
    network_key() noexcept = default;

    secret_bytes<size> bytes_;
};

static_assert(crypto_kdf_CONTEXTBYTES == 8);

} // namespace crypto
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/crypto/detail/network_key.ipp>
#endif

#endif
