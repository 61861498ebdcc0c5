# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# A project that fetches peerkit, compiles every component, and takes each warning as an error. The job "compilers" builds it.
cmake_minimum_required(VERSION 3.24)
project(warnings LANGUAGES CXX)

set(checkout "${CMAKE_CURRENT_SOURCE_DIR}/../../..")
add_compile_options(-Wall -Wextra -Wpedantic -Wconversion -Wshadow -Werror)
set(PEERKIT_LIBRARY_WARNINGS ON)
include(FetchContent)
FetchContent_Declare(peerkit SOURCE_DIR "${checkout}")
FetchContent_MakeAvailable(peerkit)

add_executable(cache "${checkout}/examples/cache.cpp")
target_link_libraries(cache PRIVATE peerkit::peerkit peerkit::api peerkit::dns peerkit::http peerkit::lz4 peerkit::sqlite
    peerkit::yaml peerkit::simnet)
add_subdirectory("${checkout}/examples/boost_asio" boost_asio)
