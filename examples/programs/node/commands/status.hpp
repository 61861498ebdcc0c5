// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Commands that show how a node is: status and info.
#ifndef PEERKIT_NODE_STATUS_HPP
#define PEERKIT_NODE_STATUS_HPP

#include "api_client.hpp"

#include <cstdint>

namespace node_program {

// Each function returns the exit code. All throw `refusal`.

/// `usual`: words on a terminal; JSON in a pipe, where scripts expect it.
enum class status_format : std::uint8_t { usual, text, json };

struct status_request {
    api_target api{};
    status_format format = status_format::usual;
};
/// Prints the problems of a node and its cluster. @returns `exit_ok` if the node itself is well and ready
int print_status(status_request const& which);
/// Prints what a node says of itself.
int print_info(api_target const& api);

} // namespace node_program

#endif
