// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of node/detail/candidate_table.hpp.
#ifndef PEERKIT_NODE_DETAIL_CANDIDATE_TABLE_IPP
#define PEERKIT_NODE_DETAIL_CANDIDATE_TABLE_IPP

#include <peerkit/node/detail/candidate_table.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace node {

PEERKIT_DECL known_candidate const* candidate_table::find(node_id const& id) const noexcept {
    known_candidate const* found = nullptr;
    if (!id) return found;
    by_id_.find(hash(id), [&](row at) {
        if (rows_[at].id == id) found = &rows_[at];
        return found != nullptr;
    });
    return found;
}

PEERKIT_DECL time_point candidate_table::next_due() const noexcept {
    time_point next = never;
    for (note const& n : notes_) next = std::min(next, n.due);
    return next;
}

PEERKIT_DECL known_candidate& candidate_table::add(trust standing) {
    if (free_.empty()) {
        reserve_row(notes_);
        reserve_row(free_); // for `erase`, too
        rows_.emplace_back();
        notes_.emplace_back();
        free_.push_back(static_cast<row>(rows_.size() - 1));
    }
    row const at = free_.back();
    free_.pop_back();
    known_candidate& made = rows_[at];
    made.used = true;
    made.standing = standing;
    ++used_;
    if (standing == trust::stranger) ++strangers_;
    return made;
}

PEERKIT_DECL void candidate_table::erase(known_candidate& entry) noexcept {
    row const at = number_of(entry);
    for (known_place const& p : entry.places) by_place_.erase(hash(p.where), at);
    erase_id(entry);
    if (entry.standing == trust::stranger) --strangers_;
    --used_;
    entry = {};
    notes_[at] = {};
    free_.push_back(at); // reserved by `add`
}

PEERKIT_DECL void candidate_table::set_id(known_candidate& entry, node_id const& id) {
    by_id_.insert(hash(id), number_of(entry));
    entry.id = id;
}

PEERKIT_DECL void candidate_table::erase_id(known_candidate& entry) noexcept {
    if (entry.id) by_id_.erase(hash(entry.id), number_of(entry));
    entry.id = {};
}

PEERKIT_DECL known_place& candidate_table::add_place(known_candidate& entry, known_place const& place) {
    by_place_.reserve();
    known_place& made = entry.places.emplace_back(place);
    by_place_.insert(hash(place.where), number_of(entry));
    return made;
}

PEERKIT_DECL void candidate_table::erase_place(known_candidate& entry, std::size_t i) noexcept {
    by_place_.erase(hash(entry.places[i].where), number_of(entry));
    entry.places.erase(entry.places.begin() + static_cast<std::ptrdiff_t>(i));
    entry.tried = 0; // the others have moved up
    if (entry.proven_place == i) entry.proven_place = known_candidate::no_place;
    if (entry.proven_place != known_candidate::no_place && entry.proven_place > i) --entry.proven_place;
}

PEERKIT_DECL void candidate_table::settle(known_candidate& entry) noexcept {
    if (entry.standing == trust::stranger) --strangers_;
    entry.sources = {};
    for (known_place const& p : entry.places) entry.sources.insert(p.sources());
    entry.standing = trust_of(entry.sources);
    if (entry.standing == trust::stranger) ++strangers_;
}

PEERKIT_DECL int candidate_table::check_invariants() const noexcept {
    std::size_t used = 0, strangers = 0, places = 0, ids = 0;
    for (std::size_t i = 0; i < rows_.size(); ++i) {
        known_candidate const& entry = rows_[i];
        if (!entry.used) continue;
        ++used;
        strangers += entry.standing == trust::stranger ? 1 : 0;
        places += entry.places.size();
        ids += entry.id ? 1 : 0;
        if (entry.places.empty() || entry.places.size() > limits::addresses) return 44;
        provenance_set sources;
        for (known_place const& p : entry.places) {
            if (!by_place_.find(hash(p.where), [&](row at) { return at == i; })) return 45;
            sources.insert(p.sources());
        }
        if (entry.id && !by_id_.find(hash(entry.id), [&](row at) { return at == i; })) return 46;
        if (sources != entry.sources || trust_of(sources) != entry.standing) return 48;
    }
    if (used != used_ || strangers != strangers_) return 43;
    return places == by_place_.size() && ids == by_id_.size() ? 0 : 47;
}

PEERKIT_DECL std::uint64_t candidate_table::mix(std::uint64_t word, std::uint64_t more) const noexcept {
    word = (word ^ more) * 0x9e3779b97f4a7c15ULL;
    return (word ^ word >> 29U) * hash_key_;
}

PEERKIT_DECL std::uint64_t candidate_table::hash(node_id const& id) const noexcept {
    std::uint64_t word = hash_key_;
    for (std::size_t i = 0; i < node_id::size; i += 8) word = mix(word, load_big<std::uint64_t>(&id.bytes[i]));
    return word;
}

PEERKIT_DECL std::uint64_t candidate_table::hash(ip_endpoint const& where) const noexcept {
    std::uint64_t word = mix(hash_key_, where.port);
    byte_view const bytes = where.address.bytes();
    for (std::size_t i = 0; i + 4 <= bytes.size(); i += 4) word = mix(word, load_big<std::uint32_t>(&bytes[i]));
    return word;
}

} // namespace node
PEERKIT_END_NAMESPACE

#endif
