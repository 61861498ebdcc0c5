// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/pubsub/publisher.hpp.
#ifndef PEERKIT_DATA_PUBSUB_PUBLISHER_IPP
#define PEERKIT_DATA_PUBSUB_PUBLISHER_IPP

#include <peerkit/core/explain.hpp>
#include <peerkit/data/pubsub/prefix_changes.hpp>
#include <peerkit/data/pubsub/publisher.hpp>
#include <peerkit/gossip/error.hpp>

#include <algorithm>
#include <iterator>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

PEERKIT_DECL void publisher::on_member_changed(node_id const& member) {
    group::participant const* const found = group_.find(member);
    group::participant const absent{};
    group::participant const& current = found != nullptr ? *found : absent;
    group::participant& previous = reconciled_[member];
    prefix_changes const changes{previous.parts, current.parts};
    for (std::string_view const prefix : changes.added) ++update_cursor(prefix, member, current).announcements;
    for (std::string_view const prefix : changes.removed) release_cursor(prefix, member);
    if (!previous.parts.empty() && (previous.token != current.token || previous.state != current.state)) {
        for (std::string_view const prefix : prefix_changes{{}, current.parts}.added)
            update_cursor(prefix, member, current);
    }
    if (current.parts.empty())
        reconciled_.erase(member);
    else
        previous = current;
    group_.node().wake_at(group_.node().now());
}

PEERKIT_DECL void publisher::on_subscribed(std::string_view prefix) {
    node_id const& self = group_.node().id();
    update_cursor(prefix, self, *group_.find(self)).announcements = 1;
    group_.node().wake_at(group_.node().now());
}

PEERKIT_DECL void publisher::on_unsubscribed(std::string_view prefix) {
    release_cursor(prefix, group_.node().id());
    group_.node().wake_at(group_.node().now());
}

PEERKIT_DECL void publisher::on_tick() {
    time_point const now = group_.node().now();
    discount_pause(now);
    // Most ticks flush only the channels with new messages. The periodic sweep also trims logs and drives retries.
    bool const is_sweep = now >= next_sweep_;
    if (is_sweep) next_sweep_ = now + sweep_period;
    for (auto it = active_.begin(); it != active_.end();) {
        channel& chan = channels_.find(*it)->second;
        bool is_behind = true;
        if (is_sweep) {
            trim(chan, now);
            check_progress(chan, now);
        }
        bool const has_work = chan.new_messages != 0 || chan.has_deferred_sends;
        if (is_sweep || (has_work && now >= chan.next_flush))
            is_behind = flush(chan, now);
        else if (has_work)
            group_.node().wake_at(chan.next_flush);
        it = is_behind || !chan.log.empty() ? std::next(it) : active_.erase(it);
    }
    if (is_sweep || active_.empty()) {
        holds_reliable_ = std::ranges::any_of(active_, [&](std::string const& prefix) {
            channel const& chan = channels_.find(prefix)->second;
            return chan.log.begin() < chan.reliable_end;
        });
    }
    send_queued();
    if (active_.empty())
        last_awake_ = never; // ticks stop while idle, which must not look like a pause
    else
        group_.node().wake_at(next_sweep_);
}

PEERKIT_DECL bool publisher::make_room(std::string_view topic, std::size_t size, service level) {
    if (level == service::best_effort && !holds_reliable_) return true; // `publish` evicts as needed
    bool has_room = true;
    std::size_t copies = 0;
    auto const try_evict = [&](channel& chan) {
        time_point const now = group_.node().now();
        discount_pause(now);
        has_room = has_room && can_evict(chan, now, level);
        if (has_room) evict_oldest(chan);
    };
    for_each_channel(*this, topic, [&](channel& chan) {
        ++copies;
        while (has_room && chan.log.size() + size > queue_bytes_) try_evict(chan);
    });
    if (copies == 0) return true;

    // `publish` checks the limit again for each copy, by which time the earlier ones have added their framing.
    std::size_t const needed = copies * size + (copies - 1) * max_framing;
    // The shared limit is enforced on the largest channel, so one backlog cannot evict every other channel.
    while (has_room && counters_.queued_bytes != 0 && counters_.queued_bytes + needed > total_bytes_)
        try_evict(largest_channel());
    return has_room;
}

