// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/streams/receive_buffer.hpp.
#ifndef PEERKIT_DATA_STREAMS_RECEIVE_BUFFER_IPP
#define PEERKIT_DATA_STREAMS_RECEIVE_BUFFER_IPP

#include <peerkit/data/streams/receive_buffer.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

PEERKIT_DECL bool receive_buffer::add(wire::detail::stream_chunk_request const& chunk) {
    std::uint64_t const bound = end_.value_or(limit());
    if (chunk.offset > bound || chunk.data.size() > bound - chunk.offset) return false;
    std::uint64_t const chunk_end = chunk.offset + chunk.data.size();
    auto const next = early_.lower_bound(chunk.offset);
    std::uint64_t const previous_end =
        next == early_.begin() ? received_ : std::prev(next)->first + std::prev(next)->second.size();
    if (chunk.is_end) {
        if (chunk.offset < previous_end || next != early_.end() || end_.value_or(chunk.offset) != chunk.offset)
            return false;
        end_ = chunk.offset;
    }
    if (chunk.data.empty() || chunk_end <= received_ || early_.contains(chunk.offset)) return true;
    if (chunk.offset < previous_end || (next != early_.end() && chunk_end > next->first)) return false;
    if (chunk.offset != received_) {
        if (early_.size() == max_early_chunks) return false;
        early_.try_emplace(chunk.offset, chunk.data.begin(), chunk.data.end());
        return true;
    }
    append(chunk.data);
    while (auto const following = early_.extract(received_)) append(following.mapped());
    return true;
}

PEERKIT_DECL std::size_t receive_buffer::read(byte_span into) {
    std::size_t total = 0;
    while (total < into.size() && !blocks_.empty()) {
        byte_view const unread = byte_view{blocks_.front()}.subspan(front_read_);
        std::size_t const size = std::min(unread.size(), into.size() - total);
        copy_bytes(unread.first(size), into.subspan(total));
        total += size;
        front_read_ = size == unread.size() ? 0 : front_read_ + size;
        if (size == unread.size()) blocks_.pop_front();
    }
    read_ += total;
    return total;
}

PEERKIT_DECL void receive_buffer::append(byte_view data) {
    if (blocks_.empty() || blocks_.back().size() >= min_block) blocks_.emplace_back();
    blocks_.back().insert(blocks_.back().end(), data.begin(), data.end());
    received_ += data.size();
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
