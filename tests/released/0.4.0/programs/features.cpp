// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The API that is new in 0.4, through the entry headers. One program with one set of policies keeps the build short.
#include "../../d8fd2c26/programs/check.hpp"

#include <peerkit/discovery.hpp>
#include <peerkit/http_api.hpp>
#include <peerkit/maps.hpp>
#include <peerkit/node.hpp>
#include <peerkit/policies.hpp>
#include <peerkit/pubsub.hpp>
#include <peerkit/registry_server.hpp>
#include <peerkit/streams.hpp>
#include <peerkit/testing.hpp>

#include <asio/io_context.hpp>

#include <algorithm>
#include <filesystem>

using namespace peerkit;
using namespace std::chrono_literals;
using net::or_throw;

static_assert(sizeof(net::node_api) && sizeof(net::registry_server) && sizeof(net::registry_thread));
static_assert(sizeof(net::pubsub) && sizeof(net::thread_pubsub) && sizeof(net::thread_streams));
static_assert(std::same_as<net::node::policies::peer_selection, gossip::uniform_peers>);
static_assert(gossip::check_peer_selection<gossip::prefer_own_zone>());

struct same_site {
    explicit same_site(std::string name) : site{std::move(name)} {}
    gossip::verdict on_announcement(wire::record_view const& record, gossip::announcement_context const&) noexcept {
        return record.label_value("site") == site ? gossip::verdict::accept : gossip::verdict::refuse;
    }
    std::string site;
};

struct patient_with_edges : gossip::corroborated {
    explicit patient_with_edges(duration timeout) : edge_timeout{timeout} {}
    membership::suspicion_time suspicion_for(gossip::tunables const& t, gossip::suspected_member const& member,
                                             membership::suspicion_time usual) const noexcept {
        if (member.record.has_role("edge") && member.history.outages == 0)
            usual.shortest = usual.longest = edge_timeout;
        return corroborated::suspicion_for(t, member, usual);
    }
    duration edge_timeout;
};

/// Records the weights that `prefer_own_zone` gives.
struct observed_zones : gossip::prefer_own_zone {
    explicit observed_zones(std::vector<int>& log) : prefer_own_zone{.label = "rack"}, weights{&log} {}
    std::uint8_t weight(wire::record_view const& self, wire::record_view const& peer) const noexcept {
        weights->push_back(prefer_own_zone::weight(self, peer));
        return prefer_own_zone::weight(self, peer);
    }
    std::vector<int>* weights;
};

using policies = net::node::policies::with_announcements<same_site>::with_detector<
    patient_with_edges>::with_peer_selection<observed_zones>;

struct application {
    explicit application(net::node_base& node) : transfers{or_throw(net::streams::open(node))} {}
    net::streams transfers;
};

net::node_config on_loopback() {
    net::node_config config;
    config.key = or_throw(crypto::network_key::parse(std::string(60, '7') + "beef"));
    config.listen.address = ip_address::v4(127, 0, 0, 1);
    config.listen.port = 0;
    config.self.labels = {{"site", "a"}};
    return config;
}

/// None of these strategies runs.
void invalid_options() {
    net::node_config config = on_loopback();
    config.discovery = discovery::all_of{
        discovery::keep_last_good{discovery::with_timeout{discovery::tailscale::create({}), 5s}},
        discovery::filtered{discovery::mdns::create(), discovery::by_label{.key = "role", .value = "db"}},
        discovery::kubernetes::create({.service = "db"}),
        discovery::peers_command::create({.argv = {"list-peers"}}),
        discovery::peers_environment::create({.variable = "PEERS"}),
        registry::client<registry::etcd>::create({.registries = {"127.0.0.1:2379"}, .seed = 1})};
    need(!config.discovery.configuration_error(), "combinators take the results of create");

    discovery::any_strategy const incomplete = discovery::checked{discovery::dns_pattern::create({.prefix = "node"})};
    auto const invalid = incomplete.configuration_error();
    need(invalid && invalid->message().find("dns_pattern.domain") != std::string::npos,
         "an error names its strategy and option");

    asio::io_context loop;
    config.discovery = discovery::first_of{discovery::static_list::create("127.0.0.1:1"),
                                           discovery::dns_pattern::create({.prefix = "node"})};
    auto const node = net::node::create(loop.get_executor(), std::move(config));
    need(!node && node.error() == discovery::discovery_error::missing_option,
         "an invalid fallback prevents the node's creation");
}

void new_tunables() {
    gossip::tunables timing = gossip::lan();
    timing.max_flap_penalty = 0s;
    timing.max_load_factor = 1;
    need(gossip::check(timing).has_value(), "flap damping and timer stretching can be disabled");
    timing.max_load_factor = 0;
    need(!gossip::check(timing), "the load factor is at least 1");
}

void fallbacks() {
    using outcome = discovery::attempt::outcome_kind;
    sim::cluster cluster{1};
    sim::app_options options;
    options.configure = [&](net::node_config& config, sim::node_index machine) {
        if (machine == 0)
            config.discovery = discovery::first_of{discovery::peers_file::create({.path = "missing"}),
                                                   discovery::static_list::create("n0")};
        else
            config.discovery =
                discovery::first_of{discovery::static_list::create("n1"), discovery::static_list::create("n0")};
    };
    cluster.deploy<application>(1, options);
    cluster.run_for(10s);
    auto const report = cluster[0].explain_discovery();
    need(report.alone && report.sources.size() == 2 && report.sources[0].state == outcome::failed &&
             report.sources[0].why && report.sources[1].name == "static" && report.sources[1].candidates == 1,
         "explain_discovery reports each source");
    need(report.candidates.size() == 1 && report.candidates[0].dropped, "and why a candidate was dropped");
    need(std::ranges::any_of(
             report.findings(),
             [](auto const& finding) { return finding.source == "static" && !finding.message().empty(); }),
         "and summarises them");
    cluster.deploy<application>(1, options);
    cluster.run_for(1min);
    need(!cluster[1].explain_discovery().alone, "first_of moves on until a source leads to a member");
}

