// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Walks through a document, value by value, up to the first that cannot be read.
#include "json_line.hpp"

#include <algorithm>
#include <concepts>
#include <simdjson.h>

namespace node_program {
namespace {

using namespace simdjson;

/// False at the first fault. `Value` is a document or a value in it.
template <typename Value>
bool walk(Value& value) {
    ondemand::json_type type{};
    if (value.type().get(type) != SUCCESS) return false;
    switch (type) {
    case ondemand::json_type::object: {
        ondemand::object all;
        if (value.get_object().get(all) != SUCCESS) return false;
        for (auto field : all) {
            ondemand::value inner;
            if (field.value().get(inner) != SUCCESS || !walk(inner)) return false;
        }
        return true;
    }
    case ondemand::json_type::array: {
        ondemand::array all;
        if (value.get_array().get(all) != SUCCESS) return false;
        for (auto element : all) {
            ondemand::value inner;
            if (element.get(inner) != SUCCESS || !walk(inner)) return false;
        }
        return true;
    }
    case ondemand::json_type::string: return value.get_string().error() == SUCCESS;
    case ondemand::json_type::number: return value.get_double().error() == SUCCESS;
    case ondemand::json_type::boolean: return value.get_bool().error() == SUCCESS;
    case ondemand::json_type::null: break;
    }
    // The first letter has decided about the type.
    if constexpr (std::same_as<Value, ondemand::value>) return value.raw_json_token().starts_with("null");
    return true;
}

} // namespace

std::size_t line_of_json_fault(std::string_view json) {
    padded_string const text{json};
    ondemand::parser parser;
    ondemand::document document;
    char const* fault = nullptr;
    if (parser.iterate(text).get(document) != SUCCESS || walk(document)) return 0;
    if (document.current_location().get(fault) != SUCCESS) return 0;
    std::size_t const first = json.find_first_not_of(" \t\r\n");
    if (fault <= text.data() + first) return 0; // only known to end too early, or too late
    return 1 + static_cast<std::size_t>(std::count(text.data(), fault, '\n'));
}

} // namespace node_program
