// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the difference between two announcements.
#include <peerkit/data/pubsub/prefix_changes.hpp>

#include <doctest/doctest.h>

#include <string_view>
#include <vector>

TEST_CASE("prefix changes count duplicates, and ignore the order of parts and malformed ones") {
    using peerkit::data::detail::bytes;
    using texts = std::vector<std::string_view>;
    auto const part = [](texts const& prefixes) {
        peerkit::byte_sink out;
        peerkit::wire::detail::subscription_announcement{prefixes}.write(out);
        return out.take();
    };
    std::vector<bytes> const before{part({"a", "b"}), part({"c"}), part({"e", "d"})};
    std::vector<bytes> const after{part({"f", "e", "a"}), bytes{std::byte{9}}, part({"c"}), part({"a", "b"})};
    peerkit::data::detail::prefix_changes const changes{before, after};
    CHECK(changes.added == texts{"a", "f"});
    CHECK(changes.removed == texts{"d"});
}
