// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A version vector: the writes that a replica has merged.
#ifndef PEERKIT_DATA_MAPS_REPLICA_VERSION_VECTOR_HPP
#define PEERKIT_DATA_MAPS_REPLICA_VERSION_VECTOR_HPP

#include <peerkit/data/maps/replica/record.hpp>
#include <peerkit/detail/config.hpp>

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// Maps each writer to the sequence number up to which all its writes have been merged.
///
/// A record at or below that number is *covered*: the replica either has it or has seen it superseded. A covered record
/// is never accepted again, which is what allows tombstones to be collected.
class version_vector {
public:
    using entry_map = wire::detail::version_entries;

    /// Each restart adds a writer to each of a thousand partitions, so these forget the older ones without records.
    static constexpr std::size_t max_idle_writers = 32;

    /// The lowest writer id that is drawn at this Unix time in microseconds, or later. Ids start with the hour.
    [[nodiscard]] static constexpr std::uint64_t first_writer_at(std::uint64_t time) noexcept {
        constexpr std::uint64_t microseconds_per_hour = 3'600'000'000;
        return time / microseconds_per_hour << 44U;
    }

    [[nodiscard]] entry_map const& entries() const noexcept { return entries_; }
    [[nodiscard]] std::uint64_t sequence_of(std::uint64_t writer) const noexcept {
        auto const found = entries_.find(writer);
        return found == entries_.end() ? 0 : found->second;
    }
    [[nodiscard]] bool covers(record const& version) const noexcept {
        return sequence_of(version.writer) >= version.sequence;
    }
    /// Whether the record's writer has no entry, and enough newer writers exist that its entry may have been pruned.
    [[nodiscard]] PEERKIT_DECL bool has_outlived(record const& version) const noexcept;
    /// An order-independent digest of the entries.
    [[nodiscard]] std::uint64_t sum() const noexcept { return sum_; }

    /// Returns false if the entry was already at least `sequence`.
    PEERKIT_DECL bool raise(std::uint64_t writer, std::uint64_t sequence);
    PEERKIT_DECL void erase(std::uint64_t writer);

    /// One digest per bucket of writers, so that replicas can exchange only the buckets that differ.
    [[nodiscard]] PEERKIT_DECL std::vector<std::uint64_t> bucket_sums(std::size_t bucket_count) const;
    [[nodiscard]] static std::size_t bucket_of(std::uint64_t writer, std::size_t bucket_count) noexcept {
        return static_cast<std::size_t>(writer % bucket_count);
    }
    /// The number of writes that `other` covers and this vector does not.
    [[nodiscard]] PEERKIT_DECL std::uint64_t lag_behind(version_vector const& other) const noexcept;

    /// Takes the maximum per writer.
    PEERKIT_DECL void merge(entry_map const& entries);

    [[nodiscard]] PEERKIT_DECL std::string_view check_invariants() const;

private:
    [[nodiscard]] static std::uint64_t entry_hash(std::uint64_t writer, std::uint64_t sequence) noexcept {
        return sequence == 0 ? 0 : record{.writer = writer, .sequence = sequence}.id();
    }

    entry_map entries_;
    std::uint64_t sum_ = 0;
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/maps/replica/version_vector.ipp>
#endif

#endif
