// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/maps/partition/handoff_source.hpp.
#ifndef PEERKIT_DATA_MAPS_PARTITION_HANDOFF_SOURCE_IPP
#define PEERKIT_DATA_MAPS_PARTITION_HANDOFF_SOURCE_IPP

#include <peerkit/core/detail/word_hash.hpp>
#include <peerkit/data/maps/partition/handoff_source.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

PEERKIT_DECL std::size_t handoff_source::outgoing() const noexcept {
    std::size_t count = 0;
    for (std::size_t i = 0; i < partition_count; ++i) {
        if (!holds(i) || placement_.is_owner(i)) continue;
        auto const acked = acked_by_.find(i);
        if (acked == acked_by_.end() || acked->second.size() < placement_.owner_count()) ++count;
    }
    return count;
}

PEERKIT_DECL std::size_t handoff_source::sole_copies() const noexcept {
    std::size_t count = 0;
    for (std::size_t i = 0; i < partition_count; ++i) {
        replica const* const local = store_.find(i);
        bool const has_records = local != nullptr && local->records().summary().count != 0;
        auto const shared = shared_.find(i);
        bool const is_shared = shared != shared_.end() && shared->second == fingerprint(i);
        if (has_records && !placement_.is_owner(i) && !is_shared) ++count;
    }
    return count;
}

PEERKIT_DECL void handoff_source::handle(group::request const& request, msg::survey_request const& message) {
    if (!accept(request, message.view)) return;
    msg::survey_response response = list_for(request.from);
    // Acknowledgements only shorten the list, which is no news to their sender.
    bool const is_known = response.digest == message.known_digest;
    for (auto const& ack : message.merged) on_ack(request.from, ack.partition, ack.fingerprint);
    if (!message.merged.empty()) response = list_for(request.from);
    if (is_known) response.replicas.clear();
    group_.respond(request.id, response);
}

PEERKIT_DECL std::string_view handoff_source::check_invariants() const {
    for (auto const& [partition, owners] : acked_by_) {
        if (placement_.is_owner(partition)) return "an owner is handing off its own partition";
        if (!holds(partition)) return "a released replica is still being handed off";
    }
    return {};
}

PEERKIT_DECL bool handoff_source::accept(group::request const& request, std::uint64_t view) {
    // The sender may take over this node's data, so a restart must find it on the stored roster.
    if (handoff_.round() == 0 || view != placement_.view() || !roster_.is_stored()) {
        group_.reject(request.id, data_error::owners_changing);
        return false;
    }
    completeness_.on_shared();
    return true;
}

PEERKIT_DECL msg::survey_response handoff_source::list_for(node_id const& owner) const {
    msg::survey_response response{group_.node().wall_clock(), handoff_.report(), 1};
    for (std::size_t i = 0; i < partition_count; ++i) {
        if (!holds(i) || !placement_.rank(i, owner)) continue;
        if (auto const acked = acked_by_.find(i); acked != acked_by_.end() && acked->second.contains(owner)) continue;
        auto const& summary = response.replicas.emplace_back(
            msg::survey_response::replica_summary{i, fingerprint(i), completeness_.of(i)});
        std::uint64_t const label = i << 8U | static_cast<std::size_t>(summary.basis);
        response.digest = word_hash::mixed(word_hash::mixed(response.digest + label) + summary.fingerprint) | 1U;
    }
    return response;
}

PEERKIT_DECL void handoff_source::on_ack(node_id const& from, std::size_t partition, std::uint64_t merged) {
    // If the replica has changed since it was listed, the owner may not have all of it.
    if (!holds(partition) || fingerprint(partition) != merged) return;
    if (placement_.is_owner(partition) || !placement_.rank(partition, from)) return;
    std::set<node_id>& owners = acked_by_[partition];
    if (owners.insert(from).second) ++acks_;
    shared_[partition] = merged;
    if (owners.size() < placement_.replication_factor() || keeps_replicas_) return;
    acked_by_.erase(partition);
    shared_.erase(partition);
    completeness_.on_released(partition); // first, so that no crash leaves the mark without the records
    store_.release(partition);
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
