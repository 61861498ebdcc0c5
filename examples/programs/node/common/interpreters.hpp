// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Recognizes commands that would execute their standard input.
#ifndef PEERKIT_NODE_INTERPRETERS_HPP
#define PEERKIT_NODE_INTERPRETERS_HPP

#include <span>
#include <string>

namespace node_program {

/// Whether a command is a well-known shell or interpreter that would read its code from standard input, such as
/// `sh -e`, `python3 -` or `sudo -u app bash`. Follows symbolic links and runs nothing.
///
/// This catches mistakes and is not a sandbox: it cannot tell what a script or an unknown program does with its input.
[[nodiscard]] bool executes_stdin(std::span<std::string const> argv);

} // namespace node_program

#endif
