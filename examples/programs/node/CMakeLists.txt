# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# peerkit-node: needs the component http for its API and for registries.
#
#   commands.cpp  the table of all commands, with their flags
#   daemon/       the command `run`: the node, its API, its DNS server, and the programs that it starts
#   commands/     the commands that make keys, and those that ask or change running nodes
#   compose/      the command `compose`, which generates the files for a network of containers
#   common/       what several of these folders use: settings, key files, making a node, printing its events

if(NOT TARGET peerkit::http)
    if(PEERKIT_BUILD_PROGRAMS)
        message(STATUS "peerkit: left out peerkit-node: needs OpenSSL (Debian: libssl-dev)")
    endif()
    return()
endif()

# The part that tests/examples tests: it reads settings and network files, and opens no socket. The functions that
# commands.cpp names are not in it, so that the tests can replace them.
peerkit_add_program_library(peerkit_node_settings
    commands.cpp
    commands/payload.cpp
    common/check_values.cpp
    common/exit_codes.cpp
    common/interpreters.cpp
    common/keys.cpp
    common/settings.cpp
    common/troubles.cpp
    common/values.cpp
    compose/compose_file.cpp
    compose/json_fields.cpp
    compose/json_line.cpp
    compose/network_file.cpp
    daemon/service_changes.cpp)
target_link_libraries(peerkit_node_settings PUBLIC peerkit_settings peerkit::api)

if(NOT PEERKIT_BUILD_PROGRAMS)
    return()
endif()

peerkit_add_program_of_folder(node api http)
# Its nodes have a recorder and are compiled where they run; the other files need not read what is in a node.
if(TARGET peerkit::sqlite)
    target_link_libraries(peerkit_node PRIVATE peerkit::sqlite)
    target_compile_definitions(peerkit_node PRIVATE PEERKIT_NODE_HAS_SQLITE)
endif()
if(TARGET peerkit::lz4)
    target_link_libraries(peerkit_node PRIVATE peerkit::lz4)
    target_compile_definitions(peerkit_node PRIVATE PEERKIT_NODE_HAS_LZ4)
endif()
if(TARGET peerkit::dns)
    target_link_libraries(peerkit_node PRIVATE peerkit::dns)
    target_compile_definitions(peerkit_node PRIVATE PEERKIT_NODE_HAS_DNS)
endif()
