// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of network keys that are sealed for one run of a node.
#include <peerkit/crypto/detail/sealed_keys.hpp>

#include <doctest/doctest.h>

#include <cstddef>
#include <vector>

using namespace peerkit;
using crypto::crypto_error;
using crypto::key_receiver;
using crypto::network_key;

TEST_CASE("only the run that keys were sealed for opens them") {
    auto const first = network_key::generate(), other = network_key::generate();
    auto const receiver = key_receiver::make(), restarted = key_receiver::make();
    REQUIRE((first && other && receiver && restarted));
    for (network_key const* const second : {static_cast<network_key const*>(nullptr), &*other}) {
        auto sealed = crypto::seal_keys(receiver->address(), *first, second);
        REQUIRE(sealed);
        CHECK(sealed->size() <= 255); // a request has room for so much
        auto const opened = receiver->open(*sealed);
        REQUIRE(opened);
        CHECK(opened->first == *first);
        REQUIRE(opened->other.has_value() == (second != nullptr));
        if (second != nullptr) CHECK(*opened->other == *second);
        CHECK(restarted->open(*sealed).error() == crypto_error::forged);
        sealed->back() ^= std::byte{1};
        CHECK(receiver->open(*sealed).error() == crypto_error::forged);
    }
}

TEST_CASE("bytes of any other length are refused") {
    auto const receiver = key_receiver::make();
    REQUIRE(receiver);
    for (std::size_t const size :
         {std::size_t{0}, std::size_t{48}, std::size_t{49}, std::size_t{178}, std::size_t{5000}})
        CHECK(receiver->open(std::vector<std::byte>(size)).error() == crypto_error::forged);
}

TEST_CASE("nothing is sealed for an address whose secret everybody knows") {
    auto const key = network_key::generate();
    REQUIRE(key);
    CHECK(crypto::seal_keys({}, *key, nullptr).error() == crypto_error::forged);
}
