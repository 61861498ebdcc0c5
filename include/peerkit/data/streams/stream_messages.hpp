// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The messages of byte streams.
#ifndef PEERKIT_DATA_STREAMS_STREAM_MESSAGES_HPP
#define PEERKIT_DATA_STREAMS_STREAM_MESSAGES_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/detail/byte_sink.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/data/detail/envelope.hpp>
#include <peerkit/detail/config.hpp>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace wire::detail {

// The envelope's token is the receiver's id for the stream. The ids of the two ends differ only in the lowest bit,
// which is set at the listener. A `limit` is the offset up to which the other end may send.

struct open_stream_request {
    static constexpr request_kind kind = request_kind::open_stream;

    std::string_view name{};
    std::uint64_t limit = 0;

    void write(byte_sink& out) const {
        out.text(name);
        out.varint(limit);
    }
    [[nodiscard]] static std::optional<open_stream_request> parse(byte_view bytes) noexcept {
        byte_reader in{bytes};
        open_stream_request const request{read_text(in), read_varint(in)};
        return in ? std::optional{request} : std::nullopt;
    }
};

/// Data, or the end of the stream, which occupies one offset like TCP's FIN. With neither, it is a keepalive.
struct stream_chunk_request {
    static constexpr request_kind kind = request_kind::stream_chunk;
    static constexpr std::size_t max_data = limits::payload - 32;

    std::uint64_t offset = 0;
    std::uint64_t limit = 0;
    bool is_end = false;
    byte_view data{};

    void write(byte_sink& out) const {
        out.varint(offset);
        out.varint(limit);
        out.u8(is_end ? 1 : 0);
        out.raw(data);
    }
    [[nodiscard]] static std::optional<stream_chunk_request> parse(byte_view bytes) noexcept {
        byte_reader in{bytes};
        stream_chunk_request const request{read_varint(in), read_varint(in), (in.u8() & 1U) != 0,
                                           in.bytes(in.remaining())};
        return in && (!request.is_end || request.data.empty()) ? std::optional{request} : std::nullopt;
    }
};

/// The response to both of the above.
struct stream_credit_response {
    std::uint64_t limit = 0;

    void write(byte_sink& out) const { out.varint(limit); }
    [[nodiscard]] static std::optional<stream_credit_response> parse(byte_view bytes) noexcept {
        byte_reader in{bytes};
        stream_credit_response const response{read_varint(in)};
        return in ? std::optional{response} : std::nullopt;
    }
};

/// The sender has closed its end.
struct reset_stream_request {
    static constexpr request_kind kind = request_kind::reset_stream;

    /// The bytes that had arrived in order. The reset may overtake their acknowledgements.
    std::uint64_t received = 0;

    void write(byte_sink& out) const { out.varint(received); }
    [[nodiscard]] static std::optional<reset_stream_request> parse(byte_view bytes) noexcept {
        byte_reader in{bytes};
        reset_stream_request const request{read_varint(in)};
        return in ? std::optional{request} : std::nullopt;
    }
};

} // namespace wire::detail
PEERKIT_END_NAMESPACE

#endif
