// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Neither kind of map serves a replica that may lack keys which exist.
#include <peerkit/data/maps/replica/map_machine.hpp>

#include <doctest/doctest.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include <support/data_clusters.hpp>

using namespace std::chrono_literals;
using peerkit::data::data_error;
using tests::node_index;

namespace {

namespace net = peerkit::net;

constexpr std::size_t key_count = 50;

/// A cluster whose machines open the map "test" as `kind` says when they start.
struct mixed_cluster : peerkit::sim::cluster {
    enum class map_kind : std::uint8_t { none, replicated, partitioned };
    struct app {
        std::optional<net::replicated_map> replicated;
        std::optional<net::partitioned_map> partitioned;
        std::optional<peerkit::error> refusal;
    };

    explicit mixed_cluster(map_kind first_kind)
        : cluster{peerkit::sim::seeds(1).front()}, kind{first_kind},
          apps{deploy(0, [this](net::node_base& self) { return open(self); },
                      {.configure = [this](net::node_config& config, node_index) {
                          config.identity_file = "node.key";
                          config.new_cluster = is_new_cluster;
                      }})} {
        set_seeds({0});
    }

    [[nodiscard]] std::unique_ptr<app> open(net::node_base& self) const {
        auto opened = std::make_unique<app>();
        auto const keep = [&](auto map, auto& slot) {
            if (map)
                slot.emplace(std::move(*map));
            else
                opened->refusal = map.error();
        };
        if (kind == map_kind::replicated) keep(net::replicated_map::open(self, "test", options), opened->replicated);
        if (kind == map_kind::partitioned)
            keep(net::partitioned_map::open(self, "test", {.copies = 1, .timeout = 1s}, options), opened->partitioned);
        return opened;
    }
    node_index start() {
        node_index const machine = spawn();
        run_for(10s);
        return machine;
    }
    void reboot(node_index machine) {
        if (up(machine)) power_off(machine);
        restart(machine);
        run_for(2min);
    }
    [[nodiscard]] peerkit::result<void> set(node_index machine, std::string const& key) {
        app& maps = apps[machine];
        std::string const value(200, 'v');
        if (maps.partitioned) return run(machine, maps.partitioned->set(key, value));
        auto const written = maps.replicated.value().set(key, value);
        return written ? run(machine, maps.replicated.value().confirm(0, 1s)) : written;
    }
    void fill(node_index machine) {
        for (std::size_t i = 0; i < key_count; ++i) REQUIRE(set(machine, std::to_string(i)));
        run_for(5s);
    }
    /// The number of keys that the machine claims to exist, or nullopt if it claims nothing.
    [[nodiscard]] std::optional<std::size_t> keys(node_index machine) {
        app& maps = apps[machine];
        if (maps.replicated) {
            if (!run(machine, maps.replicated->async_ready(1s))) return std::nullopt;
            return maps.replicated->list("").size();
        }
        auto const listed = run(machine, maps.partitioned.value().list(""));
        return listed ? std::optional{listed->size()} : std::nullopt;
    }
    void accept_loss(node_index machine) {
        app& maps = apps[machine];
        REQUIRE(
            (maps.replicated ? maps.replicated->accept_loss() : run(machine, maps.partitioned.value().accept_loss())));
        run_for(10s);
    }
    /// Powers the machine off, and overwrites some bytes in the middle of its map file.
    void damage(node_index machine) {
        power_off(machine);
        std::string& file =
            disk_of(machine).files.at(kind == map_kind::replicated ? "maps/test.map" : "maps/test.shards");
        file.replace(file.size() * 3 / 4, 100, 100, '\0');
    }

    map_kind kind;
    bool is_new_cluster = false;
    peerkit::data::map_options options{.directory = "maps"};
    peerkit::sim::deployment<app> apps;
};

using map_kind = mixed_cluster::map_kind;

void for_both_kinds(std::function<void(mixed_cluster&)> const& test) {
    for (map_kind const kind : {map_kind::replicated, map_kind::partitioned}) {
        CAPTURE(kind);
        mixed_cluster c{kind};
        c.start();
        REQUIRE(c.ready(0));
        c.fill(0);
        test(c);
    }
}

map_kind other_than(map_kind kind) {
    return kind == map_kind::replicated ? map_kind::partitioned : map_kind::replicated;
}

} // namespace

TEST_CASE("a blank node waits for its seeds, even after a restart") {
    for_both_kinds([](mixed_cluster& c) {
        c.power_off(0);
        node_index const blank = c.start();
        for (int starts = 0; starts < 2; ++starts) {
            CHECK_FALSE(c.ready(blank));
            CHECK(c.keys(blank) == std::nullopt);
            CHECK(c[blank].troubles().back().message().ends_with("\"New clusters\""));
            c.reboot(blank);
        }
        c.reboot(0);
        CHECK(c.ready(blank));
        CHECK(c.keys(blank) == key_count);
    });
}

