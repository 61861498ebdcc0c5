# Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
# The components, what each needs, and how each dependency is found: read by the build tree and by the installed package.
#
# Every third-party library becomes one internal target peerkit::dep_<name>, so that exported files never name a
# target only one packager provides. For each library, in this order: a target that exists already (a superbuild), a
# CONFIG package (vcpkg, Conan, upstream), pkg-config, a plain search for its header. Nothing is ever downloaded.
#
# A component is a target for programs, peerkit::<component>. It has
#   peerkit_<component>_headers       its headers, assigned in peerkitHeaders.cmake
#   peerkit_<component>_sources       source files that compile function bodies (*.ipp), once per project
#   peerkit_<component>_dependencies  third-party libraries that its headers or source files include
#   peerkit_<component>_requires      components that a program gets with it
#
# A component without headers compiles part of the definitions of the components that require it, so that a program can
# link peerkit::node, peerkit::discovery or peerkit::data and not compile the rest. Each definition is compiled by exactly
# one source file.
#
# A new component needs its lines below, patterns in peerkitHeaders.cmake and, if it needs a library that is new here, a
# macro _peerkit_find_<name>. Its target, export set, install rules and package logic follow.

# Lowest layer first: a component may only require components named before it.
set(peerkit_components engine keys node strategies json_strategies mdns discovery cares_resolver http_client
    core crypto json data net api dns http lz4 sqlite yaml simnet peerkit)

set(peerkit_engine_requires)
set(peerkit_engine_dependencies expected system)
set(peerkit_engine_sources peerkit/src/engine.cpp peerkit/src/bodies_are_here.cpp)

set(peerkit_keys_requires engine)
set(peerkit_keys_dependencies sodium)
set(peerkit_keys_sources peerkit/src/crypto.cpp)

set(peerkit_node_requires engine keys)
set(peerkit_node_dependencies asio)
set(peerkit_node_sources peerkit/src/node.cpp)

set(peerkit_strategies_requires engine)
set(peerkit_strategies_dependencies)
set(peerkit_strategies_sources peerkit/src/strategies.cpp)

set(peerkit_json_strategies_requires strategies)
set(peerkit_json_strategies_dependencies simdjson)
set(peerkit_json_strategies_sources peerkit/src/json_strategies.cpp)

set(peerkit_mdns_requires node strategies)
set(peerkit_mdns_dependencies)
set(peerkit_mdns_sources peerkit/src/mdns.cpp)

set(peerkit_discovery_requires node strategies json_strategies mdns)
set(peerkit_discovery_dependencies simdjson)

set(peerkit_cares_resolver_requires node strategies)
set(peerkit_cares_resolver_dependencies cares)
set(peerkit_cares_resolver_sources peerkit/src/dns.cpp)

set(peerkit_http_client_requires node)
set(peerkit_http_client_dependencies openssl)
set(peerkit_http_client_sources peerkit/src/http_client.cpp)

set(peerkit_core_requires engine strategies)
set(peerkit_core_dependencies expected system)
set(peerkit_core_sources peerkit/src/core.cpp peerkit/src/data.cpp)

set(peerkit_crypto_requires core keys)
set(peerkit_crypto_dependencies sodium)

set(peerkit_json_requires core json_strategies)
set(peerkit_json_dependencies simdjson)
set(peerkit_json_sources peerkit/src/json.cpp)

set(peerkit_data_requires core crypto node)
set(peerkit_data_dependencies)
set(peerkit_data_sources peerkit/src/data_on_node.cpp)

set(peerkit_net_requires core crypto node mdns data)
set(peerkit_net_dependencies asio)
set(peerkit_net_sources peerkit/src/net.cpp)

# These seven are not part of peerkit::peerkit.
set(peerkit_api_requires core crypto net)
set(peerkit_api_dependencies)
set(peerkit_api_sources peerkit/src/api.cpp)

set(peerkit_dns_requires core net cares_resolver)
set(peerkit_dns_dependencies cares)

set(peerkit_http_requires core net http_client)
set(peerkit_http_dependencies openssl)

set(peerkit_lz4_requires core)
set(peerkit_lz4_dependencies lz4)

set(peerkit_sqlite_requires core)
set(peerkit_sqlite_dependencies sqlite3)
set(peerkit_sqlite_sources peerkit/src/sqlite.cpp)

set(peerkit_yaml_requires core)
set(peerkit_yaml_dependencies yaml)
set(peerkit_yaml_sources peerkit/src/yaml.cpp)

