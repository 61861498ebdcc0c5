// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of gossip::detail::prober: what the steps of a probe send.
#include <peerkit/gossip/detection/prober.hpp>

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

struct one_probe : part_stage<> {
    one_probe() {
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

TEST_CASE("updates are piggybacked only on the first ping of a periodic probe") {
    for (bool const periodic : {true, false}) {
        one_probe s;
        puppet& newcomer = s.add_member(2); // queues an update
        s.forget();
        s.r.reason = periodic ? probe_reason::periodic : probe_reason::extra;
        s.use([&](auto& node) { node.prober().take_step(node, s.r, s.r.probe.due(node.now())); });
        auto const sent = s.sent_to(*s.subject);
        REQUIRE(sent.size() == 1);
        CHECK(sent[0].find(message_type::ping) != nullptr);
        CHECK((sent[0].find(message_type::announce, newcomer.key()) != nullptr) == periodic);
    }
}

TEST_CASE("helpers are asked for an indirect ping of the subject") {
    one_probe s;
    puppet& helper = s.add_member(2);
    s.forget();
    s.use([&](auto& node) { node.prober().take_step(node, s.r, probe_step::ask); });
    auto const sent = s.sent_to(helper);
    REQUIRE(sent.size() == 1);
    CHECK(sent[0].find(message_type::indirect_ping, s.subject->key()) != nullptr);
}

TEST_CASE("an ack over UDP gives an RTT sample, and one over TCP does not") {
    for (bool const over_stream : {true, false}) {
        one_probe s;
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
            gossip::detail::packet_notes said;
            CHECK(node.prober().on_ack(node, nonce, from, said));
        });
        CHECK(s->find(s.subject->id())->round_trip().has_value() != over_stream);
    }
}
