// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What keeps the node from its peers, with what to do about it.
#ifndef PEERKIT_NODE_TROUBLES_HPP
#define PEERKIT_NODE_TROUBLES_HPP

#include "settings.hpp"

#include <peerkit/discovery/strategy.hpp>
#include <peerkit/node/discovery_report.hpp>
#include <peerkit/node/trouble.hpp>

#include <string>
#include <string_view>

namespace node_program {

/// "192.0.2.7:9000 uses another network key; give both nodes the same --network-key-file and --network"
std::string advice_on(peerkit::node::trouble const& what, run_settings const& settings);
/// The same for a notice about a trouble; for any other notice nothing.
std::string advice_on(peerkit::discovery::notice const& told, run_settings const& settings);
/// The same for a reason why the node is alone.
std::string advice_on(peerkit::node::discovery_finding const& finding, run_settings const& settings);

/// Whether one of a `discovery_report`'s warnings says the same as the finding: that its source has failed.
bool repeats(std::string_view warning, peerkit::node::discovery_finding const& finding);

} // namespace node_program

#endif
