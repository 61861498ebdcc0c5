// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Commands that list members and services.
#ifndef PEERKIT_NODE_LISTS_HPP
#define PEERKIT_NODE_LISTS_HPP

#include "api_client.hpp"

#include <cstdint>
#include <string>

namespace node_program {

// Each function returns the exit code. All throw `refusal`.

/// Which members, or services of members, to print. Empty texts and 0 choose nothing.
struct member_request {
    api_target api{};
    std::string filter{}, name{}, role{}, service{};
    std::string states{}; ///< with commas between them
    std::uint16_t nearest = 0;
    bool passing = false;
    bool stable = false;
    bool departed = false; ///< dead members and those that left as well
    bool json = false;     ///< as the API answers, not as a table
};
/// For a choice without members: prints on standard error which of its names no member has.
void explain_empty_choice(member_request const& which);

/// Prints the members that a node knows. A last line, on standard error, counts the departed ones that it leaves out.
int print_members(member_request const& which);
/// Prints the services of members, those with problems first.
int print_services(member_request const& which);

} // namespace node_program

#endif
