// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Limits the requests that come from one address.
#ifndef PEERKIT_REGISTRY_SERVER_DETAIL_SOURCE_LIMITS_HPP
#define PEERKIT_REGISTRY_SERVER_DETAIL_SOURCE_LIMITS_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/crypto/detail/siphash.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/registry/registry_options.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

/// Returns a number for a source: an IPv4 address, or the /64 of an IPv6 address, because a host has all addresses of
/// one.
[[nodiscard]] inline std::uint64_t source_number(ip_address const& source, crypto::siphash_key const& key) noexcept {
    byte_view const bytes = source.bytes();
    crypto::siphash hash{key};
    hash.part(bytes.first(std::min<std::size_t>(bytes.size(), 8)));
    return hash.value();
}

/// Limits the requests of each source. Remembers the latest 4,096 sources in 128 KiB; others may send a whole burst. A
/// new source replaces the oldest of four. A keyed hash selects these four, so that a sender cannot choose which source
/// it replaces. Not thread-safe.
class source_limits {
public:
    source_limits(source_rate const& rate, crypto::siphash_key const& key) : rate_{rate}, key_{key} {}

    /// Counts a request. Returns zero if it is allowed, else how long the source has to wait.
    [[nodiscard]] duration take(ip_address const& source, time_point now) {
        if (rate_.per_second == 0) return duration::zero();
        // The generic cell rate algorithm (ITU-T I.371) stores only when the whole burst is available again.
        duration const room = one() * std::max<std::uint32_t>(rate_.burst, 1);
        cell& its = cell_of(source, now);
        time_point const after = std::max(its.free_at, now) + one();
        if (after - now > room) return after - now - room;
        its.free_at = after;
        return duration::zero();
    }
    /// Counts the cost of an answer as further requests. The next ones wait for them, at most a minute.
    void charge(ip_address const& source, std::size_t takes, time_point now) {
        if (rate_.per_second == 0 || takes == 0) return;
        cell& its = cell_of(source, now);
        duration const price = one() * static_cast<std::int64_t>(std::min<std::size_t>(takes, 60 * rate_.per_second));
        its.free_at = std::max(its.free_at, now) + price;
    }

private:
    static constexpr std::size_t sets = 1024, ways = 4;

    struct cell {
        std::uint64_t source = 0;
        time_point free_at{}; ///< when the whole burst is available again
        bool used = false;
    };

    [[nodiscard]] duration one() const noexcept { return duration{std::chrono::seconds{1}} / rate_.per_second; }
    /// Returns the cell of a source, which may replace another one.
    [[nodiscard]] cell& cell_of(ip_address const& source, time_point now) {
        if (cells_.empty()) cells_.resize(sets * ways);
        std::uint64_t const number = source_number(source, key_);
        cell* const set = &cells_[static_cast<std::size_t>(number % sets) * ways];
        cell* found = set;
        for (cell* at = set; at != set + ways; ++at) {
            if (at->used && at->source == number) return *at;
            if (!at->used || (found->used && at->free_at < found->free_at)) found = at;
        }
        *found = {number, now, true};
        return *found;
    }

    source_rate rate_;
    crypto::siphash_key key_;
    std::vector<cell> cells_;
};

} // namespace registry
PEERKIT_END_NAMESPACE

#endif
