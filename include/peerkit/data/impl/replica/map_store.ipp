// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/detail/replica/map_store.hpp.
#ifndef PEERKIT_DATA_IMPL_REPLICA_MAP_STORE_IPP
#define PEERKIT_DATA_IMPL_REPLICA_MAP_STORE_IPP

#include <peerkit/data/detail/replica/map_store.hpp>

#include <algorithm>
#include <chrono>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

PEERKIT_DECL map_store::map_store(host& node, map_options const& options, std::size_t partitions)
    : node_{node}, max_bytes_{options.max_bytes}, tombstone_retention_{options.keep_erasures},
      evicts_values_{options.evict_when_full}, replicas_(partitions), complete_marks_(partitions), clock_{node} {}

PEERKIT_DECL result<void> map_store::check(map_options const& options) {
    if (options.max_bytes == 0) return fail(data_error::bad_option, 0, "max_bytes");
    if (options.keep_erasures <= duration::zero()) return fail(data_error::bad_option, 0, "keep_erasures");
    return {};
}

PEERKIT_DECL result<void> map_store::check(std::string_view key, byte_view value, value_options const& options) {
    if (key.size() > most_key) return fail(data_error::key_too_long, most_key);
    if (value.size() > most_value) return fail(data_error::value_too_large, most_value);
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
    std::unique_ptr<replica> const released = std::move(replicas_[partition]);
    if (!released) return;
    released->records().for_each({}, [this](std::uint64_t, record const& version) {
        usage_.remove(version);
        return true;
    });
    if (usage_.memory + refused_size_ <= max_bytes_) refused_size_ = 0;
    if (log_) log_->release(released->partition());
}

PEERKIT_DECL void map_store::mark_complete(std::size_t partition, bool is_complete) {
    if (complete_marks_[partition] == is_complete) return;
    complete_marks_[partition] = is_complete;
    if (log_) log_->mark_complete(static_cast<std::uint16_t>(partition), is_complete);
}

PEERKIT_DECL void map_store::set_roster(byte_view encoded) {
    if (std::ranges::equal(roster_, encoded)) return;
    roster_.assign(encoded.begin(), encoded.end());
    if (log_) log_->set_roster(roster_);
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
    if (disk_error_ && !is_writing_) node_.wake_at(retry_at_);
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

PEERKIT_DECL void map_store::begin_log(map_log::file_state const& file, bool is_damaged) {
    log_.emplace(file);
    was_damaged_ = is_damaged;
    // Every file needs a complete snapshot, so a new map writes one and an interrupted snapshot starts again.
    needs_snapshot_ = is_damaged || file.size == 0 || file.is_snapshot_file;
    if (size() != 0) trust_local_clock_at_ = saturating_add(node_.now(), tombstone_retention_);
}

PEERKIT_DECL std::shared_ptr<disk_write const> map_store::next_write(bool is_closing) {
    if (!log_ || is_writing_ || (disk_error_ && !is_closing && node_.now() < retry_at_)) return nullptr;
    if (!current_write_) {
        if (!is_closing || needs_snapshot_ || log_->is_rewriting()) advance_snapshot();
        if (auto next = log_->next_write()) current_write_ = std::make_shared<disk_write const>(std::move(*next));
    }
    is_writing_ = current_write_ != nullptr;
    return current_write_;
}

PEERKIT_DECL void map_store::on_written(result<void> const& outcome) {
    is_writing_ = false;
    if (outcome) {
        log_->on_written();
        current_write_.reset();
        disk_error_.reset();
        return;
    }
    if (outcome.error().field() == disk_write::file_lost) {
        // Memory still has everything, so start a new file. If that is lost too, back off as for any other error.
        bool const is_lost_again = log_->is_rewriting();
        log_->begin_rewrite();
        needs_snapshot_ = true;
        current_write_.reset();
        if (!is_lost_again) {
            disk_error_.reset();
            return node_.notify(outcome.error(),
                                "the file of " + node_.topic() + " was deleted or truncated; rewriting it from memory");
        }
    }
    if (!std::exchange(disk_error_, outcome.error())) {
        node_.notify(outcome.error(), node_.topic() +
                                          " cannot be stored; no writes are acknowledged until the disk recovers: " +
                                          outcome.error().message());
    }
    retry_at_ = node_.now() + std::chrono::seconds{1};
    node_.wake_at(retry_at_);
}

PEERKIT_DECL result<void> map_store::make_room(std::size_t size) {
    if (log_ && log_->queued_bytes() > max_queued_bytes) return fail(data_error::disk_behind);
    // A write that needs no extra memory is allowed even when the map is over its limit.
    if (size == 0) return {};
    while (usage_.memory + size > max_bytes_) {
        // A value that can never fit must not empty the map first.
        if (evict_tombstone() || expire_early() || (evicts_values_ && size <= max_bytes_ && evict_value())) continue;
        if (size <= max_bytes_) refused_size_ = size;
        return fail(data_error::map_full, max_bytes_);
    }
    return {};
}

PEERKIT_DECL bool map_store::evict_tombstone() {
    for (std::size_t tried = 0; usage_.tombstones != 0 && tried < partitions(); ++tried) {
        if (replicas_[eviction_cursor_] && replicas_[eviction_cursor_]->evict_tombstone()) return true;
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
            if (version.is_ephemeral || version.key.is_counter || !local->versions().covers(version)) return true;
            if (source == nullptr || version.timestamp < oldest.timestamp) {
                source = local;
                oldest = version;
            }
            return ++samples < eviction_samples;
        };
        if (local != nullptr && local->records().for_each({start}, sample) && start != 0)
            local->records().for_each({0, start - 1}, sample);
    }
    return source != nullptr && source->collect(oldest);
}

