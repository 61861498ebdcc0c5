// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/members/entry_store.hpp.
#ifndef PEERKIT_GOSSIP_MEMBERS_ENTRY_STORE_IPP
#define PEERKIT_GOSSIP_MEMBERS_ENTRY_STORE_IPP

#include <peerkit/gossip/members/entry_store.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace membership {

PEERKIT_DECL entry_store::id entry_store::find(slot owner, std::string_view key) const noexcept {
    for (id at = first(owner); at != none; at = rows_[at].next) {
        std::string_view const held = (*this)[at].key();
        if (held >= key) return held == key ? at : none;
    }
    return none;
}

PEERKIT_DECL entry_standing entry_store::compare(slot owner, wire::entry_view const& said) const noexcept {
    id const at = find(owner, said.key());
    if (at == none) return entry_standing::newer;
    wire::entry_view const held = (*this)[at];
    if (said.version() != held.version())
        return said.version() > held.version() ? entry_standing::newer : entry_standing::older;
    if (equal(said.bytes(), held.bytes())) return entry_standing::same;
    return std::lexicographical_compare(said.bytes().begin(), said.bytes().end(), held.bytes().begin(),
                                        held.bytes().end())
               ? entry_standing::wins
               : entry_standing::loses;
}

PEERKIT_DECL bool entry_store::ready(slot owner, std::uint32_t per_second, time_point now) const noexcept {
    owner_row const& of = read(owner);
    return of.first == none || of.level - worn(of, per_second, now) < limits::entries;
}

