// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/maps/replica/map_store.hpp.
#ifndef PEERKIT_DATA_MAPS_REPLICA_MAP_STORE_IPP
#define PEERKIT_DATA_MAPS_REPLICA_MAP_STORE_IPP

#include <peerkit/data/maps/replica/map_store.hpp>

#include <algorithm>
#include <chrono>
#include <limits>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

PEERKIT_DECL map_store::map_store(host& node, map_options const& options, std::size_t partitions)
    : node_{node}, max_bytes_{options.max_bytes}, tombstone_retention_{options.keep_erasures},
      evicts_values_{options.evict_when_full}, replicas_(partitions), complete_marks_(partitions), clock_{node},
      partition_usage_(partitions), partition_writers_(partitions) {}

PEERKIT_DECL result<void> map_store::check(map_options const& options) {
    if (options.max_bytes == 0) return fail(data_error::bad_option, 0, "max_bytes");
    if (options.keep_erasures <= duration::zero()) return fail(data_error::bad_option, 0, "keep_erasures");
    return {};
}

PEERKIT_DECL result<void> map_store::check(std::string_view key, byte_view value, value_options const& options) {
    if (key.size() > most_key) return fail_over_limit(data_error::key_too_long, key.size(), most_key);
    if (value.size() > most_value) return fail_over_limit(data_error::value_too_large, value.size(), most_value);
    if (options.time_to_live < duration::zero()) return fail(data_error::bad_option, 0, "time_to_live");
    return {};
}

PEERKIT_DECL replica& map_store::get_or_create(std::size_t partition, std::uint64_t writer) {
    std::unique_ptr<replica>& local = replicas_[partition];
    if (local) return *local;
    bool const is_whole_map = partitions() == 1;
    std::size_t const max_writers = is_whole_map ? 65'536 : 1'024;
    replica::options const options{static_cast<std::uint16_t>(partition),
                                   writer != 0 ? writer : group::new_token(node_), is_whole_map, max_writers};
    local = std::make_unique<replica>(static_cast<replica::owner&>(*this), options);
    return *local;
}

PEERKIT_DECL void map_store::release(std::size_t partition) {
    if (!replicas_[partition]) return;
    retired_.add(std::move(replicas_[partition]));
    usage_.remove(std::exchange(partition_usage_[partition], {}));
    count_writers(partition);
    reused_writers_.erase(partition);
    if (usage_.memory + refused_size_ <= max_bytes_) refused_size_ = 0;
    log({change_kind::release_partition, static_cast<std::uint16_t>(partition)});
    node_.wake_at(node_.now());
}

PEERKIT_DECL void map_store::report_reused_writer(std::size_t partition, std::uint64_t writer) {
    if (find(partition) == nullptr || find(partition)->writer() != writer) return;
    reused_writers_.insert(partition);
    node_.wake_at(node_.now());
}

PEERKIT_DECL bool map_store::drop_reused_writers() {
    if (reused_writers_.empty()) return false;
    for (std::size_t const partition : std::exchange(reused_writers_, {})) {
        replica& local = *find(partition);
        for (auto const& doubtful : local.change_writer(group::new_token(node_), 0)) local.drop(doubtful->key());
    }
    return true;
}

PEERKIT_DECL bool map_store::has_lasting_values() const {
    std::size_t ephemeral = 0;
    for (auto const& local : replicas_) {
        if (!local) continue;
        for (auto const& [token, keys] : local->ephemeral_keys()) ephemeral += keys.size();
    }
    return usage_.values + usage_.counter_totals > ephemeral;
}

PEERKIT_DECL void map_store::set_peer_state(peer_state state) {
    if (std::exchange(peers_, state) == state) return;
    out_of_sync_since_ = clock_.now();
    next_erasure_scan_ = time_point::min();
}

PEERKIT_DECL retired_replicas map_store::retire_all() {
    for (auto& local : replicas_) retired_.add(std::move(local));
    return std::move(retired_);
}

PEERKIT_DECL void map_store::mark_complete(std::size_t partition, bool is_complete) {
    if (complete_marks_[partition] == is_complete) return;
    complete_marks_[partition] = is_complete;
    log({is_complete ? change_kind::mark_complete : change_kind::unmark_complete,
         static_cast<std::uint16_t>(partition)});
}

