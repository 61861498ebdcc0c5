// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of gossip::detail::prober: what the steps of a probe send.
#include <peerkit/gossip/detail/detection/prober.hpp>

#include <doctest/doctest.h>

#include <chrono>

#include <support/part_stage.hpp>

using namespace peerkit;
using namespace tests;
using gossip::probe_step;
using gossip::detail::probe_reason;
using gossip::detail::prober;
using gossip::detail::running_probe;

namespace {

struct probed : part_stage<> {
    probed() {
        subject = &add_member(1);
        use([&](auto& node) {
            auto const at = node.table().find(subject->key());
            r.probe.begin(at, subject->key(), 99, node.paths().candidate_paths(node, at),
                          node.prober().plan_for(node, at), node.now());
        });
        forget();
    }
    puppet* subject;
    running_probe r;
};

} // namespace

TEST_CASE("news travel with the first ping of an own probe only") {
    for (bool const own : {true, false}) {
        probed s;
        puppet& newcomer = s.add_member(2); // news
        s.forget();
        s.r.why = own ? probe_reason::turn : probe_reason::doubt;
        s.use([&](auto& node) { prober::take_step(node, s.r, s.r.probe.due(node.now())); });
        auto const sent = s.sent_to(*s.subject);
        REQUIRE(sent.size() == 1);
        CHECK(sent[0].find(message_type::ping) != nullptr);
        CHECK((sent[0].find(message_type::announce, newcomer.key()) != nullptr) == own);
    }
}

TEST_CASE("helpers are asked for an indirect ping of the subject") {
    probed s;
    puppet& helper = s.add_member(2);
    s.forget();
    s.use([&](auto& node) { prober::take_step(node, s.r, probe_step::ask); });
    auto const sent = s.sent_to(helper);
    REQUIRE(sent.size() == 1);
    CHECK(sent[0].find(message_type::indirect_ping, s.subject->key()) != nullptr);
}

TEST_CASE("a round trip is measured by a datagram of the subject, not by a stream") {
    for (bool const over_stream : {true, false}) {
        probed s;
        s.polite = false;
        s.use([&](auto& node) { node.prober().start_extra_probe(node, node.table().find(s.subject->key())); });
        s.tick();
        std::uint64_t nonce = 0;
        for (auto const& datagram : s.sent_to(*s.subject)) {
            if (auto const* ping = datagram.find(message_type::ping)) nonce = ping->nonce;
        }
        REQUIRE(nonce != 0);
        s.sleep(3ms);
        s.use([&](auto& node) {
            gossip::detail::origin const from{.sender = s.subject->key(), .over_stream = over_stream};
            gossip::detail::reply answer;
            CHECK(node.prober().on_ack(node, nonce, from, answer));
        });
        CHECK(s->find(s.subject->id())->round_trip().has_value() != over_stream);
    }
}
