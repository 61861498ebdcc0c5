// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/maps/partition/placement.hpp.
#ifndef PEERKIT_DATA_MAPS_PARTITION_PLACEMENT_IPP
#define PEERKIT_DATA_MAPS_PARTITION_PLACEMENT_IPP

#include <peerkit/core/detail/byte_sink.hpp>
#include <peerkit/core/detail/word_hash.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/data/maps/partition/placement.hpp>

#include <algorithm>
#include <string>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

PEERKIT_DECL result<void> placement::check(partition_options const& options) {
    if (options.copies == 0 || options.copies > msg::placement_entry::max_replication_factor)
        return fail(data_error::bad_option, 0, "copies");
    if (options.confirmations == 0 || options.confirmations > options.copies)
        return fail(data_error::bad_option, 0, "confirmations");
    if (options.weight > msg::placement_entry::max_weight) return fail(data_error::bad_option, 0, "weight");
    if (options.zone.size() > limits::label_value) return fail(data_error::bad_option, 0, "zone");
    if (options.timeout <= duration::zero()) return fail(data_error::bad_option, 0, "timeout");
    if (options.wait_for_return < duration::zero()) return fail(data_error::bad_option, 0, "wait_for_return");
    return {};
}

PEERKIT_DECL bool placement::update() {
    storage_nodes_.clear();
    replication_factor_ = write_quorum_ = 1;
    fails_on_loss_ = has_standby_ = false;
    rendezvous live, live_or_awaited;
    // Each node has its own deadlines for awaited nodes, so these must not affect the view or the owners.
    bool has_awaited = false;
    for (auto const& [id, node] : roster_.holders()) {
        if (!node.is_expected || node.is_replaced || !roster_.is_awaited(node)) continue;
        live_or_awaited.add(id, node.entry.weight, node.entry.zone);
        has_awaited = true;
    }
    word_hash view{0};
    for (auto const& [id, participant] : group_.members()) {
        auto const entry = participant.is_alive() ? roster::entry_of(participant) : std::nullopt;
        if (!entry) continue;
        live_or_awaited.add(id, entry->weight, entry->zone);
        live.add(id, entry->weight, entry->zone);
        storage_nodes_.push_back({id, participant.token, entry->weight == 0});
        replication_factor_ = std::max(replication_factor_, entry->replication_factor);
        write_quorum_ = std::max(write_quorum_, entry->write_quorum);
        fails_on_loss_ = fails_on_loss_ || entry->fails_on_loss;
        has_standby_ = has_standby_ || entry->is_standby;
        // Hashing the token makes a restart change the view, even if nobody noticed that the node was down.
        byte_sink hash_input;
        hash_input.raw(id.bytes);
        hash_input.u64(participant.token);
        hash_input.raw(participant.parts.front());
        view.part(hash_input.bytes());
    }

    bool const view_changed = std::exchange(view_, view.value()) != view.value();
    for (std::size_t partition = 0; partition < partition_count; ++partition) {
        if (view_changed) {
            owners_[partition].clear();
            for (node_id const& id : owners_among(live, partition))
                owners_[partition].push_back({id, group_.find(id)->token});
        }
        is_fallback_[partition] = false;
        if (!has_awaited || !is_owner(partition)) continue;
        std::vector<node_id> const usual_owners = owners_among(live_or_awaited, partition);
        is_fallback_[partition] = std::ranges::find(usual_owners, group_.node().id()) == usual_owners.end();
    }
    primaries_ = storage_nodes_;
    std::erase_if(primaries_, [this](storage_node const& candidate) {
        return std::ranges::none_of(owners_,
                                    [&](auto const& nodes) { return !nodes.empty() && nodes.front() == candidate; });
    });
    return view_changed;
}

PEERKIT_DECL std::size_t placement::successors() const noexcept {
    return static_cast<std::size_t>(std::ranges::count_if(storage_nodes_, [this](storage_node const& node) {
        return !node.is_draining && node.id != group_.node().id();
    }));
}

PEERKIT_DECL std::optional<std::size_t> placement::rank(std::size_t partition, node_id const& id) const noexcept {
    std::vector<storage_node> const& nodes = owners_[partition];
    auto const found = std::ranges::find(nodes, id, &storage_node::id);
    if (found == nodes.end()) return std::nullopt;
    return static_cast<std::size_t>(found - nodes.begin());
}

PEERKIT_DECL std::string_view placement::check_invariants() const {
    if (write_quorum_ > replication_factor_) return "the write quorum exceeds the replication factor";
    for (storage_node const& live : storage_nodes_) {
        auto const known = roster_.holders().find(live.id);
        if (live.id != group_.node().id() && (known == roster_.holders().end() || known->second.absent_since != never))
            return "a live storage node is not present on the roster";
    }
    for (std::size_t partition = 0; partition < partition_count; ++partition) {
        std::vector<storage_node> const& nodes = owners_[partition];
        if (nodes.size() != owners_.front().size() || nodes.size() > replication_factor_)
            return "a partition has the wrong number of owners";
        if (!nodes.empty() &&
            std::ranges::find(primaries_, nodes.front().token, &storage_node::token) == primaries_.end())
            return "a partition's primary is missing from the list of primaries";
        if (is_fallback_[partition] && !is_owner(partition))
            return "this node is a fallback for a partition that it does not own";
    }
    return {};
}

PEERKIT_DECL std::vector<node_id> placement::owners_among(rendezvous const& candidates, std::size_t partition) const {
    return candidates.of(std::to_string(partition), replication_factor_);
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
