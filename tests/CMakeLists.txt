# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# The unit tests and the simulations; the folders below add the other tests.
# docs/contributing.md lists the labels, and the jobs that run them.

peerkit_require_components("the tests" ${peerkit_components})
find_package(doctest CONFIG REQUIRED)
find_package(Python3 3.11 REQUIRED COMPONENTS Interpreter)

option(PEERKIT_TEST_BATCHES "Compile many test files at a time: sooner from nothing, later after a change" OFF)
set(PEERKIT_TESTS "" CACHE STRING "Only tests in C++ whose path matches this, as in /unit/net/node; empty: all")
set(PEERKIT_ONE_TEST "" CACHE STRING "The test that gets the label `one`; NAME.alone builds a doctest file by itself")

set(CMAKE_UNITY_BUILD OFF) # unlike a batch, it gives a file no namespace of its own
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY "${CMAKE_CURRENT_BINARY_DIR}")
set(generated "${CMAKE_CURRENT_BINARY_DIR}/generated")
set(python "${Python3_EXECUTABLE}" -B)
set(optimised)
set(no_exceptions)
if(CMAKE_CXX_COMPILER_ID MATCHES "GNU|Clang")
    set(optimised "$<$<CONFIG:Debug>:-O1>")
    set(no_exceptions -fno-exceptions -fno-rtti)
endif()

include(batches.cmake)
include(register.cmake)

add_library(peerkit_test_settings INTERFACE)
target_link_libraries(peerkit_test_settings INTERFACE doctest::doctest peerkit_development)
target_include_directories(peerkit_test_settings INTERFACE "${CMAKE_CURRENT_SOURCE_DIR}")
# Saves a sixth of the compile time. An exception within an assertion then ends the case, which fails either way.
target_compile_definitions(peerkit_test_settings INTERFACE DOCTEST_CONFIG_SUPER_FAST_ASSERTS)
if(PEERKIT_TEST_BATCHES)
    # The path is the same in every clone, for ccache. CTest runs the programs in this folder.
    file(CREATE_LINK "${CMAKE_CURRENT_SOURCE_DIR}/data" "${CMAKE_CURRENT_BINARY_DIR}/data" SYMBOLIC)
    target_compile_definitions(peerkit_test_settings INTERFACE PEERKIT_TEST_DATA="data")
    # g++ takes the files that a batch includes for headers.
    target_compile_options(peerkit_test_settings INTERFACE "$<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>")
else()
    target_compile_definitions(peerkit_test_settings INTERFACE PEERKIT_TEST_DATA="${CMAKE_CURRENT_SOURCE_DIR}/data")
endif()

# The library in batches as well. Sanitizers need more memory, and the fuzzer instruments single components.
set(core_bodies peerkit_core_bodies)
set(simnet_bodies peerkit_simnet_bodies)
if(PEERKIT_TEST_BATCHES AND PEERKIT_COMPILE_ONCE AND NOT PEERKIT_SANITIZE)
    set(core_bodies peerkit_batched_core_bodies)
    set(simnet_bodies peerkit_batched_simnet_bodies)
    peerkit_batch_components(batched_core strategies core)
    peerkit_batch_components(batched_json json_strategies json)
    peerkit_batch_components(batched_net mdns cares_resolver http_client net api peerkit)
    peerkit_batch_components(batched_simnet simnet)
    target_link_libraries(peerkit_batched_core_bodies PRIVATE peerkit::engine)
    target_link_libraries(peerkit_batched_json_bodies PRIVATE peerkit::core)
    target_link_libraries(peerkit_batched_net_bodies PRIVATE peerkit::json peerkit::data)
    target_link_libraries(peerkit_batched_simnet_bodies PRIVATE peerkit::net)
endif()

# What several programs share is compiled once.
add_library(peerkit_test_main OBJECT main.cpp support/allocations.cpp)
target_link_libraries(peerkit_test_main PRIVATE peerkit_test_settings)
foreach(name IN ITEMS compiled_stage default_world)
    add_library(peerkit_${name} OBJECT EXCLUDE_FROM_ALL support/${name}.cpp)
    target_link_libraries(peerkit_${name} PRIVATE peerkit_test_settings peerkit::crypto)
endforeach()

