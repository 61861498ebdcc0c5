# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Lets `cpack -G DEB` make a Debian package of the programs. Adds no install rule, so `cmake --install` is not affected.

set(CPACK_GENERATOR DEB)
set(CPACK_PACKAGE_NAME peerkit)
if(NOT DEFINED CPACK_PACKAGE_CONTACT) # a packager sets "Name <address>"
    set(CPACK_PACKAGE_CONTACT peerkit)
endif()
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "cluster membership, failure detection and service discovery")
set(CPACK_PACKAGE_DESCRIPTION [[
peerkit-node finds its peers, detects which of them are alive, and announces
services and their health. peerkit-registry lets nodes in different networks
find each other. peerkit-discover tests a discovery strategy.

The systemd unit peerkit-node needs a network key, so the package does not
enable or start it. /etc/peerkit/node.conf describes the steps.]])
set(CPACK_VERBATIM_VARIABLES ON)
set(CPACK_SOURCE_OUTPUT_CONFIG_FILE "${CMAKE_CURRENT_BINARY_DIR}/CPackSourceConfig.cmake") # no target package_source

set(CPACK_INSTALL_CMAKE_PROJECTS "")
set(CPACK_INSTALL_SCRIPTS "${CMAKE_CURRENT_LIST_DIR}/contents.cmake")
set(CPACK_PACKAGING_INSTALL_PREFIX /)
set(CPACK_PEERKIT_SOURCE_DIR "${PROJECT_SOURCE_DIR}")
set(CPACK_PEERKIT_PROGRAM_DIR "${PROJECT_BINARY_DIR}/examples")
set(CPACK_PEERKIT_STRIP "${CMAKE_STRIP}")

set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_COMPRESSION_TYPE xz)
set(CPACK_DEBIAN_PACKAGE_SECTION net)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PACKAGE_DEPENDS "passwd, procps") # useradd for postinst, /bin/kill for the unit
set(CPACK_DEBIAN_PACKAGE_RECOMMENDS ca-certificates)
set(CPACK_DEBIAN_PACKAGE_CONTROL_EXTRA conffiles postinst postrm prerm)
list(TRANSFORM CPACK_DEBIAN_PACKAGE_CONTROL_EXTRA PREPEND "${CMAKE_CURRENT_LIST_DIR}/")
set(CPACK_DEBIAN_PACKAGE_CONTROL_STRICT_PERMISSION ON)

include(CPack)
