// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Builds a node's signing, sealing and random number policies from its configuration.
#ifndef PEERKIT_NODE_IO_CRYPTO_POLICIES_HPP
#define PEERKIT_NODE_IO_CRYPTO_POLICIES_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/core/network_id.hpp>
#include <peerkit/crypto/identity.hpp>
#include <peerkit/crypto/key_file.hpp>
#include <peerkit/crypto/network_key.hpp>
#include <peerkit/crypto/network_name.hpp>
#include <peerkit/crypto/secure_rng.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/policy_objects.hpp>
#include <peerkit/io/error.hpp>
#include <peerkit/net/node_config.hpp>

#include <concepts>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

template <typename Sealing>
concept KeyedSealing = std::constructible_from<Sealing, crypto::network_key const&>;
template <typename Sealing>
concept ConfigurableSealing = KeyedSealing<Sealing> || std::constructible_from<Sealing, network_id const&>;

/// Takes the identity from the configuration or its file, or generates one.
[[nodiscard]] inline result<crypto::ed25519_identity> identity_from(node_config& config) {
    if (config.identity) return std::move(*config.identity);
    if (config.identity_file.empty()) return crypto::ed25519_identity::generate();
    return crypto::load_or_create_identity(config.identity_file);
}

/// Builds the sealing policy from the configured keys, reading `key_file` if it is set.
template <ConfigurableSealing Sealing>
[[nodiscard]] result<Sealing> sealing_from(node_config& config) {
    if constexpr (KeyedSealing<Sealing>) {
        if (!config.key_file.empty()) {
            auto keys = crypto::load_network_keys(config.key_file);
            if (!keys) return fail(keys.error());
            config.key = std::move(keys->first);
            config.other_key = std::move(keys->other);
        }
        if (!config.key) return fail(net_error::no_key);
        Sealing sealing{*config.key};
        if (!config.other_key) return sealing;
        if constexpr (requires { sealing.install(*config.other_key); }) {
            if (auto const installed = sealing.install(*config.other_key); !installed) return fail(installed.error());
            return sealing;
        } else {
            return fail(net_error::unwanted_key);
        }
    } else {
        if (config.key || config.other_key || !config.key_file.empty()) return fail(net_error::unwanted_key);
        return Sealing{crypto::network_id_of(config.network)};
    }
}

/// Returns true if each of the three policies is among `Objects` or can be built from a configuration.
template <typename Policies, typename... Objects>
consteval bool check_crypto_policies() {
    using gossip::detail::occurrences;
    constexpr bool are_available =
        occurrences<typename Policies::signing, crypto::ed25519_identity, Objects...> != 0 &&
        occurrences<typename Policies::rng, crypto::secure_rng, Objects...> != 0 &&
        (occurrences<typename Policies::sealing, Objects...> != 0 || ConfigurableSealing<typename Policies::sealing>);
    static_assert(are_available, "peerkit: a custom signing, sealing or random number policy cannot be built from the "
                                 "configuration, so pass an object after it; see docs/policies.md");
    return are_available;
}

/// Returns the signing, sealing or random number policy: the object of that type, or else the configured one.
template <typename Policy, typename... Objects>
[[nodiscard]] result<Policy> crypto_policy([[maybe_unused]] node_config& config, [[maybe_unused]] Objects&... objects) {
    if constexpr (gossip::detail::occurrences<Policy, Objects...> != 0)
        return gossip::detail::take_policy<Policy>(objects...);
    else if constexpr (std::same_as<Policy, crypto::ed25519_identity>)
        return identity_from(config);
    else if constexpr (std::same_as<Policy, crypto::secure_rng>)
        return crypto::secure_rng::make();
    else
        return sealing_from<Policy>(config);
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
