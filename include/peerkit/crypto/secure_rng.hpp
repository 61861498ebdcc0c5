// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A random number generator that cannot be predicted.
#ifndef PEERKIT_CRYPTO_SECURE_RNG_HPP
#define PEERKIT_CRYPTO_SECURE_RNG_HPP

#include <peerkit/core/rng.hpp>
#include <peerkit/crypto/secret_bytes.hpp>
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
    [[nodiscard]] PEERKIT_DECL static result<secure_rng> make() noexcept;

    /// Takes the state of `from`, which gets a new seed and stays usable.
    /// @{
    secure_rng(secure_rng&& from) noexcept : block_{std::move(from.block_)}, next_{from.next_} { from.reseed(); }
    PEERKIT_DECL secure_rng& operator=(secure_rng&& from) noexcept;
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
    PEERKIT_DECL void reseed() noexcept;

private:
    static constexpr std::size_t key_size = crypto_stream_chacha20_KEYBYTES;
    static constexpr std::size_t block_size = 1024;

    secure_rng() noexcept = default;

    /// The block begins with the key that makes the next block.
    PEERKIT_DECL void refill() noexcept;

    secret_bytes<block_size> block_;
    std::size_t next_ = block_size;
};

static_assert(Rng<secure_rng>);

} // namespace crypto
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/crypto/impl/secure_rng.ipp>
#endif

#endif
