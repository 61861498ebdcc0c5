// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of store/detail/node_memory.hpp.
#ifndef PEERKIT_STORE_DETAIL_NODE_MEMORY_IPP
#define PEERKIT_STORE_DETAIL_NODE_MEMORY_IPP

#include <peerkit/node/detail/recollection.hpp>
#include <peerkit/store/detail/node_memory.hpp>

#include <unordered_map>

PEERKIT_BEGIN_NAMESPACE
namespace store {

static_assert(max_peers >= node::recollection::max_revocations);

PEERKIT_DECL result<node_memory> recall(loaded_state found, node_id const& self, network_id const& network,
                                        record_check verify, detail::discovery_scope const& scope) {
    stored_state& state = found.state;
    node_memory made;
    made.quarantined = found.quarantined;
    made.damage = found.damage;
    if (!state.owner) return made;
    if (state.network != network) return fail(store_error::not_ours, 0, "network");
    bool const same_node = state.owner == self;
    state.owner = self; // removes this node from the peers
    made.left_out = found.left_out + keep_verified(state, verify);
    made.has_new_identity = !same_node;
    if (!same_node || !scope.continues(state)) {
        made.ignored_peers = std::erase_if(state.peers, [](stored_peer const& peer) { return !peer.is_revoked(); });
        state.registries.clear();
    }
    made.peers = std::move(state.peers);
    made.registries = std::move(state.registries);
    if (!same_node) return made;
    if (state.incarnation <= max_incarnation)
        made.incarnation = state.incarnation;
    else if (!made.damage)
        made.damage = error{store_error::bad_field, state.incarnation, "incarnation"};
    made.name = state.settings["name"];
    if (!check_name(made.name, limits::name, "name")) made.name.clear();
    std::string const& port = state.settings["gossip_port"];
    (void)std::from_chars(port.data(), port.data() + port.size(), made.gossip_port); // stays 0 if it is not a port
    return made;
}

PEERKIT_DECL void add_earlier(stored_state& state, node_memory const& found) {
    state.incarnation = std::max(state.incarnation, found.incarnation);
    for (std::string const& text : found.registries) {
        bool const room = state.registries.size() < max_registries;
        if (room && std::find(state.registries.begin(), state.registries.end(), text) == state.registries.end()) {
            state.registries.push_back(text);
        }
    }
    auto const id_of = [](stored_peer const& peer) { return wire::record_view::trusted(peer.record).id(); };
    std::unordered_map<node_id, std::size_t> places;
    for (std::size_t i = 0; i < state.peers.size(); ++i) places.emplace(id_of(state.peers[i]), i);
    for (stored_peer const& peer : found.peers) {
        if (id_of(peer) == state.owner) continue;
        auto const [place, is_new] = places.emplace(id_of(peer), state.peers.size());
        if (is_new)
            state.peers.push_back(peer);
        else if (peer.is_revoked() && !state.peers[place->second].is_revoked())
            state.peers[place->second] = peer;
    }
    if (state.peers.size() <= max_peers) return;
    std::stable_partition(state.peers.begin(), state.peers.end(), [](auto const& peer) { return peer.is_revoked(); });
    state.peers.resize(max_peers);
}

} // namespace store
PEERKIT_END_NAMESPACE

#endif
