// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The build of c-ares writes this header, and Debian has the one for Linux.
#pragma once

#define CARES_TYPEOF_ARES_SOCKLEN_T int
#define CARES_TYPEOF_ARES_SSIZE_T long long

using ares_socklen_t = CARES_TYPEOF_ARES_SOCKLEN_T;
using ares_ssize_t = CARES_TYPEOF_ARES_SSIZE_T;
