// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Property tests: a list means the same however it is quoted, commented, wrapped and saved.
#include <peerkit/discovery/detail/peers_text.hpp>

#include <peerkit/core/rng.hpp>
#include <peerkit/discovery/peers_yaml.hpp>

#include "support/peer_entry_text.hpp"

#include <doctest/doctest.h>

#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

namespace {

namespace discovery = peerkit::discovery;
using texts = std::vector<std::string>;

/// Entries as printed, then the advice for refused ("!") and doubtful ("?") ones.
texts read_list(std::string_view text, discovery::peers_format format = discovery::peers_format::plain) {
    auto const list = discovery::parse_peers(text, {.format = format, .yaml = discovery::libyaml});
    REQUIRE(list);
    texts all;
    for (auto const& entry : list->entries) all.push_back(to_string(entry));
    for (auto const& entry : list->refused) all.push_back("! " + entry.advice);
    for (auto const& entry : list->doubtful) all.push_back("? " + entry.advice);
    return all;
}

std::string replaced(std::string text, std::string_view from, std::string_view to) {
    for (std::size_t at = 0; (at = text.find(from, at)) != std::string::npos; at += to.size())
        text.replace(at, from.size(), to);
    return text;
}

enum class format : std::uint8_t { plain, yaml, yaml_flow, prometheus, json, table };

/// Writes a peer with the label `note`, making random choices that must not change its meaning.
class list_writer {
public:
    explicit list_writer(std::uint64_t seed) : rng_{seed} {}

    std::string pick(std::initializer_list<char const*> choices) {
        return choices.begin()[peerkit::uniform(rng_, std::uint64_t{choices.size()})];
    }
    std::string note() {
        return pick({"a", "rack 3", "rack # 3", "#3", "it's", "it's, # x", "say \"hi\" # x", "a: b", "x, y]", "{x}",
                     "a\\b", "*x", "&x y", "// x", "Z\xc3\xbcrich", "|"});
    }
    std::string peer(format in, std::string const& host, std::string const& note) {
        std::string text;
        // One part per statement, because the order of evaluation within an expression differs between compilers.
        auto const line = [&](std::string const& content) {
            text += content;
            text += comment(in) + "\n";
        };
        switch (in) {
        case format::plain: line(host + ":9100 note=" + double_quoted(note)); break;
        case format::yaml:
            line("- host: " + scalar(host));
            line("  port: " + scalar("9100"));
            line("  note: " + scalar(note));
            break;
        case format::yaml_flow:
            line("- {host: " + scalar(host) + ",");
            line("   port: 9100, note: " + scalar(note));
            line(pick({"  }", "  ,}"}));
            break;
        case format::prometheus:
            line("- targets:");
            line("  - " + double_quoted(host + ":9100"));
            line("  labels:");
            line("    note: " + scalar(note));
            break;
        case format::json:
            line("{\"host\": " + double_quoted(host) + ",");
            line(" \"note\":" + pick({"", " ", "\n  "}) + double_quoted(note));
            line(", \"port\": 9100");
            line("},");
            break;
        case format::table: line(host + ",9100,\"" + replaced(note, "\"", "\"\"") + "\""); break;
        }
        return text;
    }
    std::string comment(format in) {
        if (in == format::json) return pick({"", " // old: \"db9\", 'x'", " /* db9 */", " # db9"});
        return pick({"", " # rack 3", "  # it's \"db9\", zone: b", "\t# 'db9'", " "});
    }
    std::string saved(std::string text) {
        if (pick({"", "no final newline"}).empty()) text += '\n';
        text = replaced(text, "\n", pick({"\n", "\r\n", "\r"}));
        return pick({"", "\xef\xbb\xbf"}) + text;
    }

private:
    static std::string double_quoted(std::string const& value) {
        return '"' + replaced(replaced(value, "\\", "\\\\"), "\"", "\\\"") + '"';
    }
    std::string scalar(std::string const& value) {
        std::string const style = pick({"plain", "single", "double"});
        bool const is_plain = style == "plain" && value.find_first_of("#:,\"{*&/|") == std::string::npos;
        std::string text = is_plain            ? value
                           : style == "single" ? "'" + replaced(value, "'", "''") + "'"
                                               : double_quoted(value);
        text = replaced(text, " ", pick({" ", "\n        "})); // as emitters wrap long lines
        return pick({"", "", "&anchor ", "!!str ", "\n        "}) + text;
    }

    peerkit::seeded_rng rng_;
};

TEST_CASE("quotes, comments, wrapped lines and line endings do not change what a list means") {
    for (std::uint64_t seed = 0; seed < 3000; ++seed) {
        list_writer writer{seed};
        auto const in = static_cast<format>(seed % 6);
        std::string text = in == format::json    ? "[\n"
                           : in == format::table ? "host,port,note" + writer.comment(in) + "\n"
                           : in == format::plain ? ""
                                                 : writer.pick({"", "---\n", "# peers\n", "peers:\n"});
        texts wanted;
        for (std::string const host : {"db1", "192.0.2.7"}) {
            std::string const note = writer.note();
            text += writer.peer(in, host, note);
            wanted.push_back(to_string(discovery::peer_entry{*peerkit::endpoint::parse(host, 9100), {{"note", note}}}));
        }
        if (in == format::json) text += "]\n";
        text.pop_back();
        text = writer.saved(text);
        CAPTURE(text);
        auto const reader = in == format::json                           ? discovery::peers_format::json
                            : in == format::plain || in == format::table ? discovery::peers_format::plain
                                                                         : discovery::peers_format::yaml;
        REQUIRE(read_list(text, reader) == wanted);
    }
}

TEST_CASE("a '#' in a table cell without quotes is text, with a warning if it looks like a comment") {
    CHECK(read_list("host,port,note\ndb1,9100,rack #3\n") == texts{"db1:9100 note=\"rack #3\""});
    texts const all = read_list("host,port,zone\ndb1,9100,a # rack 3\n");
    REQUIRE(all.size() == 2);
    CHECK(all[1].starts_with("? the '#' is read as part of the cell"));
    CHECK(read_list("HOST PORT ZONE RACK\ndb1 9100 # spare\n") == texts{"db1:9100"});
}

} // namespace
