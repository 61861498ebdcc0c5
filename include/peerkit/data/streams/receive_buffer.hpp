// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Reassembles the incoming half of a stream.
#ifndef PEERKIT_DATA_STREAMS_RECEIVE_BUFFER_HPP
#define PEERKIT_DATA_STREAMS_RECEIVE_BUFFER_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/data/detail/host.hpp>
#include <peerkit/data/streams/stream_messages.hpp>
#include <peerkit/detail/config.hpp>

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// Orders chunks by offset and discards duplicates. A retransmission has the boundaries of its original.
/// Invariant: read <= received <= read + window.
class receive_buffer {
public:
    /// How many chunks may arrive ahead of a missing one.
    static constexpr std::size_t max_early_chunks = 128;

    explicit receive_buffer(std::size_t window) noexcept : window_{window} {}

    /// The offset up to which the peer may send.
    [[nodiscard]] std::uint64_t limit() const noexcept { return read_ + window_; }
    [[nodiscard]] std::uint64_t received() const noexcept { return received_; }
    [[nodiscard]] bool empty() const noexcept { return read_ == received_; }
    /// Whether the end of the stream has arrived, with everything before it.
    [[nodiscard]] bool is_complete() const noexcept { return end_ == received_; }

    /// Returns false if the chunk violates the protocol.
    [[nodiscard]] PEERKIT_DECL bool add(wire::detail::stream_chunk_request const& chunk);
    PEERKIT_DECL std::size_t read(byte_span into);

private:
    /// Smaller chunks share an allocation, so that bookkeeping cannot outweigh the data.
    static constexpr std::size_t min_block = 4'096;

    PEERKIT_DECL void append(byte_view data);

    std::size_t window_;
    std::uint64_t read_ = 0, received_ = 0;
    std::optional<std::uint64_t> end_;
    std::deque<bytes> blocks_;
    std::size_t front_read_ = 0;
    std::map<std::uint64_t, bytes> early_;
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/streams/receive_buffer.ipp>
#endif

#endif
