// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The one way for a test case to report that it cannot run on this machine.
#ifndef PEERKIT_TESTS_SUPPORT_SKIP_HPP
#define PEERKIT_TESTS_SUPPORT_SKIP_HPP

#include "skip_program.hpp"

#include <doctest/doctest.h>

#include <atomic>
#include <string_view>

namespace tests {

/// Whether a test case of this process has called `skip`.
inline std::atomic<bool> any_skipped{false};

/// Reports that the current test case, or a part of it, cannot run here. Under CI=true the case fails.
/// It does not end the case: write `return tests::skip("...");`. A call in a forked child does not reach the parent.
inline void skip(std::string_view why) {
    any_skipped = true;
    if (skip_program(why) != skipped_status) FAIL_CHECK("a test may not be skipped under CI=true");
}

} // namespace tests

#endif
