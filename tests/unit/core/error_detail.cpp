// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of how messages print the number in an error.
#include <peerkit/core/error_detail.hpp>

#include <doctest/doctest.h>

#include <cerrno>
#include <cstdint>
#include <set>
#include <string>

using peerkit::error_detail;
using peerkit::detail::describe;

TEST_CASE("an errno is printed with its text") {
    CHECK(describe(error_detail::system_code, ECONNREFUSED) ==
          ": Connection refused (errno " + std::to_string(ECONNREFUSED) + ")");
}

TEST_CASE("entries are counted from 1, so the first one is named as well") {
    CHECK(describe(error_detail::index, 0) == ", entry 1");
    CHECK(describe(error_detail::index, 4) == ", entry 5");
}

TEST_CASE("permission bits are printed in octal, key ids in hexadecimal") {
    CHECK(describe(error_detail::mode, 0644) == ": mode 0644");
    CHECK(describe(error_detail::key_id, 0x1a2b) == ": key id 1a2b");
}

TEST_CASE("a number for programs is left out of the message") { CHECK(describe(error_detail::internal, 4).empty()); }

TEST_CASE("no number is printed without its meaning") {
    std::set<std::string> seen;
    for (auto what = error_detail::offset; what != error_detail::internal;
         what = static_cast<error_detail>(static_cast<std::uint8_t>(what) + 1)) {
        std::string const text = describe(what, 7);
        CHECK(text.size() > 2);
        // These two stand behind a sentence that names what is counted.
        if (what != error_detail::count && what != error_detail::version) CHECK(seen.insert(text).second);
    }
}
