// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/maps/partition/partition_client.hpp.
#ifndef PEERKIT_DATA_MAPS_PARTITION_PARTITION_CLIENT_IPP
#define PEERKIT_DATA_MAPS_PARTITION_PARTITION_CLIENT_IPP

#include <peerkit/data/maps/partition/partition_client.hpp>
#include <peerkit/data/maps/partition/retry.hpp>
#include <peerkit/gossip/error.hpp>

#include <algorithm>
#include <iterator>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

PEERKIT_DECL void partition_client::read(request_kind kind, msg::read_key_request const& request, duration timeout,
                                         value_handler done, map_machine::interest is_wanted) {
    byte_sink encoded;
    encoded.reserve(request.name.size() + msg::read_key_request::max_overhead);
    request.write(encoded);
    start({kind, partition_of(request.name), {}, std::move(done), std::move(is_wanted), encoded.take()}, timeout);
}

PEERKIT_DECL void partition_client::list_totals(msg::list_totals_request const& request, duration timeout,
                                                value_handler done, map_machine::interest is_wanted) {
    byte_sink encoded;
    request.write(encoded);
    start({request.kind, partition_of(request.name), {}, std::move(done), std::move(is_wanted), encoded.take()},
          timeout);
}

PEERKIT_DECL void partition_client::write(request_kind kind, msg::write_key_request request, duration timeout,
                                          value_handler done, map_machine::interest is_wanted) {
    request.allow_fewer = allow_fewer_;
    std::string const token = request.is_ephemeral ? encode_u64(group_.token()) : std::string{};
    byte_sink encoded;
    encoded.reserve(request.key.text.size() + token.size() + request.value.size() +
                    msg::write_key_request::max_overhead);
    request.write(encoded, token);
    bool const is_increment = request.key.is_counter && !request.is_erase;
    start({kind,
           partition_of_record(request.key),
           {},
           std::move(done),
           std::move(is_wanted),
           encoded.take(),
           is_increment ? 0 : pending_writes_.add()},
          timeout);
}

PEERKIT_DECL void partition_client::start(call_state call, duration timeout) {
    time_point const now = group_.node().now();
    call.deadline = saturating_add(now, timeout);
    submit(std::make_shared<call_state>(std::move(call)), now);
}

PEERKIT_DECL void partition_client::on_tick() {
    time_point const now = group_.node().now();
    // Most lanes now belong to departed nodes, and the others are cheap to recreate.
    if (lanes_.size() > 4 * placement_.storage_nodes().size())
        std::erase_if(lanes_, [](auto const& entry) { return entry.second.calls_in_flight == 0; });
    while (!retries_.empty() && retries_.begin()->first <= now) {
        call_pointer const call = std::move(retries_.extract(retries_.begin()).mapped());
        if (now >= call->deadline || call->is_cancelled())
            complete(*call, fail(call->last_error));
        else
            submit(call, now);
    }
    for (auto& [key, route] : lanes_) {
        while (!route.queue.empty() && route.queue.begin()->first <= now) {
            call_pointer const call = dequeue(route, route.queue.begin());
            complete(*call,
                     call->retries == 0 ? fail(gossip::gossip_error::too_many_requests) : fail(call->last_error));
        }
        if (!route.queue.empty()) group_.node().wake_at(route.queue.begin()->first);
    }
    if (!retries_.empty()) group_.node().wake_at(retries_.begin()->first);
}

PEERKIT_DECL std::string_view partition_client::check_invariants() const {
    std::size_t waiting_writes = 0, queued_bytes = 0;
    for (auto const& [key, route] : lanes_) {
        if (!route.queue.empty() && route.calls_in_flight == 0) return "a call is queued although it could be sent";
        std::size_t lane_bytes = 0;
        for (auto const& [deadline, call] : route.queue) {
            if (call->pending_id != 0) ++waiting_writes;
            lane_bytes += call->encoded.size();
        }
        if (lane_bytes != route.bytes_queued) return "a lane's backlog is miscounted";
        queued_bytes += lane_bytes + route.queue.size() * queued_call_overhead;
    }
    if (queued_bytes != queued_bytes_ || queued_bytes > max_queued_bytes) return "queued calls are miscounted";
    for (auto const& [retry_at, call] : retries_) {
        if (retry_at > call->deadline) return "a call's retry is scheduled after its deadline";
        if (call->pending_id != 0) ++waiting_writes;
    }
    if (pending_writes_.size() < waiting_writes || pending_writes_.size() > waiting_writes + in_flight_)
        return "the write backlog differs from the unfinished writes";
    return {};
}

PEERKIT_DECL storage_node const* partition_client::choose_owner(call_state const& call) const noexcept {
    std::vector<storage_node> const& owners = placement_.owners(call.partition);
    if (owners.empty()) return nullptr;
    // With a smaller write quorum, only the primary is sure to have seen every write.
    bool const can_fail_over = !call.is_write() && placement_.writes_reach_all();
    return &owners[can_fail_over ? call.retries % owners.size() : 0];
}

PEERKIT_DECL void partition_client::submit(call_pointer const& call, time_point now) {
    storage_node const* const owner = choose_owner(*call);
    if (owner == nullptr) return wait_for_owner(call);
    lane& route = lane_for(*call, *owner);
    if (route.queue.empty() && route.has_room(*call)) return send(call, *owner, route, now);
    std::size_t const cost = call->encoded.size() + queued_call_overhead;
    if (queued_bytes_ + cost > max_queued_bytes) return complete(*call, fail(gossip::gossip_error::too_many_requests));
    queued_bytes_ += cost;
    route.bytes_queued += call->encoded.size();
    route.queue.emplace_hint(route.queue.end(), call->deadline, call);
    group_.node().wake_at(call->deadline);
}

