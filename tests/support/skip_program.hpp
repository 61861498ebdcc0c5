// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// How a test program reports that it cannot run on this machine. Test cases use skip.hpp.
#ifndef PEERKIT_TESTS_SUPPORT_SKIP_PROGRAM_HPP
#define PEERKIT_TESTS_SUPPORT_SKIP_PROGRAM_HPP

#include <cstdio>
#include <cstdlib>
#include <string_view>

namespace tests {

/// The exit status that CTest shows as "Skipped".
inline constexpr int skipped_status = 77;

/// Prints the reason and returns the exit status, which is a failure under CI=true.
[[nodiscard]] inline int skip_program(std::string_view why) {
    std::printf("skipped: %.*s\n", static_cast<int>(why.size()), why.data());
    std::fflush(stdout);
    char const* const ci = std::getenv("CI");
    return ci != nullptr && std::string_view{ci} == "true" ? EXIT_FAILURE : skipped_status;
}

} // namespace tests

#endif
