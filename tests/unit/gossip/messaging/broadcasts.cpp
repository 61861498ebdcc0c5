// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of epidemic broadcast: eager push, validation, and recovery through offers and fetches.
#include <peerkit/gossip/messaging/broadcasts.hpp>

#include <peerkit/crypto/detail/signed_broadcast.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <string>
#include <vector>

#include <unit/gossip/user_data.hpp>

using namespace peerkit;
using namespace tests;

TEST_CASE("a signed broadcast is pushed to a few members at the next tick, up to its transmit limit") {
    stage s{quiet()};
    std::vector<puppet*> all;
    for (std::uint64_t i = 1; i <= 9; ++i) all.push_back(&s.add_member(i));
    s.advance(60s);
    s.forget();
    auto const number = s.call([&](auto& e, auto now, auto&) { return e.broadcast("chat", text("hello"), now); });
    REQUIRE(number);
    CHECK(*number == 1);
    CHECK(s.sent.empty());
    CHECK(s->next_deadline() == s.now());
    s.tick();
    auto const first = told(s);
    CHECK(std::set(first.begin(), first.end()).size() == 3);
    heard const* const h = last(s, message_type::broadcast);
    REQUIRE(h != nullptr);
    CHECK(load_big<std::uint64_t>(h->record.data()) == all[0]->incarnation);
    auto const view = broadcast_view::parse(byte_view{h->record}.subspan(12));
    REQUIRE(view);
    crypto::signing_room room;
    byte_view const covered =
        crypto::detail::bytes_to_sign(crypto::broadcast_domain, network_id{}, view->signed_part(), room);
    CHECK(crypto::fake_identity::verify(s->id(), covered, view->signature()));
    CHECK(as_text(view->payload()) == "hello");
    s.advance(10s);
    CHECK(told(s).size() == 4); // half of an update's limit, which is 4 per digit of the member count
    CHECK(s.sent_count(message_type::offer) > 2);
    s.advance(2min);
    s.forget();
    s.advance(10min);
    CHECK(s.sent_count(message_type::offer) == 0);
    CHECK(s.delivered.empty());
    CHECK(s.fault == "");
}

TEST_CASE("a broadcast goes first to the current successor in key order, then to random members") {
    stage s{quiet()};
    std::vector<puppet*> all;
    for (std::uint64_t i = 1; i <= 20; ++i) all.push_back(&s.add_member(i));
    auto const next = [&] {
        auto const ahead = [&](puppet const* p) {
            return static_cast<std::uint64_t>(p->key()) - static_cast<std::uint64_t>(s->id().short_id());
        };
        return *std::min_element(all.begin(), all.end(),
                                 [&](puppet const* a, puppet const* b) { return ahead(a) < ahead(b); });
    };
    s.advance(60s);
    std::set<std::vector<ip_endpoint>> others;
    for (int round = 0; round < 15; ++round) {
        s.forget();
        REQUIRE(s.call([&](auto& e, auto now, auto&) { return e.broadcast("chat", text("hello"), now); }));
        s.tick();
        auto to = told(s);
        REQUIRE(to.size() >= 3); // plus one that is piggybacked on the news of a leave
        CHECK(to[0] == next()->where);
        others.insert({to[1], to[2]});
        s.advance(1s);
        if (round % 5 != 4) continue;
        puppet* const gone = next();
        s.deliver(*gone, [&](auto& packet) { packet.announce(gone->record(2, true)); });
        std::erase(all, gone);
    }
    CHECK(others.size() > 10);
    CHECK(s.fault == "");
}

TEST_CASE("an invalid broadcast fails with a typed error") {
    stage s{quiet()};
    auto const broadcast = [&](std::string_view topic, std::size_t size) {
        return s.call([&](auto& e, auto now, auto&) { return e.broadcast(topic, bytes(size), now); });
    };
    CHECK(broadcast("", 1).error() == core_error::empty);
    CHECK(broadcast("two words", 1).error() == core_error::bad_character);
    CHECK(broadcast("t", limits::payload + 1).error() == gossip_error::message_too_large);
    CHECK(broadcast("t", limits::payload + 1).error().position() == limits::payload + 1);
    for (std::uint32_t i = 0; i < s->numbers().broadcasts_per_second; ++i) CHECK(broadcast("t", 1).value() == i + 1);
    CHECK(broadcast("t", 1).error() == gossip_error::too_many_messages);
    s.sleep(1s);
    CHECK(broadcast("t", 1));
    basic_stage<fake_engine> unborn{with(quiet())};
    CHECK(unborn.call([](auto& e, auto now, auto&) { return e.broadcast("t", {}, now); }).error() ==
          gossip_error::not_running);
}

