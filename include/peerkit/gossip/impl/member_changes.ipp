// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/member_changes.hpp.
#ifndef PEERKIT_GOSSIP_IMPL_MEMBER_CHANGES_IPP
#define PEERKIT_GOSSIP_IMPL_MEMBER_CHANGES_IPP

#include <peerkit/gossip/member_changes.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

PEERKIT_DECL void member_changes::add(event const& e, time_point now) {
    bool const up = e.kind == event_kind::member_up;
    bool const gone = e.kind == event_kind::member_dead || e.kind == event_kind::member_left;
    if (!up && !gone && e.kind != event_kind::member_updated) return;
    if (entries_.empty()) first_ = now;
    last_ = now;
    auto const found = std::lower_bound(entries_.begin(), entries_.end(), e.subject,
                                        [](entry const& one, node_id const& id) { return one.latest.subject < id; });
    if (found == entries_.end() || found->latest.subject != e.subject) {
        entries_.insert(static_cast<std::size_t>(found - entries_.begin()), {e, !up, !gone});
    } else {
        found->latest = e;
        found->is = !gone;
    }
}

PEERKIT_DECL time_point member_changes::due() const noexcept {
    if (entries_.empty()) return never;
    if (entries_.size() >= options_.most) return last_;
    return std::min(saturating_add(last_, options_.quiet), saturating_add(first_, options_.longest));
}

PEERKIT_DECL std::vector<member_change> member_changes::take() {
    std::vector<member_change> batch;
    for (entry const& one : std::exchange(entries_, {})) {
        if (!one.was && !one.is) continue;
        change_kind const kind = !one.was  ? change_kind::joined
                                 : !one.is ? change_kind::departed
                                           : change_kind::updated;
        batch.push_back({kind, one.latest});
    }
    return batch;
}

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
