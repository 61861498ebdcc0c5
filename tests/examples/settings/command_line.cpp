// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Command lines as people type them.
#include <settings/command_line.hpp>

#include <doctest/doctest.h>

#include <cstdlib>
#include <string>
#include <vector>

using namespace program_settings;

namespace {

using texts = std::vector<std::string>;

/// A program with commands, of which `run` has lists, and `look` has words.
struct sample {
    std::string name, strategy, member, api = "127.0.0.1:8000", text;
    texts roles, programs, labels, servers;
    bool json = false;
    command_line all{"example", "shows what a command line can be"};

    sample() {
        reader& run = all.add({.name = "run", .help = "Run it"}).settings;
        run.text("--name", name, "NAME", "The name").is_usual = true;
        run.list("--role", roles, list_of::words, "NAME,...", "Roles");
        run.list("--label", labels, list_of::labels, "KEY=VALUE,...", "Labels");
        run.list("--on-event", programs, list_of::texts, "PROGRAM", "Programs");
        run.yes_no("--json", json, "JSON");
        reader& look = all.add({.name = "look", .group = "Watch", .help = "Look at a member"}).settings;
        look.text("member", member, "MEMBER", "Its name").is_needed = true;
        look.payload("text", text, "TEXT", "What to say");
        look.endpoint("--api", api, "Where").variable = "PEERKIT_EXAMPLE";
        reader& find = all.add({.name = "find", .group = "Watch", .help = "Find members"}).settings;
        find.free_text("--strategy", strategy, "TEXT", "How").is_word = true;
        find.list("--server", servers, list_of::words, "HOST,...", "Servers");
        find.yes_no("--json", json, "JSON");
    }
    sample(sample const&) = delete;
};

std::string why_not(texts const& words) {
    sample s;
    try {
        if (s.all.read(words) == nullptr) return "it printed something";
    } catch (refusal const& e) {
        return e.what();
    }
    return "it was read";
}

} // namespace

TEST_CASE("the first command is meant where none is named") {
    for (texts const& words : {texts{"--name", "db1"}, texts{"run", "--name=db1"}}) {
        sample s;
        REQUIRE(s.all.read(words) != nullptr);
        CHECK(s.name == "db1");
    }
    CHECK(why_not({"--json", "look"}) == "'look' is a command and must come first: example look");
    CHECK(why_not({"lok"}) == "unknown command 'lok'; did you mean look?");
}

TEST_CASE("a list flag may be repeated, and takes one word each time") {
    sample s;
    s.all.read({"--role", "a b", "--role=c,d", "--json", "no", "--label", "zone=a", "--label", "rack=3"});
    CHECK(s.roles == texts{"a", "b", "c", "d"});
    CHECK(s.labels == texts{"zone=a", "rack=3"});
    CHECK_FALSE(s.json);
    CHECK(why_not({"--role", "a", "b"}) == "unexpected argument 'b'; quote a value that contains spaces: --role 'a b'");
}

TEST_CASE("arguments of a program without quotes are refused with the quotes") {
    CHECK(why_not({"--on-event", "up=/bin/sh", "./notify.sh"}) ==
          "unexpected argument './notify.sh'; quote a value that contains spaces: --on-event 'up=/bin/sh ./notify.sh'");
    CHECK(why_not({"--on-event", "/bin/sh", "-c", "x"}).find("quote the program together with its arguments") !=
          std::string::npos);
    CHECK(why_not({"--label", "note=rack", "3"}).find("--label 'note=rack 3'") != std::string::npos);
    CHECK(why_not({"--name", "db", "1"}).find("--name 'db 1'") != std::string::npos);
}

TEST_CASE("a setting that may stand without its flag may stand anywhere") {
    for (texts const& words :
         {texts{"find", "--server", "127.0.0.1", "mdns x=1"}, texts{"find", "--server=127.0.0.1", "mdns x=1", "--json"},
          texts{"find", "mdns x=1", "--server", "127.0.0.1"},
          texts{"find", "--json", "mdns x=1", "--server", "127.0.0.1"}}) {
        sample s;
        s.all.read(words);
        CHECK(s.strategy == "mdns x=1");
        CHECK(s.servers == texts{"127.0.0.1"});
    }
    CHECK(why_not({"find", "static", "peers=a"}).find("'static peers=a'") != std::string::npos);
}

