// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/maps/replica/repair_schedule.hpp.
#ifndef PEERKIT_DATA_MAPS_REPLICA_REPAIR_SCHEDULE_IPP
#define PEERKIT_DATA_MAPS_REPLICA_REPAIR_SCHEDULE_IPP

#include <peerkit/data/maps/replica/repair_schedule.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

PEERKIT_DECL void repair_schedule::load() {
    using enum msg::lineage;
    if (store_.was_damaged() || byte_reader{store_.roster()}.u8() == static_cast<std::uint8_t>(damaged))
        set_lineage(damaged);
    else
        set_lineage(store_.had_file() && store_.roster().empty() ? whole : blank);
    if (lineage_ == blank) group_.set_lone_start(group::lone_start::without_seeds);
}

PEERKIT_DECL void repair_schedule::set_lineage(msg::lineage origin) {
    lineage_ = origin;
    std::array const mark{static_cast<std::byte>(origin)};
    store_.set_roster(origin == msg::lineage::whole ? byte_view{} : mark);
}

PEERKIT_DECL result<void> repair_schedule::accept_loss() {
    if (is_ready_) return {};
    if (obstacle_ == obstacle::none) return fail(data_error::not_ready);
    if (obstacle_ == obstacle::other_kind) return fail(data_error::options_differ);
    set_lineage(msg::lineage::whole);
    update_readiness();
    group_.node().wake_at(group_.node().now());
    return {};
}

PEERKIT_DECL void repair_schedule::request_sync(node_id const& peer) {
    group::participant const* const participant = group_.find(peer);
    if (participant == nullptr || !participant->is_alive() || std::ranges::find(queue_, peer) != queue_.end()) return;
    queue_.push_back(peer);
    group_.node().wake_at(not_before_);
}

PEERKIT_DECL void repair_schedule::restart() {
    active_.reset();
    has_synced_with_all_ = false;
    synced_peers_.clear();
    successors_.restart();
    for (node_id const& peer : live_peers()) on_member_changed(peer);
}

PEERKIT_DECL void repair_schedule::on_member_changed(node_id const& member) {
    // The peer may have failed or reopened the map, so do not wait for the requests to time out.
    if (active_ && member == peer_) active_.reset();
    successors_.on_member_changed(member);
    group::participant const* const participant = group_.find(member);
    if (participant == nullptr) synced_peers_.erase(member);
    if (participant != nullptr && participant->is_alive())
        unmerged_peers_.insert(member);
    else
        unmerged_peers_.erase(member);
    request_sync(member);
    group_.node().wake_at(not_before_);
}

PEERKIT_DECL void repair_schedule::on_tick() {
    time_point const now = group_.node().now();
    if (active_) return;
    if (now < not_before_) return group_.node().wake_at(not_before_);
    bool const is_catching_up = !is_ready_ && obstacle_ == obstacle::none;
    if (queue_.empty() && !is_catching_up && now < next_periodic_) return group_.node().wake_at(next_periodic_);

    std::vector<node_id> peers = live_peers();
    std::erase_if(queue_, [&](node_id const& id) { return !std::ranges::binary_search(peers, id); });
    update_readiness();
    auto const is_synced = [&](node_id const& id) { return synced_peers_.contains(id); };
    // If the remaining peers are unreachable, one of the others may have become ready in the meantime.
    if (!is_ready_ && obstacle_ == obstacle::none && !std::exchange(has_failed_, false))
        std::erase_if(peers, is_synced);
    if (queue_.empty() && !peers.empty())
        queue_.push_back(peers[static_cast<std::size_t>(group_.node().random() % peers.size())]);
    next_periodic_ = now + interval(sync_interval);
    if (queue_.empty()) return group_.node().wake_at(next_periodic_);

    peer_ = queue_.front();
    queue_.pop_front();
    active_ = std::make_shared<anti_entropy_client>(group_, store_, 0, peer_,
                                                    anti_entropy_client::make_pipeline(group_.node()),
                                                    [this](result<void> outcome) { on_finished(outcome); });
    active_->on_ephemeral_dropped = on_ephemeral_dropped;
    active_->on_peer_known = [this] {
        if (auto const doubtful = successors_.on_peer_known(peer_, *active_)) request_sync(*doubtful);
    };
    active_->begin();
}

