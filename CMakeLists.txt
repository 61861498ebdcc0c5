# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# One INTERFACE target and export set per component, install rules, and the tests, examples and benchmarks.

cmake_minimum_required(VERSION 3.24...4.4)

# The version is stated once, in the header every other header includes.
file(STRINGS "${CMAKE_CURRENT_LIST_DIR}/include/peerkit/detail/config.hpp" peerkit_version_lines
    REGEX "^#define PEERKIT_VERSION_(MAJOR|MINOR|PATCH) [0-9]+$")
if(NOT peerkit_version_lines MATCHES "MAJOR ([0-9]+);.*MINOR ([0-9]+);.*PATCH ([0-9]+)")
    message(FATAL_ERROR "peerkit: include/peerkit/detail/config.hpp does not state the version")
endif()
project(peerkit
    VERSION ${CMAKE_MATCH_1}.${CMAKE_MATCH_2}.${CMAKE_MATCH_3}
    DESCRIPTION "Peer discovery, SWIM membership and signed announcements as a header-only C++20 library"
    LANGUAGES CXX)

include(GNUInstallDirs)
include(CMakePackageConfigHelpers)

option(PEERKIT_BUILD_TESTS "Build peerkit's tests" ${PROJECT_IS_TOP_LEVEL})
option(PEERKIT_BUILD_EXAMPLES "Build peerkit's examples" ${PROJECT_IS_TOP_LEVEL})
# Not an option(), which would keep its first value when PEERKIT_BUILD_EXAMPLES changes later.
set(PEERKIT_BUILD_PROGRAMS "" CACHE STRING
    "Build peerkit-node, peerkit-registry and peerkit-discover: ON or OFF; empty: as PEERKIT_BUILD_EXAMPLES")
if(PEERKIT_BUILD_PROGRAMS STREQUAL "")
    set(PEERKIT_BUILD_PROGRAMS ${PEERKIT_BUILD_EXAMPLES})
endif()
option(PEERKIT_BUILD_BENCH "Build peerkit's benchmarks (needs Google Benchmark)" OFF)
option(PEERKIT_INSTALL "Generate peerkit's install rules" ${PROJECT_IS_TOP_LEVEL})
option(PEERKIT_COMPILE_ONCE "Compile the library once per project, not in each source file" ON)
option(PEERKIT_WERROR "Treat warnings in peerkit's own tests and examples as errors" OFF)
option(PEERKIT_FUZZ_REPLAY "Replay the corpora of the fuzz targets as tests" ON)
set(PEERKIT_SANITIZE "" CACHE STRING "Sanitizers for tests and examples, as in -fsanitize=<value>")
set(PEERKIT_INSTALL_CMAKEDIR "${CMAKE_INSTALL_DATADIR}/cmake/peerkit" CACHE STRING
    "Where the package files go, relative to the install prefix")
mark_as_advanced(PEERKIT_INSTALL_CMAKEDIR)

if(PROJECT_IS_TOP_LEVEL)
    set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
    if(NOT DEFINED CMAKE_CXX_COMPILER_LAUNCHER)
        find_program(PEERKIT_CCACHE ccache)
        mark_as_advanced(PEERKIT_CCACHE)
        if(PEERKIT_CCACHE)
            set(CMAKE_CXX_COMPILER_LAUNCHER "${PEERKIT_CCACHE}")
        endif()
    endif()
endif()

include(cmake/peerkitDependencies.cmake)
include(cmake/peerkitHeaders.cmake)

