// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The engine's lifecycle: starting, timers, updating its own record, and leaving.
#ifndef PEERKIT_GOSSIP_DETAIL_ENGINE_RUNNING_IPP
#define PEERKIT_GOSSIP_DETAIL_ENGINE_RUNNING_IPP

#include <peerkit/gossip/engine_core.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

PEERKIT_DECL engine_core::engine_core(std::unique_ptr<detail::policy_calls> policies, options chosen)
    : engine_context{std::move(policies), std::move(chosen)},
      shortest_delay_{std::min(tuning().pause_gap, detail::load_factor::tolerance(tuning()))},
      push_pull_{hash_seeds_[1]}, source_limits_{tuning().packets_per_source, hash_seeds_[1]},
      unproven_budget_{source_limits_.hash_key()} {}

PEERKIT_DECL engine_core::~engine_core() = default;

PEERKIT_DECL result<void> engine_core::start(time_point now, outbox& out) {
    if (life_ != life::fresh) return fail(gossip_error::not_running, 0, "already started");
    enter(now, &out);
    if (auto ok = check_options(); !ok) return ok;
    (void)normalize(options_.self);
    std::uint64_t const first = std::clamp<std::uint64_t>(options_.incarnation, 1, limits::incarnation - 1);
    services_ = service_versions{first};
    services_.number({}, options_.self.services);
    options_.self.takes_compressed = traits_.compresses;
    auto const run = policies_->begin_run(first);
    if (!run) return fail(run.error());
    run_ = wire::run_block{wire::spoken_versions.lowest, wire::spoken_versions.highest, *run}.encode();
    if (auto ok = announce_self(first, false); !ok) return ok;
    begin_session(first);
    entries_.start(first);
    life_ = life::running;
    broadcasts_.on_start(now);
    started_ = last_received_ = last_frame_ = now;
    health_.on_ack(now, tuning());
    prober_.begin(*this);
    digest_sync_.start(*this);
    next_reconnect_ = now + uniform(rng(), tuning().contact_period);
    next_sweep_ = now + tuning().tombstone_time / 16;
    return {};
}

PEERKIT_DECL result<void> engine_core::check_options() const {
    if (auto ok = check(tuning()); !ok) return ok;
    if (auto ok = check(options_.relay_limits); !ok) return ok;
    description self = options_.self;
    if (auto ok = normalize(self); !ok) return ok;
    if (auto ok = check_addresses(self); !ok) return ok;
    return wire::detail::measure_record(self).map([](std::size_t) {});
}

PEERKIT_DECL result<void> engine_core::check_addresses(description const& self) noexcept {
    if (self.addresses.empty()) return fail(core_error::empty, 0, "addresses");
    for (typed_address const& a : self.addresses) {
        if (!can_be_reached(a.address)) return fail(gossip_error::unusable_address, 0, "addresses");
    }
    return {};
}

// ---- Time -----------------------------------------------------------------------------------------------------------

/// A late timer may show overload. A very late one means that this process was paused, not that the other members
/// have failed, so all timeouts are extended by the gap. Measuring from the last input makes a delay count once,
/// however many inputs queued up during it.
// Inline by its declaration: g++ warns if a definition repeats that after `noinline`.
void engine_core::check_delay(time_point last_input, time_point now) noexcept {
    time_point const due = next_deadline(), pause_start = std::max(due, last_input);
    if (due == never || now <= pause_start) return;
    duration const gap = now - pause_start;
    bool const is_long = gap > load_.stretch(tuning().stream_timeout);
    if (gap > detail::load_factor::tolerance(tuning())) {
        ++counters_.late_timers;
        load_.on_late_timer(gap, now, tuning());
        load_.on_slow_member(key_, now, tuning());
        if (!load_.is_mass_join(now)) health_.on_stall(now, tuning());
    }
    if (gap <= tuning().pause_gap) return;
    ++counters_.pauses;
    health_.on_pause(gap, now, tuning());
    prober_.postpone(gap);
    accusations_.postpone(gap);
    last_received_ = saturating_add(last_received_, gap);
    last_frame_ = saturating_add(last_frame_, gap);
    suspicions_.postpone(gap);
    broadcasts_.postpone(gap);
    request_server_.on_resume(now, now - last_input);
    connections_.postpone(gap);
    tcp_fallback_.postpone(gap);
    if (is_long) on_long_pause();
}

PEERKIT_DECL time_point engine_core::next_deadline() const noexcept {
    if (!running()) return never;
    return std::min({prober_.next(), accusations_.next(), suspicions_.next(), updates_.next(), digest_sync_.next(),
                     active() ? next_reconnect_ : never, next_sweep_, connections_.next(), broadcasts_.next(),
                     request_client_.next(), request_server_.next(), updates_.leave_deadline(), own_record_.next(),
                     paths_.next(), load_.next()});
}

PEERKIT_DECL void engine_core::on_tick(time_point now, outbox& out) {
    if (!running()) return;
    enter(now, &out);
    check_keys();
    renew_session();
    if (load_.next() <= now) {
        load_.tick(now, tuning());
        detail::transitions::on_load_fallen(*this);
        if (load_.value() == 1) digest_sync_.expedite(*this); // its next round may still be stretched
    }
    prober_.tick(*this);
    accusations_.tick(*this);
    if (connections_.next() <= now) tick_streams();
    if (digest_sync_.next() <= now) {
        own_addresses_.expire(*this);
        paths_.expire(now);
        reordered_frames_.expire(now);
        address_conflicts_.expire(now);
        is_watching_addresses_ = !address_conflicts_.empty();
        digest_sync_.tick(*this);
    }
    if (broadcasts_.next() <= now) broadcasts_.tick(*this);
    if (request_server_.next() <= now) request_server_.tick(*this);
    if (request_client_.next() <= now) request_client_.tick(*this);
    if (paths_.next() <= now) paths_.tick(*this);
    if (connections_.next() <= now) report_progress(); // last, since other frames piggyback the reports
    if (next_sweep_ <= now) tick_tombstones();         // first, so that pruned members are not contacted
    if (active() && next_reconnect_ <= now) {
        if (traits_.selective) drop_refused(false);
        reconnect_dead();
    }
    if (own_record_.next() <= now) own_record_.tick(*this);
    updates_.schedule(*this);
    bool const left = updates_.next() <= now && updates_.tick(*this);
    if (left || (leaving() && updates_.leave_deadline() <= now)) {
        updates_.finish_leave(*this);
        finish_leaving();
    }
}

