// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/maps/storage/backup_format.hpp.
#ifndef PEERKIT_DATA_MAPS_STORAGE_BACKUP_FORMAT_IPP
#define PEERKIT_DATA_MAPS_STORAGE_BACKUP_FORMAT_IPP

#include <peerkit/core/detail/word_hash.hpp>
#include <peerkit/data/maps/replica/counter.hpp>
#include <peerkit/data/maps/scan_messages.hpp>
#include <peerkit/data/maps/storage/backup_format.hpp>
#include <peerkit/data/maps/storage/map_file.hpp>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

PEERKIT_DECL backup_entry::encoded backup_entry::encode(record const& version) {
    return {std::string(1, version.key.is_counter ? '\1' : '\0').append(version.key.text),
            encode_u64(version.deadline).append(version.value)};
}

PEERKIT_DECL backup_page backup_page::encode(std::string_view cursor,
                                             std::vector<backup_entry::encoded> const& entries) {
    // A restore writes a whole frame in one turn of the event loop.
    constexpr std::size_t max_frame_entries = 500, max_length_prefixes = 5;
    byte_sink out, frame;
    if (cursor.empty()) {
        out.raw(as_bytes(magic));
        out.u16(format);
    }
    std::size_t count = 0;
    for (auto const& [key, value] : entries) {
        std::size_t const size = frame_header_size + frame.size() + max_length_prefixes + key.size() + value.size();
        if (++count > max_frame_entries || size > max_frame_size) {
            append_frame(out, 0, 0, frame.take());
            count = 1;
        }
        frame.text(key);
        frame.text(value);
    }
    append_frame(out, 0, 0, frame.bytes());
    backup_page page{std::string{as_text(out.bytes())}};
    if (!entries.empty()) page.next = wire::detail::key_after(entries.back().first);
    return page;
}

PEERKIT_DECL std::optional<std::vector<backup_entry>> parse_backup_frame(byte_view frame) {
    if (frame.empty()) return std::vector<backup_entry>{};
    auto const content = frame_at(frame, 0, 0);
    if (!content || frame_header_size + content->size() != frame.size()) return std::nullopt;
    std::vector<backup_entry> entries;
    for (byte_reader in{*content}; in.remaining() != 0;) {
        std::string_view const key = read_text(in), value = read_text(in);
        if (!in || key.empty() || value.size() < sizeof(std::uint64_t)) return std::nullopt;
        backup_entry const entry{backup_entry::decode_key(key), value.substr(sizeof(std::uint64_t)), decode_u64(value)};
        if (!record{.key = entry.key, .value = entry.value}.is_valid()) return std::nullopt;
        entries.push_back(entry);
    }
    return entries;
}

PEERKIT_DECL bool backup_tally::add(byte_view frame) {
    auto const entries = parse_backup_frame(frame);
    if (!entries || frame.empty() || is_complete_) return false;
    for (backup_entry const& entry : *entries) {
        std::string_view const name = name_of(entry.key);
        if (!entry.key.is_counter)
            ++summary_.keys;
        else if (std::exchange(last_counter_, name) != name) // a counter's totals are adjacent
            ++summary_.counters;
    }
    word_hash chain{checksum_};
    chain.part(frame.first(frame_header_size)); // it has a checksum of the entries
    checksum_ = chain.value();
    summary_.bytes += frame.size();
    is_complete_ = entries->empty();
    return true;
}

PEERKIT_DECL std::optional<std::string> backup_tally::convert(std::string_view page) {
    std::string converted{page};
    if (!std::exchange(has_header_, true)) {
        if (page.size() < backup_page::header_size || !page.starts_with(backup_page::magic)) return std::nullopt;
        converted[backup_page::header_size - 1] = static_cast<char>(format);
        page.remove_prefix(backup_page::header_size);
    }
    for (byte_view rest = as_bytes(page); !rest.empty();) {
        auto const size = frame_size_at(rest, 0, 0);
        if (!size || *size > rest.size() || !add(rest.first(static_cast<std::size_t>(*size)))) return std::nullopt;
        rest = rest.subspan(static_cast<std::size_t>(*size));
        if (is_complete_) converted += trailer();
    }
    return converted;
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