void policies_and_pruning() {
    std::vector<int> weights;
    sim::cluster cluster{1};
    sim::app_options options{
        .create = sim::node_factory<policies>(observed_zones{weights}, same_site{"a"}, patient_with_edges{2min})};
    options.configure = [](net::node_config& config, sim::node_index machine) {
        config.self.labels = {{"site", machine == 4 ? "b" : "a"}, {"rack", machine < 2 ? "1" : "2"}};
        if (machine == 3) config.self.roles = {"edge"};
    };
    cluster.deploy<application>(5, options);
    cluster.run_for(1min);
    net::node_base& node = cluster[0];
    need(node.ids().size() == 4 && !node.find(cluster[4].id()), "the admission object is used");
    need(std::ranges::count(weights, 16) && std::ranges::count(weights, 1), "peers are weighted by zone");

    node_id const edge = cluster[3].id();
    cluster.power_off(3);
    auto const detected = cluster.run_until([&] { return node.count(membership::member_state::dead) == 1; }, 5min);
    need(detected >= 2min, "suspicion_for sets a member's timeout");

    bool was_pruned = false;
    cluster[1].on_event([&](gossip::event const& event) {
        if (event.kind == gossip::event_kind::member_removed && event.subject == edge)
            was_pruned = event.why == gossip::cause::requested;
    });
    or_throw(node.prune(edge));
    cluster.run_for(1min);
    need(was_pruned && !node.find(edge) && !cluster[2].find(edge), "prune removes a member from every list");
    gossip::counters const& counts = node.counters();
    need(node.load_factor() == 1 && counts.late_timers + counts.late_acks == 0 &&
             counts.verdicts_withdrawn + counts.sessions_renewed == 0,
         "a healthy node reports no stress");
}

asio::awaitable<void> receive_all(net::stream_listener& listener, std::string& text) {
    net::stream incoming = or_throw(co_await listener.accept());
    std::vector<std::byte> block(4096);
    while (std::size_t const size = or_throw(co_await incoming.receive_some(block)))
        text += as_text({block.data(), size});
    or_throw(co_await incoming.finish());
}

asio::awaitable<void> send_all(net::streams& transfers, node_id member, std::string text) {
    net::stream outgoing = or_throw(co_await transfers.connect(member, "logs"));
    or_throw(co_await outgoing.send(text));
    or_throw(co_await outgoing.finish());
}

void sending_and_leaving() {
    sim::cluster cluster{1};
    auto const apps = cluster.deploy<application>(2);
    cluster.run_for(10s);
    auto listener = or_throw(apps[1].transfers.listen("logs"));
    std::string const text(1'500'000, '.');
    std::string received;
    cluster[1].spawn(receive_all(listener, received));
    cluster.run(0, send_all(apps[0].transfers, cluster[1].id(), text));
    cluster.run_for(1s);
    need(received == text, "send writes a whole buffer");

    cluster[1].on_topic("slow", [&](net::message) -> asio::awaitable<std::string> {
        cluster.after(0s, [&] { cluster.leave(1); });
        or_throw(co_await cluster[1].sleep(500ms));
        co_return "done";
    });
    auto const response = cluster.run(0, cluster[0].request(cluster[1].id(), "slow", ""));
    need(response && as_text(*response) == "done", "leave lets a running handler finish");
}

void threads_and_backups() {
    std::vector<int> weights;
    using my_thread = net::basic_node_thread<net::basic_node<policies>>;
    auto custom =
        or_throw(my_thread::start(on_loopback(), patient_with_edges{6s}, observed_zones{weights}, same_site{"a"}));
    need(custom.call([](net::node_base& self) { return self.ids(); }).size() == 1,
         "a node_thread takes policy objects in another order");

    net::node_config config = on_loopback();
    config.discovery = discovery::peers_file::create({.path = "missing"});
    auto alone = or_throw(net::node_thread::create(std::move(config)));
    bool has_notice = false;
    alone.on_notice([&](discovery::notice const&) { has_notice = true; });
    or_throw(alone.start());
    for (int i = 0; i < 500 && !has_notice; ++i) alone.poll(100ms);
    need(has_notice, "poll delivers notices");

    auto node = or_throw(net::node_thread::create(on_loopback())); // no event ends a poll before it starts
    auto const before = std::chrono::steady_clock::now();
    node.interrupt();
    node.poll(40s);
    need(std::chrono::steady_clock::now() - before < 30s, "after interrupt, a poll does not wait");

    or_throw(node.start());
    auto flags = or_throw(net::thread_replicated_map::open(node, "flags"));
    auto empty = or_throw(net::thread_replicated_map::open(node, "empty"));
    need(flags.wait_ready(50s) && empty.wait_ready(50s) && node.ready(), "a node_thread reports its readiness");
    auto const folder = std::filesystem::path{__FILE__}.parent_path() / "..";
    data::backup_summary const restored = or_throw(flags.restore((folder / "partitioned.backup").string()));
    need(restored.missing == 1 && flags.get("changed") == "new", "a restore counts the key that has expired");
    or_throw(flags.back_up("flags.backup"));
    auto const replaced = empty.back_up("flags.backup");
    need(!replaced && replaced.error() == data::data_error::backup_is_empty, "an empty backup replaces no other");
}

int main() {
    invalid_options();
    new_tunables();
    fallbacks();
    policies_and_pruning();
    sending_and_leaving();
    threads_and_backups();
    return checked();
}
