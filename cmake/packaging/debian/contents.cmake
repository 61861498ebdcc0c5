# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Run by CPack: collects the files of the Debian package from programs that are already built.

# CPack sets this variable to its staging directory. CMAKE_INSTALL_PREFIX is a directory of the build machine here.
set(root "${CMAKE_CURRENT_BINARY_DIR}")
if(NOT root MATCHES "/_CPack_Packages/[^/]+/DEB/[^/]+/?$")
    message(FATAL_ERROR "peerkit: ${root} is not the staging directory of a Debian package; run `cpack -G DEB`")
endif()
set(packaging "${CPACK_PEERKIT_SOURCE_DIR}/cmake/packaging")

find_program(python NAMES python3)
find_program(shlibdeps NAMES dpkg-shlibdeps) # without it, CPack leaves the libraries out of Depends and succeeds
if(NOT python OR NOT shlibdeps)
    message(FATAL_ERROR "peerkit: the package needs python3 and dpkg-shlibdeps; install python3, dpkg-dev and file")
endif()

set(built "${CPACK_PEERKIT_PROGRAM_DIR}")
if(CPACK_BUILD_CONFIG AND IS_DIRECTORY "${built}/${CPACK_BUILD_CONFIG}") # Ninja Multi-Config
    string(APPEND built "/${CPACK_BUILD_CONFIG}")
endif()
file(MAKE_DIRECTORY "${root}/usr/bin")
foreach(name IN ITEMS node registry discover)
    if(NOT EXISTS "${built}/peerkit-${name}")
        message(FATAL_ERROR "peerkit: ${built}/peerkit-${name} is missing; build the target peerkit_${name} first")
    endif()
    set(program "${root}/usr/bin/peerkit-${name}")
    execute_process(COMMAND_ERROR_IS_FATAL ANY
        COMMAND "${CPACK_PEERKIT_STRIP}" --remove-section=.comment -o "${program}" "${built}/peerkit-${name}")
    execute_process(COMMAND_ERROR_IS_FATAL ANY
        COMMAND "${python}" -B "${packaging}/manuals.py" "${program}" "${root}/usr/share")
endforeach()

file(READ "${CPACK_PEERKIT_SOURCE_DIR}/examples/systemd/peerkit-node.service" unit)
string(REPLACE "/usr/local/bin/" "/usr/bin/" unit "${unit}")
# node.conf has this setting instead, so that an upgrade does not stop a node whose existing settings cause a warning.
string(REPLACE " --strict" "" unit "${unit}")
string(REPLACE "docs/start.md says how to install it" "/etc/peerkit/node.conf says how to start it" unit "${unit}")
string(REPLACE "[Unit]\n" "[Unit]\nDocumentation=man:peerkit-node(1)\n" unit "${unit}")
file(WRITE "${root}/usr/lib/systemd/system/peerkit-node.service" "${unit}")

file(COPY "${packaging}/debian/node.conf" DESTINATION "${root}/etc/peerkit")

# Debian's policy wants both files in every package (sections 12.5 and 12.7).
set(documents "${root}/usr/share/doc/peerkit")
file(READ "${CPACK_PEERKIT_SOURCE_DIR}/LICENSE" licence)
file(WRITE "${documents}/copyright" "Copyright The peerkit authors\n\n${licence}")
string(TIMESTAMP date "%a, %d %b %Y %H:%M:%S +0000" UTC) # SOURCE_DATE_EPOCH sets it
set(packager "${CPACK_PACKAGE_CONTACT}")
if(NOT packager MATCHES "<.*>")
    string(APPEND packager " <>")
endif()
file(WRITE "${documents}/changelog" "peerkit (${CPACK_PACKAGE_VERSION}) unstable; urgency=medium

  * Release ${CPACK_PACKAGE_VERSION}. The upgrade notes are in the source, in docs/reference/upgrade.md.

 -- ${packager}  ${date}
")
execute_process(COMMAND_ERROR_IS_FATAL ANY COMMAND gzip -9 --no-name "${documents}/changelog")

# The umask of the packager must not decide who can read the installed files.
execute_process(COMMAND_ERROR_IS_FATAL ANY COMMAND chmod -R u=rwX,go=rX "${root}")
