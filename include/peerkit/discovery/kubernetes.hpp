// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A discovery strategy for the pods of a service in Kubernetes.
#ifndef PEERKIT_DISCOVERY_KUBERNETES_HPP
#define PEERKIT_DISCOVERY_KUBERNETES_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/candidate_filter.hpp>
#include <peerkit/discovery/detail/endpoint_slices.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/discovery/strategy.hpp>

#include <array>
#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace discovery {

/// Options of `kubernetes`. In a pod, only `service` is needed.
struct kubernetes_options {
    std::string service{};
    std::string name_space{};                 ///< of the service; empty: that of this pod
    std::string port_name = "gossip";         ///< the port of the service that nodes use; empty: always `port`
    std::uint16_t port = default_gossip_port; ///< if the service has no port with that name
    /// The API server, as "https://host:port"; empty: the one in the variables of this pod. With "http://", as for
    /// `kubectl proxy`, the strategy sends no token.
    std::string server{};
    /// The directory with the files `token`, `ca.crt` and `namespace`.
    std::string account = "/var/run/secrets/kubernetes.io/serviceaccount";
    duration request_timeout = std::chrono::seconds{5};
    own_identity self{}; ///< left out by `drop_self`; a node needs none
};

/// Finds the pods of a service by listing its EndpointSlices. The service account needs the permission `list` for
/// `endpointslices` of the group `discovery.k8s.io`, and the node needs an HTTP client (`node_config::http`).
///
/// Pods that are not ready are candidates, so a cluster forms from a cold start; pods that terminate are not. Each
/// candidate has the name of its pod, and the labels `zone` and `node`. The strategy reads the token in each run,
/// because Kubernetes replaces it.
///
/// After status 429 or 5xx with `Retry-After`, runs fail without a request until that delay, at most ten minutes, has
/// passed. The node then runs the strategy again.
///
/// @par Example
/// @code
/// config.discovery = discovery::kubernetes::create({.service = "db"});
/// @endcode
class kubernetes {
public:
    /// Makes the strategy.
    ///
    /// @par Errors
    /// `missing_option` without a service; `bad_option` with the name of an option that Kubernetes would not accept.
    [[nodiscard]] PEERKIT_DECL static result<kubernetes> create(kubernetes_options options);

    /// Implements `DiscoveryStrategy`.
    /// @{
    [[nodiscard]] std::string_view name() const noexcept { return "kubernetes"; }
    void append_sources(std::vector<std::string>& out) const {
        out.push_back("kubernetes " + options_.server + ' ' + options_.name_space + ' ' + options_.service + ' ' +
                      std::to_string(options_.port));
    }
    [[nodiscard]] PEERKIT_DECL step begin(time_point now);
    [[nodiscard]] PEERKIT_DECL step resume(ticket which, outcome got, time_point now);
    /// @}

private:
    /// The tickets of a run.
    enum part : ticket { server_host, server_port, token, own_name_space, page };
    static constexpr unsigned most_pages = 100;

    explicit kubernetes(kubernetes_options&& options)
        : options_{std::move(options)}, slices_{options_.port_name, options_.port} {}

    [[nodiscard]] PEERKIT_DECL step take_setting(ticket which, outcome const& got);
    [[nodiscard]] PEERKIT_DECL step ask_for_page(std::string_view continuation);
    [[nodiscard]] PEERKIT_DECL step take_page(outcome const& got, time_point now);
    [[nodiscard]] PEERKIT_DECL step take_refusal(http_reply const& reply, time_point now);
    [[nodiscard]] PEERKIT_DECL step finish();
    [[nodiscard]] PEERKIT_DECL std::string server() const;
    [[nodiscard]] PEERKIT_DECL std::string path_of(ticket which) const;
    [[nodiscard]] PEERKIT_DECL static step failure(error const& why, std::string const& about);

    kubernetes_options options_;
    std::array<std::string, page> settings_{}; ///< of this run, by ticket
    unsigned awaited_ = 0;                     ///< of those
    unsigned pages_ = 0;                       ///< asked for in this run
    endpoint_slices slices_;
    time_point retry_at_ = time_point::min(); ///< from `Retry-After`: no request is sent before this time
    unsigned retry_status_ = 0;               ///< the HTTP status that came with it
    std::string retry_reason_;                ///< and the server's explanation
};

static_assert(check_strategy<kubernetes>());

} // namespace discovery
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/discovery/detail/kubernetes.ipp>
#endif

#endif
