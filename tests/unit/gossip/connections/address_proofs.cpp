// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of gossip::detail::address_proofs.
#include <peerkit/gossip/connections/address_proofs.hpp>

#include <doctest/doctest.h>

#include <chrono>
#include <cstdint>

using namespace peerkit;
using namespace std::chrono_literals;

TEST_CASE("a nonce is valid for one member and address, for one to two and a half minutes") {
    gossip::detail::address_proofs const proofs{{1, 2}};
    ip_endpoint const here{ip_address::v4(10, 0, 0, 1), 9000};
    time_point const asked{1000s};
    std::uint64_t const nonce = proofs.nonce(short_id{7}, here, asked);
    CHECK(nonce != 0);
    CHECK(proofs.proves(nonce, short_id{7}, here, asked));
    CHECK(proofs.proves(nonce, short_id{7}, here, asked + 60s));
    CHECK_FALSE(proofs.proves(nonce, short_id{7}, here, asked + 150s));
    CHECK_FALSE(proofs.proves(nonce, short_id{8}, here, asked));
    CHECK_FALSE(proofs.proves(nonce, short_id{7}, {here.address, 9001}, asked));
    CHECK_FALSE(proofs.proves(nonce, short_id{7}, {ip_address::v4(10, 0, 0, 2), 9000}, asked));
    CHECK_FALSE(gossip::detail::address_proofs{{1, 3}}.proves(nonce, short_id{7}, here, asked));
}
