// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The commands `psk` and `keygen`, which make keys.
#ifndef PEERKIT_NODE_MAKE_KEY_HPP
#define PEERKIT_NODE_MAKE_KEY_HPP

#include <peerkit/crypto/network_key.hpp>

#include <string>

namespace node_program {

/// Makes an identity file and prints the identity. @throws refusal
int make_identity(std::string const& file);

/// Makes a network key and prints it, or writes it to a file. @throws refusal
int make_network_key(std::string const& file);

/// The one key in the file, which is made if it is missing. @param where names the flag, for the refusal
/// @throws refusal
peerkit::crypto::network_key load_or_make_network_key(std::string const& file, std::string const& where);

} // namespace node_program

#endif
