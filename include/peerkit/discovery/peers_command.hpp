// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A discovery strategy for a program that prints a list of peers.
#ifndef PEERKIT_DISCOVERY_PEERS_COMMAND_HPP
#define PEERKIT_DISCOVERY_PEERS_COMMAND_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/explain.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/candidate.hpp>
#include <peerkit/discovery/candidate_filter.hpp>
#include <peerkit/discovery/detail/entry_lookup.hpp>
#include <peerkit/discovery/detail/entry_source.hpp>
#include <peerkit/discovery/effect.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/discovery/strategy.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

PEERKIT_BEGIN_NAMESPACE

namespace discovery {

/// Options of `peers_command`.
struct peers_command_options {
    std::vector<std::string> argv{};                    ///< the program, searched in PATH, and its arguments
    duration timeout = std::chrono::seconds{8};         ///< after this time the program is killed
    std::uint16_t default_port = default_gossip_port;   ///< for entries without a port
    own_identity self{};                                ///< left out by `drop_self`; a node needs none
    duration resolve_timeout = std::chrono::seconds{5}; ///< for each host name
    std::size_t max_entries = 1024;
    std::size_t max_bytes = std::size_t{1} << 20U; ///< limit for the output of the program
    peers_format format = peers_format::plain;     ///< never guessed from the text
    yaml_reader yaml = nullptr;                    ///< `discovery::libyaml`; required for YAML and JSON
};

/// Finds the peers that a program prints on standard output, written as `parse_peers` reads it. Use it for sources that
/// peerkit does not know. The program runs once in each run of the strategy, without a shell and with standard input
/// closed. It must end with exit status 0. If it prints nothing, there are no peers.
///
/// The last valid list stays in use if the program fails, takes too long, or prints an invalid entry. Host names are
/// looked up as in `static_list`.
///
/// @par Example
/// @code
/// config.discovery = discovery::peers_command::create({.argv = {"/usr/local/bin/list-peers", "--site", "a"}});
/// @endcode
class peers_command {
public:
    /// Makes the strategy.
    ///
    /// @par Errors
    /// `bad_option` for a missing program, a timeout that is not positive, or a default port of 0; `no_yaml_reader`.
    [[nodiscard]] PEERKIT_DECL static result<peers_command> create(peers_command_options options);

    /// Implements `DiscoveryStrategy`.
    /// @{
    [[nodiscard]] std::string_view name() const noexcept { return "command"; }
    void append_sources(std::vector<std::string>& out) const {
        std::string& source = out.emplace_back("command");
        for (std::string const& word : command_.argv) source.append(" ").append(word);
    }

    [[nodiscard]] PEERKIT_DECL step begin(time_point);

    [[nodiscard]] PEERKIT_DECL step resume(ticket which, outcome got, time_point now);
    /// @}

    /// Lets a run fail if a lookup has failed and the node drops all other candidates; see `set_candidate_check_in`.
    void set_candidate_check(candidate_check const& check) { source_.set_candidate_check(check); }

private:
    PEERKIT_DECL explicit peers_command(peers_command_options&& options);

    /// Returns " says: ..." with the first line that is not blank, or an empty text.
    [[nodiscard]] static std::string first_line(std::string_view text) {
        text.remove_prefix(std::min(text.find_first_not_of(" \t\r\n"), text.size()));
        text = text.substr(0, text.find_first_of("\r\n")).substr(0, 200);
        return text.empty() ? std::string{} : " says: " + printable(text);
    }

    run_command command_;
    entry_source source_;
};

} // namespace discovery

PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/discovery/detail/peers_command.ipp>
#endif

#endif
