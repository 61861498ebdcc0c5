# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# bench/micro/<name>.cpp and bench/scenario/<name>.cpp become the programs bench_<name>. Where one has a
# main of its own, Google Benchmark's, which is in a static library, is not linked.

peerkit_require_components("the benchmarks" ${peerkit_components})
find_package(benchmark CONFIG REQUIRED)
# Only ever compared against.
find_package(nlohmann_json CONFIG QUIET)

if(NOT CMAKE_BUILD_TYPE MATCHES "^(Release|RelWithDebInfo)$" AND NOT CMAKE_CONFIGURATION_TYPES)
    message(WARNING "peerkit: benchmarks of a ${CMAKE_BUILD_TYPE} build say nothing; use -DCMAKE_BUILD_TYPE=Release")
endif()

file(GLOB sources CONFIGURE_DEPENDS
    "${CMAKE_CURRENT_SOURCE_DIR}/micro/*.cpp" "${CMAKE_CURRENT_SOURCE_DIR}/scenario/*.cpp")
set(programs)
foreach(source IN LISTS sources)
    cmake_path(GET source STEM name)
    peerkit_add_program(bench_${name} COMPONENTS peerkit dns http sqlite SOURCES "${source}")
    target_include_directories(bench_${name} PRIVATE "${CMAKE_CURRENT_SOURCE_DIR}" "${PROJECT_SOURCE_DIR}/tests")
    target_link_libraries(bench_${name} PRIVATE benchmark::benchmark benchmark::benchmark_main)
    if(TARGET nlohmann_json::nlohmann_json)
        target_link_libraries(bench_${name} PRIVATE nlohmann_json::nlohmann_json)
        target_compile_definitions(bench_${name} PRIVATE PEERKIT_BENCH_HAS_NLOHMANN=1)
    endif()
    list(APPEND programs bench_${name})
endforeach()
peerkit_add_program(bench_shared_state_node COMPONENTS data SOURCES compare/shared_state_node.cpp)
list(APPEND programs bench_shared_state_node)
if(TARGET bench_dns)
    target_compile_definitions(bench_dns PRIVATE
        PEERKIT_BENCH_DNSMASQ_CONF="${PROJECT_SOURCE_DIR}/tests/data/dns/dnsmasq.conf")
endif()

# Only ever compared against, too.
find_package(PkgConfig QUIET)
if(TARGET bench_requests AND PKG_CONFIG_FOUND)
    pkg_check_modules(PEERKIT_BENCH_GRPC QUIET IMPORTED_TARGET grpc++ protobuf)
    find_program(PEERKIT_PROTOC protoc)
    find_program(PEERKIT_GRPC_PLUGIN grpc_cpp_plugin)
    mark_as_advanced(PEERKIT_PROTOC PEERKIT_GRPC_PLUGIN)
endif()
if(PEERKIT_BENCH_GRPC_FOUND AND PEERKIT_PROTOC AND PEERKIT_GRPC_PLUGIN)
    set(generated "${CMAKE_CURRENT_BINARY_DIR}/echo")
    file(MAKE_DIRECTORY "${generated}")
    set(protocol "${generated}/echo.pb.cc" "${generated}/echo.grpc.pb.cc")
    add_custom_command(OUTPUT ${protocol}
        COMMAND "${PEERKIT_PROTOC}" "--plugin=protoc-gen-grpc=${PEERKIT_GRPC_PLUGIN}" "--cpp_out=${generated}"
            "--grpc_out=${generated}" -I "${CMAKE_CURRENT_SOURCE_DIR}/support" echo.proto
        DEPENDS support/echo.proto VERBATIM)
    target_sources(bench_requests PRIVATE support/grpc_echo.cpp ${protocol})
    target_include_directories(bench_requests SYSTEM PRIVATE "${generated}")
    target_link_libraries(bench_requests PRIVATE PkgConfig::PEERKIT_BENCH_GRPC)
    target_compile_definitions(bench_requests PRIVATE PEERKIT_BENCH_HAS_GRPC=1)
endif()

# bench/links/<name>.cpp becomes link_<name>. links/run.py skips the comparisons whose driver is missing.
function(peerkit_add_link_driver name library)
    if(NOT TARGET ${library})
        message(STATUS "peerkit: skipping the benchmark driver link_${name}, which needs ${library}")
        return()
    endif()
    peerkit_add_program(link_${name} SOURCES links/${name}.cpp)
    target_compile_features(link_${name} PRIVATE cxx_std_20)
    target_include_directories(link_${name} PRIVATE "${CMAKE_CURRENT_SOURCE_DIR}")
    target_link_libraries(link_${name} PRIVATE Threads::Threads ${library})
    set(programs ${programs} link_${name} PARENT_SCOPE)
endfunction()

if(CMAKE_SYSTEM_NAME STREQUAL "Linux")
    find_package(Threads REQUIRED)
    find_package(zenohc CONFIG QUIET)
    if(PKG_CONFIG_FOUND)
        pkg_check_modules(PEERKIT_BENCH_NATS QUIET IMPORTED_TARGET libnats)
    endif()
    peerkit_add_link_driver(emulator Threads::Threads)
    peerkit_add_link_driver(peerkit peerkit::peerkit)
    peerkit_add_link_driver(tcp peerkit::dep_sodium)
    peerkit_add_link_driver(redis peerkit::dep_openssl)
    peerkit_add_link_driver(nats PkgConfig::PEERKIT_BENCH_NATS)
    peerkit_add_link_driver(zenoh zenohc::lib)
endif()

add_custom_target(peerkit_bench)
if(programs)
    add_dependencies(peerkit_bench ${programs})
endif()
