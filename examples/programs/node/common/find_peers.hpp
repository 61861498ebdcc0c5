// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Puts the discovery strategy together that the settings ask for.
#ifndef PEERKIT_NODE_FIND_PEERS_HPP
#define PEERKIT_NODE_FIND_PEERS_HPP

#include "settings.hpp"

#include <peerkit/discovery/any_strategy.hpp>
#include <peerkit/http/any_http_client.hpp>
#include <peerkit/io/any_resolver.hpp>
#include <peerkit/net/local_link.hpp>

#include <asio/any_io_executor.hpp>

namespace node_program {

/// What `--strategy`, or `--discover` and its flags, say. It fits the providers there are.
/// @param given what has read the settings @throws refusal
peerkit::discovery::provider_text describe_strategy(run_settings const& settings,
                                                    program_settings::reader const& given);

/// Returns the token that an embedded registry requires of its clients: the one that this node itself sends to
/// peerkit's registries, or empty. Call it after `describe_strategy`.
/// @throws refusal
std::string embedded_registry_token(run_settings const& settings, program_settings::reader const& given);

/// @throws refusal
peerkit::discovery::any_strategy make_strategy(run_settings const& settings);

/// Whoever looks for others on the local link is found there, too; empty where the strategy does not.
peerkit::net::local_link_maker make_link(run_settings const& settings);

/// Whether both settings make the same strategy. Strategies read their files (peer lists, tokens, certificates) when
/// they use them, so the contents of those files do not matter here.
bool is_same_strategy(discovery_settings const& left, discovery_settings const& right);

/// Empty where no name server was given: the system's resolver is used. @throws refusal
peerkit::net::any_resolver make_resolver(asio::any_io_executor const& executor, run_settings const& settings);

/// For registries; empty if the program was built without. @throws refusal
peerkit::net::any_http_client make_http(asio::any_io_executor const& executor, run_settings const& settings);

} // namespace node_program

#endif
