// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Goodput of large requests, responses and partitioned calls as the offered load passes the links' bandwidth.
#include <peerkit/core/rng.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <map>
#include <string>
#include <string_view>

#include "support.hpp"
#include "support/data_clusters.hpp"

namespace goodput {
namespace {

using namespace std::chrono_literals;
using peerkit::duration;
using tests::node_index;

/// The default of a partitioned map's calls.
constexpr duration timeout = 10s;

enum class operation : std::uint8_t { large_request, large_response, set, get };
constexpr std::array<std::string_view, 4> operation_names{"large requests", "large responses", "set", "get"};

/// Each client calls all other nodes, and each node sends through an uplink of its own.
struct shape {
    operation kind = operation::set;
    node_index nodes = 3;
    std::uint64_t kbit = 20'000;
    duration rtt = 1ms;
    duration queue = 100ms;
    std::size_t size = 60'000;
    std::size_t keys = 100;
    std::size_t copies = 2;
    std::uint64_t max_disk_ms = 0; ///< each disk write takes a random time up to this; 0 keeps the map in memory
    bool has_one_client = false;

    [[nodiscard]] bool uses_map() const { return kind == operation::set || kind == operation::get; }
    /// A lone reader that stores nothing, because local reads would hide the remote ones.
    [[nodiscard]] std::size_t clients() const { return has_one_client || kind == operation::get ? 1 : nodes; }
    [[nodiscard]] std::size_t bytes_in(duration time) const {
        return static_cast<std::size_t>(kbit * 125 * static_cast<std::uint64_t>(time / 1ms) / 1'000);
    }
    [[nodiscard]] peerkit::data::partition_options partitioning(node_index node) const {
        return {.copies = copies, .weight = kind == operation::get && node == 0 ? 0U : 1U};
    }
    [[nodiscard]] std::string name() const {
        return std::string{operation_names.at(static_cast<std::size_t>(kind))} + " of " + std::to_string(size) +
               " B, " + std::to_string(nodes) + " nodes, " + std::to_string(kbit) + " kbit/s, RTT " +
               std::to_string(rtt / 1ms) + " ms, queue " + std::to_string(queue / 1ms) + " ms, " +
               std::to_string(keys) + " keys, " + std::to_string(copies) + " copies";
    }
};

[[nodiscard]] shape draw_shape(operation kind, std::uint64_t seed) {
    peerkit::seeded_rng rng{seed};
    auto const pick = [&]<typename T>(std::initializer_list<T> choices) {
        return choices.begin()[peerkit::uniform(rng, std::uint64_t{choices.size()})];
    };
    shape drawn{.kind = kind,
                .nodes = pick({node_index{3}, node_index{4}, node_index{5}}),
                .rtt = pick({1ms, 20ms, 80ms}),
                .queue = pick({50ms, 200ms}),
                .size = pick({std::size_t{2'000}, std::size_t{8'000}, std::size_t{25'000}, std::size_t{60'000}}),
                .keys = pick({std::size_t{30}, std::size_t{100}, std::size_t{300}}),
                .copies = pick({std::size_t{1}, std::size_t{2}, std::size_t{3}})};
    std::size_t const values_per_second = pick({20U, 40U});
    drawn.kbit = std::max<std::uint64_t>(drawn.size * values_per_second / 125, 1'000);
    return drawn;
}

struct tally {
    std::size_t succeeded = 0, failed = 0;
};

/// A closed loop: each client starts a call whenever one of its own has ended.
class loaded_cluster : public tests::partitioned_cluster {
public:
    explicit loaded_cluster(shape const& load)
        : partitioned_cluster{load.nodes, [load](node_index i) { return load.partitioning(i); },
                              tests::everywhere(
                                  peerkit::data::map_options{.directory = load.max_disk_ms != 0 ? "maps" : ""})},
          load_{load}, value_(load.size, 'v') {
        for (node_index i = 0; i < load.nodes; ++i) {
            (*this)[i].on_topic("large", [this](peerkit::gossip::incoming const& request) {
                return request.payload.empty() ? value_ : std::string{};
            });
        }
        if (load.kind == operation::get) fill(0, load.keys, value_);
        net().set_default({load.rtt / 2, load.rtt / 2 + 100us});
        net().set_default_uplink(
            {load.kbit * 1'000, static_cast<std::uint32_t>(std::max<std::size_t>(load.bytes_in(load.queue), 3'000))});
    }

