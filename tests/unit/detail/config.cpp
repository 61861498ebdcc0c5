// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the version macros and of the inline namespace.
#include <peerkit/detail/config.hpp>

#include <doctest/doctest.h>

#include <string_view>
#include <typeinfo>

PEERKIT_BEGIN_NAMESPACE
struct declared_by_the_config_test {};
PEERKIT_END_NAMESPACE

TEST_CASE("the linker sees the inline namespace in the name of every declaration") {
    std::string_view const mangled = typeid(peerkit::declared_by_the_config_test).name();
    CHECK(mangled.find("peerkit") != std::string_view::npos);
    CHECK(mangled.find("v0_5") != std::string_view::npos);
}

TEST_CASE("the version parts are plain numbers the preprocessor can compare") {
#if PEERKIT_VERSION_MAJOR * 10000 + PEERKIT_VERSION_MINOR * 100 + PEERKIT_VERSION_PATCH > 0
    bool const comparable = true;
#else
    bool const comparable = false;
#endif
    CHECK(comparable);
}
