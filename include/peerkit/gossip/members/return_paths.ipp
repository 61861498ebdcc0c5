// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of gossip/members/return_paths.hpp.
#ifndef PEERKIT_GOSSIP_MEMBERS_RETURN_PATHS_IPP
#define PEERKIT_GOSSIP_MEMBERS_RETURN_PATHS_IPP

#include <peerkit/gossip/members/return_paths.hpp>

#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace membership {

PEERKIT_DECL ip_endpoint return_paths::find(slot at) const noexcept {
    path const* const existing = paths_.find_if([&](path const& p) { return p.at == at; });
    return existing == nullptr || existing->is_forbidden ? ip_endpoint{} : existing->where;
}

PEERKIT_DECL void return_paths::heard(member_table& table, slot at, ip_endpoint const& where,
                                      contact_rule const& rule) {
    auto const is_forbidden = [&] { return rule && !rule(where); };
    path* replaceable = nullptr;
    for (path& p : paths_) {
        if (p.at == at) {
            if (std::exchange(p.where, where) == where) return;
            table[at].elsewhere = false;
            p.is_forbidden = is_forbidden();
            return;
        }
        if (replaceable == nullptr && !table[p.at].elsewhere) replaceable = &p;
    }
    if (paths_.size() < capacity)
        paths_.push_back({where, at, 0, false, is_forbidden()});
    else if (replaceable != nullptr)
        *replaceable = {where, at, 0, false, is_forbidden()};
}

PEERKIT_DECL bool return_paths::answered(member_table& table, slot at, ip_endpoint const& where) noexcept {
    path* const existing = paths_.find_if([&](path const& p) { return p.at == at; });
    if (existing == nullptr) return false;
    // An announced address works, and is preferred because a NAT mapping can expire.
    if (table[at].record().index_of(where)) {
        existing->consecutive_acks = 0;
        table[at].elsewhere = false;
        return false;
    }
    if (where != existing->where) return false;
    if (existing->consecutive_acks < required_acks) ++existing->consecutive_acks;
    table[at].elsewhere = existing->consecutive_acks == required_acks;
    return existing->consecutive_acks == required_acks && !std::exchange(existing->is_reported, true);
}

PEERKIT_DECL void return_paths::add_to(address_book::endpoints& endpoints, member const& row, slot at,
                                       bool retry_better) const noexcept {
    ip_endpoint const where = find(at);
    if (!where) return;
    if (endpoints.size == endpoints.where.size()) --endpoints.size;
    std::size_t i = endpoints.size++;
    for (; i != 0 && row.elsewhere && !retry_better; --i) endpoints.where[i] = endpoints.where[i - 1];
    endpoints.where[i] = where;
}

PEERKIT_DECL void return_paths::forget(member& row, slot at) noexcept {
    row.elsewhere = false;
    paths_.erase_if([&](path const& p) { return p.at == at; });
}

} // namespace membership
PEERKIT_END_NAMESPACE

#endif
