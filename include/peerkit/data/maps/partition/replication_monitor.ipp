// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/maps/partition/replication_monitor.hpp.
#ifndef PEERKIT_DATA_MAPS_PARTITION_REPLICATION_MONITOR_IPP
#define PEERKIT_DATA_MAPS_PARTITION_REPLICATION_MONITOR_IPP

#include <peerkit/data/maps/partition/replication_monitor.hpp>

#include <algorithm>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

PEERKIT_DECL replication_status replication_monitor::status() const {
    replication_status now{.replicas = placement_.owner_count(),
                           .successors = placement_.successors(),
                           .incoming = handoff_.incoming(),
                           .lost = handoff_.lost(),
                           .absent = roster_.absent()};
    for (std::size_t i = 0; now.incoming != 0 && i < partition_count; ++i) {
        if (handoff_.is_unavailable(i) && placement_.is_primary(i)) ++now.unavailable;
        if (placement_.is_fallback(i) && !handoff_.is_complete(i)) ++now.under_replicated;
    }
    if (handoff_.round() != 0 && !placement_.has_enough_nodes()) now.under_replicated = partition_count;
    msg::node_report const view = handoff_.view_report();
    now.is_synced = !view.is_receiving && !view.has_unavailable && placement_.has_enough_nodes();
    return now;
}

PEERKIT_DECL std::vector<node::trouble> replication_monitor::problems() const {
    std::vector<node::trouble> all = common_.current();
    std::string const map = common_.subject();
    replication_status const now = status();
    if (!is_ready_) {
        std::string_view const reason =
            obstacle().empty() ? " is still rebalancing after this node joined" : obstacle();
        all.push_back({.why = data_error::not_ready,
                       .text = map + (handoff_.round() != 0 ? std::string{reason} : map_problems::waiting_for_peers()),
                       .lasting = true});
    }
    if (now.unavailable != 0 && !handoff_.is_creation_blocked()) {
        all.push_back({{data_error::unavailable, now.unavailable},
                       map + " has " + std::to_string(now.unavailable) + " unavailable partitions on this node; " +
                           (now.absent.empty() ? "start the nodes that had them" : "start " + names_of(now.absent)) +
                           ", or accept the loss; see upgrade step \"Lost partitions\""});
    }
    if (recently_lost() != 0) all.push_back(loss(recently_lost()));
    if (handoff_.round() != 0 && placement_.owner_count() < placement_.write_quorum()) {
        all.push_back({{data_error::too_few_owners, placement_.owner_count()},
                       map + " has too few nodes for its write quorum: it needs " +
                           std::to_string(placement_.write_quorum()) + " and has " +
                           std::to_string(placement_.owner_count()) + "; start more nodes"});
    } else if (now.under_replicated != 0) {
        all.push_back({{data_error::under_replicated, now.under_replicated},
                       map + " has " + std::to_string(now.under_replicated) +
                           " partitions on this node with fewer than " +
                           std::to_string(placement_.replication_factor()) + " replicas; " +
                           (now.absent.empty() ? "start more nodes" : "start or forget " + names_of(now.absent))});
    }
    add_option_mismatch(all);
    return all;
}

PEERKIT_DECL void replication_monitor::on_tick() {
    time_point const now = group_.node().now();
    is_ready_ = is_ready_ || (!handoff_.view_report().is_receiving && obstacle().empty());
    if (std::uint64_t const lost = handoff_.lost() - std::exchange(logged_lost_, handoff_.lost()); lost != 0) {
        if (!is_loss_expected_) record_loss(lost);
        node::trouble problem = loss(lost);
        group_.node().notify(problem.why, std::move(problem.text));
    }
    if (recently_lost() != 0 && (now >= loss_expires_at_ || is_loss_undone())) roster_.set_loss({});
    is_loss_expected_ = is_loss_expected_ && handoff_.report().has_unavailable;
}

