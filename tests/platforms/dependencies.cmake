# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# The dependencies for another platform, from the sources that sources.sh has put into the folder SOURCES. They are plain
# and slow builds: the scripts with which they would find the fastest way take minutes.

# The rest of /usr/include belongs to this system.
set(headers "${CMAKE_CURRENT_BINARY_DIR}/include")
file(MAKE_DIRECTORY "${headers}")
foreach(name IN ITEMS asio doctest tl sodium sodium.h simdjson.h lz4.h sqlite3.h yaml.h)
    file(CREATE_LINK "/usr/include/${name}" "${headers}/${name}" SYMBOLIC)
endforeach()

# dependency(<package> <target> <source>...): also writes a CMake package to packages/, which packages.py uses.
function(dependency package target)
    string(MAKE_C_IDENTIFIER "${target}" name)
    if(ARGN)
        add_library(${name} STATIC ${ARGN})
        target_compile_options(${name} PRIVATE -w)
        set_target_properties(${name} PROPERTIES UNITY_BUILD OFF)
        target_include_directories(${name} SYSTEM PUBLIC "${headers}")
        set(library "$<TARGET_FILE:${name}>;$<TARGET_PROPERTY:${name},INTERFACE_LINK_LIBRARIES>")
    else()
        add_library(${name} INTERFACE)
        target_include_directories(${name} SYSTEM INTERFACE "${headers}")
    endif()
    if(NOT target STREQUAL name)
        add_library(${target} ALIAS ${name})
    endif()
    file(GENERATE OUTPUT "packages/share/${package}/${package}Config.cmake" CONTENT "\
if(NOT TARGET ${target})
    add_library(${target} INTERFACE IMPORTED)
    set_target_properties(${target} PROPERTIES INTERFACE_LINK_LIBRARIES \"${library}\"
        INTERFACE_INCLUDE_DIRECTORIES \"$<TARGET_PROPERTY:${name},INTERFACE_INCLUDE_DIRECTORIES>\"
        INTERFACE_COMPILE_DEFINITIONS \"$<TARGET_PROPERTY:${name},INTERFACE_COMPILE_DEFINITIONS>\")
endif()
")
endfunction()

dependency(asio asio::asio)
dependency(doctest doctest::doctest)
dependency(tl-expected tl::expected)
dependency(lz4 lz4::lz4 "${SOURCES}/lz4/lib/lz4.c")

dependency(simdjson simdjson::simdjson "${SOURCES}/simdjson/singleheader/simdjson.cpp")
target_compile_definitions(simdjson__simdjson PUBLIC SIMDJSON_THREADS_ENABLED=1
    SIMDJSON_IMPLEMENTATION_ICELAKE=0 SIMDJSON_IMPLEMENTATION_HASWELL=0 SIMDJSON_IMPLEMENTATION_WESTMERE=0)

file(GLOB_RECURSE sodium "${SOURCES}/libsodium/src/libsodium/*.c")
dependency(libsodium libsodium::libsodium ${sodium})
target_include_directories(libsodium__libsodium PRIVATE "${SOURCES}/libsodium/src/libsodium/include/sodium" "${headers}/sodium")
target_compile_definitions(libsodium__libsodium PUBLIC SODIUM_STATIC PRIVATE CONFIGURED _GNU_SOURCE)
target_compile_options(libsodium__libsodium PRIVATE -O1 -fno-strict-aliasing)

dependency(SQLite3 SQLite::SQLite3 "${SOURCES}/sqlite3/sqlite3.c")

file(GLOB libyaml "${SOURCES}/libyaml/src/*.c")
dependency(yaml yaml ${libyaml})
target_compile_definitions(yaml PUBLIC YAML_DECLARE_STATIC
    PRIVATE YAML_VERSION_MAJOR=0 YAML_VERSION_MINOR=2 YAML_VERSION_PATCH=5 YAML_VERSION_STRING="0.2.5")

if(WIN32)
    file(GLOB cares "${SOURCES}/c-ares/src/lib/*.c")
    dependency(c-ares c-ares::cares ${cares})
    target_include_directories(c_ares__cares SYSTEM PUBLIC "${SOURCES}/c-ares/include")
    target_compile_definitions(c_ares__cares PUBLIC CARES_STATICLIB PRIVATE _WIN32_WINNT=0x0A00 INADDRSZ=4)
    target_compile_options(c_ares__cares PRIVATE -include_mingw.h) # for __int64
    target_link_libraries(c_ares__cares PUBLIC ws2_32 iphlpapi)
endif()
