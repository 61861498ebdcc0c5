// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of backup.hpp.
#include "backup.hpp"

#include "answers.hpp"
#include "printing.hpp"

#include <node/common/exit_codes.hpp>

#include <peerkit/core/error.hpp>
#include <peerkit/data/error.hpp>
#include <peerkit/data/map.hpp>
#include <peerkit/data/maps/disk/backup_file.hpp>
#include <peerkit/data/maps/storage/backup_format.hpp>
#include <peerkit/store/error.hpp>
#include <peerkit/sys/directory.hpp>
#include <peerkit/sys/file.hpp>

#include <process/system.hpp>

#include <array>
#include <cerrno>
#include <chrono>
#include <cstdint>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <functional>
#include <istream>
#include <random>
#include <sstream>
#include <string>
#include <string_view>
#include <system_error>
#include <type_traits>
#include <utility>
#include <vector>

namespace node_program {
namespace {

/// Longer than a node tries: a replicated map may wait for its initial sync, and then for the other replicas.
constexpr std::chrono::seconds step_timeout{130};

/// Recognises the files that are most often mistaken for a backup by their magic numbers.
std::string describe_bad_backup(std::istream& contents) {
    std::array<char, 8> bytes{};
    contents.clear();
    contents.seekg(0).read(bytes.data(), bytes.size());
    std::string_view const magic{bytes.data(), bytes.size()};
    if (magic.starts_with("\x1f\x8b")) return "is compressed with gzip; decompress it first";
    if (magic == "peerkitM")
        return "is a map file from a --state-dir, not a backup; start a node on that directory and run "
               "`peerkit-node backup`";
    return "damaged, or not written by 'peerkit-node backup'";
}

std::string backup_failure(peerkit::error const& reason, std::string const& path) {
    if (std::error_code const code = reason.system_code()) return code.message();
    if (reason == peerkit::store::store_error::not_regular)
        return "not a regular file; for a pipe or a redirection, use --stdout or --stdin; "
               "see upgrade step \"Strict settings\"";
    if (reason != peerkit::data::data_error::bad_backup) return plain_text(reason);
    std::ifstream contents{process::path_of(path), std::ios::binary};
    return describe_bad_backup(contents);
}

template <typename T>
T checked(peerkit::result<T> outcome, backup_request const& request) {
    if (!outcome) {
        std::string const name = request.uses_pipe ? "standard input" : request.file;
        throw refusal{exit_failed, name + ": " + backup_failure(outcome.error(), request.file)};
    }
    if constexpr (!std::is_void_v<T>) return std::move(*outcome);
}

std::string describe(peerkit::data::backup_summary const& contents) {
    return count_text(contents.keys, "key") + " and " + count_text(contents.counters, "counter");
}

void for_each_page(backup_request const& request, std::function<void(std::string const&)> const& take) {
    std::string cursor;
    do {
        api_parameters parameters;
        if (!cursor.empty()) parameters.emplace_back("cursor", cursor);
        api_page page =
            fetch_page(request.api, with_parameters("/backup/" + escaped(request.map), parameters), step_timeout);
        take(page.body);
        cursor = std::move(page.cursor);
    } while (!cursor.empty());
}

/// A copy of standard input, because a backup is verified before it is restored. It is in a temporary file without a
/// name, so that nothing is left if the process is killed, or in memory if no such file can be created.
class spooled_input {
public:
    spooled_input() = default;
    spooled_input(spooled_input const&) = delete;
    spooled_input& operator=(spooled_input const&) = delete;
    ~spooled_input() {
        file_.close();
        if (!path_.empty()) static_cast<void>(peerkit::sys::remove_file(path_));
    }

