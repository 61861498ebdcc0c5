// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Copies a program's files for --check.
#include "dry_run.hpp"

#include "text.hpp"

#include <process/system.hpp>

#include <peerkit/io/detail/convert.hpp>
#include <peerkit/sys/directory.hpp>

#include <asio/io_context.hpp>
#include <asio/ip/tcp.hpp>

#include <algorithm>
#include <cerrno>
#include <fstream>
#include <random>
#include <system_error>

namespace program_settings {
namespace {

namespace fs = std::filesystem;

constexpr char const* quarantine_mark = ".quarantined-";

/// @throws fs::filesystem_error
void copy_entry(fs::directory_entry const& entry, fs::path const& to, std::size_t max_bytes) try {
    if (entry.is_symlink()) return fs::create_symlink("elsewhere", to); // the real target must not be written
    if (!entry.is_regular_file()) return void(fs::create_directory(to));
    if (entry.file_size() <= max_bytes) return void(fs::copy_file(entry.path(), to));
    std::string start(max_bytes, '\0');
    auto const size = static_cast<std::streamsize>(max_bytes);
    if (!std::ifstream{entry.path(), std::ios::binary}.read(start.data(), size) ||
        !std::ofstream{to, std::ios::binary}.write(start.data(), size).flush())
        throw fs::filesystem_error{"cannot copy", entry.path(), {errno, std::generic_category()}};
    fs::permissions(to, entry.status().permissions());
} catch (fs::filesystem_error const& failure) {
    if (failure.code() != std::errc::no_such_file_or_directory) throw; // else a running program has just renamed it
}

} // namespace

dry_run::~dry_run() {
    std::error_code ignored;
    if (!scratch_.empty()) fs::remove_all(scratch_, ignored);
}

std::string dry_run::copy(std::string const& flag, std::string const& directory, std::vector<file_group> const& files) {
    try {
        std::random_device random;
        auto const number = std::uniform_int_distribution<std::uint64_t>{}(random);
        fs::path const scratch = fs::temp_directory_path() / ("peerkit-check-" + std::to_string(number));
        if (int const failed = peerkit::sys::directory::make(process::text_of(scratch)); failed != 0)
            throw fs::filesystem_error{"cannot create", scratch, {failed, std::generic_category()}};
        scratch_ = scratch;
        fs::path const real = process::path_of(directory), copied = scratch_ / "state";
        fs::create_directory(copied, scratch_);
        if (fs::exists(real)) {
            for (fs::directory_entry const& entry : fs::directory_iterator{real}) {
                std::string const name = process::text_of(entry.path().filename());
                auto const group =
                    std::ranges::find_if(files, [&](auto const& one) { return name.starts_with(one.prefix); });
                if (group != files.end() && name.find(quarantine_mark) == std::string::npos)
                    copy_entry(entry, copied / entry.path().filename(), group->max_bytes);
            }
            fs::permissions(copied, fs::status(real).permissions() | fs::perms::owner_all);
        }
        real_ = directory;
        return copy_ = process::text_of(copied);
    } catch (fs::filesystem_error const& failure) {
        throw refusal{exit_failed, flag + ": --check cannot make a temporary copy: " + failure.code().message() +
                                       "; run it as the owner of these files, with a writable directory in TMPDIR"};
    }
}

void dry_run::run(std::function<void()> const& start) const {
    try {
        start();
    } catch (refusal const& why) {
        std::string text = why.what();
        if (std::size_t const at = text.find(copy_); !copy_.empty() && at != std::string::npos)
            text.replace(at, copy_.size(), real_);
        throw refusal{why.code, text};
    }
}

std::vector<std::string> dry_run::quarantined() const {
    std::vector<std::string> names;
    std::error_code no_copy;
    for (fs::directory_entry const& entry : fs::directory_iterator{process::path_of(copy_), no_copy}) {
        std::string const name = process::text_of(entry.path().filename());
        if (std::size_t const at = name.find(quarantine_mark); at != std::string::npos)
            names.push_back(name.substr(0, at));
    }
    return names;
}

std::uint16_t dry_run::port_for(peerkit::ip_address const& address, std::uint16_t port) {
    constexpr std::uint16_t first_unprivileged = 1024;
    if (port >= first_unprivileged) return 0;
    asio::io_context loop;
    asio::ip::tcp::endpoint const there{address ? peerkit::net::to_asio(address) : asio::ip::address_v4::loopback(),
                                        port};
    asio::ip::tcp::socket socket{loop};
    asio::error_code failure;
    socket.open(there.protocol(), failure);
    if (!failure) socket.bind(there, failure);
    return failure == asio::error::access_denied ? port : 0;
}

} // namespace program_settings
