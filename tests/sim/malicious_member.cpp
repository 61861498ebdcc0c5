// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Scenarios: one malicious member in a cluster of three to seven does not disrupt the others.
#include <peerkit/crypto/detail/signed_bytes.hpp>
#include <peerkit/crypto/detail/signed_entry.hpp>
#include <peerkit/gossip/access_lists.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "dishonest_cluster.hpp"

using namespace scenario;
using namespace peerkit;
using wire::message_type;

namespace {

/// As an indirect-probe helper or a witness, reports the opposite of the truth with a forged proof, or stays silent
/// unless `responds`. Acknowledges its own pings and forwards nothing. `lies` counts the requests that it mishandles.
insider_deeds lies_about_probes(std::function<bool(short_id)> is_running, bool responds, std::shared_ptr<int> lies) {
    insider_deeds deeds;
    deeds.hears = [is_running = std::move(is_running), responds, lies = std::move(lies)](
                      insider_hands& hands, wire::message const& m, short_id sender, ip_endpoint const&) {
        auto const* const asker = hands.find(sender);
        if (asker == nullptr || m.type == message_type::ack) return false;
        if (m.type == message_type::ping)
            hands.say(*asker, [&](wire::packet_writer& packet) { packet.ack(m.nonce, self_of(hands).incarnation); });
        if (m.type != message_type::indirect_ping && m.type != message_type::check) return true;
        ++*lies;
        if (!responds) return true;
        bool const helps = m.type == message_type::indirect_ping;
        hands.say(*asker, [&](wire::packet_writer& packet) {
            if (is_running(m.subject)) {
                if (helps)
                    packet.nack(m.nonce);
                else
                    packet.unheard(m.nonce);
                return;
            }
            std::array<std::byte, wire::detail::answer_proof_size> proof{};
            store_big(proof.data(), m.nonce);
            store_big(proof.data() + 8, crypto::fake_sealing{1}.key_id());
            packet.proof_for(proof);
            if (helps)
                packet.ack(m.nonce, 1);
            else
                packet.heard(m.nonce);
        });
        return true;
    };
    return deeds;
}

/// For ten rounds, signs two records with the same incarnation and two entries with the same version, and sends each
/// to half of the cluster.
insider_deeds equivocates(crypto::fake_identity const& me) {
    insider_deeds deeds;
    ignore_own_records(deeds, me);
    deeds.every_period = [me, round = std::uint64_t{0}](insider_hands& hands) mutable {
        if (++round > 10) return;
        auto const own = self_of(hands);
        std::array<std::vector<std::byte>, 2> records, entries;
        for (std::size_t face = 0; face < 2; ++face) {
            std::string const name = face == 0 ? "left" : "right";
            records[face] = signed_record(me, own, name, own.incarnation + round);
            entries[face].resize(wire::entry_view::most);
            crypto::signing_room room;
            auto const entry =
                crypto::sign_entry(me, network_id{}, 1000 + round, "face", as_bytes(name), false, room, entries[face]);
            REQUIRE(entry);
            entries[face].resize(entry->bytes().size());
        }
        for (std::size_t i = 0; i < hands.members.size(); ++i) {
            if (hands.members[i].is_self) continue;
            hands.say(hands.members[i], [&](wire::packet_writer& packet) {
                packet.announce(records[i % 2]);
                copy_bytes(entries[i % 2], packet.body(message_type::entry, entries[i % 2].size()));
            });
        }
    };
    return deeds;
}

/// Node `at`'s copies of the record and the "face" entry of node `of`.
std::pair<std::vector<std::byte>, std::string> state_of(dishonest_cluster const& world, node_index at, node_index of) {
    std::pair<std::vector<std::byte>, std::string> seen;
    if (auto const member = world.node(at).find(world.id_of(of))) {
        byte_view const record = member->record().bytes();
        seen.first.assign(record.begin(), record.end());
    }
    if (auto const entry = world.node(at).get(world.id_of(of), "face")) seen.second = as_text(entry->value());
    return seen;
}

/// Once a second, sends its former members a new record, a ping, accusations and a message.
insider_deeds keeps_sending(crypto::fake_identity const& me) {
    insider_deeds deeds;
    deeds.every_period = [me, known = std::vector<insider_hands::acquaintance>{},
                          round = std::uint64_t{0}](insider_hands& hands) mutable {
        if (known.empty()) known = hands.members;
        ++round;
        auto const own = self_of(hands);
        auto const record = signed_record(me, own, "still-here", own.incarnation + round);
        for (auto const& to : known) {
            if (to.is_self) continue;
            hands.say(to, [&](wire::packet_writer& packet) {
                packet.announce(record);
                packet.ping(round, own.incarnation + round);
                for (auto const& about : known) {
                    if (!about.is_self && about.id != to.id)
                        packet.accuse(message_type::dead, about.id.short_id(), about.incarnation,
                                      std::array{own.id.short_id()});
                }
                wire::user_message_view{to.incarnation, "t", as_bytes("still here")}.write(packet);
            });
        }
    };
    return deeds;
}

} // namespace

