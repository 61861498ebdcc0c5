// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of membership/detail/forgotten.hpp.
#ifndef PEERKIT_MEMBERSHIP_IMPL_FORGOTTEN_IPP
#define PEERKIT_MEMBERSHIP_IMPL_FORGOTTEN_IPP

#include <peerkit/membership/detail/forgotten.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace membership {

PEERKIT_DECL void forgotten::add(short_id key, std::uint64_t incarnation) {
    held_.reserve(places);
    while (held_.size() < places) held_.emplace_back();
    held_[place_of(key)] = {key, incarnation};
}

PEERKIT_DECL bool forgotten::covers(short_id key, std::uint64_t incarnation) const noexcept {
    if (held_.empty()) return false;
    entry const& found = held_[place_of(key)];
    return found.key == key && incarnation <= found.incarnation;
}

PEERKIT_DECL bool forgotten::may_cover(short_id key, std::uint64_t incarnation) const noexcept {
    if (held_.empty()) return false;
    entry const& found = held_[place_of(key)];
    return found.key != short_id{} && (found.key != key || incarnation <= found.incarnation);
}

PEERKIT_DECL std::size_t forgotten::place_of(short_id key) noexcept {
    return static_cast<std::size_t>(static_cast<std::uint64_t>(key) % places);
}

} // namespace membership
PEERKIT_END_NAMESPACE

#endif
