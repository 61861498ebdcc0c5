// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The registry protocol of etcd.
#ifndef PEERKIT_REGISTRY_ETCD_HPP
#define PEERKIT_REGISTRY_ETCD_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/detail/base64.hpp>
#include <peerkit/core/detail/json_writer.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/candidate.hpp>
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
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

class json_reply;

/// Options of `etcd`.
struct etcd_options {
    std::string prefix = "/peerkit/"; ///< of all keys; domain and id of the node follow
    /// The name to log in with. If it is empty, the node logs in with a client's token of the form "user:password", and
    /// sends any other token as it is.
    std::string user{};
    std::string password{}; ///< of the user; empty: the client's token, which can come from a file
};

/// A `RegistryProtocol` for etcd 3.4 and later. Each node is a key with a lease, so it disappears if the node stops
/// renewing it. The protocol uses the JSON gateway of etcd, which is enabled by default. Not thread-safe.
///
/// @par Example
/// @code
/// config.discovery = registry::client<registry::etcd>::create(
///     {.registries = {"10.0.0.5", "10.0.0.6"}}, registry::etcd{{.user = "peerkit", .password = secret}});
/// @endcode
class etcd {
public:
    /// Makes, moves and destroys the protocol.
    /// @{
    PEERKIT_DECL explicit etcd(etcd_options options = {});
    PEERKIT_DECL etcd(etcd&&) noexcept;
    PEERKIT_DECL etcd& operator=(etcd&&) noexcept;
    PEERKIT_DECL ~etcd();
    /// @}

    /// Implements `RegistryProtocol`.
    /// @{
    [[nodiscard]] std::string_view name() const noexcept { return "etcd"; }
    [[nodiscard]] std::string_view scope() const noexcept { return options_.prefix; }
    [[nodiscard]] std::uint16_t default_port() const noexcept { return 2379; }
    [[nodiscard]] bool has_credentials() const noexcept { return !options_.user.empty() || !options_.password.empty(); }

    [[nodiscard]] PEERKIT_DECL std::optional<discovery::http_request> request(client_task task, registrant const& who);

    [[nodiscard]] PEERKIT_DECL client_answer answer(client_task task, discovery::http_reply const& reply,
                                                    registrant const& who);

    void forget() noexcept { lease_.clear(); }
    /// @}

private:
    static constexpr std::size_t longest_token = 4096;

    /// Whether requests to this registry need a login with a name and a password.
    [[nodiscard]] PEERKIT_DECL bool logs_in_at(registrant const& who) const noexcept;
    [[nodiscard]] bool needs_token() const noexcept { return logs_in_ && token_.empty() && !auth_is_off_; }
    [[nodiscard]] PEERKIT_DECL std::string prefix_of(registrant const& who) const;
    /// Every key that begins with the prefix: up to the same with its last byte one higher.
    PEERKIT_DECL void write_range(json_writer& body, registrant const& who) const;

    // ---- Answers ---------------------------------------------------------------------------------------------------

    /// Errors of the gateway are {"error":text,"code":number} up to etcd 3.5 and {"message":text,"code":number} since;
    /// in streams all of that is inside `error`. Errors from before the gateway are plain text. The codes are gRPC's.
    [[nodiscard]] PEERKIT_DECL client_answer refusal(client_task task, discovery::http_reply const& reply);
    [[nodiscard]] PEERKIT_DECL client_answer take_token(std::string_view body);
    [[nodiscard]] PEERKIT_DECL client_answer take_lease(std::string_view body);
    /// If the lease has expired, the answer has no time to live. A stream can have an error after status 200.
    [[nodiscard]] PEERKIT_DECL client_answer take_renewal(discovery::http_reply const& reply);

    [[nodiscard]] PEERKIT_DECL client_answer take_range(std::string_view body, registrant const& who);

    etcd_options options_;
    std::unique_ptr<json_reply> json_; // so that this header does not need simdjson
    std::string token_;                ///< fetched for the user
    bool logs_in_ = false;             ///< `logs_in_at` of the present request or answer
    bool auth_is_off_ = false;         ///< etcd has said so, and has not asked for a user since
    bool renewed_token_ = false;       ///< in this task
    std::string lease_;                ///< digits; empty: none
    duration life_{};                  ///< of the lease
    bool granted_ = false;             ///< the lease, in this task
    bool put_ = false;                 ///< the announcement, in this task

    // The last list.
    std::string listed_prefix_;
    std::uint64_t revision_ = 0; ///< 0: there was none
    std::uint64_t newest_ = 0;   ///< of the keys
    std::size_t count_ = 0;
    bool is_missing_ = false; ///< it lacks the announcement of this node, so a renewal puts that again
};

static_assert(check_protocol<etcd>());

} // namespace registry
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/registry/detail/etcd.ipp>
#endif

#endif
