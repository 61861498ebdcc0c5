// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The one way for a test case to report that it cannot run on this machine.
#ifndef PEERKIT_TESTS_SUPPORT_SKIP_HPP
#define PEERKIT_TESTS_SUPPORT_SKIP_HPP

#include <doctest/doctest.h>

#include <atomic>
#include <cstdio>
#include <cstdlib>
#include <string_view>

namespace tests {

/// The exit status that CTest shows as "Skipped".
inline constexpr int skipped_status = 77;

/// Whether a test case of this process has called `skip`.
inline std::atomic<bool> any_skipped{false};

/// For a test program without doctest: prints the reason and returns the exit status, which is a failure under CI=true.
[[nodiscard]] inline int skip_program(std::string_view why) {
    std::printf("skipped: %.*s\n", static_cast<int>(why.size()), why.data());
    std::fflush(stdout);
    char const* const ci = std::getenv("CI");
    return ci != nullptr && std::string_view{ci} == "true" ? EXIT_FAILURE : skipped_status;
}

/// Reports that the current test case, or a part of it, cannot run here. Under CI=true the case fails.
/// It does not end the case: write `return tests::skip("...");`. A call in a forked child does not reach the parent.
inline void skip(std::string_view why) {
    any_skipped = true;
    if (skip_program(why) != skipped_status) FAIL_CHECK("a test may not be skipped under CI=true");
}

} // namespace tests

#endif