PEERKIT_DECL void publisher::publish(std::string_view topic, byte_view payload, service level) {
    ++counters_.published;
    for_each_channel(*this, topic, [&](channel& chan) {
        time_point const now = group_.node().now();
        while (chan.log.size() + payload.size() > queue_bytes_) evict_oldest(chan);
        while (counters_.queued_bytes + payload.size() > total_bytes_) evict_oldest(largest_channel());
        if (chan.new_messages++ == 0) {
            for (cursor_pointer const& sub : chan.cursors) {
                // Time spent idle does not count towards the stall timeout.
                if (sub->acked == chan.log.end()) sub->last_ack = sub->last_progress = now;
            }
            active_.insert(chan.prefix);
            bool const is_still_busy = chan.is_busy && now < chan.last_flush + sweep_period;
            chan.next_flush = is_still_busy ? now + linger_time : now;
            group_.node().wake_at(chan.next_flush);
        }
        std::size_t const before = chan.log.size();
        chan.log.append(topic.substr(chan.prefix.size()), payload, now);
        counters_.queued_bytes += chan.log.size() - before;
        if (level == service::reliable) {
            chan.reliable_end = chan.log.end();
            holds_reliable_ = true;
        }
        high_water_ = {std::max(high_water_.sequence, chan.log.end().sequence),
                       std::max(high_water_.offset, chan.log.end().offset)};
    });
}

PEERKIT_DECL void publisher::report_full_queue(std::string_view topic) {
    time_point const now = group_.node().now();
    if (now < next_full_warning_) return;
    cursor const* slowest = nullptr;
    auto const lag = [](cursor const& sub) { return sub.chan->log.end().offset - sub.acked.offset; };
    for (std::string const& prefix : active_) {
        for (cursor_pointer const& sub : channels_.find(prefix)->second.cursors) {
            if (sub->is_alive && (slowest == nullptr || lag(*sub) > lag(*slowest))) slowest = sub.get();
        }
    }
    if (slowest == nullptr) return;
    next_full_warning_ = now + retention;
    group_.node().notify(data_error::queue_full, "cannot publish to " + in_quotes(topic) + ": subscriber " +
                                                     group_.node().display_name(slowest->member) + " is " +
                                                     std::to_string(lag(*slowest)) + " bytes behind on " +
                                                     in_quotes(slowest->chan->prefix) +
                                                     "; see upgrade step \"Slow subscribers\"");
}

PEERKIT_DECL std::vector<node_id> publisher::subscribers(std::string_view topic) const {
    std::set<node_id> members;
    for_each_channel(*this, topic, [&](channel const& chan) {
        for (cursor_pointer const& sub : chan.cursors) {
            if (sub->is_alive) members.insert(sub->member);
        }
    });
    return {members.begin(), members.end()};
}

PEERKIT_DECL void publisher::add_stats(std::map<std::string, prefix_stats>& stats) const {
    for (auto const& [prefix, chan] : channels_) {
        prefix_stats& row = stats[prefix];
        row.subscribers = static_cast<std::size_t>(std::ranges::count_if(chan.cursors, &cursor::is_alive));
        row.published = chan.log.end().sequence - chan.first_sequence;
        row.queued_bytes = chan.log.size();
    }
}

