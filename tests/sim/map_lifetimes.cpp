// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Random procedures on maps that are old, full and of unequal sizes, under a steady write load.
#include <doctest/doctest.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "support.hpp"
#include "support/data_clusters.hpp"

using namespace std::chrono_literals;
using peerkit::net::or_throw;
using tests::node_index;

namespace {

/// Either kind of map, behind the calls that they share.
struct either_map {
    using completion = std::function<void(peerkit::result<void>)>;

    void set(std::string const& key, std::string const& value, peerkit::duration time_to_live, completion const& done) {
        if (partitioned) return partitioned->set(key, value, {time_to_live}, done);
        confirm(replicated->set(key, value, time_to_live), done);
    }
    void erase(std::string const& key, completion const& done) {
        if (partitioned) return partitioned->erase(key, done);
        confirm(replicated->erase(key), done);
    }
    void confirm(peerkit::result<void> const& written, completion const& done) {
        if (written) replicated->confirm(1, 5s, done);
    }
    [[nodiscard]] peerkit::data::map_status status() const {
        return partitioned ? partitioned->status() : replicated->status();
    }

    std::optional<peerkit::net::replicated_map> replicated;
    std::optional<peerkit::net::partitioned_map> partitioned;
};

class lifetime {
public:
    lifetime(bool is_partitioned, std::uint64_t seed)
        : rng_{seed}, evicts_{chance(2)},
          apps_{cluster_.deploy(
              3,
              [this, is_partitioned](peerkit::net::node_base& node, node_index) { return open(node, is_partitioned); },
              {.configure = [](peerkit::net::node_config& config, node_index) {
                  config.identity_file = "node.key";
              }})} {
        cluster_.set_seeds({0, 1, 2});
        cluster_.net().set_profile(chance(2) ? peerkit::sim::link_profile::lan : peerkit::sim::link_profile::regional);
        cluster_.run_until_ready();
    }

    /// Each restart gives the replicas new writers.
    void age(std::size_t restarts) {
        for (std::size_t i = 0; i < restarts; ++i) restart(static_cast<node_index>(i % 3));
    }
    void perform_random_procedure() {
        node_index const chosen = pick_running();
        switch (peerkit::uniform(rng_, std::uint64_t{5})) {
        case 0: return restart(chosen);
        case 1: return wait_until_ready(cluster_.spawn());
        case 2:
            if (cluster_.running() > 3 && chosen != 0) stop(chosen);
            return;
        case 3: // as a snapshot revert that loses nothing
            cluster_.pause_for(chosen, 12s);
            cluster_.run_for(12s);
            return load_for(15s);
        default:
            cluster_.net().partition({{chosen}});
            load_for(15s);
            cluster_.net().heal();
            return load_for(20s);
        }
    }
    void load_for(peerkit::duration time) {
        for (; time > 0s; time -= 100ms) {
            for (int i = 0; i < 3; ++i) write(apps_[pick_running()]);
            cluster_.run_for(100ms);
        }
    }

    /// Reads back what was acknowledged, and checks that the idle cluster writes nothing.
    void audit() {
        cluster_.run_for(1min);
        CHECK(kept_.size() + erased_.size() > 10);
        node_index const reader = pick_running();
        for (std::string const& key : erased_) CHECK_MESSAGE(!has(reader, key), key, " is back");
        for (std::string const& key : evicts_ ? std::set<std::string>{} : kept_)
            CHECK_MESSAGE(has(reader, key), key, " is gone");
        for (node_index i = 0; i < cluster_.size(); ++i) {
            if (!cluster_.up(i)) continue;
            CHECK(apps_[i].status().bytes <= max_bytes + max_bytes / 4);
            auto const files = cluster_.disk_of(i).files;
            cluster_.run_for(5s);
            CHECK_MESSAGE((cluster_.disk_of(i).files == files), "an idle node writes to its disk");
        }
    }

private:
    static constexpr std::size_t max_bytes = 200'000;

    [[nodiscard]] bool chance(std::uint64_t one_in) { return peerkit::uniform(rng_, one_in) == 0; }
    [[nodiscard]] node_index pick_running() {
        for (;;) {
            auto const machine = static_cast<node_index>(peerkit::uniform(rng_, std::uint64_t{cluster_.size()}));
            if (cluster_.up(machine)) return machine;
        }
    }
    [[nodiscard]] std::unique_ptr<either_map> open(peerkit::net::node_base& node, bool is_partitioned) {
        peerkit::data::map_options const options{.max_bytes = evicts_ && chance(3) ? max_bytes / 3 : max_bytes,
                                                 .directory = "maps",
                                                 .evict_when_full = evicts_};
        auto map = std::make_unique<either_map>();
        if (is_partitioned)
            map->partitioned.emplace(or_throw(peerkit::net::partitioned_map::open(node, "test", {}, options)));
        else
            map->replicated.emplace(or_throw(peerkit::net::replicated_map::open(node, "test", options)));
        return map;
    }

    /// Evictions or expired values keep the map full.
    void write(either_map& map) {
        std::string const key = std::to_string(++written_);
        if (!chance(40)) return map.set(key + std::string(300, '.'), "filler", evicts_ ? 0s : 1s, [](auto) {});
        if (kept_.size() < 20) {
            return map.set(key, "value", {}, [this, key](peerkit::result<void> const& outcome) {
                if (outcome) kept_.insert(key);
            });
        }
        std::string const victim = kept_.extract(kept_.begin()).value();
        map.erase(victim, [this, victim](peerkit::result<void> const& outcome) {
            if (outcome) erased_.insert(victim);
        });
    }
    [[nodiscard]] bool has(node_index reader, std::string const& key) {
        either_map& map = apps_[reader];
        if (map.replicated) return map.replicated->get(key).has_value();
        return or_throw(cluster_.run(reader, map.partitioned->get(key))).has_value();
    }

    void load_until(std::function<bool()> const& condition, char const* description) {
        for (int i = 0; i < 900 && !condition(); ++i) load_for(100ms);
        REQUIRE_MESSAGE(condition(), std::string{description});
    }
    void wait_until_ready(node_index machine) {
        load_until([&] { return cluster_.up(machine) && cluster_.ready(machine); }, "a node does not become ready");
    }
    void stop(node_index machine) {
        cluster_.leave(machine);
        load_until([&] { return !cluster_.up(machine); }, "a node does not stop");
    }
    void restart(node_index machine) {
        stop(machine);
        cluster_.restart(machine);
        wait_until_ready(machine);
    }

    peerkit::seeded_rng rng_;
    bool evicts_;
    std::size_t written_ = 0;
    std::set<std::string> kept_, erased_;
    peerkit::sim::cluster cluster_{rng_()};
    peerkit::sim::deployment<either_map> apps_;
};

void check_lifetimes(bool is_partitioned) {
    for (std::uint64_t const seed : peerkit::sim::seeds(scenario::full() ? 30 : 1)) {
        CAPTURE(seed);
        lifetime map{is_partitioned, seed};
        map.age(scenario::full() && seed % 15 == 0 ? 300 : 2);
        map.load_for(40s);
        for (int i = 0; i < (scenario::full() ? 6 : 3); ++i) map.perform_random_procedure();
        map.audit();
    }
}

} // namespace

TEST_CASE("an old, full replicated map survives random procedures") { check_lifetimes(false); }

TEST_CASE("an old, full partitioned map survives random procedures") { check_lifetimes(true); }
