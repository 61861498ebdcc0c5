// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A secondary index over the member table, for attributes such as an address or a name.
#ifndef PEERKIT_GOSSIP_MEMBERS_SLOT_INDEX_HPP
#define PEERKIT_GOSSIP_MEMBERS_SLOT_INDEX_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/member_table.hpp>

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace membership::detail {

/// A chained hash table from hashes to slots, using about ten bytes per slot. Each slot has at most one hash. Hashes
/// can collide, so the caller must compare the members themselves. Not thread safe.
/// @code for (slot at = index.first(hash); at != no_slot; at = index.next(at)) ... @endcode
class slot_index {
public:
    /// Hashes a name or an address. Never returns 0, which marks an unindexed slot.
    [[nodiscard]] static std::uint32_t hash_of(byte_view bytes, std::uint32_t seed = 0) noexcept {
        // Like FNV-1a, but four bytes at a time.
        constexpr std::uint32_t prime = 0x9e3779b1U;
        std::uint32_t word = 2166136261U ^ seed;
        for (; bytes.size() >= 4; bytes = bytes.subspan(4))
            word = (word ^ load_big<std::uint32_t>(bytes.data())) * prime;
        for (std::byte const b : bytes) word = (word ^ std::to_integer<unsigned>(b)) * prime;
        word ^= word >> 16U; // the low bits select the bucket
        return word != 0 ? word : 1;
    }

    /// Sets a slot's hash. Returns true if that changed it.
    bool note(slot at, std::uint32_t hash) {
        grow_for(at);
        if (hashes_[at] == hash) return false;
        clear(at);
        hashes_[at] = hash;
        push_front(at);
        return true;
    }
    void clear(slot at) noexcept {
        if (at >= hashes_.size() || hashes_[at] == 0) return;
        link* incoming = &buckets_[bucket_of(hashes_[at])];
        while ((*incoming & end_of_chain) != at) incoming = &next_[*incoming & end_of_chain];
        *incoming = next_[at];
        hashes_[at] = 0;
    }

    /// Returns the first slot with this hash, or `no_slot`.
    [[nodiscard]] slot first(std::uint32_t hash) const noexcept {
        return buckets_.empty() ? no_slot : find_from(buckets_[bucket_of(hash)], hash);
    }
    /// Returns the next slot with the same hash, or `no_slot`.
    [[nodiscard]] slot next(slot at) const noexcept { return find_from(next_[at], hashes_[at]); }

private:
    /// The low 24 bits hold the next slot, or `end_of_chain`. The high 8 bits are a Bloom filter over the rest of the
    /// chain, so most unsuccessful lookups end without reading a slot.
    using link = std::uint32_t;
    static constexpr link end_of_chain = 0xffffff;

    [[nodiscard]] static link filter_bit(std::uint32_t hash) noexcept { return 1U << (24U + (hash >> 29U)); }
    [[nodiscard]] std::size_t bucket_of(std::uint32_t hash) const noexcept { return hash & (buckets_.size() - 1); }
    [[nodiscard]] slot find_from(link from, std::uint32_t hash) const noexcept {
        for (; (from & filter_bit(hash)) != 0; from = next_[from & end_of_chain]) {
            if (hashes_[from & end_of_chain] == hash) return from & end_of_chain;
        }
        return no_slot;
    }
    /// Grows by a sixteenth at a time to waste little memory, and keeps the load factor at 2 or less.
    void grow_for(slot at) {
        if (at < hashes_.size()) return;
        constexpr std::size_t block = 256;
        std::size_t const slots = (std::max<std::size_t>(at, hashes_.size() + hashes_.size() / 16) / block + 1) * block;
        std::vector<link> buckets;
        if (buckets_.size() * 2 < slots) buckets.resize(std::bit_ceil(slots / 2), end_of_chain);
        next_.reserve(slots);
        hashes_.reserve(slots); // nothing below can throw
        next_.resize(slots, end_of_chain);
        hashes_.resize(slots);
        if (buckets.empty()) return;
        buckets_.swap(buckets);
        for (slot i = 0; i < slots; ++i) {
            if (hashes_[i] != 0) push_front(i);
        }
    }
    void push_front(slot at) noexcept {
        link& head = buckets_[bucket_of(hashes_[at])];
        next_[at] = head;
        head = (head & ~end_of_chain) | filter_bit(hashes_[at]) | at;
    }

    std::vector<std::uint32_t> hashes_; ///< by slot; 0 if not indexed
    std::vector<link> next_;            ///< by slot
    std::vector<link> buckets_;         ///< chain heads; the size is zero or a power of two
};

} // namespace membership::detail
PEERKIT_END_NAMESPACE

#endif
