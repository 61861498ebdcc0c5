# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Every lint runs on the tree, and proves in its self-test that each of its rules can fail.

foreach(lint IN ITEMS floors systems headers pure text macros tests behaviours committed mutations openapi)
    add_test(NAME lint.${lint}
        COMMAND Python3::Interpreter -B "${CMAKE_CURRENT_SOURCE_DIR}/${lint}.py" "${PROJECT_SOURCE_DIR}")
    add_test(NAME lint.${lint}.selftest
        COMMAND Python3::Interpreter -B "${CMAKE_CURRENT_SOURCE_DIR}/selftest.py" ${lint})
    set_tests_properties(lint.${lint} lint.${lint}.selftest PROPERTIES LABELS lint TIMEOUT 60)
endforeach()
