// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/maps/replica/version_vector.hpp.
#ifndef PEERKIT_DATA_MAPS_REPLICA_VERSION_VECTOR_IPP
#define PEERKIT_DATA_MAPS_REPLICA_VERSION_VECTOR_IPP

#include <peerkit/data/maps/replica/version_vector.hpp>

#include <algorithm>
#include <utility>

#include <algorithm>
#include <iterator>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

PEERKIT_DECL bool version_vector::raise(std::uint64_t writer, std::uint64_t sequence) {
    if (sequence == 0) return false;
    std::uint64_t& known = entries_[writer];
    if (known >= sequence) return false;
    sum_ += entry_hash(writer, sequence) - entry_hash(writer, std::exchange(known, sequence));
    return true;
}

PEERKIT_DECL bool version_vector::has_outlived(record const& version) const noexcept {
    if (entries_.contains(version.writer)) return false;
    auto const first_later = entries_.lower_bound(std::max(version.writer, first_writer_at(version.timestamp)));
    // The replica's own writer is never forgotten, so it may take one of the places.
    return static_cast<std::size_t>(std::distance(first_later, entries_.end())) >= max_idle_writers - 1;
}

PEERKIT_DECL void version_vector::erase(std::uint64_t writer) {
    sum_ -= entry_hash(writer, sequence_of(writer));
    entries_.erase(writer);
}

PEERKIT_DECL std::vector<std::uint64_t> version_vector::bucket_sums(std::size_t bucket_count) const {
    std::vector<std::uint64_t> sums(bucket_count);
    for (auto const& [writer, sequence] : entries_)
        sums[bucket_of(writer, bucket_count)] += entry_hash(writer, sequence);
    return sums;
}

PEERKIT_DECL std::uint64_t version_vector::lag_behind(version_vector const& other) const noexcept {
    std::uint64_t missing = 0;
    for (auto const& [writer, sequence] : other.entries_) missing += sequence - std::min(sequence, sequence_of(writer));
    return missing;
}

PEERKIT_DECL void version_vector::merge(entry_map const& entries) {
    for (auto const& [writer, sequence] : entries) raise(writer, sequence);
}

PEERKIT_DECL std::string_view version_vector::check_invariants() const {
    std::uint64_t expected_sum = 0;
    for (auto const& [writer, sequence] : entries_) expected_sum += entry_hash(writer, sequence);
    return expected_sum == sum_ ? "" : "a version vector's digest does not match its entries";
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
