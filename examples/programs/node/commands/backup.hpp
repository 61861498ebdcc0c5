// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Commands that back up a map to a local file, and restore it.
#ifndef PEERKIT_NODE_BACKUP_HPP
#define PEERKIT_NODE_BACKUP_HPP

#include <string>

#include "api_client.hpp"

namespace node_program {

struct backup_request {
    api_target api{};
    std::string map{};
    std::string file{};
    bool uses_pipe = false; ///< standard output or input, instead of `file`
};

int back_up_map(backup_request const& request);
int restore_map(backup_request const& request);

} // namespace node_program

#endif
