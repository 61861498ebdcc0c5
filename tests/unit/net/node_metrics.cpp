// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of what a node tells Prometheus.
#include <peerkit/net/node_metrics.hpp>

#include "unit/net/nodes.hpp"

#include <asio/io_context.hpp>
#include <doctest/doctest.h>

#include <map>
#include <string>
#include <utility>
#include <vector>

using namespace net_test;
using peerkit::net::metrics_text;
using peerkit::net::scrape_targets;

namespace {

bool has(std::string const& text, std::string const& line) {
    return ("\n" + text).find("\n" + line + "\n") != text.npos;
}

peerkit::net::member_info member(std::string name, std::uint16_t api_port) {
    peerkit::net::member_info m;
    m.name = std::move(name);
    m.endpoint = {peerkit::ip_address::v4(192, 0, 2, 7), 9000};
    m.about.api_port = api_port;
    return m;
}

} // namespace

TEST_CASE("the metrics of a node tell its members by state, and its events by kind") {
    asio::io_context loop;
    node a = make(loop.get_executor(), quick("a"));
    node b = make(loop.get_executor(), quick("b", {a.local()}));
    for (node* n : {&a, &b}) REQUIRE(n->start());
    REQUIRE(eventually(loop, [&] { return a.alive_count() + b.alive_count() == 4; }));
    std::string const text = metrics_text(a);
    CAPTURE(text);
    CHECK(has(text, R"(peerkit_node_members{state="alive"} 2)"));
    CHECK(has(text, R"(peerkit_node_members{state="dead"} 0)"));
    CHECK(has(text, R"(peerkit_node_events_total{kind="up"} 1)"));
    CHECK(has(text, "peerkit_node_ready 1"));
    CHECK(has(text, "peerkit_node_verdicts_withdrawn_total 0"));
    b.stop();
    REQUIRE(eventually(loop, [&] { return a.alive_count() == 1; }));
    CHECK(has(metrics_text(a), R"(peerkit_node_members{state="dead"} 1)"));
}

TEST_CASE("targets are the members that run and have an API") {
    auto dead = member("dead", 8000);
    dead.state = peerkit::membership::member_state::dead;
    std::vector<peerkit::net::member_info> const members{member("a", 8000), member("without", 0), dead};
    std::string const text = scrape_targets(members);
    CHECK(text.starts_with(R"([{"targets":["192.0.2.7:8000"],"labels":{"__meta_peerkit_name":"a",)"));
    CHECK(text.find("without") == text.npos);
    CHECK(text.find("dead") == text.npos);
}

TEST_CASE("labels of a member become labels of its target, each once, under names that Prometheus takes") {
    auto labelled = member("a", 8000);
    labelled.about.roles = {"db", "web"};
    labelled.about.labels = {{"zone-a", "eu \"1\""}, {"zone.a", "lost"}};
    std::string const text = scrape_targets({&labelled, 1});
    CHECK(text.find(R"("__meta_peerkit_roles":",db,web,")") != text.npos);
    CHECK(text.find(R"("__meta_peerkit_label_zone_a":"eu \"1\"")") != text.npos);
    CHECK(text.find("lost") == text.npos);
}

TEST_CASE("the metrics name the members that are not alive") {
    three_nodes s;
    CHECK(metrics_text(s.a).find("peerkit_node_member_state{") == std::string::npos);
    s.c.stop();
    std::string const named = R"(peerkit_node_member_state{member="c",id=")" + s.c.id().to_string();
    CHECK(eventually(s.loop, [&] { return has(metrics_text(s.a), named + R"(",state="dead"} 1)"); }));
    REQUIRE(s.a.force_leave(s.c.id()));
    CHECK(has(metrics_text(s.a), named + R"(",state="left"} 1)"));
    CHECK(has(metrics_text(s.a), R"(peerkit_node_members{state="dead"} 0)"));
}

TEST_CASE("the metrics of the process are written only if they are asked for, before the end of OpenMetrics") {
    asio::io_context loop;
    node const a = make(loop.get_executor(), quick("a"));
    CHECK(metrics_text(a).find("\nprocess_") == std::string::npos);
    std::string const text =
        metrics_text(a, peerkit::metrics_format::open_metrics, std::chrono::system_clock::time_point{1500ms},
                     [](peerkit::metrics_writer&) {});
    CHECK(has(text, "process_start_time_seconds 1.5"));
    CHECK(has(text, "# TYPE process_cpu_seconds counter"));
    CHECK(text.find("# EOF") == text.size() - 6);
}

TEST_CASE("visited samples are those of the text, with their types") {
    using peerkit::metric_type;
    asio::io_context loop;
    node a = make(loop.get_executor(), quick("a"));
    REQUIRE(a.start());
    std::string const text = metrics_text(a);
    std::map<std::string, std::pair<metric_type, double>> totals;
    peerkit::net::visit_metrics(a, [&](peerkit::metric_sample const& sample) {
        std::string series{sample.name};
        if (!sample.labels.empty()) series.append("{").append(sample.labels[0].name);
        CHECK(text.find('\n' + series) != std::string::npos);
        CHECK(text.find(sample.help) != std::string::npos);
        auto& [type, total] = totals[std::string{sample.family}];
        type = sample.type;
        total += sample.value;
    });
    CHECK(totals.at("peerkit_node_members") == std::pair{metric_type::gauge, 1.0});
    CHECK(totals.at("peerkit_node_probes") == std::pair{metric_type::counter, 0.0});
    CHECK(totals.at("peerkit_node_round_trip_seconds").first == metric_type::histogram);
}
