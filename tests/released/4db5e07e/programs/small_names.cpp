// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Names that few programs use.
#include "check.hpp"

#include <peerkit/core/error.hpp>
#include <peerkit/crypto/error.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/gossip/contact_error.hpp>
#include <peerkit/gossip/error.hpp>
#include <peerkit/net/error.hpp>
#include <peerkit/node/key_rotation.hpp>
#include <peerkit/registry/error.hpp>
#include <peerkit/sim/error.hpp>
#include <peerkit/store/error.hpp>
#include <peerkit/wire/error.hpp>

using namespace peerkit;
using namespace std::chrono_literals;

static_assert(domain_of<core_error>::sentence(1) == "the text is empty");
static_assert(domain_of<core_error>::detail(2) == error_detail::count);
static_assert(node::key_rotation::time_to_restart == 30s);

template <typename... E>
bool have_functions() {
    return ((domain_of<E>::sentence(1) == error{E{1}}.sentence() && domain_of<E>::detail(1) == error{E{1}}.detail()) &&
            ...);
}

int main() {
    need(have_functions<core_error, crypto::crypto_error, discovery::discovery_error, gossip::contact_error,
                        gossip::gossip_error, net::net_error, registry::registry_error, sim::sim_error, store::store_error,
                        wire::wire_error>(),
         "each domain_of has the functions sentence and detail");
    discovery::wait_until wait{time_point{1s}};
    auto [copy] = wait;
    auto const [constant] = wait;
    auto& [at] = wait;
    at += 1s;
    need(copy == time_point{1s} && constant == copy && wait.at == time_point{2s}, "wait_until has one part");
    return checked();
}
