// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Topics, both kinds of map and flush on an event loop, and the options for relays and Kubernetes.
#include "../../d8fd2c26/programs/loopback.hpp"

#include <peerkit/discovery/kubernetes.hpp>
#include <peerkit/net/async_call.hpp>
#include <peerkit/net/async_run.hpp>
#include <peerkit/net/health_checks.hpp>
#include <peerkit/net/key_owners.hpp>
#include <peerkit/net/node_api.hpp>
#include <peerkit/net/or_throw.hpp>
#include <peerkit/net/partitioned_map.hpp>
#include <peerkit/net/pubsub.hpp>
#include <peerkit/net/replicated_map.hpp>

#include <asio/detached.hpp>

#include <map>

using namespace peerkit;
using namespace std::chrono_literals;
using net::or_throw;
using pairs = net::partitioned_map::values;

/// Answers as an API server does whose service has one pod, which is not ready.
struct one_pod {
    std::uint16_t port;

    net::http_answer request(std::shared_ptr<net::stop_state>, discovery::http_request asked) {
        discovery::http_reply reply;
        reply.status = asked.target.starts_with("/apis/discovery.k8s.io/v1/namespaces/lab/endpointslices") ? 200 : 404;
        reply.body = R"({"kind":"EndpointSliceList","metadata":{},"items":[{"addressType":"IPv4","endpoints":[)"
                     R"({"addresses":["127.0.0.1"],"conditions":{"ready":false}}],"ports":[{"name":"peers","port":)" +
                     std::to_string(port) + "}]}]}";
        co_return reply;
    }
};

struct cluster {
    asio::io_context loop;
    net::node a = start(of_relay()), b = start(of_pod()), c = start(configure(3, a.local().to_string()));

    static net::node_config of_relay() {
        auto config = configure(1);
        config.relay = true;
        config.relay_limits = {.bytes_per_second = 1'000'000, .streams = 64};
        config.wait_for_room = true;
        config.max_waiting_bytes = 16U << 20U;
        return config;
    }
    net::node_config of_pod() {
        auto config = configure(2);
        config.discovery = or_throw(discovery::kubernetes::make({.service = "db",
                                                                 .name_space = "lab",
                                                                 .port_name = "peers",
                                                                 .port = 9100,
                                                                 .server = "http://127.0.0.1:1",
                                                                 .account = "account",
                                                                 .request_timeout = 30s}));
        config.http = one_pod{a.local().port};
        return config;
    }
    net::node start(net::node_config config) {
        config.tunables = gossip::lan();
        auto node = or_throw(net::node::create(loop.get_executor(), std::move(config)));
        or_throw(node.start());
        return node;
    }
    /// The digits of these nodes: "31" for c and a.
    std::string digits(std::vector<node_id> const& ids) const {
        std::string text;
        for (node_id const& id : ids) text += id == a.id() ? '1' : id == b.id() ? '2' : '3';
        return text;
    }

    void paths() {
        need(until(loop, [&] { return together(a, b, c); }), "a node finds its cluster in Kubernetes");
        need(gossip::relay_capability == "peerkit/relay", "the capability of a relay");
        need(same_ids(c.ids({.capability = "peerkit/relay"}), {a.id()}), "a relay announces itself");
        need(until(loop, [&] { return b.find(c.id())->path.kind == gossip::path_kind::direct; }), "a direct path");
        gossip::member_path const path = b.explain(c.id())->path;
        need(path.where == c.local() && !path.hidden && !path.needs_relay, "explain has the path");
        need(to_string(gossip::path_kind::relayed) == "relayed" && a.counters().streams_relayed == 0, "names, counters");
        try {
            or_throw(gossip::check(gossip::relay_limits{.bytes_per_second = 0}));
            need(false, "or_throw throws");
        } catch (net::failure const& failed) {
            need(failed.reason() == gossip::gossip_error::bad_tunables, "a failure has its error");
        }
    }

