// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The only file with peerkit, and so with standalone Asio. It must not include Boost.Asio.
#include "cluster.hpp"

#include <peerkit/discovery/static_list.hpp>
#include <peerkit/net/node_thread.hpp>
#include <peerkit/net/or_throw.hpp>

#include <utility>

namespace net = peerkit::net;

struct cluster::state {
    net::node_thread node;
};

cluster::cluster(std::uint16_t port, std::string const& peers, std::function<void(std::string const&)> on_member) {
    net::node_config config;
    config.self.name = "node" + std::to_string(port);
    config.listen.port = port;
    config.key_file = "network.key";
    config.discovery = net::or_throw(peerkit::discovery::static_list::parse(peers));
    state_ = std::make_unique<state>(state{net::or_throw(net::node_thread::start(std::move(config)))});
    state_->node.on_event([this, on_member = std::move(on_member)](peerkit::gossip::event const& e) {
        if (e.kind != peerkit::gossip::event_kind::member_up) return;
        auto const member = state_->node.call([&](net::node& node) { return node.find(e.subject); });
        if (member) on_member(member->name);
    });
}

cluster::~cluster() = default;

int cluster::descriptor() const { return state_->node.descriptor(); }

void cluster::poll() { state_->node.poll(); }
