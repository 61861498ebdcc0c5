// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Scenarios: a member sends as much as it can of what is valid, and the others work as they always do.
#include <peerkit/crypto/detail/signed_bytes.hpp>
#include <peerkit/crypto/detail/signed_entry.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include <support/puppet.hpp>

#include "dishonest_cluster.hpp"

using namespace scenario;
using namespace peerkit;
using wire::message_type;

namespace {

/// Fifty times a second it sends everybody a new version of its record, and as many members that it makes up as fit
/// beside that.
insider_deeds announces_without_end(crypto::fake_identity const& me) {
    insider_deeds d;
    ignore_own_records(d, me);
    d.period = 20ms;
    d.every_period = [me, next = std::uint64_t{0}](insider_hands& hands) mutable {
        auto const own = self_of(hands);
        std::vector<std::vector<std::byte>> records{signed_record(me, own, "me", own.incarnation + ++next)};
        for (std::uint64_t i = 0; i < 8; ++i)
            records.push_back(signed_record(crypto::fake_identity{(next << 32U) + i}, own, "made-up", 1));
        for (auto const& to : hands.members) {
            if (to.is_self) continue;
            hands.say(to, [&](wire::packet_writer& packet) {
                for (auto const& record : records) packet.announce(record);
            });
        }
    };
    return d;
}

/// A hundred times a second it sends everybody a new version of one of as many entries as a member may have, each as
/// large as an entry can be.
insider_deeds changes_entries(crypto::fake_identity const& me) {
    insider_deeds d;
    d.period = 10ms;
    d.every_period = [me, version = std::uint64_t{1} << 40U](insider_hands& hands) mutable {
        std::vector<std::byte> made(wire::entry_view::most);
        std::vector<std::byte> const value(limits::entry_value, static_cast<std::byte>(++version));
        crypto::signing_room room;
        auto const entry = crypto::sign_entry(
            me, network_id{}, version, "k" + std::to_string(version % limits::entries), value, false, room, made);
        REQUIRE(entry);
        for (auto const& to : hands.members) {
            if (to.is_self) continue;
            hands.say(to, [&](wire::packet_writer& packet) {
                copy_bytes(entry->bytes(), packet.body(message_type::entry, entry->bytes().size()));
            });
        }
    };
    return d;
}

/// A thousand times a second it sends everybody ten messages of one type in the names of others, with signatures that
/// it made up: broadcasts that follow on theirs, or entries.
insider_deeds forges(message_type type) {
    insider_deeds d;
    d.period = 1ms;
    d.every_period = [type, next = std::uint64_t{0}](insider_hands& hands) mutable {
        for (auto const& to : hands.members) {
            if (to.is_self) continue;
            hands.say(to, [&](wire::packet_writer& packet) {
                for (int i = 0; i < 10; ++i) {
                    auto const& victim = hands.members[++next % hands.members.size()];
                    auto const name = static_cast<std::uint64_t>(victim.id.short_id());
                    bool const message = type == message_type::broadcast;
                    std::array<std::byte, 102> made{};
                    if (message) {
                        store_big(&made[0], to.incarnation);
                        store_big(&made[12], name);
                        store_big(&made[20], victim.incarnation);
                        store_big(&made[28], 1 + next % 50);
                    } else {
                        store_big(&made[0], name);
                        store_big(&made[8], (std::uint64_t{1} << 60U) + next);
                    }
                    std::size_t const text = message ? 36 : 17;
                    made[text] = std::byte{1};
                    made[text + 1] = std::byte{'k'};
                    byte_view const whole = byte_view{made}.first(text + 2 + 64);
                    copy_bytes(whole, packet.body(type, whole.size()));
                }
            });
        }
    };
    return d;
}

/// Fifty times a second it offers everybody the next large broadcasts of all others, before anybody else can. It has
/// none of them, and closes the streams that are opened to fetch them.
insider_deeds offers_what_it_lacks() {
    insider_deeds d;
    d.period = 20ms;
    d.every_period = [](insider_hands& hands) {
        for (auto const& to : hands.members) {
            if (to.is_self) continue;
            for (auto const& of : hands.members) {
                if (of.is_self || of.id == to.id) continue;
                wire::broadcast_range const next{of.id.short_id(), of.incarnation, 64, ~std::uint64_t{0}, true};
                hands.say(to, [&](wire::packet_writer& packet) {
                    CHECK(wire::range_list_view::write(packet, message_type::offer, std::span{&next, 1}));
                });
            }
        }
    };
    d.hears = [](insider_hands&, wire::message const& m, short_id, ip_endpoint const&) {
        return m.type == message_type::offer;
    };
    return d;
}

/// Opens a stream to `at`, as `who` that joins, and reads all that it is sent. Returns how many bytes that were.
std::size_t take_everything(dishonest_cluster& world, tests::puppet& who, node_index at) {
    std::size_t taken = 0;
    world.call(at, [&](auto& node, time_point now, outbox&) {
        outbox out; // only this end reads what is written to the stream
        auto const stream = node.on_stream_accepted(who.where, now, out);
        if (!stream) return;
        auto const send = [&](tests::bytes frame) {
            out.clear();
            node.on_stream_frame(*stream, frame, now, out);
            for (std::size_t i = 0; i < out.size(); ++i) taken += out[i].bytes.size();
        };
        tests::puppet_session end{who, tests::puppet_session::side::dialer};
        send(end.first());
        REQUIRE(out.size() == 1);
        byte_view const answer = out[0].bytes.subspan(wire::stream_prefix);
        auto const last = end.third({answer.begin(), answer.end()});
        REQUIRE(last);
        send(*last);
        tests::bytes plain(limits::packet);
        wire::packet_writer packet{plain};
        packet.exchange_begin(wire::exchange_flags::join);
        packet.announce(node.find(who.id())->record().bytes());
        packet.exchange_end(1);
        plain.resize(packet.size());
        taken = 0;
        send(end.seal(plain));
        node.on_stream_closed(*stream, std::nullopt, now, out);
    });
    return taken;
}

} // namespace