TEST_CASE("the first node of a cluster that is declared new does not wait for its seeds") {
    for_both_kinds([](mixed_cluster& c) {
        c.power_off(0);
        c.is_new_cluster = true;
        node_index const first = c.start();
        CHECK(c.ready(first));
        CHECK(c.keys(first) == 0);
    });
}

TEST_CASE("a blank node does not create a map whose replicas are listed as dead") {
    for_both_kinds([](mixed_cluster& c) {
        map_kind const kind = std::exchange(c.kind, map_kind::none);
        c.set_seeds({0, c.start()});
        c.power_off(0);
        c.run_for(20s);
        c.kind = kind;
        node_index const blank = c.start();
        c.run_for(3min);
        CHECK(c.keys(blank) == std::nullopt);
        c.accept_loss(blank);
        CHECK(c.keys(blank) == 0);
        c.reboot(0);
        CHECK(c.keys(blank) == key_count);
    });
}

TEST_CASE("a damaged replica is not ready until the loss is accepted, despite restarts and blank peers") {
    for_both_kinds([](mixed_cluster& c) {
        c.damage(0);
        for (int starts = 0; starts < 2; ++starts) {
            c.reboot(0);
            CHECK_FALSE(c.ready(0));
            CHECK(c.keys(0) == std::nullopt);
        }
        node_index const blank = c.start();
        CHECK(c.keys(blank) == std::nullopt);
        CHECK(c.keys(0) == std::nullopt);
        c.accept_loss(0);
        auto const left = c.keys(blank);
        CHECK(left.value_or(0) > 0);
        CHECK(left.value_or(key_count) < key_count);
        c.reboot(0);
        CHECK(c.ready(0));
        CHECK(c.keys(0) == left);
    });
}

TEST_CASE("a damaged replica recovers from an intact one that starts later") {
    mixed_cluster c{map_kind::replicated};
    c.start();
    c.start();
    c.fill(0);
    c.power_off(1);
    c.damage(0);
    c.reboot(0);
    CHECK_FALSE(c.ready(0));
    c.reboot(1);
    CHECK(c.keys(0) == key_count);
}

TEST_CASE("a damaged cache continues") {
    for_both_kinds([](mixed_cluster& c) {
        c.options.evict_when_full = true;
        c.damage(0);
        c.reboot(0);
        CHECK(c.ready(0));
        CHECK(c.keys(0).has_value());
    });
}

TEST_CASE("nodes that open the wrong kind of map are not ready and accept no writes") {
    for_both_kinds([](mixed_cluster& c) {
        c.kind = other_than(c.kind);
        for (node_index const wrong : {c.start(), c.start()}) {
            CHECK_FALSE(c.ready(wrong));
            CHECK(c.keys(wrong) == std::nullopt);
            CHECK_FALSE(c.set(wrong, "key"));
        }
        c.kind = other_than(c.kind);
        node_index const right = c.start();
        CHECK(c.ready(right));
        CHECK(c.keys(right) == key_count);
    });
}

TEST_CASE("a map does not open beside the file of the other kind") {
    for_both_kinds([](mixed_cluster& c) {
        c.kind = other_than(c.kind);
        for (int starts = 0; starts < 2; ++starts) {
            c.reboot(0);
            CHECK(c.apps[0].refusal == data_error::other_kind_stored);
        }
        c.kind = other_than(c.kind);
        c.reboot(0);
        CHECK(c.keys(0) == key_count);
    });
}

TEST_CASE("a blank node never creates a map whose only replica is starting, however briefly that runs") {
    for (auto lifetime = 1ms; lifetime < 3s; lifetime = lifetime * 3 / 2 + 1ms) {
        CAPTURE(lifetime.count());
        for_both_kinds([lifetime](mixed_cluster& c) {
            c.net().set_profile(peerkit::sim::link_profile::regional);
            c.power_off(0);
            node_index const blank = c.start();
            c.set_seeds({0, blank});
            c.restart(0);
            c.after(lifetime, [&c] { c.power_off(0); });
            for (auto const end = c.elapsed() + 10s; c.elapsed() < end; c.run_for(1ms))
                REQUIRE(c.keys(blank).value_or(key_count) == key_count);
            c.reboot(0);
            CHECK(c.keys(blank) == key_count);
        });
    }
}

TEST_CASE("a blank node creates a map that its peers have not opened, without troubling their fallback handlers") {
    for (map_kind const kind : {map_kind::replicated, map_kind::partitioned}) {
        mixed_cluster c{map_kind::none};
        c.start();
        REQUIRE(c[0].on_message("", [](peerkit::gossip::incoming const& message) { FAIL(message.topic()); }));
        c.kind = kind;
        CHECK(c.keys(c.start()) == 0);
    }
}
