# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# What reads flags, variables and settings files for the programs beside this folder.

file(GLOB sources CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/*.cpp")
add_library(peerkit_settings STATIC ${sources})
target_compile_definitions(peerkit_settings PRIVATE PEERKIT_SEPARATE_COMPILATION)
target_link_libraries(peerkit_settings PRIVATE peerkit_development PUBLIC peerkit::peerkit)
target_include_directories(peerkit_settings PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}/..")
