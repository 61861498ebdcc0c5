// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The folder of a node that runs in a container: who owns it, and the keys in it.
#ifndef PEERKIT_NODE_NODE_FOLDER_HPP
#define PEERKIT_NODE_NODE_FOLDER_HPP

#include <peerkit/crypto/network_keys.hpp>

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace node_program {

/// A user and a group, by number. Windows has neither: there the functions that return one throw `refusal`.
struct file_owner {
    std::uint32_t user = 0;
    std::uint32_t group = 0;

    /// This process.
    static file_owner current();
    /// This process, or another user if that is root: containers do not run as root.
    static file_owner of_containers();
    /// "1000:1000"
    [[nodiscard]] std::string to_string() const;
};

/// A folder that only its owner can use, if there is none. @throws refusal
void make_private_folder(std::string const& path, file_owner const& owner);

/// Puts a file there, or in place of another one, whole or not at all. @throws refusal
void write_file(std::string const& path, std::string_view text, file_owner const& owner);

/// The network keys that these folders have in common, or new ones if none has any.
/// @throws refusal if two folders differ
peerkit::crypto::network_keys common_keys(std::vector<std::string> const& folders);

/// Makes an identity and writes the network keys, each only if there is none. @throws refusal
void make_keys(std::string const& folder, peerkit::crypto::network_keys const& keys, file_owner const& owner);

/// Gives each folder that has no `api.token` the first existing token, or a new one. @throws refusal
void make_api_tokens(std::vector<std::string> const& folders, file_owner const& owner);

} // namespace node_program

#endif
