// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A node's stores keep the last confirmed state through I/O errors.
#include <peerkit/store/store.hpp>

#include <peerkit/store/file_store.hpp>
#include <peerkit/store/sqlite_store.hpp>

#include "support/io_faults.hpp"
#include "support/stored.hpp"

#include <doctest/doctest.h>

#include <filesystem>
#include <string>

using namespace peerkit;

TEST_CASE_TEMPLATE("no I/O error loses a saved state", Store, store::file_store, store::sqlite_store) {
    tests::scratch_directory const initial{tests::fast_parent()};
    std::size_t earlier = 0, confirmed = 0; // state N has N peers
    SUBCASE("in a new directory") {}
    SUBCASE("after a crash") {
        tests::scratch_directory const running{tests::fast_parent()};
        REQUIRE(Store{running.path()}.save(tests::stored_sample(++earlier)));
        Store open{running.path()};
        REQUIRE(open.save(tests::stored_sample(++earlier)));
        std::filesystem::copy(running.path(), initial.path("state"));
    }
    auto const workload = [&](std::string const& directory) {
        confirmed = earlier;
        Store place{directory + "/state"};
        if (auto const loaded = place.load()) CHECK(loaded->state.peers.size() == earlier);
        for (std::size_t const peers : {earlier + 1, earlier + 2}) {
            if (place.save(tests::stored_sample(peers))) confirmed = peers;
        }
        return confirmed == earlier + 2;
    };
    tests::fail_each_io_call(initial, workload, [&](std::string const& directory) {
        auto loaded = Store{directory + "/state"}.load();
        REQUIRE(loaded);
        CHECK_FALSE(std::filesystem::exists(directory + "/state/" + Store::file_name + ".quarantined-1"));
        auto& peers = loaded->state.peers;
        CHECK(peers.size() >= confirmed);
        std::sort(peers.begin(), peers.end(), [](auto& a, auto& b) { return a.last_heard_ms < b.last_heard_ms; });
        if (!peers.empty()) CHECK((loaded->state == tests::stored_sample(peers.size())));
    });
}

TEST_CASE_TEMPLATE("nothing is confirmed until the directory and its parent are synced", Store, store::file_store,
                   store::sqlite_store) {
    tests::scratch_directory const scratch{tests::fast_parent()};
    for (char const* const unsynced : {".", ".", "state"}) { // the second attempt finds the directory of the first
        sys::file_state directory;
        REQUIRE(sys::state_of(scratch.path(unsynced), directory) == 0);
        if (!tests::run_with_io_faults(
                [&] { CHECK_FALSE(Store{scratch.path("state")}.save(tests::stored_sample())); },
                [&](tests::io_call const& call) { return call.is_sync && call.inode == directory.id(); }))
            return;
    }
}
