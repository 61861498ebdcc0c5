// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A discovery strategy for a file with a list of peers.
#ifndef PEERKIT_DISCOVERY_PEERS_FILE_HPP
#define PEERKIT_DISCOVERY_PEERS_FILE_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/candidate.hpp>
#include <peerkit/discovery/candidate_filter.hpp>
#include <peerkit/discovery/detail/entry_lookup.hpp>
#include <peerkit/discovery/detail/entry_source.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/discovery/strategy.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <variant>

PEERKIT_BEGIN_NAMESPACE

namespace discovery {

/// Options of `peers_file`.
struct peers_file_options {
    std::string path{};
    std::uint16_t default_port = default_gossip_port;   ///< for entries without a port
    own_identity self{};                                ///< left out by `drop_self`; a node needs none
    duration resolve_timeout = std::chrono::seconds{5}; ///< for each host name
    std::size_t max_entries = 1024;
    std::size_t max_bytes = std::size_t{1} << 20U; ///< limit for the size of the file
    /// None: YAML for a path that ends in `.yaml` or `.yml`, JSON for `.json`, and plain for any other.
    std::optional<peers_format> format{};
    yaml_reader yaml = nullptr; ///< `discovery::libyaml`; required for YAML and JSON
};

/// Finds the peers of a file, written as `parse_peers` reads it. The file may change while the node runs; the strategy
/// notices that within about a second.
///
/// The last valid list stays in use while the file is missing, unreadable, blank, too large or has an invalid entry.
/// Before there was a valid list, the valid entries are used, and a file that cannot be read makes the run fail. Host
/// names are looked up as in `static_list`. To replace the whole list at once, write another file and rename it.
///
/// @par Example
/// @code
/// config.discovery = discovery::peers_file::create({.path = "/etc/peerkit/peers.txt"});
/// @endcode
class peers_file {
public:
    /// Makes the strategy.
    ///
    /// @par Errors
    /// `bad_option` for an empty path or a default port of 0; `no_yaml_reader`.
    [[nodiscard]] PEERKIT_DECL static result<peers_file> create(peers_file_options options);

    /// Implements `DiscoveryStrategy`.
    /// @{
    [[nodiscard]] std::string_view name() const noexcept { return "file"; }
    void append_sources(std::vector<std::string>& out) const { out.push_back("file " + path_); }

    [[nodiscard]] PEERKIT_DECL step begin(time_point);

    [[nodiscard]] PEERKIT_DECL step resume(ticket which, outcome got, time_point now);
    /// @}

    /// Lets a run fail if a lookup has failed and the node drops all other candidates; see `set_candidate_check_in`.
    void set_candidate_check(candidate_check const& check) { source_.set_candidate_check(check); }

private:
    PEERKIT_DECL explicit peers_file(peers_file_options&& options);

    [[nodiscard]] PEERKIT_DECL step take(outcome const& got, time_point now);

    std::string path_;
    std::size_t max_bytes_;
    entry_source source_;
    std::optional<file_stamp> stamp_; ///< of what was read in this run; none: the file was not there
    bool watched_ = false;
};

} // namespace discovery

PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/discovery/detail/peers_file.ipp>
#endif

#endif
