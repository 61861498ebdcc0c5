// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Settings from flags, variables and files together.
#include <settings/reader.hpp>

#include <doctest/doctest.h>

#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

using namespace program_settings;

namespace {

struct sample {
    std::string network = "peerkit", key_file, strategy;
    std::uint16_t port = 9000;
    bool open = false;
    int level = 0;
    std::vector<std::string> roles, labels, services;
    bool restore = false;
    reader all;

    sample() {
        all.variables("PEERKIT_");
        all.text("--network", network, "NAME", "");
        all.secret_file("--key-file", key_file, "");
        all.free_text("--strategy", strategy, "TEXT", "");
        all.number("--port", port, unit::port, "");
        all.yes_no("--open-network", open, "");
        all.choice("--level", level, {{"info", 0}, {"debug", 1}}, "");
        all.list("--role", roles, list_of::words, "NAME,...", "").variable = "PEERKIT_ROLES";
        all.list("--label", labels, list_of::labels, "KEY=VALUE,...", "").variable = "PEERKIT_LABELS";
        all.list("--service", services, list_of::services, "NAME,...", "").variable = "PEERKIT_SERVICES";
        all.yes_no("--restore", restore, "").variable = "";
    }
    sample(sample const&) = delete;

    void environment(std::map<std::string, std::string> const& variables) {
        all.take_environment([&](char const* name) {
            auto const found = variables.find(name);
            return found == variables.end() ? nullptr : found->second.c_str();
        });
    }
    void file(std::string_view text) { all.take_file(text, "node.conf"); }
    void flag(char const* name, std::string_view text) { all.take_flag(*all.find(name), text); }
};

template <typename Read>
std::string why_not(Read const& read) {
    sample s;
    try {
        read(s);
        s.all.finish();
    } catch (refusal const& e) {
        return e.what();
    }
    return "it was read";
}
std::string of_file(std::string_view text) {
    return why_not([&](sample& s) { s.file(text); });
}
std::string of_variable(char const* name, char const* text) {
    return why_not([&](sample& s) { s.environment({{name, text}}); });
}
std::string of_flag(char const* flag, char const* text) {
    return why_not([&](sample& s) { s.flag(flag, text); });
}

using texts = std::vector<std::string>;

} // namespace

TEST_CASE("a flag wins over its variable, and a variable over the file") {
    sample s;
    s.flag("--network", "flag");
    s.environment({{"PEERKIT_NETWORK", "variable"}, {"PEERKIT_PORT", "9100"}, {"PEERKIT_ROLES", ""}});
    s.file("network = file\nport = 9200\nrole = web\nlevel = DEBUG\n");
    s.all.finish();
    CHECK(s.network == "flag");
    CHECK(s.port == 9100);
    CHECK(s.roles == texts{"web"});
    CHECK(s.level == 1);
}

TEST_CASE("an empty flag clears a setting, with a warning") {
    sample s;
    s.flag("--network", "''");
    s.flag("--role", "");
    s.flag("--key-file", "");
    s.environment({{"PEERKIT_NETWORK", "lab"}, {"PEERKIT_ROLES", "web"}});
    s.file("key-file = net.key\nrole = db");
    s.all.finish();
    CHECK(s.network.empty());
    CHECK(s.roles.empty());
    CHECK(s.key_file.empty());
    REQUIRE(s.all.warnings.size() == 3);
    CHECK(s.all.warnings[1] == "--role: is empty, so the setting has no value; expected NAME,...");
}

TEST_CASE("a value that is a recognised mistake is refused, unless it is quoted") {
    CHECK(of_flag("--network", "lab # 1").starts_with("--network: is '# 1' part of the value?"));
    CHECK(of_flag("--label", "zone=a;rack=3").starts_with("--label 'zone=a;rack=3': is the ';' part"));
    CHECK(of_flag("--network", "lab;").starts_with("--network 'lab;': is the ';' part"));
    CHECK(of_flag("--key-file", "$STATE/key").starts_with("--key-file '$STATE/key': would be used literally"));
    CHECK(of_flag("--key-file", "-").starts_with("--key-file '-': does not stand for standard input"));
    CHECK(of_flag("--service", "5432") ==
          "--service '5432': is a port without a name; use NAME=5432; see upgrade step \"Strict settings\"");
    CHECK(of_flag("--service", "sql 5432").starts_with("--service '5432': is a port without a name"));
    CHECK(of_variable("PEERKIT_LABELS", "note=rack # 3").starts_with("PEERKIT_LABELS: is '# 3' part of the value?"));
    CHECK(of_flag("--network", "'lab # 1'") == "it was read");
    CHECK(of_flag("--key-file", "./-") == "it was read");
    for (char const* const label : {"note=a;b", "zone='a;rack=3'"}) CHECK(of_flag("--label", label) == "it was read");
}

