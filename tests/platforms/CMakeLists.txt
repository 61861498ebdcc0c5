# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# peerkit for another platform, with the tests that can run there in an emulator. tests/run/platforms.sh builds this
# project. SOURCES is the folder of sources.sh; without it, the dependencies are those of the system.

cmake_minimum_required(VERSION 3.24...4.4)
project(peerkit_platform LANGUAGES C CXX)
cmake_path(GET PROJECT_SOURCE_DIR PARENT_PATH tests)
set(generated "${PROJECT_BINARY_DIR}/generated")
set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF) # Zig has no scanner

if(SOURCES)
    include(dependencies.cmake)
else()
    find_package(doctest CONFIG REQUIRED)
endif()
set(PEERKIT_BUILD_EXAMPLES ON)
set(PEERKIT_WERROR ON)
set(PEERKIT_HTTPS OFF)
set(CMAKE_UNITY_BUILD ON)
set(CMAKE_UNITY_BUILD_BATCH_SIZE 12)
add_subdirectory(../.. peerkit EXCLUDE_FROM_ALL)
set(CMAKE_UNITY_BUILD OFF)
get_directory_property(peerkit_components DIRECTORY ../.. DEFINITION peerkit_components)
foreach(component IN LISTS peerkit_components)
    if(TARGET peerkit_${component}_bodies) # with warnings, which other projects do not get
        get_target_property(options peerkit_${component}_bodies COMPILE_OPTIONS)
        list(FILTER options EXCLUDE REGEX ":-w>")
        set_target_properties(peerkit_${component}_bodies PROPERTIES COMPILE_OPTIONS "${options}")
        target_link_libraries(peerkit_${component}_bodies PRIVATE peerkit_development)
    endif()
endforeach()
target_compile_options(peerkit_development INTERFACE "$<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>"
    "$<$<CXX_COMPILER_ID:Clang>:-Wno-c2y-extensions>") # doctest uses __COUNTER__

# Tests that depend on byte order or type sizes, and those of the application simulator.
file(GLOB_RECURSE sources "${tests}/unit/core/*.cpp" "${tests}/unit/wire/*.cpp" "${tests}/unit/crypto/*.cpp"
    "${tests}/unit/simnet/*.cpp")
list(FILTER sources EXCLUDE REGEX "/simnet/seeds\\.cpp$") # needs setenv and /proc
if(CMAKE_CROSSCOMPILING_EMULATOR)
    list(FILTER sources EXCLUDE REGEX "/io_errors\\.cpp$") # needs seccomp, which QEMU does not emulate
endif()
list(APPEND sources "${tests}/sim/determinism.cpp" "${tests}/unit/data/maps/storage/map_file.cpp")
set(components core crypto json lz4 simnet)
set(programs example_hello example_cache)
if(NOT CMAKE_SYSTEM_PROCESSOR STREQUAL "s390x") # which is here for its order of bytes
    list(APPEND programs peerkit_node example_job_queue example_lobby example_rate_limiter)
endif()
# What depends on the system and its C library.
if(WIN32)
    file(GLOB_RECURSE of_system "${tests}/unit/sys/*.cpp")
    file(STRINGS windows_tests.txt of_net REGEX "^[a-z]")
    list(TRANSFORM of_net PREPEND "${tests}/unit/")
    list(APPEND sources ${of_system} ${of_net})
    list(FILTER sources EXCLUDE REGEX "/unit/(core/detail/file_access|crypto/key_file(/.*)?|sys/netlink|sys/process)\\.cpp$")
    list(APPEND components peerkit api dns http sqlite yaml)
endif()

include(../batches.cmake)
peerkit_batch(batches tests ${sources})
peerkit_add_program(platform_tests COMPONENTS ${components}
    SOURCES ${batches} ../main.cpp ../support/allocations.cpp ../support/default_world.cpp)
target_link_libraries(platform_tests PRIVATE doctest::doctest)
target_include_directories(platform_tests PRIVATE "${tests}")
target_compile_definitions(platform_tests PRIVATE PEERKIT_TEST_DATA="data")
file(CREATE_LINK "${tests}/data" "${PROJECT_BINARY_DIR}/data" SYMBOLIC)
add_custom_target(programs ALL)
add_dependencies(programs ${programs})
if(WIN32 OR NOT CMAKE_CROSSCOMPILING)
    add_custom_target(more ALL)
    add_dependencies(more peerkit_registry peerkit_discover)
endif()
if(WIN32)
    peerkit_add_program(child SOURCES child.cpp)
    # Every header after those of COM, which make macros of words such as `interface`.
    file(GLOB_RECURSE headers RELATIVE "${peerkit_SOURCE_DIR}/include" "${peerkit_SOURCE_DIR}/include/*.hpp")
    list(FILTER headers EXCLUDE REGEX "/src\\.hpp$")
    list(TRANSFORM headers REPLACE "(.+)" "#include <\\1>\n")
    string(JOIN "" text "#include <winsock2.h>\n#include <objbase.h>\n#define small char\n" ${headers})
    file(CONFIGURE OUTPUT "${generated}/after_com.cpp" CONTENT "${text}")
    add_library(after_com OBJECT "${generated}/after_com.cpp")
    list(TRANSFORM components REPLACE "(.+)" "peerkit::\\1_header_only" OUTPUT_VARIABLE header_only)
    list(TRANSFORM header_only REPLACE "::peerkit_" "::")
    target_link_libraries(after_com PRIVATE peerkit_development ${header_only})
    target_compile_options(after_com PRIVATE "$<$<CXX_COMPILER_ID:GNU>:-fsyntax-only>")
    target_compile_definitions(platform_tests PRIVATE PEERKIT_TEST_CHILD="./child")
endif()

enable_testing()
foreach(source IN LISTS sources)
    cmake_path(RELATIVE_PATH source BASE_DIRECTORY "${tests}" OUTPUT_VARIABLE relative)
    string(REGEX REPLACE "\\.cpp$" "" name "${relative}")
    string(REPLACE "/" "." name "${name}")
    set(only)
    if(name STREQUAL "sim.determinism")
        set(only "--test-case=*on record*") # the others take minutes without optimisation
    endif()
    string(REPLACE "/" "?" pattern "*/${relative}") # MSVC's __FILE__ mixes slashes and backslashes
    add_test(NAME ${name} COMMAND platform_tests "--source-file=${pattern}" ${only})
    set_tests_properties(${name} PROPERTIES LABELS portable TIMEOUT 900 SKIP_RETURN_CODE 77)
endforeach()
