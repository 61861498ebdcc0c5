// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Fuzzes peer lists in YAML and JSON: limits hold, messages point into the text, and entries read back as plain ones.
#include <peerkit/discovery/detail/peers_text.hpp>
#include <peerkit/discovery/peers_yaml.hpp>

#include "support/peer_entry_text.hpp"

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace {

namespace discovery = peerkit::discovery;

void require(bool holds) {
    if (!holds) __builtin_trap();
}

void check_message(std::string_view text, discovery::refused_entry const& entry) {
    require(entry.offset <= text.size() && text.substr(entry.offset, entry.text.size()) == entry.text);
    require(entry.line != 0 && entry.column != 0);
    require(!entry.advice.empty() && to_string(entry).find('\n') == std::string::npos);
}

void check_format(std::string_view text, discovery::peers_format format) {
    discovery::peers_text_options const options{.max_entries = 48, .format = format, .yaml = discovery::libyaml};
    auto const list = discovery::parse_peers(text, options);
    if (!list) {
        require(list.error() == discovery::discovery_error::too_large ||
                list.error() == discovery::discovery_error::invalid_utf8);
        return;
    }
    require(list->size() <= options.max_entries && list->doubtful.size() <= list->entries.size());
    for (auto const& entry : list->refused) check_message(text, entry);
    for (auto const& entry : list->doubtful) check_message(text, entry);

    std::string plain;
    for (auto const& entry : list->entries) plain.append(to_string(entry)).append("\n");
    auto const reread = discovery::parse_peers(plain);
    require(reread && reread->refused.empty() && reread->entries == list->entries);
}

} // namespace

extern "C" int LLVMFuzzerTestOneInput(std::uint8_t const* data, std::size_t size) {
    std::string_view const text{reinterpret_cast<char const*>(data), size};
    check_format(text, discovery::peers_format::yaml);
    check_format(text, discovery::peers_format::json);
    return 0;
}
