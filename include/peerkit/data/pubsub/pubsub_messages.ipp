// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/pubsub/pubsub_messages.hpp.
#ifndef PEERKIT_DATA_PUBSUB_PUBSUB_MESSAGES_IPP
#define PEERKIT_DATA_PUBSUB_PUBSUB_MESSAGES_IPP

#include <peerkit/core/limits.hpp>
#include <peerkit/data/pubsub/pubsub_messages.hpp>
#include <peerkit/wire/detail/user_message.hpp>

#include <algorithm>

PEERKIT_BEGIN_NAMESPACE
namespace wire::detail {

PEERKIT_DECL void subscription_announcement::write(byte_sink& out) const {
    for (std::string_view const prefix : prefixes) out.text(prefix);
}

PEERKIT_DECL std::optional<subscription_announcement> subscription_announcement::parse(byte_view bytes) {
    if (bytes.size() > limits::entry_value) return std::nullopt;
    subscription_announcement announcement;
    for (byte_reader in{bytes}; in.remaining() != 0;) {
        std::string_view const prefix = read_text(in);
        if (!in) return std::nullopt;
        // An overlong prefix matches no topic, but does not invalidate the others.
        if (prefix.size() <= limits::topic) announcement.prefixes.push_back(prefix);
    }
    return announcement;
}

PEERKIT_DECL byte_view skip_messages(byte_view messages, std::uint64_t count) noexcept {
    byte_reader in{messages};
    for (; count != 0; --count) {
        static_cast<void>(read_text(in));
        static_cast<void>(read_block(in));
    }
    return in.bytes(in.remaining());
}

PEERKIT_DECL bool batch_request::describes(byte_view encoded) const noexcept {
    std::uint64_t seen = 0;
    bool const is_valid = for_each_message(encoded, [&](std::string_view suffix, byte_view) {
        ++seen;
        return suffix.empty() || (prefix.size() + suffix.size() <= limits::topic && check_topic(suffix));
    });
    return is_valid && seen == count;
}

PEERKIT_DECL void batch_request::write(byte_sink& out) const {
    out.u64(publisher_token);
    out.text(prefix);
    out.varint(acked);
    out.varint(begin.sequence - acked);
    out.varint(begin.offset);
    out.varint(count);
    out.u8(pack_flags(should_cache, source.has_value(), is_pipelined));
    if (!source) return out.raw(messages);
    out.raw(source->member.bytes);
    out.u64(source->token);
    out.varint(source->size);
    out.raw(source->hash);
}

PEERKIT_DECL std::optional<batch_request> batch_request::parse(byte_view bytes) {
    constexpr std::uint64_t position_limit = std::uint64_t{1} << 62U; // so that sums of positions cannot overflow
    byte_reader in{bytes};
    batch_request batch;
    batch.publisher_token = in.u64();
    std::string_view const prefix_text = read_text(in);
    if (prefix_text.size() > limits::topic) return std::nullopt;
    batch.prefix = prefix_text;
    batch.acked = read_varint(in);
    std::uint64_t const evicted = read_varint(in);
    batch.begin = {batch.acked + evicted, read_varint(in)};
    batch.count = read_varint(in);
    if (std::max({batch.acked, evicted, batch.begin.offset}) >= position_limit || batch.count > limits::payload)
        return std::nullopt;

    bool has_source = false;
    unpack_flags(in.u8(), batch.should_cache, has_source, batch.is_pipelined);
    if (has_source) {
        batch.source = batch_source{read_node_id(in), in.u64()};
        std::uint64_t const size = read_varint(in);
        if (size > limits::payload) return std::nullopt;
        batch.source->size = static_cast<std::size_t>(size);
        copy_bytes(in.bytes(batch.source->hash.size()), batch.source->hash);
    } else {
        batch.messages = in.bytes(in.remaining());
        if (!batch.describes(batch.messages)) return std::nullopt;
    }
    if (!in) return std::nullopt;
    return batch;
}

PEERKIT_DECL std::optional<batch_response> batch_response::parse(byte_view bytes) noexcept {
    byte_reader in{bytes};
    batch_response const response{read_varint(in), in.remaining() != 0 ? read_varint(in) : 0};
    return in ? std::optional{response} : std::nullopt;
}

PEERKIT_DECL void fetch_batch_request::write(byte_sink& out) const {
    out.raw(publisher.bytes);
    out.text(prefix);
    out.varint(offset);
    out.varint(size);
}

PEERKIT_DECL std::optional<fetch_batch_request> fetch_batch_request::parse(byte_view bytes) noexcept {
    byte_reader in{bytes};
    fetch_batch_request const request{read_node_id(in), read_text(in), read_varint(in), read_varint(in)};
    bool const fits_in_response = request.size <= limits::payload - response_envelope::header_size;
    return in && fits_in_response ? std::optional{request} : std::nullopt;
}

} // namespace wire::detail
PEERKIT_END_NAMESPACE

#endif