PEERKIT_DECL void map_store::usage::add(record const& version) noexcept {
    memory += memory_cost(version);
    if (version.is_tombstone) ++tombstones;
    if (!version.is_tombstone && !version.key.is_counter) ++values;
}

PEERKIT_DECL void map_store::usage::remove(record const& version) noexcept {
    memory -= memory_cost(version);
    if (version.is_tombstone) --tombstones;
    if (!version.is_tombstone && !version.key.is_counter) --values;
}

PEERKIT_DECL void map_store::on_changed(replica const& source, record const* before, record const* after) {
    if (before != nullptr) usage_.remove(*before);
    if (after != nullptr) usage_.add(*after);
    if (usage_.memory + refused_size_ <= max_bytes_) refused_size_ = 0;
    std::uint64_t& next = after != nullptr && after->is_tombstone ? next_collection_ : next_expiry_;
    if (after != nullptr && after->deadline != 0 && (next == 0 || after->deadline < next)) {
        next = after->deadline;
        node_.wake_at(node_.now());
    }
    if (log_ && after != nullptr) log_->store(source.partition(), *after);
    if (log_ && after == nullptr) log_->drop(source.partition(), before->key);
    if (on_change) on_change(before, after);
}

PEERKIT_DECL void map_store::on_version_raised(replica const& source, std::uint64_t writer, std::uint64_t sequence) {
    if (log_) log_->raise_version(source.partition(), writer, sequence);
}

PEERKIT_DECL void map_store::on_floor_raised(replica const& source) {
    if (log_) log_->raise_floor(source.partition(), source.floor());
}

PEERKIT_DECL void map_store::advance_snapshot() {
    // Compacting only after proportional growth bounds the write amplification.
    constexpr std::uint64_t min_garbage = std::uint64_t{1} << 20U;
    bool const needs_compaction =
        !log_->is_snapshotting() && (log_->is_outdated() || log_->file_size() > size() + size() / 2 + min_garbage);
    if (std::exchange(needs_snapshot_, false) || needs_compaction) {
        log_->begin_snapshot(node_.random());
        snapshot_ = snapshot_cursor{};
    }
    if (!snapshot_) return;
    std::size_t written = 0;
    for (; snapshot_->partition < partitions(); snapshot_ = snapshot_cursor{snapshot_->partition + 1}) {
        replica const* const local = find(snapshot_->partition);
        auto const log_record = [&](std::uint64_t hash, record const& version) {
            // The cursor is a hash, so it survives concurrent writes but can stop only between different hashes.
            if (std::exchange(snapshot_->hash, hash) != hash && written >= snapshot_bytes_per_write) return false;
            log_->store(local->partition(), version);
            written += memory_cost(version);
            return true;
        };
        if (local != nullptr && !local->records().for_each({snapshot_->hash}, log_record)) return;
    }
    snapshot_.reset();
    log_->end_snapshot([this] {
        for (auto const& local : replicas_) {
            if (!local) continue;
            on_floor_raised(*local);
            for (auto const& [writer, sequence] : local->versions().entries())
                on_version_raised(*local, writer, sequence);
        }
        for (std::size_t i = 0; i < partitions(); ++i) {
            if (complete_marks_[i]) log_->mark_complete(static_cast<std::uint16_t>(i), true);
        }
        if (!roster_.empty()) log_->set_roster(roster_);
    });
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
            expected.add(version);
            return true;
        });
    }
    if (expected != usage_) return "the map's memory accounting does not match its records";
    if (!log_) return {};
    if (is_writing_ && !current_write_) return "a disk write is in flight but could not be retried";
    if (snapshot_ && !needs_snapshot_ && !log_->is_snapshotting()) return "a snapshot is in progress without a file";
    return log_->check_invariants();
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
