# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Sets SOURCE_PATH to the checkout that this port installs.
#
# PEERKIT_VCPKG_SOURCE in the environment names another source tree, for a copy of the port that lies elsewhere or a
# release candidate. vcpkg hands it on only if VCPKG_KEEP_ENV_VARS names it too.

if(DEFINED ENV{PEERKIT_VCPKG_SOURCE})
    set(SOURCE_PATH "$ENV{PEERKIT_VCPKG_SOURCE}")
else()
    get_filename_component(SOURCE_PATH "${CMAKE_CURRENT_LIST_DIR}/../../../../.." ABSOLUTE)
endif()
