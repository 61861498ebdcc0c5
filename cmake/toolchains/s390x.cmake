# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Builds for Linux on IBM Z with Debian's g++-s390x-linux-gnu. Tests run in QEMU.

include_guard()
set(triple s390x-linux-gnu)
set(CMAKE_SYSTEM_NAME Linux)
set(CMAKE_SYSTEM_PROCESSOR s390x)
set(CMAKE_C_COMPILER ${triple}-gcc)
set(CMAKE_CXX_COMPILER ${triple}-g++)
set(CMAKE_CROSSCOMPILING_EMULATOR qemu-s390x)
include("${CMAKE_CURRENT_LIST_DIR}/cross.cmake")
