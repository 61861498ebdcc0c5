// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of wire/stream.hpp.
#ifndef PEERKIT_WIRE_DETAIL_STREAM_IPP
#define PEERKIT_WIRE_DETAIL_STREAM_IPP

#include <peerkit/wire/stream.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace wire {

PEERKIT_DECL result<byte_span> frame_splitter::next() {
    if (done_) {
        frame_.clear();
        prefix_size_ = 0;
        done_ = false;
    }
    if (prefix_size_ < stream_prefix) {
        byte_view const head = take(stream_prefix - prefix_size_);
        copy_bytes(head, byte_span{prefix_}.subspan(prefix_size_));
        prefix_size_ += head.size();
        if (prefix_size_ < stream_prefix) return byte_span{};
    }
    std::size_t const size = load_big<std::uint32_t>(prefix_.data());
    if (size < least_stream_frame || size > limits::stream_frame)
        return fail(wire_error::bad_length, size, "stream frame");
    if (!writable_.empty() && frame_.empty() && rest_.size() >= size) {
        byte_span const whole = writable_.last(rest_.size()).first(size);
        rest_ = rest_.subspan(size);
        done_ = true;
        return whole;
    }
    byte_view const part = take(size - frame_.size());
    if (frame_.capacity() < frame_.size() + part.size()) {
        frame_.reserve(std::min(size, std::max(frame_.size() + part.size(), 2 * frame_.capacity())));
    }
    frame_.insert(frame_.end(), part.begin(), part.end());
    if (frame_.size() < size) return byte_span{};
    done_ = true;
    return byte_span{frame_};
}

PEERKIT_DECL bool frame_splitter::at_boundary() const noexcept {
    return done_ ? rest_.empty() : prefix_size_ == 0 && rest_.empty();
}

PEERKIT_DECL byte_view frame_splitter::take(std::size_t wanted) noexcept {
    byte_view const taken = rest_.first(std::min(wanted, rest_.size()));
    rest_ = rest_.subspan(taken.size());
    return taken;
}

PEERKIT_DECL void write_stream_prefix(std::span<std::byte, stream_prefix> to, std::size_t frame_size) noexcept {
    store_big(to.data(), static_cast<std::uint32_t>(frame_size));
}

} // namespace wire
PEERKIT_END_NAMESPACE

#endif
