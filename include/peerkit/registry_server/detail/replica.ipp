// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of registry_server/detail/replica.hpp.
#ifndef PEERKIT_REGISTRY_SERVER_DETAIL_REPLICA_IPP
#define PEERKIT_REGISTRY_SERVER_DETAIL_REPLICA_IPP

#include <peerkit/registry_server/detail/replica.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

PEERKIT_DECL replica::replica(registry_options const& o, time_point now)
    : options_{o}, contact_{o.retry_first, o.retry_most, now}, queue_{o.queue_size()}, fetch_at_{now}, beat_at_{now},
      forward_at_{now} {}

PEERKIT_DECL void replica::restore(std::vector<queued_write> writes, bool whole, node_table const& table,
                                   moment const& at) {
    for (auto& write : writes) {
        lay_over(write, table, at);
        queue_.restore(std::move(write));
    }
    everything_ = table.epoch() == 0 || !whole;
}

PEERKIT_DECL result<submitted> replica::deregister(deregistration const& asked, std::uint64_t source,
                                                   node_table const& table, moment const& at, registry_outbox& out,
                                                   registry_counters& count) {
    node_row const* const known = pending_.find_row(asked.id, table);
    if (known == nullptr || !known->lease.admits(asked.lease)) return fail(registry_error::unknown_node, 0, "lease");
    beats_.erase(asked.id);
    return submit(asked, source, table, at, out, count);
}

PEERKIT_DECL result<write_answer> replica::beat(heartbeat const& asked, node_table const& table,
                                                registry_counters& count) {
    node_row const* const known = pending_.find_row(asked.id, table);
    if (known == nullptr || !known->lease.admits(asked.lease)) return fail(registry_error::unknown_node, 0, "lease");
    ++count.heartbeats;
    beats_.insert(asked.id);
    return write_answer{write_answer::kind::beaten, !contact_.there(), asked.id, known->lease, table.version(),
                        options_.heartbeat_interval};
}

PEERKIT_DECL void replica::poll(node_table const& table, moment const& at, registry_outbox& out) {
    while (!waiting_.empty() && (waiting_.front().until <= at.now || !contact_.there())) {
        out.answers.push_back({write_ticket{waiting_.front().number}, waiting_.front().queued});
        waiting_.pop_front();
    }
    if (!fetching_ && contact_.may_try(at.now) && (at.now >= fetch_at_ || !contact_.there())) {
        fetching_ = true;
        duration const wait = contact_.there() && !everything_ && !more_ ? options_.long_poll : duration::zero();
        fetch_wait_ = wait;
        fetched_at_ = at.now;
        change_cursor const from =
            everything_ ? (staging_ ? change_cursor{staging_->epoch(), staging_->version(), base_} : change_cursor{})
                        : change_cursor{table.epoch(), table.version(), table.version()};
        out.requests.push_back(fetch_changes{++fetch_number_, everything_, from, wait, wait + options_.fetch_timeout});
    }
    if (!forwarding_ && !queue_.empty() && contact_.there() && at.now >= forward_at_) {
        forwarding_ = true;
        out.requests.push_back(forward_write{queue_.front(), options_.fetch_timeout});
    }
    // While a long poll is pending, heartbeats test whether the root answers again.
    bool const probe = !contact_.there() && waits_long() && contact_.may_try(at.now);
    if (!beating_ && (probe || (contact_.there() && at.now >= beat_at_))) {
        beating_ = true;
        beat_at_ = saturating_add(at.now, options_.beat_interval);
        while (!beats_.empty() && beaten_.size() < max_heartbeats) {
            beaten_.push_back(*beats_.begin());
            beats_.erase(beats_.begin());
        }
        if (!beats_.empty()) beat_at_ = at.now;
        out.requests.push_back(forward_beats{++beat_number_, beaten_, options_.fetch_timeout});
    }
}

