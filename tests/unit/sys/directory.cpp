// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of directories.
#include <peerkit/sys/directory.hpp>

#include "support/scratch_directory.hpp"

#include <doctest/doctest.h>

#include <string>

using namespace peerkit;

#if !defined(_WIN32)
TEST_CASE("an open directory stays the same one when it gets another name") {
    tests::scratch_directory const folder;
    sys::directory directory;
    REQUIRE(sys::directory::make(folder.path("before")) == 0);
    REQUIRE(directory.open(folder.path("before")) == 0);
    REQUIRE(sys::rename_file(folder.path("before"), folder.path("after")) == 0);
    sys::file file;
    REQUIRE(directory.open_file("a", sys::open_for::creating, file) == 0);
    sys::file_state state;
    CHECK(sys::state_of(folder.path("after/a"), state) == 0);
}
#endif

#if !defined(_WIN32)
TEST_CASE("a symbolic link that leads nowhere occupies its name") {
    tests::scratch_directory const folder;
    REQUIRE(::symlink("nowhere", folder.path("link").c_str()) == 0);
    sys::directory directory;
    REQUIRE(directory.open(folder.path()) == 0);
    CHECK(directory.look_up("link") == 0);
    CHECK(directory.look_up("nowhere") == ENOENT);
    CHECK(directory.look_up(std::string(5000, 'x')) == ENAMETOOLONG);
}
#endif

TEST_CASE("a file replaces another in one step, and gets a second name only if that is free") {
    tests::scratch_directory const folder;
    folder.write("a", "first");
    folder.write("b", "second");
    sys::directory directory;
    REQUIRE(directory.open(folder.path()) == 0);
    CHECK(directory.link("a", "b") == EEXIST);
    CHECK(directory.link("a", "c") == 0);
    CHECK(directory.rename("b", "a") == 0);
    CHECK(directory.rename("b", "a") == ENOENT);
    CHECK(directory.look_up("a") == 0);
    CHECK(directory.look_up("b") == ENOENT);
    CHECK(folder.read("a") == "second");
    CHECK(folder.read("c") == "first");
    CHECK(directory.open(folder.path("a")) == ENOTDIR);
}
