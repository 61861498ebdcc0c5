// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Loads the two kinds of keys that a node has: its identity and the network keys.
#ifndef PEERKIT_NODE_KEYS_HPP
#define PEERKIT_NODE_KEYS_HPP

#include <peerkit/crypto/identity.hpp>
#include <peerkit/crypto/network_keys.hpp>

#include <settings/reader.hpp>

#include <optional>
#include <string>

namespace node_program {

/// The identity in the file, which is made if it is missing; a new identity if no file is named.
/// @param where the flag that names the file, for the refusal. @throws refusal
peerkit::crypto::ed25519_identity load_identity(std::string const& file, std::string const& where);

/// Whether a key file can be read again and written: false for a pipe, and for "-", which is standard input.
bool is_kept(std::string const& file);

/// The keys of the file or of the variable PEERKIT_NETWORK_KEY, which is then taken out of the environment; none if an
/// open network is wanted. Exactly one of the three has to be given. @param given what has read the settings
/// @throws refusal
std::optional<peerkit::crypto::network_keys> load_network_keys(std::string const& file, bool open_network,
                                                               program_settings::reader const& given);

} // namespace node_program

#endif
