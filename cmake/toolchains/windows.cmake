# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Builds for Windows with Debian's g++-mingw-w64-x86-64-posix. Tests run in Wine.

include_guard()
set(triple x86_64-w64-mingw32)
set(CMAKE_SYSTEM_NAME Windows)
set(CMAKE_SYSTEM_PROCESSOR AMD64)
set(CMAKE_C_COMPILER ${triple}-gcc-posix)
set(CMAKE_CXX_COMPILER ${triple}-g++-posix)
set(CMAKE_RC_COMPILER ${triple}-windres)
set(CMAKE_CROSSCOMPILING_EMULATOR wine)

# Without optimisation, the ar and ld of MinGW need minutes for what those of LLVM do in a second.
if(EXISTS /usr/bin/ld.lld-14 AND EXISTS /usr/bin/llvm-ar-14)
    set(CMAKE_AR /usr/bin/llvm-ar-14 CACHE FILEPATH "")
    set(CMAKE_RANLIB /usr/bin/llvm-ranlib-14 CACHE FILEPATH "")
    # g++ ignores -fuse-ld for this target.
    file(CONFIGURE OUTPUT "${CMAKE_BINARY_DIR}/lld.specs" CONTENT "*linker:\nld.lld-14\n")
    string(APPEND CMAKE_EXE_LINKER_FLAGS_INIT " -fno-use-linker-plugin \"-specs=${CMAKE_BINARY_DIR}/lld.specs\"")
    # libstdc++ refers to an old name of a template, which lld would drop.
    string(APPEND CMAKE_CXX_FLAGS_INIT " -fabi-compat-version=2")
endif()
include("${CMAKE_CURRENT_LIST_DIR}/cross.cmake")
