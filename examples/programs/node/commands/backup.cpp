// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of backup.hpp.
#include "backup.hpp"

#include "printing.hpp"

#include <node/common/exit_codes.hpp>

#include <peerkit/core/error.hpp>
#include <peerkit/data/error.hpp>
#include <peerkit/data/map.hpp>
#include <peerkit/store/detail/backup_file.hpp>
#include <peerkit/store/error.hpp>

#include <process/system.hpp>

#include <array>
#include <chrono>
#include <fstream>
#include <string>
#include <string_view>
#include <system_error>
#include <type_traits>
#include <utility>

namespace node_program {
namespace {

/// Longer than a node tries: a replicated map may wait for its initial sync, and then for the other replicas.
constexpr std::chrono::seconds step_timeout{130};

/// Recognises the files that are most often mistaken for a backup by their magic numbers.
std::string describe_bad_backup(std::string const& path) {
    std::array<char, 8> bytes{};
    std::ifstream{process::path_of(path), std::ios::binary}.read(bytes.data(), bytes.size());
    std::string_view const magic{bytes.data(), bytes.size()};
    if (magic.starts_with("\x1f\x8b")) return "is compressed with gzip; decompress it first";
    if (magic == "peerkitM")
        return "is a map file from a --state-dir, not a backup; start a node on that directory and run "
               "`peerkit-node backup`";
    return "damaged, or not written by 'peerkit-node backup'";
}

std::string backup_failure(peerkit::error const& reason, std::string const& path) {
    if (std::error_code const code = reason.system_code()) return code.message();
    if (reason == peerkit::store::store_error::not_regular) return "not a regular file";
    if (reason == peerkit::data::data_error::bad_backup) return describe_bad_backup(path);
    return plain_text(reason);
}

template <typename T>
T checked(peerkit::result<T> outcome, backup_request const& request) {
    if (!outcome) throw refusal{exit_failed, request.file + ": " + backup_failure(outcome.error(), request.file)};
    if constexpr (!std::is_void_v<T>) return std::move(*outcome);
}

std::string describe(peerkit::data::backup_summary const& contents) {
    return count_text(contents.keys, "key") + " and " + count_text(contents.counters, "counter");
}

} // namespace

int back_up_map(backup_request const& request) {
    peerkit::store::backup_writer file;
    checked(file.open(request.file), request);
    std::string cursor;
    do {
        api_parameters parameters;
        if (!cursor.empty()) parameters.emplace_back("cursor", cursor);
        api_page page =
            fetch_page(request.api, with_parameters("/backup/" + escaped(request.map), parameters), step_timeout);
        checked(file.append(page.body), request);
        cursor = std::move(page.cursor);
    } while (!cursor.empty());
    put_line("Backed up " + describe(checked(file.commit(), request)) + " of " + request.map + " to " + request.file +
             ".");
    return exit_ok;
}

int restore_map(backup_request const& request) {
    peerkit::store::backup_reader file;
    auto const contents = checked(file.open(request.file), request);
    auto const send = [&](std::string const& frame) {
        change(request.api, "POST", "/restore/" + escaped(request.map), frame, step_timeout);
    };
    send({}); // checks the map's name, even if the backup is empty
    while (auto const frame = checked(file.next_frame(), request)) send(*frame);
    put_line("Restored " + describe(contents) + " into " + request.map + ".");
    return exit_ok;
}

} // namespace node_program
