// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of node/discovery_report.hpp: the sentences that explain why a node is alone.
#include <peerkit/node/discovery_report.hpp>

#include <peerkit/gossip/contact_error.hpp>

#include <doctest/doctest.h>

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

using namespace peerkit;
using kind = discovery::attempt::outcome_kind;
using lines = std::vector<std::string>;

namespace {

node::candidate_report contacted(std::string name, std::string source, std::uint8_t host, std::uint16_t port = 9000) {
    return {.name = std::move(name),
            .source = std::move(source),
            .address = {ip_address::v4(10, 0, 0, host), port},
            .last = node::call_result::called};
}

lines messages(node::discovery_report const& report) {
    lines all;
    for (auto const& finding : report.findings()) all.push_back(finding.message());
    return all;
}

} // namespace

TEST_CASE("findings name each source, the node itself, and a port that differs from the node's own") {
    node::discovery_report report{.port = 7946, .sources = {{"mdns", kind::found, 1}, {"static", kind::found, 1}}};
    report.candidates = {contacted("db2", "static", 2), contacted("db1", "mdns", 1, 7946)};
    report.candidates[0].last = node::call_result::refused;
    report.candidates[0].why = gossip::contact_error::refused;
    report.candidates[1].dropped = node::drop_reason::own_id;
    CHECK(messages(report) == lines{"mdns returned 1 candidate", "static returned 1 candidate",
                                    "db1 (10.0.0.1:7946) from mdns: this node itself",
                                    "db2 (10.0.0.2:9000) from static: connection refused; check that a node listens "
                                    "there on port 9000 (this node uses 7946)"});
}

TEST_CASE("candidates with the same outcome share a finding, and a wrong key among them stands out") {
    node::discovery_report report{.port = 9000, .sources = {{"tailscale", kind::found, 200}}};
    for (std::uint8_t host = 200; host != 0; --host) report.candidates.push_back(contacted("", "tailscale", host));
    report.candidates[0].last = node::call_result::refused;
    report.candidates[0].why = gossip::contact_error::other_network_key;
    lines const said = messages(report);
    REQUIRE(said.size() == 3);
    CHECK(said[1].starts_with("10.0.0.1:9000, 10.0.0.2:9000, 10.0.0.3:9000 and 196 more from tailscale: no answer; "));
    CHECK(said[1].ends_with("set filter.required_tag"));
    CHECK(said[2] == "10.0.0.200:9000 from tailscale: uses another network key; give both nodes the same network key");
}

TEST_CASE("every dropped address that is not the node itself comes with a fix") {
    using enum node::drop_reason;
    for (node::drop_reason const why : {unusable, not_remote, ruled_out, no_room}) {
        node::discovery_report report{.candidates = {contacted("db1", "dns_name", 1)}};
        report.candidates[0].dropped = why;
        CHECK(report.findings().back().text.starts_with("db1 (10.0.0.1:9000) from dns_name: dropped"));
        CHECK_FALSE(report.findings().back().advice.empty());
    }
}
