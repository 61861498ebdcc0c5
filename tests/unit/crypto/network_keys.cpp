// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of texts with one network key or two.
#include <peerkit/crypto/network_keys.hpp>

#include <doctest/doctest.h>

#include <string>

using namespace peerkit;
using crypto::crypto_error;
using crypto::network_key;
using crypto::network_keys;

namespace {

std::string const one = "000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f";
std::string const two = "202122232425262728292A2B2C2D2E2F303132333435363738393A3B3C3D3E3F";

} // namespace

TEST_CASE("of two keys the first is the one that seals, however they are written") {
    std::string const header = "peerkit network key 1\n";
    for (std::string const& text : {one + "\n" + two, one + " " + two + "\n", header + one + "\r\n" + two + "\r\n",
                                    "\"" + one + "\n\n" + two + "\"", "\xef\xbb\xbf" + header + one + "\n" + two}) {
        CAPTURE(text);
        auto const keys = network_keys::parse(text);
        REQUIRE(keys);
        CHECK(keys->first == *network_key::parse(one));
        REQUIRE(keys->other);
        CHECK(*keys->other == *network_key::parse(two));
    }
}

TEST_CASE("two key files that are joined give both keys, even if the first lacks its last line end") {
    std::string const header = "peerkit network key 1\n";
    for (char const* const between : {"\n", "\r\n", "", "\n\xef\xbb\xbf"}) {
        CAPTURE(between);
        auto const keys = network_keys::parse(header + one + between + header + two + "\n");
        REQUIRE((keys && keys->other));
        CHECK(keys->first == *network_key::parse(one));
        CHECK(*keys->other == *network_key::parse(two));
    }
}

TEST_CASE("one key is read as it always was, with the same errors") {
    for (std::string const& text : {one, "peerkit network key 1\n" + one + "\n", std::string{}, one.substr(1),
                                    one + " x", std::string{"peerkit identity 1\n"} + one}) {
        CAPTURE(text);
        auto const keys = network_keys::parse(text);
        auto const key = network_key::parse(text);
        REQUIRE(keys.has_value() == key.has_value());
        if (key) {
            CHECK(keys->first == *key);
            CHECK_FALSE(keys->other);
        } else {
            CHECK(keys.error() == key.error());
        }
    }
}

TEST_CASE("three keys, and a second one with a wrong character, are refused") {
    CHECK(network_keys::parse(one + "\n" + two + "\n" + one).error() == crypto_error::key_ring_full);
    CHECK(network_keys::parse(one + "\n" + "x" + two.substr(1)).error() == crypto_error::bad_key_text);
}

TEST_CASE("what was written is read again") {
    auto const first = network_key::parse(one), other = network_key::parse(two);
    REQUIRE((first && other));
    network_keys::text room;
    CHECK(network_keys::write(*first, nullptr, room) == one);
    auto const keys = network_keys::parse(network_keys::write(*other, &*first, room));
    REQUIRE((keys && keys->other));
    CHECK(keys->first == *other);
    CHECK(*keys->other == *first);
}
