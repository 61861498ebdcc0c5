// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The DNS server of the node, as its settings say.
#ifndef PEERKIT_NODE_DNS_HPP
#define PEERKIT_NODE_DNS_HPP

#include <node/common/settings.hpp>

#include <peerkit/net/dns_server.hpp>

#include <asio/any_io_executor.hpp>

#include <string>
#include <vector>

namespace node_program {

/// Takes the port of --dns-port; with --check any free one. @throws refusal
peerkit::net::dns_server open_dns(asio::any_io_executor const& executor, run_settings const& all);

/// Adds a sentence for each address of this machine at which the server cannot listen.
void add_dns_troubles(peerkit::net::dns_server const& server, std::vector<std::string>& to);

} // namespace node_program

#endif
