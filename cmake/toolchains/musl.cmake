# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Builds for Linux with musl and libc++. The program `zig` has to be in PATH.

include_guard()
set(triple x86_64-linux-musl)
set(CMAKE_SYSTEM_NAME Linux)
set(CMAKE_SYSTEM_PROCESSOR x86_64)
set(CMAKE_C_COMPILER zig cc)
set(CMAKE_CXX_COMPILER zig c++)
foreach(language IN ITEMS C CXX)
    # Zig adds debug information and checks for undefined behaviour unless it is told otherwise.
    string(APPEND CMAKE_${language}_FLAGS_INIT " --target=${triple} -g0 -fno-sanitize=undefined")
endforeach()
string(APPEND CMAKE_CXX_FLAGS_INIT " -Wno-unused-command-line-argument") # Conan adds -stdlib, which Zig does not need
include("${CMAKE_CURRENT_LIST_DIR}/cross.cmake")
