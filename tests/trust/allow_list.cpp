// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What a holder of the network key that is not on the allow_list can read and send, and what a change of the list does.
#include <doctest/doctest.h>

#include <algorithm>
#include <chrono>

#include <support/stage.hpp>

using namespace peerkit;
using namespace tests;

namespace {

using listing = gossip::engine<fake_policies<gossip::allow_list>>;

/// A node whose list holds the puppets 1 and 2, which are members; 66 is not on it.
struct listed : basic_stage<listing> {
    listed() : basic_stage{listing::options{}, gossip::allow_list{{puppet{1}.id(), puppet{2}.id()}}} {
        REQUIRE_MESSAGE(start(), "the node starts");
        add_member(1);
        add_member(2);
        unlisted.identity = crypto::fake_identity{66};
        REQUIRE_MESSAGE(machine().alive_count() == 3, "those on the list are members");
    }
    puppet& unlisted = add(66);
};

} // namespace

TEST_CASE("a node that is not on the list reads no records over a stream") {
    listed node;
    auto const id = node.accept(node.unlisted.where);
    REQUIRE_MESSAGE(id.has_value(), "the stream is accepted");
    puppet_stream stream{node.unlisted, puppet_stream::side::dialer};
    node.frame(*id, stream.frame([](wire::packet_writer& packet) {
        packet.exchange_begin(wire::exchange_flags::join);
        packet.exchange_end(0);
    }));
    bool reads = false;
    for (sent_frame const& one : node.frames) {
        auto const messages = stream.open(one.frame);
        reads = reads || (messages && std::any_of(messages->begin(), messages->end(),
                                                  [](heard const& h) { return h.type == message_type::announce; }));
    }
    CHECK_FALSE(reads);
}

TEST_CASE("a node that is not on the list sends no message in the name of a member") {
    listed node;
    // Whoever holds the network key can write any sender into a frame, but has only keys of its own.
    puppet& from = node.unlisted;
    bytes frame(limits::datagram);
    wire::packet_writer packet{byte_span{frame}.subspan(wire::envelope::head, 200)};
    (void)wire::user_message_view{node->incarnation(), "command", as_bytes("stop")}.write(packet);
    wire::envelope head = from.next_head();
    head.sender = puppet{1}.key();
    head.counter = 1000;
    auto const sealed = crypto::seal_paired(from.keys.sealing, from.pair_with(node->id()), head, frame, packet.size());
    frame.resize(sealed.size());
    node.deliver_raw(frame, from.where);
    CHECK(node.delivered.empty());
}

TEST_CASE("a member that is taken off the list is no member any more") {
    listed node;
    node->handler() = gossip::allow_list{{puppet{2}.id()}};
    node.advance(5min);
    CHECK(node->alive_count() == 2);
}
