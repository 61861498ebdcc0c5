// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Lets --check run the code of a start beside a program that is already running.
#ifndef PEERKIT_SETTINGS_DRY_RUN_HPP
#define PEERKIT_SETTINGS_DRY_RUN_HPP

#include <peerkit/core/ip_address.hpp>

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>
#include <vector>

namespace program_settings {

/// A start locks, creates and repairs files, so a dry run gets a copy of them in a private temporary directory, which
/// this object removes.
class dry_run {
public:
    /// The files whose names begin with `prefix`.
    struct file_group {
        std::string prefix;
        std::size_t max_bytes = SIZE_MAX; ///< to copy of each
    };

    dry_run() = default;
    dry_run(dry_run const&) = delete;
    dry_run& operator=(dry_run const&) = delete;
    ~dry_run();

    /// Copies files of a directory, which need not exist, with their permissions and its own. Call it once.
    /// @returns the path of the copy
    /// @throws refusal that names `flag`, if the copy cannot be made
    [[nodiscard]] std::string copy(std::string const& flag, std::string const& directory,
                                   std::vector<file_group> const& files);
    /// Calls `start`. A refusal that it throws is passed on with the real directory in place of the copy.
    void run(std::function<void()> const& start) const;
    /// The names of the files that the run has found damaged, and renamed in the copy.
    [[nodiscard]] std::vector<std::string> quarantined() const;

    /// Returns 0, for any free port, unless this user may not listen on `port`. The dry run then fails like a start.
    [[nodiscard]] static std::uint16_t port_for(peerkit::ip_address const& address, std::uint16_t port);

private:
    std::filesystem::path scratch_;
    std::string real_, copy_;
};

} // namespace program_settings

#endif
