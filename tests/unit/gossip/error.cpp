// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of gossip::gossip_error.
#include <peerkit/gossip/error.hpp>

#include <doctest/doctest.h>

#include <set>
#include <string>
#include <string_view>

using peerkit::error;
using peerkit::gossip::gossip_error;
using peerkit::gossip::refusal_name;

TEST_CASE("every gossip error has a sentence of its own and names its domain") {
    std::set<std::string> sentences;
    for (std::uint16_t value = 1; value < peerkit::gossip::gossip_error_count; ++value) {
        error const e{static_cast<gossip_error>(value), 3, "field"};
        CHECK(e.domain() == "gossip");
        CHECK_FALSE(e.sentence().empty());
        CHECK(e.sentence().find("unknown gossip") == std::string_view::npos);
        sentences.emplace(e.sentence());
    }
    CHECK(sentences.size() + 1 == peerkit::gossip::gossip_error_count);
}

TEST_CASE("a value that is no gossip error says so") {
    CHECK(error{static_cast<gossip_error>(peerkit::gossip::gossip_error_count)}.sentence() == "unknown gossip error");
    CHECK(error{static_cast<gossip_error>(0)}.sentence() == "unknown gossip error");
}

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
