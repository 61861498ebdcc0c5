# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Every lint runs on the tree, and proves in its self-test that each of its rules can fail.

foreach(lint IN ITEMS awaited components floors systems headers cycles pure text macros tests behaviours committed file_names mutations openapi
        exemptions initialisers)
    peerkit_add_test(lint.${lint} LABELS lint COMMAND ${python} "${CMAKE_CURRENT_SOURCE_DIR}/${lint}.py" "${PROJECT_SOURCE_DIR}")
    peerkit_add_test(lint.${lint}.selftest LABELS lint COMMAND ${python} "${CMAKE_CURRENT_SOURCE_DIR}/selftest.py" ${lint})
endforeach()
peerkit_add_test(lint.new_files.selftest LABELS lint COMMAND ${python} "${CMAKE_CURRENT_SOURCE_DIR}/new_files_test.py")
peerkit_add_test(lint.page LABELS lint
    COMMAND "${CMAKE_COMMAND}" -DCHECK=ON -P "${PROJECT_SOURCE_DIR}/cmake/embed_page.cmake")

peerkit_add_test(runner LABELS lint ENVIRONMENT "PEERKIT_BUILD_DIR=${PROJECT_BINARY_DIR}"
    COMMAND ${python} "${PROJECT_SOURCE_DIR}/tests/run/selftest.py")
