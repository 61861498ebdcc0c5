// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Compiles all functions of peerkit once, for programs that are built without CMake.
#ifndef PEERKIT_SRC_HPP
#define PEERKIT_SRC_HPP

#ifndef PEERKIT_COMPILED
#    error "define PEERKIT_COMPILED for all source files of the program, this one included"
#endif

// g++ takes what this file includes for headers and warns of types that only one source file knows.
#if defined(__GNUC__) && !defined(__clang__)
#    pragma GCC diagnostic ignored "-Wsubobject-linkage"
#endif

/// The CMake targets of peerkit do the same by themselves. In other builds, define `PEERKIT_COMPILED` for all source
/// files, and include this header in exactly one of them. If the program uses `net::node_api`, c-ares, SQLite, libyaml
/// or `net::http_client`, include `peerkit/src/api.cpp`, `dns.cpp`, `sqlite.cpp`, `yaml.cpp` or `http_client.cpp` in
/// the same file. For https, define `PEERKIT_HTTPS` as well, and link with `-lssl -lcrypto`. For `sim::cluster`, add
/// `peerkit/src/simnet*.cpp` to the test program's source files.
///
/// @par Example
/// @code
/// // peerkit.cpp, all of it
/// #include <peerkit/src.hpp>
/// @endcode
#include <peerkit/src/bodies_are_here.cpp>
#include <peerkit/src/core.cpp>
#include <peerkit/src/crypto.cpp>
#include <peerkit/src/data.cpp>
#include <peerkit/src/data_on_node.cpp>
#include <peerkit/src/engine.cpp>
#include <peerkit/src/json.cpp>
#include <peerkit/src/json_strategies.cpp>
#include <peerkit/src/mdns.cpp>
#include <peerkit/src/net.cpp>
#include <peerkit/src/node.cpp>
#include <peerkit/src/registry_server.cpp>
#include <peerkit/src/strategies.cpp>

#endif
