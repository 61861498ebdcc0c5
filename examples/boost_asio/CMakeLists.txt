# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# A project of its own: a program that uses Boost.Asio, and peerkit in one source file without it.
cmake_minimum_required(VERSION 3.24)
project(with_boost LANGUAGES CXX)

find_package(Boost CONFIG REQUIRED)
if(NOT TARGET peerkit::node)
    find_package(peerkit CONFIG REQUIRED)
endif()

add_executable(with_boost main.cpp cluster.cpp)
target_link_libraries(with_boost PRIVATE Boost::headers peerkit::node)