PEERKIT_DECL std::function<std::size_t()> publisher::backlog() const {
    std::map<std::string, std::uint64_t> ends;
    for (std::string const& prefix : active_) ends[prefix] = channels_.find(prefix)->second.log.end().sequence;
    return [this, ends = std::move(ends)] {
        std::uint64_t unacked = 0;
        for (auto const& [prefix, end] : ends) {
            auto const found = channels_.find(prefix);
            if (found == channels_.end()) continue;
            std::uint64_t min_acked = end;
            for (cursor_pointer const& sub : found->second.cursors) {
                if (sub->is_alive) min_acked = std::min(min_acked, sub->acked.sequence);
            }
            unacked += end - min_acked;
        }
        return static_cast<std::size_t>(unacked);
    };
}

PEERKIT_DECL std::size_t publisher::index_of(channel const& chan, node_id const& member) {
    auto const found = std::ranges::lower_bound(chan.cursors, member, {}, &cursor::member);
    return static_cast<std::size_t>(found - chan.cursors.begin());
}

PEERKIT_DECL publisher::cursor& publisher::update_cursor(std::string_view prefix, node_id const& member,
                                                         group::participant const& participant) {
    auto found = channels_.find(prefix);
    if (found == channels_.end()) {
        found = channels_.emplace(prefix, channel{std::string{prefix}, topic_log{high_water_}}).first;
        ++prefix_lengths_[prefix.size()];
    }
    channel& chan = found->second;
    auto it = chan.cursors.begin() + static_cast<std::ptrdiff_t>(index_of(chan, member));
    if (it == chan.cursors.end() || (*it)->member != member) it = chan.cursors.emplace(it);
    if (!*it || (*it)->token != participant.token) {
        // A new token means that the subscriber restarted or reopened pub/sub, so it starts at the end of the log.
        stream_position const end = chan.log.end();
        std::size_t const announcements = *it ? (*it)->announcements : 0;
        *it = std::make_shared<cursor>(
            cursor{&chan, member, participant.token, end, end, end,
                   std::make_shared<pipeline>(group_.node(), pipeline::options{.is_bulk = true}), announcements});
        (*it)->last_ack = (*it)->last_progress = group_.node().now();
    }
    cursor& sub = **it;
    // A dead member keeps its cursor, so that it can catch up or learn of its gap if it returns.
    sub.is_alive = participant.may_be_alive();
    sub.retry_at = time_point::min();
    if (sub.acked == chan.log.end()) return sub;
    active_.insert(chan.prefix);
    enqueue(*it);
    return sub;
}

PEERKIT_DECL void publisher::release_cursor(std::string_view prefix, node_id const& member) {
    auto const found = channels_.find(prefix);
    channel& chan = found->second;
    auto const sub = chan.cursors.begin() + static_cast<std::ptrdiff_t>(index_of(chan, member));
    if (--(*sub)->announcements != 0) return;
    chan.cursors.erase(sub);
    if (!chan.cursors.empty()) return;
    counters_.queued_bytes -= chan.log.size();
    if (--prefix_lengths_[prefix.size()] == 0) prefix_lengths_.erase(prefix.size());
    active_.erase(chan.prefix);
    channels_.erase(found);
}

PEERKIT_DECL void publisher::discount_pause(time_point now) {
    time_point const before = std::exchange(last_awake_, now);
    // Active channels tick at least once per sweep, so a much longer silence means that we were not running. The
    // threshold follows the sweep, not `tunables::pause_gap`, and can be low: a false alarm only delays an eviction.
    if (before == never || now - before < 2 * sweep_period) return;
    for (std::string const& prefix : active_) {
        for (cursor_pointer const& sub : channels_.find(prefix)->second.cursors)
            sub->last_progress = std::min(now, sub->last_progress + (now - before));
    }
}

PEERKIT_DECL bool publisher::can_evict(channel const& chan, time_point now, service level) const {
    stream_position needed_end = chan.log.oldest_end();
    if (level == service::best_effort) {
        if (chan.reliable_end <= chan.log.begin()) return true;
        needed_end = std::min(needed_end, chan.reliable_end);
    }
    return std::ranges::none_of(chan.cursors, [&](cursor_pointer const& sub) {
        return sub->acked < needed_end && sub->is_alive && now - sub->last_progress < stall_timeout_;
    });
}

