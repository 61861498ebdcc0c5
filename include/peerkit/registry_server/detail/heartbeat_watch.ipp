// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of registry_server/detail/heartbeat_watch.hpp.
#ifndef PEERKIT_REGISTRY_SERVER_DETAIL_HEARTBEAT_WATCH_IPP
#define PEERKIT_REGISTRY_SERVER_DETAIL_HEARTBEAT_WATCH_IPP

#include <peerkit/registry_server/detail/heartbeat_watch.hpp>

#include <chrono>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

PEERKIT_DECL heartbeat_watch::heartbeat_watch(registry_options const& o, time_point now)
    : offline_after_{o.offline_after()}, expire_after_{o.expire_after}, interval_{o.heartbeat_interval},
      fresh_within_{o.heartbeat_interval + o.heartbeat_interval / 2 + o.heartbeat_grace}, replica_hold_{o.replica_hold},
      preservation_limit_{o.preservation_limit}, preservation_min_{o.preservation_min}, judged_from_{now},
      ticked_{now} {}

PEERKIT_DECL heartbeat_watch::replica_number heartbeat_watch::heard_replica(std::string_view name, registry_role role,
                                                                            time_point now) {
    auto found = replicas_.find(name);
    if (found == replicas_.end()) {
        replica_number const number = role != registry_role::integrated ? free_number(now) : 0;
        if (number == 0) return 0;
        found = replicas_.emplace(std::string{name}, number).first;
        contacts_[number - 1] = {now, now, role};
    }
    contact& c = contacts_[found->second - 1];
    if (now - c.last > interval_) c.since = now;
    c.last = std::max(c.last, now);
    c.role = role;
    return found->second;
}

PEERKIT_DECL duration heartbeat_watch::heard(node_id const& id, replica_number via, time_point now) {
    note_time(now);
    auto const [at, fresh] = nodes_.try_emplace(id);
    state& s = at->second;
    duration elapsed{};
    if (fresh) {
        by_heard_.emplace(now, id);
    } else if (s.online) {
        elapsed = std::max(now - std::max(s.since, judged_from_), duration::zero());
        auto held = by_heard_.extract({s.since, id});
        held.value().first = now;
        by_heard_.insert(std::move(held));
    } else {
        by_offline_.erase({s.since, id});
        by_heard_.emplace(now, id);
    }
    s = {now, via, true};
    return elapsed;
}

PEERKIT_DECL void heartbeat_watch::set_offline(node_id const& id, time_point now) {
    forget(id);
    nodes_[id] = {now, 0, false};
    by_offline_.emplace(now, id);
}

PEERKIT_DECL void heartbeat_watch::forget(node_id const& id) {
    auto const at = nodes_.find(id);
    if (at == nodes_.end()) return;
    (at->second.online ? by_heard_ : by_offline_).erase({at->second.since, id});
    nodes_.erase(at);
}

PEERKIT_DECL void heartbeat_watch::clear(time_point now) {
    nodes_.clear(), by_heard_.clear(), by_offline_.clear();
    judged_from_ = ticked_ = now;
    preserving_since_ = never;
    preserving_ = false;
}

PEERKIT_DECL node_id const* heartbeat_watch::longest_offline() const noexcept {
    return by_offline_.empty() ? nullptr : &by_offline_.begin()->second;
}

PEERKIT_DECL std::vector<node_id> heartbeat_watch::due_offline(time_point now) {
    note_time(now);
    std::vector<node_id> due;
    if (by_heard_.empty() || now < look_at()) return due;
    looked_ = now;
    std::size_t judged = 0, fresh = 0;
    for (auto const& [since, id] : by_heard_) {
        replica_number const via = nodes_.find(id)->second.via;
        contact const* const c = via != 0 ? &contacts_[via - 1] : nullptr;
        if (c != nullptr && held(*c, now)) continue;
        ++judged;
        bool const of_replica = c != nullptr && c->role != registry_role::integrated;
        time_point const from = std::max({since, judged_from_, of_replica ? c->since : since});
        if (now - from <= fresh_within_) ++fresh;
        if (now - from >= offline_after_) due.push_back(id);
    }
    bool const most_silent = judged >= preservation_min_ && fresh * 2 < judged;
    if (!most_silent) {
        if (preserving_) { // the nodes come back one by one
            judged_from_ = now;
            due.clear();
        }
        preserving_since_ = never;
        preserving_ = false;
    } else if (!due.empty()) {
        if (preserving_since_ == never) preserving_since_ = now;
        preserving_ = now - preserving_since_ < preservation_limit_;
        if (preserving_) due.clear();
    }
    return due;
}

PEERKIT_DECL std::vector<node_id> heartbeat_watch::due_expired(time_point now) const {
    std::vector<node_id> due;
    for (auto const& [since, id] : by_offline_) {
        if (now - since < expire_after_) break;
        due.push_back(id);
    }
    return due;
}

PEERKIT_DECL time_point heartbeat_watch::next_deadline() const noexcept {
    time_point next = never;
    if (!by_heard_.empty()) next = std::min(look_at(), saturating_add(ticked_, interval_ / 2));
    if (!by_offline_.empty()) {
        next = std::min(next, saturating_add(by_offline_.begin()->first, expire_after_));
    }
    return next;
}

PEERKIT_DECL heartbeat_watch::replica_number heartbeat_watch::free_number(time_point now) {
    if (contacts_.size() < max_replicas) {
        contacts_.emplace_back();
        return static_cast<replica_number>(contacts_.size());
    }
    auto const last = [this](auto const& replica) { return contacts_[replica.second - 1].last; };
    auto const silent = std::min_element(replicas_.begin(), replicas_.end(),
                                         [&](auto const& a, auto const& b) { return last(a) < last(b); });
    if (now - last(*silent) <= interval_) return 0;
    replica_number const number = silent->second;
    replicas_.erase(silent);
    return number;
}

PEERKIT_DECL bool heartbeat_watch::held(contact const& c, time_point now) const noexcept {
    duration const silent = now - c.last;
    return c.role != registry_role::integrated && silent > interval_ && silent < replica_hold_;
}

PEERKIT_DECL time_point heartbeat_watch::look_at() const noexcept {
    time_point const due = saturating_add(std::max(by_heard_.begin()->first, judged_from_), offline_after_);
    time_point const again = saturating_add(looked_, std::chrono::seconds{1});
    return preserving_ ? again : std::max(due, again);
}

PEERKIT_DECL void heartbeat_watch::note_time(time_point now) noexcept {
    if (now - ticked_ > interval_) judged_from_ = now;
    ticked_ = std::max(ticked_, now);
}

} // namespace registry
PEERKIT_END_NAMESPACE

#endif
