// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of registry/detail/authority.hpp.
#ifndef PEERKIT_REGISTRY_IMPL_AUTHORITY_IPP
#define PEERKIT_REGISTRY_IMPL_AUTHORITY_IPP

#include <peerkit/registry/detail/authority.hpp>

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

PEERKIT_DECL authority::authority(registry_options const& o, time_point now) : options_{o}, watch_{o, now} {}

PEERKIT_DECL void authority::restore(node_table const& table, time_point now) {
    watch_.clear(now);
    sources_.clear();
    source_of_.clear();
    table.for_each([&](node_row const& row) {
        if (row.status == node_status::online) {
            watch_.heard(row.id, 0, now);
        } else {
            watch_.set_offline(row.id, now);
        }
    });
}

PEERKIT_DECL heartbeat_watch::replica_number authority::heard_replica(caller const& from, time_point now) {
    return from.is_replica() ? watch_.heard_replica(from.replica, from.role, now) : 0;
}

PEERKIT_DECL result<write_answer> authority::register_node(registration&& asked, caller const& from,
                                                           std::uint64_t source, lease_id lease, turn const& in) {
    auto const via = heard_replica(from, in.at.now);
    wire::record_view const record = wire::record_view::trusted(asked.record);
    node_id const id = record.id();
    node_row const* const known = in.table.find(id);
    if (known != nullptr && record.incarnation() == known->incarnation()) {
        if (!equal(record.bytes(), known->record)) return fail(registry_error::conflicting_record, 0, "record");
        if (known->domain == asked.domain) return refresh(std::move(asked), *known, via, lease, in);
    }
    if (known != nullptr && record.incarnation() < known->incarnation()) {
        return fail(registry_error::stale_record, known->incarnation(), "record");
    }
    // A node that proves to hold the key may come back with the announcement that was removed. A registration from the
    // queue of a replica may not bring it back, unless the node had only been silent for too long.
    tombstone const* const gone = in.table.find_removed(id);
    bool const queued = gone != nullptr && from.is_replica() && !gone->expired && asked.removal < gone->version;
    if (gone != nullptr && record.incarnation() < gone->incarnation + (queued ? 1U : 0U)) {
        return fail(registry_error::stale_record, gone->incarnation, "record");
    }
    node_row const* const holder = in.table.find_name(asked.domain, record.name());
    if (holder != nullptr && holder->id != id) return fail(registry_error::name_taken, 0, "node_name");
    tombstone const* const before = in.table.find_held_name(asked.domain, record.name(), in.at.now, options_.name_hold);
    if (before != nullptr && before->id != id) return fail(registry_error::name_taken, 0, "node_name");
    if (known == nullptr) {
        if (auto const ok = make_room(source, in); !ok) return fail(ok.error());
    }
    node_row row{.id = id,
                 .record = std::move(asked.record),
                 .domain = std::move(asked.domain),
                 .registry = std::move(asked.registry),
                 .found_by = std::move(asked.found_by)};
    row.lease = asked.lease ? asked.lease : lease;
    row.first_seen_ms = known != nullptr ? known->first_seen_ms : in.at.unix_ms;
    row.last_heartbeat_ms = in.at.unix_ms;
    if (known != nullptr) {
        row.uptime_ms = known->uptime_ms;
        row.standing = known->standing;
    }
    count_heartbeat(row, watch_.heard(id, via, in.at.now));
    ++(known != nullptr ? in.count.changed : in.count.registered);
    // A row counts for the source that registered it first.
    if (source != 0 && source_of_.emplace(id, source).second) ++sources_[source];
    return put(std::move(row), in);
}

PEERKIT_DECL result<write_answer> authority::beat(heartbeat const& asked, turn const& in) {
    node_row const* const known = in.table.find(asked.id);
    if (known == nullptr || !known->lease.admits(asked.lease)) return fail(registry_error::unknown_node, 0, "lease");
    return beat(*known, 0, in);
}

PEERKIT_DECL void authority::beats(std::span<node_id const> ids, caller const& from, turn const& in) {
    auto const via = heard_replica(from, in.at.now);
    for (node_id const& id : ids) {
        if (node_row const* const known = in.table.find(id)) (void)beat(*known, via, in);
    }
}

PEERKIT_DECL result<write_answer> authority::deregister(deregistration const& asked, turn const& in) {
    node_row const* const known = in.table.find(asked.id);
    if (known == nullptr || !known->lease.admits(asked.lease)) return fail(registry_error::unknown_node, 0, "lease");
    remove(asked.id, false, in);
    ++in.count.removed;
    return write_answer{write_answer::kind::removed, false, asked.id, {}, in.table.version(), {}};
}

PEERKIT_DECL result<node_id> authority::release(name_release const& asked, turn const& in) {
    if (node_row const* const holder = in.table.find_name(asked.domain, asked.name)) {
        remove(node_id{holder->id}, false, in);
        ++in.count.removed;
    }
    tombstone const* const gone = in.table.release_name(asked.domain, asked.name, in.at.now);
    if (gone == nullptr) return fail(registry_error::unknown_node, 0, "node_name");
    in.changes.push_back(row_removed{*gone});
    return gone->id;
}