PEERKIT_DECL void map_store::set_roster(byte_view encoded) {
    if (std::ranges::equal(roster_, encoded)) return;
    roster_.assign(encoded.begin(), encoded.end());
    log({change_kind::set_roster, 0, {.value = as_text(roster_)}});
}

PEERKIT_DECL record map_store::make_record(record_key key, std::optional<std::string_view> value,
                                           value_options const& options) const {
    duration const ttl = value ? options.time_to_live : duration::zero();
    return {.key = key,
            .value = value.value_or(std::string_view{}),
            .deadline = ttl == duration::zero() ? 0 : clock_.now() + to_microseconds(ttl),
            .is_tombstone = !value,
            .is_ephemeral = value && options.with_writer};
}

PEERKIT_DECL duration map_store::ttl_until(std::uint64_t deadline) const {
    if (deadline == 0) return {};
    constexpr std::uint64_t longest = duration::max() / std::chrono::microseconds{1};
    std::uint64_t const left = deadline - std::min(deadline, clock_.now());
    return std::chrono::microseconds{std::clamp<std::uint64_t>(left, 1, longest)};
}

PEERKIT_DECL bool map_store::is_plausible(std::uint64_t timestamp) const {
    // The bound advances with the clock, so the successor of an accepted timestamp is soon accepted too.
    constexpr std::uint64_t ten_thousand_years = std::uint64_t{1} << 58U;
    return timestamp < ten_thousand_years || timestamp - ten_thousand_years < node_.wall_clock();
}

PEERKIT_DECL void map_store::report_rejected_write(error const& reason) {
    if (node_.now() < next_rejection_warning_) return;
    next_rejection_warning_ = node_.now() + std::chrono::minutes{1};
    node_.notify(reason, "this node is rejecting replicated writes to " + node_.topic() + ": " + reason.message());
}

PEERKIT_DECL void map_store::on_tick() {
    if (journal_) journal_->on_tick();
    retired_.free_some();
    if (!retired_.empty()) node_.wake_at(node_.now());
    if (next_expiry_ != 0) {
        std::uint64_t const now = clock_.now();
        report_unfreed(now);
        expire_due(deadline_kind::value, now);
    }
    if (next_collection_ != 0) expire_due(deadline_kind::tombstone, age());
}

PEERKIT_DECL void map_store::expire_due(deadline_kind kind, std::uint64_t now) {
    std::uint64_t& next = kind == deadline_kind::tombstone ? next_collection_ : next_expiry_;
    if (now >= next && (kind == deadline_kind::tombstone || trusts_clock())) {
        std::size_t budget = max_expiries_per_tick;
        next = 0;
        for (auto const& local : replicas_) {
            std::uint64_t deadline = local ? local->next_deadline(kind) : 0;
            for (; deadline != 0 && deadline <= now && budget != 0; deadline = local->next_deadline(kind), --budget)
                local->expire_next(kind);
            if (deadline != 0 && (next == 0 || deadline < next)) next = deadline;
        }
        // Yield to the event loop, and continue on the next tick.
        if (budget == 0) return node_.wake_at(node_.now());
    }
    // The minimum batches nearby deadlines, and the maximum bounds the delay after a clock jump.
    constexpr std::uint64_t min_wait = 10'000, max_wait = 1'000'000;
    std::uint64_t const wait = next > now ? std::clamp(next - now, min_wait, max_wait) : max_wait;
    node_.wake_at(node_.now() + std::chrono::microseconds{wait});
}

PEERKIT_DECL void map_store::report_unfreed(std::uint64_t now) {
    std::uint64_t const before = std::exchange(reported_until_, now);
    auto const [from, until] = std::minmax(before, now);
    if (!on_change || until < next_expiry_ || (now >= before && trusts_clock())) return;
    for (auto const& local : replicas_) {
        if (local) local->for_each_expiring(from, until, [this](record const& value) { on_change(&value, &value); });
    }
}

PEERKIT_DECL void map_store::begin_log(map_journal::file_state const& file, bool is_damaged) {
    journal_.emplace(node_, static_cast<map_journal::snapshot_source&>(*this), file);
    had_file_ = file.size != 0;
    was_damaged_ = is_damaged;
    if (size() != 0) trust_local_clock_at_ = saturating_add(node_.now(), tombstone_retention_);
}

