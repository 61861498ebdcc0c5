// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What is written for the containers of a network.
#include "plain_flags.hpp"

#include <node/compose/compose_file.hpp>
#include <settings/file.hpp>
#include <settings/list.hpp>

#include <doctest/doctest.h>

#include <simdjson.h>

#include <string>
#include <string_view>
#include <vector>

using namespace node_program;

namespace {

network_file network(std::string_view rest) {
    return read_network(std::string{R"({"name": "lab", )"}.append(rest) + "}", plain_flags).value();
}

network_file in_tailnet() { return network(R"("discovery": "tailscale", "nodes": [{}])"); }

class compose_document {
public:
    explicit compose_document(network_file const& of, compose_mode mode = compose_mode::production)
        : root_{parser_.parse(compose_file(of, mode, "1000:1000"))} {}

    /// The value at this JSON pointer, as JSON; "none" if there is none.
    [[nodiscard]] std::string at(std::string_view pointer) const {
        simdjson::dom::element found;
        return root_.at_pointer(pointer).get(found) == simdjson::SUCCESS ? simdjson::minify(found) : "none";
    }

private:
    simdjson::dom::parser parser_;
    simdjson::dom::element root_;
};

/// The values of a setting in the file of the first node.
std::vector<std::string> setting(network_file const& of, std::string_view name,
                                 compose_mode mode = compose_mode::production) {
    std::vector<std::string> values;
    for (auto const& line : program_settings::read_lines(settings_file(of, of.nodes.front(), mode), "node.conf")) {
        if (line.name != name) continue;
        for (auto& one : program_settings::read_list(line.value, program_settings::list_of::labels, ""))
            values.push_back(std::move(one));
    }
    return values;
}

using texts = std::vector<std::string>;

} // namespace

TEST_CASE("a node runs as an ordinary user, is checked, and publishes its API to its machine only") {
    compose_document const made{network(R"("discovery": "static", "nodes": [{}, {}])")};
    CHECK(made.at("/services/lab02/user") == R"("${PEERKIT_USER:-1000:1000}")");
    CHECK(made.at("/services/lab02/healthcheck/test") ==
          R"(["CMD","peerkit-node","status","--api","127.0.0.1:8000","--format","text"])");
    CHECK(made.at("/services/lab02/ports") == R"(["127.0.0.1:8002:8000","9002:9000/udp","9002:9000/tcp"])");
}

TEST_CASE("in a test nothing outlives the containers, and none starts again") {
    network_file const tailnet = in_tailnet();
    compose_document const test{tailnet, compose_mode::test};
    compose_document const production{tailnet};
    CHECK(production.at("/services/lab01/restart") == R"("unless-stopped")");
    CHECK(test.at("/services/lab01/restart") == R"("no")");
    CHECK(production.at("/volumes/lab01-tailscale") == "null");
    CHECK(test.at("/volumes") == "none");
    CHECK(test.at("/services/lab01-tailscale/environment/TS_STATE_DIR") == "none");
    CHECK(setting(tailnet, "state-dir") == texts{"state"});
    CHECK(setting(tailnet, "state-dir", compose_mode::test).empty());
}

TEST_CASE("a node and its Tailscale container share the network of a container that never restarts") {
    compose_document const made{in_tailnet()};
    for (std::string const service : {"lab01", "lab01-tailscale"}) {
        CAPTURE(service);
        CHECK(made.at("/services/" + service + "/network_mode") == R"("service:lab01-net")");
        CHECK(made.at("/services/" + service + "/ipc") == R"("service:lab01-net")"); // for SELinux
        CHECK(made.at("/services/" + service + "/ports") == "none");
    }
    CHECK(made.at("/services/lab01-net/entrypoint") == R"(["sleep","infinity"])");
    CHECK(made.at("/services/lab01-net/ipc") == R"("shareable")");
    CHECK(made.at("/services/lab01-net/ports") == R"(["127.0.0.1:8001:8000"])");
    CHECK(made.at("/services/lab01-tailscale/cap_add") == R"(["NET_ADMIN"])");
}

TEST_CASE("the API listens where its published port leads, and needs a token on a tailnet") {
    network_file const local = network(R"("discovery": "static", "nodes": [{}])");
    CHECK(setting(local, "api-bind") == texts{"0.0.0.0"});
    CHECK(setting(local, "api-token-file").empty());
    CHECK(setting(in_tailnet(), "api-token-file") == texts{"api.token"});
    CHECK(compose_document{in_tailnet()}.at("/services/lab01/environment/PEERKIT_API_TOKEN_FILE") ==
          R"("/peerkit/api.token")");
}

