// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/streams/stream_end.hpp.
#ifndef PEERKIT_DATA_STREAMS_STREAM_END_IPP
#define PEERKIT_DATA_STREAMS_STREAM_END_IPP

#include <peerkit/data/streams/stream_end.hpp>
#include <peerkit/gossip/error.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

PEERKIT_DECL void stream_end::read(byte_span into, waiter<std::size_t> caller) {
    // As on a socket, an empty read may overlap another. Asio's TLS stream ends some of its writes with one.
    if (into.empty()) return caller.complete(0);
    if (reader_.is_pending()) return caller.complete(fail(data_error::operation_pending));
    read_buffer_ = into;
    reader_ = std::move(caller);
    if (can_read()) complete_read();
    advance();
}

PEERKIT_DECL void stream_end::write(byte_view from, waiter<std::size_t> caller) {
    if (is_finishing_) return caller.complete(fail(data_error::stream_closed));
    if (from.empty()) return caller.complete(0);
    if (writer_.is_pending()) return caller.complete(fail(data_error::operation_pending));
    write_buffer_ = from;
    writer_ = std::move(caller);
    if (can_write()) complete_write();
    advance();
}

PEERKIT_DECL void stream_end::finish(waiter<void> caller) {
    if (writer_.is_pending() || finisher_.is_pending()) return caller.complete(fail(data_error::operation_pending));
    if (!failure_ && !std::exchange(is_finishing_, true)) {
        add_chunk();
        ++written_;
    }
    finisher_ = std::move(caller);
    advance();
}

PEERKIT_DECL void stream_end::fail_with(error const& reason) {
    if (!failure_) failure_ = reason;
    outgoing_.clear();
    busy_mark_.reset();
    complete_calls();
}

PEERKIT_DECL void stream_end::close() {
    if (reader_.is_pending()) reader_.complete(fail(data_error::stream_closed));
    if (writer_.is_pending()) writer_.complete(fail(data_error::stream_closed));
    fail_with(data_error::stream_closed);
}

PEERKIT_DECL void stream_end::on_credit(std::uint64_t limit) {
    scheduler_->last_heard = last_heard_ = node_.now();
    send_limit_ = std::max(send_limit_, limit);
}

PEERKIT_DECL result<msg::stream_credit_response> stream_end::on_chunk(msg::stream_chunk_request const& chunk) {
    if (!failure_ && !incoming_.add(chunk)) fail_with(data_error::malformed);
    if (failure_) return fail(data_error::stream_reset);
    on_credit(chunk.limit);
    granted_ = incoming_.limit();
    advance();
    return msg::stream_credit_response{granted_};
}

PEERKIT_DECL void stream_end::on_reset(msg::reset_stream_request const& reset) {
    // A peer that knows the length may close without waiting for the end.
    if (!failure_ && reset.received == written_ - (is_finishing_ ? 1U : 0U)) is_delivered_ = true;
    fail_with(data_error::stream_reset);
}

PEERKIT_DECL void stream_end::advance() {
    complete_calls();
    if (failure_ || !is_established()) return;
    time_point const now = node_.now();
    // Keepalives are datagrams, so they do not show that chunks get through.
    time_point const silent_since =
        outgoing_.empty() ? scheduler_->last_heard : std::max(busy_since_, scheduler_->stalled_since);
    time_point const deadline = saturating_add(silent_since, options_.timeout);
    if (now >= deadline) return fail_with(data_error::stream_stalled);
    node_.wake_at(deadline);
    if (now < retry_at_) return node_.wake_at(retry_at_);
    request_turn();
    scheduler_->run();

    if (is_keepalive_in_flight_) return;
    time_point const keepalive_at = outgoing_.empty() ? next_keepalive() : never;
    bool const owes_credit = !incoming_.is_complete() && incoming_.limit() - granted_ >= options_.receive_window / 4;
    if (owes_credit || now >= keepalive_at)
        send_keepalive();
    else
        node_.wake_at(keepalive_at);
}

PEERKIT_DECL result<std::uint64_t> stream_end::parse_credit(result<bytes> const& outcome) {
    using enum data_error;
    if (!outcome && outcome.error() != gossip::gossip_error::request_refused) return fail(outcome.error());
    // A member without streams declines the request, unless its application answers every message topic.
    auto const envelope = outcome ? msg::response_envelope::parse(*outcome) : std::nullopt;
    if (!envelope) return fail(streams_unsupported);
    auto const reason = static_cast<data_error>(envelope->status);
    if (reason == no_listener || reason == stream_limit || reason == stream_reset)
        return fail(reason, envelope->error_detail);
    auto const credit = msg::stream_credit_response::parse(envelope->body);
    if (!credit) return fail(streams_unsupported);
    return credit->limit;
}

