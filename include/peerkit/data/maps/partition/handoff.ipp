// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/maps/partition/handoff.hpp.
#ifndef PEERKIT_DATA_MAPS_PARTITION_HANDOFF_IPP
#define PEERKIT_DATA_MAPS_PARTITION_HANDOFF_IPP

#include <peerkit/data/maps/partition/handoff.hpp>

#include <algorithm>
#include <iterator>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

PEERKIT_DECL void handoff::restart(bool may_be_stale) {
    ++round_;
    syncs_.clear();
    prioritised_.clear();
    pipelines_.clear();
    needs_sync_.clear();
    incomplete_ = 0;
    is_confirming_loss_ = false;
    bool owns_any = false;
    for (std::size_t i = 0; i < partition_count; ++i) {
        // A partition that keeps its owners stays available while the others move.
        bool const stays_complete =
            !may_be_stale && partitions_[i].is_complete && partitions_[i].owners == placement_.owners(i);
        bool const accepts_loss = partitions_[i].accepts_loss && placement_.is_owner(i);
        partitions_[i] = {placement_.owners(i), placement_.is_owner(i), stays_complete, stays_complete, accepts_loss};
        owns_any = owns_any || partitions_[i].is_owned;
        if (partitions_[i].is_owned && !stays_complete) ++incomplete_;
        // An empty replica has nothing to hand off but its evidence.
        if (replica const* const local = store_.find(i); local != nullptr && local->fingerprint() == 0)
            store_.release(i);
    }
    undecided_ = incomplete_;
    surveys_.restart(owns_any);
    judge_partitions();
    group_.node().wake_at(group_.node().now());
}

PEERKIT_DECL result<void> handoff::check_listable(std::uint64_t view) const noexcept {
    if (round_ == 0 || view != placement_.view()) return fail(data_error::owners_changing);
    for (std::size_t i = 0; incomplete_ != 0 && i < partition_count; ++i) {
        if (!is_complete(i) && placement_.is_primary(i))
            return fail(is_unavailable(i) ? data_error::unavailable : data_error::owners_changing);
    }
    return {};
}

PEERKIT_DECL void handoff::prioritise(std::size_t partition) {
    bool const can_start = needs_sync_.contains(partition) && !syncs_.contains(partition) &&
                           group_.node().now() >= partitions_[partition].retry_at;
    if (!can_start || prioritised_.size() == max_prioritised_syncs) return;
    prioritised_.insert(partition);
    start_sync(partition, choose_source(partition));
}

PEERKIT_DECL bool handoff::involves_file(std::size_t partition) const {
    return completeness_.of(partition) == evidence::stored ||
           std::ranges::any_of(partitions_[partition].differing,
                               [](auto const& source) { return source.second.basis == evidence::stored; });
}

PEERKIT_DECL void handoff::accept_loss() {
    for (partition_state& state : partitions_) state.accepts_loss = state.is_owned && !state.is_available;
    group_.node().wake_at(group_.node().now());
}

PEERKIT_DECL msg::node_report handoff::report() const {
    msg::node_report own = completeness_.report();
    own.is_receiving = !knows_sources() || incomplete_ != undecided_ || is_confirming_loss_;
    own.has_unavailable = knows_sources() && undecided_ != 0;
    return own;
}

PEERKIT_DECL void handoff::on_tick() {
    judge_partitions();
    start_syncs();
    surveys_.on_tick(/*needs_news=*/undecided_ != 0, /*is_syncing=*/!syncs_.empty());
}

PEERKIT_DECL std::string_view handoff::check_invariants() const {
    if (prioritised_.size() > std::min(syncs_.size(), max_prioritised_syncs))
        return "too many partitions are syncing ahead of their turn";
    for (auto const& [partition, sync] : syncs_) {
        if (store_.find(partition) == nullptr) return "a replica was released during its sync";
    }
    std::size_t incomplete = 0, undecided = 0;
    for (std::size_t i = 0; i < partition_count; ++i) {
        if (std::string_view const violation = check_partition(i); !violation.empty()) return violation;
        if (partitions_[i].is_owned && !partitions_[i].is_complete) ++incomplete;
        if (partitions_[i].is_owned && !partitions_[i].is_available) ++undecided;
    }
    if (incomplete != incomplete_ || undecided != undecided_) return "the count of incomplete partitions is wrong";
    return {};
}

