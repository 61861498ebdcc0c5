// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The guarantee of docs/find_peers.md: nodes that can reach each other join, and a lone node names the real cause.
#include "drawn_environment.hpp"
#include "support.hpp"

#include <peerkit/crypto/network_key.hpp>
#include <peerkit/io/interfaces.hpp>
#include <peerkit/registry/make_strategy.hpp>
#include <peerkit/simnet/cluster.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <memory>
#include <set>
#include <string>
#include <vector>

using namespace drawn;
using peerkit::gossip::contact_error;

namespace {

/// Runs an environment with real nodes and default options.
class experiment {
public:
    experiment(environment drawn, std::uint64_t seed) : environment_{std::move(drawn)}, cluster_{seed} {
        logs_.resize(environment_.machines.size());
        for (node_index i = 0; i < environment_.machines.size(); ++i) {
            cluster_.run_for(environment_.machines[i].starts_after);
            cluster_.deploy(1, [this](auto& node, node_index index) { return keep_log(node, index); }, options());
            REQUIRE(cluster_.add_interface(i, environment_.lan_interface(i)));
            REQUIRE(cluster_.add_interface(i, {tailnet_address(i), 10}));
            REQUIRE(cluster_.add_interface(i, {v6_address(i), 64}));
            if (i == environment_.floating_from) REQUIRE(cluster_.add_interface(i, {floating_address, 24}));
            REQUIRE(cluster_.add_interface(i, {beside_floating_address(i), 24}));
        }
        cluster_.run_for(10s);
        REQUIRE(cluster_.move_interface(floating_address, environment_.floating_to));
        if (!environment_.swaps_addresses) return;
        for (node_index const i : {0U, 1U}) cluster_.crash(i);
        REQUIRE(cluster_.swap_addresses(0, 1));
        for (node_index const i : {0U, 1U}) cluster_.restart(i);
    }

    [[nodiscard]] peerkit::sim::cluster& cluster() { return cluster_; }
    /// Sources other than static lists can be changed while the nodes run.
    [[nodiscard]] std::vector<source>& sources_of(node_index i) { return environment_.machines[i].sources; }
    [[nodiscard]] std::vector<std::string> const& log_of(node_index i) const { return logs_[i]; }
    [[nodiscard]] bool is_alone(node_index i) const { return cluster_[i].alive_count() < 2; }

    /// Returns a pair that the guarantee covers and that has not joined, or an empty text.
    [[nodiscard]] std::string missing_pair(bool only_lone_nodes) const {
        for (node_index i = 0; i < cluster_.size(); ++i) {
            if (only_lone_nodes && !is_alone(i)) continue;
            machine const& host = environment_.machines[i];
            for (source const& part : host.sources) {
                bool lists_member = false;
                for (entry const& line : part.entries) {
                    node_index const peer = reached_at(part, line);
                    if (peer == nobody || peer == i || !share_key(i, peer)) continue;
                    if (sees(i, peer) && sees(peer, i)) {
                        lists_member = true;
                    } else {
                        return std::to_string(i) + " has not met " + std::to_string(peer) + ", listed by " + part.tag;
                    }
                }
                if (lists_member && host.is_first_of) break; // the documented exception
            }
        }
        return {};
    }

    /// Checks that every member is listed at an address that leads to its machine.
    void check_addresses(node_index i) const {
        for (node_index peer = 0; peer < cluster_.size(); ++peer) {
            if (peer == i || !sees(i, peer)) continue;
            ip_address const listed = cluster_[i].find(cluster_[peer].id())->endpoint.address;
            INFO("machine ", i, " lists ", peer, " at ", listed.to_string());
            CHECK(machine_at(listed) == peer);
        }
    }

