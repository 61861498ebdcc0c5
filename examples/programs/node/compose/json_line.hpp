// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Finds the place where a text stops being JSON.
#ifndef PEERKIT_NODE_JSON_LINE_HPP
#define PEERKIT_NODE_JSON_LINE_HPP

#include <cstddef>
#include <string_view>

namespace node_program {

/// The line, from 1, on which the first fault in the structure of the document was noticed; 0 if that is not known.
std::size_t line_of_json_fault(std::string_view json);

} // namespace node_program

#endif
