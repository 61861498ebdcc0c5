// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Scenarios: a member that floods the cluster with well-formed messages does not disrupt the others.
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

/// Sends every member a new version of its record and eight invented members, 50 times per second.
insider_deeds floods_records(crypto::fake_identity const& me) {
    insider_deeds deeds;
    ignore_own_records(deeds, me);
    deeds.period = 20ms;
    deeds.every_period = [me, next = std::uint64_t{0}](insider_hands& hands) mutable {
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
    return deeds;
}

/// Sends every member a maximum-size entry 100 times per second, cycling through as many keys as a member may have.
insider_deeds floods_entries(crypto::fake_identity const& me) {
    insider_deeds deeds;
    deeds.period = 10ms;
    deeds.every_period = [me, version = std::uint64_t{1} << 40U](insider_hands& hands) mutable {
        std::vector<std::byte> encoded(wire::entry_view::most);
        std::vector<std::byte> const value(limits::entry_value, static_cast<std::byte>(++version));
        crypto::signing_room room;
        auto const entry = crypto::sign_entry(
            me, network_id{}, version, "k" + std::to_string(version % limits::entries), value, false, room, encoded);
        REQUIRE(entry);
        for (auto const& to : hands.members) {
            if (to.is_self) continue;
            hands.say(to, [&](wire::packet_writer& packet) {
                copy_bytes(entry->bytes(), packet.body(message_type::entry, entry->bytes().size()));
            });
        }
    };
    return deeds;
}

/// Sends every member ten broadcasts or entries per millisecond, in other members' names and with forged signatures.
insider_deeds forges(message_type type) {
    insider_deeds deeds;
    deeds.period = 1ms;
    deeds.every_period = [type, next = std::uint64_t{0}](insider_hands& hands) mutable {
        for (auto const& to : hands.members) {
            if (to.is_self) continue;
            hands.say(to, [&](wire::packet_writer& packet) {
                for (int i = 0; i < 10; ++i) {
                    auto const& victim = hands.members[++next % hands.members.size()];
                    auto const name = static_cast<std::uint64_t>(victim.id.short_id());
                    bool const message = type == message_type::broadcast;
                    std::array<std::byte, 102> encoded{};
                    if (message) {
                        store_big(&encoded[0], to.incarnation);
                        store_big(&encoded[12], name);
                        store_big(&encoded[20], victim.incarnation);
                        store_big(&encoded[28], 1 + next % 50);
                    } else {
                        store_big(&encoded[0], name);
                        store_big(&encoded[8], (std::uint64_t{1} << 60U) + next);
                    }
                    std::size_t const text = message ? 36 : 17;
                    encoded[text] = std::byte{1};
                    encoded[text + 1] = std::byte{'k'};
                    byte_view const whole = byte_view{encoded}.first(text + 2 + 64);
                    copy_bytes(whole, packet.body(type, whole.size()));
                }
            });
        }
    };
    return deeds;
}

/// Offers the other members' next large broadcasts 50 times per second, so that its offer always arrives first. It has
/// none of them, and closes the connections that try to fetch them.
insider_deeds withholds_broadcasts() {
    insider_deeds deeds;
    deeds.period = 20ms;
    deeds.every_period = [](insider_hands& hands) {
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
    deeds.hears = [](insider_hands&, wire::message const& m, short_id, ip_endpoint const&) {
        return m.type == message_type::offer;
    };
    return deeds;
}

/// Runs a joining node's state exchange with `at`, and returns the size of the response in bytes.
std::size_t pull_full_state(dishonest_cluster& world, tests::puppet& attacker, node_index at) {
    std::size_t received = 0;
    world.call(at, [&](auto& node, time_point now, outbox&) {
        outbox out; // keeps the response off the simulated network
        auto const stream = node.on_stream_accepted(attacker.where, now, out);
        if (!stream) return;
        auto const send = [&](tests::bytes frame) {
            out.clear();
            node.on_stream_frame(*stream, frame, now, out);
            for (std::size_t i = 0; i < out.size(); ++i) received += out[i].bytes.size();
        };
        tests::puppet_session end{attacker, tests::puppet_session::side::dialer};
        send(end.first());
        REQUIRE(out.size() == 1);
        byte_view const answer = out[0].bytes.subspan(wire::stream_prefix);
        auto const last = end.third({answer.begin(), answer.end()});
        REQUIRE(last);
        send(*last);
        tests::bytes plain(limits::packet);
        wire::packet_writer packet{plain};
        packet.exchange_begin(wire::exchange_flags::join);
        packet.announce(node.find(attacker.id())->record().bytes());
        packet.exchange_end(1);
        plain.resize(packet.size());
        received = 0;
        send(end.seal(plain));
        node.on_stream_closed(*stream, std::nullopt, now, out);
    });
    return received;
}

} // namespace

TEST_CASE("with an allow list, a flood of records for real and invented members disrupts nobody") {
    for (node_index const count : {4U, 5U, 7U}) {
        dishonest_cluster world{count, count, false};
        gossip::access_lists lists;
        std::vector<node_id> members;
        for (node_index i = 0; i < count; ++i) members.push_back(world.id_of(i));
        lists.allow_only(members);
        world.set_access(std::move(lists));
        std::uint64_t const before = world.node(world.honest()).find(world.id_of(world.liar))->incarnation();
        world.turn(floods_records(world.identity()));
        world.run_for(20s);
        CHECK(world.all_honest([&](node_index i) {
            return world.node(i).engine().known_count() == count &&
                   world.node(i).find(world.id_of(world.liar))->incarnation() > before + 500;
        }));
        world.check_honest_work();
    }
}

TEST_CASE("a flood of entry updates disrupts nobody") {
    for (node_index const count : {3U, 5U, 7U}) {
        dishonest_cluster world{count, count};
        world.turn(floods_entries(world.identity()));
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

TEST_CASE("genuine broadcasts and entries still arrive during a flood of forged ones") {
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
        int late_entries = 0; // about one in twenty misses a member until the next anti-entropy round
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

TEST_CASE("a member that offers large broadcasts and withholds them delays them only briefly") {
    for (node_index const count : {4U, 7U}) {
        dishonest_cluster world{count, count};
        world.turn(withholds_broadcasts());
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

TEST_CASE("a flood of full-state requests is rate-limited and disrupts nobody") {
    for (node_index const count : {3U, 7U}) {
        dishonest_cluster world{count, count};
        for (node_index k = 0; k + 1 < count; ++k) {
            REQUIRE(world.call(world.honest(k), [&](auto& node, time_point now, outbox&) {
                std::vector<std::byte> const value(limits::entry_value);
                for (int i = 0; i < 60; ++i) CHECK(node.put("k" + std::to_string(i), value, now));
            }));
        }
        world.run_for(30s);
        tests::puppet attacker{world.identity()};
        attacker.keys.sealing = crypto::fake_sealing{1};
        attacker.session = world.session();
        attacker.where = world.endpoint_of(world.liar);
        node_index const victim = world.honest();
        std::size_t const first = pull_full_state(world, attacker, victim);
        CHECK(first > std::size_t{50'000} * (count - 1));
        std::size_t received = first, last = 0;
        for (int i = 0; i < 1500; ++i) {
            last = pull_full_state(world, attacker, victim);
            received += last;
            if (i % 100 == 0) world.run_for(10ms);
        }
        CHECK(last < 2000);
        CHECK(received < (std::size_t{34} << 20U));
        world.check_honest_work();
    }
}