PEERKIT_DECL std::vector<node_id> repair_schedule::live_peers() const {
    std::vector<node_id> peers;
    for (auto const& [peer, participant] : group_.members()) {
        if (participant.is_alive() && peer != group_.node().id()) peers.push_back(peer);
    }
    return peers;
}

PEERKIT_DECL void repair_schedule::update_readiness() {
    if (has_synced_with_all_ || !(is_ready_ || group_.is_settled())) return;
    bool lacks_live = false, lacks_any = false;
    for (auto const& [id, participant] : group_.members()) {
        if (id == group_.node().id() || synced_peers_.contains(id)) continue;
        lacks_any = true;
        lacks_live = lacks_live || participant.may_be_alive();
    }
    // When all replicas start together, none is ready. Visiting each peer once breaks the deadlock.
    obstacle_ = is_ready_ || lacks_live ? obstacle::none : find_obstacle(lacks_any);
    is_ready_ = is_ready_ || (!lacks_live && obstacle_ == obstacle::none);
    if (!is_ready_) return;
    set_lineage(msg::lineage::whole);
    has_synced_with_all_ = !lacks_any;
    if (has_synced_with_all_) synced_peers_.clear();
}

PEERKIT_DECL repair_schedule::obstacle repair_schedule::find_obstacle(bool has_absent_peers) const {
    if (!has_met_whole_peer_ && problems_.has_other_kind()) return obstacle::other_kind;
    if (store_.evicts_values() || lineage_ == msg::lineage::whole) return obstacle::none;
    if (lineage_ == msg::lineage::damaged) return obstacle::damage;
    return has_absent_peers ? obstacle::absent_peers : obstacle::none;
}

PEERKIT_DECL void repair_schedule::find_successor() {
    successors_.require_everything(is_draining_);
    if (successors_.has_successor()) return;
    active_.reset(); // it has already seen its peer's version vector
    search_began_ = not_before_ = next_periodic_ = group_.node().now();
    group_.node().wake_at(not_before_);
}

PEERKIT_DECL duration repair_schedule::interval(duration usual) const {
    if (!successors_.is_required()) return usual;
    duration const backoff = std::max<duration>(group_.node().now() - search_began_, std::chrono::milliseconds{10});
    return std::min(backoff, usual);
}

PEERKIT_DECL void repair_schedule::on_finished(result<void> const& outcome) {
    auto const finished = std::exchange(active_, nullptr);
    bool const is_full =
        !outcome && (outcome.error() == data_error::map_full || outcome.error() == data_error::disk_behind);
    if (outcome) {
        unmerged_ = {};
        is_ready_ = is_ready_ || finished->is_peer_ready();
        has_met_whole_peer_ = has_met_whole_peer_ || finished->peer_lineage() == msg::lineage::whole;
        set_lineage(std::max(lineage_, finished->peer_lineage()));
        if (!has_synced_with_all_) synced_peers_.insert(peer_);
        update_readiness();
        unmerged_peers_.erase(peer_);
    }
    has_failed_ = !outcome;
    if (is_full) unmerged_ = finished->peer_versions();
    not_before_ = group_.node().now();
    if (!outcome) not_before_ += interval(anti_entropy_client::backoff_after(outcome.error()));
    group_.node().wake_at(not_before_);
    on_synced(outcome.has_value());
}

PEERKIT_DECL std::string_view repair_schedule::check_invariants() const {
    if (std::set<node_id>{queue_.begin(), queue_.end()}.size() != queue_.size())
        return "a peer is queued twice for anti-entropy";
    if (!active_) return {};
    group::participant const* const participant = group_.find(peer_);
    if (participant == nullptr || !participant->is_alive())
        return "anti-entropy is running with a peer that is not alive";
    return active_->check_invariants();
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