    std::istream& read() {
        std::iostream& copy = open_file() ? static_cast<std::iostream&>(file_) : memory_;
        std::vector<char> block(std::size_t{64} << 10U);
        while (copy && std::feof(stdin) == 0 && std::ferror(stdin) == 0)
            copy.write(block.data(), static_cast<std::streamsize>(std::fread(block.data(), 1, block.size(), stdin)));
        if (std::ferror(stdin) != 0 || !copy.flush())
            throw refusal{exit_failed,
                          "cannot make a temporary copy of standard input: " + std::generic_category().message(errno)};
        return copy;
    }

private:
    bool open_file() {
        std::error_code no_directory;
        std::filesystem::path const path = std::filesystem::temp_directory_path(no_directory) /
                                           ("peerkit-restore-" + std::to_string(std::random_device{}()));
        // Creates it for this user only, which a stream cannot do.
        if (no_directory || peerkit::sys::file{}.open(process::text_of(path), peerkit::sys::open_for::creating) != 0)
            return false;
        file_.open(path, std::ios::in | std::ios::out | std::ios::binary);
        if (peerkit::sys::remove_file(process::text_of(path)) != 0) path_ = process::text_of(path);
        return file_.is_open();
    }

    std::fstream file_;
    std::stringstream memory_;
    std::string path_; ///< only where an open file cannot be removed, as on Windows
};

peerkit::result<peerkit::data::backup_summary> open_input(peerkit::store::backup_reader& file, spooled_input& input) {
    if (process::reads_from_terminal())
        refuse("--stdin: standard input is a terminal; redirect it, and leave out the -t of docker, kubectl or ssh");
    std::istream& copy = input.read();
    auto contents = file.open(copy);
    if (!contents && contents.error() == peerkit::data::data_error::bad_backup)
        throw refusal{exit_failed, "standard input: " + describe_bad_backup(copy)};
    return contents;
}

/// Returns how many of the file's keys the map lacks.
std::uint64_t count_missing(backup_request const& request, peerkit::store::backup_reader& file) {
    checked(file.rewind(), request);
    std::uint64_t missing = 0;
    while (auto const frame = checked(file.next_frame(), request)) {
        std::string document =
            change(request.api, "POST", "/restore/" + escaped(request.map) + "?verify=yes", *frame, step_timeout);
        missing += number_of(node_answer{request.api.where, api_reply{200, std::move(document)}}.root(), "missing");
    }
    return missing;
}

} // namespace

int back_up_map(backup_request const& request) {
    if (request.uses_pipe) {
        if (process::prints_to_terminal())
            refuse("--stdout: standard output is a terminal, which would corrupt the backup; redirect it, and leave "
                   "out the -t of docker, kubectl or ssh");
        peerkit::data::detail::backup_tally tally;
        for_each_page(request, [&](std::string const& page) {
            auto const converted = tally.convert(page);
            if (!converted) throw refusal{exit_failed, request.api.where + " sent a damaged page of the backup"};
            put_data(*converted, "");
        });
        return exit_ok;
    }
    peerkit::store::backup_writer file;
    checked(file.open(request.file), request);
    for_each_page(request, [&](std::string const& page) { checked(file.append(page), request); });
    put_line("Backed up " + describe(checked(file.commit(), request)) + " of " + request.map + " to " + request.file +
             ".");
    return exit_ok;
}

int restore_map(backup_request const& request) {
    spooled_input input;
    peerkit::store::backup_reader file;
    auto contents = checked(request.uses_pipe ? open_input(file, input) : file.open(request.file), request);
    auto const send = [&](std::string const& frame) {
        change(request.api, "POST", "/restore/" + escaped(request.map), frame, step_timeout);
    };
    send({}); // checks the map's name, even if the backup is empty
    while (auto const frame = checked(file.next_frame(), request)) send(*frame);
    std::uint64_t const missing = count_missing(request, file);
    contents.keys -= missing;
    put_line("Restored " + describe(contents) + " into " + request.map + ".");
    if (missing != 0)
        put_line("Not kept: " + count_text(missing, "key") + " that expired or did not fit and got evicted.");
    return exit_ok;
}

} // namespace node_program
