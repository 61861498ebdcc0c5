// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Makes discovery strategies from text such as "provider=dns_name names=peers.example.org".
#ifndef PEERKIT_DISCOVERY_MAKE_STRATEGY_HPP
#define PEERKIT_DISCOVERY_MAKE_STRATEGY_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/any_strategy.hpp>
#include <peerkit/discovery/dns_name.hpp>
#include <peerkit/discovery/dns_pattern.hpp>
#include <peerkit/discovery/dns_service.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/discovery/mdns.hpp>
#include <peerkit/discovery/name_pattern.hpp>
#include <peerkit/discovery/peers_command.hpp>
#include <peerkit/discovery/peers_environment.hpp>
#include <peerkit/discovery/peers_file.hpp>
#include <peerkit/discovery/provider_schema.hpp>
#include <peerkit/discovery/provider_table.hpp>
#include <peerkit/discovery/static_list.hpp>
#include <peerkit/discovery/tailscale.hpp>

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE

namespace discovery {

/// Returns the providers of peerkit that need no registry. `registry::standard_providers` has all of them.
///
/// @par Example
/// @code
/// auto const providers = discovery::standard_providers();
/// for (auto const& one : providers.providers()) log(one.schema.name); // "none", "first_of", "all_of", "static", ...
/// @endcode
[[nodiscard]] PEERKIT_DECL provider_table standard_providers();

/// Makes the strategy that a text describes, with the providers of `standard_providers`.
///
/// @par Errors
/// Those of `provider_table::make`.
/// @par Example
/// @code
/// config.discovery = discovery::make_strategy("first_of(mdns, dns_name names=peers.example.org)", {.port = 9000});
/// @endcode
[[nodiscard]] PEERKIT_DECL result<any_strategy> make_strategy(std::string_view text, strategy_context const& context);

} // namespace discovery

PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/discovery/detail/make_strategy.ipp>
#endif

#endif
