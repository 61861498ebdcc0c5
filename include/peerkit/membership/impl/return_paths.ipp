// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of membership/detail/return_paths.hpp.
#ifndef PEERKIT_MEMBERSHIP_IMPL_RETURN_PATHS_IPP
#define PEERKIT_MEMBERSHIP_IMPL_RETURN_PATHS_IPP

#include <peerkit/membership/detail/return_paths.hpp>

#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace membership {

PEERKIT_DECL ip_endpoint return_paths::find(slot at) const noexcept {
    path const* const known = paths_.find_if([&](path const& p) { return p.at == at; });
    return known == nullptr || known->barred ? ip_endpoint{} : known->where;
}

PEERKIT_DECL void return_paths::heard(member_table& table, slot at, ip_endpoint const& where,
                                      contact_rule const& rule) {
    auto const barred = [&] { return rule && !rule(where); };
    path* free = nullptr;
    for (path& p : paths_) {
        if (p.at == at) {
            if (std::exchange(p.where, where) == where) return;
            table[at].elsewhere = false;
            p.barred = barred();
            return;
        }
        if (free == nullptr && !table[p.at].elsewhere) free = &p;
    }
    if (paths_.size() < most)
        paths_.push_back({where, at, 0, false, barred()});
    else if (free != nullptr)
        *free = {where, at, 0, false, barred()};
}

PEERKIT_DECL bool return_paths::answered(member_table& table, slot at, ip_endpoint const& where) noexcept {
    path* const known = paths_.find_if([&](path const& p) { return p.at == at; });
    if (known == nullptr) return false;
    if (table[at].record().index_of(where)) {
        known->answers = 0;
        table[at].elsewhere = false;
        return false;
    }
    if (where != known->where) return false;
    if (known->answers < needed) ++known->answers;
    table[at].elsewhere = known->answers == needed;
    return known->answers == needed && !std::exchange(known->told, true);
}

PEERKIT_DECL void return_paths::add_to(address_book::endpoints& ways, member const& row, slot at,
                                       bool look) const noexcept {
    ip_endpoint const where = find(at);
    if (!where) return;
    if (ways.size == ways.where.size()) --ways.size;
    std::size_t i = ways.size++;
    for (; i != 0 && row.elsewhere && !look; --i) ways.where[i] = ways.where[i - 1];
    ways.where[i] = where;
}

PEERKIT_DECL void return_paths::forget(member& row, slot at) noexcept {
    row.elsewhere = false;
    paths_.erase_if([&](path const& p) { return p.at == at; });
}

} // namespace membership
PEERKIT_END_NAMESPACE

#endif
