// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/members/table_comparison.hpp.
#ifndef PEERKIT_GOSSIP_MEMBERS_TABLE_COMPARISON_IPP
#define PEERKIT_GOSSIP_MEMBERS_TABLE_COMPARISON_IPP

#include <peerkit/gossip/members/table_comparison.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace membership {

PEERKIT_DECL table_comparison::table_comparison() {
    sums_.reserve(in_one_packet);
    found_.reserve(in_one_packet / 4);
    tell_.reserve(in_one_packet / 4);
    differing_.reserve(in_one_packet / 4);
    pull_.reserve(in_one_packet / 4);
}

PEERKIT_DECL std::span<std::uint32_t const> table_comparison::all(member_table const& table, unsigned bits) {
    sums_.clear();
    for (std::uint32_t i = 0; i < 1U << bits; ++i)
        sums_.push_back(static_cast<std::uint32_t>(table.digest().sum(bits, i)));
    return sums_;
}

PEERKIT_DECL void table_comparison::find_differing(member_table const& table, wire::sums_view const& theirs) {
    unsigned const span = theirs.span(), bits = theirs.bits();
    if (bits == span && bits <= digest_tree::top_bits) {
        (void)all(table, bits); // one range, of everything
    } else {
        ranges_.reset(bits - span);
        for (std::size_t i = 0; i < theirs.size(); ++i) (void)ranges_.add(theirs.range(i));
        sum_up(table, span);
    }
    ranges_.reset(bits);
    for (std::size_t i = 0; i < theirs.size(); ++i) {
        for (std::size_t part = 0; part < theirs.parts(); ++part) {
            if (theirs.sum(i, part) == sums_[i * theirs.parts() + part]) continue;
            (void)ranges_.add((theirs.range(i) << span) | static_cast<std::uint32_t>(part));
        }
    }
}

PEERKIT_DECL void table_comparison::choose(std::size_t members, std::uint64_t random) {
    unsigned const bits = bits_for_few(members);
    ranges_.reset(bits);
    (void)ranges_.add(bits == 0 ? 0 : static_cast<std::uint32_t>(random >> (64U - bits)));
}

PEERKIT_DECL void table_comparison::choose_in_turn(std::size_t members, std::uint32_t turn) {
    constexpr std::uint64_t in_a_row = 8;
    unsigned const bits = bits_for_few(members);
    ranges_.reset(bits);
    std::uint64_t const first = turn * in_a_row % (std::uint64_t{1} << bits);
    for (std::uint64_t i = 0; i < in_a_row; ++i) (void)ranges_.add(static_cast<std::uint32_t>(first + i));
}

PEERKIT_DECL std::span<std::uint32_t const> table_comparison::divide(member_table const& table) {
    sum_up(table, step);
    return sums_;
}

PEERKIT_DECL std::span<table_comparison::found const> table_comparison::list(member_table const& table) {
    found_.clear();
    table.for_each([&](slot at, member const& row) {
        if (!row.compared()) return;
        if (std::size_t const place = ranges_.place_of(row.key); place != key_ranges::none)
            found_.push_back({place, row.key, at});
    });
    std::sort(found_.begin(), found_.end(), [](found const& a, found const& b) { return a.key < b.key; });
    return {found_.begin(), found_.size()};
}

PEERKIT_DECL wire::listed table_comparison::entry_of(member_table const& table, entry_store const& entries, slot at,
                                                     std::uint64_t salt) noexcept {
    std::uint64_t const print = fingerprint(table[at].record(), salt) + entries.sum(at, salt);
    return {table[at].key, table[at].incarnation(), static_cast<std::uint32_t>(print)};
}

PEERKIT_DECL void table_comparison::sort_out(member_table const& table, entry_store const& entries,
                                             wire::listing_view const& theirs, std::uint64_t salt) {
    tell_.clear();
    pull_.clear();
    differing_.clear();
    ranges_.reset(theirs.bits());
    theirs.for_each([&](wire::listing_view::group const& g) { (void)ranges_.add(g.range()); });
    (void)list(table);
    std::size_t mine = 0, place = 0;
    theirs.for_each([&](wire::listing_view::group const& g) {
        for (std::size_t i = 0; i < g.size(); ++i) {
            wire::listed const entry = g[i];
            for (; mine < found_.size() && found_[mine].place == place && found_[mine].key < entry.key; ++mine)
                tell_.push_back(found_[mine].at);
            if (mine < found_.size() && found_[mine].key == entry.key) {
                slot const at = found_[mine++].at;
                weigh(entry_of(table, entries, at, salt), at, entry);
            } else {
                miss(table, entry);
            }
        }
        // Behind the last entry of a listing that was cut there may be any of them.
        for (; mine < found_.size() && found_[mine].place == place; ++mine) {
            if (g.whole()) tell_.push_back(found_[mine].at);
        }
        ++place;
    });
}

PEERKIT_DECL void table_comparison::look_up(member_table const& table, wire::pull_view const& wanted) {
    tell_.clear();
    pull_.clear();
    differing_.clear();
    for (std::size_t i = 0; i < wanted.size(); ++i) {
        slot const at = table.find(wanted[i].key);
        if (at == no_slot || table[at].incarnation() <= wanted[i].known) continue;
        if (!table[at].hearsay() || wanted[i].known != 0 || table.entries_sum(at) != 0) tell_.push_back(at);
    }
}

PEERKIT_DECL std::span<slot const> table_comparison::to_tell() const noexcept { return tell_; }

PEERKIT_DECL std::span<wire::pulled const> table_comparison::to_pull() const noexcept {
    return {pull_.begin(), pull_.size()};
}

PEERKIT_DECL std::span<slot const> table_comparison::differing() const noexcept { return differing_; }

PEERKIT_DECL void table_comparison::weigh(wire::listed const& mine, slot at, wire::listed const& theirs) {
    if (theirs.incarnation > mine.incarnation)
        pull_.push_back({mine.key, mine.incarnation});
    else if (theirs.incarnation < mine.incarnation)
        tell_.push_back(at);
    else if (theirs != mine)
        differing_.push_back(at);
}

PEERKIT_DECL void table_comparison::miss(member_table const& table, wire::listed const& entry) {
    slot const at = table.find(entry.key);
    // A local verdict is not sent. Receiving the record again withdraws it.
    if (at == no_slot || (table[at].locally_dead() && entry.incarnation == table[at].incarnation()))
        pull_.push_back({entry.key, 0});
    else if (entry.incarnation > table[at].incarnation())
        pull_.push_back({entry.key, table[at].incarnation()});
    else if (!table[at].hearsay())
        tell_.push_back(at);
}

PEERKIT_DECL void table_comparison::sum_up(member_table const& table, unsigned span) {
    std::size_t const parts = std::size_t{1} << span;
    unsigned const bits = ranges_.bits() + span;
    sums_.assign(ranges_.size() * parts, 0);
    table.for_each([&](slot at, member const& row) {
        if (!row.compared()) return;
        std::size_t const place = ranges_.place_of(row.key);
        if (place == key_ranges::none) return;
        std::uint64_t const prefix = bits == 0 ? 0 : static_cast<std::uint64_t>(row.key) >> (64U - bits);
        sums_[place * parts + static_cast<std::size_t>(prefix & (parts - 1))] +=
            static_cast<std::uint32_t>(table.fingerprint(at));
    });
}

} // namespace membership
PEERKIT_END_NAMESPACE

#endif
