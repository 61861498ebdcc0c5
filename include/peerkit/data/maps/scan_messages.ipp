// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/maps/scan_messages.hpp.
#ifndef PEERKIT_DATA_MAPS_SCAN_MESSAGES_IPP
#define PEERKIT_DATA_MAPS_SCAN_MESSAGES_IPP

#include <peerkit/core/limits.hpp>
#include <peerkit/data/maps/map_record.hpp>
#include <peerkit/data/maps/scan_messages.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace wire::detail {

PEERKIT_DECL void list_keys_request::write(byte_sink& out) const {
    out.u64(view);
    out.text(prefix);
    out.text(first);
    out.varint(limit);
}

PEERKIT_DECL std::optional<list_keys_request> list_keys_request::parse(byte_view bytes) noexcept {
    byte_reader in{bytes};
    list_keys_request const request{in.u64(), read_text(in), read_text(in), read_varint(in)};
    if (!in || request.limit == 0) return std::nullopt;
    return request;
}

PEERKIT_DECL void poll_changes_request::write(byte_sink& out) const {
    out.u8(static_cast<std::uint8_t>(step));
    out.varint(watcher_id);
    out.varint(session_id);
    if (step != watch_step::open) return;
    out.u64(view);
    out.u64(token);
    out.text(prefix);
}

PEERKIT_DECL std::optional<poll_changes_request> poll_changes_request::parse(byte_view bytes) noexcept {
    byte_reader in{bytes};
    poll_changes_request request{static_cast<watch_step>(in.u8()), read_varint(in), read_varint(in)};
    if (request.step == watch_step::open) {
        request.view = in.u64();
        request.token = in.u64();
        request.prefix = read_text(in);
    }
    if (!in || request.step > watch_step::close || request.prefix.size() > map_key::max_size) return std::nullopt;
    return request;
}

PEERKIT_DECL std::optional<wake_watcher_request> wake_watcher_request::parse(byte_view bytes) noexcept {
    byte_reader in{bytes};
    wake_watcher_request const request{read_varint(in)};
    return in ? std::optional{request} : std::nullopt;
}

PEERKIT_DECL std::optional<key_page> key_page::parse(byte_view bytes, std::string_view prefix, std::string_view first,
                                                     std::size_t max_key_size) {
    key_page page;
    byte_reader in{bytes};
    while (in.remaining() > 1) { // the last byte is `has_more`
        bool const has_value = in.u8() != 0;
        std::string_view const key = read_text(in);
        auto value = has_value ? std::optional{std::string{read_text(in)}} : std::nullopt;
        bool const ascends = page.entries.empty() ? key >= first : key > page.entries.back().key;
        if (!in || !ascends || !key.starts_with(prefix) || key.size() > max_key_size) return std::nullopt;
        page.entries.push_back({std::string{key}, std::move(value)});
    }
    page.has_more = in.u8() != 0;
    if (!in || (page.has_more && page.entries.empty())) return std::nullopt;
    return page;
}

PEERKIT_DECL bool key_page_builder::add(std::string_view key, std::optional<std::string_view> value) {
    constexpr std::size_t overhead = 8; // the flag, two length prefixes and `has_more`
    if (payload_.size() + key.size() + value.value_or("").size() + overhead > limits::payload) return false;
    payload_.u8(value ? 1 : 0);
    payload_.text(key);
    if (value) payload_.text(*value);
    return true;
}

PEERKIT_DECL std::vector<std::byte> key_page_builder::finish(bool has_more) {
    payload_.u8(has_more ? 1 : 0);
    return payload_.take();
}

} // namespace wire::detail
PEERKIT_END_NAMESPACE

#endif
