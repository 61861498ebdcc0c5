# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# examples/<name>.cpp becomes the program example_<name>; examples/<name>/*.cpp become peerkit_<name>, by that folder's own
# CMakeLists.txt where it has one.

peerkit_require_components("the examples" ${peerkit_peerkit_requires} peerkit)

# Each links the smallest target that has what it uses: peerkit::node, or less.
set(example_replay_components keys)
set(example_sans_io_components keys)
set(example_simulate_partition_components engine)

file(GLOB sources CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/*.cpp")
if(WIN32)
    list(FILTER sources EXCLUDE REGEX "/(chat|sans_io|shared_settings)\\.cpp$") # they wait for descriptors of POSIX
endif()
foreach(source IN LISTS sources)
    cmake_path(GET source STEM name)
    if(NOT DEFINED example_${name}_components)
        set(example_${name}_components node)
    endif()
    peerkit_add_program(example_${name} COMPONENTS ${example_${name}_components} SOURCES "${source}")
    set_target_properties(example_${name} PROPERTIES OUTPUT_NAME ${name} UNITY_BUILD OFF)
endforeach()

if(TARGET peerkit::lz4)
    target_link_libraries(example_replay PRIVATE peerkit::lz4)
    target_compile_definitions(example_replay PRIVATE EXAMPLE_HAS_LZ4)
endif()

file(GLOB sources CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/*/*.cpp")
set(programs)
set(subdirectories)
foreach(source IN LISTS sources)
    cmake_path(GET source PARENT_PATH directory)
    cmake_path(GET directory FILENAME name)
    if(EXISTS "${directory}/CMakeLists.txt")
        list(APPEND subdirectories ${name})
        continue()
    endif()
    list(APPEND programs ${name})
    list(APPEND program_${name}_sources "${source}")
endforeach()
list(REMOVE_DUPLICATES programs)
foreach(name IN LISTS programs)
    peerkit_add_program(peerkit_${name} COMPONENTS peerkit SOURCES ${program_${name}_sources})
    # <build>/examples/<name>/ is CMake's to use, so the program carries the library's name.
    set_target_properties(peerkit_${name} PROPERTIES OUTPUT_NAME peerkit-${name})
endforeach()
list(REMOVE_DUPLICATES subdirectories)
foreach(name IN LISTS subdirectories)
    add_subdirectory(${name})
endforeach()

# One target for all of the above.
add_custom_target(peerkit_examples)
foreach(directory IN LISTS subdirectories ITEMS .)
    get_directory_property(targets DIRECTORY ${directory} BUILDSYSTEM_TARGETS)
    list(REMOVE_ITEM targets peerkit_examples)
    if(targets)
        add_dependencies(peerkit_examples ${targets})
    endif()
endforeach()

if(PROJECT_IS_TOP_LEVEL AND TARGET peerkit_node AND NOT WIN32)
    include("${PROJECT_SOURCE_DIR}/cmake/packaging/debian/package.cmake")
endif()
