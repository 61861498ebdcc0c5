# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Registers tests with CTest. Each test has labels, and the target tests_<label> builds what the tests of a label need.

# These are harmless without a sanitizer.
set(test_environment
    "ASAN_OPTIONS=detect_stack_use_after_return=1:strict_string_checks=1"
    "UBSAN_OPTIONS=print_stacktrace=1"
    "TSAN_OPTIONS=halt_on_error=1:suppressions=${CMAKE_CURRENT_LIST_DIR}/tsan.supp")

# peerkit_add_test(<name> [LONG] LABELS <label>... [NEEDS <target>...] [ENVIRONMENT <NAME=value>...] COMMAND <word>...)
# A test that exits with 77 was skipped. A LONG test runs only with `ctest -C long`, and finds PEERKIT_FULL=1.
# The timeout is there to end a test that hangs, not to measure it.
function(peerkit_add_test name)
    cmake_parse_arguments(PARSE_ARGV 1 test "LONG" "" "LABELS;NEEDS;ENVIRONMENT;COMMAND")
    if(test_LONG)
        add_test(NAME ${name} CONFIGURATIONS long COMMAND ${test_COMMAND})
        list(APPEND test_ENVIRONMENT PEERKIT_FULL=1)
        set(timeout 1800)
    else()
        add_test(NAME ${name} COMMAND ${test_COMMAND})
        set(timeout 900)
    endif()
    if(PEERKIT_SANITIZE)
        math(EXPR timeout "${timeout} * 3")
    endif()
    if(name STREQUAL PEERKIT_ONE_TEST)
        list(APPEND test_LABELS one)
    endif()
    list(APPEND test_ENVIRONMENT ${test_environment})
    set_tests_properties(${name} PROPERTIES
        LABELS "${test_LABELS}" TIMEOUT ${timeout} SKIP_RETURN_CODE 77 ENVIRONMENT "${test_ENVIRONMENT}")
    foreach(label IN LISTS test_LABELS)
        if(NOT TARGET tests_${label})
            add_custom_target(tests_${label})
        endif()
        if(test_NEEDS)
            add_dependencies(tests_${label} ${test_NEEDS})
        endif()
    endforeach()
endfunction()

# Stands for a test that cannot run on this machine: says why, and fails under CI=true.
function(peerkit_add_skipped_test name label why)
    peerkit_add_test(${name} LABELS ${label}
        COMMAND ${python} "${CMAKE_CURRENT_FUNCTION_LIST_DIR}/integration/harness/skipping.py" "${why}")
endfunction()

# peerkit_add_doctest(<target> [LABELS <label>...] [LONG_LABEL <label>] [BATCHES <regex>...] COMPONENTS <component>...
#                     SOURCES <file>...)
# One program of all SOURCES, and one test for each. A test has the LABELS, by default the variable labels_of_<test>,
# and the name of the program. With LONG_LABEL, each also has a long form with that label.
# BATCHES becomes peerkit_batch_patterns.
function(peerkit_add_doctest target)
    cmake_parse_arguments(PARSE_ARGV 1 tests "" "LONG_LABEL" "LABELS;BATCHES;COMPONENTS;SOURCES")
    set(peerkit_batch_patterns ${tests_BATCHES})
    if(PEERKIT_TESTS)
        list(FILTER tests_SOURCES INCLUDE REGEX "${PEERKIT_TESTS}")
    endif()
    set(sources ${tests_SOURCES})
    if(PEERKIT_TEST_BATCHES)
        peerkit_batch(sources ${target} ${tests_SOURCES})
    endif()
    peerkit_add_program(${target} COMPONENTS ${tests_COMPONENTS} SOURCES ${sources} $<TARGET_OBJECTS:peerkit_test_main>)
    target_link_libraries(${target} PRIVATE peerkit_test_settings)
    if(NOT tests_SOURCES)
        set_target_properties(${target} PROPERTIES EXCLUDE_FROM_ALL ON)
    endif()
    # Tells tests/run.sh that these tests can run, while the rest of the build goes on. This is part of the link step,
    # because Ninja would schedule a separate target after all the compilations.
    add_custom_command(TARGET ${target} POST_BUILD
        COMMAND "${CMAKE_COMMAND}" -E make_directory "${PROJECT_BINARY_DIR}/ready/${target}")
    foreach(source IN LISTS tests_SOURCES)
        cmake_path(RELATIVE_PATH source BASE_DIRECTORY "${CMAKE_CURRENT_FUNCTION_LIST_DIR}" OUTPUT_VARIABLE relative)
        string(REGEX REPLACE "\\.cpp$" "" name "${relative}")
        string(REPLACE "/" "." name "${name}")
        set(labels ${tests_LABELS})
        if(NOT labels)
            set(labels ${labels_of_${name}})
        endif()
        if("${name}.alone" STREQUAL PEERKIT_ONE_TEST)
            cmake_language(EVAL CODE "cmake_language(DEFER CALL peerkit_add_one_test ${target} [[${source}]])")
        endif()
        set(run NEEDS ${target} COMMAND ${target} "--source-file=*/tests/${relative}")
        peerkit_add_test(${name} LABELS ${labels} ${run})
        set_property(TEST ${name} APPEND PROPERTY LABELS ${target})
        if(tests_LONG_LABEL)
            peerkit_add_test(${name}.long LONG LABELS ${tests_LONG_LABEL} ${run})
        endif()
    endforeach()
endfunction()

# Builds one source of a doctest program as a program of its own, with the same settings and libraries. An edit then
# recompiles neither a batch nor the library. The call is deferred until the program has all its settings.
function(peerkit_add_one_test program source)
    get_target_property(shared_sources ${program} SOURCES)
    list(FILTER shared_sources INCLUDE REGEX "^(\\$<|support/)")
    add_executable(peerkit_one_test EXCLUDE_FROM_ALL "${source}" ${shared_sources})
    foreach(property IN ITEMS COMPILE_DEFINITIONS INCLUDE_DIRECTORIES LINK_LIBRARIES OPTIMIZE_DEPENDENCIES)
        get_property(value TARGET ${program} PROPERTY ${property})
        set_property(TARGET peerkit_one_test PROPERTY ${property} ${value})
    endforeach()
    peerkit_add_test(${PEERKIT_ONE_TEST} NEEDS peerkit_one_test COMMAND peerkit_one_test)
endfunction()
