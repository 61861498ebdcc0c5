// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of gossip::refusal_name.
#include <peerkit/gossip/detail/refusal_name.hpp>

#include <doctest/doctest.h>

#include <set>
#include <string_view>

using peerkit::gossip::gossip_error;
using peerkit::gossip::refusal_name;

TEST_CASE("every error has a distinct name, which is that of its enumerator") {
    std::set<std::string_view> names;
    for (std::uint16_t i = 1; i < peerkit::gossip::gossip_error_count; ++i) {
        std::string_view const name = refusal_name(static_cast<gossip_error>(i));
        CHECK_FALSE(name.empty());
        CHECK(names.insert(name).second);
    }
    CHECK(refusal_name(gossip_error::source_over_budget) == "source_over_budget");
    CHECK(refusal_name(gossip_error::replayed) == "replayed");
    CHECK(refusal_name(gossip_error::other_version) == "other_version");
}
