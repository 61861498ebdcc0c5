// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The exit codes of peerkit-node, and the refusal that ends a command with one.
#ifndef PEERKIT_NODE_EXIT_CODES_HPP
#define PEERKIT_NODE_EXIT_CODES_HPP

#include <peerkit/core/error.hpp>

#include <settings/reader.hpp>

#include <string>

namespace node_program {

using program_settings::exit_bad_usage;
using program_settings::exit_failed;
using program_settings::exit_ok;
using program_settings::plain_text;
using program_settings::refusal;
using program_settings::refuse;
using program_settings::refuse_mistake;

/// Exit codes that only a node has.
enum node_exit_code : int {
    exit_hurried = 3,   ///< told to stop a second time: stopped without a leave message
    exit_revoked = 4,   ///< the identity of the node was revoked, so starting it again does not help
    exit_sole_copy = 5, ///< stopped before handing off keys that no other node has
};

[[noreturn]] inline void refuse(std::string const& flag, peerkit::error const& why) {
    refuse(flag + ": " + plain_text(why));
}

/// Which exit code says why the system refused to make a file: a wrong path is the user's to mend, a full disk is not.
[[nodiscard]] int code_of(int system_error) noexcept;

} // namespace node_program

#endif