TEST_CASE("an empty flag is refused if its setting needs a value") {
    CHECK(of_flag("--level", "") == "--level: missing value; expected one of info|debug");
    CHECK(of_flag("--port", " ") == "--port: missing value; expected a port from 0 to 65535");
}

TEST_CASE("a comment that a file of variables leaves in the value is removed, with a warning") {
    sample s;
    s.environment(
        {{"PEERKIT_NETWORK", "lab # of site A"}, {"PEERKIT_ROLES", "web # first\ndb"}, {"PEERKIT_PORT", "# none"}});
    s.all.finish();
    CHECK(s.network == "lab");
    CHECK(s.roles == texts{"web", "db"});
    CHECK(s.port == 9000);
    REQUIRE(s.all.warnings.size() == 3);
    CHECK(s.all.warnings[0] == "PEERKIT_NETWORK: '# of site A' is read as a comment; if it is part of the value, "
                               "quote the value");
    sample quoted;
    quoted.environment({{"PEERKIT_NETWORK", "\"lab # of site A\""}, {"PEERKIT_STRATEGY", "mdns #1"}});
    quoted.all.finish();
    CHECK(quoted.network == "lab # of site A");
    CHECK(quoted.strategy == "mdns #1"); // a shell has taken its quotes away
    CHECK(of_flag("--role", "web # of site A").find("a comment?") != std::string::npos);
}

TEST_CASE("a variable is read without the line end and the quotes that a file of variables leaves in it") {
    for (char const* const text : {"lab\r", "\"lab\"", "'lab'", "\"lab\"\r", " lab ", "lab\xc2\xa0"}) {
        CAPTURE(text);
        sample s;
        s.environment({{"PEERKIT_NETWORK", text}});
        s.all.finish();
        CHECK(s.network == "lab");
    }
}

TEST_CASE("a variable whose quotes could enclose one label or several is refused") {
    CHECK(of_variable("PEERKIT_LABELS", "\"zone=a,rack=3\"")
              .starts_with("PEERKIT_LABELS '\"zone=a,rack=3\"': the quotes"));
    sample s;
    s.environment({{"PEERKIT_LABELS", "\"zone=a\""}, {"PEERKIT_ROLES", "\"web,db\""}});
    s.all.finish();
    CHECK(s.labels == texts{"zone=a"});
    CHECK(s.roles == texts{"web", "db"});
}

TEST_CASE("the port variable that Kubernetes sets for a Service is ignored with a warning") {
    sample s;
    s.environment({{"PEERKIT_PORT", "tcp://10.0.0.1:9000"}});
    s.file("port = 9100");
    s.all.finish();
    CHECK(s.port == 9100);
    REQUIRE(s.all.warnings.size() == 1);
    CHECK(s.all.warnings[0].starts_with(
        "PEERKIT_PORT=tcp://10.0.0.1:9000 is ignored: Kubernetes sets it for a Service 'peerkit'"));
}

TEST_CASE("a misspelt variable is a mistake, and an unrelated one causes a warning") {
    auto const told = [](std::string const& variable) {
        sample s;
        s.all.look_for_typos({variable}, {"PEERKIT_OF_ANOTHER_COMMAND"});
        CHECK(s.all.warnings.empty());
        return s.all.mistakes.empty() ? "" : s.all.mistakes[0];
    };
    for (std::string const variable : {"PEERKIT_LABEL=a=b", "PEERKIT_LABLES=", "PEERKIT_LABELLS=x"}) {
        std::string const name = variable.substr(0, variable.find('='));
        CHECK(told(variable) == "the variable " + name + " is unknown; the variable for --label is PEERKIT_LABELS");
    }
    CHECK(told("PEERKIT_RESTORE=x") ==
          "the variable PEERKIT_RESTORE is unknown; --restore has no variable, so use the flag");
    CHECK(told("PEERKIT_TELEMETRY=x").empty());
    sample runs; // which only programs with a settings file do
    std::string file;
    runs.all.path("--config", file, "FILE", "");
    runs.all.look_for_typos({"PEERKIT_TELEMETRY=x"}, {});
    CHECK(runs.all.warnings == texts{"the variable PEERKIT_TELEMETRY is ignored: it matches no setting"});
    for (char const* const variable :
         {"PEERKIT_LABELS=a=b", "PEERKIT_OF_ANOTHER_COMMAND=x", "PATH=/bin", "PEERKIT_SERVICE_HOST=10.0.0.1",
          "PEERKIT_API_PORT_8000_TCP=tcp://10.0.0.1:8000", "PEERKIT_PORT_9000_UDP_ADDR=10.0.0.1",
          "PEERKIT_WEB_PORT=tcp://10.0.0.1:80", "PEERKIT_REGISTRY_EXPIRE=9", "PEERKIT_DISCOVER_JSON=yes"})
        CHECK(told(variable).empty());
}

