// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/member_query.hpp.
#ifndef PEERKIT_GOSSIP_DETAIL_MEMBER_QUERY_IPP
#define PEERKIT_GOSSIP_DETAIL_MEMBER_QUERY_IPP

#include <peerkit/gossip/member_query.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

PEERKIT_DECL member_query::operator query_argument() const& noexcept {
    return {name, role, capability, service, passing, labels, others, departed, unsuspected, stable, entry, where};
}

PEERKIT_DECL member_query query_argument::copy() const {
    using text = std::string;
    return {text{name}, text{role}, text{capability}, text{service}, passing,     labels.copy(),
            others,     departed,   unsuspected,      stable,        text{entry}, where.copy()};
}

PEERKIT_DECL bool member_query::matches(member_view const& m) const {
    if ((others && m.is_self()) || (!departed && !m.reachable())) return false;
    if (unsuspected && m.state() == membership::member_state::suspect) return false;
    if (stable && m.impairment() != impairment::none) return false;
    wire::record_view const record = m.record();
    if (!name.empty() && !in_name_list(name, record.name())) return false;
    if (!role.empty() && !has_one_of(role, record.roles())) return false;
    if (!capability.empty() && !has_one_of(capability, record.capabilities())) return false;
    if ((!service.empty() || passing) && !offers(record)) return false;
    return labels.matches(record) && (entry.empty() || has_entry(m)) && (!where || where(m));
}

PEERKIT_DECL bool member_query::has_entry(member_view const& m) const noexcept {
    std::string_view const wanted = entry;
    std::size_t const equals = wanted.find('=');
    auto const value = m.entry(wanted.substr(0, equals));
    return value && (equals == std::string_view::npos || as_text(*value) == wanted.substr(equals + 1));
}

PEERKIT_DECL bool member_query::offers(wire::record_view const& record) const noexcept {
    for (wire::service_view const& s : record.services()) {
        if ((service.empty() || in_name_list(service, s.name)) && (!passing || s.health == service_health::passing))
            return true;
    }
    return false;
}

PEERKIT_DECL nearest_members::nearest_members(std::size_t count) noexcept : room_{std::min(count, most)} {}

PEERKIT_DECL void nearest_members::show(membership::slot at, member_view const& m) noexcept {
    auto const known = m.round_trip();
    entry const shown{m.state() != membership::member_state::alive, known ? known->smoothed : duration::max(),
                      m.short_id(), at};
    auto const end = kept_.begin() + static_cast<std::ptrdiff_t>(size_);
    auto const place = std::upper_bound(kept_.begin(), end, shown);
    if (place == kept_.begin() + static_cast<std::ptrdiff_t>(room_)) return;
    if (size_ < room_) ++size_;
    std::move_backward(place, kept_.begin() + static_cast<std::ptrdiff_t>(size_) - 1,
                       kept_.begin() + static_cast<std::ptrdiff_t>(size_));
    *place = shown;
}

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