PEERKIT_DECL void entry_store::charge(slot owner, std::uint32_t per_second, time_point now) noexcept {
    std::uint32_t const index = column_[owner];
    if (index == 0) return;
    owner_row& of = owners_[index - 1];
    std::uint32_t const less = worn(of, per_second, now);
    of.level -= less;
    // What has worn off in part goes on doing so.
    of.charged = of.level == 0 ? now : of.charged + duration{std::int64_t{less} * 1'000'000'000 / per_second};
    ++of.level;
}

PEERKIT_DECL std::size_t entry_store::memory(slot owner) const noexcept {
    std::size_t taken = 0;
    for (id at = first(owner); at != none; at = rows_[at].next) taken += sizeof(row) + rows_[at].capacity;
    return taken;
}

PEERKIT_DECL entry_store::id entry_store::put(slot owner, wire::entry_view const& said, time_point now) {
    id at = find(owner, said.key());
    // All memory is taken before anything is evicted or counted.
    std::size_t const room = at == none ? room_for(said.bytes().size()) : new_room(rows_[at], said.bytes().size());
    shared_bytes memory = room != 0 ? shared_bytes{said.bytes()} : shared_bytes{};
    if (at == none && free_ == none) {
        rows_.emplace_back();
        free_ = static_cast<id>(rows_.size() - 1);
    }
    owner_row& of = make(owner);
    if (!make_room(of, at, said)) {
        if (of.first == none) drop_owner(owner);
        return none;
    }
    if (at == none)
        at = link(of, said.key());
    else
        discount(of, at);
    row& r = rows_[at];
    hold(r, said.bytes(), std::move(memory), room);
    r.owner = owner;
    r.own = false;
    r.since = now;
    count_in(of, at);
    return at;
}

PEERKIT_DECL void entry_store::forget(slot owner) noexcept {
    owner_row const of = read(owner);
    if (of.first == none) return;
    for (id at = of.first; at != none;) {
        id const next = rows_[at].next;
        release(at);
        at = next;
    }
    drop_owner(owner);
}

PEERKIT_DECL void entry_store::expire(time_point before, slot except) noexcept {
    for (id at = 0; at < rows_.size(); ++at) {
        if (rows_[at].size == 0 || rows_[at].since > before || rows_[at].owner == except) continue;
        if ((*this)[at].erased()) remove(at);
    }
}

PEERKIT_DECL void entry_store::remove(id at) noexcept {
    slot const owner = rows_[at].owner;
    owner_row& of = owners_[column_[owner] - 1];
    id* link = &of.first;
    while (*link != at) link = &rows_[*link].next;
    *link = rows_[at].next;
    discount(of, at);
    release(at);
    if (of.first == none) drop_owner(owner);
}

PEERKIT_DECL std::uint64_t entry_store::sum(slot owner, std::uint64_t salt) const noexcept {
    std::uint64_t total = 0;
    for_each(owner, {}, [&](wire::entry_view const& e) { total += print(e, salt); });
    return total;
}

PEERKIT_DECL std::span<std::uint32_t const> entry_store::marks(slot owner, std::uint64_t salt) {
    marks_.clear();
    for_each(owner, {}, [&](wire::entry_view const& e) { marks_.push_back(mark(e, salt)); });
    std::sort(marks_.begin(), marks_.end());
    marks_.erase(std::unique(marks_.begin(), marks_.end()), marks_.end());
    return marks_;
}

PEERKIT_DECL int entry_store::check_invariants() const noexcept {
    std::size_t seen = 0, taken = 0, news = 0;
    for (owner_row const& of : owners_) {
        if (of.first == none) continue;
        owner_row counted{};
        std::string_view last;
        for (id at = of.first; at != none; at = rows_[at].next) {
            row const& r = rows_[at];
            wire::entry_view const e = (*this)[at];
            if (++seen > size_ || e.key() <= last || &owners_[column_[r.owner] - 1] != &of) return 71;
            last = e.key();
            taken += r.capacity;
            news += r.queued;
            if (e.erased()) {
                ++counted.erased;
                continue;
            }
            ++counted.live;
            counted.bytes += r.size;
            counted.sum += print(e);
        }
        if (counted.live != of.live || counted.erased != of.erased || counted.bytes != of.bytes ||
            counted.sum != of.sum)
            return 72;
        if (of.live > limits::entries || of.erased > limits::erased || of.bytes > limits::entry_bytes) return 73;
    }
    if (news != news_.size() || news_.check_invariants(rows_) != 0) return 74;
    return seen != size_ || taken != bytes_ ? 75 : 0;
}

PEERKIT_DECL std::uint32_t entry_store::worn(owner_row const& of, std::uint32_t per_second, time_point now) noexcept {
    if (now <= of.charged) return 0;
    auto const waited = static_cast<std::uint64_t>(std::min<duration>(now - of.charged, std::chrono::hours{1}).count());
    return static_cast<std::uint32_t>(std::min<std::uint64_t>(waited * per_second / 1'000'000'000U, of.level));
}

PEERKIT_DECL entry_store::owner_row& entry_store::make(slot owner) {
    std::uint32_t index = column_[owner];
    if (index == 0) {
        if (free_owners_.empty()) {
            free_owners_.reserve(owners_.size() + 1);
            owners_.emplace_back();
            free_owners_.push_back(static_cast<std::uint32_t>(owners_.size()));
        }
        index = free_owners_.back();
        column_.set(owner, index);
        free_owners_.pop_back();
    }
    return owners_[index - 1];
}

PEERKIT_DECL void entry_store::drop_owner(slot owner) noexcept {
    std::uint32_t const index = column_[owner];
    owners_[index - 1] = {};
    free_owners_.push_back(index); // reserved by make()
    column_.clear(owner);
}

PEERKIT_DECL void entry_store::count_in(owner_row& of, id at) noexcept {
    wire::entry_view const e = (*this)[at];
    if (e.erased()) {
        ++of.erased;
        return;
    }
    ++of.live;
    of.bytes += rows_[at].size;
    of.sum += print(e);
}

PEERKIT_DECL void entry_store::discount(owner_row& of, id at) noexcept {
    wire::entry_view const e = (*this)[at];
    if (e.erased()) {
        --of.erased;
        return;
    }
    --of.live;
    of.bytes -= rows_[at].size;
    of.sum -= print(e);
}

PEERKIT_DECL bool entry_store::make_room(owner_row& of, id replaced, wire::entry_view const& said) noexcept {
    bool const erased = said.erased();
    bool const counted = replaced != none && (*this)[replaced].erased() == erased;
    std::size_t const before = counted ? rows_[replaced].size : 0;
    auto const over = [&](std::size_t live, std::size_t bytes) {
        if (erased) return live - counted + 1 > limits::erased;
        return live - counted + 1 > limits::entries || bytes - before + said.bytes().size() > limits::entry_bytes;
    };
    std::size_t count = erased ? of.erased : of.live, bytes = of.bytes;
    std::uint64_t floor = 0; // everything of the kind up to this version goes
    while (over(count, bytes)) {
        id const victim = lowest(of, erased, replaced, floor);
        if (victim == none || (*this)[victim].version() > said.version()) return false;
        floor = (*this)[victim].version();
        --count;
        if (!erased) bytes -= rows_[victim].size;
    }
    for (id* link = &of.first; floor != 0 && *link != none;) {
        id const at = *link;
        wire::entry_view const e = (*this)[at];
        if (at == replaced || e.erased() != erased || e.version() > floor) {
            link = &rows_[at].next;
            continue;
        }
        *link = rows_[at].next;
        discount(of, at);
        release(at);
    }
    return true;
}

PEERKIT_DECL entry_store::id entry_store::lowest(owner_row const& of, bool erased, id except,
                                                 std::uint64_t floor) const noexcept {
    id found = none;
    for (id at = of.first; at != none; at = rows_[at].next) {
        wire::entry_view const e = (*this)[at];
        if (at == except || e.erased() != erased || e.version() <= floor) continue;
        if (found == none || e.version() < (*this)[found].version()) found = at;
    }
    return found;
}

PEERKIT_DECL entry_store::id entry_store::link(owner_row& of, std::string_view key) noexcept {
    id const at = free_;
    free_ = rows_[at].next;
    id* place = &of.first;
    while (*place != none && (*this)[*place].key() < key) place = &rows_[*place].next;
    rows_[at].next = *place;
    *place = at;
    ++size_;
    return at;
}

PEERKIT_DECL std::size_t entry_store::new_room(row const& r, std::size_t bytes) noexcept {
    std::size_t const room = room_for(bytes);
    // What a large value leaves behind when it becomes small is given back.
    return bytes > r.capacity || room * 2 < r.capacity || !r.bytes.is_unique() ? room : 0;
}

PEERKIT_DECL void entry_store::hold(row& r, byte_view bytes, shared_bytes memory, std::size_t room) noexcept {
    if (memory) {
        r.bytes = std::move(memory);
        bytes_ += room - r.capacity;
        r.capacity = static_cast<std::uint16_t>(room);
    } else {
        r.bytes.overwrite(bytes);
    }
    r.size = static_cast<std::uint16_t>(bytes.size());
}

PEERKIT_DECL void entry_store::release(id at) noexcept {
    news_.remove(rows_, at);
    bytes_ -= rows_[at].capacity;
    rows_[at] = row{};
    rows_[at].next = free_;
    free_ = at;
    --size_;
}

} // namespace membership

PEERKIT_END_NAMESPACE

#endif