PEERKIT_DECL void publisher::evict_oldest(channel& chan) {
    counters_.queued_bytes -= chan.log.size();
    chan.log.drop_oldest();
    counters_.queued_bytes += chan.log.size();
}

PEERKIT_DECL publisher::channel& publisher::largest_channel() {
    channel* largest = nullptr;
    for (std::string const& prefix : active_) {
        channel& chan = channels_.find(prefix)->second;
        if (largest == nullptr || chan.log.size() > largest->log.size()) largest = &chan;
    }
    return *largest;
}

PEERKIT_DECL void publisher::trim(channel& chan, time_point now) {
    stream_position min_acked = chan.log.end();
    for (cursor_pointer const& sub : chan.cursors) min_acked = std::min(min_acked, sub->acked);
    while (!chan.log.empty()) {
        bool const is_too_old = now - chan.log.oldest_time() > retention && can_evict(chan, now, service::reliable);
        if (min_acked < chan.log.oldest_end() && !is_too_old) return;
        evict_oldest(chan);
    }
}

PEERKIT_DECL bool publisher::flush(channel& chan, time_point now) {
    if (std::uint64_t const deliveries = std::exchange(chan.new_messages, 0) * chan.cursors.size(); deliveries != 0) {
        chan.is_busy = deliveries >= min_busy_deliveries &&
                       now < chan.last_flush + static_cast<std::int64_t>(deliveries) * busy_interval;
        chan.last_flush = now;
    }
    chan.has_deferred_sends = false;
    bool is_behind = false;
    for (cursor_pointer const& sub : chan.cursors) {
        enqueue(sub);
        is_behind = is_behind || (sub->is_alive && sub->acked != chan.log.end());
    }
    return is_behind;
}

PEERKIT_DECL void publisher::enqueue(cursor_pointer const& sub) {
    if (!sub->is_alive || sub->next == sub->chan->log.end()) return;
    if (!std::exchange(sub->is_queued, true)) send_queue_.push_back(sub);
}

PEERKIT_DECL void publisher::send_queued() {
    while (!send_queue_.empty() && in_flight_ < max_in_flight) {
        cursor_pointer const next = send_queue_.front().lock();
        send_queue_.pop_front();
        if (!next) continue;
        next->is_queued = false;
        send_next(next);
    }
}

PEERKIT_DECL void publisher::defer_send(channel& chan, time_point until) {
    bool const is_scheduled = std::exchange(chan.has_deferred_sends, true) || chan.new_messages != 0;
    chan.next_flush = is_scheduled ? std::min(chan.next_flush, until) : until;
    group_.node().wake_at(chan.next_flush);
}

PEERKIT_DECL void publisher::send_next(cursor_pointer const& sub) {
    channel& chan = *sub->chan;
    bool const is_blocked = sub->in_flight != 0 && (sub->in_flight > sub->credit || !sub->pipe->has_room());
    if (is_blocked || sub->next == chan.log.end()) return;
    time_point const now = group_.node().now();
    topic_log::range batch = chan.log.batch_at(sub->next);
    if (sub->failures != 0) {
        if (now < sub->retry_at || probes_in_flight_ >= max_probes_in_flight) return; // a later sweep retries
        // Probe with an empty batch rather than waste bandwidth on a subscriber that may be gone.
        return send(sub, {batch.begin, batch.begin}, nullptr);
    }
    // Waiting for more messages gains little once half a batch is ready.
    if (batch.end == chan.log.end() && batch.messages.size() < limits::payload / 2) {
        if (chan.is_busy && chan.new_messages != 0) return;
        if (now < sub->pipe->next_partial()) return defer_send(chan, sub->pipe->next_partial());
    }
    if (uses_tree(chan, batch) && now >= sub->next_rtt_sample) ping(sub, now);
    cursor const* const source = choose_source(*sub, batch, now);
    if (sub->waits_for_parent) return defer_send(chan, sub->retry_at);
    send(sub, batch, source);
    enqueue(sub);
}

