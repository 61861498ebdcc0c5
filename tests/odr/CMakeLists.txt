# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# The headers fit together, in each way in which a program may compile and link them.

# Every header in one file, for the tests below.
function(peerkit_write_includes file)
    set(text "// Generated: every header of: ${ARGN}.\n")
    foreach(component IN LISTS ARGN)
        foreach(header IN LISTS peerkit_${component}_headers)
            if(NOT header MATCHES "/src\\.hpp$") # once in a program
                string(APPEND text "#include <${header}>\n")
            endif()
        endforeach()
    endforeach()
    file(CONFIGURE OUTPUT "${file}" CONTENT "${text}" @ONLY)
endfunction()

# What includes every header is linked twice: the linker refuses definitions that may exist once.
peerkit_write_includes("${generated}/all_headers.hpp" ${peerkit_components})
add_library(peerkit_every_header OBJECT every_header.cpp)
target_link_libraries(peerkit_every_header PUBLIC
    peerkit_development peerkit::header_only peerkit::dns_header_only peerkit::http_header_only
    peerkit::lz4_header_only peerkit::sqlite_header_only peerkit::yaml_header_only)
target_include_directories(peerkit_every_header PUBLIC "${generated}")
peerkit_add_program(peerkit_odr HEADER_ONLY COMPONENTS peerkit SOURCES main.cpp)
target_link_libraries(peerkit_odr PRIVATE peerkit_every_header)
target_link_options(peerkit_odr PRIVATE $<TARGET_OBJECTS:peerkit_every_header>)
peerkit_add_test(odr LABELS all_headers NEEDS peerkit_odr COMMAND peerkit_odr)

# A program may mix source files that use the headers alone with others that have the bodies compiled elsewhere.
if(PEERKIT_COMPILE_ONCE)
    add_library(peerkit_headers_alone OBJECT headers_alone.cpp)
    target_link_libraries(peerkit_headers_alone PRIVATE peerkit_development peerkit::crypto_header_only)
    peerkit_add_program(peerkit_mixed COMPONENTS crypto SOURCES mixed.cpp)
    target_sources(peerkit_mixed PRIVATE $<TARGET_OBJECTS:peerkit_headers_alone>)
    peerkit_add_test(odr.mixed LABELS compiler NEEDS peerkit_mixed COMMAND peerkit_mixed)
endif()

# Where nothing compiles the bodies, the linker says what to do.
peerkit_add_test(odr.bodies_missing LABELS compiler
    COMMAND "${CMAKE_CXX_COMPILER}" -std=c++20 -DPEERKIT_COMPILED "-I${PROJECT_SOURCE_DIR}/include"
        "${CMAKE_CURRENT_SOURCE_DIR}/bodies_missing.cpp" -o "${CMAKE_CURRENT_BINARY_DIR}/bodies_missing")
set_tests_properties(odr.bodies_missing PROPERTIES
    PASS_REGULAR_EXPRESSION "link_peerkit_or_include_peerkit_src_hpp_in_one_file")

# The pure layers do without exceptions and RTTI; the fuzz targets also instantiate them that way.
if(no_exceptions)
    peerkit_write_includes("${generated}/pure_headers.cpp" core crypto json)
    add_library(peerkit_no_exceptions OBJECT "${generated}/pure_headers.cpp")
    target_link_libraries(peerkit_no_exceptions PRIVATE
        peerkit_development peerkit::core_header_only peerkit::crypto_header_only peerkit::json_header_only)
    target_compile_options(peerkit_no_exceptions PRIVATE ${no_exceptions})
    add_dependencies(tests_all_headers peerkit_no_exceptions)
endif()

peerkit_add_test(odr.by_hand LONG LABELS without_cmake
    COMMAND bash "${PROJECT_SOURCE_DIR}/tests/by_hand.sh" "${CMAKE_CURRENT_BINARY_DIR}/by_hand")