set(peerkit_simnet_requires core crypto net)
set(peerkit_simnet_dependencies)
set(peerkit_simnet_sources peerkit/src/simnet.cpp peerkit/src/simnet_operations.cpp)

set(peerkit_peerkit_requires core crypto json net discovery)
set(peerkit_peerkit_dependencies)
set(peerkit_peerkit_sources peerkit/src/registry_server.cpp)

# What a dependency is called when it has to be named to a person.
set(peerkit_expected_title "tl-expected (tl/expected.hpp)")
set(peerkit_sodium_title "libsodium (sodium.h)")
set(peerkit_simdjson_title "simdjson (simdjson.h)")
set(peerkit_asio_title "standalone asio (asio/version.hpp)")
set(peerkit_cares_title "c-ares (ares.h)")
set(peerkit_openssl_title "OpenSSL (openssl/ssl.h), or PEERKIT_HTTPS=OFF")
set(peerkit_lz4_title "LZ4 (lz4.h)")
set(peerkit_sqlite3_title "SQLite (sqlite3.h)")
set(peerkit_yaml_title "libyaml (yaml.h)")

# Wraps the first of the given targets that exists as peerkit::dep_<name>.
macro(_peerkit_adopt name)
    if(NOT TARGET peerkit::dep_${name})
        foreach(_peerkit_candidate IN ITEMS ${ARGN})
            if(TARGET ${_peerkit_candidate} AND NOT TARGET peerkit::dep_${name})
                add_library(peerkit::dep_${name} INTERFACE IMPORTED)
                set_property(TARGET peerkit::dep_${name} PROPERTY INTERFACE_LINK_LIBRARIES ${_peerkit_candidate})
                set(peerkit_${name}_from ${_peerkit_candidate})
            endif()
        endforeach()
    endif()
endmacro()

# The last resort: a header and, unless LIBRARY is empty, a library found by name.
macro(_peerkit_adopt_header name header library)
    if(NOT TARGET peerkit::dep_${name})
        string(TOUPPER ${name} _peerkit_upper)
        find_path(PEERKIT_${_peerkit_upper}_INCLUDE_DIR NAMES ${header})
        mark_as_advanced(PEERKIT_${_peerkit_upper}_INCLUDE_DIR)
        set(_peerkit_found ${PEERKIT_${_peerkit_upper}_INCLUDE_DIR})
        if(NOT "${library}" STREQUAL "")
            find_library(PEERKIT_${_peerkit_upper}_LIBRARY NAMES ${library})
            mark_as_advanced(PEERKIT_${_peerkit_upper}_LIBRARY)
            if(NOT PEERKIT_${_peerkit_upper}_LIBRARY)
                set(_peerkit_found FALSE)
            endif()
        endif()
        if(_peerkit_found)
            add_library(peerkit::dep_${name} INTERFACE IMPORTED)
            set_property(TARGET peerkit::dep_${name} PROPERTY
                INTERFACE_INCLUDE_DIRECTORIES "${PEERKIT_${_peerkit_upper}_INCLUDE_DIR}")
            if(NOT "${library}" STREQUAL "")
                set_property(TARGET peerkit::dep_${name} PROPERTY
                    INTERFACE_LINK_LIBRARIES "${PEERKIT_${_peerkit_upper}_LIBRARY}")
            endif()
            set(peerkit_${name}_from "${PEERKIT_${_peerkit_upper}_INCLUDE_DIR}/${header}")
        endif()
    endif()
endmacro()

# One private pkg-config search; a no-op where pkg-config is absent.
macro(_peerkit_pkg_config name module)
    if(NOT TARGET peerkit::dep_${name})
        find_package(PkgConfig QUIET)
        if(PkgConfig_FOUND)
            string(TOUPPER ${name} _peerkit_upper)
            pkg_check_modules(PEERKIT_PC_${_peerkit_upper} QUIET IMPORTED_TARGET ${module})
            _peerkit_adopt(${name} PkgConfig::PEERKIT_PC_${_peerkit_upper})
        endif()
    endif()
endmacro()

