// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Reading the file that describes a network of containers.
#include "plain_flags.hpp"

#include <node/compose/network_file.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

using namespace node_program;

namespace {

network_file good(std::string_view json) {
    auto made = read_network(json, plain_flags);
    REQUIRE(made.has_value());
    return std::move(*made);
}

std::vector<network_fault> faults_of(std::string_view json) {
    auto made = read_network(json, plain_flags);
    REQUIRE_FALSE(made.has_value());
    return std::move(made.error());
}

/// The only fault of the file.
network_fault fault_of(std::string_view json) {
    auto all = faults_of(json);
    CAPTURE(all.back().path);
    CAPTURE(all.back().sentence);
    REQUIRE(all.size() == 1);
    return all.front();
}

std::string network(std::string_view nodes, std::string_view discovery = R"("static")") {
    return std::string{R"({"name": "lab", "discovery": )"}.append(discovery).append(R"(, "nodes": )").append(nodes) +
           "}";
}

std::string const by_dns = R"("dns_pattern", "domain": "example.org")";

} // namespace

TEST_CASE("nodes without a name are numbered behind the prefix") {
    network_file const made = good(R"({"name": "lab", "prefix": "tw_node", "discovery": "static", "nodes": [{}, {}]})");
    CHECK(made.nodes.at(0).name == "tw_node01");
    CHECK(made.nodes.at(1).name == "tw_node02");
    CHECK(good(network("[{}]")).nodes.at(0).name == "lab01");
}

TEST_CASE("ports count up from 9001 and 8001, and a node on a machine of its own has port 9000") {
    network_file const made = good(network(R"([{}, {"address": "192.0.2.7"}])"));
    CHECK(made.nodes.at(0).gossip_port == 9001);
    CHECK(made.nodes.at(0).api_port == 8001);
    CHECK(made.nodes.at(1).gossip_port == 9000);
    CHECK(made.nodes.at(1).api_port == 8002);
}

TEST_CASE("all faults are reported at once, each with its path") {
    auto const all = faults_of(R"({"name": 7, "discovery": "telepathy", "colour": "red", "nodes": [{}, {},
        {"name": "lab02"}, {"name": "-x", "api_port": 70000, "labels": {"zone": 1}}]})");
    std::vector<std::string> paths;
    for (network_fault const& one : all) paths.push_back(one.path);
    for (char const* const path :
         {"name", "discovery", "colour", "nodes[3].name", "nodes[3].api_port", "nodes[3].labels.zone"}) {
        CAPTURE(path);
        CHECK(std::count(paths.begin(), paths.end(), path) == 1);
    }
    CHECK(all.size() == 6);
}

TEST_CASE("each fault has its kind") {
    struct {
        std::string json;
        fault_kind kind;
        std::string path;
    } const wrong[] = {
        {"{", fault_kind::not_json, ""},
        {"", fault_kind::not_json, ""},
        {R"({"name": "a",})", fault_kind::not_json, ""},
        {R"({"name": "lab", "nodes": [{}]})", fault_kind::missing, "discovery"},
        {network("[{}]", R"("dns_pattern")"), fault_kind::missing, "domain"},
        {network("[{}]", R"("dns_pattern", "domain": "a b")"), fault_kind::bad_value, "domain"},
        {network("[{}]", R"("static", "domain": "example.org")"), fault_kind::bad_value, "domain"},
        {network("[{}]", R"("static", "image": "node:${TAG}")"), fault_kind::bad_value, "image"},
        {network("3"), fault_kind::wrong_type, "nodes"},
        {network("[]"), fault_kind::bad_value, "nodes"},
        {network("[7]"), fault_kind::wrong_type, "nodes[0]"},
        {network(R"([{"nmae": "a"}])"), fault_kind::unknown_key, "nodes[0].nmae"},
        {network(R"([{"name": "a", "name": "b"}])"), fault_kind::twice, "nodes[0].name"},
        {network(R"([{"name": "lab02"}, {}])"), fault_kind::twice, "nodes[1].name"},
        {network(R"([{"name": "Lab"}])"), fault_kind::bad_value, "nodes[0].name"},
        {network(R"([{"name": "db"}])", by_dns), fault_kind::bad_value, "nodes[0].name"},
        {network(R"([{"address": "host"}])"), fault_kind::bad_value, "nodes[0].address"},
        {network(R"([{"address": "0.0.0.0"}])"), fault_kind::bad_value, "nodes[0].address"},
        {network(R"([{"address": "192.0.2.7"}])", R"("tailscale")"), fault_kind::bad_value, "nodes[0].address"},
        {network(R"([{"gossip_port": 9000}])", R"("tailscale")"), fault_kind::bad_value, "nodes[0].gossip_port"},
        {network(R"([{"gossip_port": 0}])"), fault_kind::bad_value, "nodes[0].gossip_port"},
        {network(R"([{"gossip_port": "9000"}])"), fault_kind::wrong_type, "nodes[0].gossip_port"},
        {network(R"([{"api_port": 8002}, {}])"), fault_kind::twice, "nodes[1].api_port"},
        {network(R"([{"api_port": 9002}, {}])"), fault_kind::twice, "nodes[1].gossip_port"},
        {network(R"([{"labels": {"a b": "c"}}])"), fault_kind::bad_value, "nodes[0].labels.'a b'"},
        {network(R"([{"labels": {"a": "\n"}}])"), fault_kind::bad_value, "nodes[0].labels.a"},
        {network("[{}]", R"("static", "extensions": [{"name": "bridge"}])"), fault_kind::missing, "extensions[0].id"},
        {network("[{}]", R"("static", "extensions": [{"id": "a"}, {"id": "a"}])"), fault_kind::twice,
         "extensions[1].id"},
        {network("[{}]", R"("static", "extensions": [{"id": "a", "ports": [8001]}])"), fault_kind::twice,
         "extensions[0].ports[0]"},
        {network("[{}]", R"("static", "extensions": [{"id": "a", "enabled": "yes"}])"), fault_kind::wrong_type,
         "extensions[0].enabled"},
    };
    for (auto const& one : wrong) {
        CAPTURE(one.json);
        network_fault const fault = fault_of(one.json);
        CHECK(fault.kind == one.kind);
        CHECK(fault.path == one.path);
        CHECK_FALSE(fault.sentence.empty());
    }
}

