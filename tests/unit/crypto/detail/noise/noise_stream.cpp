// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the keys of one stream: frames that are changed, repeated, left out or turned back.
#include <peerkit/crypto/detail/noise.hpp>

#include <doctest/doctest.h>

#include "unit/wire/vectors.hpp"

#include <cstddef>
#include <memory>

using namespace peerkit;
using crypto::exchange_keys;
using crypto::stream_keys;
using crypto::stream_side;
using tests::bytes;

namespace {

struct pair {
    explicit pair(std::string_view prologue = "same") : of_acceptor{make(stream_side::accepts, prologue)} {}

    static std::unique_ptr<stream_keys> make(stream_side side, std::string_view prologue) {
        return crypto::make_noise_stream(side, as_bytes(prologue), crypto::secret_bytes<32>{},
                                         std::make_shared<crypto::stream_home>(exchange_keys::generate().value()),
                                         crypto::secret_bytes<32>{exchange_keys::generate().value().open()});
    }
    static bool carry(stream_keys& from, stream_keys& to) {
        bytes room(stream_keys::overhead);
        return to.read(byte_span{room}.first(from.write({}, room).value())).has_value();
    }
    bool shake() { return carry(dials, accepts) && carry(accepts, dials) && carry(dials, accepts); }

    std::unique_ptr<stream_keys> const of_dialer{make(stream_side::dials, "same")}, of_acceptor;
    stream_keys &dials = *of_dialer, &accepts = *of_acceptor;
};

bytes sealed(stream_keys& by, unsigned value) {
    bytes frame(1 + stream_keys::tag, static_cast<std::byte>(value));
    by.seal(frame);
    return frame;
}

} // namespace

TEST_CASE("the frames of a stream open in their order and direction only") {
    pair p;
    REQUIRE(p.shake());
    bytes first = sealed(p.dials, 1), second = sealed(p.dials, 2), copy = first;
    SUBCASE("in order") {
        CHECK(p.accepts.open(first));
        CHECK(first[0] == std::byte{1});
        CHECK(p.accepts.open(second));
        CHECK(second[0] == std::byte{2});
    }
    SUBCASE("repeated") {
        CHECK(p.accepts.open(first));
        CHECK_FALSE(p.accepts.open(copy));
    }
    SUBCASE("left out") { CHECK_FALSE(p.accepts.open(second)); }
    SUBCASE("turned back") { CHECK_FALSE(p.dials.open(first)); }
    SUBCASE("changed") {
        first[0] ^= std::byte{1};
        CHECK_FALSE(p.accepts.open(first));
    }
    SUBCASE("of another stream") {
        pair other;
        REQUIRE(other.shake());
        CHECK_FALSE(other.accepts.open(first));
    }
}

TEST_CASE("nodes that know something else before do not agree on keys") { CHECK_FALSE(pair{"other"}.shake()); }

TEST_CASE("an ended stream leaves its memory to the next one of its node") {
    crypto::stream_home home{exchange_keys::generate().value()};
    void* const first = home.take(64);
    home.give_back(first);
    void* const next = home.take(64);
    CHECK(next == first);
    home.give_back(next);
}
