# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# With PEERKIT_BUILD_EXAMPLES, each <name>.cpp becomes the target example_<name>. With PEERKIT_BUILD_PROGRAMS, the folders
# node, registry and discover become peerkit-node, peerkit-registry and peerkit-discover.

peerkit_require_components("the examples" ${peerkit_peerkit_requires} peerkit)

# Builds all examples and programs that are switched on.
add_custom_target(peerkit_examples)

if(PEERKIT_BUILD_EXAMPLES)
    # Each links the smallest target that has what it uses: peerkit::node, unless it is named here.
    set(example_cache_components net)
    set(example_chat_components net)
    set(example_composed_node_components node json http)
    set(example_replay_components keys)
    set(example_sans_io_components keys)
    set(example_send_file_components net)
    set(example_simulate_cache_components simnet)
    set(example_simulate_job_queue_components simnet)
    set(example_simulate_partition_components engine)

    file(GLOB sources CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/*.cpp")
    if(WIN32)
        list(FILTER sources EXCLUDE REGEX "/(chat|sans_io|shared_settings)\\.cpp$") # they wait for descriptors of POSIX
    endif()
    if(NOT TARGET peerkit::http)
        list(FILTER sources EXCLUDE REGEX "/composed_node\\.cpp$")
    endif()
    foreach(source IN LISTS sources)
        cmake_path(GET source STEM name)
        if(NOT DEFINED example_${name}_components)
            set(example_${name}_components node)
        endif()
        peerkit_add_program(example_${name} COMPONENTS ${example_${name}_components} SOURCES "${source}")
        set_target_properties(example_${name} PROPERTIES OUTPUT_NAME ${name} UNITY_BUILD OFF)
        add_dependencies(peerkit_examples example_${name})
    endforeach()

    if(TARGET peerkit::lz4)
        target_link_libraries(example_replay PRIVATE peerkit::lz4)
        target_compile_definitions(example_replay PRIVATE EXAMPLE_HAS_LZ4)
    endif()
endif()

# peerkit_add_program_library(<target> <file>...)
# A static library that programs and their tests link. It is built only if one of them is. Its files make no node.
function(peerkit_add_program_library target)
    add_library(${target} STATIC EXCLUDE_FROM_ALL ${ARGN})
    target_compile_definitions(${target} PRIVATE PEERKIT_SEPARATE_COMPILATION)
    target_link_libraries(${target} PRIVATE peerkit_development PUBLIC peerkit::peerkit)
    target_include_directories(${target} PUBLIC "${PROJECT_SOURCE_DIR}/examples")
endfunction()

# peerkit_add_program_of_folder(<name> [<component>...])
# Makes the target peerkit_<name>, the program <build>/examples/peerkit-<name>. It links the library
# peerkit_<name>_settings, and compiles all other source files in and below the current folder.
function(peerkit_add_program_of_folder name)
    file(GLOB_RECURSE sources RELATIVE "${CMAKE_CURRENT_SOURCE_DIR}" CONFIGURE_DEPENDS *.cpp)
    get_target_property(in_library peerkit_${name}_settings SOURCES)
    list(REMOVE_ITEM sources ${in_library})
    peerkit_add_program(peerkit_${name} COMPONENTS peerkit ${ARGN} SOURCES ${sources})
    target_link_libraries(peerkit_${name} PRIVATE peerkit_${name}_settings)
    set_target_properties(peerkit_${name} PROPERTIES
        OUTPUT_NAME peerkit-${name}
        RUNTIME_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}/examples")
    add_dependencies(peerkit_examples peerkit_${name})
endfunction()

foreach(folder IN ITEMS settings discover node registry)
    add_subdirectory(${folder})
endforeach()

if(PROJECT_IS_TOP_LEVEL AND TARGET peerkit_node AND NOT WIN32)
    include("${PROJECT_SOURCE_DIR}/cmake/packaging/debian/package.cmake")
endif()
