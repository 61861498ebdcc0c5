# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# tests/fuzz/<name>.cpp defines LLVMFuzzerTestOneInput. One program has all of them: the test fuzz.<name> replays
# tests/fuzz/corpus/<name>/, and where clang compiles with sanitizers, the test fuzz.<name>.search looks for new inputs.

if(NOT PEERKIT_FUZZ_REPLAY)
    return()
endif()
file(GLOB sources CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/*.cpp")
list(FILTER sources EXCLUDE REGEX "/replay_main\\.cpp$")

# Each function has a name of its own in the program.
set(entry LLVMFuzzerTestOneInput)
set(names)
set(table "")
set(library_sources)
set(header_only_sources)
foreach(source IN LISTS sources)
    cmake_path(GET source STEM name)
    set_source_files_properties("${source}" PROPERTIES COMPILE_DEFINITIONS "${entry}=${entry}_fuzz_${name}_cpp")
    list(APPEND names ${name})
    string(APPEND table "FUZZ_TARGET(${name}, ${entry}_fuzz_${name}_cpp)\n")
    # Parsers of the net component are compiled with their target: its library would bring Asio along.
    file(STRINGS "${source}" of_net REGEX "^#include <peerkit/(net|http|http_api|io|[a-z_/]*/io)/")
    if(of_net)
        list(APPEND header_only_sources "${source}")
    else()
        list(APPEND library_sources "${source}")
    endif()
endforeach()
file(CONFIGURE OUTPUT "${generated}/fuzz_targets.inc" CONTENT "${table}" @ONLY)

peerkit_add_program(peerkit_fuzz COMPONENTS core crypto json lz4 yaml SOURCES replay_main.cpp)
target_include_directories(peerkit_fuzz PRIVATE "${generated}")
set(peerkit_batch_renames ${entry})
# Here the pure layers are instantiated without exceptions and RTTI, not merely parsed. A sanitizer needs the RTTI, because
# the library has it.
set(flags ${no_exceptions} ${optimised})
if(PEERKIT_SANITIZE)
    list(REMOVE_ITEM flags -fno-rtti)
endif()
foreach(kind IN ITEMS library header_only)
    set(targets peerkit_fuzz_${kind})
    if(PEERKIT_TEST_BATCHES)
        peerkit_batch(${kind}_sources ${targets} ${${kind}_sources})
    endif()
    add_library(${targets} OBJECT ${${kind}_sources})
    set(components peerkit::core peerkit::crypto peerkit::json peerkit::lz4 peerkit::yaml)
    if(kind STREQUAL "header_only")
        list(TRANSFORM components APPEND "_header_only")
    endif()
    target_link_libraries(${targets} PRIVATE peerkit_development ${components})
    target_include_directories(${targets} PRIVATE "${PROJECT_SOURCE_DIR}/tests")
    target_compile_options(${targets} PRIVATE ${flags})
    target_link_libraries(peerkit_fuzz PRIVATE ${targets})
endforeach()

if(PEERKIT_SANITIZE AND CMAKE_CXX_COMPILER_ID MATCHES "Clang")
    # libFuzzer without its main, which is in the folder of clang's own libraries.
    set(driver "libclang_rt.fuzzer_no_main-${CMAKE_SYSTEM_PROCESSOR}.a")
    execute_process(COMMAND "${CMAKE_CXX_COMPILER}" "-print-file-name=${driver}"
        OUTPUT_VARIABLE driver OUTPUT_STRIP_TRAILING_WHITESPACE)
    if(NOT EXISTS "${driver}")
        message(FATAL_ERROR "peerkit: ${CMAKE_CXX_COMPILER} has no ${driver} (Debian: libclang-rt-14-dev)")
    endif()
    # The branches of the library guide the fuzzer as well. Nothing else in this tree pays for that.
    foreach(target IN ITEMS
            peerkit_fuzz_library peerkit_fuzz_header_only peerkit_engine_bodies peerkit_keys_bodies peerkit_core_bodies
            peerkit_json_bodies peerkit_strategies_bodies peerkit_json_strategies_bodies peerkit_yaml_bodies)
        if(TARGET ${target})
            target_compile_options(${target} PRIVATE -fsanitize=fuzzer-no-link
                "-fsanitize-coverage-ignorelist=${CMAKE_CURRENT_SOURCE_DIR}/unguided.txt")
        endif()
    endforeach()
    target_compile_definitions(peerkit_fuzz PRIVATE PEERKIT_HAS_LIBFUZZER)
    target_link_libraries(peerkit_fuzz PRIVATE "${driver}")
    foreach(name IN LISTS names)
        peerkit_add_test(fuzz.${name}.search LONG LABELS fuzzing NEEDS peerkit_fuzz
            COMMAND bash "${CMAKE_CURRENT_SOURCE_DIR}/search.sh" $<TARGET_FILE:peerkit_fuzz> ${name})
    endforeach()
endif()

foreach(name IN LISTS names)
    peerkit_add_test(fuzz.${name} LABELS corpora NEEDS peerkit_fuzz
        COMMAND peerkit_fuzz ${name} "${CMAKE_CURRENT_SOURCE_DIR}/corpus/${name}")
endforeach()
set_tests_properties(fuzz.engine_ops PROPERTIES COST 100) # begins early, because it takes long