PEERKIT_DECL time_point replica::next_deadline() const noexcept {
    time_point next = waiting_.empty() ? never : waiting_.front().until;
    if (contact_.there()) {
        if (!fetching_) next = std::min(next, fetch_at_);
        if (!beating_) next = std::min(next, beat_at_);
        if (!forwarding_ && !queue_.empty()) next = std::min(next, forward_at_);
    } else if (!fetching_ || (waits_long() && !beating_)) {
        next = std::min(next, contact_.retry_at());
    }
    return next;
}

PEERKIT_DECL write_answer replica::queued_answer(queued_write const& write) const {
    bool const registers = std::holds_alternative<registration>(write.what);
    auto const what = registers ? write_answer::kind::registered : write_answer::kind::removed;
    return {what, true, write.id(), registers ? write.lease() : lease_id{}, 0, options_.heartbeat_interval};
}

PEERKIT_DECL void replica::lay_over(queued_write const& write, node_table const& table, moment const& at) {
    auto const* const asked = std::get_if<registration>(&write.what);
    if (asked == nullptr) return pending_.removed(write.number, write.id());
    node_row row{.id = write.id(),
                 .record = asked->record,
                 .domain = asked->domain,
                 .registry = asked->registry,
                 .found_by = asked->found_by,
                 .lease = asked->lease};
    row.first_seen_ms = row.last_heartbeat_ms = at.unix_ms;
    if (node_row const* const known = table.find(row.id)) {
        row.first_seen_ms = known->first_seen_ms;
        row.uptime_ms = known->uptime_ms;
        row.standing = known->standing;
    }
    pending_.registered(write.number, std::move(row));
}

PEERKIT_DECL result<submitted> replica::submit(std::variant<registration, deregistration>&& what, std::uint64_t source,
                                               node_table const& table, moment const& at, registry_outbox& out,
                                               registry_counters& count) {
    if (queue_.has_share(source)) return fail(registry_error::queue_full, wait_for_room(at.now), "source");
    queued_write const* const write = queue_.push(std::move(what), source);
    if (write == nullptr) return fail(registry_error::queue_full, wait_for_room(at.now), "queue");
    ++count.queued;
    out.changes.push_back(write_queued{write->number, write->encode()});
    lay_over(*write, table, at);
    if (!contact_.there()) return queued_answer(*write);
    waiting_.push_back({write->number, queued_answer(*write), saturating_add(at.now, options_.answer_wait)});
    return write_ticket{write->number};
}

PEERKIT_DECL std::uint64_t replica::wait_for_room(time_point now) const noexcept {
    duration const wait = contact_.there() ? duration{std::chrono::seconds{1}} : contact_.retry_at() - now;
    return static_cast<std::uint64_t>(std::clamp<std::int64_t>(wait / std::chrono::seconds{1} + 1, 1, 60));
}

PEERKIT_DECL void replica::begin_again(time_point now) {
    everything_ = true;
    more_ = false;
    staging_.reset();
    fetch_at_ = now;
}

PEERKIT_DECL void replica::take_over(node_table& table, registry_outbox& out, registry_counters& count) {
    ++count.snapshots;
    staging_->raise_floor(base_);
    bool const other_epoch = staging_->epoch() != table.epoch();
    table = std::move(*staging_);
    staging_.reset();
    everything_ = false;
    table.write_all(true, out.changes);
    pending_.arrived(table.version(), other_epoch);
}

PEERKIT_DECL void replica::schedule(bool more, bool nothing, time_point now) {
    more_ = more;
    bool const waited = fetch_wait_ == duration::zero() || now - fetched_at_ >= fetch_wait_ / 2;
    bool const polls_long = options_.long_poll != duration::zero();
    if (more || (polls_long && (!nothing || waited))) {
        early_ = duration::zero();
        fetch_at_ = now;
    } else if (!polls_long) {
        fetch_at_ = saturating_add(now, options_.refresh_interval);
    } else {
        early_ = early_ == duration::zero() ? options_.retry_first : std::min(early_ * 2, options_.refresh_interval);
        fetch_at_ = saturating_add(now, early_);
    }
}

} // namespace registry

PEERKIT_END_NAMESPACE

#endif
