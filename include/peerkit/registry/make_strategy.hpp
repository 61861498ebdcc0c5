// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Makes discovery strategies from text, registries included.
#ifndef PEERKIT_REGISTRY_MAKE_STRATEGY_HPP
#define PEERKIT_REGISTRY_MAKE_STRATEGY_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/any_strategy.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/discovery/make_strategy.hpp>
#include <peerkit/discovery/provider_schema.hpp>
#include <peerkit/discovery/provider_table.hpp>
#include <peerkit/registry/client.hpp>
#include <peerkit/registry/client_options.hpp>
#include <peerkit/registry/consul.hpp>
#include <peerkit/registry/etcd.hpp>
#include <peerkit/registry/peerkit_http.hpp>

#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

/// Returns the providers of `discovery::standard_providers`, and `registry`, `etcd` and `consul`.
///
/// @par Example
/// @code
/// auto peers = registry::standard_providers().make("first_of(etcd servers=10.0.0.5, mdns)", {.port = 9000});
/// @endcode
[[nodiscard]] PEERKIT_DECL discovery::provider_table standard_providers();

/// Makes the strategy that a text describes, with the providers of `standard_providers`.
///
/// @par Errors
/// Those of `discovery::provider_table::make`.
/// @par Example
/// @code
/// config.discovery = registry::make_strategy("etcd servers=10.0.0.5,10.0.0.6", {.port = 9000, .seed = rng()});
/// @endcode
[[nodiscard]] PEERKIT_DECL result<discovery::any_strategy> make_strategy(std::string_view text,
                                                                         discovery::strategy_context const& context);

} // namespace registry
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/registry/detail/make_strategy.ipp>
#endif

#endif
