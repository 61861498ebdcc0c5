// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The command `rotate-key`.
#ifndef PEERKIT_NODE_ROTATE_KEY_HPP
#define PEERKIT_NODE_ROTATE_KEY_HPP

#include <node/common/settings.hpp>

#include <chrono>
#include <string>

namespace node_program {

struct rotation_settings {
    run_settings node{}; ///< joins the network for this
    std::string new_key_file{};
    bool everyone = false;              ///< the members have no access lists
    std::chrono::seconds patience{300}; ///< for members that are away, do not answer or refuse
};

/// Joins the network, changes the key of all members, prints what became of them, and leaves.
/// @param given what has read the settings @returns the exit code @throws refusal
int rotate_key(rotation_settings& settings, program_settings::reader const& given);

} // namespace node_program

#endif
