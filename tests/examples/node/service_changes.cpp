// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// services.json keeps confirmed changes through I/O errors.
#include <node/daemon/service_changes.hpp>

#include <settings/file.hpp>

#include "support/io_faults.hpp"

#include <doctest/doctest.h>

#include <exception>
#include <set>
#include <string>

using node_program::kept_services;
using node_program::service_changes;

namespace {

/// An empty reason ends the maintenance, which deletes the file.
service_changes in_maintenance(std::string const& reason) {
    service_changes changes;
    if (!reason.empty()) changes.of_node = {reason, true};
    return changes;
}

std::string reason_of(service_changes const& changes) { return changes.of_node ? changes.of_node->reason : ""; }

bool succeeds(std::function<void()> const& operation) {
    try {
        operation();
        return true;
    } catch (std::exception const&) {
        return false;
    }
}

} // namespace

TEST_CASE("no I/O error loses a kept maintenance, even if a failed change is then reverted") {
    tests::scratch_directory const initial{tests::fast_parent()};
    kept_services{initial.path()}.save(in_maintenance("disk"));
    for (char const* const change : {"kernel", ""}) {
        std::set<std::string> acceptable; // the last confirmed reason, and later attempts
        auto const workload = [&](std::string const& directory) {
            acceptable = {"disk"};
            kept_services file{directory};
            if (!succeeds([&] { CHECK(reason_of(file.load()) == "disk"); })) return false;
            for (char const* const reason : {change, "disk"}) {
                if (succeeds([&] { file.save(in_maintenance(reason)); })) acceptable.clear();
                acceptable.insert(reason);
            }
            return acceptable.size() == 1;
        };
        tests::fail_each_io_call(initial, workload, [&](std::string const& directory) {
            CHECK(acceptable.contains(reason_of(kept_services{directory}.load())));
        });
    }
}

TEST_CASE("an I/O error does not make a state directory look absent") {
    tests::scratch_directory const scratch;
    (void)tests::run_with_io_faults([&] { CHECK_THROWS(program_settings::is_there(scratch.path())); },
                                    [](tests::io_call const&) { return true; });
}