# What the operating system and its compiler need. Only Windows needs anything.
macro(_peerkit_find_system)
    if(NOT TARGET peerkit::dep_system)
        add_library(peerkit::dep_system INTERFACE IMPORTED)
        if(WIN32)
            set_target_properties(peerkit::dep_system PROPERTIES
                INTERFACE_LINK_LIBRARIES "ws2_32;mswsock;iphlpapi;advapi32"
                INTERFACE_COMPILE_DEFINITIONS "NOMINMAX;_WIN32_WINNT=0x0A00"
                INTERFACE_COMPILE_OPTIONS "$<$<COMPILE_LANGUAGE:CXX>:$<IF:$<BOOL:${MSVC}>,/bigobj,-Wa$<COMMA>-mbig-obj>>")
        endif()
    endif()
endmacro()

macro(_peerkit_find_expected)
    if(NOT TARGET tl::expected)
        find_package(tl-expected CONFIG QUIET)
    endif()
    _peerkit_adopt(expected tl::expected)
    _peerkit_adopt_header(expected tl/expected.hpp "")
endmacro()

macro(_peerkit_find_sodium)
    if(NOT TARGET unofficial-sodium::sodium AND NOT TARGET libsodium::libsodium)
        find_package(unofficial-sodium CONFIG QUIET)
        find_package(libsodium CONFIG QUIET)
    endif()
    _peerkit_adopt(sodium unofficial-sodium::sodium libsodium::libsodium)
    _peerkit_pkg_config(sodium libsodium)
    _peerkit_adopt_header(sodium sodium.h sodium)
endmacro()

# No version is asked for: simdjson's own version file accepts one minor only, and every minor since 3.0 serves.
macro(_peerkit_find_simdjson)
    if(NOT TARGET simdjson::simdjson)
        find_package(simdjson CONFIG QUIET)
    endif()
    _peerkit_adopt(simdjson simdjson::simdjson)
    _peerkit_pkg_config(simdjson simdjson)
    _peerkit_adopt_header(simdjson simdjson.h simdjson)
    # simdjson guesses these from each source file's flags (-O, -pthread), and its parser has another layout with each
    # answer. A program and the library must agree.
    if(TARGET peerkit::dep_simdjson)
        set(_peerkit_checks SIMDJSON_DEVELOPMENT_CHECKS=0)
        if(TARGET simdjson::simdjson)
            # Newer releases switch the checks on for all files of a debug build, which agree then.
            get_target_property(_peerkit_theirs simdjson::simdjson INTERFACE_COMPILE_DEFINITIONS)
            if(_peerkit_theirs MATCHES "DEBUG>:SIMDJSON_DEVELOPMENT_CHECKS")
                set(_peerkit_checks "$<$<NOT:$<CONFIG:DEBUG>>:${_peerkit_checks}>")
            endif()
        endif()
        set_property(TARGET peerkit::dep_simdjson PROPERTY INTERFACE_COMPILE_DEFINITIONS
            "${_peerkit_checks}" SIMDJSON_THREADS_ENABLED=1)
    endif()
endmacro()

macro(_peerkit_find_asio)
    find_package(Threads QUIET)
    if(NOT TARGET asio::asio AND NOT TARGET asio)
        find_package(asio CONFIG QUIET)
    endif()
    _peerkit_adopt(asio asio::asio asio)
    _peerkit_pkg_config(asio asio)
    _peerkit_adopt_header(asio asio/version.hpp "")
    if(TARGET peerkit::dep_asio AND NOT TARGET Threads::Threads)
        set(peerkit_asio_title "a threads library (for standalone asio)")
        set(_peerkit_dependency_incomplete TRUE)
    elseif(TARGET peerkit::dep_asio)
        _peerkit_complete_asio()
    endif()
endmacro()

# Threads and the macros Asio wants, on top of whatever the target that was found says itself.
function(_peerkit_complete_asio)
    get_target_property(done peerkit::dep_asio PEERKIT_COMPLETE)
    if(done)
        return()
    endif()
    set_property(TARGET peerkit::dep_asio PROPERTY PEERKIT_COMPLETE TRUE)
    set_property(TARGET peerkit::dep_asio APPEND PROPERTY INTERFACE_LINK_LIBRARIES Threads::Threads)
    set_property(TARGET peerkit::dep_asio APPEND PROPERTY INTERFACE_COMPILE_DEFINITIONS ASIO_STANDALONE)

    # Asio before 1.24 switches coroutines on for compilers it knows, and does not know clang's C++20 ones.
    _peerkit_asio_version(version)
    if(version AND version VERSION_LESS 1.24)
        set(clang "$<CXX_COMPILER_ID:Clang,AppleClang>")
        set_property(TARGET peerkit::dep_asio APPEND PROPERTY INTERFACE_COMPILE_DEFINITIONS
            "$<${clang}:ASIO_HAS_CO_AWAIT>" "$<${clang}:ASIO_HAS_STD_COROUTINE>")
    endif()
