// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of targets: paths, parameters, escapes, and what is refused.
#include <peerkit/core/request_target.hpp>

#include <doctest/doctest.h>

#include <string>
#include <string_view>

using peerkit::core_error;
using peerkit::request_target;

namespace {

std::size_t refused_at(std::string_view target, core_error why = core_error::bad_character) {
    CAPTURE(target);
    auto const read = request_target::parse(target);
    REQUIRE_FALSE(read);
    CHECK(read.error() == why);
    return static_cast<std::size_t>(read.error().position());
}

} // namespace

TEST_CASE("a target is a path and parameters, each decoded once") {
    auto const plain = request_target::parse("/health");
    REQUIRE(plain);
    CHECK(plain->path() == "/health");
    CHECK(plain->parameters().empty());

    auto const full = request_target::parse("/api/n%6Fdes?role=db&label=zone%3Da%7Cb,!gpu&&stale&x=%2541&y=a=b");
    REQUIRE(full);
    CHECK(full->path() == "/api/nodes");
    CHECK(full->parameters().size() == 5);
    CHECK(full->find("role") == "db");
    CHECK(full->find("label") == "zone=a|b,!gpu");
    CHECK(full->find("stale") == "");
    CHECK(full->find("x") == "%41");
    CHECK(full->find("y") == "a=b");
    CHECK_FALSE(full->find("none"));
    CHECK(request_target::parse("/?")->parameters().empty());
}

TEST_CASE("a plus sign stands for a space in parameters, and for itself in the path") {
    auto const read = request_target::parse("/a+b?note=rack+3&rack%203=c%2Bd");
    REQUIRE(read);
    CHECK(read->path() == "/a+b");
    CHECK(read->find("note") == "rack 3");
    CHECK(read->find("rack 3") == "c+d");
}

TEST_CASE("a target that can be read in two ways, or not at all, is refused with the place") {
    CHECK(refused_at("") == 0);
    CHECK(refused_at("http://host/") == 0);
    CHECK(refused_at("/a%") == 2);
    CHECK(refused_at("/a%4") == 2);
    CHECK(refused_at("/a%4g") == 2);
    CHECK(refused_at("/a?b=%zz") == 5);
    CHECK(refused_at("/a?b=1&b=2", core_error::duplicate_key) == 7);
    CHECK(refused_at("/a?b=%00") == 7);
    CHECK(refused_at("/a?b=\x7f") == 5);
    CHECK(refused_at('/' + std::string(request_target::max_size, 'a'), core_error::too_long) ==
          request_target::max_size + 1);
    std::string many = "/a?";
    for (int i = 0; i < 17; ++i) many += "p" + std::to_string(i) + "=1&";
    CHECK(refused_at(many, core_error::too_long) == 17);
}

TEST_CASE("a bare path has no further slashes at its beginning and its end") {
    CHECK(request_target::parse("//health/?a=b")->bare_path() == "/health");
    CHECK(request_target::parse("//")->bare_path() == "/");
    CHECK(request_target::parse("/maps/m/key/")->path() == "/maps/m/key/");
}

TEST_CASE("a binary target carries every byte through its path and parameters") {
    for (int byte = 0; byte < 256; ++byte) {
        std::string const data(1024, static_cast<char>(byte));
        std::string text = "/m/";
        peerkit::detail::append_escaped(data, text);
        peerkit::detail::append_escaped(data, text += "?after=");
        auto const target = peerkit::request_target::parse_binary(text);
        REQUIRE(target);
        CHECK(target->path().substr(3) == data);
        CHECK(target->find("after") == data);
    }
    CHECK_FALSE(peerkit::request_target::parse_binary("/m?%0A=1"));
    CHECK_FALSE(peerkit::request_target::parse_binary("/" + std::string(8192, 'a')));
}
