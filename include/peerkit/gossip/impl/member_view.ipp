// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/member_view.hpp.
#ifndef PEERKIT_GOSSIP_IMPL_MEMBER_VIEW_IPP
#define PEERKIT_GOSSIP_IMPL_MEMBER_VIEW_IPP

#include <peerkit/gossip/member_view.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

PEERKIT_DECL ip_endpoint member_view::endpoint() const noexcept {
    ip_endpoint const path = paths_ != nullptr && row_->elsewhere ? paths_->find(at_) : ip_endpoint{};
    return path ? path : row_->endpoint();
}

PEERKIT_DECL bool member_view::announces(ip_endpoint const& where) const noexcept {
    return row_->record().index_of(where).has_value();
}

PEERKIT_DECL std::optional<membership::round_trip> member_view::round_trip() const noexcept {
    return log_ == nullptr ? std::nullopt : log_->trips.estimate(at_);
}

PEERKIT_DECL std::optional<time_point> member_view::last_heard(time_point now) const noexcept {
    return log_ == nullptr ? std::nullopt : log_->heard.find(at_, reachable() ? now : row_->since);
}

PEERKIT_DECL std::optional<byte_view> member_view::entry(std::string_view key) const noexcept {
    auto const held = entries_ == nullptr ? membership::entry_store::none : entries_->find(at_, key);
    if (held == membership::entry_store::none || (*entries_)[held].erased()) return std::nullopt;
    return (*entries_)[held].value();
}

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