TEST_CASE("a process pause or clock jump does not age a broadcast that no other member has yet") {
    stage s{quiet()};
    puppet& fetcher = s.add_member(1);
    s.advance(10s);
    REQUIRE(s.call([&](auto& e, auto now, auto&) { return e.broadcast("chat", text("small"), now); }));
    REQUIRE(s.call([&](auto& e, auto now, auto&) { return e.broadcast("chat", bytes(limits::payload), now); }));
    auto const age = [](heard const& h) { return load_big<std::uint32_t>(h.record.data() + 8); };
    s.sleep(2min);
    s.tick();
    heard const* const small = last(s, message_type::broadcast);
    REQUIRE(small != nullptr);
    CHECK(age(*small) == 0);
    s.sleep(2min);
    auto const id = s.accept(fetcher.where);
    REQUIRE(id);
    puppet_stream stream{fetcher, puppet_stream::side::dialer};
    bytes const body = range_body({{s->id().short_id(), 1, 2, 1, true}});
    s.frame(*id, stream.frame([&](auto& packet) { copy_bytes(body, packet.body(message_type::fetch, body.size())); }));
    auto const large = stream.open(s.frames.at(0).frame);
    REQUIRE(large);
    CHECK(age(*find(*large, message_type::broadcast)) < 1000);
    CHECK(s.fault == "");
}

TEST_CASE("unfetched large broadcasts cause backpressure, which ends an offer interval after a fetch") {
    stage s{quiet()};
    puppet& fetcher = s.add_member(1);
    auto const broadcast = [&](std::size_t size) {
        return s.call([&](auto& e, auto now, auto&) { return e.broadcast("t", bytes(size), now); });
    };
    std::uint64_t accepted = 0;
    while (broadcast(limits::payload)) ++accepted;
    CHECK(accepted == s->numbers().max_message_bytes / 4 / limits::payload);
    CHECK(broadcast(limits::payload).error() == gossip_error::too_many_messages);
    s.advance(10s);
    CHECK_FALSE(broadcast(limits::payload));
    CHECK(broadcast(10));
    auto const id = s.accept(fetcher.where);
    REQUIRE(id);
    puppet_stream stream{fetcher, puppet_stream::side::dialer};
    bytes const body = range_body({{s->id().short_id(), 1, 1, 1, true}});
    s.frame(*id, stream.frame([&](auto& packet) { copy_bytes(body, packet.body(message_type::fetch, body.size())); }));
    CHECK_FALSE(broadcast(limits::payload));
    s.advance(s->numbers().offer_interval);
    CHECK(broadcast(limits::payload));
    CHECK_FALSE(broadcast(limits::payload));
    CHECK(s->counters().broadcasts_dropped == 0); // the first one is retained while there is space
    CHECK(s.fault == "");
}

TEST_CASE("the sequence numbers of a node's broadcasts in flight span a limited range") {
    auto o = quiet();
    o.broadcasts_per_second = 10'000;
    stage s{o};
    (void)s.add_member(1);
    auto const broadcast = [&](std::size_t size) {
        return s.call([&](auto& e, auto now, auto&) { return e.broadcast("t", bytes(size), now); });
    };
    REQUIRE(broadcast(limits::payload)); // nobody fetches it
    std::uint64_t accepted = 1;
    for (int i = 0; i < 1000; ++i) {
        accepted += broadcast(1) ? 1U : 0U;
        s.advance(20ms);
    }
    CHECK(accepted == gossip::detail::broadcasts::max_sequence_span);
    CHECK(s.fault == "");
}