# Makes the targets of a component, their aliases and install rules:
#   peerkit::<component>              with PEERKIT_COMPILE_ONCE declarations, and a library of the bodies that the
#                                     consuming project compiles; without it the same as the next
#   peerkit::<component>_header_only  headers alone; for the umbrella it is called peerkit::header_only
# Headers are installed whether or not their dependency is here: nothing is compiled, and the consumer's own search
# decides. Only the aliases wait for the dependency, so that a consumer by add_subdirectory() is told at configure time.
function(peerkit_add_component name)
    set(target peerkit_${name}_component) # peerkit_node is a program of the examples
    set(header_only ${name}_header_only)
    if(name STREQUAL "peerkit")
        set(header_only header_only)
    endif()
    set(headers_target peerkit_${header_only})
    add_library(${headers_target} INTERFACE)
    set_target_properties(${headers_target} PROPERTIES EXPORT_NAME ${header_only})
    target_compile_features(${headers_target} INTERFACE cxx_std_20)

    list(TRANSFORM peerkit_${name}_headers PREPEND "${PROJECT_SOURCE_DIR}/include/" OUTPUT_VARIABLE headers)
    set(bodies)
    if(name STREQUAL "engine") # every other component requires this one
        file(GLOB_RECURSE bodies CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/include/*.ipp")
    endif()
    list(TRANSFORM peerkit_${name}_sources PREPEND "${PROJECT_SOURCE_DIR}/include/" OUTPUT_VARIABLE sources)
    target_sources(${headers_target} INTERFACE
        FILE_SET HEADERS BASE_DIRS "${PROJECT_SOURCE_DIR}/include" FILES ${headers} ${bodies} ${sources})

    list(TRANSFORM peerkit_${name}_requires REPLACE "(.+)" "peerkit::\\1_header_only" OUTPUT_VARIABLE requires)
    list(TRANSFORM peerkit_${name}_dependencies PREPEND "peerkit::dep_" OUTPUT_VARIABLE dependencies)
    target_link_libraries(${headers_target} INTERFACE ${requires} ${dependencies})

    # The package file adds the bodies to what is installed, if its user wants that.
    add_library(${target} INTERFACE)
    set_target_properties(${target} PROPERTIES EXPORT_NAME ${name})
    list(TRANSFORM peerkit_${name}_requires PREPEND "peerkit::" OUTPUT_VARIABLE requires)
    target_link_libraries(${target} INTERFACE ${headers_target} ${requires})

    peerkit_find_dependencies(${name})
    set(reason "${peerkit_dependencies_missing}")
    foreach(required IN LISTS peerkit_${name}_requires)
        if(NOT TARGET peerkit::${required} AND NOT reason)
            set(reason "component ${required}")
        endif()
    endforeach()
    if(reason)
        message(STATUS "peerkit: left out ${name}: needs ${reason}")
    else()
        add_library(peerkit::${name} ALIAS ${target})
        add_library(peerkit::${header_only} ALIAS ${headers_target})
        if(PEERKIT_COMPILE_ONCE)
            target_compile_definitions(${target} INTERFACE "$<BUILD_INTERFACE:PEERKIT_COMPILED>")
            peerkit_compile_bodies(${name} "${PROJECT_SOURCE_DIR}/include" ${headers_target})
            if(TARGET peerkit_${name}_bodies)
                target_link_libraries(${target} INTERFACE "$<BUILD_INTERFACE:peerkit_${name}_bodies>")
            endif()
        endif()
        if(PROJECT_IS_TOP_LEVEL)
            set_target_properties(${headers_target} PROPERTIES VERIFY_INTERFACE_HEADER_SETS ON)
        endif()
    endif()

    if(PEERKIT_INSTALL)
        install(TARGETS ${headers_target} ${target} EXPORT peerkit-${name}
            FILE_SET HEADERS DESTINATION "${CMAKE_INSTALL_INCLUDEDIR}" COMPONENT peerkit_development
            INCLUDES DESTINATION "${CMAKE_INSTALL_INCLUDEDIR}")
        install(EXPORT peerkit-${name} NAMESPACE peerkit:: FILE peerkit-${name}-targets.cmake
            DESTINATION "${PEERKIT_INSTALL_CMAKEDIR}" COMPONENT peerkit_development)
    endif()
endfunction()

foreach(component IN LISTS peerkit_components)
    peerkit_add_component(${component})
endforeach()

if(PEERKIT_INSTALL)
    configure_package_config_file(cmake/peerkitConfig.cmake.in peerkitConfig.cmake
        INSTALL_DESTINATION "${PEERKIT_INSTALL_CMAKEDIR}" PATH_VARS CMAKE_INSTALL_INCLUDEDIR)
    write_basic_package_version_file(peerkitConfigVersion.cmake # a project that asks for 0.4 accepts a later 0.x
        COMPATIBILITY SameMajorVersion ARCH_INDEPENDENT)
    install(FILES
            "${PROJECT_BINARY_DIR}/peerkitConfig.cmake"
            "${PROJECT_BINARY_DIR}/peerkitConfigVersion.cmake"
            "${PROJECT_SOURCE_DIR}/cmake/peerkitDependencies.cmake"
        DESTINATION "${PEERKIT_INSTALL_CMAKEDIR}" COMPONENT peerkit_development)
endif()

if(PEERKIT_BUILD_TESTS OR PEERKIT_BUILD_EXAMPLES OR PEERKIT_BUILD_PROGRAMS OR PEERKIT_BUILD_BENCH)
    include(cmake/peerkitDevelopment.cmake)
endif()
if(PEERKIT_BUILD_EXAMPLES OR PEERKIT_BUILD_PROGRAMS OR PEERKIT_BUILD_TESTS) # tests link libraries of the programs
    add_subdirectory(examples)
endif()
if(PEERKIT_BUILD_BENCH)
    add_subdirectory(bench)
endif()
if(PEERKIT_BUILD_TESTS)
    enable_testing()
    add_subdirectory(tests)
endif()