set(pure_components core crypto json lz4)
set(net_components peerkit api dns http sqlite lz4)

# Ninja builds targets in the order of their definitions. The tests that run longest come first, because tests/run.sh runs
# them while the others compile.

# Simulated clusters. Canaries are seeded bugs that the simulator must notice, each set with an engine of its own.
file(GLOB scenarios CONFIGURE_DEPENDS sim/*.cpp)
file(GLOB canaries CONFIGURE_DEPENDS sim/*canaries.cpp)
set(determinism "${CMAKE_CURRENT_SOURCE_DIR}/sim/determinism.cpp")
list(REMOVE_ITEM scenarios ${canaries} "${determinism}")
peerkit_add_doctest(peerkit_scenarios LABELS simulations LONG_LABEL sweep COMPONENTS ${pure_components} simnet
    SOURCES ${scenarios} BATCHES "/(map_checker|nat_traversal|promise|real_links|registries|sweep|cold_start|access)" .)
peerkit_add_doctest(peerkit_determinism LABELS determinism COMPONENTS ${pure_components} SOURCES "${determinism}")
peerkit_add_doctest(peerkit_canaries LABELS canaries COMPONENTS ${pure_components} SOURCES ${canaries})
foreach(test IN ITEMS sim.sweep sim.promises sim.entries)
    if(TEST ${test})
        set_tests_properties(${test} PROPERTIES COST 100) # begins early, because it takes long
    endif()
endforeach()
if(TEST sim.comparing.long) # partitions and heals a cluster of 1,000 nodes ten times
    get_test_property(sim.comparing.long TIMEOUT timeout)
    math(EXPR timeout "${timeout} * 2")
    set_tests_properties(sim.comparing.long PROPERTIES COST 100 TIMEOUT ${timeout})
endif()

# add_simulation_library(<name> <folder>): the sources of a folder as one optimised file, for several programs.
function(add_simulation_library name folder)
    file(GLOB sources RELATIVE "${CMAKE_CURRENT_SOURCE_DIR}" CONFIGURE_DEPENDS ${folder}/*.cpp)
    peerkit_write_unity("${generated}/${name}.cpp" ${sources})
    add_library(peerkit_${name} OBJECT EXCLUDE_FROM_ALL "${generated}/${name}.cpp")
    target_link_libraries(peerkit_${name} PRIVATE peerkit_test_settings peerkit::simnet)
    target_compile_options(peerkit_${name} PRIVATE ${optimised})
endfunction()

# The map workload and its history checker.
add_simulation_library(map_checker sim/maps)

# The sweep over seeds: simulated node-hours of random faults; tests/sim/run has more.
peerkit_add_program(peerkit_sweep COMPONENTS ${pure_components} simnet SOURCES sim/sweep/main.cpp)
target_link_libraries(peerkit_sweep PRIVATE peerkit_test_settings peerkit_map_checker)
target_link_libraries(peerkit_scenarios PRIVATE peerkit_map_checker)
set(sweep NEEDS peerkit_sweep COMMAND peerkit_sweep --seeds 1..100000 --hours)
peerkit_add_test(sim.sweep.seeds LABELS short_sweep ${sweep} 100)
set(checked NEEDS peerkit_sweep COMMAND peerkit_sweep --expect "${CMAKE_CURRENT_SOURCE_DIR}/sim/maps/expected_failures.txt")
peerkit_add_test(sim.sweep.data LABELS short_sweep ${checked} --data --seeds 201..230)
peerkit_add_test(sim.sweep.seeds.long LONG LABELS sweep ${sweep} 2000)
set(guarantees NEEDS peerkit_sweep COMMAND peerkit_sweep --guarantees)
peerkit_add_test(sim.sweep.guarantees LABELS short_sweep ${guarantees} --seeds 1..60)
peerkit_add_test(sim.sweep.guarantees.long LONG LABELS sweep ${guarantees} --seeds 1001..2000)
set(stress NEEDS peerkit_sweep COMMAND peerkit_sweep --stress)
peerkit_add_test(sim.sweep.stress LABELS short_sweep ${stress} --seeds 1..8)
peerkit_add_test(sim.sweep.stress.long LONG LABELS sweep ${stress} --seeds 1..24 --nodes 100 --identities 3000)
foreach(kind IN ITEMS replicated partitioned)
    set(maps ${checked} --${kind})
    peerkit_add_test(sim.sweep.${kind}.routers LABELS short_sweep ${maps} --routers --seeds 1..2)
    peerkit_add_test(sim.sweep.${kind}.routers.long LONG LABELS sweep ${maps} --routers --seeds 1..60)
    peerkit_add_test(sim.sweep.${kind}.single LABELS short_sweep ${maps} --operations single --seeds 1..10)
    peerkit_add_test(sim.sweep.${kind}.single.long LONG LABELS sweep ${maps} --operations single --seeds 1..200)
    foreach(mode IN ITEMS sequential overlapping)
        peerkit_add_test(sim.sweep.${kind}.${mode} LABELS short_sweep ${maps} --operations ${mode} --seeds 15..17)
        peerkit_add_test(sim.sweep.${kind}.${mode}.long LONG LABELS sweep ${maps} --operations ${mode} --seeds 1..30)
    endforeach()
endforeach()
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS sim/sweep/regressions.txt)
file(STRINGS sim/sweep/regressions.txt regressions REGEX "^[a-z]")
foreach(line IN LISTS regressions)
    separate_arguments(arguments UNIX_COMMAND "${line}")
    list(POP_FRONT arguments name)
    peerkit_add_test(sim.sweep.${name} LABELS short_sweep ${checked} ${arguments})
endforeach()
foreach(kind IN ITEMS traffic entries sharing topics replicated partitioned)
    peerkit_add_test(sim.sweep.${kind}.long LONG LABELS sweep ${checked} --${kind} --seeds 201..500)
endforeach()

add_simulation_library(messaging_workloads sim/messaging)
foreach(target IN ITEMS peerkit_scenarios peerkit_sweep)
    target_link_libraries(${target} PRIVATE peerkit_messaging_workloads)
endforeach()

set(simulations peerkit_scenarios peerkit_determinism peerkit_canaries peerkit_sweep)
foreach(target IN LISTS simulations)
    target_link_libraries(${target} PRIVATE peerkit_default_world)
endforeach()
# Thousands of nodes in one process: unoptimised, these tests are all of the waiting. -O2 takes longer than it saves.
# The scenarios themselves spend their time in these targets, and need no optimisation.
list(REMOVE_ITEM simulations peerkit_scenarios)
foreach(target IN LISTS simulations ITEMS peerkit_default_world peerkit_engine_bodies ${core_bodies} ${simnet_bodies})
    if(TARGET ${target})
        target_compile_options(${target} PRIVATE ${optimised})
    endif()
endforeach()

# The linker takes the first copy of an inline function. Options come first, so it takes the optimised one of the library.
if(optimised AND TARGET peerkit_engine_bodies)
    target_link_options(peerkit_test_settings INTERFACE
        "$<TARGET_OBJECTS:peerkit_engine_bodies>" "$<TARGET_OBJECTS:${core_bodies}>")
endif()

# Unit tests, at the paths of their headers. Policies as an application writes them are in concepts/, and what outsiders and
# dishonest members must not achieve is in trust/.
file(GLOB_RECURSE unassigned RELATIVE "${CMAKE_CURRENT_SOURCE_DIR}" CONFIGURE_DEPENDS unit/*.cpp concepts/*.cpp trust/*.cpp)
list(FILTER unassigned EXCLUDE REGEX "^unit/sys/windows/") # see platforms/

# add_unit_tests(<name> FOLDERS <regex>... <arguments of peerkit_add_doctest>...): the program peerkit_unit_<name>, of the
# tests in these folders that no earlier program has taken. Folders that instantiate the same templates share a program,
# and so a batch. A batch must compile in 2.5 GB. A test's label is its subject, but `net` for Asio and `store` for files.
function(add_unit_tests name)
    cmake_parse_arguments(PARSE_ARGV 1 unit "" "" "FOLDERS;BATCHES;COMPONENTS")
    list(JOIN unit_FOLDERS "|" folders)
    set(sources ${unassigned})
    list(FILTER sources INCLUDE REGEX "^(unit/)?(${folders})/")
    list(REMOVE_ITEM unassigned ${sources})
    set(unassigned ${unassigned} PARENT_SCOPE)
    foreach(source IN LISTS sources)
        string(REGEX REPLACE "^(unit/)?([^/]+)/.*" "\\2" subject "${source}")
        if(name STREQUAL "net" AND NOT subject MATCHES "^(sys|concepts)$")
            set(subject net)
        elseif(source MATCHES "/disk/")
            set(subject store)
        endif()
        string(REGEX REPLACE "\\.cpp$" "" test "${source}")
        string(REPLACE "/" "." test "${test}")
        set(labels_of_${test} ${subject} unit)
        if(name STREQUAL "sim")
            set(labels_of_${test} simulations)
        endif()
    endforeach()
    list(TRANSFORM sources PREPEND "${CMAKE_CURRENT_SOURCE_DIR}/")
    peerkit_add_doctest(peerkit_unit_${name} BATCHES ${unit_BATCHES} . COMPONENTS ${unit_COMPONENTS} SOURCES ${sources})
endfunction()

add_unit_tests(net FOLDERS net io ".*/io" http http_api sys concepts COMPONENTS ${net_components} BATCHES
    "^unit/(net/.*(thread|map|pubsub|subscription\\.|key_owners|health|service|dns_server|registry)|http_api|data|services|registry)"
    "^concepts/|^unit/net/(message|async_|node/recorded_node|coroutine_strategy|discovery_driver)"
    "^unit/(node/|net/(node|key_change|entry_watch|event_))")