    void flush() {
        auto const got = std::make_shared<int>(0);
        b.on_topic("keep", [got](gossip::incoming const&) { ++*got; });
        for (int i = 0; i < 600; ++i) a.send_reliably(b.id(), "keep", "x", 60s, asio::detached);
        or_throw(a.put("shard", "7"));
        need(finish(loop, a.flush(50s)) && *got == 600 && c.get(a.id(), "shard"), "sends wait for room, flush for them");
        b.remove_handler("keep");
        a.send_reliably(b.id(), "keep", "x", asio::detached);
        need(fails_with(finish(loop, a.flush(50s)), net::net_error::not_delivered), "flush reports a failed send");
        need(a.sockets().detached_failures == 1 && !b.has_handler("keep"), "which is counted");
        auto const backlog = a.add_backlog([](bool) -> net::backlog_count { return [] { return std::size_t{1}; }; });
        need(!finish(loop, a.flush(100ms)), "flush waits for a queue of the application");
    }

    void helpers() {
        auto const seven = [](net::completer<int> const& done) { done(7); };
        need(finish(loop, net::async_call<int>(a.executor(), seven, asio::use_awaitable)) == 7, "async_call");
        auto const measure = [this] { return a.measure({}, 30s); };
        need(finish(loop, net::async_run(a.executor(), measure, asio::use_awaitable)).has_value(), "async_run");
        need(a.check_accepting() && a.knows_members() && a.run_of(b.id()), "what helper classes ask");

        or_throw(a.edit([](description& self) {
            self.services.push_back({.name = "job"});
            return set_label(self, "weight", "3");
        }));
        net::key_owners const owners{a, {}, {.weight_label = "weight", .zone_label = "zone"}};
        std::string found;
        for (int i = 0; i < 24; ++i) found += digits(owners.of("key" + std::to_string(i), 1));
        need(owners.ready() && found == "112321121121121111113312", ("owners with weights: " + found).c_str());

        net::health_checks checks{a};
        need(checks.add("job", net::ttl_check{10min}) && checks.report("job", service_health::passing), "a ttl check");
        need(until(loop, [&] { return b.ids({.service = "job", .passing = true}).size() == 1; }), "it passes");
        need(net::check(net::https_check{.url = "https://127.0.0.1:8443/health"}).has_value(), "an https check");
    }

