# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# A few test programs, one ctest per source file; then lints, compile-fail, fuzz replay, package and integration tests.
#
# Labels: pure, net, sim, odr, lint, compile_fail, fuzz, package, package_more, integration, released. A test that exits 77 was skipped.

peerkit_require_components("the tests" ${peerkit_components})
set(CMAKE_UNITY_BUILD OFF) # tests/run.sh switches it on for the programs; the tests have PEERKIT_TEST_BATCHES

find_package(doctest CONFIG REQUIRED)
find_package(Python3 3.9 REQUIRED COMPONENTS Interpreter)

set(generated "${CMAKE_CURRENT_BINARY_DIR}/generated")

# The main every doctest program shares, compiled once.
add_library(peerkit_test_main OBJECT main.cpp)
target_link_libraries(peerkit_test_main PUBLIC doctest::doctest peerkit_development)

option(PEERKIT_TEST_BATCHES "Compile two dozen test files at a time: sooner from nothing, later after a change" OFF)
option(PEERKIT_TEST_QUICK "Leave out seeded bugs, and make no code of the files with all headers" OFF)

include(batches.cmake)

# Where tests find their files. In a quick run the path is the same in every clone, for ccache; ctest runs them here.
set(test_data "${CMAKE_CURRENT_SOURCE_DIR}/data")
if(PEERKIT_TEST_QUICK)
    file(CREATE_LINK "${test_data}" "${CMAKE_CURRENT_BINARY_DIR}/data" SYMBOLIC)
    set(test_data data)
endif()

# peerkit_add_tests(<target> [HEADER_ONLY] LABEL <label> TIMEOUT <seconds> COMPONENTS <component>... SOURCES <file>...)
# One program of all SOURCES and one ctest for each: a file without a test case fails.
function(peerkit_add_tests target)
    cmake_parse_arguments(PARSE_ARGV 1 tests "HEADER_ONLY" "LABEL;TIMEOUT" "COMPONENTS;SOURCES")
    if(NOT tests_SOURCES)
        return()
    endif()
    set(sources ${tests_SOURCES})
    if(PEERKIT_TEST_BATCHES)
        peerkit_batch(sources ${target} ${tests_SOURCES})
    endif()
    set(header_only)
    if(tests_HEADER_ONLY)
        set(header_only HEADER_ONLY)
    endif()
    peerkit_add_program(${target} ${header_only} COMPONENTS ${tests_COMPONENTS} SOURCES ${sources})
    target_link_libraries(${target} PRIVATE peerkit_test_main)
    target_include_directories(${target} PRIVATE "${CMAKE_CURRENT_SOURCE_DIR}")
    target_compile_definitions(${target} PRIVATE PEERKIT_TEST_DATA="${test_data}")
    foreach(source IN LISTS tests_SOURCES)
        cmake_path(RELATIVE_PATH source BASE_DIRECTORY "${CMAKE_CURRENT_SOURCE_DIR}" OUTPUT_VARIABLE relative)
        string(REGEX REPLACE "\\.cpp$" "" name "${relative}")
        string(REPLACE "/" "." name "${name}")
        add_test(NAME ${name} COMMAND ${target} "--source-file=*/tests/${relative}")
        set_tests_properties(${name} PROPERTIES
            LABELS "${tests_LABEL}"
            TIMEOUT ${tests_TIMEOUT}
            ENVIRONMENT "${test_environment}"
            FAIL_REGULAR_EXPRESSION "test cases: +0 ")
    endforeach()
endfunction()

# What a sanitizer needs to hear; harmless without one.
set(test_environment
    "ASAN_OPTIONS=detect_stack_use_after_return=1:strict_string_checks=1"
    "UBSAN_OPTIONS=print_stacktrace=1"
    "TSAN_OPTIONS=halt_on_error=1:suppressions=${CMAKE_CURRENT_SOURCE_DIR}/tsan.supp")
if(NOT EXISTS "${CMAKE_CURRENT_SOURCE_DIR}/tsan.supp")
    list(TRANSFORM test_environment REPLACE ":suppressions=.*$" "")
endif()
# Sanitizers make everything slower, on two shared cores by a lot.
set(slowdown 1)
if(PEERKIT_SANITIZE)
    set(slowdown 5)
endif()
# In a built folder all suites start together, and a test of 70 s has then taken more than 300 s.
math(EXPR unit_timeout "180 * ${slowdown}")
math(EXPR sim_timeout "540 * ${slowdown}")

set(PEERKIT_TESTS "" CACHE STRING "Only tests in C++ whose path matches this, as in /unit/net/node; empty: all")
option(PEERKIT_TEST_EVERYTHING "Also tests that take minutes, such as those that build their servers from source" OFF)

