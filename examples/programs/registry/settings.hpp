// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What the program is told on its command line.
#ifndef PEERKIT_REGISTRY_SETTINGS_HPP
#define PEERKIT_REGISTRY_SETTINGS_HPP

#include <peerkit/net/registry_server.hpp>
#include <peerkit/registry/registry_options.hpp>

#include <settings/command_line.hpp>

#include <chrono>
#include <cstddef>
#include <string>
#include <vector>

namespace registry_program {

using program_settings::exit_failed;
using program_settings::exit_ok;
using program_settings::refusal;

/// What a registry without --bind reports when it starts or checks its settings.
inline constexpr char const* loopback_note = "without --bind, the registry serves only this machine; "
                                             "see upgrade step \"Registry address\"";

struct settings {
    peerkit::net::http_server_options http;
    bool port_given = false;
    std::size_t polls = peerkit::net::registry_config{}.polls;
    peerkit::registry::registry_options options;
    std::string network = "peerkit";
    std::string root;    ///< "http://host:port"; of replicas
    std::string ca_file; ///< of the root's certificate; empty: what the system trusts
    std::string secret_file, client_token_file;
    std::string database, restore, snapshots;
    std::chrono::seconds snapshot_interval{3600};
    std::size_t snapshots_kept = 24;
    bool promote = false;
    bool quiet = false;
    bool check_only = false;
    std::vector<std::string> warnings{}; ///< about the settings, to be printed
};

/// Declares all settings. @param s has to outlive what is returned
program_settings::command_line declare_settings(settings& s);

/// Refuses settings that do not fit together or to this machine, and reads the files with secrets.
/// @param given what has read them @throws refusal
void check(settings& s, program_settings::reader const& given);

} // namespace registry_program

#endif
