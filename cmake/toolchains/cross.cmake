# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Part of the toolchains beside it, which set `triple`: static programs, and no libraries of the machine that builds them.

string(APPEND CMAKE_EXE_LINKER_FLAGS_INIT " -static")
list(APPEND CMAKE_SYSTEM_PREFIX_PATH "/usr/${triple}")
list(APPEND CMAKE_SYSTEM_IGNORE_PREFIX_PATH /usr /usr/local)
set(ENV{PKG_CONFIG_LIBDIR} "/usr/${triple}/lib/pkgconfig")