TEST_CASE("a node in a tailnet starts although its first connection to the tailnet fails") {
    compose_document const made{in_tailnet()};
    CHECK(made.at("/services/lab01/depends_on/lab01-tailscale") == R"({"condition":"service_started"})");
    CHECK(made.at("/services/lab01-tailscale/restart") == R"("unless-stopped")");
}

TEST_CASE("machines have names that Tailscale accepts, and nodes look for these") {
    network_file const tailnet = network(R"("prefix": "my_lab", "discovery": "tailscale", "nodes": [{}])");
    compose_document const made{tailnet};
    CHECK(made.at("/services/my_lab01-tailscale/environment/TS_HOSTNAME") == R"("my-lab01")");
    CHECK(setting(tailnet, "name") == texts{"my_lab01"});
    CHECK(setting(tailnet, "prefix") == texts{"my-lab"});
}

TEST_CASE("names in DNS lead to the containers") {
    network_file const dns =
        network(R"("discovery": "dns_pattern", "domain": "example.org", "nodes": [{"name": "lab07"}, {}])");
    CHECK(compose_document{dns}.at("/services/lab02/networks/default/aliases") == R"(["lab02.example.org"])");
    CHECK(settings_file(dns, dns.nodes.front(), compose_mode::production)
              .ends_with("\nstrategy = dns_pattern prefix=lab domain=example.org last=7\n"));
}

TEST_CASE("a node lists all others, at the port of their machine if they have one") {
    network_file const far = network(R"("discovery": "static", "nodes": [{"address": "192.0.2.1"}, {},
        {"address": "2001:db8::7", "gossip_port": 9100}])");
    CHECK(setting(far, "peers") == texts{"lab02:9000", "[2001:db8::7]:9100"});
    CHECK(setting(far, "advertise") == texts{"192.0.2.1"});
    CHECK(compose_document{far}.at("/services/lab03/ports/1") == R"("9100:9100/udp")");
}

TEST_CASE("a node announces the published port of its API if it has the address of its machine") {
    network_file const far = network(R"("discovery": "static", "nodes": [{"address": "192.0.2.1", "api_port": 8100}])");
    compose_document const made{far};
    CHECK(setting(far, "api-port") == texts{"8100"});
    CHECK(made.at("/services/lab01/ports/0") == R"("127.0.0.1:8100:8100")");
    CHECK(made.at("/services/lab01/healthcheck/test/4") == R"("127.0.0.1:8100")");
    CHECK(made.at("/services/lab01/environment/PEERKIT_API") == R"("127.0.0.1:8100")"); // for commands in the container
}

TEST_CASE("the settings file keeps a label as the network file has it") {
    for (std::string const value : {"a, b", "#1", "say \\\"hi\\\"", "it's, \\\"so\\\"", "C:\\\\", "", "a=b", "]["}) {
        CAPTURE(value);
        auto const one = network(R"("discovery": "static", "nodes": [{"labels": {"note": ")" + value + "\"}}]");
        CHECK(setting(one, "label") == texts{"note=" + one.nodes.front().labels.front().value});
    }
}

TEST_CASE("publish_api publishes the API at the address that the node announces") {
    compose_document const made{network(R"("discovery": "static", "publish_api": true,
        "nodes": [{"address": "192.0.2.1"}, {"address": "2001:db8::7"}, {"address": "127.0.0.1"}])")};
    CHECK(made.at("/services/lab01/ports/0") == R"("127.0.0.1:8001:8001")");
    CHECK(made.at("/services/lab01/ports/1") == R"("192.0.2.1:8001:8001")");
    CHECK(made.at("/services/lab02/ports/1") == R"("[2001:db8::7]:8002:8002")");
    CHECK(made.at("/services/lab03/ports/1") == R"("9000:9000/udp")");
}

TEST_CASE("the settings file keeps roles, services and checks as the network file has them") {
    network_file const one = network(R"json("discovery": "static", "nodes": [{"roles": ["db", "edge"],
        "services": ["sql=5432=a, b #1", "web"], "checks": ["sql=command:sh -c 'test \"a\\\\b\" # x'"]}])json");
    CHECK(setting(one, "role") == texts{"db", "edge"});
    CHECK(setting(one, "service") == texts{"sql=5432=a, b #1", "web"});
    CHECK(setting(one, "check-service") == texts{R"(sql=command:sh -c 'test "a\\b" # x')"});
}
