# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Builds for Linux on 64-bit ARM with Debian's g++-aarch64-linux-gnu. Tests run in QEMU.

include_guard()
set(triple aarch64-linux-gnu)
set(CMAKE_SYSTEM_NAME Linux)
set(CMAKE_SYSTEM_PROCESSOR aarch64)
set(CMAKE_C_COMPILER ${triple}-gcc)
set(CMAKE_CXX_COMPILER ${triple}-g++)
set(CMAKE_CROSSCOMPILING_EMULATOR qemu-aarch64)
include("${CMAKE_CURRENT_LIST_DIR}/cross.cmake")
