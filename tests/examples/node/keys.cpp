// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests which network key files receive key changes.
#include <node/common/keys.hpp>

#include "support/io_faults.hpp"
#include "support/scratch_directory.hpp"

#include <doctest/doctest.h>

#include <string>

TEST_CASE("a key file is still used to save key changes if its stat() fails with EIO") {
    tests::scratch_directory const scratch;
    scratch.write("net.key", "");
    std::string const file = scratch.path("net.key");
    REQUIRE(node_program::is_kept(file));
    REQUIRE_FALSE(node_program::is_kept("-"));

    // The runtime may make its own calls on the new thread, so failing only the first could miss the stat().
    bool saves_changes = false;
    bool injected = false;
    auto const fails = [&](tests::io_call const&) { return injected = true; };
    if (!tests::run_with_io_faults([&] { saves_changes = node_program::is_kept(file); }, fails)) return;
    CHECK(injected);
    CHECK(saves_changes);
}
