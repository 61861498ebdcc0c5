// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What the examples in the headers of the registry layer use without declaring it.
#ifndef PEERKIT_TESTS_DOCS_CONTEXT_REGISTRY_HPP
#define PEERKIT_TESTS_DOCS_CONTEXT_REGISTRY_HPP

#include <context/basics.hpp>

#include <peerkit/core/rng.hpp>
#include <peerkit/crypto/identity.hpp>
#include <peerkit/crypto/secure_rng.hpp>
#include <peerkit/registry/make_strategy.hpp>
#include <peerkit/registry_server/api.hpp>
#include <peerkit/registry_server/registry_logic.hpp>

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace examples {

/// Stands for `node_config`, which is of a higher layer.
struct any_config {
    discovery::any_strategy discovery;
};

extern any_config config;
extern seeded_rng rng;
extern crypto::secure_rng random_source;
extern std::string secret;
std::vector<discovery::candidate> candidates_in(std::string_view text);

// A registry and one request to it.
using registry_of_examples = registry::registry_logic<crypto::ed25519_identity, crypto::secure_rng>;
extern registry_of_examples logic;
extern registry::registry_api<registry_of_examples> api;
extern registry::registry_options options;
extern registry::registry_outbox outbox;
extern registry::moment at;
extern ip_address from;
extern std::string_view body;
extern registry::registration request;
extern registry::node_row row;

extern crypto::ed25519_identity identity;
extern network_id network;
extern node_id id;
extern registry::lease_id lease;
extern registry::challenge_bytes challenge;
extern std::uint64_t incarnation;

} // namespace examples

#endif