PEERKIT_DECL void publisher::check_progress(channel const& chan, time_point now) {
    for (cursor_pointer const& sub : chan.cursors) {
        if (!sub->is_alive || sub->acked == chan.log.end()) continue;
        duration const silence = now - sub->last_progress;
        if (sub->in_flight == 0 && sub->failures == 0)
            sub->last_progress = now; // it is waiting for a request slot or for its parent
        else if (silence >= stall_timeout_ / 4 ? silence < stall_timeout_
                                               : silence >= rtt_sample_period && now >= sub->next_rtt_sample)
            ping(sub, now);
    }
}

PEERKIT_DECL void publisher::ping(cursor_pointer const& sub, time_point now) {
    if (pings_in_flight_ == max_probes_in_flight) return;
    ++pings_in_flight_;
    sub->next_rtt_sample = now + rtt_sample_period;
    msg::batch_request const request{group_.token(), sub->chan->prefix, sub->acked.sequence, sub->acked};
    group_.send(sub->member, sub->token, request, probe_timeout,
                [this, weak = std::weak_ptr{sub}, sent_at = now](result<byte_view> const& outcome) {
                    --pings_in_flight_;
                    cursor_pointer const live = weak.lock();
                    if (!live || (!outcome && outcome.error() != data_error::busy)) return;
                    duration const rtt = group_.node().now() - sent_at;
                    live->rtt_samples = {rtt, live->rtt_samples[0] == duration{} ? rtt : live->rtt_samples[0]};
                    if (outcome) on_idle(*live, sent_at + rtt);
                });
}

PEERKIT_DECL void publisher::on_idle(cursor& sub, time_point now) {
    if (now - sub.last_ack < max_transit_time) {
        sub.last_progress = now;
    } else if (now - sub.last_progress < stall_timeout_ && now >= next_warning_) {
        next_warning_ = now + retention;
        group_.node().notify(
            gossip::gossip_error::stream_timed_out,
            "subscriber " + group_.node().display_name(sub.member) + " of " + group_.node().topic() +
                " responds, but no batch has reached it for 30 s; check that TCP works between the nodes");
    }
}

PEERKIT_DECL duration publisher::parent_timeout(cursor const& child) {
    auto const batch_time = [](cursor const& sub) {
        return sub.pipe->delay() == duration{} ? initial_batch_time : sub.pipe->delay();
    };
    // If our uplink makes every parent slow, bypassing them would only add to the load.
    duration fastest_parent = duration::max();
    for (std::size_t i = 0; i < fanout; ++i)
        fastest_parent = std::min(fastest_parent, batch_time(*child.chan->cursors[i]));
    return 2 * std::max(batch_time(child), fastest_parent) + parent_wait_margin;
}

PEERKIT_DECL publisher::cursor const* publisher::choose_source(cursor& sub, topic_log::range& batch, time_point now) {
    sub.waits_for_parent = false;
    std::vector<cursor_pointer> const& cursors = sub.chan->cursors;
    if (!uses_tree(*sub.chan, batch) || now < sub.direct_until) return nullptr;
    // The lower of two samples, because a single one may include a retransmission.
    duration const max_parent_rtt = 2 * (std::ranges::min(sub.rtt_samples) + parent_wait_margin);
    for (std::size_t index = index_of(*sub.chan, sub.member); index >= fanout;) {
        index = parent_of(index);
        cursor const& parent = *cursors[index];
        if (!parent.is_alive || parent.failures != 0 || parent.next < batch.begin) continue;
        if (sub.rtt_samples[0] != duration{} && std::ranges::min(parent.rtt_samples) > max_parent_rtt) continue;
        if (parent.acked <= batch.begin) {
            // The parent is due to receive this same batch.
            sub.retry_at = parent.last_ack + parent_timeout(sub);
            sub.waits_for_parent = now < sub.retry_at;
            if (sub.waits_for_parent) return nullptr;
            continue;
        }
        bool const is_cached = parent.cached_from && *parent.cached_from <= batch.begin &&
                               parent.sent.offset - batch.begin.offset <= cache_bytes;
        if (!is_cached) continue;
        batch.end = std::min(batch.end, parent.acked);
        batch.messages = batch.messages.first(static_cast<std::size_t>(batch.end.offset - batch.begin.offset));
        return &parent;
    }
    return nullptr;
}

