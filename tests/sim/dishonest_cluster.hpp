// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A small simulated cluster with one malicious member.
#ifndef PEERKIT_TESTS_SIM_DISHONEST_CLUSTER_HPP
#define PEERKIT_TESTS_SIM_DISHONEST_CLUSTER_HPP

#include <peerkit/crypto/detail/signed_record.hpp>
#include <peerkit/crypto/fake.hpp>
#include <peerkit/gossip/access_lists.hpp>
#include <support/sim/insider.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "support.hpp"

namespace scenario {

using peerkit::gossip::outbox;
using peerkit::sim::insider_deeds;
using peerkit::sim::insider_hands;

/// `count` nodes with the default policies. The seed selects the `liar`, which behaves correctly until `turn`.
class dishonest_cluster : public peerkit::sim::insider_world {
public:
    /// @param checks_invariants pass false if the liar signs records, which the invariants would blame on the others
    dishonest_cluster(node_index count, std::uint64_t seed, bool checks_invariants = true,
                      default_nodes const& nodes = {})
        : dishonest_cluster{options(nodes, seed, checks_invariants), count, nodes,
                            std::make_shared<std::vector<peerkit::sim::birth>>()} {}

    node_index const liar;

    void turn(insider_deeds deeds) {
        REQUIRE(call(liar, [&](auto& node, peerkit::time_point now, outbox&) { node.turn(std::move(deeds), now); }));
    }
    /// The liar's signing key.
    [[nodiscard]] peerkit::crypto::fake_identity identity() const {
        return peerkit::crypto::fake_identity{births_->at(liar).identity_seed};
    }
    /// The liar's first incarnation.
    [[nodiscard]] std::uint64_t session() const { return births_->at(liar).incarnation; }

    /// The `k`th node after the liar.
    [[nodiscard]] node_index honest(node_index k = 0) const { return (liar + 1 + k) % static_cast<node_index>(size()); }
    template <typename Predicate>
    [[nodiscard]] bool all_honest(Predicate&& holds) const {
        for (node_index i = 0; i < size(); ++i) {
            if (i != liar && up(i) && !holds(i)) return false;
        }
        return true;
    }

    /// Sets the access lists of all honest nodes, including the one that `check_honest_work` restarts.
    void set_access(peerkit::gossip::access_lists lists) {
        lists_ = std::move(lists);
        for (node_index i = 0; i < size(); ++i) {
            if (i != liar) apply_lists(i);
        }
    }
    [[nodiscard]] bool has_received(node_index i, std::string const& text) const {
        return received_.count({i, text}) != 0;
    }
    void broadcast(node_index from, std::string const& text) {
        REQUIRE(call(from, [&](auto& node, peerkit::time_point now, outbox&) {
            CHECK(node.broadcast("news", peerkit::as_bytes(text), now));
        }));
    }

    /// Checks that the honest members deliver a broadcast, all detect a crash within `max_detection_time`, readmit the
    /// restarted node, and declare no live member dead.
    void check_honest_work(duration max_detection_time = 10s) {
        node_index const speaker = honest(), victim = honest(1);
        CAPTURE(seed());
        CAPTURE(size());
        std::string const text = "news " + std::to_string(elapsed().count());
        broadcast(speaker, text);
        CHECK(run_until([&] { return all_honest([&](node_index i) { return i == speaker || has_received(i, text); }); },
                        3s));

        crash(victim);
        auto const found =
            run_until([&] { return all_honest([&](node_index i) { return !counts(i, victim); }); }, 1min);
        CHECK(found);
        slowest = std::max(slowest, found.value_or(1min));
        CHECK(slowest < max_detection_time);
        REQUIRE(restart(victim));
        apply_lists(victim);
        auto const complete = [&] {
            return all_honest([&](node_index i) {
                return all_honest([&](node_index k) { return sees(i, k, member_state::alive); });
            });
        };
        CHECK(run_until(complete, 15s));
        INFO(report());
        CHECK(wrong_deaths == 0);
        CHECK(violation_count() == 0);
    }

    std::uint64_t wrong_deaths = 0; ///< false positives among the honest members
    duration slowest{};             ///< the longest time until all honest members had detected a crash

private:
    using births = std::shared_ptr<std::vector<peerkit::sim::birth>>;

    static peerkit::sim::world_options options(default_nodes const& nodes, std::uint64_t seed, bool checks_invariants) {
        auto settings = peerkit::sim::options_for(nodes, seed);
        settings.invariants.enabled = checks_invariants;
        return settings;
    }
    dishonest_cluster(peerkit::sim::world_options const& settings, node_index count, default_nodes const& nodes,
                      births const& seen)
        : peerkit::sim::insider_world{settings, peerkit::sim::with_insiders{nodes,
                                                                            [seen](peerkit::sim::birth const& b) {
                                                                                if (seen->size() <= b.index)
                                                                                    seen->resize(b.index + 1);
                                                                                (*seen)[b.index] = b;
                                                                                return insider_deeds{};
                                                                            }}},
          liar{static_cast<node_index>(settings.seed % count)}, births_{seen} {
        spawn_many(count);
        REQUIRE(run_until([this] { return all_see_all(); }, 1min));
        run_for(5s);
        on_event([this](node_index observer, peerkit::gossip::event const& e) {
            if (e.kind != event_kind::member_dead || observer == liar) return;
            node_index const subject = index_of(e.subject);
            if (subject != liar && subject != peerkit::sim::nobody && up(subject)) ++wrong_deaths;
        });
        on_deliver([this](node_index to, peerkit::gossip::delivery const&, peerkit::byte_view payload) {
            received_.insert({to, std::string{peerkit::as_text(payload)}});
        });
    }

    void apply_lists(node_index i) {
        REQUIRE(call(i, [&](auto& node, peerkit::time_point now, outbox& out) { node.set_access(lists_, now, out); }));
    }

    births births_;
    peerkit::gossip::access_lists lists_;
    std::set<std::pair<node_index, std::string>> received_;
};

/// Returns a record signed with `key` that has the address and session key of `self`.
inline std::vector<std::byte> signed_record(peerkit::crypto::fake_identity const& key,
                                            insider_hands::acquaintance const& self, std::string name,
                                            std::uint64_t incarnation) {
    peerkit::description described;
    described.name = std::move(name);
    described.gossip_port = self.where.port;
    described.addresses.push_back({self.where.address, 0, peerkit::address_kind::local});
    std::vector<std::byte> buffer(peerkit::limits::record);
    auto const run = peerkit::wire::run_block{2, 2, self.run}.encode();
    auto const record =
        peerkit::crypto::sign_record(key, peerkit::network_id{}, described, incarnation, false, buffer, run);
    REQUIRE(record);
    buffer.resize(record->size());
    return buffer;
}

/// The liar's entry in its own member list.
inline insider_hands::acquaintance self_of(insider_hands const& hands) {
    auto const at = std::find_if(hands.members.begin(), hands.members.end(), [](auto const& m) { return m.is_self; });
    REQUIRE(at != hands.members.end());
    return *at;
}

/// Hides gossip about the liar from its engine, which would otherwise refute the forged records.
inline void ignore_own_records(insider_deeds& deeds, peerkit::crypto::fake_identity const& me) {
    deeds.hears = [key = me.id().short_id()](insider_hands&, peerkit::wire::message const& m, peerkit::short_id,
                                             peerkit::ip_endpoint const&) {
        if (m.type != peerkit::wire::message_type::announce) return false;
        auto const about = peerkit::wire::record_view::peek(m.record);
        return about && about->subject == key;
    };
}

} // namespace scenario

#endif
