// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The file of a flight recorder: written beside the old one, which it then replaces.
#include "record_file.hpp"

#include <peerkit/sys/file.hpp>

namespace node_program {

namespace {

std::string beside(std::string const& path) { return path + ".new"; }

} // namespace

int try_record(std::string const& path) {
    peerkit::sys::file file;
    int const failed = file.open(beside(path), peerkit::sys::open_for::replacing);
    return failed != 0 ? failed : peerkit::sys::remove_file(beside(path));
}

int write_record(std::string const& path, std::span<std::byte const> bytes) {
    peerkit::sys::file file;
    int failed = file.open(beside(path), peerkit::sys::open_for::replacing);
    if (failed == 0) failed = file.set_rights(nullptr);
    if (failed == 0) failed = file.write(bytes);
    if (failed == 0) failed = file.sync();
    if (failed == 0) failed = file.close();
    return failed != 0 ? failed : peerkit::sys::rename_file(beside(path), path);
}

} // namespace node_program