TEST_CASE("words without flags are read in their order, and those behind -- as they are") {
    sample s;
    s.all.read({"look", "db1", "--api", "http://db2:8000/", "--", "--text # 1 "});
    CHECK(s.member == "db1");
    CHECK(s.text == "--text # 1 ");
    CHECK(s.api == "db2:8000");
    CHECK(why_not({"look"}) == "MEMBER: is missing. Usage: example look MEMBER [TEXT] [FLAG...]");
    CHECK(why_not({"look", ""}) == "MEMBER: is empty");
    CHECK(why_not({"look", "a", "b", "c"}).starts_with("unexpected argument 'c'"));
    CHECK(why_not({"look", "a", "b", "127.0.0.1:8000"}).find("name the node with --api") != std::string::npos);
    CHECK(why_not({"look", "127.0.0.1:8000", "a", "b"}).find("name the node with --api") != std::string::npos);
    CHECK(why_not({"look", "user:42", "a", "b"}).starts_with("unexpected argument 'b'; quote"));
}

TEST_CASE("a flag wins over its variable, which only the commands read that have it") {
    ::setenv("PEERKIT_EXAMPLE", "db2:8000", 1);
    sample s, other;
    s.all.read({"look", "x"});
    CHECK(s.api == "db2:8000");
    other.all.read({"look", "x", "--api", "db3"});
    CHECK(other.api == "db3");
    ::setenv("PEERKIT_EXAMPLE", "no address", 1);
    CHECK(why_not({"--name", "db1"}) == "it was read");
    CHECK(why_not({"look", "x"}).starts_with("PEERKIT_EXAMPLE 'no address'"));
    ::unsetenv("PEERKIT_EXAMPLE");
}

TEST_CASE("a flag without a value is refused, whatever follows") {
    CHECK(why_not({"--name"}) == "--name: missing value; expected NAME");
    CHECK(why_not({"--name", "--json"}).starts_with("--name: missing value; expected NAME"));
    CHECK(why_not({"--json="}) == "--json: missing value; expected yes or no");
    CHECK(why_not({"--name", "-5"}) == "it was read");
}

TEST_CASE("an unknown flag is named with the command that has it, or with the nearest, and never with its value") {
    CHECK(why_not({"look", "--role", "a"}) == "unknown flag --role for `look`; it belongs to `run`");
    CHECK(why_not({"--nmae=0123456789abcdef"}) == "unknown flag --nmae for `run`; did you mean --name?");
    CHECK(why_not({"--0123456789abcdef0123"}) == "unknown flag '**********************' for `run`");
    CHECK(why_not({"0123456789abcdef0123"}).find("0123") == std::string::npos);
    CHECK(why_not({"look", "x", "--api", "me:geheim@db1"}) ==
          "--api 'me:******@db1': a user name and password are not allowed here");
    CHECK(why_not({"--name", "a", "0123456789abcdef0123"}).find("0123") == std::string::npos);
    CHECK(why_not({"\xe2\x80\x93name", "a"}).find("typographic dash") != std::string::npos);
}

TEST_CASE("--help has a page for the program and one for each command") {
    for (texts const& words : {texts{"--help"}, texts{"-h"}, texts{"help"}}) {
        sample s;
        CHECK(s.all.read(words) == nullptr);
        CHECK(s.all.text.find("  Watch       look, find\n") != std::string::npos);
        CHECK(s.all.text.find("  --name NAME") != std::string::npos);
        CHECK(s.all.text.find("--role") == std::string::npos);
    }
    for (texts const& words : {texts{"look", "--help"}, texts{"help", "look"}, texts{"look", "x", "-h"}}) {
        sample s;
        CHECK(s.all.read(words) == nullptr);
        CHECK(s.all.text.starts_with("example look MEMBER [TEXT] [FLAG...]\n"));
        CHECK(s.all.text.find(
                  "  --api HOST[:PORT] (default: 127.0.0.1:8000; variable: PEERKIT_EXAMPLE)\n        Where\n") !=
              std::string::npos);
    }
}
