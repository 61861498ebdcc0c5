// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Scenarios: an ordinary node tries to join a cluster whose announcement handler refuses it.
#include <peerkit/discovery/static_list.hpp>
#include <peerkit/policies.hpp>
#include <peerkit/testing.hpp>

#include <doctest/doctest.h>

#include <chrono>
#include <cstdint>

using namespace peerkit;
using namespace std::chrono_literals;

namespace {

struct only_labelled {
    [[nodiscard]] static gossip::verdict on_announcement(wire::record_view const& record,
                                                         gossip::announcement_context const& /*context*/) noexcept {
        return record.label_value("site") ? gossip::verdict::accept : gossip::verdict::refuse;
    }
};

struct join_counter {
    explicit join_counter(net::node_base& node) {
        node.on_event([this](gossip::event const& e) { joins += e.kind == gossip::event_kind::joined ? 1 : 0; });
    }
    int joins = 0;
};

} // namespace

TEST_CASE("a refused node learns nothing and never joins, whichever side makes contact") {
    for (std::uint64_t seed = 0; seed < 8; ++seed) {
        CAPTURE(seed);
        bool const is_a_seed = seed % 2 == 0;
        auto const configure = [is_a_seed](net::node_config& config, sim::node_index machine) {
            if (machine != 0) config.self.labels = {{"site", "a"}};
            config.discovery = discovery::static_list::create(is_a_seed ? "n0, n1" : "n1");
            if (is_a_seed && machine == 0) config.discovery = discovery::any_strategy{};
        };
        sim::cluster cluster{seed};
        using policies = net::node::policies::with_announcements<only_labelled>;
        auto const outsider = cluster.deploy<join_counter>(1, {.configure = configure});
        cluster.deploy<join_counter>(4, {.configure = configure, .create = sim::node_factory<policies>()});
        cluster.run_for(1s);
        REQUIRE(cluster[1].put("secret", "value"));
        cluster.run_for(3min);
        CHECK(cluster[1].alive_count() == 4);
        CHECK(cluster[4].get(cluster[1].id(), "secret"));
        CHECK(cluster[0].members().size() == 1);
        CHECK(outsider[0].joins == 0);
    }
}