PEERKIT_DECL partition_client::lane& partition_client::lane_for(call_state const& call, storage_node const& owner) {
    lane& route = lanes_[{owner.id.short_id(), call.is_write()}];
    constexpr pipeline::options wide_open{.min_window = gossip::detail::send_window::max_size};
    if (!route.pipe) route.pipe = std::make_shared<pipeline>(group_.node(), wide_open);
    return route;
}

PEERKIT_DECL partition_client::call_pointer partition_client::dequeue(lane& route, call_queue::iterator position) {
    call_pointer call = std::move(route.queue.extract(position).mapped());
    route.bytes_queued -= call->encoded.size();
    queued_bytes_ -= call->encoded.size() + queued_call_overhead;
    return call;
}

PEERKIT_DECL partition_client::call_queue::iterator partition_client::next_to_send(lane& route, time_point now) {
    duration const delay = route.pipe->delay();
    if (route.queue.begin()->first >= now + delay) return route.queue.begin();
    // Calls are expiring anyway, so spend the bandwidth on one that can also absorb a rise in the delay.
    auto const viable = route.queue.lower_bound(now + 3 * delay);
    return viable != route.queue.end() ? viable : std::prev(viable);
}

PEERKIT_DECL void partition_client::send_queued(lane& route, time_point now) {
    while (!route.queue.empty()) {
        auto const next = next_to_send(route, now);
        if (!route.has_room(*next->second)) return;
        call_pointer const call = dequeue(route, next);
        // The owners may have changed while the call waited. `on_tick` discards a cancelled call instead of retrying
        // it.
        storage_node const* const owner = choose_owner(*call);
        if (owner == nullptr || call->is_cancelled())
            wait_for_owner(call);
        else if (&lane_for(*call, *owner) == &route)
            send(call, *owner, route, now);
        else
            submit(call, now);
    }
}

PEERKIT_DECL void partition_client::send(call_pointer const& call, storage_node const& owner, lane& route,
                                         time_point now) {
    ++in_flight_;
    ++route.calls_in_flight;
    route.bytes_in_flight += call->encoded.size();
    std::uint64_t sent_at = 0;
    if (call->is_write()) {
        sent_at = group_.node().wall_clock();
        msg::write_key_request::set_expected_arrival(call->encoded, sent_at + route.arrival_offset);
    }
    auto on_response = [this, call, &route, sent_at, now, size = route.bytes_in_flight,
                        calls = route.calls_in_flight](result<byte_view> const& body) {
        time_point const ended_at = group_.node().now();
        --in_flight_;
        --route.calls_in_flight;
        route.bytes_in_flight -= call->encoded.size();
        if (body) route.expected_result = std::max(body->size(), route.expected_result - route.expected_result / 16);
        // A failure may be quicker than the path allows, and so is evidence only of congestion.
        if (body || ended_at - now > route.pipe->delay()) {
            mean_delay_ += (ended_at - now - mean_delay_) / 16;
            route.window.on_response({now, size + calls * route.expected_result}, ended_at, route.backlog(),
                                     mean_delay_);
        }
        // This rejection carries the owner's clock, so the retry can succeed however far the two clocks are apart.
        if (!body && body.error() == data_error::write_is_late)
            route.arrival_offset = body.error().position() - sent_at;
        if (body)
            on_success(*call, *body);
        else
            on_failure(call, body.error());
        send_queued(route, ended_at);
    };

    // As in Nagle's algorithm, a call waits for a batch only while others are in flight.
    bool const send_alone = call->has_large_result || in_flight_ == 1;
    if (send_alone)
        batcher_.flush();
    else
        group_.node().wake_at(now);
    batcher_.enqueue(owner, call->kind, call->encoded, call->deadline, std::move(on_response), route.pipe,
                     route.expected_result);
    if (send_alone) batcher_.flush();
}

PEERKIT_DECL void partition_client::on_success(call_state& call, byte_view body) {
    if (call.kind == request_kind::write_key || call.kind == request_kind::list_totals)
        return complete(call, std::string{as_text(body)});
    auto const response = msg::read_key_response::parse(body);
    if (!response) return complete(call, fail(data_error::malformed));
    complete(call, std::optional<std::string>{response->value});
}

PEERKIT_DECL void partition_client::on_failure(call_pointer const& call, error const& reason) {
    if (is_permanent(reason)) return complete(*call, fail(reason));
    if (reason == data_error::busy && !std::exchange(call->has_large_result, true))
        return submit(call, group_.node().now());
    if (storage_node const* const owner = choose_owner(*call);
        owner != nullptr && suggests_missed_gossip(reason, call->retries))
        group_.node().compare_with(owner->id);
    // An attempt cut short by the deadline says less about the cause than the one before it.
    if (call->retries == 0 || group_.node().now() < call->deadline) call->last_error = reason;
    schedule_retry(call);
}

PEERKIT_DECL void partition_client::wait_for_owner(call_pointer const& call) {
    if (group_.is_settled()) call->last_error = data_error::too_few_owners;
    schedule_retry(call);
}

PEERKIT_DECL void partition_client::schedule_retry(call_pointer const& call) {
    time_point const retry_at = std::min(group_.node().now() + retry_backoff(call->retries++), call->deadline);
    retries_.emplace(retry_at, call);
    group_.node().wake_at(retry_at);
}

PEERKIT_DECL void partition_client::complete(call_state& call, result<std::optional<std::string>> outcome) {
    if (call.pending_id != 0) pending_writes_.remove(call.pending_id);
    call.done(std::move(outcome));
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
