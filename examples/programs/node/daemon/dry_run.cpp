// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Chooses the files of the state directory that --check needs.
#include "dry_run.hpp"

#include <string>
#include <vector>

namespace node_program {

void copy_state(run_settings& settings, program_settings::dry_run& trial) {
    if (settings.state_directory.empty()) return;
    std::vector<program_settings::dry_run::file_group> files{
        {"gossip_state."}, {"peerkit.sqlite"}, {"services.json"}, {"health.json"}};
    if (settings.registry.role) files.push_back({"registry.sqlite"});
    // Only its header can keep a map from opening. The rest may be gigabytes, and a node survives any damage to it.
    for (held_map const& map : settings.maps) files.push_back({map.name + ".", std::size_t{1} << 20U});
    settings.state_directory = trial.copy("--state-dir", settings.state_directory, files);
}

} // namespace node_program
