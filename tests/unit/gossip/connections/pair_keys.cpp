// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the secrets that a node shares with members.
#include <peerkit/gossip/connections/pair_keys.hpp>

#include <doctest/doctest.h>

using namespace peerkit;
using gossip::detail::pair_keys;

namespace {

crypto::pair_key key_of(unsigned value) {
    crypto::pair_key made{};
    made.fill(static_cast<std::byte>(value));
    return made;
}

} // namespace

TEST_CASE("a slot keeps its key until it is forgotten") {
    pair_keys keys;
    CHECK(keys.find(7) == nullptr);
    keys.forget(7);
    crypto::pair_key const* const kept = keys.set(7, key_of(1));
    keys.set(1000, key_of(2));
    CHECK(keys.find(7) == kept);
    CHECK(*kept == key_of(1));
    CHECK(*keys.find(1000) == key_of(2));
    CHECK(keys.find(8) == nullptr);
    CHECK(keys.find(500) == nullptr);
    keys.forget(7);
    CHECK(keys.find(7) == nullptr);
    CHECK(*kept == crypto::pair_key{}); // nothing of it is left in memory
}

TEST_CASE("wiping leaves zeros") {
    crypto::pair_key secret = key_of(9);
    gossip::detail::wipe(secret);
    CHECK(secret == crypto::pair_key{});
}
