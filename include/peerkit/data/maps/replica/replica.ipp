// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/maps/replica/replica.hpp.
#ifndef PEERKIT_DATA_MAPS_REPLICA_REPLICA_IPP
#define PEERKIT_DATA_MAPS_REPLICA_REPLICA_IPP

#include <peerkit/data/maps/replica/replica.hpp>

#include <algorithm>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

PEERKIT_DECL result<record> replica::write(record proposal, std::uint64_t clock) {
    std::uint64_t const hash = hash_of(proposal.key);
    stored_record const* const current = records_.find(hash, proposal.key);
    // A write must beat the version that it replaces, even if that came from a faster clock.
    proposal.timestamp = std::max(clock, (current != nullptr ? current->view().timestamp : floor_) + 1);
    proposal.writer = writer();
    proposal.sequence = last_sequence_ + 1;
    if (auto const stored = store_if_room(hash, proposal); !stored) return fail(stored.error());
    raise_version(writer(), ++last_sequence_);
    return proposal;
}

PEERKIT_DECL result<void> replica::merge(record const& remote, version_vector const* peer_versions) {
    if (versions_.covers(remote)) return {};
    std::uint64_t const hash = hash_of(remote.key);
    if (stored_record const* const found = records_.find(hash, remote.key)) {
        record const current = found->view();
        // If the peer has seen our version but now has another, ours was superseded there. That holds even if the
        // peer's timestamp is older, since a tombstone may have been collected in between.
        bool const is_superseded =
            peer_versions != nullptr && current.id() != remote.id() && peer_versions->covers(current);
        if (!remote.is_newer_than(current) && !is_superseded) return {};
    }
    return store_if_room(hash, remote);
}

PEERKIT_DECL result<void> replica::merge_in_order(record const& remote) {
    if (auto const merged = merge(remote); !merged) return merged;
    if (remote.sequence <= versions_.sequence_of(remote.writer) + 1) {
        raise_version(remote.writer, remote.sequence);
        return {};
    }
    // Remember what follows the gap, so that the vector can catch up with a busy writer once anti-entropy fills it.
    // Forgetting a range is safe: a later sync covers it.
    if (out_of_order_.size() >= options_.max_writers) out_of_order_.clear();
    sequence_range& range = out_of_order_[remote.writer];
    range = {remote.sequence == range.last + 1 ? range.first : remote.sequence, remote.sequence};
    return {};
}

PEERKIT_DECL bool replica::reuses_sequence(record const& remote) const noexcept {
    if (!versions_.covers(remote)) return false;
    auto const current = find(remote.key);
    return remote.timestamp > (current ? current->timestamp : floor_);
}

PEERKIT_DECL std::vector<stored_record::pointer> replica::change_writer(std::uint64_t id, std::uint64_t trusted) {
    std::uint64_t const previous = std::exchange(options_.writer, id);
    std::vector<stored_record::pointer> doubtful;
    if (std::exchange(last_sequence_, 0) <= trusted) return doubtful;
    records_.for_each({}, [&](std::uint64_t, record const& version) {
        if (version.writer == previous && version.sequence > trusted)
            doubtful.push_back(stored_record::copy_of(version));
        return true;
    });
    versions_.erase(previous);
    versions_.raise(previous, trusted);
    owner_.on_version_lowered(*this);
    return doubtful;
}

PEERKIT_DECL void replica::drop(record_key key) { restore(hash_of(key), key, nullptr); }

PEERKIT_DECL void replica::restore(std::uint64_t hash, record_key key, record const* after) {
    stored_record const* const before = records_.find(hash, key);
    if (before != nullptr || after != nullptr) store(hash, before, after);
}

PEERKIT_DECL void replica::load(std::uint64_t hash, record_key key, record const* after) {
    is_loading_ = true;
    restore(hash, key, after);
}

PEERKIT_DECL void replica::finish_loading() {
    if (std::exchange(is_loading_, false)) index_.assign(records_.all());
}

PEERKIT_DECL void replica::raise_version(std::uint64_t writer_id, std::uint64_t sequence) {
    if (auto const range = out_of_order_.find(writer_id);
        range != out_of_order_.end() && range->second.first <= sequence + 1) {
        sequence = std::max(sequence, range->second.last);
        out_of_order_.erase(range);
    }
    std::size_t const writers = versions_.entries().size();
    if (!versions_.raise(writer_id, sequence)) return;
    if (versions_.entries().size() != writers) {
        forget_old_writers();
        // Logging a writer that is forgotten at once would make every sync write to the disk.
        if (versions_.sequence_of(writer_id) == 0) return;
    }
    owner_.on_version_raised(*this, writer_id, sequence);
}

