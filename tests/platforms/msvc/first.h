// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Comes before each source file. The headers of MinGW need __GNUC__; peerkit must do without it, as with MSVC.
#pragma once
#pragma clang system_header

// clang's <intrin.h> has these already.
#define __INTRINSIC_DEFINED___movsb
#define __INTRINSIC_DEFINED___movsd
#define __INTRINSIC_DEFINED___movsq
#define __INTRINSIC_DEFINED___movsw
#define __INTRINSIC_DEFINED___stosd
#define __INTRINSIC_DEFINED___stosq
#define __INTRINSIC_DEFINED___stosw

#include <asio/ip/tcp.hpp>

#include <simdjson.h>

#undef __GNUC__
