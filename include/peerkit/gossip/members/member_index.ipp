// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/members/member_index.hpp.
#ifndef PEERKIT_GOSSIP_MEMBERS_MEMBER_INDEX_IPP
#define PEERKIT_GOSSIP_MEMBERS_MEMBER_INDEX_IPP

#include <peerkit/gossip/members/health_block.hpp>
#include <peerkit/gossip/members/member_index.hpp>

#include <algorithm>
#include <iterator>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace membership {

namespace detail {

[[nodiscard]] inline fitness fitness_of(snapshot_row const& row) noexcept {
    if (row.state > member_state::suspect) return row.state == member_state::dead ? fitness::dead : fitness::left;
    bool const is_impaired = gossip::detail::impairment_of(row.record()) != gossip::impairment::none;
    if (row.state == member_state::alive) return is_impaired ? fitness::impaired : fitness::stable;
    return is_impaired ? fitness::suspected_and_impaired : fitness::suspected;
}

[[nodiscard]] inline std::uint32_t id_bits(short_id key) noexcept {
    return static_cast<std::uint32_t>(static_cast<std::uint64_t>(key) >> 32U);
}

template <typename T>
[[nodiscard]] std::vector<T> sorted_once(std::vector<T> values) {
    std::sort(values.begin(), values.end());
    values.erase(std::unique(values.begin(), values.end()), values.end());
    return values;
}

} // namespace detail

// ---- Changes --------------------------------------------------------------------------------------------------------

PEERKIT_DECL void member_index::set(slot at, snapshot_row row, detail::edition batch) {
    snapshot_row& stored = rows_.edit(at, batch);
    update_entries(at, stored, row, batch);
    if (stored.record_bytes != row.record_bytes || stored.state != row.state ||
        (row.record_bytes && stored.endpoint() != row.endpoint()))
        update_terms(postings_of(at, stored, has_optional_terms_), postings_of(at, row, has_optional_terms_), batch);
    if (row.is_self) self_ = at;
    stored = std::move(row);
}

PEERKIT_DECL void member_index::add_optional_terms(detail::edition batch) {
    if (std::exchange(has_optional_terms_, true)) return;
    for (slot at = 0; at < end(); ++at) {
        if (snapshot_row const* const stored = row(at))
            update_terms(postings_of(at, *stored, false), postings_of(at, *stored, true), batch);
    }
}

PEERKIT_DECL std::vector<member_index::posting> member_index::postings_of(slot at, snapshot_row const& row,
                                                                          bool with_optional) {
    if (!row.record_bytes) return {};
    wire::record_view const record = row.record();
    fitness const level = detail::fitness_of(row);
    std::vector<posting> all;
    all.reserve(16);
    auto const add = [&](term found_by, fitness as) {
        if (with_optional || !found_by.is_optional())
            all.push_back({found_by.with(as), detail::id_bits(record.short_id()), at});
    };
    auto const add_parents = [&](std::string_view name, term (*parent)(std::string_view)) {
        for (auto dot = name.find('.'); dot != std::string_view::npos; dot = name.find('.', dot + 1))
            add(parent(name.substr(dot + 1)), level);
    };
    auto const add_address = [&](ip_address const& address) {
        add(term::address(address), level);
        if (address.family() == ip_family::v4 || !address.is_link_local()) add(term::family(address.family()), level);
    };
    add(term::any(), level);
    add(term::name(record.name()), level);
    add_parents(record.name(), term::name_parent);
    add_address(row.endpoint().address);
    for (typed_address const& announced : record.addresses()) add_address(announced.address);
    for (std::string_view const role : record.roles()) add(term::role(role), level);
    for (std::string_view const capability : record.capabilities()) add(term::capability(capability), level);
    for (wire::label_view const& label : record.labels()) add(term::label(label.key, label.value), level);
    for (wire::service_view const& service : record.services()) {
        bool const is_critical = service.health == service_health::critical;
        add(term::service(service.name), is_critical ? std::max(level, fitness::critical) : level);
        add_parents(service.name, term::service_parent);
    }
    return detail::sorted_once(std::move(all));
}

PEERKIT_DECL void member_index::update_terms(std::vector<posting> const& had, std::vector<posting> const& has,
                                             detail::edition batch) {
    for (posting const& listed : had) {
        if (!std::binary_search(has.begin(), has.end(), listed)) terms_.erase(listed, batch);
    }
    for (posting const& listed : has) {
        if (!std::binary_search(had.begin(), had.end(), listed)) terms_.insert(listed, batch);
    }
}

