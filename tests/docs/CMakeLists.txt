# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# The documentation: examples compile, links lead somewhere, words are those of the field, commands run, and tables are
# what the code says.

set(here "${CMAKE_CURRENT_SOURCE_DIR}")
foreach(lint IN ITEMS links words)
    peerkit_add_test(docs.${lint} LABELS lint COMMAND ${python} "${here}/${lint}.py" "${PROJECT_SOURCE_DIR}")
    peerkit_add_test(docs.${lint}.selftest LABELS lint COMMAND ${python} "${here}/../lint/selftest.py" ${lint})
endforeach()

peerkit_add_test(docs.examples LABELS manual
    COMMAND ${python} "${here}/examples.py" --jobs 1 --compiler "${CMAKE_CXX_COMPILER}"
        "--launcher=${CMAKE_CXX_COMPILER_LAUNCHER}" --folder "${CMAKE_CURRENT_BINARY_DIR}/examples")
peerkit_add_test(docs.examples.selftest LABELS manual COMMAND ${python} "${here}/examples_selftest.py" "${CMAKE_CXX_COMPILER}")
peerkit_add_test(docs.vectors LABELS manual COMMAND ${python} "${here}/../data/vectors/make.py" --check)
# The table from which the figures of the documentation come.
peerkit_add_test(docs.table LABELS manual COMMAND ${python} "${here}/bench_table.py")
peerkit_add_test(docs.flaky LABELS manual COMMAND ${python} "${here}/bench_flaky.py")
peerkit_add_test(docs.figures LABELS manual COMMAND ${python} "${PROJECT_SOURCE_DIR}/bench/figures.py" --check)

if(PEERKIT_BUILD_EXAMPLES AND NOT PEERKIT_SANITIZE)
    foreach(check IN ITEMS commands complete)
        peerkit_add_test(docs.${check} LABELS integration ${with_programs} COMMAND ${python} "${here}/${check}.py")
    endforeach()
    peerkit_add_test(docs.tutorial LABELS tutorial ${with_programs} COMMAND ${python} "${here}/commands.py" docs/tutorial.md)
endif()

# The API reference is complete, and its checks can fail.
find_program(PEERKIT_DOXYGEN doxygen)
if(PEERKIT_DOXYGEN)
    set(reference LABELS manual ENVIRONMENT "PEERKIT_BUILD_ROOT=${PROJECT_BINARY_DIR}")
    peerkit_add_test(docs.reference ${reference} COMMAND sh "${PROJECT_SOURCE_DIR}/docs/reference.sh")
    peerkit_add_test(docs.reference.selftest ${reference} COMMAND ${python} "${here}/reference.py")
else()
    peerkit_add_skipped_test(docs.reference manual "doxygen is not installed")
endif()
