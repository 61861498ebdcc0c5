# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# The stored data of every release still opens, and what the manuals since 0.4 show still works. See README.md.

set(documented "${CMAKE_CURRENT_SOURCE_DIR}/b810400f")

# add_script(<name> <script> <argument>...): a script that runs the programs of this build.
function(add_script name script)
    peerkit_add_test(released.${name} LABELS released NEEDS peerkit_examples
        COMMAND ${python} "${script}" "${PROJECT_BINARY_DIR}/examples" ${ARGN})
    set_tests_properties(released.${name} PROPERTIES RESOURCE_LOCK loopback)
endfunction()

if(PEERKIT_BUILD_EXAMPLES)
    add_script(2489ad5.state "${CMAKE_CURRENT_SOURCE_DIR}/tell.py" --check)
    file(GLOB readers CONFIGURE_DEPENDS */tell.py)
    foreach(reader IN LISTS readers)
        cmake_path(GET reader PARENT_PATH folder)
        cmake_path(GET folder FILENAME release)
        add_script(${release}.state "${reader}" --check)
    endforeach()
    add_script(b810400f.state "${documented}/stored.py")
    add_script(b810400f.settings "${documented}/cli.py")
    add_script(0.5.0.settings "${CMAKE_CURRENT_SOURCE_DIR}/0.5.0/cli.py")
endif()

file(GLOB sources CONFIGURE_DEPENDS library/*.cpp)
peerkit_add_doctest(peerkit_released LABELS released COMPONENTS peerkit SOURCES ${sources})
if(PEERKIT_TEST_BATCHES) # see PEERKIT_TEST_DATA
    file(CREATE_LINK "${PROJECT_SOURCE_DIR}/tests/data" "${CMAKE_CURRENT_BINARY_DIR}/data" SYMBOLIC)
endif()

# Two of the documented programs need no network, so they are linked and run.
foreach(name IN ITEMS bare_engine simulate_cache)
    peerkit_add_program(released_${name} COMPONENTS peerkit simnet SOURCES "${documented}/programs/examples/${name}.cpp")
    target_compile_options(released_${name} PRIVATE -w) # a new warning does not break a program
    peerkit_add_test(released.b810400f.${name} LABELS released NEEDS released_${name}
        COMMAND ${python} "${documented}/programs/run.py" ${name} $<TARGET_FILE:released_${name}>)
endforeach()

# The others are only compiled, which g++'s sanitizers do not affect.
if(PEERKIT_SANITIZE AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    return()
endif()
set(compile ${python} "${documented}/programs/compile.py" --folder "${CMAKE_CURRENT_BINARY_DIR}/batches"
    --compiler "${CMAKE_CXX_COMPILER}" "--launcher=${CMAKE_CXX_COMPILER_LAUNCHER}" "${PROJECT_SOURCE_DIR}/include")
foreach(release IN ITEMS b810400f 0.5.0)
    foreach(part IN ITEMS names programs)
        peerkit_add_test(released.${release}.${part} LABELS released
            COMMAND ${compile} ${part} --release "${CMAKE_CURRENT_SOURCE_DIR}/${release}/programs")
    endforeach()
endforeach()
peerkit_add_test(released.b810400f.without_cmake LONG LABELS without_cmake COMMAND ${compile} modes)

peerkit_add_test(released.b810400f.targets LABELS released
    COMMAND "${CMAKE_COMMAND}" --fresh -S "${documented}/programs/cmake" -B "${CMAKE_CURRENT_BINARY_DIR}/targets"
        -G "${CMAKE_GENERATOR}" "-DCMAKE_CXX_COMPILER=${CMAKE_CXX_COMPILER}" "-DCHECKOUT=${PROJECT_SOURCE_DIR}")
peerkit_add_test(released.b810400f.host_warnings LABELS released
    COMMAND "${CMAKE_CTEST_COMMAND}" --build-and-test "${documented}/programs/host_warnings"
        "${CMAKE_CURRENT_BINARY_DIR}/host_warnings" --build-generator "${CMAKE_GENERATOR}"
        --build-target peerkit_keys_bodies --build-options "-DCMAKE_CXX_COMPILER=${CMAKE_CXX_COMPILER}")
