// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/pubsub/topic_log.hpp.
#ifndef PEERKIT_DATA_PUBSUB_TOPIC_LOG_IPP
#define PEERKIT_DATA_PUBSUB_TOPIC_LOG_IPP

#include <peerkit/data/pubsub/topic_log.hpp>

#include <algorithm>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

PEERKIT_DECL void topic_log::append(std::string_view suffix, byte_view payload, time_point now) {
    // `most_message` leaves enough of a request for the headers and one message's framing.
    if (empty() || chunks_.back().messages.size() + suffix.size() + payload.size() > most_message) {
        // Expect a chunk like the previous one, which saves copying it as it grows.
        std::size_t const expected = empty() ? 0 : chunks_.back().messages.size();
        chunks_.push_back({end_});
        chunks_.back().messages.reserve(expected);
    }
    chunk& last = chunks_.back();
    wire::detail::write_message(last.messages, suffix, payload);
    last.last_append = now;
    end_ = {end_.sequence + 1, last.begin.offset + last.messages.size()};
}

PEERKIT_DECL topic_log::range topic_log::batch_at(stream_position from) const {
    from = std::max(from, begin());
    if (from == end_) return {from, from};
    std::size_t const index = index_of(from);
    chunk const& containing = chunks_[index];
    auto const skip = static_cast<std::size_t>(from.offset - containing.begin.offset);
    return {from, end_of(index), containing.messages.bytes().subspan(skip)};
}

PEERKIT_DECL stream_position topic_log::position_of(std::uint64_t sequence) const {
    if (sequence == end_.sequence) return end_;
    std::size_t const index = index_of({sequence, end_.offset});
    chunk const& containing = chunks_[index];
    byte_view const rest =
        wire::detail::skip_messages(containing.messages.bytes(), sequence - containing.begin.sequence);
    return {sequence, end_of(index).offset - rest.size()};
}

PEERKIT_DECL digest topic_log::hash_of(range const& batch, host const& node) {
    chunk& containing = chunks_[index_of(batch.begin)];
    if (containing.hashed_begin != batch.begin.sequence || containing.hashed_end != batch.end.sequence) {
        containing.hashed_begin = batch.begin.sequence;
        containing.hashed_end = batch.end.sequence;
        containing.hash = node.hash(batch.messages);
    }
    return containing.hash;
}

PEERKIT_DECL std::size_t topic_log::index_of(stream_position position) const {
    auto const after = std::ranges::upper_bound(chunks_, position, {}, &chunk::begin);
    return static_cast<std::size_t>(after - chunks_.begin()) - 1;
}

PEERKIT_DECL std::string_view topic_log::check_invariants() const {
    for (std::size_t i = 0; i < chunks_.size(); ++i) {
        chunk const& current = chunks_[i];
        if (current.begin.sequence >= end_of(i).sequence) return "topic log: a chunk has no messages";
        if (current.begin.offset + current.messages.size() != end_of(i).offset)
            return "topic log: chunks are not contiguous";
    }
    return {};
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
