// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Stands in for the header of Visual Studio: what Microsoft's standard library needs beside the headers of MinGW.
#pragma once

#include <corecrt.h>
#include <sal.h>
#include <wchar.h>

#define _HAS_CXX17 1
#define _HAS_CXX20 1
#define _HAS_CXX23 0
#define _HAS_EXCEPTIONS 1
#define _HAS_NODISCARD 1
#define _NODISCARD [[nodiscard]]
#define _STL_LANG _MSVC_LANG
#define _VCRT_COMPILER_PREPROCESSOR 1
#define _VCRTIMP
#define __CLR_OR_THIS_CALL
#define __CLRCALL_OR_CDECL __cdecl
#define __CLRCALL_PURE_OR_CDECL __cdecl
#define _MSVC_CONSTEXPR [[msvc::constexpr]]
#define _CRT_GUARDOVERFLOW
#define _CRT_SATELLITE_1
#define _CRT_SATELLITE_CODECVT_IDS
#define _CRT_SATELLITE_CODECVT_IDS_NOIMPORT
#define _CRT_SATELLITE_2
#define _ACRTIMP
#define _Deref_post_opt_valid_

extern "C" int _get_stream_buffer_pointers(struct _iobuf*, char***, char***, int**);
