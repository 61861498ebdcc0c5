// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Settings files as editors save them.
#include <settings/file.hpp>
#include <settings/text.hpp>

#include "support/scratch_directory.hpp"

#include <doctest/doctest.h>

#include <cerrno>
#include <cstdlib>
#include <string>
#include <utility>
#include <vector>

using namespace program_settings;

namespace {

std::vector<std::pair<std::string, std::string>> pairs(std::string_view text) {
    std::vector<std::pair<std::string, std::string>> all;
    for (line const& one : read_lines(text, "node.conf")) all.emplace_back(one.name, one.value);
    return all;
}
std::string why_not(std::string_view text) {
    try {
        static_cast<void>(read_lines(text, "node.conf"));
    } catch (refusal const& e) {
        return e.what();
    }
    return "it was read";
}

using expected = std::vector<std::pair<std::string, std::string>>;

} // namespace

TEST_CASE("a settings file gives the same whatever editor saved it") {
    expected const same{{"name", "db1"}, {"network", "\"lab #1\""}};
    for (std::string_view const text :
         {"name = db1\nnetwork = \"lab #1\"\n", "name = db1\r\nnetwork = \"lab #1\"\r\n",
          "name = db1\rnetwork = \"lab #1\"\r", "\xef\xbb\xbfname = db1\nnetwork = \"lab #1\"",
          "name\t=\tdb1\t\n\n\tnetwork=\"lab #1\"   ",
          "name\xc2\xa0=\xc2\xa0"
          "db1\nnetwork =\xc2\xa0\"lab #1\"\xc2\xa0\n",
          "\"name\" = db1 # of the node\n# old\nnetwork = \"lab #1\" # main\n"}) {
        CAPTURE(text);
        CHECK(pairs(text) == same);
    }
}

TEST_CASE("a number sign inside of a value belongs to it") {
    CHECK(pairs("label = color=#ff0000") == expected{{"label", "color=#ff0000"}});
    CHECK(pairs("network = # none yet") == expected{{"network", ""}});
}

TEST_CASE("a list in brackets may span lines, and an address in brackets does not") {
    CHECK(pairs("role = [\"web\", # first\n  \"db\"]\nname = a") ==
          expected{{"role", "[\"web\", \"db\"]"}, {"name", "a"}});
    CHECK(pairs("peers = [2001:db8::7]:9100\nname = a") == expected{{"peers", "[2001:db8::7]:9100"}, {"name", "a"}});
    CHECK(why_not("name = a\nrole = [web,\n db\n") == "node.conf:2: role: the list has no closing ']'");
}

TEST_CASE("a line that begins with a semicolon is refused, even within a list") {
    CHECK(why_not("; old\n") == "node.conf:1: a comment begins with '#', not with ';'");
    CHECK(why_not("role = [web,\n ; db\n]") == "node.conf:2: a comment begins with '#', not with ';'");
}

TEST_CASE("a line has none of a shell's words") {
    auto const lines = read_lines("export NAME=\"a\"\n", "node.conf");
    REQUIRE(lines.size() == 1);
    CHECK(lines[0].name == "NAME");
    CHECK(lines[0].value == "\"a\"");
}

TEST_CASE("the home directory stands in place of ~ and $HOME, and other variables stay") {
    REQUIRE(::setenv("HOME", "/home/test", 0) == 0); // only if it is not set
    std::string const home = std::getenv("HOME");
    for (std::string const begin : {"~", "$HOME", "${HOME}"}) CHECK(at_home(begin + "/x") == home + "/x");
    CHECK_FALSE(looks_unexpanded("/srv/a$b/~"));
    for (std::string const path : {"~other/x", "/srv/$NAME", "${STATE}/x"}) {
        CHECK(at_home(path) == path);
        CHECK(looks_unexpanded(path));
    }
}

TEST_CASE("what cannot be made is known before") {
    tests::scratch_directory const scratch;
    CHECK(why_not_made(scratch.path("not-there/at/all"), true) == 0);
    CHECK(why_not_made(scratch.path(), true) == 0);
    CHECK(why_not_made(scratch.path("not-there.sqlite"), false) == 0);
    CHECK(why_not_made("/dev/null/x", true) == ENOTDIR);
    CHECK(why_not_made("/dev/null", true) == ENOTDIR);
    CHECK(why_not_made(scratch.path(), false) == EISDIR);
    CHECK(why_not_made(scratch.path("not-there/x.sqlite"), false) == ENOENT);
}

TEST_CASE("other encodings are refused") {
    using namespace std::string_view_literals;
    CHECK(why_not("\xff\xfen\0a\0"sv).starts_with("node.conf:1: is not UTF-8"));
    CHECK(why_not("\xfe\xff\0n\0a"sv).starts_with("node.conf:1: is not UTF-8"));
    CHECK(why_not("n\0a\0"sv).starts_with("node.conf:1: is not UTF-8"));
    for (std::string_view const text : {"name = a\nlabel = note=B\xfcro\n", "name = a\rlabel = note=B\xfcro\r"})
        CHECK(why_not(text).starts_with("node.conf:2: is not UTF-8"));
}

TEST_CASE("what is no file cannot be read") {
    CHECK_THROWS_WITH_AS(static_cast<void>(read_file("/", "--config")), "--config '/': Is a directory", refusal);
    CHECK_THROWS_WITH_AS(static_cast<void>(read_file("/nonexistent/x", "--config")),
                         "--config '/nonexistent/x': No such file or directory", refusal);
    CHECK_THROWS_AS(static_cast<void>(read_file("/dev/zero", "--config")), refusal);
}
