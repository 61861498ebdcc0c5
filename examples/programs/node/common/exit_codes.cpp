// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Chooses the exit code for an error of the system.
#include "exit_codes.hpp"

#include <peerkit/sys/file.hpp>

#include <cerrno>

namespace node_program {

int code_of(int system_error) noexcept {
    if (peerkit::sys::means_no_room(system_error)) return exit_failed;
    switch (system_error) {
    case EIO:
    case ENOMEM:
    case EMFILE:
    case ENFILE: return exit_failed;
    default: return exit_bad_usage;
    }
}

} // namespace node_program
