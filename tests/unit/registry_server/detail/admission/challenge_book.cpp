// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of challenges: whose they are, how long and how often they are good.
#include <peerkit/registry_server/detail/admission.hpp>

#include "support/registrants.hpp"

#include <doctest/doctest.h>

#include <vector>

using namespace peerkit;
using namespace peerkit::registry;
using namespace std::chrono_literals;
using tests::registrant;

namespace {

time_point const start = time_point{} + 300s;

struct desk {
    challenge_book book{{1, 2}};

    bool answer(registration const& said, registrant const& who, time_point now, network_id const& network = {}) {
        return book.answer<crypto::fake_identity>(said.challenge.value(), who.id(), network, said.proof,
                                                  subject_of(said), now);
    }
    registration proven(registrant const& who, time_point now) {
        registration asked = who.asks();
        who.prove(asked, book.make(who.id(), now));
        return asked;
    }
};

} // namespace

TEST_CASE("a challenge is good once, for 30 s at least and 60 s at most") {
    desk d;
    registrant const node{1};
    static_cast<void>(d.proven(node, start)); // a step begins
    registration const early = d.proven(node, start), late = d.proven(node, start + 29s);
    registration const over = d.proven(node, start + 29s), older = d.proven(node, start + 29s);
    CHECK(d.answer(early, node, start + 59s));
    CHECK_FALSE(d.answer(early, node, start + 59s));
    CHECK(d.answer(late, node, start + 59s));
    CHECK_FALSE(d.answer(over, node, start + 60s));
    CHECK_FALSE(d.answer(older, node, start + 1h));
}

TEST_CASE("a proof is no other node's, network's or registry's, and says nothing else") {
    desk d, elsewhere{challenge_book{{1, 3}}};
    registrant const node{1}, other{2};
    registration const asked = d.proven(node, start);
    static_cast<void>(elsewhere.proven(node, start));
    CHECK_FALSE(elsewhere.answer(asked, node, start));
    CHECK_FALSE(d.answer(asked, other, start));
    CHECK_FALSE(d.answer(asked, node, start, network_id{{std::byte{1}}}));
    registration handed_on = node.asks();
    other.prove(handed_on, *asked.challenge);
    CHECK_FALSE(d.answer(handed_on, node, start));
    for (auto const change :
         {+[](registration& r) { r.registry = "192.0.2.66:8000"; }, +[](registration& r) { r.domain = "other.test"; },
          +[](registration& r) { r.found_by = "dns"; },
          +[](registration& r) { r.record = registrant{1}.at_incarnation(2).record(); },
          +[](registration& r) { r.domain.swap(r.found_by); }}) {
        registration changed = asked;
        change(changed);
        CHECK_FALSE(d.answer(changed, node, start));
    }
    CHECK(d.answer(asked, node, start)); // what was in vain has not used it up
}

TEST_CASE("a million challenges for strangers take no more memory and end the oldest") {
    desk d;
    registrant const node{1}, stranger{2};
    registration const first = d.proven(node, start), second = d.proven(node, start), third = d.proven(node, start);
    CHECK(d.answer(second, node, start));
    for (std::uint64_t i = 0; i < challenge_book::most - 3; ++i) {
        if (d.book.make(stranger.id(), start) == challenge_bytes{}) FAIL("no challenge");
    }
    CHECK(d.answer(first, node, start));
    registration const last = d.proven(node, start); // has the place of the first
    CHECK_FALSE(d.answer(first, node, start));
    CHECK(d.answer(third, node, start));
    CHECK(d.answer(last, node, start));
}
