# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# peerkit-discover: asks other name servers if c-ares is there.

peerkit_add_program_library(peerkit_discover_settings settings.cpp)
target_link_libraries(peerkit_discover_settings PUBLIC peerkit_settings)

if(NOT PEERKIT_BUILD_PROGRAMS)
    return()
endif()

peerkit_add_program_of_folder(discover)
# It makes no nodes, and need not read what is in one.
if(TARGET peerkit::dns)
    target_link_libraries(peerkit_discover PRIVATE peerkit::dns)
    target_compile_definitions(peerkit_discover PRIVATE PEERKIT_DISCOVER_HAS_DNS)
endif()
if(TARGET peerkit::http)
    target_link_libraries(peerkit_discover PRIVATE peerkit::http)
    target_compile_definitions(peerkit_discover PRIVATE PEERKIT_DISCOVER_HAS_HTTP)
endif()
