// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Where a node finds the servers of its registry.
#ifndef PEERKIT_REGISTRY_DETAIL_SERVER_SEARCH_HPP
#define PEERKIT_REGISTRY_DETAIL_SERVER_SEARCH_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/candidate_filter.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/registry/client_options.hpp>
#include <peerkit/registry/detail/server_list.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

/// Finds registries: the one on this machine (at the usual port or one of the next), each address of `tnr.<domain>`
/// (AAAA first), the configured ones, and those that members announce. Not thread-safe.
///
/// Members announce a registry as "host:port". The text begins with "etcd://" if the registry has another protocol than
/// peerkit's own, and with "registry+tls://" or "etcd+tls://" if it uses TLS. Registries with other protocols are
/// ignored.
class server_search {
public:
    static constexpr std::size_t most_announced = 8;
    static constexpr std::uint16_t integrated_ports = 3;
    static constexpr duration look_up_again =
        std::chrono::minutes{5}; ///< longest time between lookups; the TTL may shorten it ...
    static constexpr duration look_up_least = std::chrono::seconds{30}; ///< ... to this
    static constexpr duration after_failure = std::chrono::seconds{5};  ///< if no registry has answered

    /// @param o options; the domain without a final dot
    /// @param protocol its name; "registry" is peerkit's own
    /// @param tls_port the default port with TLS; 0: `default_port`
    /// @par Errors
    /// `bad_option` with the field `registries`, `remembered` or `domain`
    [[nodiscard]] PEERKIT_DECL static result<server_search> make(client_options const& o, std::string_view protocol,
                                                                 std::uint16_t default_port,
                                                                 std::uint16_t tls_port = 0);

    [[nodiscard]] server_list& servers() noexcept { return servers_; }
    /// Returns the name to look up, without the final dot; empty without a domain.
    [[nodiscard]] std::string const& name() const noexcept { return name_; }

    /// Returns the lookup that is due, if any.
    [[nodiscard]] PEERKIT_DECL std::optional<discovery::resolve_name> look_up(time_point now) const;
    /// Takes the outcome of a lookup, and returns why it has failed. A failed one does not change the list.
    [[nodiscard]] PEERKIT_DECL std::optional<error> looked_up(discovery::outcome const& got, time_point now);
    /// No registry has answered, so the name is looked up again soon.
    PEERKIT_DECL void look_again() noexcept;

    /// Returns whether a registry may receive the client's credentials. One that is only remembered or announced never
    /// may, because any member can announce a registry.
    [[nodiscard]] PEERKIT_DECL bool is_trusted(server_address const& which) const noexcept;
    /// Returns whether `is_trusted` can hold for any registry.
    [[nodiscard]] PEERKIT_DECL bool can_trust_any() const noexcept;

    /// Takes the registries that members announce, from `discovery::read_announcement`.
    PEERKIT_DECL void take_announced(std::vector<std::string> const& texts);
    /// Returns whether nodes on other machines can use the address, too.
    [[nodiscard]] PEERKIT_DECL static bool can_be_shared(server_address const& which) noexcept;
    /// Returns the text that announces a registry.
    [[nodiscard]] PEERKIT_DECL std::string text_of(server_address const& which) const;
    /// Reads such a text. Returns none for another protocol or an invalid text.
    [[nodiscard]] PEERKIT_DECL std::optional<server_address> from_text(std::string_view text) const;

private:
    PEERKIT_DECL server_search(client_options const& o, std::string_view protocol, std::uint16_t port,
                               std::uint16_t tls_port);
    [[nodiscard]] PEERKIT_DECL std::string prefix(bool tls) const;

    std::string protocol_;
    std::uint16_t port_, tls_port_;
    bool tls_, announced_, trusts_found_;
    std::string name_;
    server_list servers_;
    time_point look_up_at_ = time_point::min();
    std::optional<time_point> looked_up_at_;
};

} // namespace registry
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/registry/detail/server_search.ipp>
#endif

#endif