    /// Checks that the report of a lone node has the true outcome of each source and address.
    void check_explanation(node_index i) const {
        using enum peerkit::discovery::attempt::outcome_kind;
        auto const report = cluster_[i].explain_discovery();
        std::string sentences;
        for (auto const& finding : report.findings()) sentences += finding.message() + '\n';
        for (std::string const& warning : report.warnings) sentences += warning + '\n';
        INFO("machine ", i, " says:\n", sentences);
        auto const says = [&](std::string const& words) { return sentences.find(words) != sentences.npos; };

        CHECK(report.alone);
        std::vector<source> const& sources = environment_.machines[i].sources;
        if (sources.empty()) CHECK(says("no discovery source is configured"));
        REQUIRE(report.sources.size() == sources.size());
        for (std::size_t s = 0; s < sources.size(); ++s) {
            source const& part = sources[s];
            CHECK(report.sources[s].name == part.name());
            bool const is_nxdomain = part.entries.empty() && part.type == source::kind::dns_name;
            if (is_nxdomain && !part.is_down) {
                CHECK(report.sources[s].state >= empty);
            } else {
                CHECK(report.sources[s].state == (part.is_down ? failed : part.entries.empty() ? empty : found));
            }
            if (part.is_down) {
                CHECK(says(std::string{part.name()} + " failed: "));
                if (part.type == source::kind::consul) CHECK(says(part.explanation()));
                continue;
            }
            for (entry const& line : part.entries) {
                ip_endpoint const address{line.address, part.peer_port};
                INFO(address.to_string());
                auto const row =
                    std::ranges::find(report.candidates, address, &peerkit::node::candidate_report::address);
                REQUIRE(row != report.candidates.end());
                node_index const peer = reached_at(part, line);
                bool const is_self = row->dropped || row->why == contact_error::is_this_node;
                // Among hundreds of strangers, an address may have been tried over UDP only, which gets no reply.
                bool const is_inconclusive = report.candidates.size() > 100 && !row->why;
                if (is_inconclusive && !row->dropped) {
                    CHECK(says("no answer"));
                } else if (peer == i) {
                    CHECK(is_self);
                    CHECK(says("this node itself"));
                } else if (peer != nobody) {
                    CHECK(
                        (row->why == contact_error::other_network_key || row->why == contact_error::closed_unanswered));
                    CHECK(says("network key"));
                } else {
                    CHECK_FALSE(is_self);
                    CHECK(says("listens there on port " + std::to_string(address.port)));
                }
            }
        }
    }

private:
    [[nodiscard]] std::unique_ptr<int> keep_log(peerkit::net::node_base& node, node_index i) {
        logs_[i].clear();
        node.on_notice([this, i](peerkit::discovery::notice const& notice) { logs_[i].push_back(to_string(notice)); });
        return std::make_unique<int>();
    }

    [[nodiscard]] peerkit::sim::app_options options() const {
        auto configure = [this](peerkit::net::node_config& config, node_index i) {
            machine const& host = environment_.machines[i];
            config.self.name = host.name;
            std::string const key = std::string(48, host.has_other_key ? 'b' : 'a') + "0123456789abcdef";
            config.key = peerkit::crypto::network_key::parse(key).value();
            config.identity_file = "node.key";
            config.tunables.tombstone_time = environment_.tombstone_time;
            config.discovery = peerkit::registry::make_strategy(host.strategy(), {.seed = i + 1});
            config.self.addresses = advertised(i);
        };
        auto services = [this](peerkit::discovery::effect const& request, node_index i) {
            std::optional<peerkit::sim::effect_reply> reply;
            for (source const& part : environment_.machines[i].sources) {
                if (auto outcome = part.answer(request)) reply = {std::move(*outcome), part.delay_of(request)};
            }
            return reply;
        };
        return {configure, services};
    }

    [[nodiscard]] std::vector<peerkit::typed_address> advertised(node_index i) const {
        ip_address const lan = environment_.lan_address(i);
        std::vector<peerkit::typed_address> addresses{{cluster_.endpoint_of(i).address}};
        if (environment_.has_pods()) {
            addresses = peerkit::net::choose_addresses({{ip_address::v4(127, 0, 0, 1), "lo"}, {lan, "eth0"}});
        } else if (environment_.machines[i].announces_all) {
            addresses.insert(addresses.end(), {{lan}, {v6_address(i)}});
        }
        if (environment_.forwards_floating) addresses.push_back({floating_address});
        return addresses;
    }

    /// Returns the machine that is now at the address that a working source lists.
    [[nodiscard]] node_index reached_at(source const& part, entry const& line) const {
        return part.is_down || part.peer_port != port ? nobody : machine_at(line.address);
    }
    [[nodiscard]] node_index machine_at(ip_address const& address) const {
        if (address == floating_address) return environment_.floating_to;
        for (node_index i = 0; i < cluster_.size(); ++i) {
            for (ip_address const& own :
                 {cluster_.endpoint_of(i).address, environment_.lan_address(i), tailnet_address(i), v6_address(i)}) {
                if (own == address) return i;
            }
        }
        return nobody;
    }
    [[nodiscard]] bool share_key(node_index a, node_index b) const {
        return environment_.machines[a].has_other_key == environment_.machines[b].has_other_key;
    }
    [[nodiscard]] bool sees(node_index observer, node_index subject) const {
        auto const member = cluster_[observer].find(cluster_[subject].id());
        return member && member->state == peerkit::membership::member_state::alive;
    }

