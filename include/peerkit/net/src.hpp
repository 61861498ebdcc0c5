// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Compiles net::node and net::open_node once for a program that does not use the CMake targets.
#ifndef PEERKIT_NET_SRC_HPP
#define PEERKIT_NET_SRC_HPP

#include <peerkit/net/node.hpp>
#include <peerkit/node/io/node.hpp>
#ifndef PEERKIT_COMPILED
#    include <peerkit/node/io/key_change.ipp>
#    include <peerkit/node/io/node_base.ipp>
#endif

/// @file
/// For programs with many source files that include `peerkit/net/node.hpp`. Define `PEERKIT_SEPARATE_COMPILATION` for
/// all of them, and include this header in exactly one: only this one then compiles the functions of a node. A source
/// file that makes a `basic_node` with other policies must not define the macro.
/// @par Example
/// @code
/// // peerkit.cpp, the whole file
/// #include <peerkit/net/src.hpp>
/// @endcode
#ifndef PEERKIT_COMPILED // where the CMake targets have compiled them already
PEERKIT_BEGIN_NAMESPACE
template class net::basic_node<net::node::policies>;
template class net::basic_node<net::open_node::policies>;
PEERKIT_END_NAMESPACE
#endif

#endif