PEERKIT_DECL std::string_view stream_end::check_invariants() const {
    if (written_ - (is_finishing_ ? 1U : 0U) > send_limit_) return "a stream has exceeded its credit";
    if ((can_read() || (can_write() && outgoing_.empty())) && !is_resuming_)
        return "a call waits although it could complete";
    std::uint64_t offset = outgoing_.empty() ? written_ : outgoing_.front().offset;
    for (outgoing_chunk const& chunk : outgoing_) {
        if (chunk.offset != offset) return "a stream's chunks are not contiguous";
        offset += std::max<std::size_t>(chunk.data.size(), 1);
    }
    return offset == written_ ? "" : "a stream has lost queued bytes";
}

PEERKIT_DECL bool stream_end::can_read() const {
    return reader_.is_pending() && (!incoming_.empty() || incoming_.is_complete() || failure_);
}

PEERKIT_DECL bool stream_end::can_write() const { return writer_.is_pending() && (failure_ || write_space() != 0); }

PEERKIT_DECL void stream_end::complete_read() {
    if (failure_ && incoming_.empty() && !incoming_.is_complete()) return reader_.complete(fail(*failure_));
    reader_.complete(incoming_.read(read_buffer_));
}

PEERKIT_DECL void stream_end::complete_write() {
    is_delivered_ = false;
    if (failure_) return writer_.complete(fail(*failure_));
    writer_.complete(enqueue(write_buffer_));
}

PEERKIT_DECL void stream_end::complete_calls() {
    if ((can_read() || can_write()) && !std::exchange(is_resuming_, true)) node_.post(resume_);
    if (finisher_.is_pending() && (is_delivered_ || failure_))
        finisher_.complete(is_delivered_ ? result<void>{} : fail(*failure_));
}

/// Completes only one call, because its handler may cancel the other.
PEERKIT_DECL void stream_end::resume() {
    is_resuming_ = false;
    if (can_write())
        complete_write();
    else if (can_read())
        complete_read();
    advance();
}

PEERKIT_DECL std::size_t stream_end::write_space() const {
    std::uint64_t const acked = outgoing_.empty() ? written_ : outgoing_.front().offset;
    std::uint64_t const limit = std::min(send_limit_, acked + scheduler_->buffer_size());
    bool const can_extend = can_extend_last_chunk();
    if (written_ >= limit || (!can_extend && outgoing_.size() == receive_buffer::max_early_chunks)) return 0;
    std::size_t const in_chunk = scheduler_->chunk_size() - (can_extend ? outgoing_.back().data.size() : 0);
    return static_cast<std::size_t>(std::min<std::uint64_t>(in_chunk, limit - written_));
}

PEERKIT_DECL bool stream_end::can_extend_last_chunk() const {
    return !outgoing_.empty() && outgoing_.back().state == chunk_state::filling &&
           outgoing_.back().data.size() < scheduler_->chunk_size();
}

PEERKIT_DECL std::size_t stream_end::enqueue(byte_view data) {
    std::size_t total = 0;
    while (std::size_t const size = std::min(data.size() - total, write_space())) {
        if (!can_extend_last_chunk()) {
            add_chunk();
            if (total != 0) outgoing_.back().data.reserve(scheduler_->chunk_size());
        }
        bytes& last = outgoing_.back().data;
        byte_view const part = data.subspan(total, size);
        last.insert(last.end(), part.begin(), part.end());
        total += size;
        written_ += size;
    }
    return total;
}

PEERKIT_DECL void stream_end::add_chunk() {
    if (outgoing_.empty()) {
        busy_since_ = node_.now();
        busy_mark_ = scheduler_->mark_busy();
    }
    outgoing_.push_back({written_});
}

PEERKIT_DECL stream_end::outgoing_chunk* stream_end::next_chunk() {
    auto const next = std::ranges::find_if(outgoing_, [](outgoing_chunk const& chunk) {
        return chunk.state == chunk_state::filling || chunk.state == chunk_state::failed;
    });
    if (next == outgoing_.end() || node_.now() < retry_at_) return nullptr;
    // Nagle's algorithm: behind chunks in flight, one that may still grow waits a little.
    bool const can_grow =
        next != outgoing_.begin() && &*next == &outgoing_.back() && !is_finishing_ && can_extend_last_chunk();
    if (!can_grow || node_.now() >= scheduler_->pipe().next_partial()) return &*next;
    node_.wake_at(scheduler_->pipe().next_partial());
    return nullptr;
}

