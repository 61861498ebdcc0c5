// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of lists of node ids as people write them.
#include <peerkit/core/detail/node_id_list.hpp>

#include <doctest/doctest.h>

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include <peerkit/core/rng.hpp>

using namespace peerkit;

namespace {

std::string const first(64, 'a'), second = std::string(62, '0') + "1F";

node_id random_id(seeded_rng& rng) {
    node_id id;
    for (std::byte& b : id.bytes) b = static_cast<std::byte>(rng() & 0xffU);
    return id;
}

} // namespace

TEST_CASE("each line has one id; comments, blanks, empty lines and any line end do not matter") {
    for (std::string_view const end : {"\n", "\r\n", "\r"}) {
        std::string text = "\xef\xbb\xbf# databases";
        text.append(end).append(" \t").append(first).append("  # db1").append(end).append(end).append(second);
        auto const ids = parse_node_ids(text);
        REQUIRE(ids);
        REQUIRE(ids->size() == 2);
        CHECK((*ids)[0].to_string() == first);
        CHECK((*ids)[1].bytes.back() == std::byte{0x1f});
    }
    CHECK(parse_node_ids("")->empty());
    CHECK(parse_node_ids("# nothing\n")->empty());
}

TEST_CASE("a wrong line is refused with its offset, and the sentence names line, text and what to write") {
    auto const sentence = [](std::string const& text, std::size_t offset) {
        auto const ids = parse_node_ids(text);
        REQUIRE_FALSE(ids);
        CHECK(ids.error().position() == offset);
        return explain_node_ids("allow.txt", text, ids.error());
    };
    CHECK(sentence("# x\r\n" + first + "\n  db1 # old\n", 72) ==
          "allow.txt:3: \"db1\": write one node id (64 hexadecimal digits) per line");
    CHECK(sentence(first.substr(0, 16), 0) ==
          "allow.txt:1: \"aaaaaaaaaaaaaaaa\": this is the short form of a node id: write all 64 digits");
    CHECK(sentence(first + " " + second, 0).find("per line") != std::string::npos);
    CHECK(sentence("\n" + std::string(64, '0'), 1).ends_with("a node id cannot be all zeros"));
}

TEST_CASE("a list has a limit") {
    std::string text;
    for (std::size_t i = 0; i < max_node_ids; ++i) text.append(first).append("\n");
    CHECK(parse_node_ids(text)->size() == max_node_ids);
    auto const more = parse_node_ids(text + first);
    REQUIRE_FALSE(more);
    CHECK(more.error() == core_error::too_long);
    CHECK(explain_node_ids("a", text, more.error()) == "a: a list can hold at most 65536 node ids");
}

TEST_CASE("what is printed is read back, in the same order") {
    seeded_rng rng{3};
    for (std::size_t count = 0; count < 40; ++count) {
        std::vector<node_id> ids(count);
        std::string text;
        for (node_id& id : ids) {
            id = random_id(rng);
            text.append(id.to_string()).append((rng() & 1U) != 0 ? "\n" : "  # comment\r\n");
        }
        auto const read = parse_node_ids(text);
        REQUIRE(read);
        CHECK(*read == ids);
    }
}

TEST_CASE("a text with one changed character is read as other ids, or refused at that place") {
    seeded_rng rng{4};
    std::string const good = first + "\n" + second + "\n";
    std::vector<node_id> const ids = *parse_node_ids(good);
    for (int round = 0; round < 2000; ++round) {
        std::string text = good;
        std::size_t const at = rng() % text.size();
        text[at] = static_cast<char>(rng() & 0xffU);
        auto const read = parse_node_ids(text);
        if (read) {
            CHECK(read->size() <= 2);
            continue;
        }
        CHECK(read.error().position() <= at + 1); // behind it, if it is a blank now
        CHECK(explain_node_ids("f", text, read.error()).starts_with("f:"));
    }
}