PEERKIT_DECL void replica::forget_old_writers() {
    // Writer ids start with the hour of their creation, so the lowest is the oldest.
    auto const& entries = versions_.entries();
    auto const is_other = [this](auto const& entry) { return entry.first != writer(); };
    auto const is_idle = [&](auto const& entry) { return is_other(entry) && !record_counts_.contains(entry.first); };
    while (!options_.is_whole_map && entries.size() > record_counts_.size() + version_vector::max_idle_writers)
        versions_.erase(std::ranges::find_if(entries, is_idle)->first);
    // This writer's records cease to be covered.
    if (entries.size() > options_.max_writers) versions_.erase(std::ranges::find_if(entries, is_other)->first);
}

PEERKIT_DECL void replica::raise_floor(std::uint64_t timestamp) {
    if (timestamp <= floor_) return;
    floor_ = timestamp;
    owner_.on_floor_raised(*this);
}

PEERKIT_DECL void replica::expire_next(deadline_kind kind) {
    record expired = record_at(earliest_queue(kind), earliest_queue(kind).front());
    if (expired.is_tombstone && collect(expired)) return;
    // The tombstone keeps the record's id, so digests still match replicas where it has not expired yet.
    expired.value = {};
    expired.is_expiry = expired.is_expiry || !expired.is_tombstone;
    expired.is_tombstone = true;
    expired.is_ephemeral = false;
    restore(hash_of(expired.key), expired.key, &expired);
}

PEERKIT_DECL deadline_queue const& replica::earliest_queue(deadline_kind kind) const noexcept {
    if (kind == deadline_kind::value) return value_deadlines_;
    bool const is_expiry_first = erasure_deadlines_.empty() ||
                                 (!expiry_deadlines_.empty() && expiry_deadlines_.front() < erasure_deadlines_.front());
    return is_expiry_first ? expiry_deadlines_ : erasure_deadlines_;
}

PEERKIT_DECL bool replica::evict_expiry() {
    if (expiry_deadlines_.empty()) return false;
    evict(record_at(expiry_deadlines_, expiry_deadlines_.front()));
    return true;
}

PEERKIT_DECL bool replica::evict_erasure(std::uint64_t before) {
    int attempts_left = 16;
    bool has_evicted = false;
    erasure_deadlines_.for_each({}, [&](deadline_queue::entry const& entry) {
        record const tombstone = record_at(erasure_deadlines_, entry);
        has_evicted = tombstone.timestamp < before;
        if (has_evicted) evict(tombstone);
        return !has_evicted && --attempts_left != 0;
    });
    return has_evicted;
}

PEERKIT_DECL bool replica::collect(record const& version) {
    if (!versions_.covers(version)) return false;
    evict(version);
    return true;
}

PEERKIT_DECL void replica::evict(record const& version) {
    raise_floor(version.timestamp);
    drop(version.key);
}

PEERKIT_DECL bool replica::dismantle(std::size_t& budget) noexcept {
    for (; !ephemeral_keys_.empty() && budget != 0; --budget) {
        auto const owner_keys = ephemeral_keys_.begin();
        owner_keys->second.erase(owner_keys->second.begin());
        if (owner_keys->second.empty()) ephemeral_keys_.erase(owner_keys);
    }
    return ephemeral_keys_.empty() && index_.dismantle(budget) && records_.dismantle(budget);
}

PEERKIT_DECL result<void> replica::store_if_room(std::uint64_t hash, record const& after) {
    stored_record const* const before = records_.find(hash, after.key);
    // Making room may evict `before` if it is a tombstone, so do not count that as freed, and look it up again.
    std::size_t const freed = before != nullptr && !before->view().is_tombstone ? memory_cost(before->view()) : 0;
    std::size_t const growth = memory_cost(after) - std::min(freed, memory_cost(after));
    if (auto const room = owner_.make_room(growth, after.is_tombstone && freed != 0); !room) return room;
    stored_record const* const current = records_.find(hash, after.key);
    // If the old value has expired or been evicted meanwhile, its memory was counted twice.
    if (freed != 0 && (current == nullptr || current->view().is_tombstone)) return store_if_room(hash, after);
    store(hash, current, &after);
    return {};
}

