// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Names of nodes that consist of a prefix and a number, for --node-id and for network files.
#ifndef PEERKIT_NODE_NUMBERED_NAME_HPP
#define PEERKIT_NODE_NUMBERED_NAME_HPP

#include <cstddef>
#include <string>
#include <string_view>

namespace node_program {

inline constexpr std::size_t most_nodes = 99; ///< names end with two digits

/// "lab03" of "lab" and 3.
inline std::string numbered_name(std::string_view prefix, std::size_t number) {
    return std::string{prefix} + (number < 10 ? "0" : "") + std::to_string(number);
}

} // namespace node_program

#endif
