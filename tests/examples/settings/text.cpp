// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Blanks, quotes and messages.
#include <settings/text.hpp>

#include <doctest/doctest.h>

#include <string>
#include <string_view>
#include <vector>

using namespace program_settings;

TEST_CASE("blanks around a value are removed, those that nobody sees included") {
    CHECK(trimmed(" \t lab 1\r\n") == "lab 1");
    CHECK(trimmed("\xc2\xa0lab\xe2\x80\x8b \r") == "lab");
    CHECK(trimmed(" \r ").empty());
    CHECK(trimmed("").empty());
}

TEST_CASE("quotes around a whole value are removed") {
    CHECK(unquoted("\"lab #1\"", "x") == "lab #1");
    CHECK(unquoted("'lab'", "x") == "lab");
    CHECK(unquoted("'it's'", "x") == "it's");
    CHECK(unquoted("\"say \\\"hi\\\"\"", "x") == "say \"hi\"");
    CHECK(unquoted("5\" disk", "x") == "5\" disk");
    CHECK(unquoted("\"C:\\\\x \\n\"", "x") == "C:\\x \\n");
    CHECK(unquoted("\"\"", "x").empty());
}

TEST_CASE("a quote that does not enclose the value and a typographic quote are refused") {
    for (char const* const wrong :
         {"\"lab", "\"", "\"a\" b", "\xe2\x80\x9clab\xe2\x80\x9d", "\xe2\x80\x98lab\xe2\x80\x99"}) {
        CAPTURE(wrong);
        CHECK_THROWS_AS(static_cast<void>(unquoted(wrong, "PEERKIT_NETWORK")), refusal);
    }
}

TEST_CASE("an error is shown without its domain and field") {
    CHECK(plain_text("gossip: no handler (request)") == "no handler");
    CHECK(plain_text("cannot save: store: disk full (errno 28) (write)") == "cannot save: disk full (errno 28)");
    CHECK(plain_text("store: disk full (errno 28)") == "disk full (errno 28)");
    CHECK(plain_text("core: too long (topic)") == "invalid topic: too long");
    CHECK(plain_text("discovery: missing option (dns_pattern.domain)") == "missing option (dns_pattern.domain)");
    CHECK(plain_text("the map data: too few replicas (1 did)") == "the map data: too few replicas (1 did)");
}

TEST_CASE("a message shows no key, no token and no password") {
    std::string const key(64, 'a');
    CHECK(shown(key).find("aaaa") == std::string::npos);
    CHECK(shown("registry token=abc servers=x").find("abc") == std::string::npos);
    CHECK(masked("etcd password=\"a b\" user=me, token=x)") == "etcd password=***** user=me, token=*)");
    CHECK(shown("registry servers=x") == "'registry servers=x'");
}

TEST_CASE("a message shows one short line") {
    CHECK(shown("a\r\nb\xc2\xa0") == "'a\\r\\nb\\u00A0'");
    CHECK(shown(std::string(1000, 'x')).size() < 250);
}

TEST_CASE("a message shows no secret in a command line or a URL") {
    for (std::string_view const text : {"curl -H 'Authorization: Bearer geheim' x", "curl --password geheim x",
                                        "curl -H 'X-Api-Key: geheim' x", "https://me:geheim@db1:8000/x",
                                        "me:geheim@db1", "Token = geheim", "curl -H 'authorization: basic geheim' x"}) {
        CAPTURE(text);
        CHECK(shown(text).find("geheim") == std::string::npos);
        CHECK(masked(std::string{text}).size() == text.size());
    }
    for (std::string_view const text : {"--api-token-file /etc/token", "http://db1:8000/me@x", "a basic setup"})
        CHECK(masked(std::string{text}) == text);
}

TEST_CASE("of unknown text, nothing is shown that could be a token") {
    CHECK(guarded("0123456789abcdef0123") == "'********************'");
    CHECK(guarded("aGVsbG8gd29ybGQ+Zm9v=") == "'*********************'");
    CHECK(guarded("./notify.sh") == "'./notify.sh'");
}

TEST_CASE("a comment begins after a space, outside of quotes") {
    CHECK(without_comment("lab # of site A") == "lab ");
    CHECK(without_comment("  # all of it").find('#') == std::string::npos);
    CHECK(without_comment("color=#ff0000") == "color=#ff0000");
    CHECK(without_comment("  a#b") == "  a#b");
    CHECK(without_comment("note=\"rack #1\" # x") == "note=\"rack #1\" ");
    CHECK(without_comment("lab #1") == "lab ");
    CHECK(without_comment("lab #1", true) == "lab #1");
    CHECK(without_comment("lab # 1", true) == "lab ");
}

TEST_CASE("the nearest name has few other letters, or the same words") {
    using names = std::vector<std::string>;
    CHECK(nearest("--prot", {"--name", "--port", "--profile"}) == names{"--port"});
    CHECK(nearest("ADVERTIZE", {"role", "advertise"}) == names{"advertise"});
    CHECK(nearest("colour", {"port", "name"}).empty());
    CHECK(nearest("--network-key", {"--network", "--network-key-file"}) == names{"--network-key-file"});
    CHECK(nearest("--config-file", {"--deny-file", "--config"}) == names{"--config"});
    CHECK(nearest("--token", {"--registry-token-file", "--port", "--api-token-file"}) ==
          names{"--api-token-file", "--registry-token-file"});
    CHECK(edit_distance("PEERKIT_LABEL", "PEERKIT_LABELS") == 1);
    CHECK(edit_distance("lable", "label") == 1);
    CHECK(edit_distance("", "abc") == 3);
}
