# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Flags for peerkit's own programs; nothing here reaches a consumer.

include_guard(GLOBAL)

set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)

add_library(peerkit_development INTERFACE)
target_compile_features(peerkit_development INTERFACE cxx_std_20)

if(CMAKE_CXX_COMPILER_ID MATCHES "GNU|Clang")
    target_compile_options(peerkit_development INTERFACE -Wall -Wextra -Wpedantic -Wconversion -Wshadow)
    if(PEERKIT_WERROR)
        target_compile_options(peerkit_development INTERFACE -Werror)
    endif()
    # Shorter builds: g++ makes no calls of std::move and the like, and collects garbage only when its heap is 30%
    # above 1.3 GB or its size after the last collection. That keeps the largest files within 2.5 GB.
    target_compile_options(peerkit_development INTERFACE
        "$<$<CXX_COMPILER_ID:GNU>:-ffold-simple-inlines;--param=ggc-min-heapsize=1300000;--param=ggc-min-expand=30>")
    include(CheckLinkerFlag)
    check_linker_flag(CXX -fuse-ld=gold PEERKIT_HAS_GOLD)
    if(PEERKIT_HAS_GOLD AND NOT CMAKE_CROSSCOMPILING)
        target_link_options(peerkit_development INTERFACE -fuse-ld=gold)
    endif()
    if(PEERKIT_SANITIZE)
        target_compile_options(peerkit_development INTERFACE
            "-fsanitize=${PEERKIT_SANITIZE}" -fno-sanitize-recover=all -fno-omit-frame-pointer)
        target_link_options(peerkit_development INTERFACE "-fsanitize=${PEERKIT_SANITIZE}")
        if(CMAKE_CXX_COMPILER_ID MATCHES "Clang")
            # clang 14 cannot check the types of functions where there are coroutines: whatever uses Asio.
            set(defined "$<TARGET_PROPERTY:COMPILE_DEFINITIONS>")
            target_compile_options(peerkit_development INTERFACE
                "$<$<IN_LIST:ASIO_STANDALONE,${defined}>:-fno-sanitize=function>")
        endif()
    endif()
elseif(MSVC)
    target_compile_options(peerkit_development INTERFACE "$<$<COMPILE_LANGUAGE:CXX>:/W4;/utf-8>")
    target_compile_definitions(peerkit_development INTERFACE _CRT_SECURE_NO_WARNINGS)
endif()

if(MSVC)
    target_sources(peerkit_development INTERFACE "${PROJECT_SOURCE_DIR}/examples/programs/process/utf8.manifest")
elseif(WIN32)
    add_library(peerkit_manifest OBJECT "${PROJECT_SOURCE_DIR}/examples/programs/process/utf8.rc")
endif()

# Fails with a sentence when a component peerkit's own programs need could not be had.
function(peerkit_require_components purpose)
    foreach(component IN LISTS ARGN)
        if(NOT TARGET peerkit::${component})
            message(FATAL_ERROR "peerkit: ${purpose} need the component ${component}, whose dependencies are missing "
                "(see the lines above); on Debian: apt install libexpected-dev libsodium-dev libsimdjson-dev libasio-dev libc-ares-dev liblz4-dev libssl-dev libsqlite3-dev libyaml-dev")
        endif()
    endforeach()
endfunction()

# peerkit_add_program(<target> [HEADER_ONLY] COMPONENTS <component>... SOURCES <file>...)
# HEADER_ONLY is for flags that the bodies of the library must have as well.
function(peerkit_add_program target)
    cmake_parse_arguments(PARSE_ARGV 1 program "HEADER_ONLY" "" "COMPONENTS;SOURCES")
    add_executable(${target} ${program_SOURCES})
    list(TRANSFORM program_COMPONENTS PREPEND "peerkit::")
    if(program_HEADER_ONLY)
        list(TRANSFORM program_COMPONENTS APPEND "_header_only")
        list(TRANSFORM program_COMPONENTS REPLACE "::peerkit_" "::")
    endif()
    target_link_libraries(${target} PRIVATE peerkit_development ${program_COMPONENTS})
    if(TARGET peerkit_manifest)
        target_sources(${target} PRIVATE "$<TARGET_OBJECTS:peerkit_manifest>")
    endif()
endfunction()
