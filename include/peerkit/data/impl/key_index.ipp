// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of data/detail/key_index.hpp.
#ifndef PEERKIT_DATA_IMPL_KEY_INDEX_IPP
#define PEERKIT_DATA_IMPL_KEY_INDEX_IPP

#include <peerkit/data/detail/key_index.hpp>

#include <algorithm>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

PEERKIT_DECL void key_index::replace(stored_record const* before, stored_record const* made) {
    if (before == nullptr && made == nullptr) return;
    record_key const key = (before != nullptr ? before : made)->key();
    auto const found = std::prev(blocks_.upper_bound(key));
    block& records = found->second;
    if (before != nullptr) {
        auto const at = std::ranges::find(records, before);
        *at = made;
        if (made == nullptr) records.erase(at);
        if (records.empty() && found != blocks_.begin()) blocks_.erase(found);
        return;
    }
    records.insert(records.begin() + static_cast<std::ptrdiff_t>(place_in(records, key)), made);
    if (records.size() < most_in_block) return;
    auto const middle = records.begin() + most_in_block / 2;
    record_key const first = (*middle)->key();
    blocks_.emplace_hint(std::next(found), bound{std::string{first.text}, first.is_counter},
                         block{middle, records.end()});
    records.erase(middle, records.end());
}

PEERKIT_DECL std::size_t key_index::place_in(block const& records, record_key key) noexcept {
    auto const found = std::ranges::lower_bound(records, key, in_order{}, &stored_record::key);
    return static_cast<std::size_t>(found - records.begin());
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