TEST_CASE("where members are listed, one that announces itself and invented members all the time disturbs none") {
    for (node_index const count : {4U, 5U, 7U}) {
        dishonest_cluster world{count, count, false};
        gossip::access_lists lists;
        std::vector<node_id> members;
        for (node_index i = 0; i < count; ++i) members.push_back(world.id_of(i));
        lists.allow_only(members);
        world.set_access(std::move(lists));
        std::uint64_t const before = world.node(world.honest()).find(world.id_of(world.liar))->incarnation();
        world.turn(announces_without_end(world.identity()));
        world.run_for(20s);
        CHECK(world.all_honest([&](node_index i) {
            return world.node(i).engine().known_count() == count &&
                   world.node(i).find(world.id_of(world.liar))->incarnation() > before + 500;
        }));
        world.check_honest_work();
    }
}

TEST_CASE("beside a member that changes as many entries as it may have all the time, the others work as always") {
    for (node_index const count : {3U, 5U, 7U}) {
        dishonest_cluster world{count, count};
        world.turn(changes_entries(world.identity()));
        world.run_for(30s);
        REQUIRE(world.call(world.honest(),
                           [&](auto& node, time_point now, outbox&) { CHECK(node.put("mine", as_bytes("1"), now)); }));
        CHECK(world.run_until(
            [&] {
                return world.all_honest(
                    [&](node_index i) { return world.node(i).get(world.id_of(world.honest()), "mine").has_value(); });
            },
            10s));
        CHECK(world.all_honest([&](node_index i) { return world.node(i).entry_memory() <= 2 * limits::entry_bytes; }));
        world.check_honest_work();
    }
}

TEST_CASE("while a member forges broadcasts or entries of all others, theirs arrive as always") {
    default_nodes nodes;
    nodes.tunables.message_verifies_per_second = nodes.tunables.entry_verifies_per_second = 100;
    for (auto const type : {message_type::broadcast, message_type::entry}) {
        dishonest_cluster world{5, 5, true, nodes};
        world.turn(forges(type));
        world.run_for(10s);
        auto const put = [&](std::string const& value) {
            REQUIRE(world.call(world.honest(), [&](auto& node, time_point now, outbox&) {
                CHECK(node.put("mine", as_bytes(value), now));
            }));
        };
        int late_entries = 0; // about one in twenty misses a member, and is repaired by the next comparison
        for (int i = 0; i < 10; ++i) {
            std::string const text = std::to_string(i);
            put(text);
            world.broadcast(world.honest(1), text);
            auto const has_broadcast = [&](node_index at) {
                return at == world.honest(1) || world.has_received(at, text);
            };
            auto const has_entry = [&](node_index at) {
                auto const held = world.node(at).get(world.id_of(world.honest()), "mine");
                return held && as_text(held->value()) == text;
            };
            CHECK(world.run_until([&] { return world.all_honest(has_broadcast); }, 2s));
            if (!world.run_until([&] { return world.all_honest(has_entry); }, 2s)) ++late_entries;
            CHECK(world.run_until([&] { return world.all_honest(has_entry); }, 20s));
        }
        CHECK(late_entries <= 2);
        CHECK(world.node(world.honest()).counters().refused(gossip::gossip_error::verify_over_budget) > 10'000);
        world.check_honest_work();
    }
}

TEST_CASE("a member that offers the large broadcasts of all others, and has none, does not hold them up for long") {
    for (node_index const count : {4U, 7U}) {
        dishonest_cluster world{count, count};
        world.turn(offers_what_it_lacks());
        world.run_for(10s);
        for (int i = 0; i < 5; ++i) {
            std::string const text(limits::datagram_payload + 1, static_cast<char>('a' + i));
            node_index const speaker = world.honest(static_cast<node_index>(i) % (count - 1));
            world.broadcast(speaker, text);
            auto const received = [&](node_index at) { return at == speaker || world.has_received(at, text); };
            auto const took = world.run_until([&] { return world.all_honest(received); }, 30s);
            REQUIRE(took);
            INFO(std::chrono::duration<double>(*took).count());
            CHECK(*took < 5s);
        }
        world.check_honest_work();
    }
}

TEST_CASE(
    "a member that asks for everything all the time gets it a limited number of times, and the others work as always") {
    for (node_index const count : {3U, 7U}) {
        dishonest_cluster world{count, count};
        for (node_index k = 0; k + 1 < count; ++k) {
            REQUIRE(world.call(world.honest(k), [&](auto& node, time_point now, outbox&) {
                std::vector<std::byte> const value(limits::entry_value);
                for (int i = 0; i < 60; ++i) CHECK(node.put("k" + std::to_string(i), value, now));
            }));
        }
        world.run_for(30s);
        tests::puppet who{world.identity()};
        who.keys.sealing = crypto::fake_sealing{1};
        who.session = world.session();
        who.where = world.endpoint_of(world.liar);
        node_index const victim = world.honest();
        std::size_t const first = take_everything(world, who, victim);
        CHECK(first > std::size_t{50'000} * (count - 1));
        std::size_t taken = first, last = 0;
        for (int i = 0; i < 1500; ++i) {
            last = take_everything(world, who, victim);
            taken += last;
            if (i % 100 == 0) world.run_for(10ms);
        }
        CHECK(last < 2000);
        CHECK(taken < (std::size_t{34} << 20U));
        world.check_honest_work();
    }
}