endfunction()

macro(_peerkit_find_cares)
    if(NOT TARGET c-ares::cares AND NOT TARGET c-ares::cares_static)
        find_package(c-ares CONFIG QUIET)
    endif()
    _peerkit_adopt(cares c-ares::cares c-ares::cares_static)
    _peerkit_pkg_config(cares libcares)
    _peerkit_adopt_header(cares ares.h cares)
endmacro()

macro(_peerkit_find_lz4)
    if(NOT TARGET lz4::lz4 AND NOT TARGET LZ4::lz4_static AND NOT TARGET LZ4::lz4_shared)
        find_package(lz4 CONFIG QUIET)
    endif()
    _peerkit_adopt(lz4 lz4::lz4 LZ4::lz4_static LZ4::lz4_shared)
    _peerkit_pkg_config(lz4 liblz4)
    _peerkit_adopt_header(lz4 lz4.h lz4)
endmacro()

# With PEERKIT_HTTPS set to OFF before, the component http does without OpenSSL, and refuses requests with https.
macro(_peerkit_find_openssl)
    if(DEFINED PEERKIT_HTTPS AND NOT PEERKIT_HTTPS AND NOT TARGET peerkit::dep_openssl)
        add_library(peerkit::dep_openssl INTERFACE IMPORTED)
    elseif(NOT TARGET peerkit::dep_openssl)
        if(NOT TARGET OpenSSL::SSL)
            find_package(OpenSSL QUIET)
        endif()
        _peerkit_adopt(openssl OpenSSL::SSL)
        if(TARGET peerkit::dep_openssl)
            set_property(TARGET peerkit::dep_openssl PROPERTY INTERFACE_COMPILE_DEFINITIONS PEERKIT_HTTPS)
            # Asio calls libcrypto too, which the SSL target of OpenSSL's own package files does not bring along.
            set_property(TARGET peerkit::dep_openssl APPEND PROPERTY INTERFACE_LINK_LIBRARIES
                "$<TARGET_NAME_IF_EXISTS:OpenSSL::Crypto>")
        endif()
    endif()
endmacro()

macro(_peerkit_find_sqlite3)
    if(NOT TARGET SQLite::SQLite3 AND NOT TARGET SQLite3::SQLite3 AND NOT TARGET unofficial::sqlite3::sqlite3)
        find_package(unofficial-sqlite3 CONFIG QUIET)
        if(NOT TARGET unofficial::sqlite3::sqlite3)
            find_package(SQLite3 QUIET)
        endif()
    endif()
    _peerkit_adopt(sqlite3 unofficial::sqlite3::sqlite3 SQLite3::SQLite3 SQLite::SQLite3)
    _peerkit_pkg_config(sqlite3 sqlite3)
    _peerkit_adopt_header(sqlite3 sqlite3.h sqlite3)
endmacro()

macro(_peerkit_find_yaml)
    if(NOT TARGET yaml)
        find_package(yaml CONFIG QUIET)
    endif()
    _peerkit_adopt(yaml yaml)
    _peerkit_pkg_config(yaml yaml-0.1)
    _peerkit_adopt_header(yaml yaml.h yaml)
endmacro()

# The version of the Asio that was found, read from its header; empty where the header cannot be seen.
function(_peerkit_asio_version out)
    set(directories)
    set(pending peerkit::dep_asio)
    set(seen)
    while(pending)
        list(POP_FRONT pending target)
        if(TARGET "${target}" AND NOT target IN_LIST seen)
            list(APPEND seen "${target}")
            get_target_property(more "${target}" INTERFACE_INCLUDE_DIRECTORIES)
            if(more)
                list(APPEND directories ${more})
            endif()
            get_target_property(more "${target}" INTERFACE_LINK_LIBRARIES)
            if(more)
                list(APPEND pending ${more})
            endif()
        endif()
    endwhile()
    list(APPEND directories ${CMAKE_CXX_IMPLICIT_INCLUDE_DIRECTORIES})
    set(${out} "" PARENT_SCOPE)
    foreach(directory IN LISTS directories)
        # Packagers wrap a directory as $<BUILD_INTERFACE:...> or $<$<CONFIG:...>:...>; the last part is the directory.
        string(REGEX REPLACE "^.*[:;]([^:;<>]+)>+$" "\\1" directory "${directory}")
        if(EXISTS "${directory}/asio/version.hpp")
            file(STRINGS "${directory}/asio/version.hpp" line REGEX "^#define ASIO_VERSION [0-9]+")
            if(line MATCHES "ASIO_VERSION ([0-9]+)")
                math(EXPR major "${CMAKE_MATCH_1} / 100000")
                math(EXPR minor "${CMAKE_MATCH_1} / 100 % 1000")
                math(EXPR patch "${CMAKE_MATCH_1} % 100")
                set(${out} "${major}.${minor}.${patch}" PARENT_SCOPE)
                return()
            endif()
        endif()
    endforeach()
