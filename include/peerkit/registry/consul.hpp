// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The registry protocol of Consul.
#ifndef PEERKIT_REGISTRY_CONSUL_HPP
#define PEERKIT_REGISTRY_CONSUL_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/description.hpp>
#include <peerkit/core/detail/base64.hpp>
#include <peerkit/core/detail/json_writer.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/candidate.hpp>
#include <peerkit/discovery/candidate_filter.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/registry/protocol.hpp>
#include <peerkit/wire/record.hpp>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

class json_reply;

/// Options of `consul`.
struct consul_options {
    std::string service = "peerkit"; ///< name of the service: letters, digits and '-'
};

/// A `RegistryProtocol` for Consul. Each node is an instance of one service with a TTL check, which the node renews.
/// Use the Consul agent on the machine of the node: the agent that is asked keeps the registration. Not thread-safe.
///
/// The client's token is sent as `X-Consul-Token`. It needs the permission `service:write` for the service to register,
/// and `service:read` and `node:read` to find other nodes. Consul leaves out nodes that a token may not read; the
/// client reports that as a notice.
///
/// @par Example
/// @code
/// config.discovery = registry::client<registry::consul>::create({.registries = {"127.0.0.1"}, .token = secret});
/// @endcode
class consul {
public:
    /// Makes, moves and destroys the protocol.
    /// @{
    PEERKIT_DECL explicit consul(consul_options options = {});
    PEERKIT_DECL consul(consul&&) noexcept;
    PEERKIT_DECL consul& operator=(consul&&) noexcept;
    PEERKIT_DECL ~consul();
    /// @}

    /// Implements `RegistryProtocol`.
    /// @{
    [[nodiscard]] std::string_view name() const noexcept { return "consul"; }
    [[nodiscard]] std::string_view scope() const noexcept { return options_.service; }
    [[nodiscard]] std::uint16_t default_port() const noexcept { return 8500; }
    [[nodiscard]] std::uint16_t default_tls_port() const noexcept { return 8501; }

    [[nodiscard]] PEERKIT_DECL std::optional<discovery::http_request> request(client_task task, registrant const& who);

    [[nodiscard]] PEERKIT_DECL client_answer answer(client_task task, discovery::http_reply const& reply,
                                                    registrant const& who);

    void forget() noexcept {}
    /// @}

private:
    static constexpr std::size_t part_size = 512, most_parts = 3; // of a record in Base64
    static_assert(base64_size(limits::described) <= part_size * most_parts);
    static constexpr std::string_view part_key = "peerkit-record-";

    [[nodiscard]] PEERKIT_DECL std::string registration(wire::record_view record, std::string const& id,
                                                        registrant const& who) const;

    // ---- Answers ---------------------------------------------------------------------------------------------------

    /// Errors are a line of text.
    [[nodiscard]] PEERKIT_DECL client_answer refusal(client_task task, discovery::http_reply const& reply) const;

    [[nodiscard]] PEERKIT_DECL client_answer take_list(discovery::http_reply const& reply, registrant const& who);

    static constexpr std::size_t most_told = 3, longest_told = 60; ///< instances in a message, characters of each
    static constexpr duration least_behind = std::chrono::seconds{1};

    struct instance;

    consul_options options_;
    std::unique_ptr<json_reply> json_; // so that this header does not need simdjson
    std::uint64_t index_ = 0;          ///< of the last list; 0: there was none
    bool registered_ = false;          ///< in this task: the check is to be passed
};

static_assert(check_protocol<consul>());

} // namespace registry
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/registry/detail/consul.ipp>
#endif

#endif
