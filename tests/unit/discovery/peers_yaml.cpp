// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of peer lists in YAML and JSON, and of how strategies choose the format.
#include <peerkit/discovery/peers_yaml.hpp>

#include <peerkit/discovery/detail/peers_text.hpp>
#include <peerkit/discovery/make_strategy.hpp>

#include <support/run_strategy.hpp>

#include "support/peer_entry_text.hpp"

#include <doctest/doctest.h>

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

namespace {

namespace discovery = peerkit::discovery;
using discovery::discovery_error;
using discovery::peers_format;
using texts = std::vector<std::string>;

peerkit::result<discovery::parsed_peers> parse(std::string_view text, peers_format format = peers_format::yaml) {
    return discovery::parse_peers(text, {.format = format, .yaml = discovery::libyaml});
}

/// Entries as printed, then refused ones, then doubtful ones ("?").
texts told(std::string_view text, peers_format format = peers_format::yaml) {
    auto const list = parse(text, format);
    REQUIRE(list);
    texts all;
    for (auto const& entry : list->entries) all.push_back(to_string(entry));
    for (auto const& entry : list->refused) all.push_back(to_string(entry));
    for (auto const& entry : list->doubtful) all.push_back("? " + to_string(entry));
    return all;
}

/// Checks that the whole document is refused at `place`, such as "2:5".
void check_fault(std::string_view text, std::string_view place, std::string_view reason,
                 peers_format format = peers_format::yaml) {
    CAPTURE(text.substr(0, 100));
    auto const list = parse(text, format);
    REQUIRE(list);
    CHECK(list->entries.empty());
    REQUIRE(list->refused.size() == 1);
    discovery::refused_entry const& fault = list->refused.front();
    CAPTURE(fault.advice);
    CHECK(std::to_string(fault.line) + ":" + std::to_string(fault.column) == place);
    CHECK(fault.advice.find(reason) != std::string::npos);
}

std::string repeated(std::string_view part, std::size_t times) {
    std::string text;
    for (std::size_t i = 0; i < times; ++i) text += part;
    return text;
}

/// Runs a strategy whose file, variable and program all give `text`.
peerkit_test::run_report run_with(std::string_view strategy, std::string const& text) {
    auto made = discovery::make_strategy(strategy, {.yaml = discovery::libyaml});
    REQUIRE(made);
    return peerkit_test::run(*made, [&](discovery::effect const& wanted, peerkit::time_point) {
        using reply = std::optional<peerkit_test::reply>;
        if (std::holds_alternative<discovery::read_file>(wanted)) return reply{{discovery::file_text{text, {}}}};
        if (std::holds_alternative<discovery::run_command>(wanted))
            return reply{{discovery::command_exit{.output = text}}};
        return reply{{discovery::environment_value{text}}};
    });
}

TEST_CASE("a list is a sequence, by itself or under the key peers") {
    for (std::string_view const text : {
             "---\n- 192.0.2.7\n- db1:9100\n",
             "%YAML 1.2\n---\n# site A\n- '192.0.2.7' # one\n- \"db1:9100\"\n...\n",
             "[192.0.2.7, \"db1:9100\"]",
             "[\r\n  192.0.2.7, # one\r\n  db1:9100\r\n]\r\n",
             "peers:\n  - 192.0.2.7\n  - db1:9100\n---\n",
             "peers: [192.0.2.7, db1:9100]\n",
             R"({"peers":["192.0.2.7","db1:9100"]})",
         }) {
        CAPTURE(text);
        CHECK(told(text) == texts{"192.0.2.7:9000", "db1:9100"});
    }
    CHECK(told("- '[2001:db8::7]:9100'\n- 2001:db8::9\n- db1 zone=a") ==
          texts{"[2001:db8::7]:9100", "[2001:db8::9]:9000", "db1:9000 zone=a"});
    for (std::string_view const text : {"", "# none\n", "[]", "peers:\n", "\xef\xbb\xbf"}) CHECK(told(text).empty());
}

TEST_CASE("a mapping is a peer with its host, port and labels") {
    for (std::string_view const text : {
             "- host: 192.0.2.7\n  port: 9100\n  zone: a\n- host: db2\n",
             "- {Host: 192.0.2.7, Port: 9100, zone: a}\n- {host: db2, zone: ~}\n",
             R"([{"host":"192.0.2.7","port":9100,"zone":"a"},{"host":"db2","port":null}])",
             "- host: 192.0.2.7:9100\n  labels:\n    zone: a\n- host: db2\n",
         }) {
        CAPTURE(text);
        CHECK(told(text) == texts{"192.0.2.7:9100 zone=a", "db2:9000"});
    }
}

TEST_CASE("the labels in a Prometheus target file belong to the targets of their group") {
    for (std::string_view const text : {
             R"([{"targets": ["a", "b"], "labels": {"zone": "x"}}, {"targets": ["c"]}])",
             R"([{"labels": {"zone": "x"}, "targets": ["a", "b"]}, {"labels": {}, "targets": ["c"]}])",
             "- targets: [a, b]\n  labels:\n    zone: x\n- targets:\n  - c\n  labels:\n",
         }) {
        CAPTURE(text);
        CHECK(told(text) == texts{"a:9000 zone=x", "b:9000 zone=x", "c:9000"});
    }
    CHECK(told("- targets: [a zone=own]\n  labels: {zone: x, __scheme__: https, app.io/name : db}") ==
          texts{"a:9000 zone=own __scheme__=https app.io/name=db"});
}

TEST_CASE("scalars mean what YAML says") {
    for (std::string_view const zone : {">-\n      a\n    # moved in May", "! a", "|\n    a\n", "\"\\\n    \\x61\""})
        CHECK(told("- host: db1\n  zone: " + std::string{zone} + "\n") == texts{"db1:9000 zone=a"});
    CHECK(told("- {host: db1, a: 'null', b: '', c: no, d: 010}") == texts{"db1:9000 a=null b= c=no d=010"});
}

TEST_CASE("JSON may have comments, tabs, trailing commas and every escape") {
    CHECK(told("// peers\n\t[/* \"a\",\n*/ \"db1 url=http://x/*\", // \"b\"\n\t\"db\\u0032\",\n]",
               peers_format::json) == texts{"db1:9000 url=http://x/*", "db2:9000"});
    CHECK(told(R"([{"h\u006fst": "db1", "note": "\u00fc\/\ud83d\ude00\\ud83d\"", "zone": "a"}])", peers_format::json) ==
          texts{"db1:9000 note=\"\u00fc/\U0001f600\\\\ud83d\\\"\" zone=a"});
    check_fault("[\"db1\" /* \"db2\"]", "1:8", "invalid syntax", peers_format::json);
    check_fault(R"(["db1 a=\ud83d"])", "1:11", "invalid syntax", peers_format::json);
}

