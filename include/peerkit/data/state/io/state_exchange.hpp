// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// One anti-entropy round of a shared state, over a stream.
#ifndef PEERKIT_DATA_STATE_IO_STATE_EXCHANGE_HPP
#define PEERKIT_DATA_STATE_IO_STATE_EXCHANGE_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/io/cancellation.hpp>
#include <peerkit/net/streams.hpp>

#include <asio/awaitable.hpp>

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// Push-pull anti-entropy that skips what the other side already has. Each side first sends a `summary`. If the hashes
/// differ, the responder sends its state and the initiator merges it. The initiator then sends its earlier state back,
/// unless the merge has shown that the responder lacks nothing. The responder ends the stream once it has merged that.
///
/// Only one side writes at a time, so neither can block on a full window. docs/internals/wire.md has the layout.
class state_exchange {
public:
    /// The functions fail instead of throwing, and after `stop`.
    struct replica {
        std::function<result<std::string>()> snapshot;
        std::function<result<void>(byte_view)> merge;
        std::shared_ptr<stop_state> stop;
        std::size_t max_bytes;
        bool is_ready;
    };

    PEERKIT_DECL state_exchange(stream connection, replica local);

    /// Returns whether the responder was ready, once both sides have merged.
    [[nodiscard]] PEERKIT_DECL asio::awaitable<result<bool>> initiate();
    [[nodiscard]] PEERKIT_DECL asio::awaitable<result<void>> respond();

private:
    using digest = std::array<std::byte, 32>;
    struct summary {
        static constexpr std::uint8_t format = 1;
        static constexpr std::size_t encoded_size = 1 + 1 + 8 + sizeof(digest);

        bool is_ready = false;
        std::uint64_t size = 0;
        digest hash{};
    };
    /// Keepalives hold an idle stream open, so a peer that stops taking part needs a timeout of its own.
    static constexpr std::chrono::seconds idle_timeout{30};
    /// The work between two turns of the event loop.
    static constexpr std::size_t slice = std::size_t{1} << 20U;

    /// Takes a snapshot into `own_`, swaps summaries, and returns whether the states differ.
    [[nodiscard]] PEERKIT_DECL asio::awaitable<result<bool>> compare();
    [[nodiscard]] PEERKIT_DECL asio::awaitable<digest> hash_of(std::string const& state);
    [[nodiscard]] PEERKIT_DECL asio::awaitable<result<void>> send(byte_view bytes);
    /// Returns false if the stream ends cleanly before the first byte.
    [[nodiscard]] PEERKIT_DECL asio::awaitable<result<bool>> receive(byte_span into);
    /// Merges the peer's state, if it sends one.
    [[nodiscard]] PEERKIT_DECL asio::awaitable<result<bool>> receive_and_merge();

    stream stream_;
    replica local_;
    watchdog watchdog_;
    std::string own_;
    summary theirs_;
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/state/io/state_exchange.ipp>
#endif

#endif
