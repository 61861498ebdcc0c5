// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/maps/partition/survey_client.hpp.
#ifndef PEERKIT_DATA_MAPS_PARTITION_SURVEY_CLIENT_IPP
#define PEERKIT_DATA_MAPS_PARTITION_SURVEY_CLIENT_IPP

#include <peerkit/data/maps/partition/retry.hpp>
#include <peerkit/data/maps/partition/survey_client.hpp>
#include <peerkit/gossip/error.hpp>

#include <algorithm>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

PEERKIT_DECL void survey_client::restart(bool owns_any) {
    round_start_ = sent_;
    peers_.clear();
    for (storage_node const& peer : placement_.storage_nodes()) {
        if (owns_any && peer.id != group_.node().id()) peers_[peer.id] = {peer.token, peer.is_draining};
    }
    missing_responses_ = peers_.size();
    next_stall_log_ = group_.node().now() + stall_log_delay;
}

PEERKIT_DECL msg::node_report survey_client::combined_with(msg::node_report own) const noexcept {
    for (auto const& [id, peer] : peers_) {
        own.has_history |= peer.report.has_history;
        own.is_waiting |= peer.report.is_waiting;
        own.is_receiving |= peer.report.is_receiving;
        own.has_unavailable |= peer.report.has_unavailable;
        own.is_established |= peer.report.is_established;
        own.absent = std::max(own.absent, peer.report.absent);
    }
    return own;
}

PEERKIT_DECL void survey_client::acknowledge(node_id const& peer, msg::partition_fingerprint const& merged) {
    peer_state& former_owner = peers_.at(peer);
    former_owner.pending_acks[merged.partition] = merged.fingerprint;
    former_owner.ack_log_position = store_.log_position();
}

PEERKIT_DECL void survey_client::refresh() {
    refresh_start_ = sent_;
    group_.node().wake_at(group_.node().now());
}

PEERKIT_DECL bool survey_client::is_fresh() const noexcept {
    return std::ranges::all_of(peers_, [this](auto const& peer) { return peer.second.answered > refresh_start_; });
}

PEERKIT_DECL void survey_client::on_tick(bool needs_news, bool is_syncing) {
    time_point const now = group_.node().now();
    if (now >= next_repair_ && !peers_.empty()) {
        next_repair_ = now + repair_interval;
        auto const last_request = [](auto const& peer) { return peer.second.last_request; };
        peer_state& peer = std::ranges::min_element(peers_, {}, last_request)->second;
        if (peer.next_request == never) peer.next_request = now;
    }
    for (auto& [id, peer] : peers_) {
        if (peer.has_request_in_flight) continue;
        time_point due = peer.next_request;
        if (peer.failures == 0 && peer.answered != 0) {
            bool const can_ack = !peer.pending_acks.empty() && store_.is_durable(peer.ack_log_position);
            bool const has_news = peer.report.is_receiving || peer.report.has_unavailable;
            if (needs_news || has_news || can_ack) due = std::min(due, peer.last_request + news_interval);
            if ((can_ack && !is_syncing) || peer.answered <= refresh_start_) due = now;
        }
        if (due <= now)
            send(id, peer);
        else
            group_.node().wake_at(due);
    }
    log_if_stalled(now);
}

PEERKIT_DECL void survey_client::send(node_id const& id, peer_state& peer) {
    peer.has_request_in_flight = true;
    peer.last_request = group_.node().now();
    msg::survey_request request{placement_.view(), peer.digest};
    if (!peer.pending_acks.empty() && store_.is_durable(peer.ack_log_position)) {
        // If these are lost, the peer lists the partitions again, which queues new acknowledgements.
        for (auto const& [partition, fingerprint] : std::exchange(peer.pending_acks, {}))
            request.merged.push_back({partition, fingerprint});
    }
    auto on_body = [this, id, number = ++sent_](result<byte_view> const& body) {
        if (number > round_start_) on_response(id, number, body);
    };
    group_.send(id, peer.token, request, {timeout, peer.is_slow}, on_body);
}

PEERKIT_DECL void survey_client::on_response(node_id const& from, std::uint64_t number, result<byte_view> const& body) {
    time_point const now = group_.node().now();
    peer_state& peer = peers_.at(from);
    peer.has_request_in_flight = false;
    group_.node().wake_at(now);
    auto const response = group::parse<msg::survey_response>(body);
    if (!response) { // usually the views differ until gossip catches up
        if (suggests_missed_gossip(response.error(), peer.failures)) group_.node().compare_with(from);
        peer.digest = 0;
        peer.is_slow = peer.is_slow || response.error() == gossip::gossip_error::request_timed_out;
        peer.next_request = now + retry_backoff(peer.failures++, 2 * max_foreground_backoff);
        return;
    }
    bool const is_first = std::exchange(peer.answered, number) == 0;
    if (is_first) --missing_responses_;
    peer.failures = 0;
    peer.next_request = never;
    peer.digest = response->digest;
    peer.report = response->report;
    store_.clock().add_sample(from, response->clock);
    on_response_(from, *response, is_first);
}

PEERKIT_DECL void survey_client::log_if_stalled(time_point now) {
    if (has_all_responses() || now < next_stall_log_) return;
    next_stall_log_ = now + stall_log_interval;
    auto const silent = std::ranges::find_if(peers_, [](auto const& peer) { return peer.second.answered == 0; });
    group_.node().notify(data_error::owners_changing,
                         "some keys of " + group_.node().topic() + " are unavailable: node " +
                             group_.node().display_name(silent->first) +
                             " is not responding or sees a different set of replicas; check its connectivity");
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
