# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# Each file here is a test that starts real processes: a program in C++, or a script.

if(NOT PEERKIT_BUILD_EXAMPLES)
    return()
endif()

# These have only a long form, because they build or fetch their servers, or take minutes.
set(only_long compose_containers dns_clients dns_forwarders map_rollouts map_upgrade mixed_faults mixed_streams
    prometheus_alerts registry_consul tailscale_real two_releases)
# These have a long form as well.
set(also_long cluster_examples cold_start debian_package http_backpressure http_clients key_rotation kubernetes
    node_page_layout)

# A test has a loopback of its own, so that no other takes its ports. Where the system does not allow that, one runs at a
# time. So do these, which use this machine's address or fetch something.
set(in_this_network integration.registry_abuse servers.compose_containers servers.dns_clients servers.dns_forwarders
    servers.kubernetes consul.registry_consul servers.node_page_layout servers.tailscale_real servers.two_releases)
set(own_loopback sh "${CMAKE_CURRENT_SOURCE_DIR}/harness/own_loopback.sh")
execute_process(COMMAND ${own_loopback} true RESULT_VARIABLE refused OUTPUT_QUIET ERROR_QUIET)

# add_integration_test(<label> <name> <command as a list> [LONG])
function(add_integration_test label name command)
    set(test ${label}.${name})
    if(refused OR test IN_LIST in_this_network)
        peerkit_add_test(${test} ${ARGN} LABELS ${label} ${with_programs} COMMAND ${command})
        set_tests_properties(${test} PROPERTIES RESOURCE_LOCK loopback)
    else()
        peerkit_add_test(${test} ${ARGN} LABELS ${label} ${with_programs} COMMAND ${own_loopback} ${command})
    endif()
endfunction()

file(GLOB scripts CONFIGURE_DEPENDS *.py)
foreach(script IN LISTS scripts)
    cmake_path(GET script STEM name)
    if(NOT name IN_LIST only_long)
        add_integration_test(integration ${name} "${python};${script}")
    endif()
    if(name STREQUAL "registry_consul") # building its server takes a job of its own
        add_integration_test(consul ${name} "${python};${script}" LONG)
    elseif(name IN_LIST only_long OR name IN_LIST also_long)
        add_integration_test(servers ${name} "${python};${script}" LONG)
    endif()
endforeach()
# These compile an earlier release.
set_tests_properties(servers.map_upgrade servers.mixed_faults servers.mixed_streams servers.two_releases
    PROPERTIES RUN_SERIAL ON)
add_integration_test(porcupine map_histories "${python};${CMAKE_CURRENT_SOURCE_DIR}/porcupine/map_histories.py" LONG)
add_integration_test(openapi generated_clients "${python};${CMAKE_CURRENT_SOURCE_DIR}/openapi/generated_clients.py" LONG)

file(GLOB sources CONFIGURE_DEPENDS *.cpp)
foreach(source IN LISTS sources)
    cmake_path(GET source STEM name)
    peerkit_add_program(integration_${name} COMPONENTS peerkit dns SOURCES "${source}")
    target_include_directories(integration_${name} PRIVATE "${PROJECT_SOURCE_DIR}/tests")
    if(name STREQUAL "promises") # written with doctest
        target_link_libraries(integration_${name} PRIVATE peerkit_test_main peerkit_test_settings)
    else()
        target_compile_definitions(integration_${name} PRIVATE PEERKIT_TEST_DATA="${PROJECT_SOURCE_DIR}/tests/data")
    endif()
    add_integration_test(integration ${name} $<TARGET_FILE:integration_${name}>)
    # Scripts start some of these programs, too.
    add_dependencies(tests_integration integration_${name})
    add_dependencies(tests_servers integration_${name})
    add_dependencies(tests_consul integration_${name})
endforeach()
add_dependencies(tests_openapi integration_registry_signer)

peerkit_add_program(dns_instances COMPONENTS peerkit SOURCES harness/dns_instances.cpp)
target_include_directories(dns_instances PRIVATE "${PROJECT_SOURCE_DIR}/tests")
set_target_properties(dns_instances PROPERTIES EXCLUDE_FROM_ALL ON)
add_dependencies(tests_servers dns_instances)
