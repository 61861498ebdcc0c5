// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Caches the announced address that each member last sent from.
#ifndef PEERKIT_GOSSIP_MEMBERS_SOURCE_CACHE_HPP
#define PEERKIT_GOSSIP_MEMBERS_SOURCE_CACHE_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/detail/word_hash.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/member_table.hpp>
#include <peerkit/gossip/members/slot_column.hpp>

#include <cstddef>
#include <cstdint>
#include <optional>

PEERKIT_BEGIN_NAMESPACE
namespace membership::detail {

/// Saves parsing a member's record for every datagram, since most pings have the same source and incarnation as the
/// previous one. Each slot takes four bytes: a keyed hash of both, and the index of that address in the record.
class source_cache {
public:
    /// @param hash_key a secret, so that peers cannot craft collisions
    explicit constexpr source_cache(std::uint64_t hash_key) noexcept : key_{word_hash::mixed(hash_key) | 1U} {}

    /// Returns the index of `source` among the member's announced addresses, or nothing on a cache miss.
    [[nodiscard]] std::optional<std::uint8_t> find(slot at, ip_endpoint const& source,
                                                   std::uint64_t incarnation) const noexcept {
        std::uint32_t const cached = entries_[at];
        if (((cached ^ fingerprint(source, incarnation)) & ~index_mask) != 0) return std::nullopt;
        return static_cast<std::uint8_t>(cached & index_mask);
    }
    void note(slot at, ip_endpoint const& source, std::uint64_t incarnation, std::uint8_t index) {
        entries_.set(at, (fingerprint(source, incarnation) & ~index_mask) | (index & index_mask));
    }
    /// Prefetches a slot's entry.
    void expect(slot at) const noexcept { entries_.expect(at); }
    /// Invalidates an entry. Call it when the slot is reused or the member's record changes.
    void forget(slot at) noexcept { entries_.clear(at); }

private:
    static constexpr std::uint32_t index_mask = limits::addresses - 1;
    static_assert(limits::addresses == 8);

    /// Always sets one bit above the index, so that it cannot match an empty entry.
    [[nodiscard]] std::uint32_t fingerprint(ip_endpoint const& source, std::uint64_t incarnation) const noexcept {
        std::uint64_t word = (key_ ^ incarnation) * 0x9e3779b97f4a7c15ULL;
        auto const absorb = [&](std::uint32_t part) { word = ((word >> 32U) ^ word ^ part) * key_; };
        absorb(source.port);
        byte_view const bytes = source.address.bytes();
        for (std::size_t i = 0; i + 4 <= bytes.size(); i += 4) absorb(load_big<std::uint32_t>(&bytes[i]));
        return static_cast<std::uint32_t>(word >> 32U) | (index_mask + 1);
    }

    std::uint64_t key_;
    slot_column<std::uint32_t> entries_;
};

} // namespace membership::detail
PEERKIT_END_NAMESPACE

#endif
