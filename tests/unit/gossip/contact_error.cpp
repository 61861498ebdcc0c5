// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of gossip::contact_error.
#include <peerkit/gossip/contact_error.hpp>

#include <doctest/doctest.h>

#include <cstddef>
#include <cstdint>
#include <iterator>
#include <set>
#include <string_view>

using peerkit::error;
using peerkit::gossip::contact_error;

TEST_CASE("every contact error has a distinct message and names its domain") {
    constexpr std::size_t count = std::size(peerkit::domain_of<contact_error>::rows);
    std::set<std::string_view> sentences;
    for (std::uint16_t value = 1; value < count; ++value) {
        error const e{static_cast<contact_error>(value)};
        CHECK(e.domain() == "contact");
        CHECK(e.sentence() != "unknown contact error");
        sentences.insert(e.sentence());
    }
    CHECK(sentences.size() + 1 == count);
    CHECK(error{static_cast<contact_error>(0)}.sentence() == "unknown contact error");
}
