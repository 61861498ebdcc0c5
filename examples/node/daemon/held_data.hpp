// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The topics of the node, and the maps that its settings name.
#ifndef PEERKIT_NODE_HELD_DATA_HPP
#define PEERKIT_NODE_HELD_DATA_HPP

#include <node/common/settings.hpp>

#include <peerkit/net/node_api.hpp>
#include <peerkit/net/node_base.hpp>
#include <peerkit/net/partitioned_map.hpp>
#include <peerkit/net/pubsub.hpp>
#include <peerkit/net/replicated_map.hpp>

#include <map>
#include <string>

namespace node_program {

class held_data {
public:
    /// Opens the maps, and reads them from --state-dir. @throws refusal
    held_data(peerkit::net::node_base& node, run_settings const& settings);

    void attach_to(peerkit::net::node_api& api);

private:
    peerkit::net::pubsub topics_;
    std::map<std::string, peerkit::net::replicated_map> replicated_;
    std::map<std::string, peerkit::net::partitioned_map> partitioned_;
};

} // namespace node_program

#endif
