// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Fields of an object: types, unknown and repeated keys.
#include "json_fields.hpp"

#include <settings/text.hpp>

#include <algorithm>
#include <cctype>

namespace node_program {
namespace {

using simdjson::dom::element_type;

char const* type_of(json_value const& value) {
    switch (value.type()) {
    case element_type::ARRAY: return "a list";
    case element_type::OBJECT: return "an object";
    case element_type::INT64:
    case element_type::UINT64:
    case element_type::DOUBLE: return "a number";
    case element_type::STRING: return "a string";
    case element_type::BOOL: return "true or false";
    case element_type::NULL_VALUE: break;
    }
    return "null";
}

std::string is_but(json_value const& value, char const* wanted) {
    return std::string{"is "} + type_of(value) + "; expected " + wanted;
}

/// As it is, or in quotes where a message could not show it.
std::string readable(std::string const& key) {
    auto const plain = [](unsigned char c) { return c == '_' || c == '$' || c == '-' || std::isalnum(c) != 0; };
    bool const fine = !key.empty() && key.size() <= 64 && std::all_of(key.begin(), key.end(), plain);
    return fine ? key : program_settings::shown(key);
}

std::string joined(std::vector<std::string> const& words) {
    std::string all;
    for (std::string const& word : words) all += (all.empty() ? "" : ", ") + word;
    return all;
}

} // namespace

json_fields::json_fields(json_value const& object, std::string path, std::vector<std::string> known,
                         std::vector<network_fault>& faults)
    : path_{std::move(path)}, faults_{faults} {
    simdjson::dom::object all;
    if (object.get(all) != simdjson::SUCCESS) {
        faults_.push_back({fault_kind::wrong_type, path_, is_but(object, "an object: {...}")});
        return;
    }
    for (auto const& [key, value] : all) {
        std::string const name{key};
        if (std::find(known.begin(), known.end(), name) == known.end())
            report(fault_kind::unknown_key, readable(name), "is not one of " + joined(known));
        else if (find(name) != nullptr)
            report(fault_kind::twice, name, "is listed twice");
        else
            fields_.emplace_back(name, value);
    }
}

json_value const* json_fields::find(std::string_view key) const {
    auto const found = std::find_if(fields_.begin(), fields_.end(), [&](auto const& one) { return one.first == key; });
    return found == fields_.end() ? nullptr : &found->second;
}

std::string json_fields::path_of(std::string_view key) const {
    return path_.empty() ? std::string{key} : path_ + "." + std::string{key};
}

std::optional<std::string> json_fields::text(std::string_view key) const {
    json_value const* const value = find(key);
    return value == nullptr ? std::nullopt : read_text(*value, path_of(key), faults_);
}

std::optional<std::uint16_t> json_fields::port(std::string_view key) const {
    json_value const* const value = find(key);
    return value == nullptr ? std::nullopt : read_port(*value, path_of(key), faults_);
}

std::optional<bool> json_fields::yes_no(std::string_view key) const {
    json_value const* const value = find(key);
    bool found = false;
    if (value == nullptr) return std::nullopt;
    if (value->get(found) == simdjson::SUCCESS) return found;
    report(fault_kind::wrong_type, key, is_but(*value, "true or false"));
    return std::nullopt;
}

void json_fields::each(std::string_view key, std::size_t most,
                       std::function<void(json_value const&, std::string const&)> const& use) const {
    json_value const* const value = find(key);
    if (value == nullptr) return;
    simdjson::dom::array all;
    if (value->get(all) != simdjson::SUCCESS)
        return report(fault_kind::wrong_type, key, is_but(*value, "a list: [...]"));
    std::size_t count = 0;
    for (json_value const element : all) {
        if (count < most) use(element, path_of(key) + "[" + std::to_string(count) + "]");
        ++count;
    }
    if (count > most)
        report(fault_kind::too_many, key,
               "has " + std::to_string(count) + " entries; the limit is " + std::to_string(most));
}

void json_fields::require(std::string_view key) const {
    if (find(key) == nullptr) report(fault_kind::missing, key, "is missing");
}

void json_fields::report(fault_kind kind, std::string_view key, std::string sentence) const {
    faults_.push_back({kind, path_of(key), std::move(sentence)});
}

std::optional<std::string> read_text(json_value const& value, std::string const& path,
                                     std::vector<network_fault>& faults) {
    std::string_view found;
    if (value.get(found) == simdjson::SUCCESS) return std::string{found};
    faults.push_back({fault_kind::wrong_type, path, is_but(value, "a string")});
    return std::nullopt;
}

std::optional<std::uint16_t> read_port(json_value const& value, std::string const& path,
                                       std::vector<network_fault>& faults) {
    constexpr char const* accepted = "a port from 1 to 65535";
    std::int64_t number = 0;
    if (value.get(number) == simdjson::SUCCESS && number > 0 && number < 65536)
        return static_cast<std::uint16_t>(number);
    if (value.is_number())
        faults.push_back({fault_kind::bad_value, path, simdjson::minify(value) + " is not " + accepted});
    else
        faults.push_back({fault_kind::wrong_type, path, is_but(value, accepted)});
    return std::nullopt;
}

} // namespace node_program
