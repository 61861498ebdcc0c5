// The names that the manual of release 0.5 is the first to mention in prose, from the headers that it names.
#include <peerkit/maps.hpp>
#include <peerkit/net/cares_resolver.hpp>
#include <peerkit/net/node_metrics.hpp>
#include <peerkit/node.hpp>
#include <peerkit/shared_state.hpp>
#include <peerkit/testing.hpp>

using namespace peerkit;
using namespace std::chrono_literals;

struct state {
    std::string local_state() const;
    void merge(byte_view);
};

void configure(net::node_config& config, net::cares_options& dns) {
    config.new_cluster = true;
    config.may_advertise = [](net::interface_address const&) { return true; };
    dns.server_timeout = 2s;
}

asio::awaitable<void> on_the_executor(net::node& node, net::replicated_map& flags, net::partitioned_map& cache) {
    net::or_throw(co_await node.async_settled(30s));
    net::or_throw(node.put_for_session("ready", "yes"));
    if (auto const checked = node.check_config(); !checked) (void)checked.error().excess();
    net::or_throw(flags.cancel_drain());
    net::or_throw(cache.cancel_drain());
    std::string const metrics = net::metrics_text(node);
    net::key_owners const owners{node, {.role = "cache"}, {.by_name = true}};
    for (net::member_info const& member : node.members()) (void)to_string(member.impairment);
    gossip::member_snapshot const earlier = node.snapshot();
    node.snapshot().for_each_change(earlier, [](auto const&...) {});
}

void on_another_thread(net::node_thread& thread, state& mine) {
    net::or_throw(thread.wait_settled(30s));
    net::or_throw(thread.set_discovery(discovery::static_list::create("db1")));
    data::shared_state_options const options{.sync_period = 10s, .max_state_bytes = 1 << 20, .max_queue_bytes = 1 << 20};
    auto shared = net::or_throw(net::thread_shared_state::open(thread, "state", mine, options));
    net::or_throw(shared.wait_ready(10s));
    net::or_throw(shared.publish("key", "update"));
}

constexpr gossip::impairment impairments[] = {gossip::impairment::stalling, gossip::impairment::lossy,
                                              gossip::impairment::flapping};
error const errors[] = {
    data::data_error::other_kind_stored,
    data::data_error::sole_copy_discarded,
    data::data_error::state_too_large,
    discovery::discovery_error::no_yaml_reader,
    discovery::discovery_error::not_shared_by_mdns,
    discovery::discovery_error::token_without_server,
    gossip::contact_error::no_direct_path,
    gossip::contact_error::older_release,
    gossip::contact_error::other_protocol,
    gossip::contact_error::speaks_http,
    gossip::gossip_error::release_too_old,
    net::net_error::forked,
    net::net_error::not_settled,
};
