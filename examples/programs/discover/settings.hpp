// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What the program is told on its command line.
#ifndef PEERKIT_DISCOVER_SETTINGS_HPP
#define PEERKIT_DISCOVER_SETTINGS_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/discovery/provider.hpp>

#include <settings/command_line.hpp>

#include <chrono>
#include <cstdint>
#include <string>

namespace discover_program {

/// Exit codes of a search, as --help lists them.
enum exit_code : int {
    exit_found = 0,  ///< at least one peer was found
    exit_nobody = 1, ///< no peer was found, or the search failed
};

using program_settings::refusal; ///< ends the program with `exit_bad_usage`

struct settings {
    std::string text;                                     ///< of the strategy
    peerkit::discovery::provider_text strategy{};         ///< the same, known to be one that can be made
    std::string servers;                                  ///< name servers; empty: the system's resolver
    std::uint16_t port = peerkit::default_gossip_port;    ///< of peers without one
    std::uint16_t own_port = 0;                           ///< the node to be left out; 0: none
    peerkit::duration timeout = std::chrono::seconds{30}; ///< of a run; zero: none
    peerkit::duration interval = std::chrono::seconds{60};
    bool watch = false;
    bool json = false;
    bool providers = false; ///< print them and exit
    bool check_only = false;
};

/// Declares all settings. @param s has to outlive what is returned
program_settings::command_line declare_settings(settings& s);

/// Reads the strategy, unless only --providers is given. @param given what has read the settings @throws refusal
void check(settings& s, program_settings::reader const& given);

/// What --providers prints.
std::string list_providers();

} // namespace discover_program

#endif
