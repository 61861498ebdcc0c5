// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// For programs written for release 0.1a: this header is in detail/ now.
#ifndef PEERKIT_NET_FILE_READ_HPP
#define PEERKIT_NET_FILE_READ_HPP

#include <peerkit/net/detail/io/file_read.hpp>

#endif
