// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Parses the arguments of net::read_config.
#ifndef PEERKIT_NODE_IO_READ_CONFIG_IPP
#define PEERKIT_NODE_IO_READ_CONFIG_IPP

#include <peerkit/net/read_config.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net {

PEERKIT_DECL result<node_config> read_config(std::string_view key_file, std::string_view port, std::string_view peers) {
    auto const parsed_port = parse_port(port);
    if (!parsed_port) return fail(parsed_port.error());
    auto parsed_peers = discovery::static_list::create(peers);
    if (!parsed_peers) return fail(parsed_peers.error());
    node_config config;
    config.key_file = key_file;
    config.listen.port = *parsed_port;
    config.discovery = std::move(*parsed_peers);
    return config;
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
