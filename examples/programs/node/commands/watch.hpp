// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Commands that look closely at members and events.
#ifndef PEERKIT_NODE_WATCH_HPP
#define PEERKIT_NODE_WATCH_HPP

#include "api_client.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace node_program {

// Each function returns the exit code. All throw `refusal`.

/// Prints why a member has its state.
int print_explanation(member_choice const& which);

struct monitor_request {
    api_target api{};
    std::vector<std::string> kinds{}; ///< of events to print; empty: all
    bool json = false;
};
/// Prints events and messages until the node ends.
int monitor_events(monitor_request const& which);

struct trip_request {
    api_target api{};
    std::string from{}, to{};
};
/// Prints round trips: from the node to all others or to one, or between two members.
int print_round_trips(trip_request const& which);
/// Prints which network keys each member has. @returns `exit_failed` if they differ, or cannot be told
int print_keys(api_target const& api);
/// Sends each member a request, and prints which of them answer. @returns `exit_failed` if one does not
int check_reachability(api_target const& api);

} // namespace node_program

#endif
