// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/members/address_book.hpp.
#ifndef PEERKIT_GOSSIP_MEMBERS_ADDRESS_BOOK_IPP
#define PEERKIT_GOSSIP_MEMBERS_ADDRESS_BOOK_IPP

#include <peerkit/gossip/members/address_book.hpp>

#include <algorithm>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace membership {

PEERKIT_DECL address_book::address_book(std::vector<ip_prefix> own, contact_rule rule) : rule_{std::move(rule)} {
    set_own(std::move(own));
}

PEERKIT_DECL std::span<ip_prefix const> address_book::own() const noexcept { return own_; }

PEERKIT_DECL bool address_book::is_own(ip_address const& address) const noexcept {
    for (ip_prefix const& subnet : own_) {
        if (subnet.address == address) return true;
    }
    return false;
}

PEERKIT_DECL void address_book::prefer_first(member& row) noexcept {
    row.address = row.proven = row.look = 0;
    self_.size = 0;
    for (typed_address const& a : row.record().addresses())
        self_.where[self_.size++] = {a.address, a.port != 0 ? a.port : row.record().gossip_port()};
}

PEERKIT_DECL void address_book::learn(member& row) const noexcept {
    if (rule_) {
        unsigned barred = 0;
        wire::record_view const record = row.record();
        for (std::size_t i = 0; i < record.address_count(); ++i)
            barred |= rule_(record.gossip_endpoint(i)) ? 0U : 1U << i;
        row.barred = static_cast<std::uint8_t>(barred & 255U);
        if (!row.usable()) row.proven = 0;
    }
    choose(row);
}

PEERKIT_DECL void address_book::ask_again(member_table& table) const noexcept {
    for (slot at = 0; at < table.end(); ++at) {
        if (table[at].barred != 0) learn(table[at]);
    }
}

PEERKIT_DECL void address_book::choose(member& row) const noexcept {
    if (!row.several) return;
    dial_order const order = ordered(row);
    if (!row.proven) row.address = safest(row, order) & 7U;
    if (row.proven ? rank_of(order, row.address) > order.rank[0] : row.address != order.index[0]) row.look = 1;
}

/// A private subnet only looks close: another site may use the same one, whereas an overlay address is unique.
PEERKIT_DECL std::uint8_t address_book::safest(member const& row, dial_order const& order) noexcept {
    for (std::size_t i = 0; i < order.size && order.rank[i] != useless; ++i) {
        if (row.has_answered(order.index[i])) return order.index[i];
    }
    for (std::size_t i = 0; i < order.size; ++i) {
        if (order.rank[i] == shared_overlay_rank) return order.index[i];
    }
    return order.index[0];
}

PEERKIT_DECL void address_book::move(member_table& table, std::vector<ip_prefix> own) {
    std::vector<ip_prefix> const before = std::exchange(own_, {});
    set_own(std::move(own));
    for (slot at = 0; at < table.end(); ++at) {
        member& row = table[at];
        if (!row.used || !row.several) continue;
        auto const was = rank_of(order_for_dialling(row.record().addresses(), before), row.address);
        dial_order const order = ordered(row);
        if (rank_of(order, row.address) > was) {
            row.proven = 0;
            row.answered = static_cast<std::uint8_t>(row.answered & ~(1U << row.address)); // that was another network
        }
        choose(row);
    }
}

PEERKIT_DECL void address_book::heard(member& row, announced_address const& from) const noexcept {
    if (!row.several || from.as < announced_as::observed || !row.may_use(from.index)) return;
    if (from.index == row.address) {
        row.proven = 1;
        return;
    }
    dial_order const order = ordered(row);
    std::uint8_t const rank = rank_of(order, from.index);
    if (rank == useless) return;
    // It gets through from there; whether anything gets through to there, a probe will show.
    if (!row.proven && (!row.has_answered(row.address) || row.has_answered(from.index))) {
        use(row, from.index);
        if (from.index != order.index[0]) row.look = 1;
    } else if (rank < rank_of(order, row.address)) {
        row.look = 1;
    }
}

PEERKIT_DECL void address_book::answered(member& row, ip_endpoint const& where) const noexcept {
    // An address that this node has too, such as that of a load balancer, may lead elsewhere next time.
    if (auto const at = row.several && !is_self(where) ? row.record().index_of(where) : std::nullopt) use(row, *at);
    prove(row, where);
}

PEERKIT_DECL void address_book::prove(member& row, ip_endpoint const& where) const noexcept {
    auto const at = row.record().index_of(where);
    if (!at) return;
    row.answered = static_cast<std::uint8_t>((row.answered | 1U << *at) & 255U);
    if (!row.proven) choose(row);
}