PEERKIT_DECL void publisher::send(cursor_pointer const& sub, topic_log::range const& batch, cursor const* source) {
    channel& chan = *sub->chan;
    bool const is_parent =
        chan.cursors.size() > std::max(max_direct_subscribers, first_child_of(index_of(chan, sub->member)));
    // Mirror the subscriber's cache, which is contiguous and so restarts after a gap.
    if (!is_parent)
        sub->cached_from.reset();
    else if (!sub->cached_from || batch.begin != sub->next)
        sub->cached_from = batch.begin;

    msg::batch_request request{.publisher_token = group_.token(),
                               .prefix = chan.prefix,
                               .acked = sub->next.sequence,
                               .begin = batch.begin,
                               .count = batch.end.sequence - batch.begin.sequence,
                               .should_cache = is_parent,
                               .is_pipelined = sub->in_flight != 0};
    if (source != nullptr) {
        request.source = {source->member, source->token, batch.messages.size(), chan.log.hash_of(batch, group_.node())};
    } else {
        request.messages = batch.messages;
        counters_.sent_bytes += batch.messages.size();
    }

    sent_batch const sent{.end = batch.end, .epoch = sub->epoch, .is_probe = sub->failures != 0};
    sub->next = batch.end;
    sub->sent = std::max(sub->sent, batch.end);
    ++sub->in_flight;
    ++in_flight_;
    if (sent.is_probe) ++probes_in_flight_;
    auto on_done = [this, weak = std::weak_ptr{sub}, sent](result<byte_view> const& outcome) {
        --in_flight_;
        if (sent.is_probe) --probes_in_flight_;
        if (cursor_pointer const live = weak.lock()) on_response(live, sent, outcome);
        send_queued();
        if (on_progress) on_progress();
    };
    group_.send(sub->member, sub->token, request, sent.is_probe ? time_limit{probe_timeout} : sub->pipe->timeout(),
                sub->pipe->track(batch.messages.size(), std::move(on_done)));
}

PEERKIT_DECL void publisher::on_response(cursor_pointer const& sub, sent_batch const& sent,
                                         result<byte_view> const& outcome) {
    time_point const now = group_.node().now();
    bool const is_current = sent.epoch == sub->epoch;
    auto const ack = group::parse<msg::batch_response>(outcome);
    if (ack && ack->next_sequence >= sent.end.sequence) {
        // The ack can also cover later batches, whose own responses may be lost.
        topic_log const& log = sub->chan->log;
        stream_position reached = ack->next_sequence >= sub->sent.sequence ? sub->sent : sent.end;
        if (sent.is_probe && reached != sub->sent && ack->next_sequence >= log.begin().sequence)
            reached = log.position_of(ack->next_sequence);
        if (reached > sub->acked) sub->last_ack = sub->last_progress = now;
        sub->acked = std::max(sub->acked, reached);
        sub->next = std::max(sub->next, reached);
        if (is_current) {
            --sub->in_flight;
            sub->failures = 0;
            sub->credit = ack->credit;
        }
    } else if (is_current) {
        ++sub->epoch;
        sub->credit = sub->in_flight = 0;
        sub->next = sub->acked;
        // If the parent failed rather than this subscriber, resend directly without backing off.
        if (!ack && ack.error() == data_error::batch_missing && now >= sub->direct_until)
            sub->direct_until = now + tree_bypass_time;
        else
            sub->retry_at = now + retry_backoff(sub->failures++, max_background_backoff);
    }
    enqueue(sub);
    // Its children may have been waiting for this response.
    std::vector<cursor_pointer> const& cursors = sub->chan->cursors;
    std::size_t const first_child = first_child_of(index_of(*sub->chan, sub->member));
    for (std::size_t i = first_child; i < std::min(cursors.size(), first_child + fanout); ++i) enqueue(cursors[i]);
}