PEERKIT_DECL std::string_view handoff::check_partition(std::size_t partition) const {
    partition_state const& state = partitions_[partition];
    if (state.owners != placement_.owners(partition)) return "the owners changed without a new handoff round";
    if (state.differing.empty() == needs_sync_.contains(partition))
        return "the sync queue disagrees with the differing fingerprints";
    if ((completeness_.of(partition) != evidence::none) != store_.is_marked_complete(partition))
        return "a replica's evidence differs from its stored mark";
    if (!placement_.is_owner(partition)) {
        if (state.is_complete || !state.differing.empty()) return "a non-owner serves or syncs a partition";
        return {};
    }
    if (state.is_complete != (state.is_available && state.sources.empty()))
        return "a partition is not complete exactly when it is available and has merged all its sources";
    if (state.is_complete && completeness_.of(partition) == evidence::none)
        return "a partition is complete without evidence";
    for (node_id const& source : state.sources) {
        if (!state.differing.contains(source)) return "a partition waits for a source that it will never sync from";
    }
    return {};
}

PEERKIT_DECL void handoff::on_survey(node_id const& from, msg::survey_response const& response, bool is_first) {
    completeness_.on_shared();
    if (response.report.has_history) completeness_.on_peer_history();
    for (auto const& [partition, fingerprint, basis] : response.replicas) {
        partition_state& state = partitions_[partition];
        if (!state.is_owned) continue;
        // A peer's first response covers its writes from earlier views, and better evidence is only as good as the
        // records that come with it. Any other difference needs just background repair.
        bool const is_source = is_first || (!state.is_available && basis > state.best_offer);
        state.best_offer = std::max(state.best_offer, basis);
        replica const* const local = store_.find(partition);
        bool const is_identical = fingerprint == (local != nullptr ? local->fingerprint() : 0);
        // A sync is one-way, so the fingerprints can still differ after it.
        auto const merged = state.merged.find(from);
        if (fingerprint == 0 || is_identical || (merged != state.merged.end() && merged->second == fingerprint)) {
            on_merged(partition, from, {fingerprint, basis});
            continue;
        }
        state.differing[from] = {fingerprint, basis};
        if (is_source && !state.is_complete) state.sources.insert(from);
        needs_sync_.insert(partition);
        if (!pipelines_.contains(from)) pipelines_[from] = anti_entropy_client::make_pipeline(group_.node());
    }
    judge_partitions();
}

PEERKIT_DECL void handoff::on_merged(std::size_t partition, node_id const& from, offer const& replica_held) {
    partition_state& state = partitions_[partition];
    completeness_.inherit(partition, replica_held.basis);
    state.merged[from] = replica_held.fingerprint;
    // The peer's evidence may have improved during the sync, which then has to run again.
    auto const latest = state.differing.find(from);
    if (latest != state.differing.end() && latest->second.basis > replica_held.basis) return;
    state.differing.erase(from);
    if (state.differing.empty()) needs_sync_.erase(partition);
    state.sources.erase(from);
    complete_if_merged(partition);
    // Another owner keeps its replica, so it needs no acknowledgement.
    if (!placement_.rank(partition, from)) surveys_.acknowledge(from, {partition, replica_held.fingerprint});
}

