// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The header of MinGW contradicts clang's <intrin.h>. Only the type is needed.
#pragma once

using jmp_buf = int[64];