TEST_CASE("99 nodes are accepted and 100 are refused") {
    std::string nodes = "[{}";
    for (int i = 1; i < 99; ++i) nodes += ", {}";
    CHECK(good(network(nodes + "]")).nodes.back().name == "lab99");
    network_fault const fault = fault_of(network(nodes + ", {}]"));
    CHECK(fault.kind == fault_kind::too_many);
    CHECK(fault.path == "nodes");
    CHECK(fault.sentence == "has 100 entries; the limit is 99");
}

TEST_CASE("nodes on different machines may have the same ports") {
    CHECK(good(network(R"([{"address": "192.0.2.1", "api_port": 8000}, {"address": "192.0.2.2", "api_port": 8000}])"))
              .nodes.size() == 2);
    CHECK(fault_of(network(R"([{"address": "192.0.2.1"}, {"address": "192.0.2.1"}])")).path == "nodes[1].gossip_port");
}

TEST_CASE("DNS finds a node on a machine of its own at the usual port only") {
    CHECK(fault_of(network(R"([{"address": "192.0.2.1", "gossip_port": 9001}])", by_dns)).path ==
          "nodes[0].gossip_port");
    CHECK(good(network(R"([{"address": "192.0.2.1"}])", by_dns)).domain == "example.org");
}

TEST_CASE("labels that do not fit into an announcement are refused") {
    auto const with = [](int count) {
        std::string labels;
        for (int i = 0; i < count; ++i)
            labels += (i == 0 ? "\"k" : ", \"k") + std::to_string(i) + "\": \"" + std::string(127, 'x') + "\"";
        return network("[{\"labels\": {" + labels + "}}]");
    };
    CHECK(good(with(4)).nodes.front().labels.size() == 4);
    CHECK(fault_of(with(8)).path == "nodes[0].labels");
}

TEST_CASE("a complete extension is accepted") {
    std::string const json =
        network("[{}]", R"("tailscale", "$schema": "network.schema.json", "extensions": [{"id": "b",
        "name": "Bridge", "docker_image": "example/bridge:1", "ports": [7000], "bridge_endpoint": "http://bridge:7000",
        "enabled": false}])");
    CHECK(good(json).discovery == network_discovery::tailscale);
}

TEST_CASE("a wrong role, service or check is reported once, with its path and the reason") {
    struct {
        std::string fields, path, phrase;
    } const wrong[] = {
        {R"("roles": "db")", "roles", "expected a list"},
        {R"("roles": [7])", "roles[0]", "expected a string"},
        {R"("roles": ["db,web"])", "roles[0]", "'db,web' is not a valid role name"},
        {R"("roles": ["db", "db"])", "roles[1]", "twice"},
        {R"("roles": ["a", "b", "c", "d", "e", "f", "g", "h", "i"])", "roles", "has 9 entries; the limit is 8"},
        {R"("services": [""])", "services[0]", "has no service name"},
        {R"("services": ["web", "80"])", "services[1]", "'80' has no service name"},
        {R"("services": ["web=80", "web=81"])", "services[1]", "'web' is listed twice"},
        {R"("services": ["web:80"])", "services[0]", "as in 'web=80'"},
        {R"("services": ["my web=80"], "checks": ["my web=pid:x"])", "services[0]", "not a valid service name"},
        {R"("services": ["web=80=)" + std::string(128, 'x') + "\"]", "services[0]", "128 bytes; the limit is 127"},
        {R"("services": ["web"], "checks": ["sql=pid:x"])", "checks[0]", "add it to nodes[0].services"},
        {R"("services": ["web"], "checks": ["web=pid:x", "web=pid:y"])", "checks[1]", "already has a check"},
        {R"("services": ["web"], "checks": ["web=pid:x\nport = 1"])", "checks[0]", "newline"},
    };
    for (auto const& one : wrong) {
        CAPTURE(one.fields);
        network_fault const fault = fault_of(network("[{" + one.fields + "}]"));
        CAPTURE(fault.sentence);
        CHECK(fault.path == "nodes[0]." + one.path);
        CHECK(fault.sentence.find(one.phrase) != std::string::npos);
    }
}

TEST_CASE("services that do not fit into an announcement are refused") {
    auto const with = [](int count) {
        std::string services;
        for (int i = 0; i < count; ++i)
            services += (i == 0 ? "\"s" : ", \"s") + std::to_string(i) + "=80=" + std::string(127, 'x') + "\"";
        return network("[{\"services\": [" + services + "]}]");
    };
    CHECK(good(with(4)).nodes.front().services.size() == 4);
    CHECK(fault_of(with(8)).path == "nodes[0].services");
}

TEST_CASE("publish_api needs the address of each node") {
    CHECK(fault_of(network(R"([{"address": "192.0.2.1"}, {}])", R"("static", "publish_api": true)")).path ==
          "nodes[1].address");
    CHECK(fault_of(network("[{}]", R"("tailscale", "publish_api": true)")).path == "publish_api");
    CHECK_FALSE(good(network("[{}]", R"("static", "publish_api": false)")).publish_api);
}
