// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/streams/stream_machine.hpp.
#ifndef PEERKIT_DATA_STREAMS_STREAM_MACHINE_IPP
#define PEERKIT_DATA_STREAMS_STREAM_MACHINE_IPP

#include <peerkit/data/streams/stream_machine.hpp>
#include <peerkit/wire/detail/user_message.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <iterator>
#include <map>
#include <memory>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

PEERKIT_DECL result<void> stream_machine::check(stream_options const& options) {
    auto const bad = [](char const* field) { return fail(data_error::bad_option, 0, field); };
    if (options.receive_window < 64U << 10U || options.receive_window > 1U << 30U) return bad("receive_window");
    if (options.max_streams == 0) return bad("max_streams");
    if (options.max_streams_per_member == 0) return bad("max_streams_per_member");
    if (options.timeout < std::chrono::seconds{1}) return bad("timeout");
    return {};
}

PEERKIT_DECL result<std::uint64_t> stream_machine::listen(std::string_view name) {
    if (auto const checked = wire::check_topic(name); !checked) return fail(checked.error());
    if (find_listener(name) != nullptr) return fail(data_error::name_in_use);
    listener& added = listeners_[++last_listener_id_];
    added.name = name;
    added.resume = std::make_shared<host::continuation>([&added] { match(added); });
    return last_listener_id_;
}

PEERKIT_DECL void stream_machine::close_listener(std::uint64_t id) {
    auto const closed = listeners_.extract(id);
    if (!closed) return;
    for (stream_key const& key : closed.mapped().backlog) close(key);
    for (waiter<stream_key>& caller : closed.mapped().acceptors) caller.complete(fail(data_error::stream_closed));
}

PEERKIT_DECL void stream_machine::accept(std::uint64_t listener_id, waiter<stream_key> caller) {
    auto const found = listeners_.find(listener_id);
    if (found == listeners_.end()) return caller.complete(fail(data_error::stream_closed));
    listener& queues = found->second;
    drop_cancelled(queues);
    queues.acceptors.push_back(std::move(caller));
    if (queues.acceptors.size() == 1) match(queues);
}

PEERKIT_DECL void stream_machine::connect(node_id const& member, std::string_view name, waiter<stream_key> caller) {
    if (auto const checked = wire::check_topic(name); !checked) return caller.complete(fail(checked.error()));
    stream_key const key{member, node_.random() << 1U};
    auto const stream = add(key);
    if (!stream) return caller.complete(fail(stream.error()));
    connecting_[key] = std::move(caller);
    (*stream)->send(
        msg::open_stream_request{name, options_.receive_window}, control_timeout,
        [this, key](result<bytes> const& outcome) { on_connected(key, stream_end::parse_credit(outcome)); });
}

PEERKIT_DECL void stream_machine::close(stream_key key) {
    auto const closed = streams_.extract(key);
    if (!closed) return;
    send_reset(key, *closed.mapped());
    closed.mapped()->close();
}

PEERKIT_DECL std::function<std::size_t()> stream_machine::backlog(bool is_leaving) {
    std::map<stream_key, std::uint64_t> ends;
    for (auto const& [key, stream] : streams_) ends[key] = stream->written();
    return [this, is_leaving, ends = std::move(ends)] {
        std::size_t count = is_leaving ? lingering_.size() : 0;
        for (auto const& [key, end] : ends) {
            if (stream_end const* const stream = find(key); stream != nullptr && stream->is_sending_before(end))
                ++count;
        }
        return count;
    };
}

PEERKIT_DECL void stream_machine::on_request(node_id const& from, gossip::request_id id, byte_view payload) {
    auto const request = msg::request_envelope::parse(payload);
    auto const outcome = request ? handle({from, request->token}, *request) : fail(data_error::malformed);
    byte_sink response = outcome ? group::begin_response() : group::rejection(outcome.error());
    if (outcome) outcome->write(response);
    node_.respond(id, response.take());
}

PEERKIT_DECL void stream_machine::on_event(gossip::event const& event) {
    using enum gossip::event_kind;
    // A restarted peer resets the next chunk or keepalive itself. Its event may come after it has opened new streams.
    if (event.kind != member_dead && event.kind != member_left && event.kind != member_removed) return;
    for (auto it = streams_.lower_bound({event.subject}); it != streams_.end() && it->first.peer == event.subject; ++it)
        it->second->fail_with(data_error::stream_reset);
}

PEERKIT_DECL void stream_machine::on_tick() {
    for (auto const& [key, stream] : streams_) stream->advance();
}

PEERKIT_DECL void stream_machine::on_stop() {
    for (auto const& [key, stream] : streams_) send_reset(key, *stream);
    streams_.clear();
    listeners_.clear();
    connecting_.clear();
}

