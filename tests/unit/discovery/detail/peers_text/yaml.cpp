// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of YAML and JSON in a plain list, and of the plain lines that resemble them.
#include <peerkit/discovery/detail/peers_text.hpp>

#include "support/peer_entry_text.hpp"

#include <doctest/doctest.h>

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace discovery = peerkit::discovery;

namespace {

using texts = std::vector<std::string>;

/// Entries as printed, refused ones with line and advice.
texts told(std::string_view text) {
    auto const list = discovery::parse_peers(text);
    REQUIRE(list);
    texts all;
    for (auto const& entry : list->entries) all.push_back(to_string(entry));
    for (auto const& r : list->refused) all.push_back(to_string(r));
    return all;
}

} // namespace

TEST_CASE("YAML or JSON in a plain list refuses all of it, with the cause and the fix") {
    for (std::string_view const text : {
             "---\n- 192.0.2.7\n- db1:9100\n",
             "%YAML 1.2\n---\n- db1\n",
             "db0\n  - host: db1\n    zone: a\n",
             "[192.0.2.7, db1]",
             "[[2001:db8::7]:9100, db1]",
             "[\r\n  192.0.2.7,\r\n  db1:9100\r\n]\r\n",
             "// peers\n[\"db1\"]",
             "name: prod\npeers:\n- 192.0.2.7\n",
             "seeds: [192.0.2.7, db1]\n",
             "Host: 192.0.2.7\nzone: a\n",
             R"({"peers":["192.0.2.7","db1:9100"]})",
         }) {
        CAPTURE(text);
        texts const all = told(text);
        REQUIRE(all.size() == 1);
        CHECK(all[0].ends_with(R"(set format=yaml or format=json; see upgrade step "Peer list formats")"));
    }
}

TEST_CASE("headings are no hosts, and typing errors are not taken for YAML") {
    CHECK(told("[databases]\ndb1\n") ==
          texts{"db1:9000", "line 1: \"[databases]\": write a host without brackets, or start a heading with '#'"});
    CHECK(told("db1:\ndb2\n").at(0) == "db2:9000");
    CHECK(told("[2001:db8::7], db1\n2001:db8:: a={b}") ==
          texts{"[2001:db8::7]:9000", "db1:9000", "[2001:db8::]:9000 a={b}"});
    CHECK(told("#host: db0\n;old: [db0]\n# - db0\n// {db0}\ndb1") == texts{"db1:9000"});
    CHECK(told("IP Address\n192.0.2.7\n") == texts{"192.0.2.7:9000"});
    CHECK(told("host") == texts{"host:9000"});
}

TEST_CASE("a line behind ';' is a comment, and a list that begins with ';' is a list") {
    CHECK(told("; out of order:\n; 192.0.2.9:9000\n  ;192.0.2.8\ndb1\n") == texts{"db1:9000"});
    CHECK(told(";192.0.2.9\n").empty());
    CHECK(told(";db1;db2") == texts{"db1:9000", "db2:9000"});
    CHECK(told("db1;\n;db2;db3") == texts{"db1:9000"});
}

TEST_CASE("brackets and keys without end are read in one go") {
    for (std::string_view const part : {"[", "{", "a: [", "[{a: ", "a:\n", "\"a\": ", "- ", ";a", "[::", "[a]\n"}) {
        std::string text;
        while (text.size() < 500'000) text += part;
        CAPTURE(part);
        CHECK_NOTHROW(static_cast<void>(discovery::parse_peers(text)));
    }
}

TEST_CASE("a text of quotes alone is read in one go") {
    discovery::peers_text_options const options{.max_entries = 100'000};
    std::string text;
    for (std::size_t i = 0; i < 20'000; ++i) text += "\"'";
    auto const list = discovery::parse_peers(text, options);
    REQUIRE(list);
    CHECK(list->entries.empty());
    CHECK_FALSE(list->refused.empty());
}

TEST_CASE("a no-break space that is not UTF-8 is refused with its entry") {
    // Windows-1252 writes it as one byte.
    auto const list = discovery::parse_peers("db1:9100 \xa0\ndb2:9100\xa0");
    REQUIRE(list);
    CHECK(list->entries.size() == 1);
    REQUIRE(list->refused.size() == 2);
    CHECK(list->refused.front().advice == "the text is not UTF-8");
}