PEERKIT_DECL void address_book::silent(member& row) const noexcept {
    row.proven = 0;
    choose(row);
}

PEERKIT_DECL void address_book::rotate(member& row) const noexcept {
    if (!row.several) return;
    std::size_t const count = row.record().address_count();
    for (std::size_t tries = 0; tries < count; ++tries) {
        row.address = static_cast<std::uint16_t>((row.address + 1U) % count & 7U);
        if (row.usable() && may_be_at(row.endpoint())) break;
    }
    row.proven = 0;
}

PEERKIT_DECL void address_book::share(member& row, ip_endpoint const& where) const noexcept {
    if (!row.several || row.proven || row.endpoint() != where) return;
    dial_order const order = ordered(row);
    for (std::size_t i = 0; i < order.size && order.rank[i] != useless; ++i) {
        if (order.index[i] == row.address) continue;
        row.address = order.index[i] & 7U;
        return;
    }
}

PEERKIT_DECL bool address_book::wants_look(member& row) const noexcept {
    bool const wanted = row.look != 0;
    row.look = 0;
    return wanted;
}

PEERKIT_DECL address_book::endpoints address_book::to_try(member const& row, bool look) const noexcept {
    endpoints made;
    auto const add = [&](std::size_t index) {
        if (index < limits::addresses && row.may_use(index))
            made.where[made.size++] = row.record().gossip_endpoint(index);
    };
    if (!row.several) {
        add(0);
        return made;
    }
    dial_order const order = ordered(row);
    std::size_t const first = look ? order.index[0] : row.address;
    add(first);
    if (first != row.address) add(row.address);
    for (std::size_t i = 0; i < order.size; ++i) {
        if (order.index[i] != first && order.index[i] != row.address && order.rank[i] != useless) add(order.index[i]);
    }
    return made;
}

PEERKIT_DECL void address_book::set_own(std::vector<ip_prefix> own) {
    if (own.size() > max_subnets) own.resize(max_subnets);
    own_ = std::move(own);
}

PEERKIT_DECL bool address_book::may_be_at(ip_endpoint const& where) const noexcept {
    return peerkit::can_be_reached(where.address) && !is_self(where);
}

// Inline by its declaration: g++ warns if a definition repeats that after `noinline`.
dial_order address_book::ordered(member const& row) const noexcept {
    wire::record_view const record = row.record();
    unsigned unfit = row.barred, bit = 1;
    for (typed_address const& a : record.addresses()) {
        if (!may_be_at({a.address, a.port != 0 ? a.port : record.gossip_port()})) unfit |= bit;
        bit <<= 1U;
    }
    dial_order order = order_for_dialling(record.addresses(), own_);
    for (std::size_t i = 0, left = unfit != 0 ? order.size : 0U; left != 0; --left) {
        if ((unfit >> order.index[i] & 1U) == 0) {
            ++i;
            continue;
        }
        std::rotate(order.index.data() + i, order.index.data() + i + 1, order.index.data() + order.size);
        std::rotate(order.rank.data() + i, order.rank.data() + i + 1, order.rank.data() + order.size);
        order.rank[order.size - 1U] = useless;
    }
    return order;
}

PEERKIT_DECL std::uint8_t address_book::rank_of(dial_order const& order, std::size_t index) noexcept {
    for (std::size_t i = 0; i < order.size; ++i) {
        if (order.index[i] == index) return order.rank[i];
    }
    return 255;
}

PEERKIT_DECL announced_address announcement_of(wire::record_view const& record, ip_endpoint const& where) noexcept {
    announced_address found;
    std::uint8_t index = 0;
    for (typed_address const& a : record.addresses()) {
        if (a.address == where.address) {
            bool const same = (a.port != 0 ? a.port : record.gossip_port()) == where.port;
            if (same && a.kind != address_kind::observed) return {announced_as::endpoint, index};
            if (same)
                found = {announced_as::observed, index};
            else if (found.as == announced_as::nothing)
                found = {announced_as::address, index};
        }
        ++index;
    }
    return found;
}

PEERKIT_DECL bool can_be_reached(wire::record_view const& record) noexcept {
    for (typed_address const& a : record.addresses()) {
        if (peerkit::can_be_reached(a.address)) return true;
    }
    return false;
}

PEERKIT_DECL void address_book::use(member& row, std::size_t index) noexcept {
    row.address = static_cast<std::uint16_t>(index & 7U);
    row.proven = 1;
}

} // namespace membership
PEERKIT_END_NAMESPACE

#endif
