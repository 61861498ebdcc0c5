// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of which peers are left out of a status document before it is parsed.
#include <peerkit/discovery/detail/tailscale_excerpt.hpp>

#include <peerkit/discovery/tailscale_status.hpp>

#include <doctest/doctest.h>

#include <cstddef>
#include <filesystem>
#include <fstream>
#include <initializer_list>
#include <iterator>
#include <string>
#include <string_view>

namespace discovery = peerkit::discovery;

namespace {

/// A peer as Tailscale writes it with tabs. `before` are lines in front of its name.
std::string peer_lines(std::string const& name, std::string const& before = "") {
    return "\n\t\t\"key\": {" + before + "\n\t\t\t\"DNSName\": \"" + name + "\"\n\t\t}";
}
std::string status_with(std::initializer_list<std::string> peers) {
    std::string text = "{\n\t\"Peer\": {";
    for (std::string const& one : peers) text += one + ',';
    text.back() = '\n';
    return text + "\t}\n}";
}
/// The document without the peers that do not match "db*".
std::string excerpt_of(std::string_view document) {
    std::string copy;
    static_cast<void>(discovery::tailscale_excerpt{}.make(document, *discovery::name_pattern::parse("db*"), copy));
    return copy;
}

} // namespace

TEST_CASE("peers whose names are not wanted are left out, except the last one") {
    std::string const db = peer_lines("db1.example."), printer = peer_lines("printer.example.");
    CHECK(excerpt_of(status_with({printer, db, printer, printer, db, printer})) == status_with({db, db, printer}));
}

TEST_CASE("a peer stays if its name is empty, missing, or has an escape") {
    std::string const document = status_with({peer_lines(""), peer_lines("."), peer_lines("\\u0064b1"),
                                              "\n\t\t\"key\": {\n\t\t\t\"HostName\": \"db1\"\n\t\t}", peer_lines("a")});
    CHECK(excerpt_of(document) == document);
}

TEST_CASE("a name or a brace within another field of a peer does not count") {
    std::string const nested = "\n\t\t\t\"CapMap\": {\n\t\t\t\t\"DNSName\": \"printer\"\n\t\t\t},";
    std::string const quoted = "\n\t\t\t\"HostName\": \"\\n\\t\\t},\\\"DNSName\\\": \\\"db\",";
    std::string const db = peer_lines("db1", nested), last = peer_lines("a");
    CHECK(excerpt_of(status_with({db, peer_lines("printer", quoted), last})) == status_with({db, last}));
}

TEST_CASE("everything is copied from the first peer in another layout") {
    std::string const printer = peer_lines("printer");
    for (std::string const odd : {"\n\t\t\"key\": {}", "\n\t\t\"key\": null", "\"key\": {\"DNSName\": \"db1\"}"})
        CHECK(excerpt_of(status_with({printer, odd, printer, printer})) == status_with({odd, printer, printer}));
}

TEST_CASE("an error after a peer that was left out has its offset in the whole document") {
    std::string const document = status_with({peer_lines("printer"), peer_lines("db1", "\n\t\t\t\"OS\": 7,")});
    discovery::tailscale_status status;
    REQUIRE(discovery::tailscale_status_parser{}.parse(document, {.names = *discovery::name_pattern::parse("db*")},
                                                       status));
    REQUIRE(status.first_malformed);
    CHECK(status.first_malformed->position() == document.find("OS"));
}

TEST_CASE("real documents give the same status with and without the peers that are left out") {
    discovery::tailscale_status_parser parser;
    std::size_t shortened = 0;
    for (auto const& file : std::filesystem::recursive_directory_iterator{PEERKIT_TEST_DATA "/tailscale"}) {
        if (file.path().extension() != ".json") continue;
        std::ifstream in{file.path(), std::ios::binary};
        std::string const document{std::istreambuf_iterator<char>{in}, {}};
        shortened += excerpt_of(document).size() < document.size() ? 1U : 0U;
        for (char const* const pattern : {"tw_node*", "tw-node01", "*a*", "no-such-name"}) {
            CAPTURE(file.path());
            CAPTURE(pattern);
            discovery::tailscale_filter const filter{.names = *discovery::name_pattern::parse(pattern)};
            discovery::tailscale_status whole, shorter;
            if (!parser.parse_padded(simdjson::padded_string{document}, filter, whole)) continue;
            REQUIRE(parser.parse(document, filter, shorter));
            CHECK(shorter.candidates == whole.candidates);
            CHECK(shorter.peers == whole.peers);
            CHECK(shorter.dropped == whole.dropped);
        }
    }
    CHECK(shortened >= 3);
}
