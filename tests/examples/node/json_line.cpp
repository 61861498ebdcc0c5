// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The line of a mistake in JSON.
#include <node/compose/json_line.hpp>

#include <doctest/doctest.h>

#include <string_view>

using node_program::line_of_json_fault;

TEST_CASE("the line of a mistake that people make is found") {
    CHECK(line_of_json_fault("{\n\"a\": 1,\n}") == 3);
    CHECK(line_of_json_fault("{\n\"a\": 1\n\"b\": 2}") == 3);
    CHECK(line_of_json_fault("{\n\"a\": [1,\n2,\n]}") == 4);
    CHECK(line_of_json_fault("{\n// nodes\n\"a\": 1}") == 2);
    CHECK(line_of_json_fault("{\n'a': 1}") == 2);
    CHECK(line_of_json_fault("{\n\n\"a\": None}") == 3);
    CHECK(line_of_json_fault("{\n\n\"a\": nope}") == 3);
}

TEST_CASE("no line is named where the fault could be anywhere, or there is none") {
    for (std::string_view const text : {"", "{", "{\n\"a\": 1", "{\"a\": 1}\n}", "{\n\"a\": null}", "name: lab"}) {
        CAPTURE(text);
        CHECK(line_of_json_fault(text) == 0);
    }
}