TEST_CASE("a lying helper and witness can neither hide a crash nor get a live member declared dead") {
    for (node_index count = 4; count <= 7; ++count) {
        for (std::uint64_t seed = 1; seed <= 10; ++seed) {
            CAPTURE(count);
            CAPTURE(seed);
            dishonest_cluster world{count, seed};
            auto const lies = std::make_shared<int>();
            world.turn(lies_about_probes(
                [&world](short_id key) {
                    for (node_index i = 0; i < world.size(); ++i) {
                        if (world.id_of(i).short_id() == key) return world.up(i);
                    }
                    return false;
                },
                seed % 2 == 0, lies));
            world.run_for(20s);
            // Detection takes longer while the malicious member is the one that should probe the crashed node.
            world.check_honest_work(20s);
            CHECK(*lies > 0);
            world.net().set_default({.loss = percent(15)});
            world.run_for(3min);
            CHECK(world.wrong_deaths == 0);
        }
    }
}

TEST_CASE("honest members converge on one record and entry of a member that equivocates") {
    for (node_index count = 3; count <= 7; ++count) {
        for (std::uint64_t seed = 1; seed <= 10; ++seed) {
            dishonest_cluster world{count, seed, false};
            CAPTURE(count);
            CAPTURE(seed);
            node_index const liar = world.liar;
            world.turn(equivocates(world.identity()));
            auto const agree = [&] {
                auto const first = state_of(world, world.honest(), liar);
                return !first.second.empty() &&
                       world.all_honest([&](node_index i) { return state_of(world, i, liar) == first; });
            };
            bool differed = false;
            for (int i = 0; i < 100; ++i) {
                world.run_for(100ms);
                differed = differed || !agree();
            }
            CHECK(differed);
            CHECK(world.run_until(agree, 1min));
            // Detection takes longer while the malicious member is the one that should probe the crashed node.
            world.check_honest_work(20s);
            CHECK(world.run_until(agree, 1min));
        }
    }
}

TEST_CASE("a member that responds to only half of the cluster disrupts nobody") {
    for (node_index count = 3; count <= 7; ++count) {
        for (std::uint64_t seed = 1; seed <= 10; ++seed) {
            dishonest_cluster world{count, seed};
            for (node_index k = 0; 2 * k < count - 1; ++k) world.net().cut(world.liar, world.honest(2 * k));
            world.run_for(30s);
            world.check_honest_work();
            world.run_for(2min);
            CHECK(world.wrong_deaths == 0);
        }
    }
}

TEST_CASE("a removed member that stays on the network receives nothing and changes nothing") {
    for (node_index count = 3; count <= 7; ++count) {
        for (bool const banned : {false, true}) {
            dishonest_cluster world{count, count + (banned ? 1U : 0U)};
            CAPTURE(count);
            CAPTURE(banned);
            node_index const removed = world.liar;
            gossip::access_lists lists;
            if (banned) {
                lists.ban(world.id_of(removed));
            } else {
                std::vector<node_id> others;
                for (node_index k = 0; k + 1 < count; ++k) others.push_back(world.id_of(world.honest(k)));
                lists.allow_only(others);
            }
            world.set_access(std::move(lists));
            world.run_for(5s);
            world.turn(keeps_sending(world.identity()));
            std::string const secret = "not for " + std::to_string(removed);
            world.broadcast(world.honest(), secret);
            REQUIRE(world.call(world.honest(), [&](auto& node, time_point now, outbox&) {
                CHECK(node.put("secret", as_bytes(secret), now));
            }));
            world.run_for(1min);
            CHECK_FALSE(world.has_received(removed, secret));
            CHECK_FALSE(world.node(removed).get(world.id_of(world.honest()), "secret"));
            CHECK(world.all_honest([&](node_index i) {
                return !world.has_received(i, "still here") && !world.node(i).find(world.id_of(removed)) &&
                       world.node(i).alive_count() == count - 1;
            }));
            world.check_honest_work();
        }
    }
}