PEERKIT_DECL void replication_monitor::resume_loss_report(bool has_data) {
    roster::recent_loss loss = roster_.loss();
    for (auto const& [id, peer] : roster_.holders()) {
        if (!has_data && peer.absent_since == never && peer.entry.lost_until > loss.until)
            loss = {peer.entry.lost_partitions, peer.entry.lost_until};
    }
    // The deadline may come from a clock that runs ahead.
    std::uint64_t const clock = group_.node().wall_clock();
    std::uint64_t const left = std::min(loss.until - std::min(loss.until, clock), to_microseconds(loss_report_time));
    loss.until = clock + left;
    loss_expires_at_ = group_.node().now() + std::chrono::microseconds{left};
    roster_.set_loss(left != 0 ? std::move(loss) : roster::recent_loss{});
}

PEERKIT_DECL void replication_monitor::record_loss(std::uint64_t partitions) {
    roster::recent_loss loss = roster_.loss();
    std::vector<node_id> const absent = roster_.absent();
    if (absent.size() < placement_.write_quorum() || (loss.partitions != 0 && loss.holders.empty())) {
        loss.holders.clear();
    } else {
        for (node_id const& id : absent) loss.holders.push_back(roster_.holders().at(id).data_id());
    }
    loss.partitions += partitions;
    loss.until = group_.node().wall_clock() + to_microseconds(loss_report_time);
    loss_expires_at_ = group_.node().now() + loss_report_time;
    roster_.set_loss(std::move(loss));
}

PEERKIT_DECL bool replication_monitor::is_loss_undone() const {
    auto const is_back = [this](std::uint64_t data_id) {
        return std::ranges::any_of(roster_.holders(), [&](auto const& peer) {
            return peer.second.absent_since == never && peer.second.data_id() == data_id;
        });
    };
    return !roster_.loss().holders.empty() && std::ranges::all_of(roster_.loss().holders, is_back);
}

PEERKIT_DECL std::string_view replication_monitor::obstacle() const {
    bool const has_unavailable = handoff_.report().has_unavailable;
    if (handoff_.is_creation_blocked() && (has_unavailable || placement_.owner_count() == 0))
        return " is not created while other members have the other kind";
    if (roster_.is_damaged() && has_unavailable)
        return " has a damaged file on this node; start another replica, or accept the loss; "
               "see upgrade step \"Map files\"";
    return {};
}

PEERKIT_DECL node::trouble replication_monitor::loss(std::uint64_t partitions) const {
    return {{data_error::partitions_lost, partitions},
            common_.subject() + " has lost the replicas of " + std::to_string(partitions) +
                " partitions on this node and continues without them; their keys come back if a replica returns"};
}

PEERKIT_DECL std::string replication_monitor::names_of(std::vector<node_id> const& nodes) const {
    std::string text = nodes.size() == 1 ? "node" : "nodes";
    for (node_id const& id : nodes)
        text.append(id == nodes.front() ? " " : ", ").append(group_.node().display_name(id));
    return text;
}

PEERKIT_DECL void replication_monitor::add_option_mismatch(std::vector<node::trouble>& problems) const {
    auto const own = roster::entry_of(*group_.find(group_.node().id()));
    if (!own) return;
    auto const describe = [](msg::placement_entry const& entry) {
        return std::to_string(entry.replication_factor) + " copies with a write quorum of " +
               std::to_string(entry.write_quorum) + (entry.fails_on_loss ? ", failing on loss" : "");
    };
    auto const other = std::ranges::find_if(roster_.holders(), [&](auto const& known) {
        msg::placement_entry const& entry = known.second.entry;
        return known.second.absent_since == never &&
               (entry.replication_factor != own->replication_factor || entry.write_quorum != own->write_quorum ||
                entry.fails_on_loss != own->fails_on_loss);
    });
    if (other == roster_.holders().end()) return;
    problems.push_back({data_error::options_differ,
                        common_.subject() + " has " + describe(*own) + " here, but " + describe(other->second.entry) +
                            " on " + names_of({other->first}) + "; the stricter options apply until they match"});
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
