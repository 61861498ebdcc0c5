// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of store/detail/node_memory.hpp.
#ifndef PEERKIT_STORE_IMPL_NODE_MEMORY_IPP
#define PEERKIT_STORE_IMPL_NODE_MEMORY_IPP

#include <peerkit/store/detail/node_memory.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace store {

PEERKIT_DECL result<node_memory> recall(loaded_state found, node_id const& self, network_id const& network,
                                        record_check verify) {
    stored_state& state = found.state;
    node_memory made;
    made.quarantined = found.quarantined;
    made.damage = found.damage;
    if (!state.owner) return made;
    if (state.network != network) return fail(store_error::not_ours, 0, "network");
    bool const same_node = state.owner == self;
    state.owner = self; // removes this node from the peers
    made.left_out = found.left_out + keep_verified(state, verify);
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
    std::unordered_set<node_id> known{state.owner};
    for (stored_peer const& peer : state.peers) known.insert(wire::record_view::trusted(peer.record).id());
    for (stored_peer const& peer : found.peers) {
        if (state.peers.size() >= max_peers) return;
        if (known.insert(wire::record_view::trusted(peer.record).id()).second) state.peers.push_back(peer);
    }
}

} // namespace store
PEERKIT_END_NAMESPACE

#endif
