# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# With PEERKIT_BUILD_EXAMPLES, each <name>.cpp becomes the target example_<name>.

peerkit_require_components("the examples" ${peerkit_peerkit_requires} peerkit)

# Builds all examples and programs that are switched on.
add_custom_target(peerkit_examples)

if(PEERKIT_BUILD_EXAMPLES)
    # Each links the smallest target that has what it uses: peerkit::node, unless it is named here.
    set(example_alert_sender_components data)
    set(example_bare_engine_components keys)
    set(example_cache_components data)
    set(example_chat_components data)
    set(example_composed_node_components discovery cares_resolver)
    set(example_replay_components keys)
    set(example_sans_io_components keys)
    set(example_send_file_components data)
    set(example_simulate_alert_sender_components simnet)
    set(example_simulate_cache_components simnet)
    set(example_simulate_job_queue_components simnet)
    set(example_simulate_partition_components engine)

    file(GLOB sources CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/*.cpp")
    if(WIN32)
        list(FILTER sources EXCLUDE REGEX "/(alert_sender|chat|sans_io|shared_settings)\\.cpp$") # POSIX descriptors
    endif()
    if(NOT TARGET peerkit::cares_resolver)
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

add_subdirectory(programs)
