// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the version macros and of the inline namespace.
#include <peerkit/detail/config.hpp>

#include <doctest/doctest.h>

#include <string_view>
#include <type_traits>
#include <typeinfo>

PEERKIT_BEGIN_NAMESPACE
struct declared_by_the_config_test {};
PEERKIT_END_NAMESPACE

namespace peerkit {
inline namespace v0_1 {
struct declared_by_the_config_test; // as a program for 0.1 may declare a class of peerkit
} // namespace v0_1
} // namespace peerkit

TEST_CASE("programs may name the inline namespace of version 0.1, and declare classes in it") {
    CHECK(std::is_same_v<peerkit::declared_by_the_config_test, peerkit::v0_1::declared_by_the_config_test>);
}

TEST_CASE("the linker sees the inline namespace in the name of every declaration") {
    std::string_view const mangled = typeid(peerkit::declared_by_the_config_test).name();
    CHECK(mangled.find("peerkit") != std::string_view::npos);
    CHECK(mangled.find("v0_1") != std::string_view::npos);
}

TEST_CASE("the version parts are plain numbers the preprocessor can compare") {
#if PEERKIT_VERSION_MAJOR * 10000 + PEERKIT_VERSION_MINOR * 100 + PEERKIT_VERSION_PATCH > 0
    bool const comparable = true;
#else
    bool const comparable = false;
#endif
    CHECK(comparable);
}
