// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Commands and flags of Serf and Consul, each with what to write here. docs/reference/serf_and_consul.md has the same.
#ifndef PEERKIT_NODE_FOREIGN_WORDS_HPP
#define PEERKIT_NODE_FOREIGN_WORDS_HPP

#include <settings/command_line.hpp>

#include <vector>

namespace node_program {

inline std::vector<program_settings::foreign_word> words_of_serf_and_consul() {
    return {{"", "agent", "`peerkit-node run`"},
            {"", "tags", "`peerkit-node set-label`"},
            {"", "catalog", "`peerkit-node services`"},
            {"", "maint", "`peerkit-node maintenance on` or `off`"},
            {"", "keyring", "`peerkit-node keys` or `peerkit-node rotate-key`"},
            {"", "watch", "`peerkit-node monitor`, or start the node with --on-event"},
            {"", "version", "`peerkit-node --version`"},
            {"run", "-node", "--name"},
            {"run", "-join", "--peers"},
            {"run", "-retry-join", "--peers"},
            {"run", "-tag", "--label"},
            {"run", "-node-meta", "--label"},
            {"run", "-encrypt", "--network-key-file, because other users can read flags"},
            {"run", "-keyring-file", "--network-key-file"},
            {"run", "-event-handler", "--on-event or --on-query"},
            {"run", "-rpc-addr", "--api-bind and --api-port"},
            {"run", "-rpc-auth", "--api-token-file"},
            {"run", "-config-file", "--config"},
            {"run", "-config-dir", "--config"},
            {"run", "-snapshot", "--state-dir"},
            {"run", "-rejoin", "--state-dir"},
            {"run", "-data-dir", "--state-dir"},
            {"run", "-iface", "--bind with the address of the interface"},
            {"run", "-tags-file", "labels into the file of --config"},
            {"run", "-syslog", "nothing: under systemd the log is in the journal"},
            {"run", "-retry-max", "nothing: a node never gives up"},
            {"run", "-retry-interval", "nothing: a node tries again after growing pauses"},
            {"run", "-protocol", "nothing: members agree on the version"},
            {"members", "-status", "--state; a failed member is dead here"},
            {"members", "-detailed", "--format json"},
            {"query", "-node", "--name"},
            {"query", "-no-ack", "nothing: only answers are printed"},
            {"query", "-relay-factor", "nothing: a query is repeated until its timeout"},
            {"event", "-coalesce", "nothing: each event is delivered"},
            {"reachability", "-verbose", "nothing: each member is listed"},
            {"info", "-format", "`peerkit-node status --format json`"},
            {"maintenance", "-enable", "`on`"},
            {"maintenance", "-disable", "`off`"},
            {"services", "-node", "--name"},
            {"monitor", "-log-level", "--kind"},
            {"set-label", "-set", "KEY=VALUE without a flag"},
            {"set-label", "-delete", "KEY without a flag"},
            {"force-leave", "-prune", "nothing: nodes forget the member a day after its death"},
            {"keys", "-list", "nothing"},
            {"keys", "-install", "`peerkit-node rotate-key`"},
            {"keys", "-use", "`peerkit-node rotate-key`"},
            {"keys", "-remove", "`peerkit-node rotate-key`"},
            {"*", "-replay", "nothing: a node gets no events from before its start, so share state as entries"},
            {"*", "-tag", "--filter"},
            {"*", "-rpc-addr", "--api"},
            {"*", "-http-addr", "--api"},
            {"*", "-rpc-auth", "--token-file"}};
}

} // namespace node_program

#endif
