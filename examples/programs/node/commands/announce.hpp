// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Commands that change what a running node announces: its labels, its services and their health.
#ifndef PEERKIT_NODE_ANNOUNCE_HPP
#define PEERKIT_NODE_ANNOUNCE_HPP

#include "api_client.hpp"
#include "change.hpp"

#include <optional>
#include <string>
#include <vector>

namespace node_program {

// Each function checks all its arguments first, prints each change that it has made, and returns the exit code. All
// throw `refusal`.

/// Sets and removes labels: "KEY=VALUE" and "KEY".
int set_labels(change_request const& what);

struct service_request {
    api_target api{};
    std::vector<std::string> texts{}; ///< "NAME", "NAME=PORT" or "NAME=PORT=INFO"
    std::string check{};              ///< empty: the check stays as it is
    std::optional<bool> keeps{};      ///< none: if the node can
};

/// Adds or changes services.
int set_services(service_request const& what);

/// Removes services, with their checks. Takes names and patterns.
int remove_services(change_request const& what);

struct maintenance_request {
    api_target api{};
    bool begins = true;
    std::string service{"*"}; ///< a name or a pattern
    std::string reason{};
    std::optional<bool> keeps{}; ///< none: if the node can
};

/// Begins or ends the maintenance of services.
int maintain(maintenance_request const& what);

struct health_request {
    api_target api{};
    std::string service{};
    std::string health{"passing"};
    std::string reason{};
};

/// Reports the health of a service that has a check `ttl`.
int set_health(health_request const& what);

} // namespace node_program

#endif
