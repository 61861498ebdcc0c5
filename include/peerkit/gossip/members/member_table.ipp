// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/member_table.hpp.
#ifndef PEERKIT_GOSSIP_MEMBERS_MEMBER_TABLE_IPP
#define PEERKIT_GOSSIP_MEMBERS_MEMBER_TABLE_IPP

#include <peerkit/gossip/member_table.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace membership {

PEERKIT_DECL member_table::member_table(std::size_t max_members, std::uint64_t hash_key, shared_records* shared)
    : max_{std::min<std::size_t>(max_members, slot_mask)}, hash_key_{hash_key | 1U}, shared_{shared} {
    std::uint64_t word = hash_key_;
    for (std::uint32_t& key : likeness_keys_) key = static_cast<std::uint32_t>((word = detail::mixed(word)) >> 32U);
    index_.fill_up(64, no_slot);
}

PEERKIT_DECL member_table::~member_table() {
    for (auto const& some : blocks_) {
        for (member& row : some->rows) release(row);
    }
}

PEERKIT_DECL slot member_table::insert(wire::record_view const& record, member_state state, time_point now) {
    if (size_ >= max_) return no_slot;
    // All memory is taken before the row counts.
    if ((size_ + 2) * 8 > index_.size() * 7) rehash(index_.size() * 2);
    slot const at = free_ != no_slot ? free_ : end_;
    if (at / block_rows == blocks_.size()) {
        live_.reserve(at + block_rows);
        changed_.reserve(at + block_rows);
        blocks_.push_back(std::make_unique<block>());
    }
    member& row = (*this)[at];
    hold(row, record.bytes());
    if (at == free_)
        free_ = row.queue_next;
    else
        ++end_;
    row.used = true;
    row.key = record.short_id();
    row.state = state;
    row.since = now;
    row.window = {};
    row.queue_next = no_slot;
    ++size_;
    ++counts_[static_cast<std::size_t>(state)];
    live_.set(at, state <= member_state::suspect);
    describe(at, record);
    place(at);
    return at;
}

PEERKIT_DECL void member_table::replace(slot at, wire::record_view const& record) {
    member& row = (*this)[at];
    bool const looks = record.address_count() > 1 || row.several;
    auto const kept = looks ? record.index_of(row.endpoint()) : std::nullopt;
    if (row.answered != 0) row.answered = still_answered(row, record);
    std::uint64_t const before = record_fingerprint(at);
    bool const compared = row.compared();
    hold(row, record.bytes());
    if (compared) digest_.remove(row.key, before);
    describe(at, record, kept);
}

PEERKIT_DECL void member_table::set_state(slot at, member_state state, time_point now) noexcept {
    member& row = (*this)[at];
    mark_changed(at); // even if the state stays: the caller may have changed how the member departed
    if (row.state == state) return;
    bool const before = row.compared();
    --counts_[static_cast<std::size_t>(row.state)];
    ++counts_[static_cast<std::size_t>(state)];
    row.state = state;
    live_.set(at, state <= member_state::suspect);
    if (before && !row.compared()) digest_.remove(row.key, fingerprint(at));
    if (!before && row.compared()) digest_.add(row.key, fingerprint(at));
    row.since = now;
}

PEERKIT_DECL void member_table::erase(slot at) noexcept {
    member& row = (*this)[at];
    mark_changed(at);
    unplace(at);
    if (row.compared()) digest_.remove(row.key, fingerprint(at));
    if (at < entries_.size()) entries_[at] = 0;
    --counts_[static_cast<std::size_t>(row.state)];
    --size_;
    live_.set(at, false);
    several_ -= row.several ? 1 : 0;
    bool const in_order = row.in_order;
    release(row);
    row = member{};
    blocks_[at / block_rows]->likenesses[at % block_rows] = 0;
    row.in_order = in_order;
    row.queue_next = free_;
    free_ = at;
}

PEERKIT_DECL void member_table::set_entries_sum(slot at, std::uint64_t sum) {
    std::uint64_t const before = entries_sum(at);
    if (sum == before) return;
    if (at >= entries_.size()) {
        std::size_t const slots = (at / block_rows + std::size_t{1}) * block_rows;
        entries_.reserve(slots);
        entries_.resize(slots);
    }
    entries_[at] = sum;
    mark_changed(at);
    member const& row = (*this)[at];
    if (!row.compared()) return;
    digest_.remove(row.key, before);
    digest_.add(row.key, sum);
}

