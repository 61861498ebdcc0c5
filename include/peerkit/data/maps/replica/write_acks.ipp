// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/maps/replica/write_acks.hpp.
#ifndef PEERKIT_DATA_MAPS_REPLICA_WRITE_ACKS_IPP
#define PEERKIT_DATA_MAPS_REPLICA_WRITE_ACKS_IPP

#include <peerkit/data/maps/replica/write_acks.hpp>

#include <algorithm>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

PEERKIT_DECL void write_acks::wait(wait_options options) {
    waiters_.push_back({std::move(options), local().last_sequence(), store_.log_position(), group_.node().now()});
    group_.node().wake_at(group_.node().now());
}

PEERKIT_DECL void write_acks::on_writer_changed(msg::ack_writes_request const& previous) {
    if (previous.sequence != 0) previous_writers_.push_back(previous);
    if (previous_writers_.size() > max_previous_writers) previous_writers_.pop_front();
    void_acks();
    resume();
}

PEERKIT_DECL void write_acks::resume() {
    is_suspended_ = false;
    for (waiter& pending : waiters_) {
        pending.sequence = local().last_sequence();
        pending.log_position = store_.log_position();
    }
}

PEERKIT_DECL void write_acks::void_acks() {
    for (auto& [id, state] : peers_) state = {.token = state.token, .next_request = state.next_request};
    ++epoch_;
}

PEERKIT_DECL std::uint64_t write_acks::unacknowledged() const {
    std::uint64_t highest = 0;
    for (auto const& [peer, state] : peers_) highest = std::max(highest, state.acked);
    return local().last_sequence() - highest;
}

PEERKIT_DECL void write_acks::handle(group::request const& incoming, msg::ack_writes_request request) {
    // A new request supersedes the peer's previous one, which bounds the state per peer.
    if (auto const previous = pending_acks_.extract(incoming.from))
        group_.respond(previous.mapped().id, msg::ack_writes_response{});
    pending_acks_.emplace(incoming.from,
                          pending_ack{incoming.id, request.writer, request.sequence, group_.node().now()});
    poll_pending_acks();
}

PEERKIT_DECL void write_acks::poll() {
    if (!pending_acks_.empty()) poll_pending_acks();
    if (!waiters_.empty()) poll_waiters();
}

PEERKIT_DECL std::vector<node_id> write_acks::refresh_peers() {
    std::erase_if(peers_, [&](auto const& entry) { return group_.find(entry.first) == nullptr; });
    std::vector<node_id> peers;
    for (auto const& [peer, participant] : group_.members()) {
        if (peer == group_.node().id() || !participant.may_be_alive()) continue;
        peers.push_back(peer);
        if (peers_[peer].token == participant.token) continue;
        // A peer that has reopened the map may have lost what it acknowledged. Under a new identity, it may also have
        // the files of a crashed peer that still looks alive, so every peer has to acknowledge again.
        peers_[peer] = {participant.token};
        void_acks();
    }
    // Each writer starts with its successor by id, which spreads the requests over the group.
    std::rotate(peers.begin(), std::ranges::upper_bound(peers, group_.node().id()), peers.end());
    return peers;
}