file(GLOB_RECURSE unit_sources CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/unit/*.cpp")
list(FILTER unit_sources EXCLUDE REGEX "/unit/sys/windows/") # see platforms/
file(GLOB concept_sources CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/concepts/*.cpp")
file(GLOB sim_sources CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/sim/*.cpp")
# What outsiders and dishonest members must not achieve. Tests of what they still do are marked as expected to fail.
file(GLOB trust_sources CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/trust/*.cpp")
# This one simulates whole clusters.
set(trust_sim_sources "${CMAKE_CURRENT_SOURCE_DIR}/trust/dishonest_helper.cpp")
list(REMOVE_ITEM trust_sources ${trust_sim_sources})
list(APPEND concept_sources ${trust_sources})
list(APPEND sim_sources ${trust_sim_sources})
if(PEERKIT_TEST_QUICK)
    list(FILTER sim_sources EXCLUDE REGEX "canaries\\.cpp$") # seeded bugs, each set with an engine of its own
endif()
# What the programs under examples/ share, without the programs.
file(GLOB_RECURSE example_sources CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/examples/*.cpp")
set(examples "${PROJECT_SOURCE_DIR}/examples")
set(tested_settings "${examples}/settings/text.cpp" "${examples}/settings/file.cpp" "${examples}/settings/list.cpp"
    "${examples}/settings/reader.cpp" "${examples}/settings/command_line.cpp")
set(tested_examples ${tested_settings} "${examples}/node/json_fields.cpp" "${examples}/node/json_line.cpp"
    "${examples}/node/network_file.cpp" "${examples}/node/compose_file.cpp")
file(GLOB process_sources CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/examples/process/*.cpp"
    "${CMAKE_CURRENT_SOURCE_DIR}/examples/programs/*.cpp") # need Asio
list(REMOVE_ITEM example_sources "" ${process_sources})
if(PEERKIT_TESTS)
    foreach(list IN ITEMS unit_sources example_sources process_sources concept_sources sim_sources)
        list(FILTER ${list} INCLUDE REGEX "${PEERKIT_TESTS}")
    endforeach()
endif()
set(net_sources "${unit_sources}")
list(FILTER net_sources INCLUDE REGEX "/tests/unit/(net/.*|sys/.*|store/(detail/)?(sqlite|registry)_.*|peerkit\\.cpp)$")
set(unit_sim_sources "${unit_sources}")
list(FILTER unit_sim_sources INCLUDE REGEX "/tests/unit/sim/")
# Concepts of the net floor.
set(net_concept_sources "${concept_sources}")
list(FILTER net_concept_sources INCLUDE REGEX "/tests/concepts/(datagram_transport|resolver|http_client)\\.cpp$")
list(REMOVE_ITEM concept_sources "" ${net_concept_sources}) # "": either list may be empty
list(REMOVE_ITEM unit_sources "" ${net_sources} ${unit_sim_sources})
list(APPEND net_sources ${process_sources})

peerkit_add_tests(peerkit_unit_pure LABEL pure TIMEOUT ${unit_timeout}
    COMPONENTS core crypto json lz4 SOURCES ${unit_sources} ${example_sources} ${concept_sources})
if(TARGET peerkit_unit_pure)
    target_sources(peerkit_unit_pure PRIVATE support/allocations.cpp)
    target_include_directories(peerkit_unit_pure PRIVATE "${examples}")
    # PEERKIT_TESTS may leave out the tests that need these.
    if("${unit_sources};${concept_sources}" MATCHES "/tests/(unit/gossip|concepts|trust)/")
        target_sources(peerkit_unit_pure PRIVATE support/compiled_stage.cpp)
    endif()
    if(example_sources)
        target_sources(peerkit_unit_pure PRIVATE ${tested_examples})
    endif()
endif()
peerkit_add_tests(peerkit_unit_net LABEL net TIMEOUT ${unit_timeout}
    COMPONENTS peerkit api dns http sqlite SOURCES ${net_sources} ${net_concept_sources})
if(TARGET peerkit_unit_net)
    if(PEERKIT_COMPILE_ONCE)
        target_compile_definitions(peerkit_unit_net PRIVATE PEERKIT_SEPARATE_COMPILATION) # need not read what is in a node
    endif()
    target_include_directories(peerkit_unit_net PRIVATE "${examples}")
    if(process_sources MATCHES "/examples/programs/")
        target_sources(peerkit_unit_net PRIVATE ${tested_settings} "${examples}/settings/strategy.cpp"
            support/idle_commands.cpp "${examples}/node/commands.cpp" "${examples}/node/settings.cpp"
            "${examples}/node/values.cpp" "${examples}/registry/settings.cpp" "${examples}/discover/settings.cpp")
    endif()
endif()
if(TARGET peerkit_unit_net AND PEERKIT_TEST_BATCHES AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    target_compile_options(peerkit_unit_net PRIVATE -Wno-subobject-linkage) # takes what a batch includes for headers
endif()
# The tests of HTTPS make their own certificates.
find_package(OpenSSL QUIET)
if(TARGET peerkit_unit_net AND OpenSSL_FOUND)
    target_link_libraries(peerkit_unit_net PRIVATE OpenSSL::Crypto)
endif()
peerkit_add_tests(peerkit_unit_sim LABEL sim TIMEOUT ${sim_timeout}
    COMPONENTS core crypto json SOURCES ${unit_sim_sources})
peerkit_add_tests(peerkit_sim_tests LABEL sim TIMEOUT ${sim_timeout} COMPONENTS core crypto json SOURCES ${sim_sources})
# Thousands of nodes in one process: unoptimised, these tests are all of the waiting. -O2 takes longer than it saves.
set(optimised)
if(CMAKE_CXX_COMPILER_ID MATCHES "GNU|Clang")
    set(optimised "$<$<CONFIG:Debug>:-O1>")
endif()
add_library(peerkit_default_world OBJECT EXCLUDE_FROM_ALL support/default_world.cpp)
target_link_libraries(peerkit_default_world PRIVATE peerkit_development peerkit::core peerkit::crypto)
target_include_directories(peerkit_default_world PRIVATE "${CMAKE_CURRENT_SOURCE_DIR}")
target_compile_options(peerkit_default_world PRIVATE ${optimised})
if(TARGET peerkit_unit_sim)
    target_sources(peerkit_unit_sim PRIVATE support/allocations.cpp $<TARGET_OBJECTS:peerkit_default_world>)
endif()
if(TARGET peerkit_sim_tests)
    target_sources(peerkit_sim_tests PRIVATE support/allocations.cpp $<TARGET_OBJECTS:peerkit_default_world>)
    target_compile_options(peerkit_sim_tests PRIVATE ${optimised})
    if(TARGET peerkit_engine_bodies)
        target_compile_options(peerkit_engine_bodies PRIVATE ${optimised})
        target_compile_options(peerkit_core_bodies PRIVATE ${optimised})
    endif()
endif()

# Two releases in one simulated cluster: this one, and the commit that docs/internals/wire.md names, whose headers come from the history.
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/docs/internals/wire.md")
file(STRINGS "${PROJECT_SOURCE_DIR}/docs/internals/wire.md" first_release REGEX "first commit of version 2 is `")
string(REGEX REPLACE "^.*is `([0-9a-f]+)`.*$" "\\1" first_release "${first_release}")
set(first_headers "${generated}/release_${first_release}")
if(NOT EXISTS "${first_headers}/include/peerkit/detail/config.hpp")
    file(MAKE_DIRECTORY "${first_headers}")
    find_package(Git QUIET)
    execute_process(
        COMMAND "${GIT_EXECUTABLE}" -C "${PROJECT_SOURCE_DIR}" archive -o "${first_headers}.tar" "${first_release}" include
        RESULT_VARIABLE failed ERROR_VARIABLE why ERROR_STRIP_TRAILING_WHITESPACE)
    if(NOT failed)
        file(ARCHIVE_EXTRACT INPUT "${first_headers}.tar" DESTINATION "${first_headers}")
    endif()
endif()
if(NOT EXISTS "${first_headers}/include/peerkit/detail/config.hpp")
    # A source archive has no history, and neither has a shallow clone.
    message(STATUS "peerkit: left out versions.cluster: needs commit ${first_release}: ${why}")
elseif(NOT PEERKIT_TESTS OR "/tests/versions/cluster.cpp" MATCHES "${PEERKIT_TESTS}")
    add_library(peerkit_first_release OBJECT versions/node.cpp)
    target_link_libraries(peerkit_first_release PRIVATE peerkit_development peerkit::crypto_header_only)
    target_include_directories(peerkit_first_release BEFORE PRIVATE "${first_headers}/include")
    target_compile_definitions(peerkit_first_release PRIVATE
        PEERKIT_NAMESPACE=first_release PEERKIT_TEST_MAKE=make_first)
    peerkit_add_tests(peerkit_versions LABEL sim TIMEOUT ${sim_timeout}
        COMPONENTS core crypto json SOURCES "${CMAKE_CURRENT_SOURCE_DIR}/versions/cluster.cpp")
    target_sources(peerkit_versions PRIVATE versions/node.cpp $<TARGET_OBJECTS:peerkit_first_release>)
    target_compile_definitions(peerkit_versions PRIVATE PEERKIT_TEST_MAKE=make_present)
endif()

if(TEST sim.sweep_canaries)
    set_tests_properties(sim.sweep_canaries PROPERTIES COST 900) # begins early, because it takes long
endif()

# The sweep over seeds: simulated node-hours of random faults; tests/sim/run has more.
if(NOT PEERKIT_TESTS OR "/tests/sim/sweep" MATCHES "${PEERKIT_TESTS}")
    peerkit_add_program(peerkit_sweep COMPONENTS core crypto json SOURCES sim/sweep/main.cpp)
    target_sources(peerkit_sweep PRIVATE $<TARGET_OBJECTS:peerkit_default_world>)
    target_include_directories(peerkit_sweep PRIVATE "${CMAKE_CURRENT_SOURCE_DIR}")
    target_compile_options(peerkit_sweep PRIVATE ${optimised})
    set(sweep_hours 100)
    if(PEERKIT_TEST_EVERYTHING AND NOT PEERKIT_SANITIZE)
        set(sweep_hours 2000)
    endif()
    add_test(NAME sim.sweep.seeds COMMAND peerkit_sweep --seeds 1..100000 --hours ${sweep_hours})
    set_tests_properties(sim.sweep.seeds PROPERTIES
        LABELS sim TIMEOUT 600 COST 1000 ENVIRONMENT "${test_environment}")
endif()

# Every header in one file, for the tests below.
function(peerkit_write_includes file)
    set(text "// Generated: every header of: ${ARGN}.\n")
    foreach(component IN LISTS ARGN)
        foreach(header IN LISTS peerkit_${component}_headers)
            if(NOT header MATCHES "/src\\.hpp$") # once in a program
                string(APPEND text "#include <${header}>\n")
            endif()
        endforeach()
    endforeach()
    file(CONFIGURE OUTPUT "${file}" CONTENT "${text}" @ONLY)
endfunction()

# What includes every header is linked twice: the linker refuses definitions that may exist once.
peerkit_write_includes("${generated}/all_headers.hpp" ${peerkit_components})
add_library(peerkit_every_header OBJECT odr/every_header.cpp)
target_link_libraries(peerkit_every_header PUBLIC
    peerkit_development peerkit::header_only peerkit::dns_header_only peerkit::http_header_only
    peerkit::lz4_header_only peerkit::sqlite_header_only)
target_include_directories(peerkit_every_header PUBLIC "${generated}")
peerkit_add_program(peerkit_odr HEADER_ONLY COMPONENTS peerkit SOURCES odr/main.cpp)
target_link_libraries(peerkit_odr PRIVATE peerkit_every_header)
target_link_options(peerkit_odr PRIVATE $<TARGET_OBJECTS:peerkit_every_header>)
if(PEERKIT_TEST_QUICK)
    set_target_properties(peerkit_every_header peerkit_odr PROPERTIES EXCLUDE_FROM_ALL ON)
    target_compile_options(peerkit_every_header PRIVATE -fsyntax-only) # finds names that clash between bodies
else()
    add_test(NAME odr COMMAND peerkit_odr)
    set_tests_properties(odr PROPERTIES LABELS odr TIMEOUT 30 ENVIRONMENT "${test_environment}")
endif()

# A program may mix source files that use the headers alone with others that have the bodies compiled elsewhere.
if(PEERKIT_COMPILE_ONCE)
    add_library(peerkit_headers_alone OBJECT odr/headers_alone.cpp)
    target_link_libraries(peerkit_headers_alone PRIVATE peerkit_development peerkit::crypto_header_only)
    peerkit_add_program(peerkit_mixed COMPONENTS crypto SOURCES odr/mixed.cpp)
    target_sources(peerkit_mixed PRIVATE $<TARGET_OBJECTS:peerkit_headers_alone>)
    add_test(NAME odr.mixed COMMAND peerkit_mixed)
    set_tests_properties(odr.mixed PROPERTIES LABELS odr TIMEOUT 30 ENVIRONMENT "${test_environment}")
endif()

# Where nothing compiles the bodies, the linker says what to do.
add_test(NAME odr.bodies_missing COMMAND "${CMAKE_CXX_COMPILER}" -std=c++20 -DPEERKIT_COMPILED "-I${PROJECT_SOURCE_DIR}/include"
    "${CMAKE_CURRENT_SOURCE_DIR}/odr/bodies_missing.cpp" -o "${CMAKE_CURRENT_BINARY_DIR}/bodies_missing")
set_tests_properties(odr.bodies_missing PROPERTIES LABELS odr TIMEOUT 30
    PASS_REGULAR_EXPRESSION "link_peerkit_or_include_peerkit_src_hpp_in_one_file")

# The pure floors do without exceptions and RTTI; the fuzz replays below also instantiate them that way.
set(no_exceptions)
if(CMAKE_CXX_COMPILER_ID MATCHES "GNU|Clang")
    set(no_exceptions -fno-exceptions -fno-rtti)
    peerkit_write_includes("${generated}/pure_headers.cpp" core crypto json)
    add_library(peerkit_no_exceptions OBJECT "${generated}/pure_headers.cpp")
    target_link_libraries(peerkit_no_exceptions PRIVATE
        peerkit_development peerkit::core_header_only peerkit::crypto_header_only peerkit::json_header_only)
    target_compile_options(peerkit_no_exceptions PRIVATE ${no_exceptions})
    set_target_properties(peerkit_no_exceptions PROPERTIES EXCLUDE_FROM_ALL ${PEERKIT_TEST_QUICK})
endif()

add_subdirectory(compile_fail)
add_subdirectory(docs)
add_subdirectory(fuzz)
add_subdirectory(lint)
add_subdirectory(package)

# Integration tests: programs in C++, or scripts that are given the build directory and the directory of the examples.
file(GLOB integration CONFIGURE_DEPENDS
    "${CMAKE_CURRENT_SOURCE_DIR}/integration/*.cpp"
    "${CMAKE_CURRENT_SOURCE_DIR}/integration/*.py"
    "${CMAKE_CURRENT_SOURCE_DIR}/integration/*.sh")
math(EXPR integration_timeout "180 * ${slowdown}")
set(full 0)
if(PEERKIT_TEST_EVERYTHING)
    set(full 1)
    set(integration_timeout 1800)
else()
    list(FILTER integration EXCLUDE REGEX "/(compose_containers|dns_forwarders|prometheus_alerts|registry_consul|tailscale_real|two_releases)\\.py$") # need servers, or minutes
endif()
# They mostly wait, so they begin first and leave the processor to the others. Each has a loopback of its own. Where that is
# not allowed, and where they use this machine's address or fetch what they build, one runs at a time.
set(own_loopback sh "${CMAKE_CURRENT_SOURCE_DIR}/integration/harness/own_loopback.sh")
execute_process(COMMAND ${own_loopback} true RESULT_VARIABLE refused OUTPUT_QUIET ERROR_QUIET)
add_custom_target(peerkit_integration)
foreach(source IN LISTS integration)
    cmake_path(GET source STEM name)
    cmake_path(GET source EXTENSION LAST_ONLY kind)
    if(kind STREQUAL ".cpp")
        peerkit_add_program(integration_${name} COMPONENTS peerkit dns SOURCES "${source}")
        add_dependencies(peerkit_integration integration_${name})
        target_include_directories(integration_${name} PRIVATE "${CMAKE_CURRENT_SOURCE_DIR}")
        target_compile_definitions(integration_${name} PRIVATE PEERKIT_TEST_DATA="${CMAKE_CURRENT_SOURCE_DIR}/data")
        set(command $<TARGET_FILE:integration_${name}>)
    elseif(NOT PEERKIT_BUILD_EXAMPLES)
        continue()
    elseif(kind STREQUAL ".py")
        set(command "${Python3_EXECUTABLE}" "${source}")
    else()
        set(command bash "${source}")
    endif()
    if(refused OR name MATCHES "^(compose_containers|dns_forwarders|registry_abuse|registry_consul|tailscale_real|two_releases)$"
            OR (full AND name MATCHES "^(kubernetes|node_page)$"))
        set(lock loopback)
    else()
        set(lock)
        list(PREPEND command ${own_loopback})
    endif()
    add_test(NAME integration.${name} COMMAND ${command})
    set_tests_properties(integration.${name} PROPERTIES
        LABELS integration
        TIMEOUT ${integration_timeout}
        SKIP_RETURN_CODE 77
        RESOURCE_LOCK "${lock}"
        COST 500
        ENVIRONMENT "${test_environment};PEERKIT_FULL=${full};PEERKIT_BUILD_DIR=${PROJECT_BINARY_DIR};PEERKIT_EXAMPLES_DIR=${PROJECT_BINARY_DIR}/examples")
endforeach()

# What earlier releases stored and offered.
add_subdirectory(released)
