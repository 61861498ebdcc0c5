// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of reloading the allow and deny files.
#include <peerkit/node/io/access_files.hpp>

#include "support/scratch_directory.hpp"

#include <doctest/doctest.h>

#include <string>
#include <vector>

using namespace peerkit;
using gossip::access_lists;
using net::detail::access_files;

namespace {

node_id number(char digit) { return *node_id::parse(std::string(64, digit)); }
std::string line(char digit) { return std::string(64, digit) + "\n"; }

/// Polls twice, which is what it takes for a change to be read.
bool reload(access_files& files, std::vector<std::string>& warnings) {
    auto const warn = [&](discovery::notice const& warning) { warnings.push_back(to_string(warning)); };
    bool changed = files.poll(warn);
    changed |= files.poll(warn);
    return changed;
}

} // namespace

TEST_CASE("reloading a file replaces its old ids but keeps the application's bans") {
    tests::scratch_directory const scratch;
    scratch.write("allow", line('1') + line('2'));
    scratch.write("deny", line('3') + line('4'));
    access_files files{scratch.path("allow"), scratch.path("deny")};
    access_lists lists;
    lists.ban(number('5'));
    REQUIRE(files.read(lists));
    CHECK(lists.allowed().size() == 2);
    CHECK(lists.banned().size() == 3);
    scratch.write("allow", line('1') + line('2') + line('3'));
    scratch.write("deny", line('4') + line('6'));
    std::vector<std::string> warnings;
    REQUIRE(reload(files, warnings));
    files.update(lists);
    CHECK(warnings.empty());
    CHECK(lists.admits(number('3')));
    CHECK(std::vector<node_id>{lists.banned().begin(), lists.banned().end()} ==
          std::vector{number('4'), number('5'), number('6')});
}

TEST_CASE("an invalid line lifts no ban, and is logged once and listed until it is fixed") {
    tests::scratch_directory const scratch;
    scratch.write("deny", line('1'));
    access_files files{"", scratch.path("deny")};
    access_lists lists;
    REQUIRE(files.read(lists));
    scratch.write("deny", "who\n");
    std::vector<std::string> warnings;
    CHECK(reload(files, warnings));
    CHECK_FALSE(reload(files, warnings));
    REQUIRE(warnings.size() == 1);
    CHECK(warnings[0].find("per line; until it is fixed, the list denies 1 id") != std::string::npos);
    files.update(lists);
    CHECK_FALSE(lists.admits(number('1')));
    REQUIRE(files.troubles().size() == 1);
    CHECK(files.troubles()[0].message() == warnings[0]);
    scratch.write("deny", line('2'));
    CHECK(reload(files, warnings));
    CHECK(files.troubles().empty());
}

TEST_CASE("empty paths mean no files, and a missing file fails the first read") {
    access_lists lists;
    access_files none{"", ""};
    CHECK(none.empty());
    CHECK(none.read(lists));
    CHECK(lists.admits_all());
    tests::scratch_directory const scratch;
    CHECK_FALSE(access_files{scratch.path("allow"), ""}.read(lists));
}