TEST_CASE("an offered large broadcast that does not arrive is fetched from its origin until it expires") {
    stage s{quiet()};
    puppet& origin = s.add_member(1);
    puppet& forwarder = s.add_member(2);
    s.forget();
    send_ranges(s, forwarder, message_type::offer, {{origin.key(), 1, 9, 1, true}});
    REQUIRE(s.dials.size() == 1);
    CHECK(s.dials[0].to == forwarder.where);
    s.closed(s.dials[0].id);
    s.advance(s->numbers().offer_interval + 1ms);
    REQUIRE(s.dials.size() == 2);
    CHECK(s.dials[1].to == origin.where);
    s.closed(s.dials[1].id);
    s.advance(s->numbers().message_keep);
    std::size_t const tried = s.dials.size();
    CHECK(tried > 2);
    s.advance(s->numbers().message_keep);
    CHECK(s.dials.size() == tried);
    CHECK(s.fault == "");
}

TEST_CASE("a member that withholds an offered broadcast is passed over for the others") {
    stage s{quiet()};
    puppet &origin = s.add_member(1), &liar = s.add_member(2), &forwarder = s.add_member(3);
    auto const offer = [&](puppet& by) {
        std::size_t const before = s.dials.size();
        send_ranges(s, by, message_type::offer, {{origin.key(), 1, 1, 1, true}});
        return s.dials.size() > before ? s.dials.back().to : ip_endpoint{};
    };
    CHECK(offer(liar) == liar.where);
    CHECK(offer(forwarder) == ip_endpoint{}); // the fetch may still be in flight
    s.closed(s.dials.back().id);
    CHECK(offer(liar) == ip_endpoint{});
    CHECK(offer(forwarder) == forwarder.where);
    CHECK(s.fault == "");
}

TEST_CASE("a broadcast is discarded as older than this session only if two members report that age") {
    stage s{quiet()};
    puppet &origin = s.add_member(1), &skewed = s.add_member(2), &other = s.add_member(3);
    s.advance(10s);
    s.forget();
    constexpr std::uint32_t minute = 60'000, second = 1000;
    bytes const recent = spoken(origin, 1, text("new")), old = spoken(origin, 2, text("old"));
    tell(s, skewed, recent, 1, minute);
    tell(s, skewed, recent, 1, minute);
    CHECK(delivered(s, delivery_kind::broadcast) == 0);
    tell(s, other, recent, 1, second);
    CHECK(delivered(s, delivery_kind::broadcast) == 1);
    tell(s, skewed, old, 1, minute);
    tell(s, other, old, 1, minute);
    tell(s, origin, old, 1, second);
    CHECK(delivered(s, delivery_kind::broadcast) == 1);
    CHECK(s.fault == "");
}

TEST_CASE("a broadcast is delivered once and forwarded, however many members repeat it") {
    stage s{quiet()};
    puppet& origin = s.add_member(1);
    puppet& carrier = s.add_member(2);
    for (std::uint64_t i = 3; i <= 8; ++i) s.add_member(i);
    s.advance(60s);
    s.forget();
    bytes const message = spoken(origin, 5, text("hi"));
    tell(s, carrier, message);
    tell(s, origin, message);
    tell(s, carrier, message);
    REQUIRE(s.delivered.size() == 1);
    CHECK(s.delivered[0].what.kind == delivery_kind::broadcast);
    CHECK(s.delivered[0].what.from == origin.id());
    CHECK(s.delivered[0].what.topic.view() == "chat");
    CHECK(s.delivered[0].what.session == 1);
    CHECK(s.delivered[0].what.sequence == 5);
    CHECK(s.delivered[0].payload == text("hi"));
    CHECK(s->counters().broadcasts_repeated == 2);
    s.tick();
    heard const* const h = last(s, message_type::broadcast);
    REQUIRE(h != nullptr);
    CHECK(equal(byte_view{h->record}.subspan(12), message));
    for (ip_endpoint const& to : told(s)) CHECK(to != origin.where);
    CHECK(s.fault == "");
}

