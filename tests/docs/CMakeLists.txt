# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# The documentation: examples compile, links lead somewhere, words are those of the field, the guides are short, commands
# run, and tables are what the code says.

foreach(lint IN ITEMS length links words)
    add_test(NAME docs.${lint}
        COMMAND Python3::Interpreter -B "${CMAKE_CURRENT_SOURCE_DIR}/${lint}.py" "${PROJECT_SOURCE_DIR}")
    add_test(NAME docs.${lint}.selftest
        COMMAND Python3::Interpreter -B "${PROJECT_SOURCE_DIR}/tests/lint/selftest.py" ${lint})
    set_tests_properties(docs.${lint} docs.${lint}.selftest PROPERTIES LABELS lint TIMEOUT 60)
endforeach()

# More than a minute of one core, so it begins early.
add_test(NAME docs.examples
    COMMAND Python3::Interpreter -B "${CMAKE_CURRENT_SOURCE_DIR}/examples.py" --jobs 1 --compiler "${CMAKE_CXX_COMPILER}"
        "--launcher=${CMAKE_CXX_COMPILER_LAUNCHER}" --folder "${CMAKE_CURRENT_BINARY_DIR}/examples")
add_test(NAME docs.examples.selftest
    COMMAND Python3::Interpreter -B "${CMAKE_CURRENT_SOURCE_DIR}/examples_selftest.py" "${CMAKE_CXX_COMPILER}")
set_tests_properties(docs.examples docs.examples.selftest PROPERTIES LABELS lint TIMEOUT 600 COST 400)

add_test(NAME docs.vectors
    COMMAND Python3::Interpreter -B "${PROJECT_SOURCE_DIR}/tests/data/vectors/make.py" --check)
set_tests_properties(docs.vectors PROPERTIES LABELS lint TIMEOUT 120)

# The table from which the figures of the documentation come.
add_test(NAME docs.table COMMAND Python3::Interpreter -B "${CMAKE_CURRENT_SOURCE_DIR}/bench_table.py")
set_tests_properties(docs.table PROPERTIES LABELS lint TIMEOUT 60)

# These two run the programs. They mostly wait, so they begin first.
if(PEERKIT_BUILD_EXAMPLES AND NOT PEERKIT_SANITIZE)
    foreach(check IN ITEMS commands complete)
        add_test(NAME docs.${check} COMMAND Python3::Interpreter -B "${CMAKE_CURRENT_SOURCE_DIR}/${check}.py")
        set_tests_properties(docs.${check} PROPERTIES
            LABELS integration TIMEOUT 900 SKIP_RETURN_CODE 77 COST 500
            ENVIRONMENT "PEERKIT_EXAMPLES_DIR=${PROJECT_BINARY_DIR}/examples")
    endforeach()
    add_test(NAME docs.tutorial COMMAND Python3::Interpreter -B "${CMAKE_CURRENT_SOURCE_DIR}/commands.py" docs/tutorial.md)
    set_tests_properties(docs.tutorial PROPERTIES LABELS package_more TIMEOUT 900 SKIP_RETURN_CODE 77 COST 500
        ENVIRONMENT "PEERKIT_EXAMPLES_DIR=${PROJECT_BINARY_DIR}/examples")
endif()

# The API reference is complete, and its checks can fail.
find_program(PEERKIT_DOXYGEN doxygen)
if(PEERKIT_DOXYGEN)
    add_test(NAME docs.reference COMMAND sh "${PROJECT_SOURCE_DIR}/docs/reference.sh")
    add_test(NAME docs.reference.selftest
        COMMAND Python3::Interpreter -B "${CMAKE_CURRENT_SOURCE_DIR}/reference.py")
    set_tests_properties(docs.reference docs.reference.selftest PROPERTIES
        LABELS lint TIMEOUT 300 ENVIRONMENT "PEERKIT_BUILD_ROOT=${PROJECT_BINARY_DIR}")
elseif("$ENV{CI}" STREQUAL "true")
    message(SEND_ERROR "peerkit: docs.reference needs doxygen")
else()
    message(STATUS "peerkit: left out docs.reference: needs doxygen")
endif()
