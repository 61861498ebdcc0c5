// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Identities and network keys survive I/O errors.
#include <peerkit/crypto/key_file.hpp>

#include "support/io_faults.hpp"

#include <doctest/doctest.h>

#include <set>
#include <string>

using namespace peerkit;

TEST_CASE("no I/O error changes an identity that was handed out") {
    REQUIRE(crypto::ed25519_identity::generate()); // initialises libsodium without faults
    std::set<node_id> confirmed;
    auto const workload = [&](std::string const& directory) {
        confirmed.clear();
        for (int start = 0; start < 2; ++start) {
            if (auto const identity = crypto::load_or_create_identity(directory + "/id"))
                confirmed.insert(identity->id());
        }
        return !confirmed.empty();
    };
    tests::fail_each_io_call({}, workload, [&](std::string const& directory) {
        confirmed.insert(crypto::load_or_create_identity(directory + "/id").value().id());
        CHECK(confirmed.size() == 1);
    });
}

TEST_CASE("no I/O error loses a saved or replaced network key") {
    auto const old_key = crypto::network_key::generate().value();
    crypto::network_keys const new_keys{crypto::network_key::generate().value(), std::nullopt};
    bool saved = false, replaced = false;
    auto const workload = [&](std::string const& directory) {
        saved = crypto::save_network_key(directory + "/key", old_key).has_value();
        return replaced = saved && crypto::replace_network_keys(directory + "/key", new_keys);
    };
    tests::fail_each_io_call({}, workload, [&](std::string const& directory) {
        auto const key = crypto::load_network_key(directory + "/key");
        if (key)
            CHECK((*key == new_keys.first || (!replaced && *key == old_key)));
        else
            CHECK((!saved && key.error() == crypto::crypto_error::key_file_missing));
    });
}

TEST_CASE("a key is saved only once the file and its directory are synced") {
    auto const key = crypto::network_key::generate().value();
    for (int failing = 0, calls = 1; failing <= calls; ++failing) {
        tests::scratch_directory const scratch{tests::fast_parent()};
        std::set<ino_t> synced;
        bool saved = false;
        calls = 0;
        auto const fails = [&](tests::io_call const& call) {
            if (calls++ == failing) return true;
            if (call.is_sync) synced.insert(call.inode);
            return false;
        };
        if (!tests::run_with_io_faults([&] { saved = crypto::save_network_key(scratch.path("key"), key).has_value(); },
                                       fails))
            return;
        CHECK(saved == (synced.size() == 2));
    }
}
