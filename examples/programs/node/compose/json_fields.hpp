// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Reads the fields of one object in a network file, and collects what is wrong with them.
#ifndef PEERKIT_NODE_JSON_FIELDS_HPP
#define PEERKIT_NODE_JSON_FIELDS_HPP

#include "network_file.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <simdjson.h>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace node_program {

using json_value = simdjson::dom::element;

class json_fields {
public:
    /// Reports keys that are not `known`, and repeated ones. @param path of the object; empty: the whole file
    json_fields(json_value const& object, std::string path, std::vector<std::string> known,
                std::vector<network_fault>& faults);

    /// Null if the key is missing.
    [[nodiscard]] json_value const* find(std::string_view key) const;
    /// "nodes[3].name"
    [[nodiscard]] std::string path_of(std::string_view key) const;

    // Each of these returns nothing if the key is missing or was reported.
    [[nodiscard]] std::optional<std::string> text(std::string_view key) const;
    [[nodiscard]] std::optional<std::uint16_t> port(std::string_view key) const;
    [[nodiscard]] std::optional<bool> yes_no(std::string_view key) const;
    /// Calls `use(element, path)` for each element.
    void each(std::string_view key, std::size_t most,
              std::function<void(json_value const&, std::string const&)> const& use) const;

    void require(std::string_view key) const;
    void report(fault_kind kind, std::string_view key, std::string sentence) const;

private:
    std::string path_;
    std::vector<std::pair<std::string, json_value>> fields_;
    std::vector<network_fault>& faults_;
};

/// The text, or nothing if it was reported.
std::optional<std::string> read_text(json_value const& value, std::string const& path,
                                     std::vector<network_fault>& faults);

/// The port, or nothing if it was reported.
std::optional<std::uint16_t> read_port(json_value const& value, std::string const& path,
                                       std::vector<network_fault>& faults);

} // namespace node_program

#endif
