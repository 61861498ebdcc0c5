// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Streams, topics, map syncs and large requests on links from 32 kbit/s to 1 Gbit/s, compared with an ideal TCP.
#include <peerkit/net/streams.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <chrono>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "support.hpp"
#include "support/data_clusters.hpp"

using namespace std::chrono_literals;
using peerkit::duration;
using peerkit::net::or_throw;
using tests::node_index;

namespace {

[[nodiscard]] double seconds(duration time) { return std::chrono::duration<double>{time}.count(); }

/// A symmetric path whose bottleneck is each machine's uplink.
struct path {
    std::uint64_t kbit = 0;
    duration rtt{};
    duration queue = 200ms;

    [[nodiscard]] double bytes_per_second() const { return static_cast<double>(kbit) * 125; }
    [[nodiscard]] std::size_t bytes_in(duration time) const {
        return static_cast<std::size_t>(bytes_per_second() * seconds(time));
    }
    /// The handshake, slow start from ten segments, and then the link's rate less TCP's headers. Linux's default buffer
    /// limits a connection to 4 MiB per round trip.
    [[nodiscard]] double tcp_seconds(std::size_t size) const {
        double const rate = std::min(bytes_per_second(), (4 << 20) / seconds(rtt));
        double const slow_start = std::log2(std::max(rate * seconds(rtt) / 14'600, 1.0));
        return (2 + slow_start) * seconds(rtt) + static_cast<double>(size) * 1'500 / 1'460 / rate;
    }
    /// Limits the uplinks of the first `count` machines.
    void apply(peerkit::sim::cluster& cluster, node_index count) const {
        cluster.net().set_default({rtt / 2, rtt / 2 + 100us});
        auto const queue_bytes = static_cast<std::uint32_t>(std::max<std::size_t>(bytes_in(queue), 3'000));
        for (node_index i = 0; i < count; ++i) cluster.net().set_uplink(i, {kbit * 1'000, queue_bytes});
    }
    /// The lowest acceptable throughput, relative to that. Gossip and keepalives matter on the slowest links.
    [[nodiscard]] double min_ratio() const { return kbit < 100 ? 0.75 : 0.85; }
    [[nodiscard]] std::string name() const {
        return std::to_string(kbit) + " kbit/s, RTT " + std::to_string(rtt / 1ms) + " ms, queue " +
               std::to_string(queue / 1ms) + " ms";
    }
};

/// Uploads and verifies the bytes 0 to 250, repeated, and times requests.
struct transfer_app {
    static constexpr std::size_t period = 251;

    explicit transfer_app(peerkit::net::node_base& self)
        : node{self},
          transfers{or_throw(peerkit::net::streams::open(self, {.max_streams = 512, .max_streams_per_member = 256}))} {
        node.on_topic("echo", [](peerkit::gossip::incoming const& request) {
            return std::string{peerkit::as_text(request.payload)};
        });
        node.spawn(serve());
    }
    [[nodiscard]] static peerkit::byte_view content(std::size_t offset, std::size_t size) {
        static std::vector<std::byte> const pattern = [] {
            std::vector<std::byte> all(period + (std::size_t{64} << 10U));
            for (std::size_t i = 0; i < all.size(); ++i) all[i] = static_cast<std::byte>(i % period);
            return all;
        }();
        return peerkit::byte_view{pattern}.subspan(offset % period, std::min(size, pattern.size() - period));
    }

    asio::awaitable<void> serve() {
        auto listener = or_throw(transfers.listen("sink"));
        for (;;) {
            auto incoming = co_await listener.accept();
            if (!incoming) co_return;
            node.spawn(download(std::move(*incoming)));
        }
    }
    asio::awaitable<void> download(peerkit::net::stream incoming) {
        std::vector<std::byte> block(std::size_t{64} << 10U);
        for (std::size_t offset = 0;;) {
            auto const size = co_await incoming.receive_some(block);
            if (!size || *size == 0) co_return;
            if (peerkit::equal(peerkit::byte_view{block}.first(*size), content(offset, *size))) verified += *size;
            offset += *size;
        }
    }
    asio::awaitable<void> upload(peerkit::net::stream outgoing, std::size_t size) {
        peerkit::result<void> outcome;
        for (std::size_t offset = 0; outcome && offset < size;) {
            peerkit::byte_view const part = content(offset, size - offset);
            outcome = co_await outgoing.send(part);
            offset += part.size();
        }
        if (outcome) outcome = co_await outgoing.finish();
        if (!outcome) errors.emplace_back(outcome.error().message());
        ++ended;
    }
    /// Sends `burst` requests of 2 kB at once, and waits for them.
    void ask(peerkit::node_id const& to, std::size_t burst) {
        for (std::size_t i = 0; i < burst; ++i) {
            ++asking;
            node.request(to, "sink", content(0, 2'000), 10s, [this, start = node.now()](auto const& response) {
                --asking;
                // Nothing handles the topic, so the response is small.
                if (!response && response.error() != peerkit::gossip::gossip_error::request_refused)
                    errors.emplace_back(response.error().message());
                latencies.push_back(node.now() - start);
            });
        }
    }

    peerkit::net::node_base& node;
    peerkit::net::streams transfers;
    std::size_t verified = 0, ended = 0, asking = 0;
    std::vector<std::string> errors;
    std::vector<duration> latencies;
};

struct transfer_cluster : tests::data_cluster<transfer_app> {
    explicit transfer_cluster(std::size_t nodes)
        : data_cluster{nodes, [](auto& self, node_index) { return std::make_unique<transfer_app>(self); }} {}

    /// Opens streams, whose uploads begin when the cluster next runs.
    void upload(std::vector<std::pair<node_index, node_index>> const& routes, std::size_t size) {
        std::vector<peerkit::net::stream> opened;
        opened.reserve(routes.size());
        for (auto const& [from, to] : routes)
            opened.push_back(or_throw(run(from, apps[from].transfers.connect(id_of(to), "sink"))));
        for (std::size_t i = 0; i < routes.size(); ++i) {
            node_index const from = routes[i].first;
            (*this)[from].spawn(apps[from].upload(std::move(opened[i]), size));
        }
    }
    /// From machine 0 to each of the next `members`.
    void upload(node_index members, std::size_t streams, std::size_t size) {
        std::vector<std::pair<node_index, node_index>> routes;
        for (node_index to = 1; to <= members; ++to) routes.insert(routes.end(), streams, {0, to});
        upload(routes, size);
    }
    [[nodiscard]] std::size_t verified() const {
        std::size_t total = 0;
        for (node_index i = 0; i < size(); ++i) total += apps[i].verified;
        return total;
    }
    void check_no_errors() const {
        for (node_index i = 0; i < size(); ++i) {
            std::vector<std::string> const& errors = apps[i].errors;
            CHECK_MESSAGE(errors.empty(), errors.size(), " errors: ", errors.empty() ? std::string{} : errors[0]);
        }
    }
    /// The share of the link that the streams use during the next `time`.
    [[nodiscard]] double utilisation(path const& link, duration time) {
        std::size_t const before = verified();
        run_for(time);
        return static_cast<double>(verified() - before) / static_cast<double>(link.bytes_in(time));
    }
};

void check_uploads(path const& link, node_index members, std::size_t streams) {
    INFO(link.name(), ", ", members, " members, ", streams, " streams each");
    std::size_t const count = members * streams;
    // A minute, or enough round trips to leave slow start behind.
    std::size_t const total =
        std::min(link.bytes_in(1min), std::clamp<std::size_t>(link.bytes_in(40 * link.rtt), 8'000'000, 160'000'000));
    std::size_t const size = std::max<std::size_t>(total / count, 20'000);
    transfer_cluster c{members + 1};
    c.upload(members, streams, size);
    link.apply(c, 1);
    auto const took = c.run_until([&] { return c.apps[0].ended == count; }, 2h);
    REQUIRE(took);
    c.run_for(1s);
    c.check_no_errors();
    CHECK(c.verified() == count * size);
    CHECK(link.tcp_seconds(count * size) / seconds(*took) >= link.min_ratio());
}

} // namespace

TEST_CASE("streams to one member complete nearly as soon as an ideal TCP") {
    if (!scenario::full()) {
        check_uploads({32, 600ms, 2s}, 1, 1);
        check_uploads({64, 40ms}, 1, 16);
        check_uploads({1'000, 40ms, 20ms}, 1, 256);
        return check_uploads({1'000'000, 1ms, 10ms}, 1, 16);
    }
    for (std::uint64_t const kbit : {32U, 256U, 1'000U, 20'000U, 1'000'000U}) {
        for (duration const rtt : {1ms, 40ms, 600ms}) {
            for (duration const queue : {20ms, 2'000ms}) {
                for (std::size_t const streams : {1U, 16U, 256U}) check_uploads({kbit, rtt, queue}, 1, streams);
            }
        }
    }
}

TEST_CASE("many streams that end together on a slow link do not get the peer declared dead") {
    for (std::size_t streams = 166; streams <= 256; streams += scenario::full() ? 10U : 90U)
        check_uploads({32, 600ms, 2s}, 1, streams);
}

TEST_CASE("a transfer that crowds out the probes postpones a death, but not indefinitely") {
    path const link{64, 40ms};
    transfer_cluster c{2};
    c.upload(1, 1, link.bytes_in(1min));
    link.apply(c, 1);
    c.run_for(5s);
    c.net().block_datagrams(0);
    c.net().refuse_streams(0);
    auto const has_death = [&] { return c[0].alive_count() == 1 || c[1].alive_count() == 1; };
    REQUIRE_FALSE(c.run_until(has_death, 9s));

    SUBCASE("the probes get through again") {
        c.net().block_datagrams(0, false);
        c.net().refuse_streams(0, false);
        REQUIRE(c.run_until([&] { return c.apps[0].ended == 1; }, 2min));
        c.check_no_errors();
        CHECK(c.verified() == link.bytes_in(1min));
    }
    SUBCASE("they keep failing") { CHECK(c.run_until(has_death, 6s)); }
}

TEST_CASE("streams to many members share an uplink") {
    check_uploads({1'000, 40ms}, 16, 2);
    if (!scenario::full()) return;
    check_uploads({256, 100ms}, 8, 1);
    check_uploads({10'000, 40ms}, 4, 64);
    check_uploads({2'000, 40ms}, 120, 1);
    check_uploads({100'000, 100ms}, 120, 2);
}

TEST_CASE("streams in both directions fill a slow link") {
    for (path const link : {path{64, 100ms}, path{256, 40ms, 2s}}) {
        INFO(link.name());
        transfer_cluster c{2};
        c.upload({{0, 1}, {1, 0}}, link.bytes_in(2min));
        link.apply(c, 2);
        auto const took = c.run_until([&] { return c.apps[0].ended + c.apps[1].ended == 2; }, 1h);
        c.check_no_errors();
        CHECK(link.tcp_seconds(link.bytes_in(2min)) / seconds(took.value_or(1h)) >= link.min_ratio());
    }
}

TEST_CASE("a stream follows a change of the RTT or the rate") {
    for (auto const& [before, after] : std::vector<std::pair<path, path>>{{{20'000, 2ms}, {20'000, 250ms}},
                                                                          {{20'000, 250ms}, {20'000, 2ms}},
                                                                          {{64, 40ms}, {20'000, 40ms}},
                                                                          {{2'000, 40ms}, {64, 40ms}}}) {
        INFO(before.name(), ", then ", after.name());
        transfer_cluster c{2};
        c.upload(1, 1, std::size_t{1} << 30U);
        before.apply(c, 1);
        c.run_for(3s);
        after.apply(c, 1);
        c.run_for(10s);
        CHECK(c.utilisation(after, after.kbit < 1'000 ? 2min : 2s) >= 0.8);
        c.check_no_errors();
    }
}

TEST_CASE("a small request overtakes bulk data") {
    for (path const link : {path{64, 40ms, 750ms}, path{1'000, 40ms}, path{10'000, 100ms, 100ms}}) {
        INFO(link.name());
        transfer_cluster c{2};
        c.upload(1, 8, std::size_t{1} << 30U);
        link.apply(c, 1);
        for (int i = 0; i < 21; ++i) {
            c.apps[0].ask(c.id_of(1), 1);
            REQUIRE(c.eventually([&] { return c.apps[0].asking == 0; }));
            c.run_for(130ms);
        }
        c.check_no_errors();
        std::vector<duration>& latencies = c.apps[0].latencies;
        std::ranges::sort(latencies);
        // Bulk TCP keeps the queue full.
        double const beside_tcp = seconds(link.rtt + link.queue) + 2'000 / link.bytes_per_second();
        CHECK(seconds(latencies[10]) / beside_tcp <= 1.5);
    }
}

TEST_CASE("bulk data takes no slots from the application's requests") {
    transfer_cluster c{18};
    c.upload(16, 4, std::size_t{1} << 30U);
    path{20'000, 40ms}.apply(c, 1);
    c.run_for(2s);
    c.apps[0].ask(c.id_of(17), peerkit::gossip::tunables{}.max_requests);
    REQUIRE(c.eventually([&] { return c.apps[0].asking == 0; }));
    c.check_no_errors();
}

TEST_CASE("a sender backs off from a member that has banned it") {
    transfer_cluster c{3};
    c.upload(1, 1, std::size_t{1} << 30U);
    path{10'000, 2ms}.apply(c, 1);
    c.run_for(1s);
    auto const before = c.statistics().dials;
    or_throw(c[1].ban(c.id_of(0)));
    REQUIRE(c.eventually([&] { return c.apps[0].ended == 1; }, 32s));
    CHECK(c.statistics().dials - before < 100);
}

TEST_CASE("a full-sized request and its response cross a 32 kbit/s link") {
    transfer_cluster c{2};
    path{32, 100ms}.apply(c, 2);
    peerkit::byte_view const payload = transfer_app::content(0, peerkit::limits::payload);
    auto const response = c.run(0, c[0].request(c.id_of(1), "echo", payload, 40s, asio::use_awaitable), 1min);
    CHECK(peerkit::equal(or_throw(response), payload));
}

TEST_CASE("full-sized messages reach every subscriber over a 64 kbit/s link, once") {
    tests::topic_cluster c{4};
    path{64, 100ms}.apply(c, 1);
    c.publish_now(4, 60'000);
    for (node_index i = 1; i < 4; ++i) CHECK(c.has_all(i, 2min));
    CHECK(c.topics(0).counters().sent_bytes < 3 * 4 * 61'000);
}

TEST_CASE("a new replica loads a map over a 32 kbit/s link") {
    tests::replicated_cluster c{1};
    for (int i = 0; i < 200; ++i) REQUIRE(c.map(0).set(std::to_string(i), std::string(2'000, 'v')));
    path const link{32, 100ms};
    link.apply(c, 1);
    c.spawn_many(1);
    auto const took = c.run_until([&] { return c.up(1) && c.map(1).status().keys == 200; }, 1h);
    CHECK(link.tcp_seconds(400'000) / seconds(took.value_or(1h)) >= 0.7);
}

TEST_CASE("a partitioned map is handed off over a slow link") {
    for (path const link : {path{32, 100ms, 1s}, path{128, 100ms, 500ms}}) {
        INFO(link.name());
        tests::partitioned_cluster c{1, {.copies = 1}};
        for (int i = 0; i < 200; ++i) REQUIRE(c.run(0, c.map(0).set(std::to_string(i), std::string(2'000, 'v'))));
        link.apply(c, 1);
        c.spawn_many(1);
        REQUIRE(c.eventually([&] { return c.up(1) && c.map(0).status().holders == 2; }));
        auto const start = c[0].now();
        REQUIRE(c.run(0, c.map(0).hand_over(1h), 1h));
        CHECK(c.map(1).status().keys == 200);
        CHECK(link.tcp_seconds(400'000) / seconds(c[0].now() - start) >= 0.65);
    }
}
