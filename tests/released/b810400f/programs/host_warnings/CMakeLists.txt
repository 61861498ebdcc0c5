# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# A project's warning flags do not apply to peerkit's source files. -Wpadded stands for any warning that they cause.
cmake_minimum_required(VERSION 3.24)
project(host_warnings LANGUAGES CXX)

add_compile_options(-Wall -Wextra -Wconversion -Wsign-conversion -Wpadded -Werror)
add_subdirectory(../../../../.. peerkit)
