# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# peerkit-registry: is a replica only with OpenSSL, and remembers only with SQLite.

peerkit_add_program_library(peerkit_registry_settings settings.cpp)
target_link_libraries(peerkit_registry_settings PUBLIC peerkit_settings)

if(NOT PEERKIT_BUILD_PROGRAMS)
    return()
endif()

peerkit_add_program_of_folder(registry)
foreach(component IN ITEMS http sqlite)
    if(TARGET peerkit::${component})
        string(TOUPPER ${component} name)
        target_link_libraries(peerkit_registry PRIVATE peerkit::${component})
        target_compile_definitions(peerkit_registry PRIVATE PEERKIT_REGISTRY_HAS_${name})
    endif()
endforeach()