    environment environment_;
    std::vector<std::vector<std::string>> logs_;
    peerkit::sim::cluster cluster_;
};

/// Two machines without sources, which start together.
environment pair() {
    environment plain{0};
    plain.machines = {{.name = "a"}, {.name = "b"}};
    plain.floating_from = plain.floating_to = 0;
    plain.swaps_addresses = plain.forwards_floating = false;
    plain.lan = lan_kind::ordinary;
    return plain;
}

source static_list(std::vector<ip_address> const& addresses) {
    source list;
    for (ip_address const& address : addresses) list.entries.push_back({"", address});
    return list;
}

} // namespace

TEST_CASE("in drawn environments, nodes that list each other join in time, and lone nodes name the cause") {
    std::uint64_t const seeds = scenario::full() ? 1000 : 100;
    std::size_t explained = 0, joined = 0, with_other_key = 0;
    for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
        environment const drawn{seed};
        INFO("seed ", seed, ": ", drawn.describe());
        bool is_crowded = false;
        for (machine const& host : drawn.machines) {
            for (source const& part : host.sources) is_crowded = is_crowded || part.entries.size() > 100;
        }
        experiment run{drawn, seed};

        // The bounds of the manual, for sources that take up to 4 s each, and for up to 900 strangers.
        (void)run.cluster().run_until([&] { return run.missing_pair(true).empty(); }, is_crowded ? 3min : 40s + 12s);
        CHECK(run.missing_pair(true) == "");
        (void)run.cluster().run_until([&] { return run.missing_pair(false).empty(); }, is_crowded ? 34min : 4min + 30s);
        CHECK(run.missing_pair(false) == "");

        run.cluster().run_for(5min); // for each address to get its turn at a TCP connection
        for (node_index i = 0; i < drawn.machines.size(); ++i) {
            ++(run.is_alone(i) ? explained : joined);
            run.check_addresses(i);
            if (!run.is_alone(i)) continue;
            run.check_explanation(i);
            for (auto const& candidate : run.cluster()[i].explain_discovery().candidates)
                with_other_key += candidate.why == contact_error::closed_unanswered ? 1U : 0U;
        }
    }
    CHECK(explained > seeds / 4);
    CHECK(joined > seeds);
    CHECK(with_other_key > seeds / 20);
}

TEST_CASE("a cluster finds the node that has taken over a member's floating address") {
    environment drawn = pair();
    drawn.machines.push_back({.name = "c"});
    // One name has both addresses, so they are one candidate, and it stays a member.
    drawn.machines[1].sources = {
        {source::kind::dns_pattern, "site", {{"node01", floating_address}, {"node01", v6_address(0)}}}};
    drawn.machines[0].announces_all = true;
    drawn.floating_to = 2;
    experiment run{drawn, 1};
    REQUIRE(run.cluster()[1].alive_count() == 2);
    CHECK(run.cluster().run_until([&] { return run.cluster()[2].alive_count() == 3; }, 4min));
}

TEST_CASE("first_of leaves its fallback alone while the preferred source leads to a member") {
    environment drawn = pair();
    drawn.machines.push_back({.name = "c"});
    drawn.machines[1].sources = {static_list({first_address(0)}), static_list({first_address(2)})};
    experiment run{drawn, 1};
    run.cluster().run_for(5min);
    CHECK(run.cluster()[1].alive_count() == 2);
    CHECK(run.is_alone(2));

    run.cluster().crash(0);
    CHECK(run.cluster().run_until([&] { return !run.is_alone(2); }, 1min));
}

TEST_CASE("a lone node logs each finding and each repeated warning once, and stays ready") {
    environment drawn = pair();
    drawn.machines[0].sources = {{source::kind::tailscale, "absent"},
                                 {source::kind::mdns, "lan", {{"phone", ip_address::v4(100, 64, 1, 1)}}},
                                 static_list({ip_address::v4(100, 64, 1, 2)})};
    drawn.machines[0].sources[0].is_down = true;
    experiment run{drawn, 1};
    run.cluster().run_for(30min);

    std::vector<std::string> const& log = run.log_of(0);
    CHECK(std::set<std::string>{log.begin(), log.end()}.size() == log.size());
    for (std::string const start :
         {"tailscale found no nodes", "this node is alone: tailscale failed",
          "this node is alone: mdns returned 1 candidate", "this node is alone: phone (100.64.1.1:9000) from mdns: "}) {
        INFO(start);
        CHECK(std::ranges::count_if(log, [&](std::string const& line) { return line.starts_with(start); }) == 1);
    }
    CHECK_FALSE(run.cluster()[0].explain_discovery().warnings.empty());
    CHECK(run.cluster()[0].ready());
    CHECK(run.log_of(1).empty()); // it has no source, so it is meant to wait
}

