# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# What was released keeps working: its state is opened whole, its programs compile unchanged and do what they did. This folder
# has what commit 2489ad5 left. Each folder named after a commit or version has what was new in that release.

file(GLOB header_lists CONFIGURE_DEPENDS public-headers.txt */public-headers.txt)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${header_lists})
foreach(header_list IN LISTS header_lists)
    cmake_path(GET header_list PARENT_PATH folder)
    cmake_path(GET folder FILENAME release)
    if(folder STREQUAL CMAKE_CURRENT_SOURCE_DIR)
        set(release 2489ad5)
    endif()

    file(STRINGS "${header_list}" headers)
    foreach(header IN LISTS headers)
        if(NOT EXISTS "${PROJECT_SOURCE_DIR}/include/${header}")
            message(SEND_ERROR "peerkit: ${header} is missing, and programs of release ${release} may include it")
        endif()
    endforeach()

    # State of nodes and registries; flags, variables, settings files, commands and HTTP routes.
    if(PEERKIT_BUILD_EXAMPLES)
        peerkit_add_test(released.${release}.state LABELS released NEEDS peerkit_examples
            COMMAND ${python} "${folder}/tell.py" "${PROJECT_BINARY_DIR}/examples" --check)
        set_tests_properties(released.${release}.state PROPERTIES RESOURCE_LOCK loopback)
        if(NOT release STREQUAL 2489ad5)
            peerkit_add_test(released.${release}.settings LABELS released NEEDS peerkit_examples
                COMMAND ${python} "${folder}/cli.py" "${PROJECT_BINARY_DIR}/examples")
            set_tests_properties(released.${release}.settings PROPERTIES RESOURCE_LOCK loopback)
        endif()
    endif()

    # Programs, as a user of the CMake targets builds them, and without CMake.
    file(GLOB programs CONFIGURE_DEPENDS "${folder}/programs/*.cpp")
    if(PEERKIT_TESTS)
        list(FILTER programs INCLUDE REGEX "${PEERKIT_TESTS}")
    endif()
    file(GLOB inputs "${folder}/*.rec" "${folder}/maps*")
    foreach(source IN LISTS programs)
        cmake_path(GET source STEM name)
        set(target released_${release}_${name})
        peerkit_add_program(${target} COMPONENTS peerkit api http sqlite simnet SOURCES "${source}")
        target_compile_options(${target} PRIVATE -w) # a new warning does not break a program
        peerkit_add_test(released.${release}.programs.${name} LABELS released NEEDS ${target}
            COMMAND sh "${CMAKE_CURRENT_SOURCE_DIR}/in_new_folder.sh" $<TARGET_FILE:${target}> ${inputs})
    endforeach()
    peerkit_add_test(released.${release}.without_cmake LONG LABELS without_cmake COMMAND sh "${folder}/programs/run.sh")
endforeach()

peerkit_add_test(released.d8fd2c26.host_warnings LABELS released
    COMMAND "${CMAKE_CTEST_COMMAND}" --build-and-test "${CMAKE_CURRENT_SOURCE_DIR}/d8fd2c26/host_warnings"
        "${CMAKE_CURRENT_BINARY_DIR}/host_warnings" --build-generator "${CMAKE_GENERATOR}"
        --build-target peerkit_keys_bodies --build-options "-DCMAKE_CXX_COMPILER=${CMAKE_CXX_COMPILER}")
