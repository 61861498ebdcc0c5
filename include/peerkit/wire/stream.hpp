// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Frames in a byte stream: each has its length in front.
#ifndef PEERKIT_WIRE_STREAM_HPP
#define PEERKIT_WIRE_STREAM_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/wire/envelope.hpp>
#include <peerkit/wire/error.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace wire {

/// The size of the length in front of each frame.
inline constexpr std::size_t stream_prefix = 4;
/// The size of the shortest frame of a stream: one message without content, and the tag.
inline constexpr std::size_t least_stream_frame = message_head + envelope::tail;

/// Writes the length of a frame into the bytes in front of it.
PEERKIT_DECL void write_stream_prefix(std::span<std::byte, stream_prefix> to, std::size_t frame_size) noexcept;

/// Splits a byte stream into frames, however the stream is divided into chunks. It stores at most one frame, and only
/// as much of it as has arrived. Not thread safe.
///
/// @par Example
/// @code
/// splitter.feed(chunk);
/// for (;;) {
///     auto const frame = splitter.next();
///     if (!frame) return refuse(frame.error());
///     if (frame->empty()) break; // read the next chunk
///     handle(*frame);
/// }
/// @endcode
class frame_splitter {
public:
    /// Adds the next chunk of the stream. Call it only at the beginning and after `next` has returned an empty frame;
    /// otherwise the rest of the previous chunk is lost. The bytes must stay unchanged until `next` returns an empty
    /// frame again.
    void feed(byte_view chunk) noexcept {
        rest_ = chunk;
        writable_ = {};
    }
    /// Like `feed`, but a frame that lies wholly within the chunk is returned in place instead of being copied.
    void feed_in_place(byte_span chunk) noexcept { rest_ = writable_ = chunk; }

    /// Returns the next frame without its length; an empty span if more bytes are needed. The frame is valid until the
    /// next call, and may be changed.
    /// @par Errors
    /// `bad_length` for an impossible length, then and in all later calls
    [[nodiscard]] PEERKIT_DECL result<byte_span> next();

    /// Returns true if no frame is incomplete, so that the stream may end here.
    [[nodiscard]] PEERKIT_DECL bool at_boundary() const noexcept;
    /// Returns how many bytes are allocated.
    [[nodiscard]] std::size_t memory() const noexcept { return frame_.capacity(); }

private:
    [[nodiscard]] PEERKIT_DECL byte_view take(std::size_t wanted) noexcept;

    byte_view rest_;
    byte_span writable_; ///< the whole chunk, if it may be changed
    std::array<std::byte, stream_prefix> prefix_{};
    std::size_t prefix_size_ = 0;
    std::vector<std::byte> frame_;
    bool done_ = false;
};

} // namespace wire
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/wire/detail/stream.ipp>
#endif

#endif
