// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of a connection's handshake and frames, with and without per-connection keys.
#include <peerkit/gossip/connections/stream_session.hpp>

#include <peerkit/crypto/error.hpp>
#include <peerkit/crypto/fake.hpp>
#include <peerkit/crypto/identity.hpp>
#include <peerkit/crypto/key_ring.hpp>
#include <peerkit/crypto/open_network.hpp>
#include <peerkit/gossip/error.hpp>

#include <doctest/doctest.h>

#include <cstddef>
#include <cstdint>
#include <span>

#include <support/stream_end.hpp>
#include <unit/wire/vectors.hpp>

using namespace peerkit;
using gossip::gossip_error;
using gossip::detail::stream_session;
using tests::bytes;
using tests::key_of;
using tests::stream_end;

namespace {

/// Signs as node 1, but can claim another id.
struct claiming_identity {
    std::uint64_t says = 1;
    [[nodiscard]] node_id id() const noexcept { return crypto::fake_identity{says}.id(); }
    [[nodiscard]] crypto::signature sign(byte_view message) const noexcept {
        return crypto::fake_identity{1}.sign(message);
    }
    [[nodiscard]] static bool verify(node_id const& id, byte_view message, byte_view signature) noexcept {
        return crypto::fake_identity::verify(id, message, signature);
    }
};

template <typename Sealing>
struct pair {
    stream_end<Sealing> dials{crypto::fake_identity{1}};
    stream_end<Sealing> accepts{crypto::fake_identity{2}};

    /// The next message, which is number `n`, from 0, is still to be read.
    bytes message(int n) {
        bytes next = dials.write();
        if (n == 0) return next;
        REQUIRE(accepts.read(next));
        next = accepts.write();
        if (n == 1) return next;
        REQUIRE(dials.read(next));
        return dials.write();
    }
    stream_end<Sealing>& reader(int n) { return n == 1 ? dials : accepts; }
    void shake() { REQUIRE(accepts.read(message(2))); }
};

/// Draws 1, 2, 3 and so on.
struct counting_rng {
    std::uint64_t last = 0;
    std::uint64_t operator()() noexcept { return ++last; }
};

} // namespace

TEST_CASE("the handshake of an open network matches the golden vectors") {
    using open_end = stream_end<crypto::open_sealing, crypto::ed25519_identity, counting_rng>;
    auto const value = [](char const* name) { return tests::vector_of("handshake.txt", name); };
    network_id network;
    copy_bytes(value("network_id"), network.bytes);
    auto const make = [&](char const* name) {
        bytes const seed = value(name);
        REQUIRE(seed.size() == 32);
        return open_end{crypto::ed25519_identity::from_seed(std::span<std::byte const, 32>{seed}).value(),
                        crypto::open_sealing{network}, counting_rng{}, network};
    };
    open_end dials = make("dialer_seed"), accepts = make("acceptor_seed");
    bytes message = dials.write();
    CHECK(message == value("first"));
    REQUIRE(accepts.read(message));
    message = accepts.write();
    CHECK(message == value("second"));
    REQUIRE(dials.read(message));
    message = dials.write();
    CHECK(message == value("third"));
    REQUIRE(accepts.read(message));
    CHECK(dials.say(7) == value("frame"));
}

TEST_CASE_TEMPLATE("three messages authenticate both sides, and frames then flow both ways", Sealing,
                   crypto::fake_sealing, crypto::xchacha_sealing) {
    pair<Sealing> p;
    bytes const first = p.dials.write();
    CHECK(p.dials.stream.unanswered());
    auto const nobody = p.accepts.read(first);
    REQUIRE(nobody);
    CHECK_FALSE(nobody->has_value());
    bytes const second = p.accepts.write();
    CHECK(second.size() <= first.size()); // a replayed first message gets no more than that
    auto const acceptor = p.dials.read(second);
    REQUIRE(acceptor);
    CHECK((*acceptor)->id == crypto::fake_identity{2}.id());
    CHECK_FALSE(p.dials.stream.proven());
    auto const dialer = p.accepts.read(p.dials.write());
    REQUIRE(dialer);
    CHECK((*dialer)->id == crypto::fake_identity{1}.id());
    CHECK(p.dials.stream.proven());
    CHECK(p.accepts.stream.proven());
    for (unsigned char i = 1; i < 4; ++i) {
        CHECK(p.accepts.hear(p.dials.say(i)) == i);
        CHECK(p.dials.hear(p.accepts.say(i)) == i);
    }
}

