// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of a node with a recorder. Replays of all kinds of inputs are tested in unit/sim/replay.cpp.
#include <peerkit/node/node_core.hpp>

#include <peerkit/crypto/fake.hpp>
#include <peerkit/gossip/flight_recorder.hpp>
#include <peerkit/node/node_logic.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <vector>

using namespace peerkit;
using namespace std::chrono_literals;

namespace {

using logic = node::node_logic<gossip::policies<crypto::fake_identity, crypto::fake_sealing, seeded_rng>>;

logic make_node(gossip::flight_recorder* recorder) {
    logic::options options;
    options.self.name = "me";
    options.self.addresses = {{ip_address::v4(10, 0, 0, 1), 0, address_kind::local}};
    options.incarnation = 5;
    options.recorder = recorder;
    return {crypto::fake_identity{1}, crypto::fake_sealing{5}, seeded_rng{1}, options};
}

/// Returns the actions of a node that is alone for one minute.
std::vector<std::byte> run_one_minute(logic& n) {
    gossip::outbox out;
    byte_sink all;
    time_point now{1s};
    REQUIRE(n.start(now, out));
    std::vector<discovery::candidate> found(1);
    found[0].addresses = {{ip_address::v4(10, 0, 0, 2), 9000}};
    n.on_candidates(found, now, out);
    REQUIRE(n.put("key", as_bytes("value"), now));
    while (now < time_point{61s}) {
        now = std::max(now, n.next_deadline());
        n.on_tick(now, out);
        for (std::size_t i = 0; i < out.size(); ++i) {
            all.u8(static_cast<std::uint8_t>(out[i].kind));
            all.raw(out[i].bytes);
        }
        out.clear();
    }
    return all.take();
}

} // namespace

TEST_CASE("a node with a recorder sends the same bytes as one without") {
    logic other = make_node(nullptr);
    auto const expected = run_one_minute(other);
    gossip::flight_recorder recorder{std::size_t{1} << 20U};
    logic recorded = make_node(&recorder);
    CHECK(run_one_minute(recorded) == expected);
    CHECK(recorder.complete());
    CHECK(recorder.inputs() > 10);
    CHECK(recorded.check_invariants() == 0);
}

TEST_CASE("a second start is refused and does not change the recording") {
    gossip::flight_recorder recorder{10000};
    logic n = make_node(&recorder);
    gossip::outbox out;
    REQUIRE(n.start(time_point{1s}, out));
    auto const before = recorder.dump();
    CHECK_FALSE(n.start(time_point{2s}, out));
    CHECK(recorder.dump() == before);
}

TEST_CASE("constructing a node resets its recorder") {
    gossip::flight_recorder recorder{10000};
    gossip::outbox out;
    logic first = make_node(&recorder);
    REQUIRE(first.start(time_point{1s}, out));
    first.on_tick(time_point{2s}, out);
    CHECK(recorder.inputs() == 1);
    logic second = make_node(&recorder);
    CHECK(recorder.inputs() == 0);
    CHECK_FALSE(recorder.started());
}

TEST_CASE("a signature made before the node starts is not recorded") {
    auto const recorded = [](bool sign_before) {
        gossip::flight_recorder recorder{10000};
        logic n = make_node(&recorder);
        if (sign_before) REQUIRE(n.engine().sign_challenge(as_bytes("at least 16 bytes"), as_bytes("door 7")));
        gossip::outbox out;
        REQUIRE(n.start(time_point{1s}, out));
        return recorder.dump();
    };
    CHECK(recorded(true) == recorded(false));
}