    void topics() {
        auto from = or_throw(net::pubsub::open(a, {.queue_bytes = 128U << 10U,
                                                   .total_bytes = 1U << 20U,
                                                   .stall_timeout = 30s,
                                                   .members = {a.id(), b.id(), c.id()}}));
        auto to = or_throw(net::pubsub::open(b)), other = or_throw(net::pubsub::open(c));
        std::vector<std::string> got;
        std::uint64_t lost = 0, in_batches = 0;
        net::subscription orders = or_throw(to.subscribe(
            "orders/",
            [&](data::topic_message const& m) {
                if (m.from == a.id()) got.push_back(std::string{m.topic}.append("=").append(m.text()));
            },
            [&](data::topic_gap const& gap) { lost += gap.count; }));
        auto const batches = or_throw(other.subscribe_batches("orders/eu", [&](net::topic_batch const& batch) {
            batch.for_each([&](data::topic_message const& m) { in_batches += m.payload.size() + batch.gap().count; });
        }));
        need(until(loop, [&] { return from.subscribers("orders/eu").size() == 2; }), "subscribers become known");
        need(finish(loop, from.publish("orders/eu", "1")) && from.publish_now("other", "2"), "publish");
        from.publish("orders/us", "3", 30s, [](result<void> done) { need(done.has_value(), "with a callback"); });
        need(until(loop, [&] { return got.size() == 2 && in_batches == 1; }), "messages arrive");
        need(got == std::vector<std::string>{"orders/eu=1", "orders/us=3"}, "by prefix, in their order");
        for (int i = 0; i < 20; ++i) or_throw(from.publish_now("orders/us", std::string(61'184, 'x')));
        need(until(loop, [&] { return got.size() + lost == 22; }), "each message arrives or is in a gap");
        need(from.counters().published == 23 && to.counters().lost == lost, "counters");
        need(fails_with(from.publish_now("a", std::string(data::most_message + 1, 'x')),
                        data::data_error::value_too_large),
             "the limit of a message");
        orders.reset();
        need(until(loop, [&] { return from.subscribers("orders/us").empty(); }), "a subscription ends");
    }

    void replicated() {
        data::map_options const options{.max_bytes = 1U << 20U, .holders = {a.id(), b.id()}, .keep_erasures = 2h};
        auto two = or_throw(net::replicated_map::open(b, "flags", options));
        std::map<std::string, net::map_change> seen;
        net::subscription const watcher = two.watch("", [&](net::map_change const& one) { seen[one.key] = one; });
        {
            auto one = or_throw(net::replicated_map::open(a, "flags", options));
            need(finish(loop, one.async_ready(50s)) && one.status().is_ready, "a replicated map becomes ready");
            need(one.set("k/1", "a") && one.set("k/2", "b", {.time_to_live = 1h}) && one.set("k/3", "c") &&
                     one.erase("k/3") && one.set("here", "", {.with_writer = true}) && one.add("hits", 5, 1h) &&
                     one.set("brief", "x", {.time_to_live = 200ms}) && two.add("hits", -2) &&
                     one.set(std::string(1'024, 'z'), std::string(60'000, 'v')),
                 "writes");
            need(finish(loop, one.confirm(1, 50s)) && two.get("here") == "" && two.count("hits") == 3, "confirm");
            need(two.list("k/") == pairs{{"k/1", "a"}, {"k/2", "b"}} && two.list("k/", 1, "k/1") == pairs{{"k/2", "b"}},
                 "list");
            need(until(loop, [&] { return seen["k/1"].value == "a" && seen["hits"].count == 3; }), "watch");
            need(fails_with(finish(loop, one.confirm(2, 100ms)), data::data_error::not_confirmed), "too few holders");
            need(fails_with(one.set(std::string(data::most_key + 1, 'k'), ""), data::data_error::key_too_long), "limit");
        }
        need(until(loop, [&] { return !two.get("brief") && !two.get("here"); }), "values end with time or writer");
    }

    void partitioned() {
        auto const open = [](net::node& on, std::uint32_t weight, char const* zone) {
            return or_throw(net::partitioned_map::open(on, "cache",
                                                       {.copies = 2,
                                                        .confirmations = 2,
                                                        .allow_fewer = false,
                                                        .weight = weight,
                                                        .zone = zone,
                                                        .wait_for_return = 1min,
                                                        .timeout = 50s}));
        };
        auto one = open(a, 2, "x"), two = open(b, 1, "x"), three = open(c, 1, "y");
        need(until(loop, [&] { return one.status().holders == 3; }), "the holders of a partitioned map meet");
        std::string found;
        for (int i = 0; i < 16; ++i) found += digits(one.owners("key" + std::to_string(i)));
        need(found == "23132332131313311331322332132313", ("the owners of fixed keys: " + found).c_str());
        need(finish(loop, one.set("k/1", "a")) && finish(loop, two.set("k/2", "b", {.time_to_live = 1h})) &&
                 finish(loop, one.set("k/3", "c")) && finish(loop, three.erase("k/3")) &&
                 finish(loop, one.add("hits", 5)) && finish(loop, two.add("hits", -2, 1h)),
             "writes");
        need(or_throw(finish(loop, three.get("k/1"))) == "a" && !or_throw(finish(loop, one.get("k/3"))), "get");
        need(finish(loop, three.count("hits")) == 3, "count");
        need(finish(loop, two.list("k/", {.most = 1, .after = "k/1"})) == pairs{{"k/2", "b"}}, "a page");
        data::list_options page;
        page.after = std::string{"k/2"};
        need(finish(loop, two.list("k/", page)) == pairs{}, "a page with options in a variable");
        std::map<std::string, std::optional<std::string>> seen;
        auto const watcher = or_throw(two.watch("k/", [&](net::map_change const& m) { seen[m.key] = m.value; }));
        need(until(loop, [&] { return seen["k/1"] == "a" && seen["k/2"] == "b"; }), "a watcher gets present keys");
        need(finish(loop, three.hand_over(50s)).has_value(), "hand_over");
        need(finish(loop, three.list("k/")) == pairs{{"k/1", "a"}, {"k/2", "b"}}, "the keys stay");

        auto topics = or_throw(net::pubsub::open(a));
        auto flags = or_throw(net::replicated_map::open(a, "more"));
        auto api = or_throw(net::node_api::listen(a.executor(), {.address = ip_address::v4(127, 0, 0, 1), .port = 0}));
        api.attach(topics);
        api.attach("more", flags);
        api.attach("cache", one);
        api.stop();
        a.stop();
        need(fails_with(finish(loop, one.get("k/1")), net::net_error::stopped), "calls fail after the node's end");
    }
};

int main() {
    cluster nodes;
    nodes.paths();
    nodes.flush();
    nodes.helpers();
    nodes.topics();
    nodes.replicated();
    nodes.partitioned();
    return checked();
}
