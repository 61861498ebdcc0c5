// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The servers of a registry that a client knows, in the order in which it tries them.
#ifndef PEERKIT_REGISTRY_DETAIL_SERVER_LIST_HPP
#define PEERKIT_REGISTRY_DETAIL_SERVER_LIST_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

/// How a node has found a registry, in the order in which it asks them.
enum class server_source : std::uint8_t {
    integrated, ///< on this machine
    domain,     ///< an address of `tnr.<domain>`
    configured, ///< written by the user
    remembered, ///< used in an earlier run
    announced,  ///< used by other members
};

/// The address of a registry.
struct server_address {
    endpoint where{};
    bool tls = false;
    server_source source = server_source::configured;
    std::string path{}; ///< in front of each request's path, as behind a gateway: "/consul"

    /// Reads "host" or "host:port", also with "http://" or "https://" before it, and then with a path behind it.
    /// @param tls whether to use TLS if the text does not say it
    /// @param tls_port the default port with TLS; 0: `default_port`
    /// @par Errors
    /// Those of `endpoint::parse`.
    [[nodiscard]] PEERKIT_DECL static result<server_address> parse(std::string_view text, std::uint16_t default_port,
                                                                   bool tls, server_source source,
                                                                   std::uint16_t tls_port = 0);
    /// Returns the address as in "https://[2001:db8::7]:8000".
    [[nodiscard]] std::string origin() const { return (tls ? "https://" : "http://") + where.to_string(); }
    /// Returns the same with the path.
    [[nodiscard]] std::string url() const { return origin() + path; }

    /// Returns whether both are the same registry, however it was found.
    [[nodiscard]] bool same(server_address const& other) const noexcept {
        return tls == other.tls && where == other.where && path == other.path;
    }
};

/// The registries, by source. A registry that has answered is asked first from then on. One that has failed is not
/// asked for a while, longer with each failure, unless there is no other. If several sources name a registry, it is
/// asked once, and stays as long as one of them names it. Not thread-safe.
class server_list {
public:
    static constexpr std::size_t most = 64; ///< number for one source; further ones are left out
    static constexpr duration rest_first = std::chrono::seconds{5}; ///< pause after a failure; doubles ...
    static constexpr duration rest_most = std::chrono::minutes{2};  ///< ... up to this
    static constexpr duration longest_retry_after =
        std::chrono::minutes{10}; ///< limit for pauses that registries ask for

    /// Replaces the registries of one source. Keeps what is known of those that another source names, too.
    PEERKIT_DECL void replace(server_source source, std::vector<server_address> with);

    /// Returns the registries to ask now: first the one that has answered last, then the others by source. Announced
    /// ones come after all others in any case. Leaves out those that have failed lately, unless all have, and those
    /// that have asked for a pause.
    [[nodiscard]] PEERKIT_DECL std::vector<server_address> order(time_point now) const;

    /// Records that a registry has answered.
    PEERKIT_DECL void worked(server_address const& which);
    /// Records that a registry has not answered, or not like a registry.
    PEERKIT_DECL void failed(server_address const& which, time_point now);
    /// Records that a registry has asked for a pause.
    PEERKIT_DECL void closed(server_address const& which, duration pause, time_point now);
    /// The registry to ask first; it need not be in the list yet.
    void prefer(server_address which) { preferred_ = std::move(which); }

    /// Returns when the first of the requested pauses ends; `never` if there are none.
    [[nodiscard]] PEERKIT_DECL time_point opens(time_point now) const noexcept;
    /// Returns whether this source names the registry.
    [[nodiscard]] PEERKIT_DECL bool has(server_address const& which, server_source source) const noexcept;
    /// Returns the number of entries. A registry that two sources name counts twice.
    [[nodiscard]] std::size_t size() const noexcept { return rows_.size(); }

private:
    struct row {
        server_address address;
        std::uint32_t failures = 0; ///< in a row
        time_point rests_until = time_point::min();
        time_point closed_until = time_point::min();
    };

    std::vector<row> rows_; ///< sorted by source; entries of one registry have the same state
    server_address preferred_{};
};

} // namespace registry
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/registry/detail/server_list.ipp>
#endif

#endif