TEST_CASE("lines of a list add up wherever they stand") {
    sample s;
    s.file("label = zone=a\nnetwork = lab\nlabel = rack=3\nlabel = color=#ff0000\n");
    s.all.finish();
    CHECK(s.labels == texts{"zone=a", "rack=3", "color=#ff0000"});
}

TEST_CASE("two lines for one value are refused unless they agree") {
    CHECK(of_file("port = 1\nnetwork = a\nport = 2\n") ==
          "node.conf:3: port '2': node.conf:1: port is '1'; remove one of the two lines");
    CHECK(of_file("port = 1\nport = 1\n") == "it was read");
}

TEST_CASE("an empty line of a template changes nothing") {
    sample s;
    s.file("open-network =\nport =\nnetwork = \"\"\nrole =\nkey-file = # none\n");
    s.all.finish();
    CHECK_FALSE(s.open);
    CHECK(s.port == 9000);
    CHECK(s.network == "peerkit");
    CHECK(of_file("port = 1\nport = ''\nport = 2\n") != "it was read");
}

TEST_CASE("a file of variables is a settings file, and one with sections is not") {
    sample s;
    s.file("export PEERKIT_PORT=9100\nPEERKIT_NETWORK=\"lab\"\nrole = web\nlevel = debug");
    s.all.finish();
    CHECK(s.port == 9100);
    CHECK(s.network == "lab");
    CHECK(s.roles == texts{"web"});
    CHECK(of_file("[registry]\nport = 1")
              .starts_with("node.conf:1: unknown setting '[registry]'; there are no sections"));
}

TEST_CASE("a number may have its unit") {
    std::uint32_t seconds = 0, size = 0, loss = 0;
    std::chrono::milliseconds precise{0};
    auto const read = [&](char const* flag, char const* text) {
        reader all;
        all.number("--time", seconds, unit::seconds, "", 1, 86400);
        all.number("--size", size, unit::mebibytes, "", 1, 4096);
        all.number("--loss", loss, unit::percent, "", 0, 60);
        all.time("--precise", precise, "", 0.01, 60, false);
        try {
            all.take_flag(*all.find(flag), text);
            all.finish();
        } catch (refusal const& e) {
            return std::string{e.what()};
        }
        return std::string{};
    };
    for (char const* const text : {"90", "90s", "90 sec", "1m30s", "1 min 30 s", "1.5m", "90000ms", "0.025h"}) {
        CAPTURE(text);
        CHECK(read("--time", text).empty());
        CHECK(seconds == 90);
    }
    for (char const* const text : {"2048", "2G", "2 GiB", "2048M", "2048mb"}) {
        CHECK(read("--size", text).empty());
        CHECK(size == 2048);
    }
    CHECK(read("--loss", "5 %").empty());
    CHECK(read("--precise", "250ms").empty());
    CHECK(precise == std::chrono::milliseconds{250});
    for (char const* const text :
         {"500ms", "2d", "5G", "1m30", "-5", "inf", "0x5", "s", "1e3", "5 apples", "5.5.5", "5-1", "."})
        CHECK(read("--time", text) ==
              "--time '" + std::string{text} +
                  "': takes a number of seconds from 1 to 86400, or a duration such as 30s or 5m");
    CHECK(read("--size", "64s").find("a number of MiB from 1 to 4096") != std::string::npos);
}

TEST_CASE("a list is stored as strategies have it, or as what a function makes of each value") {
    std::string names, paths;
    std::vector<peerkit::ip_prefix> networks;
    reader all;
    all.list("--name", names, list_of::words, "NAME,...", "");
    all.list("--path", paths, list_of::paths, "PATH,...", "");
    all.list("--only", networks, list_of::words, "NETWORK,...", "", [](value const& v) { return read_subnet(v); });
    all.take_flag(*all.find("--name"), "a, b");
    all.take_flag(*all.find("--path"), "/a b,/c");
    all.take_flag(*all.find("--only"), "10.0.0.0/8,192.0.2.7");
    all.finish();
    CHECK(names == "a,b");
    CHECK(paths == "\"/a b\" \"/c\"");
    REQUIRE(networks.size() == 2);
    CHECK(networks[0].contains(peerkit::ip_address::v4(10, 1, 2, 3)));
    all.take_flag(*all.find("--only"), "10.0.0.0/40");
    CHECK_THROWS_WITH(all.finish(), doctest::Contains("--only '10.0.0.0/40'"));
}

