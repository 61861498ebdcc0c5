// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Finds rows of a member table by something that their members have, such as an address or a name.
#ifndef PEERKIT_MEMBERSHIP_DETAIL_SLOT_INDEX_HPP
#define PEERKIT_MEMBERSHIP_DETAIL_SLOT_INDEX_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/membership/member_table.hpp>

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace membership {

/// A hash table from hashes to slots, about ten bytes a slot. Several slots may have one hash, so the caller compares
/// the members themselves. Not thread safe.
/// @code for (slot at = index.first(hash); at != no_slot; at = index.next(at)) ... @endcode
class slot_index {
public:
    /// Of a text or an address; never 0.
    [[nodiscard]] static std::uint32_t hash_of(byte_view bytes, std::uint32_t more = 0) noexcept {
        // Like FNV-1a, but four bytes at a time.
        constexpr std::uint32_t prime = 0x9e3779b1U;
        std::uint32_t word = 2166136261U ^ more;
        for (; bytes.size() >= 4; bytes = bytes.subspan(4))
            word = (word ^ load_big<std::uint32_t>(bytes.data())) * prime;
        for (std::byte const b : bytes) word = (word ^ std::to_integer<unsigned>(b)) * prime;
        word ^= word >> 16U; // the last bits choose the chain
        return word != 0 ? word : 1;
    }

    /// Notes the hash of a slot. True if the slot had none or another one.
    bool note(slot at, std::uint32_t hash) {
        make_room(at);
        if (hashes_[at] == hash) return false;
        clear(at);
        hashes_[at] = hash;
        put_first(at);
        return true;
    }
    void clear(slot at) noexcept {
        if (at >= hashes_.size() || hashes_[at] == 0) return;
        link* to_this = &chains_[chain_of(hashes_[at])];
        while ((*to_this & last) != at) to_this = &next_[*to_this & last];
        *to_this = next_[at];
        hashes_[at] = 0;
    }

    /// A slot with that hash; `no_slot` if there is none.
    [[nodiscard]] slot first(std::uint32_t hash) const noexcept {
        return chains_.empty() ? no_slot : matching(chains_[chain_of(hash)], hash);
    }
    /// Another slot with the same hash; `no_slot` after the last one.
    [[nodiscard]] slot next(slot at) const noexcept { return matching(next_[at], hashes_[at]); }

private:
    /// The next slot of a chain in the lower 24 bits, or `last`. The upper bits tell which hashes may follow, so that a
    /// search for one that is not there mostly ends without reading a slot.
    using link = std::uint32_t;
    static constexpr link last = 0xffffff;

    [[nodiscard]] static link bit_of(std::uint32_t hash) noexcept { return 1U << (24U + (hash >> 29U)); }
    [[nodiscard]] std::size_t chain_of(std::uint32_t hash) const noexcept { return hash & (chains_.size() - 1); }
    [[nodiscard]] slot matching(link from, std::uint32_t hash) const noexcept {
        for (; (from & bit_of(hash)) != 0; from = next_[from & last]) {
            if (hashes_[from & last] == hash) return from & last;
        }
        return no_slot;
    }
    /// Grows by a sixteenth at a time, so that little memory is unused. A chain has at most two slots on average.
    void make_room(slot at) {
        if (at < hashes_.size()) return;
        constexpr std::size_t block = 256;
        std::size_t const slots = (std::max<std::size_t>(at, hashes_.size() + hashes_.size() / 16) / block + 1) * block;
        std::vector<link> chains;
        if (chains_.size() * 2 < slots) chains.resize(std::bit_ceil(slots / 2), last);
        next_.reserve(slots);
        hashes_.reserve(slots); // from here on nothing fails
        next_.resize(slots, last);
        hashes_.resize(slots);
        if (chains.empty()) return;
        chains_.swap(chains);
        for (slot each = 0; each < slots; ++each) {
            if (hashes_[each] != 0) put_first(each);
        }
    }
    void put_first(slot at) noexcept {
        link& first = chains_[chain_of(hashes_[at])];
        next_[at] = first;
        first = (first & ~last) | bit_of(hashes_[at]) | at;
    }

    std::vector<std::uint32_t> hashes_; ///< by slot; 0: none
    std::vector<link> next_;            ///< by slot
    std::vector<link> chains_;          ///< the beginning of each; a power of two of them, or none
};

} // namespace membership
PEERKIT_END_NAMESPACE

#endif
