// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// One step of finding out what two tables do not have in common: sums against sums, a listing against rows.
#ifndef PEERKIT_GOSSIP_MEMBERS_TABLE_COMPARISON_HPP
#define PEERKIT_GOSSIP_MEMBERS_TABLE_COMPARISON_HPP

#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/member_table.hpp>
#include <peerkit/gossip/members/digest_tree.hpp>
#include <peerkit/gossip/members/entry_store.hpp>
#include <peerkit/gossip/members/plain_vector.hpp>
#include <peerkit/wire/detail/digest.hpp>

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace membership {

/// Works out the answers to `sums` and `listing` from a table; the engine carries them. Every call passes over the rows
/// at most once and keeps its results until the next; its memory is what the largest answer takes, which the size of a
/// packet bounds, and is used again.
class table_comparison {
public:
    /// Members in a range that is listed rather than divided further.
    static constexpr std::size_t few = 8;
    /// Each range that differs is divided into 2^this parts.
    static constexpr unsigned step = 4;

    PEERKIT_DECL table_comparison();

    /// Bits of the ranges a comparison of so many members begins with: about four in each, 256 ranges at most.
    [[nodiscard]] static constexpr unsigned opening_bits(std::size_t members) noexcept {
        return std::min(digest_tree::top_bits, static_cast<unsigned>(std::bit_width(members / 4)));
    }
    /// Whether ranges of so many bits hold few of `members`, so that they are listed.
    [[nodiscard]] static constexpr bool listable(std::size_t members, unsigned bits) noexcept {
        return bits + step > key_ranges::most_bits || members >> bits <= few;
    }

    /// The sums a comparison begins with: those of all ranges of `bits`, at most `digest_tree::top_bits`.
    [[nodiscard]] PEERKIT_DECL std::span<std::uint32_t const> all(member_table const& table, unsigned bits);

    /// Finds the parts whose sums differ from this table's; they are `ranges()` then, of `theirs.bits()` bits.
    PEERKIT_DECL void find_differing(member_table const& table, wire::sums_view const& theirs);
    [[nodiscard]] key_ranges const& ranges() const noexcept { return ranges_; }

    /// Makes `ranges()` one range of few members, chosen by `random`.
    PEERKIT_DECL void choose(std::size_t members, std::uint64_t random);
    /// Makes `ranges()` up to eight such ranges in a row. Each `turn` has the next ones, until all have had theirs.
    PEERKIT_DECL void choose_in_turn(std::size_t members, std::uint32_t turn);

    /// Sums of the parts of `ranges()`, each divided into 2^`step`; all parts of the first range, then of the second.
    [[nodiscard]] PEERKIT_DECL std::span<std::uint32_t const> divide(member_table const& table);

    /// One reachable row in one of `ranges()`.
    struct found {
        std::size_t place = 0; ///< of its range
        short_id key{};
        slot at = no_slot;
    };
    /// The reachable rows in `ranges()`, ascending.
    [[nodiscard]] PEERKIT_DECL std::span<found const> list(member_table const& table);
    /// A row as it stands in a listing with that salt.
    [[nodiscard]] PEERKIT_DECL static wire::listed entry_of(member_table const& table, entry_store const& entries,
                                                            slot at, std::uint64_t salt) noexcept;

    /// Finds what of `theirs` this table has newer (`to_tell`), lacks (`to_pull`) or has otherwise (`differing`).
    ///
    /// A tombstone counts as newer than the living of the same incarnation or an older one, as everywhere; one that was
    /// never a member's here is left out (`member::hearsay`).
    PEERKIT_DECL void sort_out(member_table const& table, entry_store const& entries, wire::listing_view const& theirs,
                               std::uint64_t salt);
    /// Finds what of `wanted` this table has newer: `to_tell`.
    PEERKIT_DECL void look_up(member_table const& table, wire::pull_view const& wanted);
    [[nodiscard]] PEERKIT_DECL std::span<slot const> to_tell() const noexcept;
    [[nodiscard]] PEERKIT_DECL std::span<wire::pulled const> to_pull() const noexcept;
    /// Those of whom both hold the same incarnation and yet not the same: their entries differ, or they signed one
    /// incarnation twice.
    [[nodiscard]] PEERKIT_DECL std::span<slot const> differing() const noexcept;

private:
    /// Bits of the ranges that hold up to `few` of so many members.
    [[nodiscard]] static constexpr unsigned bits_for_few(std::size_t members) noexcept {
        return std::min(key_ranges::most_bits, static_cast<unsigned>(std::bit_width(members / few)));
    }
    PEERKIT_DECL void weigh(wire::listed const& mine, slot at, wire::listed const& theirs);
    PEERKIT_DECL void miss(member_table const& table, wire::listed const& entry);
    /// Fills `sums_` with the sums of the 2^`span` parts of each of `ranges_`.
    PEERKIT_DECL void sum_up(member_table const& table, unsigned span);

    /// Sums that fit one packet, more or less; of members it is a quarter of that.
    static constexpr std::size_t in_one_packet = 256;

    key_ranges ranges_;
    std::vector<std::uint32_t> sums_;
    detail::plain_vector<found> found_;
    std::vector<slot> tell_;
    std::vector<slot> differing_;
    detail::plain_vector<wire::pulled> pull_;
};

} // namespace membership
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/gossip/members/table_comparison.ipp>
#endif

#endif
