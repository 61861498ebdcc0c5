// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The configuration of a node from the texts that a small program gets.
#ifndef PEERKIT_NET_READ_CONFIG_HPP
#define PEERKIT_NET_READ_CONFIG_HPP

#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/static_list.hpp>
#include <peerkit/net/node_config.hpp>

#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// Returns the configuration of a node with this key file, port and list of peers. Everything else can be set
/// afterwards.
/// @param key_file becomes `node_config::key_file`. Not the key itself, because all users of a machine can read the
///                 arguments of a program.
/// @param port     1 to 65535; 0 for any free port
/// @param peers    as `discovery::static_list::create` reads them, such as `10.0.0.1, db2:9100`; may be empty
/// @par Example
/// @code
/// auto config = net::read_config(argv[1], argv[2], argv[3]);
/// if (!config) return log(config.error().message());
/// @endcode
/// @par Errors
/// those of `parse_port` and `discovery::static_list::create`. The key file is read when the node is made.
[[nodiscard]] PEERKIT_DECL result<node_config> read_config(std::string_view key_file, std::string_view port,
                                                           std::string_view peers);

} // namespace net
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/node/io/read_config.ipp>
#endif

#endif