PEERKIT_DECL void write_acks::poll_waiters() {
    time_point const now = group_.node().now();
    std::vector<node_id> const peers = refresh_peers();
    std::size_t fanout = 0;
    std::uint64_t sequence = 0;
    // Take the queue first, because a completion handler may add a waiter.
    for (waiter& pending : std::exchange(waiters_, {})) {
        if (pending.options.is_wanted && !pending.options.is_wanted()) continue;
        auto const ack_count = static_cast<std::size_t>(
            std::ranges::count_if(peers, [&](node_id const& id) { return has_acked(peers_[id], pending.sequence); }));
        std::size_t const needed = std::clamp(peers.size(), pending.options.min_acks, pending.options.acks);
        bool const is_durable = store_.is_durable(pending.log_position);
        bool const is_acked =
            (pending.sequence == 0 && previous_writers_.empty()) || (ack_count >= needed && is_durable);
        if (is_acked && (!is_suspended_ || needed == 0)) {
            pending.options.done({});
        } else if (now >= pending.options.deadline) {
            error const disk_error = store_.disk_error().value_or(data_error::disk_behind);
            pending.options.done(is_durable ? fail(data_error::not_confirmed, ack_count) : fail(disk_error));
        } else {
            // Hedge with one more peer per interval, so that a slow peer cannot stall the wait.
            if (ack_count < needed) {
                fanout =
                    std::max(fanout, needed + static_cast<std::size_t>((now - pending.started_at) / poll_interval));
                sequence = std::max(sequence, pending.sequence);
            }
            waiters_.push_back(std::move(pending));
        }
    }
    for (std::size_t i = 0; i < std::min(fanout, peers.size()); ++i) {
        if (!has_acked(peers_[peers[i]], sequence) && peers_[peers[i]].next_request <= now) request_ack(peers[i]);
    }
    if (!waiters_.empty()) group_.node().wake_at(now + poll_interval);
}

PEERKIT_DECL void write_acks::request_ack(node_id const& peer) {
    peer_state& state = peers_[peer];
    state.next_request = never;
    bool const is_previous = state.previous_acked < previous_writers_.size();
    msg::ack_writes_request const request = is_previous
                                                ? previous_writers_[state.previous_acked]
                                                : msg::ack_writes_request{local().writer(), local().last_sequence()};
    group_.send(peer, state.token, request, 2 * max_hold_time,
                [this, peer, token = state.token, sequence = request.sequence, is_previous,
                 epoch = epoch_](result<byte_view> const& body) {
                    auto const found = peers_.find(peer);
                    if (found == peers_.end() || found->second.token != token) return;
                    auto const response = group::parse<msg::ack_writes_response>(body);
                    bool const is_acked = response && response->sequence == sequence;
                    if (is_acked && epoch == epoch_ && is_previous) ++found->second.previous_acked;
                    if (is_acked && epoch == epoch_ && !is_previous) found->second.acked = sequence;
                    found->second.next_request = group_.node().now() + (is_acked ? duration{} : poll_interval);
                    poll();
                });
}

PEERKIT_DECL void write_acks::poll_pending_acks() {
    time_point const now = group_.node().now();
    for (auto entry = pending_acks_.begin(); entry != pending_acks_.end();) {
        pending_ack& pending = entry->second;
        if (!pending.log_position && local().versions().sequence_of(pending.writer) >= pending.sequence)
            pending.log_position = store_.log_position();
        bool const can_ack = pending.log_position && store_.is_durable(*pending.log_position);
        if (can_ack || now - pending.received_at >= max_hold_time) {
            group_.respond(pending.id, msg::ack_writes_response{can_ack ? pending.sequence : 0});
            entry = pending_acks_.erase(entry);
            continue;
        }
        // The pushed writes should have arrived by now, so pull them.
        if (!pending.log_position && now - pending.received_at >= poll_interval) request_sync_(entry->first);
        ++entry;
    }
    if (!pending_acks_.empty()) group_.node().wake_at(now + poll_interval);
}

PEERKIT_DECL std::string_view write_acks::check_invariants() const {
    for (auto const& [peer, state] : peers_) {
        if (state.acked > local().last_sequence()) return "a peer has acknowledged a write that was never made";
    }
    for (waiter const& pending : waiters_) {
        if (pending.sequence > local().last_sequence() || pending.log_position > store_.log_position())
            return "a caller is waiting for a write that was never made";
    }
    for (auto const& [peer, pending] : pending_acks_) {
        if (pending.log_position && store_.is_durable(*pending.log_position))
            return "an acknowledgement is being withheld although the write is durable";
    }
    return {};
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