TEST_CASE("a broadcast from before the start is neither delivered nor fetched; later ones keep their age") {
    stage s{quiet()};
    puppet& origin = s.add_member(1);
    puppet& carrier = s.add_member(2);
    s.advance(10s);
    bytes const before = spoken(origin, 1, text("before")), since = spoken(origin, 2, text("since"));
    tell(s, carrier, before, 1, 10'001);
    tell(s, origin, before, 1, 10'001);
    CHECK(s.delivered.empty());
    CHECK(s.refused(gossip_error::stale) == 2);
    s.deliver(carrier, [&](auto& packet) { write(packet, since, 1, 9'999); });
    CHECK(s.delivered.size() == 1);
    s.forget();
    send_ranges(s, carrier, message_type::offer, {{origin.key(), 1, 2, 0b11, false}});
    CHECK(s.sent_count(message_type::fetch) == 0);
    s.sleep(1s);
    s.tick();
    heard const* const h = last(s, message_type::broadcast);
    REQUIRE(h != nullptr);
    CHECK(load_big<std::uint32_t>(h->record.data() + 8) == 10'999);
    // It is no longer offered a minute after it was sent, regardless of when it arrived.
    s.advance(50s);
    s.forget();
    s.advance(60s);
    CHECK(s.sent_count(message_type::offer) == 0);
    CHECK(s.fault == "");
}

TEST_CASE("an age far beyond the retention time is rejected, and the smallest reported age is forwarded") {
    stage s{quiet()};
    puppet& origin = s.add_member(1);
    puppet& liar = s.add_member(2);
    s.advance(100s);
    bytes const message = spoken(origin, 1, text("hi"));
    std::uint64_t const checked = s->counters().signatures_checked;
    s.deliver(liar, [&](auto& packet) { write(packet, message, 1, 0xffffffff); });
    CHECK(s.delivered.empty());
    CHECK(s.refused(gossip_error::stale) == 1);
    CHECK(s->counters().signatures_checked == checked);
    s.deliver(liar, [&](auto& packet) { write(packet, message, 1, 50'000); });
    CHECK(s.delivered.size() == 1);
    s.deliver(origin, [&](auto& packet) { write(packet, message, 1, 20); });
    s.forget();
    s.tick();
    heard const* const h = last(s, message_type::broadcast);
    REQUIRE(h != nullptr);
    CHECK(load_big<std::uint32_t>(h->record.data() + 8) < 1000);
    CHECK(s.fault == "");
}

TEST_CASE("forged, stale, unattributable and malformed broadcasts are rejected and counted") {
    stage s{quiet(), 50};
    puppet& origin = s.add_member(1);
    puppet& liar = s.add_member(2);
    puppet stranger{77};
    bytes const good = spoken(origin, 5, text("hi"));
    SUBCASE("signed by another node") {
        bytes forged = spoken(liar, 5, text("hi"));
        store_big(forged.data(), static_cast<std::uint64_t>(origin.key()));
        tell(s, liar, forged, 50);
        CHECK(s.refused(gossip_error::bad_signature) == 1);
        // The forgery consumed neither the origin's rate limit nor its sequence number.
        tell(s, liar, good, 50);
        CHECK(s.delivered.size() == 1);
        s.delivered.clear();
    }
    SUBCASE("addressed to an earlier session of this node") {
        tell(s, liar, good, 49);
        CHECK(s.refused(gossip_error::stale) == 1);
    }
    SUBCASE("from a session of its origin that is too old to be remembered") {
        for (std::uint64_t session = 9; session > 9 - gossip::message_windows::max_sessions; --session)
            tell(s, liar, spoken(origin, 1, text("new"), session), 50);
        CHECK(s.delivered.size() == gossip::message_windows::max_sessions);
        s.delivered.clear();
        tell(s, liar, spoken(origin, 2, text("old"), 1), 50);
        CHECK(s.refused(gossip_error::stale) == 1);
    }
    SUBCASE("from an unknown origin, whose record is then requested") {
        tell(s, liar, spoken(stranger, 5, text("hi")), 50);
        CHECK(s.refused(gossip_error::unknown_subject) == 1);
        CHECK(s.sent.back().find(message_type::want, stranger.key()) != nullptr);
    }
    SUBCASE("from this node itself") {
        bytes own = good;
        store_big(own.data(), static_cast<std::uint64_t>(s->id().short_id()));
        tell(s, liar, own, 50);
        CHECK(s.refused(gossip_error::from_self) == 1);
    }
    SUBCASE("with an invalid topic") {
        bytes bad = good;
        bad[24] = std::byte{0};
        tell(s, liar, bad, 50);
        CHECK(s->counters().malformed == 1);
    }
    CHECK(s.delivered.empty());
    CHECK(s.fault == "");
}

TEST_CASE("a flooding origin is rate limited before signature checks, without affecting other origins") {
    stage s{quiet()};
    puppet& origin = s.add_member(1);
    puppet& other = s.add_member(2);
    auto const before = s->counters().signatures_checked;
    std::size_t const allowed = s->numbers().broadcasts_per_second * 2;
    for (std::uint64_t i = 1; i <= allowed + 50; ++i) tell(s, origin, spoken(origin, i, text("spam")));
    CHECK(s.delivered.size() == allowed);
    CHECK(s.refused(gossip_error::too_many_messages) == 50);
    CHECK(s->counters().signatures_checked - before == allowed);
    tell(s, origin, spoken(other, 1, text("news")));
    CHECK(s.delivered.size() == allowed + 1);
    // A rejected broadcast was not marked as received, so it is accepted a second later.
    s.sleep(1s);
    tell(s, origin, spoken(origin, allowed + 1, text("spam")));
    CHECK(s.delivered.size() == allowed + 2);
}

TEST_CASE("a forger gets few signature checks, and other members' broadcasts are still delivered") {
    stage s{quiet()};
    puppet& origin = s.add_member(1);
    puppet& liar = s.add_member(2);
    puppet& honest = s.add_member(3);
    bytes forged = spoken(liar, 5, text("hi"));
    store_big(forged.data(), static_cast<std::uint64_t>(origin.key()));
    auto const before = s->counters().signatures_checked;
    for (int i = 0; i < 5000; ++i) tell(s, liar, forged);
    CHECK(s->counters().signatures_checked - before == gossip::verify_budget::forgeries);
    bytes const good = spoken(origin, 5, text("hi"));
    tell(s, liar, good);
    CHECK(s.delivered.empty());
    tell(s, honest, good);
    CHECK(s.delivered.size() == 1);
    // The forger's broadcasts are checked again after a moment.
    s.sleep(2s);
    tell(s, liar, spoken(origin, 6, text("hi")));
    CHECK(s.delivered.size() == 2);
}

TEST_CASE("a member that floods fetches does not starve the fetches of others") {
    stage s{quiet()};
    puppet& greedy = s.add_member(1);
    puppet& other = s.add_member(2);
    s.advance(10s);
    REQUIRE(s.call([&](auto& e, auto now, auto&) { return e.broadcast("chat", text("news"), now); }));
    s.advance(10s);
    auto const fetch = [&](puppet& by) {
        s.forget();
        send_ranges(s, by, message_type::fetch, {{s->id().short_id(), 1, 1, 1, false}});
        return told(s).size();
    };
    for (int i = 0; i < 1000; ++i) (void)fetch(greedy);
    CHECK(fetch(greedy) == 0);
    CHECK(fetch(other) == 1);
}

TEST_CASE("only missed broadcasts are fetched from an offer, and from one member at a time") {
    stage s{quiet()};
    puppet& origin = s.add_member(1);
    puppet& forwarder = s.add_member(2);
    puppet& second = s.add_member(3);
    tell(s, forwarder, spoken(origin, 6, text("six")));
    s.forget();
    send_ranges(s, forwarder, message_type::offer, {{origin.key(), 1, 7, 0b111, false}});
    auto const asked = s.sent_to(forwarder);
    REQUIRE_FALSE(asked.empty());
    heard const* const h = asked.back().find(message_type::fetch);
    REQUIRE(h != nullptr);
    auto const wanted = range_list_view::parse(h->record);
    REQUIRE(wanted);
    REQUIRE(wanted->size() == 1);
    CHECK((*wanted)[0] == broadcast_range{origin.key(), 1, 7, 0b101, false});
    s.forget();
    send_ranges(s, second, message_type::offer, {{origin.key(), 1, 7, 0b111, false}});
    CHECK(s.sent_count(message_type::fetch) == 0);
    s.sleep(1s);
    send_ranges(s, second, message_type::offer, {{origin.key(), 1, 7, 0b111, false}});
    CHECK(s.sent_count(message_type::fetch) == 1);
    // This node's own broadcasts are never fetched.
    s.forget();
    send_ranges(s, second, message_type::offer, {{s->id().short_id(), 1, 7, 1, false}});
    CHECK(s.sent_count(message_type::fetch) == 0);
    CHECK(s.fault == "");
}

TEST_CASE("each broadcast is offered nearly as often when the store needs several offers") {
    stage s{quiet()};
    std::map<short_id, int> offered;
    for (std::uint64_t i = 1; i <= 96; ++i) {
        puppet& origin = s.add_member(i);
        tell(s, origin, spoken(origin, 1, text("here")));
        offered[origin.key()] = 0;
    }
    s.advance(20s);
    s.forget();
    s.advance(30s);
    for (sent_datagram const& d : s.sent) {
        heard const* const h = d.find(message_type::offer);
        if (h == nullptr) continue;
        auto const message = range_list_view::parse(h->record);
        REQUIRE(message);
        for (std::size_t i = 0; i < message->size(); ++i) ++offered[(*message)[i].origin];
    }
    for (auto const& [origin, times] : offered) CHECK(times >= 8); // a single broadcast would be offered 15 times
    CHECK(s.fault == "");
}

TEST_CASE("a fetch is answered with the stored broadcasts, in a few datagrams to an announced address") {
    stage s{quiet()};
    puppet& origin = s.add_member(1);
    puppet& fetcher = s.add_member(2);
    for (std::uint64_t i = 1; i <= 8; ++i) tell(s, origin, spoken(origin, i, bytes(700)));
    s.advance(10s);
    s.forget();
    send_ranges(s, fetcher, message_type::fetch, {{origin.key(), 1, 8, 0b10000001, false}});
    auto const sent = s.sent_to(fetcher);
    REQUIRE(told(s).size() == 2);
    std::set<std::uint64_t> got;
    for (auto const& d : sent) {
        CHECK(d.opened);
        for (heard const& h : d.messages) {
            if (h.type == message_type::broadcast)
                got.insert(broadcast_view::parse(byte_view{h.record}.subspan(12))->sequence());
        }
    }
    CHECK(got == std::set<std::uint64_t>{8, 1});
    s.forget();
    send_ranges(s, fetcher, message_type::fetch, {{origin.key(), 1, 8, 0xff, false}});
    CHECK(told(s).size() == 3);
    CHECK(s.fault == "");
}

TEST_CASE("large broadcasts and long backlogs are fetched over TCP") {
    stage s{quiet()};
    puppet& origin = s.add_member(1);
    puppet& forwarder = s.add_member(2);
    s.forget();
    send_ranges(s, forwarder, message_type::offer,
                {{origin.key(), 1, 7, 0b1111, false}, {origin.key(), 1, 9, 1, true}});
    REQUIRE(s.dials.size() == 1);
    CHECK(s.dials[0].to == forwarder.where);
    stream_id const id = s.dials[0].id;
    s.opened(id);
    puppet_stream stream{forwarder, puppet_stream::side::acceptor};
    REQUIRE(s.frames.size() == 1);
    auto const question = stream.open(s.frames[0].frame);
    REQUIRE(question);
    REQUIRE(question->front().type == message_type::fetch);
    CHECK(range_list_view::parse(question->front().record)->size() == 2);
    bytes const small = spoken(origin, 7, text("hi")), much = spoken(origin, 9, bytes(limits::payload));
    s.frame(id, stream.frame([&](auto& packet) { write(packet, small); }));
    s.frame(id, stream.frame([&](auto& packet) { write(packet, much); }));
    s.closed(id);
    REQUIRE(s.delivered.size() == 2);
    CHECK(s.delivered[1].payload.size() == limits::payload);
    // The large one is passed on as an offer, not pushed.
    s.forget();
    s.tick();
    heard const* const h = last(s, message_type::offer);
    REQUIRE(h != nullptr);
    CHECK((*range_list_view::parse(h->record))[0] == broadcast_range{origin.key(), 1, 9, 1, true});
    CHECK(s.fault == "");
}

TEST_CASE("a member that pings over TCP gets an offer, and its own offers are fetched over TCP") {
    stage s{quiet()};
    puppet& p = s.add_member(1);
    s.advance(10s);
    REQUIRE(s.call([&](auto& e, auto now, auto&) { return e.broadcast("chat", text("news"), now); }));
    s.advance(10s);
    s.forget();
    auto const id = s.accept(p.where);
    REQUIRE(id);
    puppet_stream stream{p, puppet_stream::side::dialer};
    bytes const offered = range_body({{p.key(), 1, 1, 1, false}});
    s.frame(*id, stream.frame([&](auto& packet) {
        packet.ping(7, p.incarnation);
        copy_bytes(offered, packet.body(message_type::offer, offered.size()));
    }));
    REQUIRE_FALSE(s.frames.empty());
    auto const answer = stream.open(s.frames.back().frame);
    REQUIRE(answer);
    CHECK(answer->front().type == message_type::ack);
    auto const offer =
        std::find_if(answer->begin(), answer->end(), [](heard const& h) { return h.type == message_type::offer; });
    REQUIRE(offer != answer->end());
    CHECK((*range_list_view::parse(offer->record))[0].origin == s->id().short_id());
    REQUIRE(s.dials.size() == 1);
    CHECK(s.dials[0].to == p.where);
    CHECK(last(s, message_type::fetch) == nullptr);
    CHECK(s.fault == "");
}

TEST_CASE("a fetch moves to the member's next address when a dial is refused") {
    stage s{quiet()};
    puppet& origin = s.add_member(1);
    puppet& forwarder = s.add(2);
    ip_endpoint const second{ip_address::v4(100, 64, 0, 1), 9000};
    forwarder.self.addresses.push_back({second.address, 0, address_kind::overlay});
    s.announce(forwarder);
    s.forget();
    send_ranges(s, forwarder, message_type::offer, {{origin.key(), 1, 9, 1, true}});
    REQUIRE(s.dials.size() == 1);
    CHECK(s.dials[0].to == forwarder.where);
    s.closed(s.dials[0].id, error{gossip_error::stream_refused});
    REQUIRE(s.dials.size() == 2);
    CHECK(s.dials[1].to == second);
    s.opened(s.dials[1].id);
    puppet_stream stream{forwarder, puppet_stream::side::acceptor};
    REQUIRE(s.frames.size() == 1);
    auto const question = stream.open(s.frames[0].frame);
    REQUIRE(question);
    CHECK(question->front().type == message_type::fetch);
    CHECK(s.fault == "");
}

TEST_CASE("offers and fetches are answered at their source address if the member announces it") {
    stage s{quiet()};
    puppet& origin = s.add_member(1);
    puppet& other = s.add(2);
    ip_endpoint const second{ip_address::v4(100, 64, 0, 1), 9000}, foreign{ip_address::v4(100, 64, 0, 9), 9000};
    other.self.addresses.push_back({second.address, 0, address_kind::overlay});
    s.announce(other);
    tell(s, origin, spoken(origin, 1, text("one")));
    s.advance(10s);
    auto const answered_at = [&](message_type type, std::uint64_t sequence, ip_endpoint const& from) {
        s.forget();
        bytes const body = range_body({{origin.key(), 1, sequence, 1, false}});
        s.deliver_raw(other.datagram(s->id(), [&](auto& packet) { copy_bytes(body, packet.body(type, body.size())); }),
                      from);
        return s.sent.empty() ? ip_endpoint{} : s.sent[0].to;
    };
    CHECK(answered_at(message_type::fetch, 1, second) == second);
    CHECK(answered_at(message_type::fetch, 1, foreign) == other.where);
    CHECK(answered_at(message_type::offer, 2, second) == second);
    CHECK(answered_at(message_type::offer, 3, foreign) == other.where);
    CHECK(s.fault == "");
}

TEST_CASE("a fetch over TCP is answered in full, and the connection is then closed") {
    stage s{quiet()};
    puppet& fetcher = s.add_member(1);
    REQUIRE(s.call([&](auto& e, auto now, auto&) { return e.broadcast("chat", bytes(limits::payload), now); }));
    REQUIRE(s.call([&](auto& e, auto now, auto&) { return e.broadcast("chat", text("small"), now); }));
    auto const id = s.accept(fetcher.where);
    REQUIRE(id);
    puppet_stream stream{fetcher, puppet_stream::side::dialer};
    bytes const body = range_body({{s->id().short_id(), 1, 2, 1, false}, {s->id().short_id(), 1, 1, 1, true}});
    s.frame(*id, stream.frame([&](auto& packet) { copy_bytes(body, packet.body(message_type::fetch, body.size())); }));
    std::size_t got = 0;
    for (sent_frame const& f : s.frames) {
        auto const messages = stream.open(f.frame);
        REQUIRE(messages);
        for (heard const& h : *messages) got += h.type == message_type::broadcast ? 1U : 0U;
    }
    CHECK(got == 2);
    CHECK(s.closed_by_engine(*id));
    CHECK(s.fault == "");
}
