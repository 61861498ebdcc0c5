// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of registry_server/detail/authority.hpp.
#ifndef PEERKIT_REGISTRY_SERVER_DETAIL_AUTHORITY_IPP
#define PEERKIT_REGISTRY_SERVER_DETAIL_AUTHORITY_IPP

#include <peerkit/registry_server/detail/authority.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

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
            return fail_over_limit(registry_error::too_many, held->second + 1, options_.rows_of_source, "source");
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
