// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of data/detail/key_index.hpp.
#ifndef PEERKIT_DATA_IMPL_KEY_INDEX_IPP
#define PEERKIT_DATA_IMPL_KEY_INDEX_IPP

#include <peerkit/data/detail/key_index.hpp>

#include <algorithm>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

PEERKIT_DECL void key_index::replace(stored_record const* before, stored_record const* made) {
    if (before == nullptr && made == nullptr) return;
    record_key const key = (before != nullptr ? before : made)->key();
    auto const found = std::prev(blocks_.upper_bound(key));
    std::vector<slot>& slots = found->second.slots;
    if (before == nullptr) {
        auto const place = static_cast<std::ptrdiff_t>(place_in(found->second, key));
        slots.insert(slots.begin() + place, {head_of(key, found->second.shared), made});
        if (slots.size() == most_in_block) divide(found);
        return;
    }
    auto const at = std::ranges::find(slots, before, &slot::held);
    at->held = made;
    if (made == nullptr) slots.erase(at);
    if (slots.empty() && found != blocks_.begin()) renew_heads(std::prev(blocks_.erase(found)));
}

PEERKIT_DECL std::uint64_t key_index::head_of(record_key key, std::size_t shared) noexcept {
    std::uint64_t head = key.is_counter ? 1 : 0;
    for (std::size_t i = shared; i < shared + 7; ++i)
        head = head << 8U | (i < key.text.size() ? static_cast<unsigned char>(key.text[i]) : 0U);
    return head;
}

PEERKIT_DECL std::size_t key_index::shared_by(record_key left, record_key right) noexcept {
    if (left.is_counter != right.is_counter) return 0;
    return static_cast<std::size_t>(std::ranges::mismatch(left.text, right.text).in1 - left.text.begin());
}

PEERKIT_DECL std::size_t key_index::place_in(block const& records, record_key key) noexcept {
    std::uint64_t const head = head_of(key, records.shared);
    auto const found = std::ranges::partition_point(
        records.slots, [&](slot const& one) { return one.head != head ? one.head < head : one.held->key() < key; });
    return static_cast<std::size_t>(found - records.slots.begin());
}

PEERKIT_DECL void key_index::divide(blocks::iterator full) {
    std::vector<slot>& slots = full->second.slots;
    auto const middle = slots.begin() + most_in_block / 2;
    record_key const first = middle->held->key();
    // A short bound needs no memory of its own.
    std::size_t const telling = shared_by(std::prev(middle)->held->key(), first) + 1;
    auto const second =
        blocks_.emplace_hint(std::next(full), bound{std::string{first.text.substr(0, telling)}, first.is_counter},
                             block{full->second.shared, {middle, slots.end()}});
    slots.erase(middle, slots.end());
    renew_heads(full);
    renew_heads(second);
}

PEERKIT_DECL void key_index::renew_heads(blocks::iterator of) {
    std::size_t const shared = std::next(of) == blocks_.end() ? 0 : shared_by(of->first, std::next(of)->first);
    if (std::exchange(of->second.shared, shared) == shared) return;
    for (slot& one : of->second.slots) one.head = head_of(one.held->key(), shared);
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
