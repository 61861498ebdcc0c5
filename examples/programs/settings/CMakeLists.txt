# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# What reads flags, variables and settings files for the programs beside this folder.

file(GLOB sources CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/*.cpp")
peerkit_add_program_library(peerkit_settings ${sources})
if(TARGET peerkit::yaml)
    target_link_libraries(peerkit_settings PRIVATE peerkit::yaml)
    target_compile_definitions(peerkit_settings PRIVATE PEERKIT_SETTINGS_HAS_YAML)
endif()
