// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The command `revoke`.
#ifndef PEERKIT_NODE_REVOKE_HPP
#define PEERKIT_NODE_REVOKE_HPP

#include <node/common/settings.hpp>

#include <string>

namespace node_program {

struct revocation_settings {
    run_settings node{};     ///< has the identity, and joins the network for this
    std::string successor{}; ///< id of the node that takes its place; empty: none
};

/// Joins the network with an identity and gives it up for good.
/// @param given what has read the settings @returns the exit code @throws refusal
int revoke(revocation_settings& settings, program_settings::reader const& given);

} // namespace node_program

#endif
