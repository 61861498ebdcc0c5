// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Matching late acks to failed probes, and telling a long path from a pause.
#include <peerkit/gossip/detection/late_acks.hpp>

#include <doctest/doctest.h>

#include <chrono>
#include <cstdint>
#include <vector>

using namespace peerkit;
using namespace std::chrono_literals;

namespace {

constexpr short_id subject{7};
constexpr time_point start{100s};

/// Lets a probe fail, and returns the nonces of its pings.
std::vector<std::uint64_t> fail_probe(gossip::detail::late_acks& late) {
    gossip::probe probe;
    probe.begin(1, subject, 0x1234'5601, {}, gossip::full_plan(gossip::lan()), start);
    std::vector<std::uint64_t> nonces;
    time_point now = start;
    for (auto step = probe.due(now); step != gossip::probe_step::verdict; step = probe.due(now)) {
        if (step == gossip::probe_step::ping) nonces.push_back(probe.nonce_at(0));
        now = probe.next();
    }
    late.on_failure(probe, now);
    return nonces;
}

} // namespace

TEST_CASE("each ping of a failed probe counts once, and only from its subject") {
    gossip::detail::late_acks late;
    auto const nonces = fail_probe(late);
    CHECK_FALSE(late.on_ack(short_id{8}, nonces[0], start + 2s).has_value());
    CHECK_FALSE(late.on_ack(subject, 0x7777'7701, start + 2s).has_value());
    CHECK(late.on_ack(subject, nonces[1], start + 2s).value_or(decltype(late)::diagnosis{}).delay == 1880ms);
    CHECK_FALSE(late.on_ack(subject, nonces[1], start + 2s).has_value());
}

TEST_CASE("acks that keep the spacing of their pings show a long path, and a burst does not") {
    for (duration const spacing : {duration{120ms}, duration{}}) {
        gossip::detail::late_acks late;
        auto const nonces = fail_probe(late);
        CHECK(late.on_ack(subject, nonces[0], start + 1s).has_value());
        auto const second = late.on_ack(subject, nonces[1], start + 1s + spacing);
        CHECK((second && second->is_long_path) == (spacing != duration{}));
    }
}
