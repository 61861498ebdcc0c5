// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// PEERKIT_SEED selects one seed, and the replay command sets it.
#include <peerkit/simnet/seeds.hpp>

#include <peerkit/io/detail/system.hpp>

#include <doctest/doctest.h>

#include <cstdint>
#include <cstdlib>
#include <stdexcept>
#include <string>
#include <vector>

using namespace peerkit;

namespace {

void set_seed(std::string const& text) {
    ::setenv("PEERKIT_SEED", text.c_str(), 1); // NOLINT(concurrency-mt-unsafe): no other thread is running
}

std::vector<std::uint64_t> three_seeds_with(std::string const& text) {
    net::detail::at_exit const restore{
        [previous = sys::environment_variable("PEERKIT_SEED")] { set_seed(previous.value_or("")); }};
    set_seed(text);
    return sim::seeds(3);
}

} // namespace

TEST_CASE("PEERKIT_SEED replaces the range of seeds") {
    CHECK(three_seeds_with("") == std::vector<std::uint64_t>{1, 2, 3});
    CHECK(three_seeds_with("18446744073709551615") == std::vector<std::uint64_t>{UINT64_MAX});
}

TEST_CASE("a malformed PEERKIT_SEED is rejected") {
    for (char const* const text : {"seven", "-1", "1..5", "0x10", "7 ", "18446744073709551616"})
        CHECK_THROWS_AS(three_seeds_with(text), std::invalid_argument);
}

TEST_CASE("the replay command names the seed and the running program") {
    CHECK(sim::replay_command(7).starts_with("PEERKIT_SEED=7 "));
    CHECK(sim::replay_command(7).find("peerkit_unit_data") != std::string::npos);
}