    /// Keeps `width` calls in flight on each client, and counts those that end within `length`.
    [[nodiscard]] tally run_load(std::size_t width, duration length) {
        tally_ = {};
        is_running_ = true;
        for (std::size_t call = 0; call < width * load_.clients(); ++call)
            start_call(static_cast<node_index>(call % load_.clients()));
        run_for(length);
        is_running_ = false;
        tally const counted = tally_;
        REQUIRE(eventually([&] { return in_flight_ == 0; }));
        return counted;
    }

private:
    void start_call(node_index from) {
        ++in_flight_;
        for (node_index i = 0; load_.max_disk_ms != 0 && i < load_.nodes; ++i)
            disk_of(i).latency = 1ms + 1ms * static_cast<int>(peerkit::uniform(rng_, load_.max_disk_ms));
        auto const on_end = [this, from](auto const& outcome) {
            --in_flight_;
            ++(outcome ? tally_.succeeded : tally_.failed);
            if (is_running_) start_call(from);
        };
        std::size_t const number = started_[from]++;
        std::string const key = std::to_string(number % load_.keys);
        if (load_.kind == operation::set) return map(from).set(key, value_, {}, on_end);
        if (load_.kind == operation::get) return map(from).get(key, on_end);
        auto const to = static_cast<node_index>((from + 1 + number % (load_.nodes - 1)) % load_.nodes);
        std::string_view const payload = load_.kind == operation::large_request ? value_ : std::string_view{};
        (*this)[from].request(id_of(to), "large", payload, timeout, on_end);
    }

    shape load_;
    std::string value_;
    peerkit::seeded_rng rng_{1};
    std::map<node_index, std::size_t> started_;
    std::size_t in_flight_ = 0;
    bool is_running_ = false;
    tally tally_;
};

/// Compares heavy loads with one that only just fills the links.
void check_goodput(shape const& load) {
    INFO(load.name());
    constexpr std::size_t timeouts = 3;
    loaded_cluster c{load};
    tally const light = c.run_load(4, timeouts * timeout);
    std::size_t const per_timeout = light.succeeded / timeouts / load.clients();
    // Even if all of these calls queue for one member, they need only half their time.
    std::size_t const safe_width = per_timeout / (2 * load.nodes);
    for (std::size_t width : {safe_width, per_timeout / 2, 3 * per_timeout}) {
        // Plain requests beyond the limit fail at once, and the idle map has some of its own in flight to each member.
        if (!load.uses_map())
            width =
                std::min<std::size_t>(width, peerkit::gossip::tunables{}.max_requests - 4 * std::size_t{load.nodes});
        if (width <= 4) continue;
        CAPTURE(width);
        tally const heavy = c.run_load(width, timeouts * timeout);
        CHECK(heavy.succeeded >= light.succeeded * 3 / 4);
        // Connections that are loaded in both directions do not share an uplink evenly enough for plain requests, and
        // one of them can stall a write that needs three.
        if (width == safe_width && load.uses_map())
            CHECK(heavy.failed <= (load.kind == operation::set && load.copies == 3 ? heavy.succeeded / 50 : 0));
    }
}

void check_drawn_shapes(operation kind) {
    for (std::uint64_t seed = 1; seed <= (scenario::full() ? 16U : 2U); ++seed)
        check_goodput(draw_shape(kind, 100 * static_cast<std::uint64_t>(kind) + seed));
}

} // namespace

TEST_CASE("large requests keep their goodput under overload") { check_drawn_shapes(operation::large_request); }
TEST_CASE("large responses keep their goodput under overload") { check_drawn_shapes(operation::large_response); }
TEST_CASE("partitioned writes keep their goodput under overload") { check_drawn_shapes(operation::set); }
TEST_CASE("partitioned reads keep their goodput under overload") { check_drawn_shapes(operation::get); }

TEST_CASE("requests that are too small for fragments do not expire in a slow link's buffers") {
    check_goodput({.kind = operation::large_request, .kbit = 160, .rtt = 80ms, .queue = 200ms, .size = 2'000});
}

TEST_CASE("no write fails if a load that needs half its timeout is spread over the owners") {
    loaded_cluster c{{}};
    tally const light = c.run_load(4, timeout), heavy = c.run_load(96, 2 * timeout);
    CHECK(heavy.failed == 0);
    CHECK(heavy.succeeded >= 2 * light.succeeded * 9 / 10);
}

TEST_CASE("large writes are not held back by a slow disk as if it were a full link") {
    for (std::uint64_t const max_disk_ms : {30U, 100U}) {
        CAPTURE(max_disk_ms);
        auto const writes_of = [&](std::size_t size) {
            loaded_cluster c{{.kbit = 10'000'000, .size = size, .max_disk_ms = max_disk_ms, .has_one_client = true}};
            return c.run_load(32, 40ms * static_cast<int>(max_disk_ms)).succeeded;
        };
        std::size_t const small = writes_of(100), large = writes_of(60'000);
        CHECK(large >= small / 3);
    }
}

TEST_CASE("partitioned writes fill a path that has become longer") {
    loaded_cluster c{{.kbit = 100'000, .size = 8'000}};
    static_cast<void>(c.run_load(1, 100ms));
    c.net().set_default({150ms, 150ms});
    static_cast<void>(c.run_load(64, 15s));
    // A write takes at most two round trips.
    CHECK(c.run_load(64, 6s).succeeded >= 3 * 64 * 10);
}

} // namespace goodput