PEERKIT_DECL void handoff::judge_partitions() {
    if (undecided_ == 0 || !knows_sources()) return;
    using enum completeness::verdict;
    msg::node_report const view = view_report();
    std::vector<std::size_t> lost_here;
    for (std::size_t i = 0; i < partition_count; ++i) {
        if (!is_unavailable(i)) continue;
        auto const verdict = completeness_.judge(std::max(completeness_.of(i), partitions_[i].best_offer), view);
        if (verdict == new_map && !is_creation_blocked_) {
            completeness_.on_created();
            return judge_partitions();
        }
        if (verdict == available) make_available(i);
        // Only the primary declares a loss, so that it is counted once. The backups then sync from it.
        bool const may_lose = !placement_.fails_on_loss() || partitions_[i].accepts_loss;
        if (verdict == lost && placement_.is_primary(i) && may_lose) lost_here.push_back(i);
    }
    if (lost_here.empty()) {
        is_confirming_loss_ = false;
        return;
    }
    if (!confirms_loss()) return;
    lost_ += lost_here.size();
    for (std::size_t const partition : lost_here) make_available(partition);
}

PEERKIT_DECL bool handoff::confirms_loss() {
    // The responses are not a snapshot: a peer may have created the map after it answered, and passed on its history.
    if (!std::exchange(is_confirming_loss_, true)) surveys_.refresh();
    is_confirming_loss_ = !surveys_.is_fresh();
    return !is_confirming_loss_;
}

PEERKIT_DECL void handoff::make_available(std::size_t partition) {
    partitions_[partition].is_available = true;
    partitions_[partition].accepts_loss = false;
    --undecided_;
    complete_if_merged(partition);
}

PEERKIT_DECL void handoff::complete_if_merged(std::size_t partition) {
    partition_state& state = partitions_[partition];
    if (state.is_complete || !state.is_available || !state.sources.empty()) return;
    state.is_complete = true;
    --incomplete_;
    completeness_.on_complete(partition);
}

PEERKIT_DECL bool handoff::defers_sync(std::size_t partition) const {
    // While a cluster starts one node at a time, moving its data to whoever is up would only have to be undone.
    if (!partitions_[partition].is_available) return true;
    // The transfer is wasted if the failed owner returns, but a primary needs the data to serve calls, and a draining
    // node cannot wait.
    return placement_.is_fallback(partition) && !placement_.is_primary(partition) &&
           std::ranges::none_of(partitions_[partition].sources,
                                [this](node_id const& source) { return surveys_.is_draining(source); });
}

PEERKIT_DECL void handoff::start_syncs() {
    if (needs_sync_.empty()) return pipelines_.clear();
    auto const has_room = [this](auto const& source) { return pipelines_.at(source.first)->has_room(); };
    if (std::ranges::none_of(pipelines_, has_room)) return;
    time_point const now = group_.node().now();
    for (std::size_t const partition : needs_sync_) {
        partition_state const& state = partitions_[partition];
        if (std::ranges::none_of(state.differing, has_room) || syncs_.contains(partition) || defers_sync(partition))
            continue;
        if (now < state.retry_at) {
            group_.node().wake_at(state.retry_at);
        } else if (node_id const peer = choose_source(partition); pipelines_.at(peer)->has_room()) {
            start_sync(partition, peer);
            if (std::ranges::none_of(pipelines_, has_room)) return;
        }
    }
}

PEERKIT_DECL node_id handoff::choose_source(std::size_t partition) const {
    auto const& differing = partitions_[partition].differing;
    return std::next(differing.begin(), static_cast<std::ptrdiff_t>(group_.node().random() % differing.size()))->first;
}

PEERKIT_DECL void handoff::start_sync(std::size_t partition, node_id const& peer) {
    auto on_done = [this, partition, peer,
                    replica_held = partitions_[partition].differing.at(peer)](result<void> outcome) {
        time_point const now = group_.node().now();
        syncs_.erase(partition);
        prioritised_.erase(partition);
        group_.node().wake_at(now);
        if (outcome) return on_merged(partition, peer, replica_held);
        partitions_[partition].retry_at = now + anti_entropy_client::backoff_after(outcome.error());
    };
    auto const sync =
        std::make_shared<anti_entropy_client>(group_, store_, partition, peer, pipelines_.at(peer), std::move(on_done));
    sync->is_local_from_file = completeness_.of(partition) == evidence::stored;
    sync->is_peer_from_file = partitions_[partition].differing.at(peer).basis == evidence::stored;
    syncs_.emplace(partition, sync);
    sync->begin();
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