PEERKIT_DECL void stream_end::request_turn() {
    outgoing_chunk* const next = is_awaiting_turn_ ? nullptr : next_chunk();
    if (next == nullptr) return;
    // An interactive stream does not wait for the bulk ones. Nor does the end marker, which takes up no window: those
    // of many streams would otherwise pile up in the queue, and then flood a slow link in one burst.
    bool const is_interactive = outgoing_.size() == 1 && next->data.size() <= limits::datagram_payload;
    if (is_interactive || next->data.empty()) return send_chunk(*next);
    is_awaiting_turn_ = true;
    scheduler_->enqueue(weak_from_this());
}

PEERKIT_DECL void stream_end::take_turn() {
    is_awaiting_turn_ = false;
    if (outgoing_chunk* const next = next_chunk()) send_chunk(*next);
    request_turn();
}

PEERKIT_DECL void stream_end::send_chunk(outgoing_chunk& chunk) {
    chunk.state = chunk_state::in_flight;
    auto on_done = [weak = weak_from_this(), scheduler = scheduler_,
                    offset = chunk.offset](result<bytes> const& outcome) {
        if (outcome) scheduler->stalled_since = never;
        if (auto const self = weak.lock()) self->on_chunk_response(offset, outcome);
        scheduler->run();
    };
    send(msg::stream_chunk_request{chunk.offset, incoming_.limit(), chunk.data.empty(), chunk.data},
         {options_.timeout, true}, scheduler_->pipe().track(chunk.data.size(), std::move(on_done)));
}

/// While other streams hear from the peer, a keepalive only has to reveal a lost reset, and is rare. Rounding lets
/// those of many streams share datagrams.
PEERKIT_DECL time_point stream_end::next_keepalive() const noexcept {
    duration const period = options_.timeout / keepalives_per_timeout;
    time_point const latest = std::min(saturating_add(scheduler_->last_heard, period + period / 2),
                                       saturating_add(last_heard_, options_.timeout));
    return latest - latest.time_since_epoch() % period;
}

PEERKIT_DECL void stream_end::send_keepalive() {
    is_keepalive_in_flight_ = true;
    std::uint64_t const limit = incoming_.limit();
    send(msg::stream_chunk_request{.limit = limit}, {options_.timeout, true},
         [weak = weak_from_this(), limit](result<bytes> const& outcome) {
             auto const self = weak.lock();
             if (!self) return;
             self->is_keepalive_in_flight_ = false;
             if (self->on_response(outcome)) self->granted_ = std::max(self->granted_, limit);
             self->advance();
         });
}

PEERKIT_DECL void stream_end::on_chunk_response(std::uint64_t offset, result<bytes> const& outcome) {
    bool const is_acked = on_response(outcome);
    if (failure_) return;
    if (!is_acked) {
        bool const has_timed_out = !outcome && (outcome.error() == gossip::gossip_error::request_timed_out ||
                                                outcome.error() == gossip::gossip_error::no_path);
        duration const silence = std::min<duration>(options_.timeout, std::chrono::milliseconds{limits::patience});
        scheduler_->stalled_since =
            std::min(scheduler_->stalled_since, node_.now() - (has_timed_out ? silence : duration{}));
        node_.wake_at(saturating_add(scheduler_->stalled_since, options_.timeout)); // for the streams behind this one
    }
    std::ranges::lower_bound(outgoing_, offset, {}, &outgoing_chunk::offset)->state =
        is_acked ? chunk_state::acked : chunk_state::failed;
    while (!outgoing_.empty() && outgoing_.front().state == chunk_state::acked) outgoing_.pop_front();
    if (outgoing_.empty()) busy_mark_.reset();
    is_delivered_ = is_finishing_ && outgoing_.empty();
    advance();
}

PEERKIT_DECL bool stream_end::on_response(result<bytes> const& outcome) {
    auto const credit = parse_credit(outcome);
    if (credit) {
        failures_ = 0;
        on_credit(*credit);
    } else if (credit.error() == data_error::stream_reset || credit.error() == data_error::streams_unsupported) {
        // The detail is one more than the bytes received, or 0 if the peer no longer knows the stream.
        if (credit.error().position() != 0) on_reset({credit.error().position() - 1});
        fail_with(data_error::stream_reset);
    } else {
        retry_at_ = node_.now() + retry_backoff(failures_++);
    }
    return credit.has_value();
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
