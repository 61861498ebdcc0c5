// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/maps/partition/completeness.hpp.
#ifndef PEERKIT_DATA_MAPS_PARTITION_COMPLETENESS_IPP
#define PEERKIT_DATA_MAPS_PARTITION_COMPLETENESS_IPP

#include <peerkit/data/maps/partition/completeness.hpp>

#include <algorithm>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

PEERKIT_DECL void completeness::load() {
    has_history_ = roster_.is_damaged() || roster_.was_shared();
    for (std::size_t i = 0; i < partition_count; ++i) {
        if (store_.is_marked_complete(i)) inherit(i, evidence::stored);
    }
}

PEERKIT_DECL void completeness::inherit(std::size_t partition, evidence basis) {
    if (basis <= of(partition)) return;
    replicas_[partition].basis = basis;
    store_.mark_complete(partition, true);
    has_history_ = true;
}

PEERKIT_DECL void completeness::on_complete(std::size_t partition) {
    inherit(partition, evidence::current);
    replicas_[partition].receives_writes = true;
}

PEERKIT_DECL void completeness::on_released(std::size_t partition) {
    replicas_[partition] = {};
    store_.mark_complete(partition, false);
}

PEERKIT_DECL void completeness::on_created() {
    // Vouch for every partition: a peer that sees this node's history can no longer conclude that the map is new.
    for (std::size_t i = 0; i < partition_count; ++i) inherit(i, evidence::current);
    is_unshared_ = placement_.storage_nodes().size() == 1;
}

PEERKIT_DECL bool completeness::compare_histories() {
    std::uint64_t const rival = rival_history();
    if (rival == 0) return false;
    for (std::size_t i = 0; i < partition_count; ++i) {
        if (is_unshared_)
            on_released(i);
        else
            replicas_[i] = {std::min(of(i), evidence::behind)};
    }
    is_unshared_ = is_established_ = false;
    if (roster_.history() == 0) roster_.set_history(rival);
    return true;
}

PEERKIT_DECL void completeness::unite_histories() {
    std::uint64_t const rival = rival_history();
    // Nodes that create a map together have the same view, and so choose the same id.
    if (roster_.history() == 0 && has_history_) roster_.set_history(placement_.view() | 1U);
    if (rival != 0 && rival < roster_.history()) roster_.set_history(rival);
    is_unshared_ = false;
}

PEERKIT_DECL std::uint64_t completeness::rival_history() const noexcept {
    std::uint64_t lowest = 0;
    for (auto const& [id, peer] : roster_.holders()) {
        std::uint64_t const history = peer.absent_since == never ? peer.entry.history.value_or(0) : 0;
        if (history != 0 && history != roster_.history() && (lowest == 0 || history < lowest)) lowest = history;
    }
    return lowest;
}

PEERKIT_DECL bool completeness::has_majority(std::size_t absent) const noexcept {
    std::size_t const nodes = roster_.holders().size() + 1;
    return roster_.was_shared() && !roster_.is_guessed() && nodes <= placement_.replication_factor() &&
           2 * absent < nodes;
}

PEERKIT_DECL void completeness::on_view_changed(bool has_lost_node) {
    for (std::size_t i = 0; i < partition_count; ++i) {
        replica_state& local = replicas_[i];
        if (has_lost_node && !local.receives_writes) local.basis = std::min(local.basis, evidence::behind);
        local.receives_writes = local.receives_writes && placement_.is_owner(i);
    }
}

PEERKIT_DECL void completeness::on_refuted() {
    for (replica_state& local : replicas_) local = {std::min(local.basis, evidence::behind)};
    rejoining_until_ = group_.node().now() + rejoin_time;
}

PEERKIT_DECL msg::node_report completeness::report() const {
    std::size_t absent = roster_.absent_count();
    bool is_waiting = roster_.is_waiting();
    if (group_.node().now() < rejoining_until_) {
        // While it was cut off, this node may have given up on peers that never failed.
        auto const unseen = static_cast<std::size_t>(
            std::ranges::count_if(group_.members(), [](auto const& member) { return !member.second.is_alive(); }));
        absent = std::max(absent, unseen);
        is_waiting = is_waiting || unseen != 0;
    }
    return {.has_history = has_history_,
            .is_waiting = is_waiting,
            .is_established = is_established_ || has_majority(absent),
            .absent = static_cast<std::uint8_t>(std::min(absent, msg::placement_entry::max_replication_factor))};
}

PEERKIT_DECL completeness::verdict completeness::judge(evidence best, msg::node_report const& view) const noexcept {
    bool const lacks_quorum = view.absent >= placement_.write_quorum();
    // If every node has restarted, even one absent node matters: it may have continued with others that none has met.
    bool const can_catch_up = best == evidence::behind || (best == evidence::stored && view.is_established);
    if (best == evidence::current || (can_catch_up && !lacks_quorum)) return verdict::available;
    if (view.is_waiting) return verdict::unavailable;
    // An absent node may have created the map before any of those in the view could ask it.
    if (!view.has_history) return view.absent == 0 ? verdict::new_map : verdict::lost;
    return best == evidence::none || lacks_quorum ? verdict::lost : verdict::available;
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