PEERKIT_DECL void authority::tick(turn const& in) {
    for (node_id const& id : watch_.due_offline(in.at.now)) {
        node_row row = *in.table.find(id);
        row.status = node_status::offline;
        watch_.set_offline(id, in.at.now);
        (void)put(std::move(row), in);
        ++in.count.offline;
    }
    for (node_id const& id : watch_.due_expired(in.at.now)) {
        remove(id, true, in);
        ++in.count.expired;
    }
    if (in.table.forget_removals(in.at.now, options_.remember_removals)) {
        in.changes.push_back(table_at{in.table.epoch(), in.table.version(), in.table.floor()});
    }
}

PEERKIT_DECL result<void> authority::make_room(std::uint64_t source, turn const& in) {
    if (source != 0) {
        auto const held = sources_.find(source);
        if (held != sources_.end() && held->second >= options_.rows_of_source) {
            return fail(registry_error::too_many, held->second, "source");
        }
    }
    if (!in.table.full()) return {};
    node_id const* const oldest = watch_.longest_offline();
    if (oldest == nullptr) return fail(registry_error::table_full, 60, "nodes");
    remove(node_id{*oldest}, true, in);
    ++in.count.evicted;
    return {};
}

PEERKIT_DECL result<write_answer> authority::refresh(registration&& asked, node_row const& known,
                                                     heartbeat_watch::replica_number via, lease_id lease,
                                                     turn const& in) {
    ++in.count.refreshed;
    if (known.lease && known.registry == asked.registry && known.found_by == asked.found_by) {
        auto answer = beat(known, via, in);
        if (answer) answer->what = write_answer::kind::registered;
        return answer;
    }
    node_row row = known;
    row.registry = std::move(asked.registry);
    row.found_by = std::move(asked.found_by);
    if (!row.lease) row.lease = asked.lease ? asked.lease : lease;
    row.status = node_status::online;
    row.last_heartbeat_ms = in.at.unix_ms;
    count_heartbeat(row, watch_.heard(row.id, via, in.at.now));
    return put(std::move(row), in);
}

PEERKIT_DECL result<write_answer> authority::beat(node_row const& known, heartbeat_watch::replica_number via,
                                                  turn const& in) {
    ++in.count.heartbeats;
    write_answer answer{write_answer::kind::beaten, false, known.id, known.lease, 0, options_.heartbeat_interval};
    duration const elapsed = watch_.heard(known.id, via, in.at.now);
    if (known.status == node_status::offline) {
        node_row row = known;
        row.status = node_status::online;
        row.last_heartbeat_ms = in.at.unix_ms;
        (void)put(std::move(row), in);
    } else {
        node_row figures = {
            .last_heartbeat_ms = in.at.unix_ms, .uptime_ms = known.uptime_ms, .standing = known.standing};
        count_heartbeat(figures, elapsed);
        row_touched const touched{known.id, in.at.unix_ms, figures.uptime_ms, figures.standing};
        in.table.touch(touched);
        in.changes.push_back(touched);
    }
    answer.version = in.table.version();
    return answer;
}

PEERKIT_DECL void authority::count_heartbeat(node_row& row, duration elapsed) const noexcept {
    duration const believed = std::min(elapsed, options_.offline_after());
    row.uptime_ms += std::chrono::duration_cast<std::chrono::milliseconds>(believed).count();
    duration const interval = options_.heartbeat_interval;
    if (elapsed < interval / 2) return;
    std::int64_t const missed = std::min<std::int64_t>((elapsed - interval / 2) / interval, 32);
    std::int32_t standing = row.standing;
    for (std::int64_t i = 0; i < missed; ++i) standing -= standing / 8;
    row.standing = static_cast<std::uint16_t>(standing + (node_row::best_standing - standing + 7) / 8);
}

PEERKIT_DECL result<write_answer> authority::put(node_row&& row, turn const& in) {
    auto const stored = in.table.put(std::move(row));
    if (!stored) return fail(stored.error());
    in.changes.push_back(row_put{**stored});
    return write_answer{write_answer::kind::registered, false, (*stored)->id, (*stored)->lease, in.table.version(),
                        options_.heartbeat_interval};
}

PEERKIT_DECL void authority::remove(node_id const& id, bool expired, turn const& in) {
    watch_.forget(id);
    if (auto const from = source_of_.find(id); from != source_of_.end()) {
        auto const held = sources_.find(from->second);
        if (--held->second == 0) sources_.erase(held);
        source_of_.erase(from);
    }
    std::uint64_t const floor = in.table.floor();
    if (tombstone const* const gone = in.table.remove(id, in.at, expired)) in.changes.push_back(row_removed{*gone});
    if (in.table.floor() != floor)
        in.changes.push_back(table_at{in.table.epoch(), in.table.version(), in.table.floor()});
}

} // namespace registry

PEERKIT_END_NAMESPACE

#endif
