// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Commands and flags of Serf and Consul, each with advice.
#ifndef PEERKIT_NODE_FOREIGN_WORDS_HPP
#define PEERKIT_NODE_FOREIGN_WORDS_HPP

#include <settings/command_line.hpp>

#include <vector>

namespace node_program {

inline std::vector<program_settings::foreign_word> words_of_serf_and_consul() {
    return {{"", "agent", "use `peerkit-node run`"},
            {"", "tags", "use `peerkit-node set-label`"},
            {"", "catalog", "use `peerkit-node services`"},
            {"", "maint", "use `peerkit-node maintenance on` or `off`"},
            {"", "keyring", "use `peerkit-node keys` or `peerkit-node rotate-key`"},
            {"", "kv", "use `peerkit-node get`, `set` or `erase`"},
            {"", "version", "use `peerkit-node --version`"},
            {"run", "-node", "use --name"},
            {"run", "-join", "use --peers"},
            {"run", "-retry-join", "use --peers"},
            {"run", "-tag", "use --label"},
            {"run", "-node-meta", "use --label"},
            {"run", "-encrypt", "use --network-key-file, because other users can read flags"},
            {"run", "-keyring-file", "use --network-key-file"},
            {"run", "-event-handler", "use --on-event or --on-query"},
            {"run", "-rpc-addr", "use --api-bind and --api-port"},
            {"run", "-rpc-auth", "use --api-token-file"},
            {"run", "-config-file", "use --config"},
            {"run", "-config-dir", "use --config"},
            {"run", "-snapshot", "use --state-dir"},
            {"run", "-rejoin", "use --state-dir"},
            {"run", "-data-dir", "use --state-dir"},
            {"run", "-iface", "use --bind with the interface's address"},
            {"run", "-tags-file", "put the labels in the --config file"},
            {"run", "-syslog", "leave it out: under systemd the log is in the journal"},
            {"run", "-retry-max", "leave it out: a node never gives up"},
            {"run", "-retry-interval", "leave it out: a node retries with exponential backoff"},
            {"run", "-protocol", "leave it out: members negotiate the version"},
            {"members", "-status", "use --state, with dead instead of failed"},
            {"members", "-detailed", "use --format json"},
            {"query", "-node", "use --name"},
            {"query", "-no-ack", "leave it out: only responses are printed"},
            {"query", "-relay-factor", "leave it out: a query is retried until its timeout"},
            {"event", "-coalesce", "leave it out: each event is delivered"},
            {"reachability", "-verbose", "leave it out: each member is listed"},
            {"info", "-format", "use `peerkit-node status --format json`"},
            {"maintenance", "-enable", "use `on`"},
            {"maintenance", "-disable", "use `off`"},
            {"services", "-node", "use --name"},
            {"monitor", "-log-level", "use --kind"},
            {"set-label", "-set", "use KEY=VALUE without a flag"},
            {"set-label", "-delete", "use KEY without a flag"},
            {"force-leave", "-prune", "use --prune"},
            {"watch", "-type", "leave it out for a map; for members and services use `peerkit-node monitor`"},
            {"keys", "-list", "leave it out"},
            {"keys", "-install", "use `peerkit-node rotate-key`"},
            {"keys", "-use", "use `peerkit-node rotate-key`"},
            {"keys", "-remove", "use `peerkit-node rotate-key`"},
            {"*", "-replay", "leave it out: a node gets no events from before its start, so share state as entries"},
            {"*", "-tag", "use --filter"},
            {"*", "-rpc-addr", "use --api"},
            {"*", "-http-addr", "use --api"},
            {"*", "-rpc-auth", "use --token-file"}};
}

} // namespace node_program

#endif
