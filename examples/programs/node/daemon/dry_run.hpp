// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What a node uses under --check in place of its ports and its state directory, which a running node may hold.
#ifndef PEERKIT_NODE_DRY_RUN_HPP
#define PEERKIT_NODE_DRY_RUN_HPP

#include <node/common/settings.hpp>

#include <settings/dry_run.hpp>

#include <cstdint>

namespace node_program {

/// Returns `port` itself, except under --check.
[[nodiscard]] inline std::uint16_t listening_port(run_settings const& settings, peerkit::ip_address const& address,
                                                  std::uint16_t port) {
    return settings.check_only ? program_settings::dry_run::port_for(address, port) : port;
}

/// Points the settings at a copy of the files that a start reads from --state-dir.
void copy_state(run_settings& settings, program_settings::dry_run& trial);

} // namespace node_program

#endif
