// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Commands and flags of Serf and Consul, each with advice. docs/reference/serf_and_consul.md has the same.
#ifndef PEERKIT_NODE_FOREIGN_WORDS_HPP
#define PEERKIT_NODE_FOREIGN_WORDS_HPP

#include <settings/command_line.hpp>

#include <vector>

namespace node_program {

inline std::vector<program_settings::foreign_word> words_of_serf_and_consul() {
    return {{"", "agent", "write `peerkit-node run`"},
            {"", "tags", "write `peerkit-node set-label`"},
            {"", "catalog", "write `peerkit-node services`"},
            {"", "maint", "write `peerkit-node maintenance on` or `off`"},
            {"", "keyring", "write `peerkit-node keys` or `peerkit-node rotate-key`"},
            {"", "kv", "write `peerkit-node get`, `set` or `erase`"},
            {"", "version", "write `peerkit-node --version`"},
            {"run", "-node", "write --name"},
            {"run", "-join", "write --peers"},
            {"run", "-retry-join", "write --peers"},
            {"run", "-tag", "write --label"},
            {"run", "-node-meta", "write --label"},
            {"run", "-encrypt", "write --network-key-file, because other users can read flags"},
            {"run", "-keyring-file", "write --network-key-file"},
            {"run", "-event-handler", "write --on-event or --on-query"},
            {"run", "-rpc-addr", "write --api-bind and --api-port"},
            {"run", "-rpc-auth", "write --api-token-file"},
            {"run", "-config-file", "write --config"},
            {"run", "-config-dir", "write --config"},
            {"run", "-snapshot", "write --state-dir"},
            {"run", "-rejoin", "write --state-dir"},
            {"run", "-data-dir", "write --state-dir"},
            {"run", "-iface", "write --bind with the address of the interface"},
            {"run", "-tags-file", "write labels into the file of --config"},
            {"run", "-syslog", "leave it out: under systemd the log is in the journal"},
            {"run", "-retry-max", "leave it out: a node never gives up"},
            {"run", "-retry-interval", "leave it out: a node tries again after growing pauses"},
            {"run", "-protocol", "leave it out: members agree on the version"},
            {"members", "-status", "write --state, with dead instead of failed"},
            {"members", "-detailed", "write --format json"},
            {"query", "-node", "write --name"},
            {"query", "-no-ack", "leave it out: only answers are printed"},
            {"query", "-relay-factor", "leave it out: a query is repeated until its timeout"},
            {"event", "-coalesce", "leave it out: each event is delivered"},
            {"reachability", "-verbose", "leave it out: each member is listed"},
            {"info", "-format", "write `peerkit-node status --format json`"},
            {"maintenance", "-enable", "write `on`"},
            {"maintenance", "-disable", "write `off`"},
            {"services", "-node", "write --name"},
            {"monitor", "-log-level", "write --kind"},
            {"set-label", "-set", "write KEY=VALUE without a flag"},
            {"set-label", "-delete", "write KEY without a flag"},
            {"force-leave", "-prune", "leave it out: nodes forget the member a day after its death"},
            {"watch", "-type", "leave it out for a map; for members and services write `peerkit-node monitor`"},
            {"keys", "-list", "leave it out"},
            {"keys", "-install", "write `peerkit-node rotate-key`"},
            {"keys", "-use", "write `peerkit-node rotate-key`"},
            {"keys", "-remove", "write `peerkit-node rotate-key`"},
            {"*", "-replay", "leave it out: a node gets no events from before its start, so share state as entries"},
            {"*", "-tag", "write --filter"},
            {"*", "-rpc-addr", "write --api"},
            {"*", "-http-addr", "write --api"},
            {"*", "-rpc-auth", "write --token-file"}};
}

} // namespace node_program

#endif
