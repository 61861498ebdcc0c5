// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of files that list allowed or banned node ids.
#include <peerkit/node/io/node_id_file.hpp>

#include "support/scratch_directory.hpp"

#include <doctest/doctest.h>

#include <unistd.h>

#include <array>
#include <filesystem>
#include <string>

#include <peerkit/discovery/error.hpp>

using peerkit::core_error;
using peerkit::net::node_id_file;

namespace {

std::string const first_id(64, '1'), second_id(64, '2');

} // namespace

TEST_CASE("a change is read once two consecutive polls have seen it") {
    tests::scratch_directory const scratch;
    scratch.write("allow", first_id);
    node_id_file file{scratch.path("allow"), node_id_file::use::allowed};
    REQUIRE(file.read());
    CHECK(file.ids().size() == 1);
    CHECK_FALSE(file.follow());
    scratch.write("allow", first_id + "\n" + second_id);
    CHECK_FALSE(file.follow());
    scratch.write("allow", first_id + "\n" + second_id + "\n# still being written\n");
    CHECK_FALSE(file.follow());
    CHECK(file.follow());
    CHECK(file.ids().size() == 2);
    CHECK_FALSE(file.follow());
}

TEST_CASE("a missing or invalid file explains the error") {
    tests::scratch_directory const scratch;
    std::string const path = scratch.path("allow");
    scratch.write("allow", first_id);
    node_id_file file{path, node_id_file::use::allowed};
    REQUIRE(file.read());
    auto const follows = [&] { return !file.follow() && file.follow() && !file.follow(); };
    scratch.write("allow", second_id + "\ndb1\n");
    CHECK(follows());
    CHECK(file.fault() == path + ":2: \"db1\": write one node id (64 hexadecimal digits) per line");
    std::filesystem::remove(path);
    CHECK(follows());
    CHECK(file.fault() == path + ": No such file or directory");
    CHECK(*file.trouble() == peerkit::discovery::discovery_error::unavailable);
    CHECK(file.ids().empty());
    scratch.write("allow", second_id);
    CHECK(follows());
    CHECK_FALSE(file.trouble());
    CHECK(file.ids().front().to_string() == second_id);
}

TEST_CASE("no mistake in a list keeps a node in that the edit has taken out") {
    std::string utf16 = "\xff\xfe";
    for (char const c : second_id + "\r\n") utf16.append({c, '\0'});
    auto const reread = [](node_id_file::use use, std::string const& text) {
        tests::scratch_directory const scratch;
        scratch.write("list", first_id);
        node_id_file file{scratch.path("list"), use};
        REQUIRE(file.read());
        scratch.write("list", text);
        CHECK_FALSE(file.read());
        std::string ids;
        for (peerkit::node_id const& id : file.ids()) ids += id.to_string();
        return ids;
    };
    for (std::string const& text : {second_id + "\ndb1", "db1\n" + second_id, second_id + "\n// " + first_id,
                                    second_id + '\n' + first_id.substr(1), second_id + "\xc2\xa0", utf16}) {
        CAPTURE(text);
        CHECK(reread(node_id_file::use::allowed, text) == second_id);
        CHECK(reread(node_id_file::use::banned, text) == first_id + second_id);
    }
    for (std::string const& text : {second_id + " db2", '"' + second_id + "\",", first_id + second_id}) {
        CAPTURE(text);
        CHECK(reread(node_id_file::use::allowed, text).empty());
        CHECK(reread(node_id_file::use::banned, text) == first_id + second_id);
    }
    CHECK(reread(node_id_file::use::allowed, "").empty());
}

TEST_CASE("an empty allow list is an error, but an empty ban list is not") {
    tests::scratch_directory const scratch;
    scratch.write("list", "# nobody\n");
    node_id_file allowed{scratch.path("list"), node_id_file::use::allowed};
    node_id_file banned{scratch.path("list"), node_id_file::use::banned};
    auto const read = allowed.read();
    REQUIRE_FALSE(read);
    CHECK(read.error() == core_error::empty);
    CHECK(banned.read());
}

TEST_CASE("an oversized file or a directory is rejected") {
    tests::scratch_directory const scratch;
    node_id_file directory{scratch.path(), node_id_file::use::banned};
    CHECK_FALSE(directory.read());
    scratch.write("large", "");
    std::filesystem::resize_file(scratch.path("large"), node_id_file::max_bytes + 1);
    node_id_file large{scratch.path("large"), node_id_file::use::banned};
    auto const read = large.read();
    REQUIRE_FALSE(read);
    CHECK(read.error() == peerkit::discovery::discovery_error::too_large);
}

TEST_CASE("a UTF-16 file is reported as invalid UTF-8") {
    tests::scratch_directory const scratch;
    std::string text = "\xff\xfe";
    for (char const c : first_id) text.append({c, '\0'});
    scratch.write("allow", text);
    node_id_file file{scratch.path("allow"), node_id_file::use::allowed};
    CHECK_FALSE(file.read());
    CHECK(file.fault() == scratch.path("allow") + ":1: it is not valid UTF-8: save it as UTF-8");
}

TEST_CASE("a pipe is read once and shared by all its readers") {
    std::array<int, 2> ends{};
    REQUIRE(::pipe(ends.data()) == 0);
    REQUIRE(::write(ends[1], first_id.data(), first_id.size()) == 64);
    ::close(ends[1]);
    for (int part = 0; part < 2; ++part) {
        node_id_file file{"/dev/fd/" + std::to_string(ends[0]), node_id_file::use::allowed};
        REQUIRE(file.read());
        CHECK(file.ids().size() == 1);
    }
    ::close(ends[0]);
}
