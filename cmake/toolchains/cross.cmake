# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Part of the toolchains beside it, which set `triple`: static programs, and no libraries of the machine that builds them.

string(APPEND CMAKE_EXE_LINKER_FLAGS_INIT " -static")
list(APPEND CMAKE_SYSTEM_PREFIX_PATH "/usr/${triple}")
# find_package also looks beside each folder of PATH, where a conda environment has this machine's OpenSSL.
cmake_path(CONVERT "$ENV{PATH}" TO_CMAKE_PATH_LIST host_prefixes)
list(TRANSFORM host_prefixes REPLACE "/s?bin/?$" "")
list(REMOVE_ITEM host_prefixes "" "/usr/${triple}" ${CMAKE_PREFIX_PATH})
list(APPEND CMAKE_SYSTEM_IGNORE_PREFIX_PATH /usr /usr/local ${host_prefixes})
set(ENV{PKG_CONFIG_LIBDIR} "/usr/${triple}/lib/pkgconfig")
