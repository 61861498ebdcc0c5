// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the diagnosis of documents that a JSON parser refused.
#include <peerkit/discovery/detail/json_values.hpp>

#include <doctest/doctest.h>

#include <cstddef>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>

namespace discovery = peerkit::discovery;
using discovery::discovery_error;
using discovery::find_json_fault;
using namespace std::string_view_literals;

namespace {

struct row {
    std::string_view text;
    discovery_error what;
    std::size_t position;
};

TEST_CASE("a fault in the outline of a document is named with its place") {
    for (row const& r : std::initializer_list<row>{
             {"", discovery_error::empty_document, 0},
             {" \r\n\t ", discovery_error::empty_document, 0},
             {"\xEF\xBB\xBF \n", discovery_error::empty_document, 0},
             {"\xFF\xFE{\0}\0"sv, discovery_error::invalid_utf8, 0},
             {"\xFE\xFF\0{\0}"sv, discovery_error::invalid_utf8, 0},
             {"{\0}\0"sv, discovery_error::trailing_bytes, 3},
             {"\0{\0}"sv, discovery_error::not_json, 0},
             {"{\"a\":\"\xff\"}", discovery_error::invalid_utf8, 6},
             {"failed to connect to local tailscaled", discovery_error::not_json, 0},
             {"  Warning: x", discovery_error::not_json, 2},
             {"nul", discovery_error::not_json, 0},
             {"null", discovery_error::not_an_object, 0},
             {" true", discovery_error::not_an_object, 1},
             {"[{}]", discovery_error::not_an_object, 0},
             {"\"text\"", discovery_error::not_an_object, 0},
             {"-1", discovery_error::not_an_object, 0},
             {"{\"a\": \"b", discovery_error::not_json, 6},
             {"{\"a\": \"b\\\"}", discovery_error::not_json, 6},
             {"{\"a\": \"b\nc\"}", discovery_error::not_json, 8},
             {"{\"a\": [}", discovery_error::not_json, 7},
             {"{\"a\": ]}", discovery_error::not_json, 6},
             {"{\"a\": [1, 2", discovery_error::not_json, 11},
             {"{}x", discovery_error::trailing_bytes, 2},
             {"{} \n {}", discovery_error::trailing_bytes, 5},
             {"{}\nWarning: client version", discovery_error::trailing_bytes, 3},
         }) {
        CAPTURE(r.text);
        auto const fault = find_json_fault(r.text, 16);
        REQUIRE(fault);
        CHECK(*fault == r.what);
        CHECK(fault->position() == r.position);
    }
}

TEST_CASE("a sound outline has no fault, whatever is inside the values") {
    for (std::string_view const text :
         {"{}"sv, " {\"a\": \"}]{[\\\"\"} \n"sv, "\xEF\xBB\xBF{\"a\": [1, {\"b\": null}]}"sv, "{\"a\": nonsense}"sv,
          "{\"name\": \"Zo\xc3\xab \xf0\x9f\x98\x80\"}"sv}) {
        CAPTURE(text);
        CHECK_FALSE(find_json_fault(text, 16));
    }
}

TEST_CASE("nesting up to the limit is sound and one more is too deep") {
    auto const nested = [](std::size_t depth) {
        return "{\"a\":" + std::string(depth - 1, '[') + std::string(depth - 1, ']') + "}";
    };
    CHECK_FALSE(find_json_fault(nested(16), 16));
    auto const fault = find_json_fault(nested(17), 16);
    REQUIRE(fault);
    CHECK(*fault == discovery_error::too_deep);
    CHECK(fault->message() == "discovery: the input is nested too deeply: more than the limit of 16 (levels)");
}

} // namespace
