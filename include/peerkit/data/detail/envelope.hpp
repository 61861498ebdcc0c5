// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The framing that all pub/sub and map messages share.
#ifndef PEERKIT_DATA_DETAIL_ENVELOPE_HPP
#define PEERKIT_DATA_DETAIL_ENVELOPE_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/detail/byte_sink.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <optional>

PEERKIT_BEGIN_NAMESPACE
namespace wire::detail {

// This folder has one struct per message; docs/internals/wire.md specifies the layouts. `write` appends a message, and
// `parse` returns nullopt if the bytes are malformed. A parsed message may hold views into those bytes. Parsers check
// only what needs no protocol state; the handlers in data/ check the rest.

/// The numbers are on the wire, so new kinds are only ever appended.
enum class request_kind : std::uint8_t {
    batch = 1,
    fetch_batch,
    open_sync,
    sync_ranges,
    ack_writes,
    read_key,
    write_key,
    replicate_record,
    fetch_record,
    list_keys = 11, // 10 is retired
    poll_changes,
    wake_watcher,
    survey,
    forget_replica,
    ping, ///< tests the path to a map's participant, and has no body
    forward,
    read_ttl,
    expire_key,
    list_totals,
    export_keys,
    reload_totals,
    open_stream,
    stream_chunk,
    reset_stream,
};

[[nodiscard]] inline node_id read_node_id(byte_reader& in) noexcept {
    return node_id::from_bytes(in.bytes(node_id::size));
}

/// The first flag is the lowest bit.
template <std::same_as<bool>... Flags>
[[nodiscard]] constexpr std::uint8_t pack_flags(Flags... flags) noexcept {
    unsigned bits = 0, position = 0;
    ((bits |= (flags ? 1U : 0U) << position++), ...);
    return static_cast<std::uint8_t>(bits);
}

template <std::same_as<bool>... Flags>
constexpr void unpack_flags(unsigned bits, Flags&... flags) noexcept {
    unsigned position = 0;
    ((flags = (bits >> position++ & 1U) != 0), ...);
}

struct request_envelope {
    static constexpr std::size_t header_size = 9;

    request_kind kind{};
    std::uint64_t token = 0; ///< the receiver's token, as the sender knows it
    byte_view body{};

    void write(byte_sink& out) const {
        out.u8(static_cast<std::uint8_t>(kind));
        out.u64(token);
        out.raw(body);
    }
    [[nodiscard]] static std::optional<request_envelope> parse(byte_view bytes) noexcept {
        byte_reader in{bytes};
        request_envelope const request{static_cast<request_kind>(in.u8()), in.u64(), in.bytes(in.remaining())};
        return in ? std::optional{request} : std::nullopt;
    }
};

struct response_envelope {
    static constexpr std::size_t header_size = 1;

    std::uint8_t status = 0;        ///< 0 for success, otherwise a `data::data_error`
    std::uint64_t error_detail = 0; ///< on failure only: `error::position`, such as the limit that was exceeded
    byte_view body{};               ///< on success only

    void write(byte_sink& out) const {
        out.u8(status);
        if (status == 0)
            out.raw(body);
        else
            out.varint(error_detail);
    }
    [[nodiscard]] static std::optional<response_envelope> parse(byte_view bytes) noexcept {
        byte_reader in{bytes};
        response_envelope response{in.u8()};
        if (response.status == 0)
            response.body = in.bytes(in.remaining());
        else
            response.error_detail = read_varint(in);
        return in ? std::optional{response} : std::nullopt;
    }
};

/// A success with nothing to report.
struct empty_response {
    [[nodiscard]] static constexpr std::size_t size() noexcept { return 0; }
    static void write(byte_sink&) noexcept {}
};

/// Carries a request around a broken link. The origin sends it to a third participant, which passes it on to the target
/// and returns the target's response unchanged.
struct forward_request {
    static constexpr request_kind kind = request_kind::forward;

    node_id origin{}, target{};
    std::uint32_t timeout_ms = 0;
    byte_view request{}; ///< including its envelope

    void write(byte_sink& out) const {
        out.raw(origin.bytes);
        out.raw(target.bytes);
        out.u32(timeout_ms);
        out.raw(request);
    }
    [[nodiscard]] static std::optional<forward_request> parse(byte_view bytes) noexcept {
        byte_reader in{bytes};
        forward_request const message{read_node_id(in), read_node_id(in), in.u32(), in.bytes(in.remaining())};
        return in ? std::optional{message} : std::nullopt;
    }
};

/// Whether the receiver of this request may have to make requests of its own before it can respond.
[[nodiscard]] inline bool is_nested_request(byte_view payload) noexcept {
    using enum request_kind;
    auto envelope = request_envelope::parse(payload);
    if (envelope && envelope->kind == forward) {
        auto const detour = forward_request::parse(envelope->body);
        envelope = detour ? request_envelope::parse(detour->request) : std::nullopt;
    }
    if (!envelope) return false;
    request_kind const kind = envelope->kind;
    return kind == read_key || kind == write_key || kind == read_ttl || kind == expire_key;
}

/// The value of a gossiped entry with which a member announces that it has opened pub/sub or a map.
struct participant_entry {
    static constexpr std::size_t header_size = 16;

    std::uint64_t session = 0; ///< entries outlive restarts, so this identifies stale ones
    std::uint64_t token = 0;
    byte_view part{}; ///< subscriptions, or placement options

    void write(byte_sink& out) const {
        out.u64(session);
        out.u64(token);
        out.raw(part);
    }
    [[nodiscard]] static std::optional<participant_entry> parse(byte_view bytes) noexcept {
        byte_reader in{bytes};
        participant_entry const entry{in.u64(), in.u64(), in.bytes(in.remaining())};
        return in ? std::optional{entry} : std::nullopt;
    }
};

} // namespace wire::detail
PEERKIT_END_NAMESPACE

#endif
