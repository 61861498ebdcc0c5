// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Compiles the functions of a node once for a program that does not use the CMake targets.
#ifndef PEERKIT_NET_SRC_HPP
#define PEERKIT_NET_SRC_HPP

#include <peerkit/net/node.hpp>
#ifndef PEERKIT_COMPILED
#    include <peerkit/node/io/key_change.ipp>
#    include <peerkit/node/io/node_base.ipp>
#endif

/// @file
/// For header-only programs with many source files that include `peerkit/net/node.hpp`. Define
/// `PEERKIT_SEPARATE_COMPILATION` for all of them, and include this header in exactly one: only this one then compiles
/// the functions of a node.
/// @par Example
/// @code
/// // peerkit.cpp, the whole file
/// #include <peerkit/net/src.hpp>
/// @endcode

#endif