PEERKIT_DECL result<void> map_store::make_room(std::size_t size, bool is_deletion) {
    // Deletions are what frees a full disk, and there can be only one per value.
    if (journal_ && journal_->queued_bytes() > max_queued_bytes && !is_deletion) return fail(data_error::disk_behind);
    // A write that needs no extra memory is allowed even when the map is over its limit.
    if (size == 0) return {};
    while (usage_.memory + size > max_bytes_) {
        if ((usage_.expiries != 0 && evict_with(&replica::evict_expiry)) || evict_erasure() || expire_early()) continue;
        // A value that can never fit must not empty the map first.
        if (evicts_values_ && size <= max_bytes_ && evict_value()) continue;
        if (usage_.memory + size - std::min(usage_.erasure_bytes, max_bytes_ / max_erasure_share) <= max_bytes_) break;
        if (size <= max_bytes_) refused_size_ = size;
        return fail_over_limit(data_error::map_full, usage_.memory + size, max_bytes_);
    }
    return {};
}

PEERKIT_DECL bool map_store::evict_erasure() {
    if (usage_.erasure_bytes == 0) return false;
    bool const is_over_share = usage_.erasure_bytes > max_bytes_ / max_erasure_share;
    std::uint64_t before = std::numeric_limits<std::uint64_t>::max();
    if (peers_ == peer_state::out_of_sync || (peers_ == peer_state::in_sync && !is_over_share)) {
        if (node_.now() < next_erasure_scan_) return false;
        before = peers_ == peer_state::out_of_sync ? out_of_sync_since_ : clock_.now();
        before -= std::min(before, to_microseconds(detection_time));
    }
    if (evict_with([before](replica& local) { return local.evict_erasure(before); })) return true;
    next_erasure_scan_ = node_.now() + erasure_scan_interval;
    return false;
}

PEERKIT_DECL bool map_store::evict_with(std::function<bool(replica&)> const& evict) {
    for (std::size_t tried = 0; tried < partitions(); ++tried) {
        if (replicas_[eviction_cursor_] && evict(*replicas_[eviction_cursor_])) return true;
        eviction_cursor_ = (eviction_cursor_ + 1) % partitions();
    }
    return false;
}

PEERKIT_DECL bool map_store::expire_early() {
    // Refusing writes is worse than trusting a clock that no peer has confirmed, unless a peer contradicts it.
    std::uint64_t const now = clock_.now();
    if (next_expiry_ == 0 || now < next_expiry_ || !clock_.has_majority()) return false;
    auto const due = std::ranges::find_if(replicas_, [now](auto const& local) {
        std::uint64_t const deadline = local ? local->next_deadline(deadline_kind::value) : 0;
        return deadline != 0 && deadline <= now;
    });
    if (due != replicas_.end()) (*due)->expire_next(deadline_kind::value);
    return due != replicas_.end();
}

PEERKIT_DECL bool map_store::evict_value() {
    // Like Redis, approximate the oldest value by sampling, which needs no index. Hash order is random.
    replica* source = nullptr;
    record oldest;
    std::size_t samples = 0;
    std::uint64_t const start = node_.random();
    for (std::size_t i = 0; i < partitions() && samples < eviction_samples; ++i) {
        replica* const local = find(static_cast<std::size_t>((start + i) % partitions()));
        auto const sample = [&](std::uint64_t, record const& version) {
            if (version.is_tombstone || version.is_ephemeral || version.key.is_counter) return true;
            if (source == nullptr || version.timestamp < oldest.timestamp) {
                source = local;
                oldest = version;
            }
            return ++samples < eviction_samples;
        };
        if (local != nullptr && local->records().for_each({start}, sample) && start != 0)
            local->records().for_each({0, start - 1}, sample);
    }
    if (source == nullptr) return false;
    source->evict(oldest);
    ++evictions_;
    return true;
}

PEERKIT_DECL map_store::usage map_store::usage::of(record const& version) noexcept {
    usage single{memory_cost(version)};
    if (!version.is_tombstone)
        (version.key.is_counter ? single.counter_totals : single.values) = 1;
    else if (version.is_expiry)
        single.expiries = 1;
    else
        single.erasure_bytes = single.memory;
    return single;
}

PEERKIT_DECL void map_store::usage::add(usage const& part) noexcept {
    memory += part.memory;
    values += part.values;
    counter_totals += part.counter_totals;
    expiries += part.expiries;
    erasure_bytes += part.erasure_bytes;
}

