// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of network key rotation on loopback sockets.
#include <peerkit/net/key_change.hpp>

#include <peerkit/crypto/key_file.hpp>
#include <peerkit/gossip/flight_recorder.hpp>
#include <peerkit/sim/recording.hpp>
#include <peerkit/sim/replay.hpp>

#include "unit/net/nodes.hpp"

#include <asio/io_context.hpp>
#include <doctest/doctest.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <exception>
#include <optional>
#include <string>
#include <utility>

using namespace net_test;
using peerkit::crypto::network_keys;
using peerkit::node::key_rotation;
using outcome = key_rotation::outcome;

namespace {

/// Runs a rotation to completion. Returns none if it failed.
std::optional<key_rotation> change(asio::io_context& loop, peerkit::net::node_base& initiator, network_keys keys) {
    std::optional<peerkit::result<key_rotation>> got;
    spawn_on(loop, peerkit::net::change_network_key(initiator, std::move(keys), {.patience = 20s, .on_progress = {}}),
             [&](std::exception_ptr, peerkit::result<key_rotation> finished) { got.emplace(std::move(finished)); });
    REQUIRE(eventually(loop, [&] { return got.has_value(); }));
    return *got ? std::optional{**got} : std::nullopt;
}

std::size_t count(key_rotation const& change, outcome wanted) {
    std::size_t sum = 0;
    change.for_each([&](peerkit::node_id const&, outcome actual) { sum += actual == wanted ? 1U : 0U; });
    return sum;
}

} // namespace

TEST_CASE("a rotation updates all members and their key files, and keeps the key out of recordings") {
    scratch_directory const scratch;
    asio::io_context loop;
    node a = make(loop.get_executor(), quick("a"));
    auto const member = [&](std::string const& name) {
        node_config config = quick(name, {a.local()});
        config.key_file = scratch.file(name);
        REQUIRE(peerkit::crypto::save_network_key(config.key_file, test_key()));
        config.key.reset();
        config.key_operators = {a.id()};
        return config;
    };
    node b = make(loop.get_executor(), member("b"));
    peerkit::gossip::flight_recorder recorder{std::size_t{4} << 20U};
    node_config recorded = member("c");
    recorded.recorder = &recorder;
    auto c = node::create(loop.get_executor(), std::move(recorded));
    REQUIRE(c);
    REQUIRE((a.start() && b.start() && c->start()));
    REQUIRE(eventually(loop, [&] { return a.alive_count() == 3 && b.alive_count() == 3 && c->alive_count() == 3; }));

    auto const done = change(loop, a, {test_key(9), test_key()});
    REQUIRE(done);
    CHECK(done->at() == key_rotation::step::done);
    CHECK(count(*done, outcome::followed) == 2);
    CHECK(count(*done, outcome::not_stored) == 1); // a has no key file
    for (char const* const name : {"b", "c"}) {
        auto const stored = peerkit::crypto::load_network_keys(scratch.file(name));
        REQUIRE(stored);
        CHECK(stored->first == test_key(9));
        CHECK_FALSE(stored->other);
    }
    CHECK(a.keys().key_id() == test_key(9).id());
    CHECK(a.keys().key_count() == 1);
    loop.run_for(500ms);
    CHECK((a.alive_count() == 3 && b.alive_count() == 3 && c->alive_count() == 3));

    auto const recording = recorder.dump();
    std::array<std::byte, 32> key;
    for (std::size_t i = 0; i < key.size(); ++i) key[i] = static_cast<std::byte>(9 + i);
    std::string const digits = peerkit::to_hex(key);
    auto const has = [&](peerkit::byte_view wanted) {
        return std::search(recording.begin(), recording.end(), wanted.begin(), wanted.end()) != recording.end();
    };
    CHECK(has(peerkit::as_bytes("peerkit/keys")));
    CHECK_FALSE(has(key));
    CHECK_FALSE(has(peerkit::as_bytes(digits)));
    auto const read = peerkit::sim::recording_view::parse(recording);
    REQUIRE(read);
    auto replay = peerkit::sim::replay<node::policies>::of(*read);
    REQUIRE(replay);
    replay->run();
    CHECK_FALSE(replay->difference());
}

TEST_CASE("a node that is not a key operator changes nothing, not even its own key") {
    asio::io_context loop;
    node a = make(loop.get_executor(), quick("a"));
    node b = make(loop.get_executor(), quick("b", {a.local()}));
    REQUIRE((a.start() && b.start()));
    REQUIRE(eventually(loop, [&] { return a.alive_count() == 2 && b.alive_count() == 2; }));
    auto const ended = change(loop, a, {test_key(9), test_key()});
    REQUIRE(ended);
    CHECK(ended->at() == key_rotation::step::nobody_follows);
    CHECK(count(*ended, outcome::refused) == 1);
    CHECK(a.keys().key_id() == test_key().id());
    CHECK(a.keys().key_count() == 1);
}

TEST_CASE("a rotation fails on a node that is not running") {
    asio::io_context loop;
    node a = make(loop.get_executor(), quick("a"));
    CHECK_FALSE(change(loop, a, {test_key(9), test_key()}));
}