PEERKIT_DECL void engine_core::tick_tombstones() {
    next_sweep_ = now() + tuning().tombstone_time / 16;
    entries_.expire_tombstones(now() - tuning().tombstone_time, self_);
    for (slot at = 0; at < table_.end(); ++at) {
        member const& row = table_[at];
        if (!row.used || at == self_ || row.state < member_state::dead || row.revoked()) continue;
        if (row.pruned())
            sweep_pruned(at);
        else if (now() - row.since >= tuning().tombstone_time)
            forget(at, cause::tombstone_expired);
    }
}

// ---- This node ------------------------------------------------------------------------------------------------------

PEERKIT_DECL result<void> detail::engine_context::announce_self(std::uint64_t incarnation, bool left) {
    byte_span const buffer = out().room(limits::record);
    auto const record = own_addresses_.sign(*this, incarnation, left, buffer);
    if (!record) return fail(record.error());
    incarnation_ = incarnation;
    own_record_.on_announced(diagnosis());
    bool const is_first = self_ == no_slot;
    if (is_first) {
        self_ = table_.insert(*record, member_state::alive, now());
        table_[self_].reported = true;
    } else {
        table_.replace(self_, *record);
    }
    paths_.on_own_record(table_[self_]);
    peers_.on_record(*this, self_);
    if (endpoints_.note(self_, table_[self_].record())) own_addresses_.on_addresses_changed();
    relay_server_.set_enabled(*this, table_[self_].record().has_capability(relay_capability));
    note_name(self_);
    if (left) table_.set_state(self_, member_state::left, now());
    if (is_first)
        updates_.enqueue_newcomer(*this, self_, true);
    else
        updates_.enqueue(*this, self_);
    out().persist(record->size());
    return {};
}

PEERKIT_DECL result<void> engine_core::update(description changed, time_point now, outbox& out) {
    if (!active()) return fail(gossip_error::not_running, 0, "update");
    enter(now, &out);
    if (auto ok = normalize(changed); !ok) return ok;
    if (auto ok = check_addresses(changed); !ok) return ok;
    services_.number(options_.self.services, changed.services);
    changed.takes_compressed = options_.self.takes_compressed;
    if (changed.addresses != options_.self.addresses) own_relays_.on_addresses_changed(*this);
    std::swap(options_.self, changed);
    auto const announced = announce_self(incarnation_ + 1, false);
    if (!announced) std::swap(options_.self, changed);
    updates_.schedule(*this);
    return announced;
}

PEERKIT_DECL void engine_core::leave(time_point now, outbox& out) {
    if (!active()) return;
    enter(now, &out);
    broadcasts_.sign_batch(*this);
    life_ = life::leaving;
    if (incarnation_ + 1 >= limits::last_incarnation || !announce_self(incarnation_ + 1, true)) {
        // No higher incarnation is left for a leave message, so the others must find out by probing.
        table_.set_state(self_, member_state::left, now);
        return finish_leaving();
    }
    begin_leaving();
}

PEERKIT_DECL void detail::engine_context::retire(wire::record_view const& revocation) {
    if (!active()) return;
    life_ = life::leaving;
    incarnation_ = revocation.incarnation();
    table_.replace(self_, revocation);
    table_.set_state(self_, member_state::left, now());
    updates_.enqueue(*this, self_);
    begin_leaving();
}

PEERKIT_DECL void detail::engine_context::begin_leaving() {
    updates_.begin_leave(*this);
    digest_sync_.stop();
    prober_.stop();
    accusations_.clear();
    if (table_.reachable() == 0) return finish_leaving();
    updates_.schedule(*this);
}

PEERKIT_DECL void detail::engine_context::finish_leaving() {
    notify(event_kind::self_left, table_[self_].revoked() ? cause::revoked : cause::requested, self_, key_,
           static_cast<std::uint32_t>(updates_.leave_acks()));
    request_client_.fail_all(*this, gossip_error::not_running);
    while (!connections_.all().empty()) connections_.drop(*this, connections_.all().back().id, std::nullopt, true);
    relay_server_.set_enabled(*this, false);
    life_ = life::left;
}

PEERKIT_DECL int engine_core::check_invariants() const noexcept {
    if (int const code = table_.check_invariants(); code != 0) return code;
    if (int const code = suspicions_.check_invariants(table_); code != 0) return code;
    if (int const code = updates_.check_invariants(*this); code != 0) return code;
    if (int const code = broadcasts_.check_invariants(); code != 0) return code;
    if (int const code = request_server_.check_invariants(); code != 0) return code;
    if (int const code = entries_.check_invariants(*this); code != 0) return code;
    if (life_ == life::fresh) return 0;
    member const& row = table_[self_];
    if (row.state != (active() ? member_state::alive : member_state::left)) return 31;
    if (row.incarnation() != incarnation_) return 32;
    return connections_.check_invariants(*this);
}

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
