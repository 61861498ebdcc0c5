// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The trace of a simulation: a hash of everything that happened, and its last lines as text.
#ifndef PEERKIT_SIM_TRACE_HPP
#define PEERKIT_SIM_TRACE_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/detail/config.hpp>

#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace sim {

/// The number of a node in its cluster: 0 for the first that started. It stays the same over restarts.
using node_index = std::uint32_t;
/// Stands for "no node".
inline constexpr node_index nobody = ~node_index{0};

/// What happened in a line of the trace.
enum class trace_kind : std::uint8_t {
    started,
    tick,
    datagram,
    dial_opened,
    dial_accepted,
    frame,
    stream_closed,
    candidates,
    discovery_failed,
    event,
    call,
    crashed,
    paused,
    resumed,
    delivery,
    unreachable,
};

/// Returns the name of a kind, such as "stream closed".
[[nodiscard]] constexpr std::string_view to_string(trace_kind kind) noexcept {
    constexpr std::string_view names[]{"started",          "tick",    "datagram",      "dial opened",
                                       "dial accepted",    "frame",   "stream closed", "candidates",
                                       "discovery failed", "event",   "call",          "crashed",
                                       "paused",           "resumed", "delivery",      "unreachable"};
    static_assert(std::size(names) == static_cast<std::size_t>(trace_kind::unreachable) + 1);
    return kind <= trace_kind::unreachable ? names[static_cast<std::size_t>(kind)] : "unknown";
}

namespace detail {
[[nodiscard]] constexpr std::uint64_t mix(std::uint64_t x) noexcept {
    x = (x ^ (x >> 32)) * 0xd6e8feb86659fd93ULL;
    x = (x ^ (x >> 32)) * 0xd6e8feb86659fd93ULL;
    return x ^ (x >> 32);
}
[[nodiscard]] inline std::uint64_t load_little(std::byte const* from) noexcept {
    if constexpr (std::endian::native == std::endian::little) {
        std::uint64_t word = 0;
        std::memcpy(&word, from, sizeof word);
        return word;
    } else {
        std::uint64_t word = 0;
        for (std::size_t i = 8; i-- > 0;) word = word << 8U | std::to_integer<std::uint64_t>(from[i]);
        return word;
    }
}
} // namespace detail

/// Returns a fast hash of `bytes` that is the same on every platform. It does not protect against attacks.
[[nodiscard]] inline std::uint64_t hash_bytes(byte_view bytes) noexcept {
    constexpr std::uint64_t a = 0x9e3779b97f4a7c15ULL, b = 0xc2b2ae3d27d4eb4fULL;
    std::uint64_t one = a + bytes.size(), two = b;
    std::byte const* at = bytes.data();
    std::size_t left = bytes.size();
    auto const absorb = [](std::uint64_t& lane, std::uint64_t word, std::uint64_t factor) {
        lane = (lane ^ word) * factor;
        lane ^= lane >> 32U; // or the top bit of one word would be undone by a bit of the next
    };
    for (; left >= 16; left -= 16, at += 16) {
        absorb(one, detail::load_little(at), a);
        absorb(two, detail::load_little(at + 8), b);
    }
    for (; left >= 8; left -= 8, at += 8) absorb(one, detail::load_little(at), a);
    std::uint64_t tail = 0;
    if (left != 0 && bytes.size() >= 8) {
        tail = load_big<std::uint64_t>(at + left - 8) & ((std::uint64_t{1} << 8U * left) - 1U);
    } else {
        for (std::size_t i = 0; i < left; ++i) tail = tail << 8U | std::to_integer<std::uint64_t>(at[i]);
    }
    absorb(two, tail, a);
    return detail::mix(one ^ std::rotl(two, 17));
}

/// One thing that happened.
struct trace_line {
    duration when{}; ///< since the start of the simulation
    trace_kind kind{};
    node_index from = nobody;
    node_index to = nobody;
    std::uint32_t size = 0;   ///< bytes
    std::uint64_t detail = 0; ///< hash of the bytes, or the number of the event or error
};

/// Hashes everything that happened and keeps the last lines. Only integers count, so the hash is the same with every
/// compiler. Each `world` has one; see `world::trace_hash` and `world::report`.
///
/// @par Example
/// @code
/// sim::trace trace{16}; // keeps the last 16 lines
/// trace.note({.when = 1500ms, .kind = sim::trace_kind::tick, .to = 3});
/// log(trace.hash(), trace.text()); // "1.500000 tick to 3, 0"
/// @endcode
class trace {
public:
    /// Creates an empty trace that keeps the last `keep` lines.
    explicit trace(std::size_t keep = 0) : kept_(keep) {}

    /// Adds a line.
    void note(trace_line const& line) noexcept {
        auto const when = static_cast<std::uint64_t>(line.when.count());
        std::uint64_t const who = std::uint64_t{line.from} << 32U | line.to;
        std::uint64_t const what = line.detail ^ std::uint64_t{line.size} << 8U ^ static_cast<std::uint64_t>(line.kind);
        hash_ = detail::mix((hash_ + when) * 0x9e3779b97f4a7c15ULL ^ std::rotl(who, 23) ^ what);
        if (!kept_.empty()) kept_[static_cast<std::size_t>(count_ % kept_.size())] = line;
        ++count_;
    }

    /// Returns the hash of all lines so far.
    [[nodiscard]] std::uint64_t hash() const noexcept { return hash_; }
    /// Returns the number of lines so far.
    [[nodiscard]] std::uint64_t count() const noexcept { return count_; }

    /// Returns the lines that were kept, oldest first.
    [[nodiscard]] std::string text() const {
        std::string made;
        std::uint64_t const have = count_ < kept_.size() ? count_ : kept_.size();
        for (std::uint64_t i = count_ - have; i < count_; ++i) {
            append(made, kept_[static_cast<std::size_t>(i % kept_.size())]);
        }
        return made;
    }

    /// Returns a time in seconds with microseconds, such as "12.345678".
    [[nodiscard]] static std::string seconds(duration d) {
        auto const micro = d.count() / 1000;
        std::string const fraction = std::to_string(micro % 1000000);
        return std::to_string(micro / 1000000) + "." + std::string(6 - fraction.size(), '0') + fraction;
    }

private:
    static void append(std::string& to, trace_line const& line) {
        to.append(seconds(line.when)).append(" ").append(to_string(line.kind));
        if (line.from != nobody) to.append(" from ").append(std::to_string(line.from));
        if (line.to != nobody) to.append(" to ").append(std::to_string(line.to));
        if (line.size != 0) to.append(", ").append(std::to_string(line.size)).append(" bytes");
        to.append(", ").append(std::to_string(line.detail)).append("\n");
    }

    std::vector<trace_line> kept_;
    std::uint64_t hash_ = 0x706565726b697431ULL;
    std::uint64_t count_ = 0;
};

} // namespace sim
PEERKIT_END_NAMESPACE

#endif