TEST_CASE("a secret in place of the file that should have it is not shown") {
    std::string const key(64, 'b');
    CHECK(of_flag("--key-file", key.c_str()) ==
          "--key-file: this looks like a key; put it in a file and give the file's name");
    CHECK(of_flag("--key-file", "0123456789abcdef0123").find("0123") == std::string::npos);
    CHECK(of_flag("--port", "0123456789abcdef0123").find("0123") == std::string::npos);
    CHECK(of_file(key).find("bbbb") == std::string::npos);
    CHECK(of_file("token-of-node-a-0001").find("0001") == std::string::npos);
    CHECK(of_file("network-key = 0123456789abcdef0123") ==
          "node.conf:1: unknown setting 'network-key'; did you mean 'network'?");
}

TEST_CASE("an open network has to be asked for") {
    for (char const* const text : {"open-network", "open-network = yes", "open-network = TRUE", "open-network = \"on\"",
                                   "open-network = enabled"}) {
        sample s;
        s.file(text);
        s.all.finish();
        CHECK(s.open);
    }
    CHECK(of_file("open-network = maybe") == "node.conf:1: open-network 'maybe': --open-network takes yes or no");
    CHECK(of_flag("--open-network", "") == "--open-network: missing value; expected yes or no");
}

TEST_CASE("a text without quotes may hold blanks, commas and quotes") {
    sample s;
    s.file("strategy = first_of(static peers=\"192.0.2.7 zone=a\", mdns) # the usual\n");
    s.all.finish();
    CHECK(s.strategy == "first_of(static peers=\"192.0.2.7 zone=a\", mdns)");
}

TEST_CASE("an unknown line is refused with the nearest known one") {
    CHECK(of_file("# of db1\n\nprot = 1") == "node.conf:3: unknown setting 'prot'; did you mean 'port'?");
    CHECK(of_file("PORT = 1") == "node.conf:1: unknown setting 'PORT'; did you mean 'port'?");
    CHECK(of_file("--open_network = yes") ==
          "node.conf:1: unknown setting '--open_network'; did you mean 'open-network'?");
    CHECK(of_file("port: 9100").starts_with("node.conf:1: unknown setting 'port: 9100'; expected `name = value`"));
    CHECK(of_file("port") == "node.conf:1: port: missing value; expected `port = value`");
}

TEST_CASE("a refusal names the place, the value and what is accepted") {
    CHECK(of_flag("--port", "x") == "--port 'x': takes a port from 0 to 65535");
    CHECK(of_variable("PEERKIT_PORT", "70000") == "PEERKIT_PORT '70000': --port takes a port from 0 to 65535");
    CHECK(of_file("port = 9000 ; main") ==
          "node.conf:1: port '9000 ; main': is the ';' part of the value? If so, quote the "
          "value; a comment begins with '#'");
    CHECK(of_file("level = loud") == "node.conf:1: level 'loud': --level takes one of info|debug");
    CHECK(of_variable("PEERKIT_NETWORK", "lab\xc2\xa0"
                                         "1")
              .find("'lab\\u00A01': contains an invisible character") != std::string::npos);
    CHECK(of_variable("PEERKIT_NETWORK", "lab\xfc").find("UTF-8") != std::string::npos);
    CHECK(of_variable("PEERKIT_NETWORK", "\xe2\x80\x9clab\xe2\x80\x9d").find("typographic") != std::string::npos);
    CHECK(why_not([](sample& s) {
              s.flag("--port", "1");
              s.flag("--port", "2");
          }) == "--port: is given twice; it takes one value");
}

TEST_CASE("a message can name the place that a value comes from") {
    sample s;
    s.flag("--port", "1");
    s.environment({{"PEERKIT_ROLES", "web"}});
    s.file("label = a=1\n\nlabel = b=2\n");
    CHECK(s.all.where("--port") == "--port");
    CHECK(s.all.where("--role") == "PEERKIT_ROLES");
    CHECK(s.all.named("--label", "b=2") == "node.conf:3: label 'b=2'");
    CHECK(s.all.where("--network") == "--network");
}

TEST_CASE("the description of what was given is a settings file with the same content") {
    sample s;
    s.flag("--label", "note=\"a, \\\"b\\\"\"");
    s.flag("--label", "zone=c");
    s.environment({{"PEERKIT_STRATEGY", "etcd password=secret"}});
    s.file("port = 9100");
    s.all.finish();
    std::string const text = s.all.describe();
    CHECK(text.find("secret") == std::string::npos);
    CHECK(text.find("port = \"9100\"  # node.conf:1: port\n") != std::string::npos);
    sample again;
    again.file(text);
    again.all.finish();
    CHECK(again.labels == s.labels);
    CHECK(again.labels == texts{"note=a, \"b\"", "zone=c"});
    CHECK(again.port == 9100);
}
