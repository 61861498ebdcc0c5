// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A random number generator that cannot be predicted.
#ifndef PEERKIT_CRYPTO_SECURE_RNG_HPP
#define PEERKIT_CRYPTO_SECURE_RNG_HPP

#include <peerkit/core/rng.hpp>
#include <peerkit/crypto/detail/secret_bytes.hpp>
#include <peerkit/crypto/sodium.hpp>
#include <peerkit/detail/config.hpp>

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <span>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace crypto {

/// A fast generator of unpredictable 64-bit numbers (ChaCha20), seeded by the operating system. Models `Rng`.
///
/// Can be moved but not copied. Only one thread at a time may use it. After `fork`, the child process must call
/// `reseed`; otherwise both processes get the same numbers. An attacker that reads the memory of the process does not
/// learn earlier numbers.
///
/// @par Example
/// @code
/// auto rng = crypto::secure_rng::make();
/// if (!rng) return fail(rng.error());
/// std::uint64_t const nonce = (*rng)();
/// @endcode
class secure_rng {
public:
    /// Returns a new generator.
    /// @par Errors
    /// `unavailable`
    [[nodiscard]] static result<secure_rng> make() noexcept {
        if (auto const ready = ensure_sodium(); !ready) return fail(ready.error());
        secure_rng made;
        made.reseed();
        return made;
    }

    /// Takes the state of `from`, which gets a new seed and stays usable.
    /// @{
    secure_rng(secure_rng&& from) noexcept : block_{std::move(from.block_)}, next_{from.next_} { from.reseed(); }
    secure_rng& operator=(secure_rng&& from) noexcept {
        if (this != &from) {
            block_ = std::move(from.block_);
            next_ = from.next_;
            from.reseed();
        }
        return *this;
    }
    /// @}
    ~secure_rng() = default;

    /// Returns the next number.
    std::uint64_t operator()() noexcept {
        if (next_ == block_size) refill();
        std::uint64_t word = 0;
        std::memcpy(&word, block_.data() + next_, sizeof word);
        std::memset(block_.data() + next_, 0, sizeof word);
        next_ += sizeof word;
        return word;
    }

    /// Forgets the state and gets a new seed from the operating system.
    void reseed() noexcept {
        block_.wipe();
        randombytes_buf(block_.data(), key_size);
        next_ = block_size;
    }

private:
    static constexpr std::size_t key_size = crypto_stream_chacha20_KEYBYTES;
    static constexpr std::size_t block_size = 1024;

    secure_rng() noexcept = default;

    /// The block begins with the key that makes the next block.
    void refill() noexcept {
        constexpr unsigned char no_nonce[crypto_stream_chacha20_NONCEBYTES] = {};
        secret_bytes<key_size> key{std::span<std::byte const, key_size>{block_.view().first(key_size)}};
        crypto_stream_chacha20(block_.data(), block_size, no_nonce, key.data());
        next_ = key_size;
    }

    secret_bytes<block_size> block_;
    std::size_t next_ = block_size;
};

static_assert(Rng<secure_rng>);

} // namespace crypto
PEERKIT_END_NAMESPACE

#endif