PEERKIT_DECL void member_index::update_entries(slot at, snapshot_row const& before, snapshot_row const& after,
                                               detail::edition batch) {
    auto const had = before.entries(), has = after.entries();
    for (auto old = had.begin(), next = has.begin(); old != had.end() || next != has.end();) {
        if (old != had.end() && next != has.end() && *old == *next) {
            ++old;
            ++next;
        } else if (next == has.end() ||
                   (old != had.end() && !(entry_posting{next->data(), at} < entry_posting{old->data(), at}))) {
            entries_.erase({(old++)->data(), at}, batch);
        } else {
            entries_.insert({(next++)->data(), at}, batch);
        }
    }
}

// ---- Searches -------------------------------------------------------------------------------------------------------

PEERKIT_DECL slot member_index::find(short_id key) const noexcept {
    using enum fitness;
    for (fitness const level : {stable, dead, left, impaired, suspected, suspected_and_impaired}) {
        postings const similar = find(key, level);
        for (std::size_t i = 0; i < similar.size(); ++i) {
            if ((*this)[similar[i]].record().short_id() == key) return similar[i];
        }
    }
    return no_slot;
}

PEERKIT_DECL member_index::postings member_index::find(term wanted, fitness best, fitness worst) const noexcept {
    if (wanted.is_optional() && !has_optional_terms_) wanted = term::any();
    return {terms_, terms_.rank([first = wanted.with(best)](posting const& listed) { return listed.key < first; }),
            terms_.rank([last = wanted.with(worst)](posting const& listed) { return listed.key <= last; })};
}

PEERKIT_DECL member_index::postings member_index::find(short_id key, fitness level) const noexcept {
    posting const first{term::any().with(level), detail::id_bits(key), 0}, last{first.key, first.id_bits, no_slot};
    return {terms_, terms_.rank([&](posting const& listed) { return listed < first; }),
            terms_.rank([&](posting const& listed) { return listed < last; })};
}

PEERKIT_DECL member_index::rank_range member_index::find_entries(std::string_view text, bool is_prefix) const noexcept {
    std::size_t const compared = is_prefix ? text.size() : std::string_view::npos;
    return {entries_.rank([&](entry_posting const& listed) { return listed.key() < text; }),
            entries_.rank([&](entry_posting const& listed) { return listed.key().substr(0, compared) <= text; })};
}

PEERKIT_DECL std::vector<slot> member_index::owners(rank_range entries) const {
    std::vector<slot> found;
    entries_.for_each(entries.first, entries.last, [&](entry_posting const& listed) { found.push_back(listed.at); });
    return detail::sorted_once(std::move(found));
}

PEERKIT_DECL std::optional<std::vector<slot>> member_index::entry_owners(std::string_view prefix) const {
    rank_range const found = find_entries(prefix, true);
    if (found.last - found.first > std::max(max_candidates(), entries_.size() / 4)) return std::nullopt;
    return owners(found);
}

PEERKIT_DECL std::optional<std::vector<slot>> member_index::candidates(gossip::member_query const& query) const {
    fitness const worst = query.departed ? fitness::left : fitness::critical;
    std::size_t limit = max_candidates();
    std::vector<postings> shortest;
    auto const consider = [&](std::vector<postings> lists) {
        std::size_t count = 0;
        for (postings const& list : lists) count += list.size();
        if (lists.empty() || count > limit) return;
        limit = count;
        shortest = std::move(lists);
    };
    auto const lists_for = [&](std::string_view names, term (*term_of)(std::string_view)) {
        std::vector<postings> lists;
        if (names.empty() || names.find_first_of("*?") != std::string_view::npos) return lists;
        for (std::size_t from = 0, to = 0; to != std::string_view::npos; from = to + 1) {
            to = names.find(',', from);
            lists.push_back(find(term_of(names.substr(from, to - from)), fitness::stable, worst));
        }
        return lists;
    };
    if (limit < 8) return std::nullopt; // searching takes longer than reading a small table
    consider(lists_for(query.name, term::name));
    consider(lists_for(query.role, term::role));
    consider(lists_for(query.capability, term::capability));
    consider(lists_for(query.service, term::service));
    if (!query.entry.empty()) {
        rank_range const found = find_entries(std::string_view{query.entry}.substr(0, query.entry.find('=')), false);
        if (found.last - found.first <= limit) return owners(found);
    }
    if (shortest.empty()) consider({find(term::any(), fitness::stable, worst)});
    if (shortest.empty()) return std::nullopt;

    std::vector<slot> found;
    found.reserve(limit);
    for (postings const& list : shortest) list.for_each([&](slot at) { found.push_back(at); });
    return detail::sorted_once(std::move(found));
}

} // namespace membership
PEERKIT_END_NAMESPACE

#endif
