// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Map records and version vector entries, as replicas send and store them.
#ifndef PEERKIT_DATA_MAPS_MAP_RECORD_HPP
#define PEERKIT_DATA_MAPS_MAP_RECORD_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/detail/byte_sink.hpp>
#include <peerkit/core/detail/word_hash.hpp>
#include <peerkit/detail/config.hpp>

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string_view>
#include <tuple>

PEERKIT_BEGIN_NAMESPACE
namespace wire::detail {

/// Values and counters have separate key spaces. A counter has one record per writer, whose key is the length of the
/// counter's name (2 bytes), the name, and the writer id (8 bytes).
struct map_key {
    static constexpr std::size_t max_size = 1'024;
    static constexpr std::size_t counter_overhead = 10;

    std::string_view text{};
    bool is_counter = false;

    [[nodiscard]] PEERKIT_DECL bool is_valid() const noexcept;
    friend bool operator==(map_key const&, map_key const&) = default;
    friend auto operator<=>(map_key const& left, map_key const& right) noexcept {
        return std::tie(left.is_counter, left.text) <=> std::tie(right.is_counter, right.text);
    }
};

/// One version of a key: a value or a tombstone. It does not own the key or the value.
///
/// (`timestamp`, `writer`) orders versions for last-writer-wins. (`writer`, `sequence`) identifies the write in version
/// vectors; the CRDT literature calls this pair a dot.
struct map_record {
    /// Terminates a list of records. No record starts with this byte.
    static constexpr std::uint8_t end_mark = 0xff;
    static constexpr std::size_t max_value_size = 60'000;
    /// An upper bound on the encoded size, excluding the key and value.
    static constexpr std::size_t max_overhead = 40;
    /// In a partitioned map the primary writes on behalf of other participants, so an ephemeral value starts with the
    /// token of the participant that owns it.
    static constexpr std::size_t owner_token_size = 8;

    map_key key{};
    std::string_view value{};
    std::uint64_t timestamp = 0; ///< Unix time in microseconds, raised if necessary to exceed the replaced version's
    std::uint64_t writer = 0;    ///< one replica in one session
    std::uint64_t sequence = 0;  ///< counts the writer's writes from 1
    /// When a value expires, or 0 for never. A tombstone's deadline is local to each replica and is not encoded.
    std::uint64_t deadline = 0;
    bool is_tombstone = false;
    bool is_ephemeral = false;
    bool is_expiry = false; ///< a tombstone that this replica made of an expired value; not encoded

    /// A hash of the dot. Expiry does not change it, so replicas agree on it whatever their clocks say.
    [[nodiscard]] std::uint64_t id() const noexcept { return word_hash::mixed(word_hash::mixed(writer) + sequence); }
    [[nodiscard]] bool is_newer_than(map_record const& other) const noexcept {
        return std::tie(timestamp, writer) > std::tie(other.timestamp, other.writer);
    }
    [[nodiscard]] bool has_expired(std::uint64_t now) const noexcept { return deadline != 0 && deadline <= now; }
    /// Checks that the key, value and flags are consistent and within their limits.
    [[nodiscard]] PEERKIT_DECL bool is_valid() const noexcept;

    PEERKIT_DECL void write(byte_sink& out) const;
    /// Consumes one record. Returns nullopt if it is malformed.
    [[nodiscard]] PEERKIT_DECL static std::optional<map_record> read(byte_reader& in) noexcept;
    /// Parses a message that consists of one record: a write that a replicated map pushes, or a `replicate_record`
    /// call, which carries one from a partition's primary to another owner.
    [[nodiscard]] static std::optional<map_record> parse(byte_view bytes) noexcept {
        byte_reader in{bytes};
        return read(in);
    }
};

/// The entries of a version vector: a sequence number per writer.
using version_entries = std::map<std::uint64_t, std::uint64_t>;

PEERKIT_DECL void write_versions(byte_sink& out, version_entries const& entries);
/// Consumes a list of entries. Check `in` afterwards.
[[nodiscard]] PEERKIT_DECL version_entries read_versions(byte_reader& in);

} // namespace wire::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/maps/map_record.ipp>
#endif

#endif
