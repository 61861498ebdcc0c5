// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of reading parameters, and of what a wrong one is answered with.
#include <peerkit/core/detail/parameter_reader.hpp>

#include <doctest/doctest.h>

#include <string>

using peerkit::parameter_reader;
using peerkit::request_target;

namespace {

/// Calls `read(reader)`, and returns what is wrong.
template <typename Read>
std::string fault(std::string const& query, Read read) {
    auto const target = request_target::parse("/x?" + query);
    REQUIRE(target);
    parameter_reader from{*target};
    read(from);
    auto const found = from.finish();
    return found ? found->why : "";
}

bool has(std::string const& text, std::string const& part) { return text.find(part) != text.npos; }

} // namespace

TEST_CASE("spaces and quotes around a value do not count") {
    for (std::string const value : {"7", "+7+", "%207", "%227%22", "'7'", "+%227%22"}) {
        CAPTURE(value);
        CHECK(fault("n=" + value, [](parameter_reader& from) { CHECK(from.number("n") == 7); }).empty());
    }
}

TEST_CASE("each kind of value is read, and a missing one is empty") {
    std::string const id(64, 'a');
    CHECK(fault("on&off=no&names=a,b*&labels=zone%3Da&hex=00000000000000ff&id=" + id, [&](parameter_reader& from) {
              CHECK(from.flag("on"));
              CHECK_FALSE(from.flag("off"));
              CHECK_FALSE(from.flag("none"));
              CHECK(from.names("names", 63) == "a,b*");
              CHECK(from.names("none", 63).empty());
              CHECK_FALSE(from.labels("labels").empty());
              CHECK(from.hex_number("hex") == 255);
              CHECK(from.id("id")->to_string() == id);
              CHECK_FALSE(from.text("none"));
          }).empty());
}

TEST_CASE("a value that cannot be read is refused with its name, the value and the right form") {
    auto const number = [](parameter_reader& from) { CHECK_FALSE(from.number("n", 1, 60)); };
    CHECK(fault("n=x", number) == "n: \"x\": write a number from 1 to 60");
    CHECK_FALSE(fault("n=61", number).empty());
    CHECK_FALSE(fault("n=0", number).empty());
    CHECK_FALSE(fault("n=", number).empty());
    CHECK(has(fault("on=perhaps", [](parameter_reader& from) { (void)from.flag("on"); }), "write yes or no"));
    CHECK(has(fault("role=a%3Db", [](parameter_reader& from) { (void)from.names("role", 63); }), "write a name"));
    CHECK(has(fault("role=", [](parameter_reader& from) { (void)from.names("role", 63); }), "write a name"));
    CHECK(has(fault("f=zone%3Da,,rack", [](parameter_reader& from) { (void)from.labels("f"); }),
              "comma-separated conditions"));
    CHECK(has(fault("f=zone%3D%22a", [](parameter_reader& from) { (void)from.labels("f"); }),
              "its closing quote; write"));
    CHECK(has(fault("id=db1", [](parameter_reader& from) { (void)from.id("id"); }), "64 hexadecimal digits"));
    CHECK(has(fault("h=ff", [](parameter_reader& from) { (void)from.hex_number("h"); }), "16 hexadecimal digits"));
}

TEST_CASE("a parameter that nothing has asked for is refused with those that there are") {
    auto const read = [](parameter_reader& from) {
        (void)from.text("a");
        (void)from.text("b");
        (void)from.text("c");
    };
    CHECK(fault("a=1&d=2", read) == "unknown parameter 'd'; this request takes a, b and c");
    CHECK(fault("d=2", [](parameter_reader&) {}) == "unknown parameter 'd'; this request takes none");
    CHECK(fault("", read).empty());
}
