// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The header of MinGW has macros where that of Visual Studio has functions.
#pragma once

#include_next <math.h>

#undef fpclassify
#undef signbit
#undef isfinite
#undef isinf
#undef isnan
#undef isnormal
#undef isgreater
#undef isgreaterequal
#undef isless
#undef islessequal
#undef islessgreater
#undef isunordered

extern "C++" {
int fpclassify(auto);
bool signbit(auto);
bool isfinite(auto);
bool isinf(auto);
bool isnan(auto);
bool isnormal(auto);
bool isgreater(auto, auto);
bool isgreaterequal(auto, auto);
bool isless(auto, auto);
bool islessequal(auto, auto);
bool islessgreater(auto, auto);
bool isunordered(auto, auto);
long abs(long);
long long abs(long long);
}