TEST_CASE("a lone node on a tailnet of 1,000 strangers sends under ten probes per second, and finds a late peer") {
    environment drawn = pair();
    source tailnet{source::kind::tailscale, "tailnet", {{"b", tailnet_address(1), false}}};
    for (unsigned i = 0; i < 1000; ++i) {
        auto const high = static_cast<std::uint8_t>(1 + i / 200), low = static_cast<std::uint8_t>(1 + i % 200);
        tailnet.entries.push_back({"phone" + std::to_string(i), ip_address::v4(100, 64, high, low)});
    }
    drawn.machines[0].sources = {tailnet};
    experiment run{drawn, 1};
    REQUIRE(run.is_alone(0)); // an offline machine comes last
    run.cluster().crash(1);
    run.cluster().run_for(5min);

    std::uint64_t const before = run.cluster().statistics().datagrams_sent;
    run.cluster().run_for(6min);
    CHECK(run.cluster().statistics().datagrams_sent - before < 10 * 360);
    run.cluster().restart(1);
    CHECK(run.cluster().run_until([&] { return !run.is_alone(0); }, 3min));
}

// Situations from the bug trackers of similar projects.

TEST_CASE("a seed behind a load balancer that includes the node itself is reached (Consul 306)") {
    environment drawn = pair();
    drawn.machines[0].sources = {static_list({floating_address})};
    experiment run{drawn, 1};
    REQUIRE(run.is_alone(0));
    for (int turn = 0; turn < 200 && run.is_alone(0); ++turn) {
        REQUIRE(run.cluster().move_interface(floating_address, turn % 2 == 0 ? 1 : 0));
        run.cluster().run_for(700ms);
    }
    CHECK_FALSE(run.is_alone(0));
}

TEST_CASE("two clusters merge after an outage in which they have forgotten each other (memberlist 222)") {
    environment drawn = pair();
    drawn.machines.resize(4, {.name = "clone"});
    drawn.tombstone_time = 10min;
    for (machine& host : drawn.machines) host.sources = {static_list({first_address(0), first_address(2)})};
    experiment run{drawn, 1};
    run.cluster().run_for(1min);
    REQUIRE(run.cluster()[1].alive_count() == 4);
    run.cluster().net().partition({{0, 1}});
    run.cluster().run_for(20min);
    REQUIRE(run.cluster()[1].members().size() == 2);
    run.cluster().net().heal();
    CHECK(run.cluster().run_until([&] { return run.cluster()[1].alive_count() == 4; }, 4min));
}

TEST_CASE("clients follow their seed name to a replacement of all servers (Consul 7208)") {
    environment drawn = pair();
    drawn.machines.resize(4, {.name = "client"});
    for (node_index const client : {2U, 3U})
        drawn.machines[client].sources = {{source::kind::dns_name, "servers", {{"", first_address(0)}}}};
    experiment run{drawn, 1};
    run.cluster().crash(0);
    run.cluster().run_for(10min);
    REQUIRE(run.cluster()[2].alive_count() == 2);
    for (node_index const client : {2U, 3U}) run.sources_of(client)[0].entries = {{"", first_address(1)}};
    CHECK(run.cluster().run_until([&] { return run.cluster()[1].alive_count() == 3; }, 4min));
}

TEST_CASE("a name that resolves to another single node each time gives one stable cluster (libcluster 190)") {
    constexpr node_index size = 6;
    environment drawn = pair();
    drawn.machines.assign(size, {.name = "pod", .sources = {{source::kind::dns_name, "pods"}}});
    experiment run{drawn, 1};
    peerkit::seeded_rng rng{1};
    for (int turn = 0; turn < 120; ++turn) {
        for (node_index i = 0; i < size; ++i) {
            auto const listed = static_cast<node_index>(peerkit::uniform(rng, std::uint64_t{size}));
            run.sources_of(i)[0].entries = {{"", first_address(listed)}};
        }
        run.cluster().run_for(5s);
    }
    CHECK(run.cluster()[0].alive_count() == size);
    CHECK(run.cluster().statistics().count(peerkit::gossip::event_kind::member_dead) == 0);
}