TEST_CASE_TEMPLATE("a modified or truncated handshake message ends the connection", Sealing, crypto::fake_sealing,
                   crypto::xchacha_sealing) {
    for (int n = 0; n < 3; ++n) {
        std::size_t const size = pair<Sealing>{}.message(n).size();
        for (std::size_t at = 0; at < size; at += 7) {
            pair<Sealing> changed, cut;
            bytes message = changed.message(n);
            message[at] ^= std::byte{1};
            CHECK_FALSE(changed.reader(n).read(message));
            message = cut.message(n);
            message.resize(at);
            CHECK_FALSE(cut.reader(n).read(message));
        }
    }
}

TEST_CASE_TEMPLATE("a recorded message cannot be replayed in another handshake", Sealing, crypto::fake_sealing,
                   crypto::xchacha_sealing) {
    pair<Sealing> recorded, live;
    bytes const first = recorded.message(0);
    REQUIRE(recorded.accepts.read(first));
    bytes const second = recorded.accepts.write();
    REQUIRE(recorded.dials.read(second));
    bytes const third = recorded.dials.write();
    REQUIRE(recorded.accepts.read(third));
    SUBCASE("to the acceptor") {
        REQUIRE(live.accepts.read(first));
        (void)live.accepts.write();
        CHECK_FALSE(live.accepts.read(third));
        CHECK_FALSE(live.accepts.stream.proven());
    }
    SUBCASE("to the dialer") {
        (void)live.dials.write();
        CHECK_FALSE(live.dials.read(second));
    }
    SUBCASE("a first message in place of the third") {
        REQUIRE(live.accepts.read(first));
        (void)live.accepts.write();
        CHECK_FALSE(live.accepts.read(first));
    }
    SUBCASE("a third message in place of the first") { CHECK_FALSE(live.accepts.read(third)); }
}

TEST_CASE_TEMPLATE("a frame decrypts only in its own order, direction and connection", Sealing, crypto::fake_sealing,
                   crypto::xchacha_sealing) {
    pair<Sealing> p, other;
    p.shake();
    other.shake();
    bytes const first = p.dials.say(1), second = p.dials.say(2);
    SUBCASE("skipped") { CHECK(p.accepts.hear(second) == 0); }
    SUBCASE("reflected") { CHECK(p.dials.hear(first) == 0); }
    SUBCASE("on another connection") { CHECK(other.accepts.hear(first) == 0); }
    SUBCASE("truncated") { CHECK(p.accepts.hear(bytes{first.begin(), first.begin() + 9}) == 0); }
    SUBCASE("repeated") {
        CHECK(p.accepts.hear(first) == 1);
        CHECK(p.accepts.hear(first) == 0);
    }
}

TEST_CASE_TEMPLATE("a node with another network key or name gets no response", Sealing, crypto::fake_sealing,
                   crypto::xchacha_sealing) {
    stream_end<Sealing> other_key{crypto::fake_identity{1}, 2},
        other_name{crypto::fake_identity{1}, 1, {{std::byte{1}}}};
    stream_end<Sealing> one{crypto::fake_identity{2}}, two{crypto::fake_identity{2}};
    CHECK(one.read(other_key.write()).error() == crypto::crypto_error::no_key);
    CHECK(two.read(other_name.write()).error() == crypto::crypto_error::forged);
}

TEST_CASE_TEMPLATE("a signature that does not match the claimed id is rejected", Sealing, crypto::fake_sealing,
                   crypto::xchacha_sealing) {
    stream_end<Sealing, claiming_identity> dials{claiming_identity{3}}, accepts{claiming_identity{1}};
    REQUIRE(accepts.read(dials.write()));
    REQUIRE(dials.read(accepts.write()));
    CHECK(accepts.read(dials.write()).error() == gossip_error::stream_unproven);
}

TEST_CASE("during a key rotation a connection can use either key") {
    stream_end<crypto::xchacha_sealing> dials{crypto::fake_identity{1}, 1}, accepts{crypto::fake_identity{2}, 2};
    REQUIRE(dials.keys().install(key_of(2)));
    CHECK(accepts.read(dials.write()).error() == crypto::crypto_error::no_key);
    std::uint32_t const refused = dials.stream.key_id();
    dials.stream = {};
    dials.stream.use_other_key();
    accepts.stream = {};
    REQUIRE(accepts.read(dials.write()));
    CHECK(dials.stream.key_id() != refused);
    REQUIRE(dials.read(accepts.write()));
    REQUIRE(accepts.read(dials.write()));
    CHECK(accepts.hear(dials.say(7)) == 7);
}
