// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// An array of secret bytes that is overwritten after use.
#ifndef PEERKIT_CRYPTO_DETAIL_SECRET_BYTES_HPP
#define PEERKIT_CRYPTO_DETAIL_SECRET_BYTES_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/crypto/sodium.hpp>
#include <peerkit/detail/config.hpp>

#include <array>
#include <cstddef>
#include <span>

PEERKIT_BEGIN_NAMESPACE
namespace crypto {

/// An array of `N` secret bytes. Can be moved but not copied. Overwrites its bytes when it is moved from, assigned to
/// or destroyed.
///
/// @par Example
/// @code
/// crypto::secret_bytes<32> secret;
/// fill(secret.span());
/// use(secret.view());
/// @endcode
template <std::size_t N>
class secret_bytes {
public:
    /// Creates an array of zeros.
    secret_bytes() noexcept = default;
    /// Copies bytes. The caller overwrites the originals.
    explicit secret_bytes(std::span<std::byte const, N> from) noexcept { copy_bytes(from, bytes_); }
    /// Takes the bytes of `from`, which has only zeros afterwards.
    /// @{
    secret_bytes(secret_bytes&& from) noexcept : bytes_{from.bytes_} { from.wipe(); }
    secret_bytes& operator=(secret_bytes&& from) noexcept {
        if (this != &from) {
            bytes_ = from.bytes_;
            from.wipe();
        }
        return *this;
    }
    /// @}
    secret_bytes(secret_bytes const&) = delete;
    secret_bytes& operator=(secret_bytes const&) = delete;
    ~secret_bytes() { wipe(); }

    /// Overwrites all bytes with zeros.
    void wipe() noexcept {
#if defined(__GNUC__)
        bytes_.fill(std::byte{0});
        asm volatile("" : : "r"(bytes_.data()) : "memory"); // the compiler must not leave the zeros out
#else
        for (std::byte volatile& one : bytes_) one = std::byte{0};
#endif
    }

    /// Returns the bytes for reading.
    [[nodiscard]] byte_view view() const noexcept { return bytes_; }
    /// Returns the bytes for writing.
    [[nodiscard]] byte_span span() noexcept { return bytes_; }
    /// Returns the bytes in the form that libsodium takes.
    /// @{
    [[nodiscard]] unsigned char const* data() const noexcept {
        return reinterpret_cast<unsigned char const*>(bytes_.data());
    }
    [[nodiscard]] unsigned char* data() noexcept { return reinterpret_cast<unsigned char*>(bytes_.data()); }
    /// @}

    /// Returns whether the bytes are equal. Takes constant time.
    [[nodiscard]] friend bool operator==(secret_bytes const& left, secret_bytes const& right) noexcept {
        return sodium_memcmp(left.data(), right.data(), N) == 0;
    }

private:
    std::array<std::byte, N> bytes_{};
};

namespace detail {

[[nodiscard]] inline unsigned char const* raw(std::byte const* from) noexcept {
    return reinterpret_cast<unsigned char const*>(from);
}
[[nodiscard]] inline unsigned char* raw(std::byte* from) noexcept { return reinterpret_cast<unsigned char*>(from); }
/// One value repeated: an uninitialised or typed-in key.
[[nodiscard]] inline bool is_one_value(byte_view key) noexcept {
    unsigned char different = 0;
    for (std::byte const b : key) different |= std::to_integer<unsigned char>(b ^ key[0]);
    return different == 0;
}

} // namespace detail
} // namespace crypto
PEERKIT_END_NAMESPACE

#endif