add_unit_tests(core FOLDERS detail core wire crypto store ".*/disk" COMPONENTS ${pure_components} sqlite)
add_unit_tests(data FOLDERS data simnet COMPONENTS ${pure_components} simnet)
add_unit_tests(discovery FOLDERS discovery COMPONENTS ${pure_components} yaml)
add_unit_tests(registry FOLDERS registry registry_server COMPONENTS ${pure_components})
add_unit_tests(gossip FOLDERS gossip node services trust COMPONENTS ${pure_components})
add_unit_tests(sim FOLDERS sim support COMPONENTS ${pure_components})
if(unassigned)
    message(FATAL_ERROR "peerkit: no add_unit_tests() in tests/CMakeLists.txt names the folder of ${unassigned}")
endif()
target_include_directories(peerkit_unit_net PRIVATE "${PROJECT_SOURCE_DIR}/examples") # a test runs hello.cpp
# The tests of HTTPS make their own certificates.
find_package(OpenSSL QUIET)
target_link_libraries(peerkit_unit_net PRIVATE $<TARGET_NAME_IF_EXISTS:OpenSSL::Crypto>)

# What the programs in examples/ share, without the programs.
file(GLOB_RECURSE sources CONFIGURE_DEPENDS examples/*.cpp)
peerkit_add_doctest(peerkit_program_parts LABELS program_parts COMPONENTS ${net_components} SOURCES ${sources})
target_sources(peerkit_program_parts PRIVATE support/idle_commands.cpp)
target_link_libraries(peerkit_program_parts PRIVATE
    peerkit_node_settings peerkit_registry_settings peerkit_discover_settings)

foreach(target IN ITEMS peerkit_unit_gossip peerkit_unit_net)
    target_link_libraries(${target} PRIVATE peerkit_compiled_stage)
endforeach()
foreach(target IN ITEMS peerkit_unit_gossip peerkit_unit_sim)
    target_link_libraries(${target} PRIVATE peerkit_default_world)
endforeach()

if(PEERKIT_BUILD_EXAMPLES)
    foreach(name IN ITEMS bare_engine simulate_alert_sender simulate_cache simulate_job_queue)
        peerkit_add_test(examples.${name} LABELS simulations NEEDS example_${name} COMMAND example_${name})
    endforeach()
endif()

# How the tests that start the programs of examples/ find them.
set(with_programs NEEDS peerkit_examples
    ENVIRONMENT "PEERKIT_BUILD_DIR=${PROJECT_BINARY_DIR}" "PEERKIT_EXAMPLES_DIR=${PROJECT_BINARY_DIR}/examples")
if(NOT PEERKIT_BUILD_PROGRAMS)
    set(PEERKIT_BUILD_EXAMPLES OFF) # for the folders below, whose tests need both the examples and the programs
endif()

foreach(folder IN ITEMS compile_fail docs fuzz integration lint odr package released versions)
    add_subdirectory(${folder})
endforeach()