PEERKIT_DECL std::string_view stream_machine::check_invariants() const {
    if (streams_.size() > options_.max_streams) return "there are too many streams";
    for (auto const& [key, stream] : streams_) {
        if (std::string_view const broken = stream->check_invariants(); !broken.empty()) return broken;
    }
    return {};
}

PEERKIT_DECL stream_machine::listener* stream_machine::find_listener(std::string_view name) {
    auto const found =
        std::ranges::find_if(listeners_, [name](auto const& entry) { return entry.second.name == name; });
    return found == listeners_.end() ? nullptr : &found->second;
}

PEERKIT_DECL result<stream_end*> stream_machine::add(stream_key const& key) {
    auto const first = streams_.lower_bound({key.peer});
    auto const with_peer = std::distance(first, streams_.upper_bound({key.peer, ~std::uint64_t{0}}));
    if (streams_.size() >= options_.max_streams)
        return fail_over_limit(data_error::stream_limit, streams_.size() + 1, options_.max_streams);
    if (static_cast<std::size_t>(with_peer) >= options_.max_streams_per_member)
        return fail_over_limit(data_error::stream_limit, options_.max_streams_per_member + 1,
                               options_.max_streams_per_member);
    auto const scheduler = with_peer == 0 ? std::make_shared<stream_scheduler>(node_) : first->second->scheduler();
    auto const [added, is_new] = streams_.emplace(key, std::make_shared<stream_end>(node_, key, options_, scheduler));
    if (!is_new) return fail(data_error::malformed);
    return added->second.get();
}

PEERKIT_DECL result<msg::stream_credit_response> stream_machine::handle(stream_key const& key,
                                                                        msg::request_envelope const& request) {
    stream_end* const stream = find(key);
    if (request.kind == request_kind::open_stream) {
        auto const open = msg::open_stream_request::parse(request.body);
        if (open && (key.id & 1U) != 0) return on_open(key, *open);
    } else if (stream == nullptr) {
        auto const closed = lingering_.find(key);
        return fail(data_error::stream_reset, closed == lingering_.end() ? 0 : closed->second + 1);
    } else if (request.kind == request_kind::stream_chunk) {
        if (auto const chunk = msg::stream_chunk_request::parse(request.body)) return stream->on_chunk(*chunk);
    } else if (auto const reset = msg::reset_stream_request::parse(request.body);
               reset && request.kind == request_kind::reset_stream) {
        stream->on_reset(*reset);
        return msg::stream_credit_response{};
    }
    return fail(data_error::malformed);
}

PEERKIT_DECL result<msg::stream_credit_response> stream_machine::on_open(stream_key const& key,
                                                                         msg::open_stream_request const& request) {
    listener* const target = find_listener(request.name);
    if (target == nullptr) return fail(data_error::no_listener);
    // A listener that has stopped accepting must leave room for the others.
    std::size_t const max_backlog = options_.max_streams - options_.max_streams / 2;
    drop_cancelled(*target);
    if (target->backlog.size() >= max_backlog + target->acceptors.size())
        return fail_over_limit(data_error::stream_limit, max_backlog + 1, max_backlog);
    auto const stream = add(key);
    if (!stream) return fail(stream.error());
    (*stream)->on_credit(request.limit);
    (*stream)->advance();
    target->backlog.push_back(key);
    if (!target->acceptors.empty()) node_.post(target->resume);
    return msg::stream_credit_response{options_.receive_window};
}

PEERKIT_DECL void stream_machine::on_connected(stream_key const& key, result<std::uint64_t> const& credit) {
    waiter<stream_key> caller = std::move(connecting_.extract(key).mapped());
    if (!credit) caller.complete(fail(credit.error()));
    if (!caller.is_pending()) return close(key);
    find(key)->on_credit(*credit);
    find(key)->advance();
    caller.complete(key);
}

PEERKIT_DECL void stream_machine::send_reset(stream_key const& key, stream_end const& stream) {
    if (stream.was_reset()) return;
    if (stream.is_established() && lingering_.size() < options_.max_streams) lingering_[key] = stream.received();
    // If this is lost, the peer's next keepalive is refused instead.
    stream.send(msg::reset_stream_request{stream.received()}, control_timeout,
                [this, key](result<bytes> const&) { lingering_.erase(key); });
}

PEERKIT_DECL void stream_machine::drop_cancelled(listener& queues) {
    std::erase_if(queues.acceptors, [](waiter<stream_key> const& caller) { return !caller.is_pending(); });
}

PEERKIT_DECL void stream_machine::match(listener& queues) {
    drop_cancelled(queues);
    if (queues.acceptors.empty() || queues.backlog.empty()) return;
    queues.acceptors.front().complete(queues.backlog.front());
    queues.acceptors.pop_front();
    queues.backlog.pop_front();
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