TEST_CASE("an invalid entry is named with its line and column, and hides no other") {
    CHECK(told("- db1 site=Z\u00fcrich\n- db2:0\n-   {host: db3, port: http}\n- db4 db5\n-\n") ==
          texts{"db1:9000 site=\"Z\u00fcrich\"",
                "line 2, column 3: \"db2:0\": " + discovery::parse_peers("db2:0")->refused.at(0).advice,
                "line 3, column 5: \"{host: db3, port: http}\": the port must be a number from 1 to 65535",
                "line 4, column 3: \"db4 db5\": write one peer per item",
                "line 5, column 2: \"\": write one peer per item"});
    CHECK(parse("- |\n  db1 # one\n  db2\n")->entries.empty());
    CHECK(parse("\xef\xbb\xbf- db1:0")->refused.at(0).offset == 5);
}

TEST_CASE("a label that cannot be announced as written is reported") {
    texts const dropped = told("- host: db1\n  rack name: r3\n");
    REQUIRE(dropped.size() == 2);
    CHECK(dropped[0] == "db1:9000");
    CHECK(dropped[1].starts_with("? line 2, column 3: \"rack name: r3\": this label is ignored"));
    CHECK(told("- host: db1\n  note: |\n    rack\n    left\n") ==
          texts{"db1:9000 note=\"rack left\"",
                "? line 2, column 3: \"note: |\": a label has one line, so its line breaks become spaces"});
}

