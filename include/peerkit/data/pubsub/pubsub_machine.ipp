// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/pubsub/pubsub_machine.hpp.
#ifndef PEERKIT_DATA_PUBSUB_PUBSUB_MACHINE_IPP
#define PEERKIT_DATA_PUBSUB_PUBSUB_MACHINE_IPP

#include <peerkit/data/pubsub/pubsub_machine.hpp>
#include <peerkit/gossip/error.hpp>
#include <peerkit/wire/detail/user_message.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

PEERKIT_DECL result<void> pubsub_machine::check(topic_options const& options) {
    if (options.queue_bytes < min_queue_bytes) return fail(data_error::bad_option, 0, "queue_bytes");
    if (options.total_bytes < options.queue_bytes) return fail(data_error::bad_option, 0, "total_bytes");
    if (options.stall_timeout <= duration::zero()) return fail(data_error::bad_option, 0, "stall_timeout");
    return {};
}

PEERKIT_DECL pubsub_machine::pubsub_machine(host& node, topic_options const& options,
                                            std::function<void(received_batch)> deliver)
    : group_{node, options.members}, publisher_{group_, options, counters_},
      subscriber_{group_, counters_, std::move(deliver)}, max_waiting_bytes_{options.total_bytes} {
    publisher_.on_progress = [this] { resume_soon(); };
    for (auto const& [member, participant] : group_.members()) publisher_.on_member_changed(member);
}

PEERKIT_DECL result<void> pubsub_machine::subscribe(std::string const& prefix) {
    if (auto const checked = prefix.empty() ? result<void>{} : wire::check_topic(prefix); !checked) return checked;
    if (auto const added = subscriber_.add(prefix); !added) return added;
    publisher_.on_subscribed(prefix);
    return {};
}

PEERKIT_DECL void pubsub_machine::unsubscribe(std::string const& prefix) {
    if (subscriber_.remove(prefix)) publisher_.on_unsubscribed(prefix);
}

PEERKIT_DECL result<void> pubsub_machine::publish_now(std::string_view topic, byte_view payload) {
    if (auto const checked = check(topic, payload); !checked) return checked;
    if (!publisher_.make_room(topic, payload.size(), publisher::service::best_effort)) {
        publisher_.report_full_queue(topic);
        return fail(data_error::queue_full);
    }
    publisher_.publish(topic, payload, publisher::service::best_effort);
    return {};
}

PEERKIT_DECL bool pubsub_machine::try_publish(std::string_view topic, byte_view payload) {
    // A small message must not overtake a larger one that is waiting on the same topic.
    if (waiting_.contains(topic) || !publisher_.make_room(topic, payload.size(), publisher::service::reliable))
        return false;
    publisher_.publish(topic, payload, publisher::service::reliable);
    return true;
}

PEERKIT_DECL void pubsub_machine::publish(std::string topic, bytes payload, duration timeout, waiter<void> caller) {
    if (auto const checked = check(topic, payload); !checked) return caller.complete(checked);
    if (try_publish(topic, payload)) return caller.complete({});
    if (waiting_bytes_ + payload.size() + call_overhead > max_waiting_bytes_)
        return caller.complete(fail(data_error::queue_full));
    waiting_bytes_ += payload.size() + call_overhead;
    time_point const deadline = saturating_add(group_.node().now(), timeout);
    waiting_[topic].emplace(++last_call_id_, waiting_call{std::move(payload), deadline, std::move(caller)});
    deadlines_.emplace(std::pair{deadline, last_call_id_}, std::move(topic));
    group_.node().wake_at(deadline);
}

PEERKIT_DECL std::function<std::size_t()> pubsub_machine::backlog(bool is_leaving) {
    // Waiting calls have not been accepted, so a leaving node fails them instead of draining them.
    while (is_leaving && !deadlines_.empty()) {
        auto const& [key, topic] = *deadlines_.begin();
        complete(topic, key.second, fail(gossip::gossip_error::not_running, 0, "leave"));
    }
    return publisher_.backlog();
}

