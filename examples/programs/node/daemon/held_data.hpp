// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The topics of the node, and the maps that its settings name.
#ifndef PEERKIT_NODE_HELD_DATA_HPP
#define PEERKIT_NODE_HELD_DATA_HPP

#include <node/common/report.hpp>
#include <node/common/settings.hpp>

#include <peerkit/http_api/node_api.hpp>
#include <peerkit/net/node_base.hpp>
#include <peerkit/net/partitioned_map.hpp>
#include <peerkit/net/pubsub.hpp>
#include <peerkit/net/replicated_map.hpp>

#include <map>
#include <set>
#include <string>

namespace node_program {

class held_data {
public:
    /// Opens the maps, and reads them from --state-dir. @throws refusal
    held_data(peerkit::net::node_base& node, run_settings const& settings);

    void attach_to(peerkit::net::node_api& api);
    /// Continues the drains that --state-dir records. Call it as soon as the node has started. @throws refusal
    void resume_drains(reporter& log);
    /// Notes which maps are drained, and applies --map-keep-on-stop.
    void before_leaving(reporter& log);
    /// Names the maps whose data stops with this node although others should have taken it over. Returns true if any.
    [[nodiscard]] bool report_sole_copies(reporter& log) const;

private:
    peerkit::net::pubsub topics_;
    std::string directory_;
    bool keeps_on_stop_;
    std::set<std::string> drained_; ///< the maps that an operator had drained when the node began to leave
    std::map<std::string, peerkit::net::replicated_map> replicated_;
    std::map<std::string, peerkit::net::partitioned_map> partitioned_;
};

[[nodiscard]] bool has_all_map_files(run_settings const& settings);

} // namespace node_program

#endif