PEERKIT_DECL void replica::store(std::uint64_t hash, stored_record const* before, record const* after) {
    record tombstone;
    if (after != nullptr && after->is_tombstone) {
        tombstone = *after;
        tombstone.deadline = owner_.tombstone_deadline();
        after = &tombstone;
    }
    stored_record::pointer copy = after != nullptr ? stored_record::copy_of(*after) : nullptr;
    if (!is_loading_) {
        index_.replace(before != nullptr && !before->view().is_tombstone ? before : nullptr,
                       after != nullptr && !after->is_tombstone ? copy.get() : nullptr);
    }
    // Keep the old record alive until the end, because `after` may point into it.
    stored_record::pointer const replaced = records_.replace(hash, before, std::move(copy));
    record const old = replaced ? replaced->view() : record{};
    if (replaced) untrack(hash, old);
    if (after != nullptr) track(hash, *after);
    if (!options_.is_whole_map && !(replaced && after != nullptr && old.writer == after->writer)) {
        if (after != nullptr) ++record_counts_[after->writer];
        if (replaced && --record_counts_[old.writer] == 0) record_counts_.erase(old.writer);
    }
    owner_.on_changed(*this, replaced ? &old : nullptr, after);
}

PEERKIT_DECL void replica::track(std::uint64_t hash, record const& version) {
    if (version.deadline != 0) (this->*queue_of(version)).insert({version.deadline, hash});
    if (version.is_ephemeral && !version.key.is_counter)
        ephemeral_keys_[owner_token_of(version)].emplace(version.key.text);
}

PEERKIT_DECL void replica::untrack(std::uint64_t hash, record const& version) {
    if (version.deadline != 0) (this->*queue_of(version)).erase({version.deadline, hash});
    if (!version.is_ephemeral || version.key.is_counter) return;
    std::set<std::string>& keys = ephemeral_keys_[owner_token_of(version)];
    keys.erase(std::string{version.key.text});
    if (keys.empty()) ephemeral_keys_.erase(owner_token_of(version));
}

PEERKIT_DECL record replica::record_at(deadline_queue const& queue, deadline_queue::entry entry) const {
    record found;
    // Several keys may share a hash.
    records_.for_each({entry.second, entry.second}, [&](std::uint64_t, record const& version) {
        found = version;
        return version.deadline != entry.first || &(this->*queue_of(version)) != &queue;
    });
    return found;
}

PEERKIT_DECL std::string_view replica::check_invariants() const {
    if (auto const broken = records_.check_invariants(); !broken.empty()) return broken;
    if (auto const broken = versions_.check_invariants(); !broken.empty()) return broken;
    if (versions_.entries().size() > options_.max_writers) return "a version vector exceeds its capacity";
    if (versions_.sequence_of(writer()) != last_sequence_)
        return "a version vector does not cover exactly its replica's own writes";
    for (auto const& [writer_id, range] : out_of_order_) {
        if (range.first <= versions_.sequence_of(writer_id) + 1)
            return "a version vector has not advanced past a filled gap";
    }
    return check_indexes();
}

PEERKIT_DECL std::string_view replica::check_indexes() const {
    std::uint64_t value_sum = 0;
    std::size_t deadline_count = 0, ephemeral_count = 0;
    bool const are_tracked = records_.for_each({}, [&](std::uint64_t hash, record const& version) {
        if (!version.is_tombstone) value_sum += version.id();
        if (version.is_tombstone || version.deadline != 0) {
            ++deadline_count;
            if (!(this->*queue_of(version)).contains({version.deadline, hash})) return false;
        }
        if (!version.is_ephemeral || version.key.is_counter) return true;
        ++ephemeral_count;
        auto const keys = ephemeral_keys_.find(owner_token_of(version));
        return keys != ephemeral_keys_.end() && keys->second.contains(std::string{version.key.text});
    });
    if (!are_tracked) return "a record is missing from the deadline queues or the ephemeral keys";
    if (deadline_count != expiry_deadlines_.size() + erasure_deadlines_.size() + value_deadlines_.size())
        return "a deadline has outlived its record";
    for (auto const& [token, keys] : ephemeral_keys_) ephemeral_count -= keys.size();
    if (ephemeral_count != 0) return "an ephemeral key has outlived its record";

    std::uint64_t indexed_sum = 0;
    std::optional<record_key> previous;
    bool is_sorted = true;
    index_.for_each({}, [&](record const& version) {
        is_sorted = !previous || *previous < version.key;
        previous = version.key;
        indexed_sum += version.id();
        return is_sorted;
    });
    if (!is_sorted) return "the key index is out of order";
    return indexed_sum == value_sum ? "" : "the key index and the hash trie hold different values";
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
