// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The address from which each member last sent a packet.
#ifndef PEERKIT_MEMBERSHIP_DETAIL_KNOWN_SOURCES_HPP
#define PEERKIT_MEMBERSHIP_DETAIL_KNOWN_SOURCES_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/detail/word_hash.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/membership/detail/slot_column.hpp>
#include <peerkit/membership/member_table.hpp>

#include <cstddef>
#include <cstdint>
#include <optional>

PEERKIT_BEGIN_NAMESPACE
namespace membership {

/// Where each member's datagrams come from, so that its record need not be read for each of them: most pings come from
/// the same endpoint with the same incarnation as the one before. Four bytes a member: a keyed hash of both, and the
/// index of that address in the record.
class known_sources {
public:
    /// @param hash_key a number that does not leave the node
    explicit constexpr known_sources(std::uint64_t hash_key) noexcept : key_{word_hash::mixed(hash_key) | 1U} {}

    /// The index of the announced address that `source` is, if that was noted and nothing else since.
    [[nodiscard]] std::optional<std::uint8_t> find(slot at, ip_endpoint const& source,
                                                   std::uint64_t incarnation) const noexcept {
        std::uint32_t const held = marks_[at];
        if (((held ^ mark(source, incarnation)) & ~index_mask) != 0) return std::nullopt;
        return static_cast<std::uint8_t>(held & index_mask);
    }
    void note(slot at, ip_endpoint const& source, std::uint64_t incarnation, std::uint8_t index) {
        marks_.set(at, (mark(source, incarnation) & ~index_mask) | (index & index_mask));
    }
    /// Loads ahead of a call for that slot.
    void expect(slot at) const noexcept { marks_.expect(at); }
    /// The slot is another member's from now on, or the member has another record.
    void forget(slot at) noexcept { marks_.clear(at); }

private:
    static constexpr std::uint32_t index_mask = limits::addresses - 1;
    static_assert(limits::addresses == 8);

    /// Never 0 above the index, which stands for nothing noted.
    [[nodiscard]] std::uint32_t mark(ip_endpoint const& source, std::uint64_t incarnation) const noexcept {
        std::uint64_t word = (key_ ^ incarnation) * 0x9e3779b97f4a7c15ULL;
        auto const absorb = [&](std::uint32_t part) { word = ((word >> 32U) ^ word ^ part) * key_; };
        absorb(source.port);
        byte_view const bytes = source.address.bytes();
        for (std::size_t i = 0; i + 4 <= bytes.size(); i += 4) absorb(load_big<std::uint32_t>(&bytes[i]));
        return static_cast<std::uint32_t>(word >> 32U) | (index_mask + 1);
    }

    std::uint64_t key_;
    slot_column<std::uint32_t> marks_;
};

} // namespace membership
PEERKIT_END_NAMESPACE

#endif