PEERKIT_DECL int member_table::check_invariants() const noexcept {
    std::array<std::size_t, 4> counted{};
    digest_tree summed;
    std::size_t used = 0, several = 0;
    int code = size_ > max_ ? 4 : 0;
    for_each([&](slot at, member const& row) {
        ++used;
        several += row.several ? 1 : 0;
        ++counted[static_cast<std::size_t>(row.state)];
        if (find(row.key) != at || live_.contains(at) != (row.state <= member_state::suspect)) code = 2;
        if (row.compared()) summed.add(row.key, fingerprint(at));
        std::size_t const addresses = row.record().address_count();
        bool const one = addresses < 2;
        if (row.record().short_id() != row.key ||
            likeness(row.record()) != blocks_[at / block_rows]->likenesses[at % block_rows] || row.several == one ||
            (one ? row.address : row.address / addresses))
            code = 3;
    });
    if (code == 0 && !(summed == digest_)) code = 5;
    return used != size_ || several != several_ || counted != counts_ ? 1 : code;
}

PEERKIT_DECL void member_table::describe(slot at, wire::record_view const& record,
                                         std::optional<std::size_t> kept) noexcept {
    member& row = (*this)[at];
    mark_changed(at);
    bool const several = record.address_count() > 1;
    if (several || row.several) {
        row.address = static_cast<std::uint16_t>(kept.value_or(0) & 7U);
        if (!kept || !several) row.proven = row.look = 0;
        several_ += several ? 1 : 0;
        several_ -= row.several ? 1 : 0;
        row.several = several;
    }
    row.size = static_cast<std::uint16_t>(record.bytes().size() & 0x7ffU);
    blocks_[at / block_rows]->likenesses[at % block_rows] = likeness(record);
    if (row.compared()) digest_.add(row.key, membership::fingerprint(record));
}

PEERKIT_DECL std::uint8_t member_table::still_answered(member const& row, wire::record_view const& record) noexcept {
    unsigned kept = 0;
    for (std::size_t i = 0; i < record.address_count(); ++i) {
        auto const before = row.record().index_of(record.gossip_endpoint(i));
        if (before && row.has_answered(*before)) kept |= 1U << i;
    }
    return static_cast<std::uint8_t>(kept & 255U);
}

PEERKIT_DECL void member_table::hold(member& row, byte_view bytes) {
    if (shared_ != nullptr) {
        std::byte const* const taken = shared_->take(bytes);
        release(row);
        row.bytes = taken;
        return;
    }
    shared_bytes held = shared_bytes::adopt(row.bytes);
    bool const fits =
        held.is_unique() && shared_bytes::capacity_for(bytes.size()) == shared_bytes::capacity_for(row.size);
    if (fits) held.overwrite(bytes);
    (void)held.release(); // the row keeps its record if the allocation fails
    if (!fits) (void)shared_bytes::adopt(std::exchange(row.bytes, shared_bytes{bytes}.release()));
}

PEERKIT_DECL shared_bytes member_table::share_record(slot at) const {
    member const& row = (*this)[at];
    if (shared_ != nullptr) return shared_bytes{row.record_bytes()};
    shared_bytes held = shared_bytes::adopt(row.bytes);
    shared_bytes copy = held;
    (void)held.release();
    return copy;
}

PEERKIT_DECL void member_table::release(member& row) noexcept {
    if (shared_ == nullptr) {
        (void)shared_bytes::adopt(row.bytes);
    } else if (row.bytes != nullptr) {
        shared_->give_back(row.bytes);
    }
}

PEERKIT_DECL void member_table::place(slot at) noexcept {
    std::uint64_t const hash = hash_of((*this)[at].key);
    std::size_t i = home(hash);
    while (index_[i] != no_slot) i = (i + 1) & mask();
    index_[i] = tag_of(hash) | at;
}

PEERKIT_DECL void member_table::unplace(slot at) noexcept {
    std::size_t hole = home(hash_of((*this)[at].key));
    while ((index_[hole] & slot_mask) != at) hole = (hole + 1) & mask();
    // Backward shift: no tombstones in the index, so lookups stay short for ever.
    for (std::size_t i = (hole + 1) & mask(); index_[i] != no_slot; i = (i + 1) & mask()) {
        std::size_t const wanted = home(hash_of((*this)[index_[i] & slot_mask].key));
        if (((i - wanted) & mask()) >= ((i - hole) & mask())) {
            index_[hole] = index_[i];
            hole = i;
        }
    }
    index_[hole] = no_slot;
}

PEERKIT_DECL void member_table::rehash(std::size_t slots) {
    detail::plain_vector<std::uint32_t> larger;
    larger.fill_up(slots, no_slot);
    index_ = std::move(larger);
    for (slot at = 0; at < end_; ++at) {
        if ((*this)[at].used) place(at);
    }
}

} // namespace membership

PEERKIT_END_NAMESPACE

#endif