endfunction()

# peerkit_find_dependencies(<component>): finds what one component needs, not what the components it requires need.
# Sets peerkit_dependencies_missing to the titles of what could not be found, empty if nothing is missing.
macro(peerkit_find_dependencies component)
    set(peerkit_dependencies_missing "")
    foreach(_peerkit_dependency IN LISTS peerkit_${component}_dependencies)
        set(_peerkit_dependency_incomplete FALSE)
        cmake_language(CALL _peerkit_find_${_peerkit_dependency})
        if(NOT TARGET peerkit::dep_${_peerkit_dependency} OR _peerkit_dependency_incomplete)
            list(APPEND peerkit_dependencies_missing "${peerkit_${_peerkit_dependency}_title}")
        endif()
    endforeach()
    string(REPLACE ";" ", " peerkit_dependencies_missing "${peerkit_dependencies_missing}")
endmacro()

# peerkit_compile_bodies(<component> <folder of the headers> <target with the headers>): the library peerkit_<component>_bodies,
# compiled once in the project that calls this, by its compiler and with its flags, when something links it.
function(peerkit_compile_bodies component include headers)
    set(bodies peerkit_${component}_bodies)
    if(TARGET ${bodies} OR NOT peerkit_${component}_sources)
        return()
    endif()
    list(TRANSFORM peerkit_${component}_sources PREPEND "${include}/" OUTPUT_VARIABLE sources)
    list(TRANSFORM peerkit_${component}_requires PREPEND "peerkit::" OUTPUT_VARIABLE requires)
    add_library(${bodies} STATIC EXCLUDE_FROM_ALL ${sources})
    target_compile_definitions(${bodies} PRIVATE PEERKIT_COMPILED)
    target_link_libraries(${bodies} PUBLIC ${headers} ${requires})
    set_target_properties(${bodies} PROPERTIES
        POSITION_INDEPENDENT_CODE ON UNITY_BUILD OFF CXX_CLANG_TIDY "" CXX_CPPCHECK "" CXX_INCLUDE_WHAT_YOU_USE "" FOLDER peerkit
        CXX_SCAN_FOR_MODULES OFF # it has none, and clang's scanner is in a package of its own
        OPTIMIZE_DEPENDENCIES ON) # make compiles the components at the same time, not one after the other
    # For g++. In code that may end up in a shared library it otherwise inlines nothing that could be replaced at run time,
    # and in files as large as these it would soon stop to inline at all. The other two save 10 to 20 % of its time: calls
    # of std::move and the like vanish, and it collects no garbage below 4 GB.
    set(gnu_options -fno-semantic-interposition --param=inline-unit-growth=200
        -ffold-simple-inlines --param=ggc-min-heapsize=4000000)
    target_compile_options(${bodies} PRIVATE "$<$<CXX_COMPILER_ID:GNU>:${gnu_options}>")
    if(MINGW AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND NOT CMAKE_CXX_FLAGS MATCHES "-O[1-3sgzf]")
        # Without inlining, the names of the sections exceed the 10 MB that the assembler allows in an object file.
        target_compile_options(${bodies} PRIVATE "$<$<NOT:$<CONFIG:Release,RelWithDebInfo,MinSizeRel>>:-Og>")
    endif()
    if(peerkit_IS_TOP_LEVEL)
        target_link_libraries(${bodies} PRIVATE "$<TARGET_NAME_IF_EXISTS:peerkit_development>")
    elseif(NOT PEERKIT_LIBRARY_WARNINGS) # a project's warning flags, and its -Werror, are meant for its own code
        target_compile_options(${bodies} PRIVATE "$<$<CXX_COMPILER_ID:GNU,Clang,AppleClang>:-w>")
    endif()
endfunction()