PEERKIT_DECL void pubsub_machine::on_request(node_id const& from, gossip::request_id id, byte_view payload) {
    auto request = group_.accept(from, id, payload);
    if (!request) return;
    if (request->kind == request_kind::batch) return group_.dispatch<msg::batch_request>(*request, subscriber_);
    if (request->kind == request_kind::fetch_batch)
        return group_.dispatch<msg::fetch_batch_request>(*request, subscriber_);
    group_.reject(id, data_error::malformed);
}

PEERKIT_DECL void pubsub_machine::on_event(gossip::event const& event) {
    if (group_.on_event(event)) publisher_.on_member_changed(event.subject);
}

PEERKIT_DECL void pubsub_machine::on_tick() {
    group_.on_tick();
    subscriber_.on_tick();
    while (!deadlines_.empty()) {
        auto const& [key, topic] = *deadlines_.begin();
        auto const [deadline, id] = key;
        if (deadline > group_.node().now()) break;
        publisher_.report_full_queue(topic);
        complete(topic, id, fail(data_error::queue_full));
    }
    // A subscriber that stalls or dies frees space without sending a response.
    resume_soon();
    publisher_.on_tick();
    if (!deadlines_.empty()) group_.node().wake_at(deadlines_.begin()->first.first);
}

PEERKIT_DECL void pubsub_machine::on_stop() {
    group_.stop();
    deadlines_.clear();
    waiting_.clear();
}

PEERKIT_DECL result<void> pubsub_machine::check(std::string_view topic, byte_view payload) {
    if (payload.size() > most_message)
        return fail_over_limit(data_error::value_too_large, payload.size(), most_message, "message");
    return wire::check_topic(topic);
}

PEERKIT_DECL void pubsub_machine::resume_soon() {
    if (!waiting_.empty() && !std::exchange(is_resuming_, true)) group_.node().post(resume_);
}

PEERKIT_DECL void pubsub_machine::publish_waiting() {
    is_resuming_ = false;
    for (auto it = waiting_.begin(); it != waiting_.end();) {
        std::string const topic = it->first;
        auto const& [id, call] = *it->second.begin();
        if (!call.caller.is_pending()) {
            complete(topic, id, fail(data_error::queue_full));
        } else if (publisher_.make_room(topic, call.payload.size(), publisher::service::reliable)) {
            publisher_.publish(topic, call.payload, publisher::service::reliable);
            complete(topic, id, {});
        } else {
            ++it;
            continue;
        }
        it = waiting_.lower_bound(topic); // completing the call may have erased this topic's queue
    }
}

PEERKIT_DECL void pubsub_machine::complete(std::string topic, call_id id, result<void> outcome) {
    auto const queue = waiting_.find(topic);
    waiting_call call = std::move(queue->second.extract(id).mapped());
    if (queue->second.empty()) waiting_.erase(queue);
    deadlines_.erase({call.deadline, id});
    waiting_bytes_ -= call.payload.size() + call_overhead;
    call.caller.complete(outcome);
}

PEERKIT_DECL std::string_view pubsub_machine::check_invariants() const {
    std::size_t calls = 0, size = 0;
    for (auto const& [topic, queue] : waiting_) {
        if (queue.empty()) return "pub/sub: a topic has an empty queue of waiting calls";
        for (auto const& [id, call] : queue) {
            auto const indexed = deadlines_.find({call.deadline, id});
            if (indexed == deadlines_.end() || indexed->second != topic) return "pub/sub: a call has no deadline";
            size += call.payload.size() + call_overhead;
        }
        calls += queue.size();
    }
    if (calls != deadlines_.size()) return "pub/sub: a deadline has no call";
    if (size != waiting_bytes_) return "pub/sub: waiting bytes are miscounted";
    if (size > max_waiting_bytes_) return "pub/sub: waiting calls exceed their limit";
    if (auto const broken = publisher_.check_invariants(); !broken.empty()) return broken;
    return subscriber_.check_invariants();
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
