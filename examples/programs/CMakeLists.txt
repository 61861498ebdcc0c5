# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# With PEERKIT_BUILD_PROGRAMS, builds and installs peerkit-node, peerkit-registry and peerkit-discover.

# peerkit_add_program_library(<target> <file>...)
# A static library that programs and their tests link. It is built only if one of them is.
function(peerkit_add_program_library target)
    add_library(${target} STATIC EXCLUDE_FROM_ALL ${ARGN})
    target_link_libraries(${target} PRIVATE peerkit_development PUBLIC peerkit::peerkit)
    target_include_directories(${target} PUBLIC "${PROJECT_SOURCE_DIR}/examples/programs")
endfunction()

# peerkit_add_program_of_folder(<name> [<component>...])
# Makes the target peerkit_<name>, the program <build>/examples/peerkit-<name>. It links the library
# peerkit_<name>_settings, and compiles all other source files in and below the current folder.
function(peerkit_add_program_of_folder name)
    file(GLOB_RECURSE sources RELATIVE "${CMAKE_CURRENT_SOURCE_DIR}" CONFIGURE_DEPENDS *.cpp)
    get_target_property(in_library peerkit_${name}_settings SOURCES)
    list(REMOVE_ITEM sources ${in_library})
    peerkit_add_program(peerkit_${name} COMPONENTS peerkit ${ARGN} SOURCES ${sources})
    target_link_libraries(peerkit_${name} PRIVATE peerkit_${name}_settings)
    set_target_properties(peerkit_${name} PROPERTIES
        OUTPUT_NAME peerkit-${name}
        RUNTIME_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}/examples")
    add_dependencies(peerkit_examples peerkit_${name})
    add_dependencies(peerkit_programs peerkit_${name})
    if(PEERKIT_INSTALL) # only on request, because a plain `cmake --install` installs the headers and needs no build
        install(TARGETS peerkit_${name} RUNTIME COMPONENT peerkit_programs EXCLUDE_FROM_ALL)
    endif()
endfunction()

add_custom_target(peerkit_programs)
foreach(folder IN ITEMS settings discover node registry)
    add_subdirectory(${folder})
endforeach()

if(PROJECT_IS_TOP_LEVEL AND TARGET peerkit_node AND NOT WIN32)
    include("${PROJECT_SOURCE_DIR}/cmake/packaging/debian/package.cmake")
endif()