PEERKIT_DECL std::string_view publisher::check_invariants() const {
    node_id const& self = group_.node().id(); // a map announces a subscription, but has no cursor for itself
    std::size_t size = 0, announcements = 0, active = 0, in_flight = 0;
    std::ptrdiff_t queued = 0;
    std::map<std::size_t, std::size_t> lengths;
    for (auto const& [prefix, chan] : channels_) {
        if (auto const broken = check_channel(chan); !broken.empty()) return broken;
        if (chan.log.size() > queue_bytes_ + max_framing) return "publisher: a log exceeds queue_bytes";
        size += chan.log.size();
        for (cursor_pointer const& sub : chan.cursors) announcements += sub->member == self ? 0 : sub->announcements;
        active += active_.count(prefix);
        for (cursor_pointer const& sub : chan.cursors) in_flight += sub->pipe->in_flight();
        queued += std::ranges::count_if(chan.cursors, &cursor::is_queued);
        ++lengths[prefix.size()];
    }
    std::size_t subscriptions = 0;
    for (auto const& [id, member] : group_.members())
        subscriptions += id == self ? 0 : prefix_changes{{}, member.parts}.added.size();

    if (size != counters_.queued_bytes) return "publisher: queued bytes are miscounted";
    if (size > total_bytes_ + max_framing) return "publisher: the logs exceed total_bytes";
    if (lengths != prefix_lengths_ || active != active_.size() || announcements != subscriptions)
        return "publisher: an index differs from the channels";
    if (queued != std::ranges::count(send_queue_, false, [](auto const& sub) { return sub.expired(); }))
        return "publisher: the send queue differs from the queued cursors";
    // A request can outlive its cursor, so the counter may exceed the number of cursors in flight.
    if (std::max(in_flight, probes_in_flight_) > in_flight_) return "publisher: requests in flight are miscounted";
    if (in_flight_ > max_in_flight || probes_in_flight_ > max_probes_in_flight)
        return "publisher: too many requests in flight";
    return {};
}

PEERKIT_DECL std::string_view publisher::check_channel(channel const& chan) const {
    if (chan.cursors.empty()) return "publisher: a channel has no subscribers";
    if (std::ranges::adjacent_find(chan.cursors, std::greater_equal{}, &cursor::member) != chan.cursors.end())
        return "publisher: cursors are not sorted by id";
    if (chan.log.end() > high_water_) return "publisher: a log is beyond the high-water mark";
    bool has_work = !chan.log.empty() || chan.new_messages != 0;
    for (cursor_pointer const& sub : chan.cursors) {
        if (sub->announcements == 0) return "publisher: a cursor is not announced";
        if (sub->acked > sub->next || sub->next > sub->sent || sub->sent > chan.log.end())
            return "publisher: acked <= next <= sent <= end is violated";
        if (sub->in_flight == 0 && sub->next != sub->acked)
            return "publisher: sent messages are neither in flight nor acknowledged";
        group::participant const* const participant = group_.find(sub->member);
        if (participant == nullptr || participant->token != sub->token || participant->may_be_alive() != sub->is_alive)
            return "publisher: a cursor disagrees with the group";
        has_work = has_work || (sub->is_alive && sub->acked != chan.log.end());
    }
    if (has_work && !active_.contains(chan.prefix)) return "publisher: a channel with pending work is not active";
    return chan.log.check_invariants();
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
