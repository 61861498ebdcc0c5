// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of TCP handshakes between engines with per-connection keys.
#include <peerkit/gossip/engine_core.hpp>

#include <peerkit/core/rng.hpp>
#include <peerkit/crypto/fake.hpp>
#include <peerkit/crypto/key_ring.hpp>
#include <peerkit/gossip/engine.hpp>

#include <doctest/doctest.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include <support/puppet.hpp>

using namespace peerkit;
using gossip::action_kind;
using gossip::stream_id;
using tests::address_of;
using tests::bytes;

namespace {

using keyed_engine = gossip::engine<gossip::policies<crypto::fake_identity, crypto::xchacha_sealing, seeded_rng>>;

crypto::network_key key_of(unsigned char seed) {
    std::array<std::byte, 32> const raw{std::byte{seed}, std::byte{1}};
    return crypto::network_key::from_bytes(raw).value();
}

/// Two engines, and all their TCP traffic.
struct two_nodes {
    two_nodes(unsigned char first_key, unsigned char second_key) : nodes{make(0, first_key), make(1, second_key)} {}

    static keyed_engine make(std::uint64_t number, unsigned char key) {
        keyed_engine::options o;
        o.self = tests::description_of(number);
        return {crypto::fake_identity{number}, crypto::xchacha_sealing{key_of(key)}, seeded_rng{number}, std::move(o)};
    }
    /// Node 0 joins through node 1.
    void join() {
        for (std::size_t i = 0; i < 2; ++i) REQUIRE(nodes[i].start(now, outs[i]));
        REQUIRE(nodes[0].join(address_of(1), now, outs[0]));
        while (!outs[0].empty() || !outs[1].empty()) {
            for (std::size_t i = 0; i < 2; ++i) carry(i);
        }
    }
    void carry(std::size_t i) {
        gossip::outbox done;
        std::swap(done, outs[i]);
        std::size_t const other = 1 - i;
        for (std::size_t k = 0; k < done.size(); ++k) {
            gossip::action const a = done[k];
            if (a.kind == action_kind::open_stream) {
                ++dials;
                auto const accepted = nodes[other].on_stream_accepted(address_of(i), now, outs[other]);
                REQUIRE(accepted);
                ends[i][a.stream] = *accepted;
                ends[other][*accepted] = a.stream;
                nodes[i].on_stream_opened(a.stream, now, outs[i]);
            } else if (a.kind == action_kind::send_frame) {
                wire.emplace_back(a.bytes.begin() + wire::stream_prefix, a.bytes.end());
                bytes frame = wire.back();
                nodes[other].on_stream_frame(ends[i][a.stream], frame, now, outs[other]);
            } else if (a.kind == action_kind::close_stream) {
                nodes[other].on_stream_closed(ends[i][a.stream], std::nullopt, now, outs[other]);
            }
        }
    }

    time_point now{std::chrono::seconds{1}};
    std::array<keyed_engine, 2> nodes;
    std::array<gossip::outbox, 2> outs{};
    std::array<std::map<stream_id, stream_id>, 2> ends{};
    std::vector<bytes> wire{};
    int dials = 0;
};

} // namespace

TEST_CASE("two nodes join over TCP with per-connection keys") {
    two_nodes n{1, 1};
    n.join();
    CHECK(n.nodes[0].joined());
    CHECK(n.nodes[1].joined());
    CHECK(n.dials == 1);
    REQUIRE(n.wire.size() == 5); // the handshake, then the full state of each
    CHECK(n.wire[1].size() <= n.wire[0].size());
}

TEST_CASE("a dial refused for its network key is retried with the other key") {
    two_nodes n{1, 2};
    SUBCASE("it accepts another one") {
        REQUIRE(n.nodes[0].seal().install(key_of(2)));
        n.join();
        CHECK(n.nodes[0].joined());
        CHECK(n.dials == 2);
    }
    SUBCASE("it does not") {
        n.join();
        CHECK_FALSE(n.nodes[0].joined());
        CHECK(n.dials == 1);
    }
}

TEST_CASE("a node detects that it has dialled itself") {
    two_nodes n{1, 1};
    keyed_engine& self = n.nodes[0];
    gossip::outbox& out = n.outs[0];
    REQUIRE(self.start(n.now, out));
    out.clear();
    REQUIRE(self.join(address_of(0), n.now, out));
    stream_id const dialled = out[0].stream;
    stream_id const accepted = self.on_stream_accepted(address_of(0), n.now, out).value();
    out.clear();
    self.on_stream_opened(dialled, n.now, out);
    for (stream_id const to : {accepted, dialled}) {
        bytes message{out[0].bytes.begin() + wire::stream_prefix, out[0].bytes.end()};
        out.clear();
        self.on_stream_frame(to, message, n.now, out);
    }
    REQUIRE(out.events().size() == 1);
    CHECK(out.events()[0].kind == gossip::event_kind::join_failed);
    REQUIRE(out.events()[0].what.has_value());
    CHECK(*out.events()[0].what == gossip::contact_error::is_this_node);
}

TEST_CASE("a reflected first handshake message does not prevent a join") {
    two_nodes n{1, 1};
    for (std::size_t i = 0; i < 2; ++i) REQUIRE(n.nodes[i].start(n.now, n.outs[i]));
    REQUIRE(n.nodes[0].join(address_of(1), n.now, n.outs[0]));
    while (n.wire.empty()) n.carry(0);
    gossip::outbox out;
    stream_id const accepted = n.nodes[0].on_stream_accepted(address_of(9), n.now, out).value();
    bytes first = n.wire[0];
    n.nodes[0].on_stream_frame(accepted, first, n.now, out);
    CHECK(out.events().empty());
    while (!n.outs[0].empty() || !n.outs[1].empty()) {
        for (std::size_t i = 0; i < 2; ++i) n.carry(i);
    }
    CHECK(n.nodes[0].joined());
}
