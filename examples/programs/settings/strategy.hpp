// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Discovery strategies as a setting.
#ifndef PEERKIT_SETTINGS_STRATEGY_HPP
#define PEERKIT_SETTINGS_STRATEGY_HPP

#include <peerkit/discovery/peer_entry.hpp>
#include <peerkit/discovery/provider.hpp>

#include <string>

namespace program_settings {

/// Returns the reader for YAML and JSON peer lists, or null if the programs were built without libyaml.
peerkit::discovery::yaml_reader yaml_reader();

/// Reads the text of a strategy, replaces ~ in its paths, and makes the strategy once, so that one that is returned can
/// be used.
/// @param where begins the sentence of a refusal: "--strategy"
/// @throws refusal with what to write, and a mark below the wrong part
peerkit::discovery::provider_text read_strategy(std::string const& text, std::string const& where);

} // namespace program_settings

#endif
