// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The options of a registry client.
#ifndef PEERKIT_REGISTRY_CLIENT_OPTIONS_HPP
#define PEERKIT_REGISTRY_CLIENT_OPTIONS_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/candidate_filter.hpp>
#include <peerkit/discovery/error.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

/// Options of `client`.
struct client_options {
    /// Nodes with the same domain find each other. Each address of `tnr.DOMAIN` is tried as a registry. Empty: no
    /// domain.
    std::string domain{};
    std::vector<std::string> registries{}; ///< each "host", "host:port" or "https://host:port/path"
    /// Whether to try a registry on this machine first, at the usual port. Unset: only if `registries` is empty.
    std::optional<bool> integrated{};
    bool announced = true;    ///< at last tries the registries that other members use
    std::string remembered{}; ///< registry that worked before the restart, which is tried first; empty: none

    std::string token{};      ///< secret that registries require; sent only to those in `registries`
    std::string token_file{}; ///< file with the token, read again in each run; `token` must be empty then
    bool tls = false;         ///< uses HTTPS for all registries not written with "http://"
    std::string ca_file{};    ///< PEM file of trusted certificates; empty: those of the system
    std::string cert_file{};  ///< PEM file of a client certificate; empty: none
    std::string key_file{};   ///< PEM file with the key of the client certificate

    std::string found_by = "registry"; ///< how this node finds peers, as registries show it
    bool enroll = true;                ///< registers this node; false: only finds others
    /// The registry removes this node if it gets no renewal for this time, from 3 s to 24 h. The registry may choose
    /// another time.
    duration time_to_live = std::chrono::seconds{45};
    duration request_timeout = std::chrono::seconds{5}; ///< for one request
    /// If a registry has not answered after this time, the client asks a second one for the list, too.
    duration hedge_after = std::chrono::milliseconds{500};
    /// Upper limit of the first random delay after a failure; it doubles with each failure.
    duration backoff_first = std::chrono::milliseconds{500};
    /// Largest upper limit of a delay; never more than a quarter of `time_to_live`, so that a node that was cut off
    /// registers again soon.
    duration backoff_most = std::chrono::seconds{30};
    duration keep = std::chrono::hours{24}; ///< after a failure, the last good list is used for this time
    /// After this time, a list that has lost more than half of its nodes is requested again.
    duration second_look = std::chrono::seconds{3};
    std::size_t max_list = std::size_t{32} << 20U; ///< limit for the size of an answer in bytes
    std::size_t max_candidates = 4096;             ///< a longer list is cut
    discovery::own_identity self{};                ///< left out by `drop_self`; a node needs none
    std::uint64_t seed = 0;                        ///< for random delays; use a different one on each node
    /// Also sends the token to whatever listens at `tnr.DOMAIN` or, unless `tls` is set, on this machine.
    bool token_for_found = false;
};

/// Checks that the options are valid.
///
/// @par Errors
/// `bad_option`, or the error of an invalid domain. The field names the option.
/// @par Example
/// @code
/// auto valid = registry::check(registry::client_options{.time_to_live = 0s}); // bad_option, "ttl"
/// @endcode
[[nodiscard]] inline result<void> check(client_options const& o) {
    using discovery::discovery_error;
    auto const bad = [](char const* what) { return fail(discovery_error::bad_option, 0, what); };
    if (!o.domain.empty()) {
        auto const host = endpoint::parse("tnr." + o.domain, 1);
        if (!host) return fail(host.error().at(host.error().position(), "domain"));
        if (o.domain.find(':') != std::string::npos) return bad("domain");
    }
    if (o.time_to_live < std::chrono::seconds{3} || o.time_to_live > std::chrono::hours{24}) return bad("ttl");
    if (o.request_timeout <= duration::zero()) return bad("request_timeout");
    if (o.hedge_after <= duration::zero()) return bad("hedge_after");
    if (o.backoff_first <= duration::zero() || o.backoff_first > o.backoff_most) return bad("backoff");
    if (o.second_look <= duration::zero()) return bad("second_look");
    if (o.max_list == 0) return bad("max_list");
    if (o.max_candidates == 0) return bad("max_candidates");
    if (!o.token.empty() && !o.token_file.empty()) return bad("token_file");
    if (o.cert_file.empty() != o.key_file.empty()) return bad(o.key_file.empty() ? "key_file" : "cert_file");
    // A header must stay one.
    for (char const c : o.token) {
        if (static_cast<unsigned char>(c) < 0x21 || static_cast<unsigned char>(c) > 0x7e) return bad("token");
    }
    return {};
}

} // namespace registry
PEERKIT_END_NAMESPACE

#endif