TEST_CASE("any other structure refuses the whole document, with its line and column") {
    check_fault("db1\ndb2\n", "1:1", "format=plain");
    check_fault("peers: |\n  db1\n", "1:8", "write a list");
    check_fault("peers: [db1]\nversion: 1\n", "2:1", "the only key");
    check_fault("- db1\n- address: db2\n", "2:3", "no host");
    check_fault("- db1\n- [2001:db8::7]\n", "2:3", "in quotes");
    check_fault("- host: db1\n  tags: [x]\n", "2:9", "single value");
    check_fault("- host: [db1]\n", "1:9", "single value");
    check_fault("- host: db1\n  labels: a\n", "2:11", "as a mapping");
    check_fault("- targets: db1\n", "1:12", "as a list");
    check_fault("- targets: [db1]\n  port: 9100\n", "2:3", "target group");
    check_fault("- host: db1\n  zone: a\n  zone: b\n", "3:3", "twice");
    check_fault("- host: db1\n  Host: db2\n", "2:3", "twice");
    check_fault("- {[a]: b}", "1:4", "key must be a string");
    check_fault("- db1\n---\n- db2\n", "3:1", "second document");
    check_fault("- {host: db1, zone: &z a}\n- host: db2\n  zone: *z\n", "3:9", "aliases");
    check_fault("- <<: {port: 1}\n  host: db1\n", "1:3", "merge keys");
    check_fault("- host: db1\n  zone: !Ref Zone\n", "2:9", "tags");
    check_fault("- db1\n- 'db2", "2:7", "invalid syntax");
    check_fault("- db1\r\n- \u00fc\x01", "2:4", "invalid syntax");
}

TEST_CASE("a key that runs into its value is refused, rather than dropped with it") {
    for (char const* const pair : {"port:9100", "zone:a", "port=9100", "'port:9100'"}) {
        CAPTURE(pair);
        check_fault("- {host: db1, " + std::string{pair} + "}", "1:15", "a colon and a space");
        check_fault("- {host: db1, labels: {" + std::string{pair} + "}}", "1:24", "a colon and a space");
    }
    check_fault(R"([{"host":"db1",port:9100}])", "1:16", "a colon and a space", peers_format::json);
}

TEST_CASE("a syntax error from a tab or an IPv6 address names the remedy") {
    check_fault("peers:\n\t- db1\n", "2:1", "spaces, not tabs");
    check_fault("- db1\n- [::1]:9100\n", "2:4", "in quotes");
}

TEST_CASE("documents that are too deep or too large are refused where they reach the limit") {
    check_fault(repeated("[", 500'000), "1:9", "nested more than 8 levels deep");
    check_fault(repeated("- a\n", 200'000), "2051:3", "limited to 1024 entries");
    check_fault(repeated("%TAG ! a\n", 100'000), "17:1", "%TAG");
    std::string keys = "-";
    for (int i = 0; i < 100; ++i) keys += (i == 0 ? " k" : "  k") + std::to_string(i) + ": a\n";
    check_fault(keys, "65:3", "limited to 64 keys");
    CHECK(parse(repeated("- targets: [a]\n", 1024))->entries.size() == 1024);
    CHECK(parse(repeated("- a\n", 1025)).error() == discovery_error::too_large);
}

TEST_CASE("YAML must be UTF-8") {
    CHECK(parse("- db1 # B\xfcro").error() == discovery_error::invalid_utf8);
    CHECK(parse(std::string_view{"\xff\xfe[\0]\0", 6}).error() == discovery_error::invalid_utf8);
    CHECK(parse(std::string_view{"[\0]\0", 4}).error() == discovery_error::invalid_utf8);
}

TEST_CASE("the file's extension or the option format selects the reader") {
    for (char const* const strategy :
         {"file path=p.yaml", "file path=p.YML", "file path=p.json", "file path=p format=yaml",
          "command run=list format=json", "environment format=yaml"}) {
        CAPTURE(strategy);
        CHECK(run_with(strategy, "[\"192.0.2.7\", \"192.0.2.8\"]").answer.value().size() == 2);
        CHECK_FALSE(run_with(strategy, "192.0.2.7").answer);
    }
    for (char const* const strategy :
         {"file path=p", "file path=p.yaml format=plain", "command run=list", "environment"}) {
        CAPTURE(strategy);
        CHECK_FALSE(run_with(strategy, "[\"192.0.2.7\", \"192.0.2.8\"]").answer);
        CHECK(run_with(strategy, "192.0.2.7").answer);
    }
    CHECK(run_with("file path=p.yaml", "[*a]").notices.at(0).text.starts_with("p.yaml:1:2: \"*a]\": aliases"));
}

TEST_CASE("a strategy for YAML or JSON cannot be created without the reader") {
    for (char const* const strategy : {"file path=p.yaml", "command run=list format=json", "environment format=yaml"}) {
        auto const made = discovery::make_strategy(strategy, {});
        REQUIRE_FALSE(made);
        CHECK(made.error() == discovery_error::no_yaml_reader);
        CHECK(discovery::standard_providers().explain(strategy, made.error()).find("peerkit::yaml") !=
              std::string::npos);
    }
    CHECK(discovery::parse_peers("[]", {.format = peers_format::json}).error() == discovery_error::no_yaml_reader);
}

} // namespace
