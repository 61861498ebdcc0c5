// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of files.
#include <peerkit/sys/file.hpp>

#include "support/scratch_directory.hpp"

#include <doctest/doctest.h>

#include <string>

using namespace peerkit;

TEST_CASE("a new file is for this user only, and is not made twice") {
    tests::scratch_directory const folder;
    sys::file file, again;
    REQUIRE(file.open(folder.path("a"), sys::open_for::creating) == 0);
    REQUIRE(file.write(as_bytes("abc")) == 0);
    sys::file_state state;
    REQUIRE(file.state(state) == 0);
    CHECK(state.is_regular());
    CHECK(state.size() == 3);
    CHECK(state.mode() == 0600);
    CHECK(again.open(folder.path("a"), sys::open_for::creating) == EEXIST);
}

#if !defined(_WIN32)
TEST_CASE("only plain reading follows a symbolic link") {
    tests::scratch_directory const folder;
    sys::file file;
    REQUIRE(file.open(folder.path("real"), sys::open_for::creating) == 0);
    REQUIRE(::symlink("real", folder.path("link").c_str()) == 0);
    CHECK(file.open(folder.path("link"), sys::open_for::reading) == 0);
    for (auto const how : {sys::open_for::reading_in_place, sys::open_for::replacing, sys::open_for::keeping})
        CHECK(file.open(folder.path("link"), how) == ELOOP);
}
#endif

TEST_CASE("a path with a zero byte does not name the file in front of that byte") {
    tests::scratch_directory const folder;
    sys::file file;
    REQUIRE(file.open(folder.path("a"), sys::open_for::creating) == 0);
    std::string const path = folder.path("a") + '\0' + "b";
    sys::file_state state;
    CHECK(file.open(path, sys::open_for::reading) == EINVAL);
    CHECK(sys::state_of(path, state) == EINVAL);
}

TEST_CASE("a lock holds until its file is closed") {
    tests::scratch_directory const folder;
    sys::file first, second;
    REQUIRE(first.open(folder.path("lock"), sys::open_for::keeping) == 0);
    REQUIRE(second.open(folder.path("lock"), sys::open_for::keeping) == 0);
    REQUIRE(first.lock() == 0);
    CHECK(second.lock() == EWOULDBLOCK);
    REQUIRE(first.close() == 0);
    CHECK(second.lock() == 0);
}
