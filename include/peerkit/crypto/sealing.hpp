// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The concept of a sealing policy, which encrypts and decrypts packets.
#ifndef PEERKIT_CRYPTO_SEALING_HPP
#define PEERKIT_CRYPTO_SEALING_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/crypto/stream_keys.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/wire/envelope.hpp>

#include <concepts>
#include <cstdint>
#include <memory>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace crypto {

using wire::nonce_view;

/// `T::suite` is the number of the encryption in packets (`wire::suites`): a `static constexpr std::uint8_t` below 16.
template <typename T>
concept SealingHasSuite = std::same_as<decltype(&T::suite), std::uint8_t const*> && (T::suite < 16);

/// `sealing.key_id()` returns the id of the key that `seal` uses. `sealing.knows(id)` returns whether `open` has the
/// key with that id.
template <typename T>
concept SealingHasKeys = requires(T const& sealing, std::uint32_t id) {
    { sealing.key_id() } noexcept -> std::same_as<std::uint32_t>;
    { sealing.knows(id) } noexcept -> std::same_as<bool>;
};

/// `sealing.seal(nonce, ad, text_then_tag)` encrypts in place. The last 16 bytes are for the tag. The tag also protects
/// the additional data `ad`, which does not change.
template <typename T>
concept SealingSeals = requires(T const& sealing, nonce_view nonce, byte_view ad, byte_span text_then_tag) {
    { sealing.seal(nonce, ad, text_then_tag) } noexcept -> std::same_as<void>;
};

/// `sealing.open(key_id, nonce, ad, text_then_tag)` decrypts in place. It returns false if `seal` did not make these
/// bytes with the same key, nonce and additional data; the text is unspecified then.
template <typename T>
concept SealingOpens =
    requires(T const& sealing, std::uint32_t id, nonce_view nonce, byte_view ad, byte_span text_then_tag) {
        { sealing.open(id, nonce, ad, text_then_tag) } noexcept -> std::same_as<bool>;
    };

/// How packets are encrypted. Models: `xchacha_sealing` (crypto/key_ring.hpp), `open_sealing`
/// (crypto/open_network.hpp), and for simulations `fake_sealing` (crypto/fake.hpp). See docs/internals/extend.md.
template <typename T>
concept FrameSealing = SealingHasSuite<T> && SealingHasKeys<T> && SealingSeals<T> && SealingOpens<T>;

/// Returns true if `T` is a `FrameSealing`. Otherwise the program does not compile, and the message names what is
/// missing.
///
/// @par Example
/// @code
/// static_assert(crypto::check_frame_sealing<crypto::open_sealing>());
/// @endcode
template <typename T>
consteval bool check_frame_sealing() {
    static_assert(SealingHasSuite<T>,
                  "peerkit: a FrameSealing needs `static constexpr std::uint8_t suite` below 16; see "
                  "docs/internals/extend.md");
    static_assert(SealingHasKeys<T>, "peerkit: a FrameSealing needs `std::uint32_t key_id() const noexcept` and `bool "
                                     "knows(std::uint32_t) const noexcept`; see docs/internals/extend.md");
    static_assert(SealingSeals<T>,
                  "peerkit: a FrameSealing needs `void seal(nonce_view, byte_view ad, byte_span text_then_tag) "
                  "const noexcept`; see docs/internals/extend.md");
    static_assert(SealingOpens<T>,
                  "peerkit: a FrameSealing needs `bool open(std::uint32_t key_id, nonce_view, byte_view ad, "
                  "byte_span text_then_tag) const noexcept`; see docs/internals/extend.md");
    return FrameSealing<T>;
}

/// `sealing.key_stream(side, id, prologue)` returns the keys of one new stream. Both sides use the same key id and the
/// same `prologue`. `sealing.other_key_id()` returns the id of a second key that is accepted, or `key_id()` if there is
/// none.
template <typename T>
concept SealingKeysStreams = requires(T& sealing, stream_side side, std::uint32_t id, byte_view prologue) {
    { sealing.key_stream(side, id, prologue) } -> std::same_as<result<std::unique_ptr<stream_keys>>>;
    { std::as_const(sealing).other_key_id() } noexcept -> std::same_as<std::uint32_t>;
};

/// A `FrameSealing` that has its own keys for each stream. With other sealings, streams are encrypted with the network
/// key. An attacker who gets that key can decrypt recorded streams.
template <typename T>
concept StreamSealing = FrameSealing<T> && SealingKeysStreams<T>;

/// Returns true if `T` is a `StreamSealing`. Otherwise the program does not compile, and the message names what is
/// missing.
///
/// @par Example
/// @code
/// static_assert(crypto::check_stream_sealing<crypto::xchacha_sealing>());
/// @endcode
template <typename T>
consteval bool check_stream_sealing() {
    static_assert(SealingKeysStreams<T>,
                  "peerkit: a StreamSealing needs `result<std::unique_ptr<stream_keys>> key_stream(stream_side, "
                  "std::uint32_t key_id, byte_view prologue)` and `std::uint32_t other_key_id() const noexcept`; see "
                  "docs/internals/extend.md");
    return check_frame_sealing<T>() && StreamSealing<T>;
}

} // namespace crypto
PEERKIT_END_NAMESPACE

#endif
