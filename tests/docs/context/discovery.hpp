// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What the examples in the headers of the discovery layer use without declaring it.
#ifndef PEERKIT_TESTS_DOCS_CONTEXT_DISCOVERY_HPP
#define PEERKIT_TESTS_DOCS_CONTEXT_DISCOVERY_HPP

#include <context/basics.hpp>

#include <peerkit/core/rng.hpp>
#include <peerkit/discovery/make_strategy.hpp>
#include <peerkit/discovery/mdns/mdns_browser.hpp>
#include <peerkit/discovery/mdns/mdns_responder.hpp>
#include <peerkit/discovery/tailscale_status.hpp>

#include <cstdint>
#include <string_view>
#include <vector>

namespace examples {

/// Stands for `node_config`, which is of a higher layer.
struct any_config {
    discovery::any_strategy discovery;
};

extern any_config config;
extern discovery::own_identity me;
extern std::uint64_t seed;
extern seeded_rng rng;

extern discovery::candidate peer;
extern std::vector<discovery::candidate> found;
extern discovery::outcome got;
extern discovery::static_list seeds;
extern discovery::provider_table providers;

extern bool use_multicast;
extern std::string_view document;
extern std::vector<discovery::mdns_interface> interfaces;

} // namespace examples

#endif
