// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Fuzzes lists of node ids: what was read prints and reads back, refusals point into the text.
#include <peerkit/core/detail/node_id_list.hpp>

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace {

void require(bool holds) {
    if (!holds) __builtin_trap();
}

} // namespace

extern "C" int LLVMFuzzerTestOneInput(std::uint8_t const* data, std::size_t size) {
    using namespace peerkit;
    std::string_view const text{reinterpret_cast<char const*>(data), size};
    auto const ids = parse_node_ids(text);
    if (!ids) {
        std::string const sentence = explain_node_ids("list", text, ids.error());
        require(sentence.starts_with("list:") && sentence.find('\n') == std::string::npos);
        if (ids.error() == core_error::too_long) return 0;
        require(ids.error().position() < size);
        // The lines before the wrong one are in order.
        require(parse_node_ids(text.substr(0, ids.error().position())).has_value());
        return 0;
    }
    require(ids->size() <= size / 64);
    std::string again;
    for (node_id const& id : *ids) again.append(id.to_string()).append("\n");
    auto const reread = parse_node_ids(again);
    require(reread.has_value() && *reread == *ids);
    return 0;
}
