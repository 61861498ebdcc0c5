// The C++ blocks that are new in the manual of release 0.5. Generated.
#include "../../../b810400f/programs/manual/context.hpp"

#include <peerkit/net/node_metrics.hpp>
#include <peerkit/shared_state.hpp>

#include <set>
#include <sstream>
#line 220 "docs/reference/strategies.md"
#include <peerkit/discovery/peers_yaml.hpp>
namespace examples::group_0 {

void example() {
{
#line 88 "docs/find_peers.md"
net::or_throw(node.set_discovery(discovery::static_list::create("db3, db4")));

}
}
}
namespace examples::group_1 {

void example() {
{
#line 22 "docs/operate.md"
auto api = net::or_throw(net::node_api::listen(loop.get_executor(), {}));  // loopback, from port 8000 up
#line 23 "docs/operate.md"
auto node = net::or_throw(net::node::create(loop.get_executor(), std::move(config)));
#line 24 "docs/operate.md"
api.serve(node);

}
}
}
namespace examples::group_2 {

void example() {
{
#line 78 "docs/reference/metrics.md"
net::visit_metrics(node, [](metric_sample const& m) {
    if (m.type == metric_type::counter) log(m.name, m.value);
});

}
}
}
namespace examples::group_3 {

void example() {
{
#line 221 "docs/reference/strategies.md"

config.discovery = discovery::peers_file::create({.path = "/etc/peerkit/peers.yaml", .yaml = discovery::libyaml});
#line 223 "docs/reference/strategies.md"
config.discovery = discovery::make_strategy("command run=list-peers format=json", {.yaml = discovery::libyaml});

}
}
}
namespace examples::group_4 {
#line 11 "docs/shared_state.md"
struct name_set {
    std::set<std::string> names;

    std::string local_state() const {
        std::string lines;
        for (std::string const& name : names) lines += name + '\n';
        return lines;
    }
    void merge(byte_view update_or_state) {
        std::istringstream lines{std::string{as_text(update_or_state)}};
        for (std::string name; std::getline(lines, name);) names.insert(name);
    }
};

asio::awaitable<void> example() {
{
#line 24 "docs/shared_state.md"

name_set banned;  // must outlive `shared`
#line 26 "docs/shared_state.md"
auto shared = net::or_throw(net::shared_state::open(node, "banned", banned));
#line 27 "docs/shared_state.md"
net::or_throw(co_await shared.async_ready(10s));
#line 28 "docs/shared_state.md"
net::or_throw(shared.publish("mallory", "mallory\n"));

}
}
}
namespace examples::group_5 {
#line 53 "docs/use.md"
asio::awaitable<void> greet(net::node_base& node) {
    auto const joined = co_await node.async_joined(10s);
    if (joined) log("members: ", node.alive_count());
}

void example() {
{
#line 57 "docs/use.md"

node.spawn(greet(node));  // between start() and loop.run()

}
}
}
namespace examples::group_6 {

void example() {
{
#line 132 "docs/use.md"
auto const snapshot = node.snapshot();
#line 133 "docs/use.md"
for (auto const& m : snapshot.members({.service = "sql"}))
    log(m.record().name(), m.endpoint().to_string());
#line 135 "docs/use.md"
if (auto const m = snapshot.find(member); m && m->entry("shard/7")) log("it has shard 7");

}
}
}
namespace examples::group_7 {

void example() {
{
#line 198 "docs/use.md"
auto const backends = node.watch({.role = "worker", .entry = "ready=yes"}, [](auto const& members) {
    for (net::member_info const& m : members) use(m);
});

}
}
}
