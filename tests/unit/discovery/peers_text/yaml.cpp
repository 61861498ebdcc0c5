// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of lists in YAML and JSON, and of what the tests of parse_peers do not show.
#include <peerkit/discovery/peers_text.hpp>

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

TEST_CASE("lists of YAML and JSON are read, in lines and in brackets") {
    texts const wanted{"192.0.2.7:9000", "db1:9100"};
    for (std::string_view const text : {
             "---\n- 192.0.2.7\n- db1:9100\n",
             "%YAML 1.2\n---\n# site A\n- '192.0.2.7' # one\n- \"db1:9100\"\n...\n",
             "[192.0.2.7, \"db1:9100\"]",
             "[\r\n  192.0.2.7, # one\r\n  db1:9100\r\n]\r\n",
             "peers:\n  - 192.0.2.7\n  - db1:9100\n",
             "version: 1\nname: prod\npeers:\n- 192.0.2.7\n- db1:9100\ncount: 2\n",
             "peers: [192.0.2.7, db1:9100]\n",
             "{\"version\": 1, \"peers\": [\"192.0.2.7\", \"db1:9100\"], \"count\": 2}",
             "- name: site A\n  peers: [192.0.2.7]\n- name: site B\n  peers:\n    - db1:9100\n",
             "* 192.0.2.7\n* db1:9100\n",
         }) {
        CAPTURE(text);
        CHECK(told(text) == wanted);
    }
    CHECK(told("[[2001:db8::7]:9100, \"[2001:db8::8]\", 2001:db8::9]") ==
          texts{"[2001:db8::7]:9100", "[2001:db8::8]:9000", "[2001:db8::9]:9000"});
    CHECK(told("[db1 zone=a note=\"x, y]\", db2]") == texts{"db1:9000 zone=a note=\"x, y]\"", "db2:9000"});
}

TEST_CASE("a mapping is a peer with its host, port and labels") {
    texts const wanted{"192.0.2.7:9100 zone=a", "db2:9000"};
    for (std::string_view const text : {
             "- host: 192.0.2.7\n  port: 9100\n  zone: a\n- host: db2\n",
             "- {host: 192.0.2.7, port: 9100, zone: a}\n- {host: db2}\n",
             "[{\"host\":\"192.0.2.7\",\"port\":9100,\"zone\":\"a\"},{\"host\":\"db2\",\"port\":null}]",
             "peers:\n  one:\n    host: 192.0.2.7\n    port: 9100\n    zone: a\n  two:\n    host: db2\n",
             "- tags: [x, y]\n  host: 192.0.2.7\n  port: 9100\n  labels:\n    zone: a\n- host: db2\n  tags:\n    - x\n",
             "Host: 192.0.2.7\nPort: 9100\nzone: a\n\nHost: db2\n",
         }) {
        CAPTURE(text);
        CHECK(told(text) == wanted);
    }
}

TEST_CASE("what is no peer is named with its line and the right form, and headings are no hosts") {
    CHECK(told("- host: db1\n- zone: a\n") ==
          texts{"db1:9000", "line 2: \"zone: a\": the peer has no host: add \"host:\" with its name or address"});
    CHECK(told("- tags: [x]\n").size() == 1);
    CHECK(told("db1: 9100\n") == texts{"line 1: \"db1: 9100\": write host:port, as in db1:9100"});
    CHECK(told("db1:\ndb2\n") ==
          texts{"db2:9000", "line 1: \"db1:\": write the port after the ':', or start a heading with '#'"});
    CHECK(told("[databases]\ndb1\n") ==
          texts{"db1:9000", "line 1: \"[databases]\": write a host without brackets, or start a heading with '#'"});
    CHECK(told("Our peers:\ndb1\n") == texts{"db1:9000"});
    CHECK(told("IP Address\n192.0.2.7\n") == texts{"192.0.2.7:9000"});
    CHECK(told("[db1]") == texts{"db1:9000"});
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

TEST_CASE("the escapes of JSON are read in keys, values and entries") {
    CHECK(told(R"([{"h\u006fst": "db1", "site": "Z\u00fcrich", "note": "a\"]b"}])") ==
          texts{"db1:9000 site=\"Z\u00fcrich\" note=\"a\\\"]b\""});
    CHECK(told(R"(["db1 site=Z\u00fcrich", "db\u0032"])") == texts{"db1:9000 site=\"Z\u00fcrich\"", "db2:9000"});
}

TEST_CASE("the labels in a target file of Prometheus belong to the targets of their group") {
    for (std::string_view const text : {
             R"([{"targets": ["a", "b"], "labels": {"zone": "x"}}, {"targets": ["c"]}])",
             R"([{"labels": {"zone": "x"}, "targets": ["a", "b"]}, {"labels": {}, "targets": ["c"]}])",
             "- targets: [a, b]\n  labels:\n    zone: x\n- targets:\n  - c\n  labels:\n",
             "- labels: {zone: x}\n  targets:\n    - a\n    - b\n- targets: [c]\n",
         }) {
        CAPTURE(text);
        CHECK(told(text) == texts{"a:9000 zone=x", "b:9000 zone=x", "c:9000"});
    }
}
