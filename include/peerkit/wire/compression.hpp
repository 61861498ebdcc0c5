// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Compression of packets: the policy, and the format of a compressed packet.
#ifndef PEERKIT_WIRE_COMPRESSION_HPP
#define PEERKIT_WIRE_COMPRESSION_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/wire/error.hpp>

#include <concepts>
#include <cstddef>
#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace wire {

/// The numbers of compression algorithms. A number never gets another meaning.
namespace compression_algorithms {
inline constexpr std::uint8_t none = 0;
inline constexpr std::uint8_t lz4_block = 1; ///< LZ4 block format, no dictionary
} // namespace compression_algorithms

/// `T::algorithm` is the number of the algorithm; `none` switches compression off.
template <typename T>
concept HasCompressionAlgorithm = requires {
    { T::algorithm } -> std::convertible_to<std::uint8_t>;
};

/// `c.compress(from, to)` returns how many bytes it wrote; 0 if they do not fit.
template <typename T>
concept HasCompress = requires(T& compression, byte_view from, byte_span to) {
    { compression.compress(from, to) } noexcept -> std::same_as<std::size_t>;
};

/// `c.expand(from, to)` returns true if `from` is complete and fills `to` exactly. It must never write outside of `to`.
template <typename T>
concept HasExpand = requires(T const& compression, byte_view from, byte_span to) {
    { compression.expand(from, to) } noexcept -> std::same_as<bool>;
};

/// A policy that compresses packets before they are encrypted. docs/policies.md explains it.
template <typename T>
concept Compression = HasCompressionAlgorithm<T> && HasCompress<T> && HasExpand<T>;

/// The default policy: compresses nothing, and refuses compressed packets.
///
/// @par Example
/// @code
/// using usual = gossip::policies<crypto::ed25519_identity, crypto::xchacha_sealing, crypto::secure_rng>;
/// using uncompressed = usual::with_compression<wire::no_compression>;
/// @endcode
struct no_compression {
    static constexpr std::uint8_t algorithm = compression_algorithms::none;
    /// Returns 0.
    [[nodiscard]] std::size_t compress(byte_view, byte_span) noexcept { return 0; }
    /// Returns false.
    [[nodiscard]] bool expand(byte_view, byte_span) const noexcept { return false; }
};

/// Checks that `T` is a `Compression` policy. If not, the compiler shows a sentence for each part that is missing.
///
/// @par Example
/// @code
/// static_assert(wire::check_compression<my_compression>());
/// @endcode
template <typename T>
consteval bool check_compression() {
    static_assert(HasCompressionAlgorithm<T>,
                  "peerkit: a compression policy needs `static constexpr std::uint8_t algorithm`; "
                  "see docs/policies.md");
    static_assert(HasCompress<T>, "peerkit: a compression policy needs "
                                  "`std::size_t compress(byte_view from, byte_span to) noexcept`; "
                                  "see docs/policies.md");
    static_assert(HasExpand<T>, "peerkit: a compression policy needs "
                                "`bool expand(byte_view from, byte_span to) const noexcept`; "
                                "see docs/policies.md");
    if constexpr (std::derived_from<T, no_compression>) {
        constexpr bool inherits_algorithm = requires { requires& T::algorithm == &no_compression::algorithm; };
        constexpr bool inherits_compress = requires {
            { &T::compress } -> std::same_as<decltype(&no_compression::compress)>;
        };
        static_assert(inherits_compress || !inherits_algorithm,
                      "peerkit: this compression policy inherits `algorithm` from `no_compression`, so its `compress` "
                      "would never be called; declare `static constexpr std::uint8_t algorithm`; see docs/policies.md");
    }
    return true;
}

/// A packet that contains another one in compressed form. Its marker is not a message type, so a compressed packet
/// cannot contain a second one.
///
/// @par Example
/// @code
/// if (wire::compressed_packet::is(plain)) {
///     auto const expanded = wire::compressed_packet::expand(compression, plain, room);
///     if (!expanded) return refuse(expanded.error());
///     handle(*expanded);
/// }
/// @endcode
struct compressed_packet {
    static constexpr std::byte marker{40};
    /// The size of marker, algorithm and expanded size.
    static constexpr std::size_t head = 6;
    /// How many times larger a packet may become. LZ4 cannot do more than 255; real packets stay below 20.
    static constexpr std::size_t most_ratio = 64;

    std::uint8_t algorithm = compression_algorithms::none;
    std::size_t expanded = 0; ///< expanded size in bytes; at least 1
    byte_view block;

    /// Returns true if a packet has the marker of a compressed one.
    [[nodiscard]] static constexpr bool is(byte_view plain) noexcept { return !plain.empty() && plain[0] == marker; }

    /// Reads the head of a compressed packet, for which `is` must be true. Expands nothing.
    /// @param plain the packet
    /// @param most the largest expanded size that the caller accepts, in bytes
    /// @par Errors
    /// `truncated`; `bad_expansion` for a size that is 0, above `most`, or above `most_ratio` times the compressed size
    [[nodiscard]] static result<compressed_packet> parse(byte_view plain, std::size_t most) noexcept {
        if (!is(plain) || plain.size() <= head) return fail(wire_error::truncated, plain.size(), "compressed packet");
        compressed_packet read;
        read.algorithm = std::to_integer<std::uint8_t>(plain[1]);
        read.expanded = load_big<std::uint32_t>(plain.data() + 2);
        read.block = plain.subspan(head);
        if (read.expanded == 0 || read.expanded > most || read.expanded > read.block.size() * most_ratio)
            return fail(wire_error::bad_expansion, read.expanded, "expanded size");
        return read;
    }

    /// Compresses the packet in the first `size` bytes of `room`, if that saves at least an eighth. Returns the new
    /// size, or the old one if nothing was changed.
    /// @param compression the policy
    /// @param room has the packet, and gets the compressed one
    /// @param size of the packet
    /// @param scratch at least `size` bytes, which are overwritten
    template <Compression C>
    [[nodiscard]] static std::size_t write(C& compression, byte_span room, std::size_t size,
                                           byte_span scratch) noexcept {
        std::size_t const most = size - size / 8;
        if (size == 0 || size > room.size() || scratch.size() < size || most <= head) return size;
        std::size_t const block = compression.compress(room.first(size), scratch.first(most - head));
        if (block == 0 || size > block * most_ratio) return size;
        room[0] = marker;
        room[1] = static_cast<std::byte>(C::algorithm);
        store_big(room.data() + 2, static_cast<std::uint32_t>(size));
        copy_bytes(scratch.first(block), room.subspan(head));
        return head + block;
    }

    /// Expands a compressed packet, for which `is` must be true, into the front of `room`. Returns the expanded packet.
    /// @par Errors
    /// those of `parse`; `bad_compression` for a damaged packet, and for an algorithm that is not the one of the policy
    template <Compression C>
    [[nodiscard]] static result<byte_span> expand(C const& compression, byte_view plain, byte_span room) noexcept {
        auto const packet = parse(plain, room.size());
        if (!packet) return fail(packet.error());
        if (C::algorithm == compression_algorithms::none || packet->algorithm != C::algorithm)
            return fail(wire_error::bad_compression, packet->algorithm, "algorithm");
        byte_span const to = room.first(packet->expanded);
        if (!compression.expand(packet->block, to)) return fail(wire_error::bad_compression, head, "block");
        return to;
    }
};

} // namespace wire
PEERKIT_END_NAMESPACE

#endif