PEERKIT_DECL void map_store::usage::remove(usage const& part) noexcept {
    memory -= part.memory;
    values -= part.values;
    counter_totals -= part.counter_totals;
    expiries -= part.expiries;
    erasure_bytes -= part.erasure_bytes;
}

PEERKIT_DECL void map_store::on_changed(replica const& source, record const* before, record const* after) {
    for (usage* const total : {&usage_, &partition_usage_[source.partition()]}) {
        if (before != nullptr) total->remove(usage::of(*before));
        if (after != nullptr) total->add(usage::of(*after));
    }
    if (usage_.memory + refused_size_ <= max_bytes_) refused_size_ = 0;
    std::uint64_t& next = after != nullptr && after->is_tombstone ? next_collection_ : next_expiry_;
    if (after != nullptr && after->deadline != 0 && (next == 0 || after->deadline < next)) {
        next = after->deadline;
        node_.wake_at(node_.now());
    }
    if (journal_ && after != nullptr) log({change_kind::store, source.partition(), *after});
    if (journal_ && after == nullptr) log({change_kind::drop, source.partition(), {.key = before->key}});
    if (on_change) on_change(before, after);
}

PEERKIT_DECL void map_store::on_version_raised(replica const& source, std::uint64_t writer, std::uint64_t sequence) {
    log({change_kind::raise_version, source.partition(), {.writer = writer, .sequence = sequence}});
    count_writers(source.partition());
}

PEERKIT_DECL void map_store::on_version_lowered(replica const& source) {
    if (journal_) journal_->rewrite();
    count_writers(source.partition());
}

PEERKIT_DECL void map_store::count_writers(std::size_t partition) {
    std::size_t const count = find(partition) != nullptr ? find(partition)->versions().entries().size() : 0;
    writers_ += count - std::exchange(partition_writers_[partition], count);
}

PEERKIT_DECL void map_store::on_floor_raised(replica const& source) {
    log({change_kind::raise_floor, source.partition(), {.timestamp = source.floor()}});
}

PEERKIT_DECL bool map_store::write_snapshot(bool restart, map_journal::change_sink const& emit) {
    if (restart) snapshot_ = {};
    std::size_t written = 0;
    for (; snapshot_.partition < partitions(); snapshot_ = {snapshot_.partition + 1}) {
        replica const* const local = find(snapshot_.partition);
        auto const emit_record = [&](std::uint64_t hash, record const& version) {
            // The cursor is a hash, so it survives concurrent writes but can stop only between different hashes.
            if (std::exchange(snapshot_.hash, hash) != hash && written >= snapshot_bytes_per_write) return false;
            emit({change_kind::store, local->partition(), version});
            written += memory_cost(version);
            return true;
        };
        if (local != nullptr && !local->records().for_each({snapshot_.hash}, emit_record)) return false;
    }

    // The marker comes first, because the loader trusts version vectors only after a complete snapshot.
    emit({change_kind::end_snapshot});
    for (auto const& local : replicas_) {
        if (!local) continue;
        emit({change_kind::raise_floor, local->partition(), {.timestamp = local->floor()}});
        for (auto const& [writer, sequence] : local->versions().entries())
            emit({change_kind::raise_version, local->partition(), {.writer = writer, .sequence = sequence}});
    }
    for (std::size_t i = 0; i < partitions(); ++i) {
        if (complete_marks_[i]) emit({change_kind::mark_complete, static_cast<std::uint16_t>(i)});
    }
    if (!roster_.empty()) emit({change_kind::set_roster, 0, {.value = as_text(roster_)}});
    return true;
}

PEERKIT_DECL std::string_view map_store::check_invariants() const {
    auto const is_scheduled = [](std::uint64_t deadline, std::uint64_t timer) {
        return deadline == 0 || (timer != 0 && timer <= deadline);
    };
    usage expected;
    for (auto const& local : replicas_) {
        if (!local) continue;
        if (auto const broken = local->check_invariants(); !broken.empty()) return broken;
        if (!is_scheduled(local->next_deadline(deadline_kind::value), next_expiry_) ||
            !is_scheduled(local->next_deadline(deadline_kind::tombstone), next_collection_))
            return "the expiry timer would miss a deadline";
        local->records().for_each({}, [&](std::uint64_t, record const& version) {
            expected.add(usage::of(version));
            return true;
        });
    }
    if (expected != usage_) return "the map's memory accounting does not match its records";
    return journal_ ? journal_->check_invariants() : "";
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
