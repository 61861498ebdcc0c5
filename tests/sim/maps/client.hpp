// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// One callback interface to both kinds of map, so that tests can wrap it and inject bugs.
#ifndef PEERKIT_TESTS_SIM_MAPS_CLIENT_HPP
#define PEERKIT_TESTS_SIM_MAPS_CLIENT_HPP

#include <peerkit/data/map.hpp>
#include <peerkit/detail/config.hpp>

#include <cstdint>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "history.hpp"

PEERKIT_BEGIN_NAMESPACE
namespace net {
class node_base;
} // namespace net
PEERKIT_END_NAMESPACE

namespace maps {

struct request {
    method kind{};
    std::string key{}, value{};
    peerkit::data::value_options lifetime{};
    std::int64_t number = 0;
    duration timeout{}; ///< for `confirm` and `ready`
};

struct response {
    std::string error{};
    maybe_value value{};
    std::int64_t number = 0;
    std::vector<std::pair<std::string, std::string>> listing{};
};

using response_handler = std::function<void(response)>;
using change_handler = std::function<void(std::string const& key, maybe_value const& value)>;

/// The functions share ownership of the map.
struct client {
    /// A replicated map responds immediately, except to `confirm` and `ready`, which a partitioned map lacks.
    std::function<void(request const&, response_handler const&)> send;
    /// Reports the existing keys and then every change. Call it once.
    std::function<void(change_handler const&)> watch;
    std::function<peerkit::data::map_status()> status;
    std::function<bool(std::string const& key)> owns;
    /// Whether the node's troubles tell the operator to bring a replica back or accept its loss.
    std::function<bool()> lacks_replicas;
    std::function<void()> accept_loss;
};

/// Opens a `net::replicated_map` or `net::partitioned_map`. Throws on failure.
[[nodiscard]] client open_map(peerkit::net::node_base& node, map_settings const& settings);

} // namespace maps

#endif
