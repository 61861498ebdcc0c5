# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Two releases in one simulated cluster: this one, and the first that may share a cluster with it, whose commit
# first_commit.txt names. The headers of that commit come from the history.

set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/first_commit.txt")
file(STRINGS "${CMAKE_CURRENT_SOURCE_DIR}/first_commit.txt" first_release LIMIT_COUNT 1)
set(first_headers "${generated}/release_${first_release}")
if(NOT EXISTS "${first_headers}/include/peerkit/detail/config.hpp")
    file(MAKE_DIRECTORY "${first_headers}")
    find_package(Git QUIET)
    execute_process(
        COMMAND "${GIT_EXECUTABLE}" -C "${PROJECT_SOURCE_DIR}" archive -o "${first_headers}.tar" "${first_release}" include
        RESULT_VARIABLE failed ERROR_QUIET)
    if(NOT failed)
        file(ARCHIVE_EXTRACT INPUT "${first_headers}.tar" DESTINATION "${first_headers}")
    endif()
endif()
if(NOT EXISTS "${first_headers}/include/peerkit/detail/config.hpp")
    peerkit_add_skipped_test(versions.cluster versions
        "this test needs git and commit ${first_release}, which a source archive or a shallow clone lacks")
    return()
endif()

add_library(peerkit_first_release OBJECT EXCLUDE_FROM_ALL node.cpp)
target_link_libraries(peerkit_first_release PRIVATE peerkit_development peerkit::crypto_header_only)
target_include_directories(peerkit_first_release BEFORE PRIVATE "${first_headers}/include")
target_compile_definitions(peerkit_first_release PRIVATE PEERKIT_NAMESPACE=first_release PEERKIT_TEST_MAKE=make_first)
peerkit_add_doctest(peerkit_versions LABELS versions
    COMPONENTS core crypto json SOURCES "${CMAKE_CURRENT_SOURCE_DIR}/cluster.cpp")
target_sources(peerkit_versions PRIVATE node.cpp $<TARGET_OBJECTS:peerkit_first_release>)
target_compile_definitions(peerkit_versions PRIVATE PEERKIT_TEST_MAKE=make_present)
