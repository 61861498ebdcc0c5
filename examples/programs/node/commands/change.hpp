// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Commands that change a running node, or its cluster, through the API: the group "Change" of --help.
#ifndef PEERKIT_NODE_CHANGE_HPP
#define PEERKIT_NODE_CHANGE_HPP

#include "api_client.hpp"
#include "payload.hpp"

#include <chrono>
#include <string>
#include <vector>

namespace node_program {

// Each function returns the exit code. All throw `refusal` with the reason that the node gives.

struct change_request {
    api_target api{};
    std::vector<std::string> texts{};
};
/// Has a node contact these peers. Host names are looked up on this machine. Prints the outcome for each.
/// @returns `exit_failed` if none of them has answered within five seconds
int join(change_request const& what);

struct event_request {
    api_target api{};
    std::string topic{};
    payload_source payload{};
};
int send_event(event_request const& what);

struct query_request {
    api_target api{};
    std::string topic{};
    payload_source payload{};
    std::string name{};              ///< of the members to ask; empty: all members
    std::string filter{};            ///< labels of the members to ask; empty: all members
    std::chrono::seconds timeout{5}; ///< for each member
    bool json = false;
};
/// Asks all members and prints each answer as it comes. @returns `exit_failed` if none answers
int query_members(query_request const& what);

struct force_leave_request {
    member_choice target{};
    bool prune = false;
};
/// Gives a member that will not come back the state `left`. A name stands for all dead members that have it, and when
/// pruning also for those that left.
int force_leave(force_leave_request const& request);
/// Has a node leave and stop.
int leave(api_target const& node);
/// Has a node read its settings again, and prints what has changed.
int reload(api_target const& node);

} // namespace node_program

#endif
