// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A directory of its own for each test, and children that may die in it (POSIX).
#ifndef PEERKIT_TESTS_SUPPORT_SCRATCH_DIRECTORY_HPP
#define PEERKIT_TESTS_SUPPORT_SCRATCH_DIRECTORY_HPP

#include <peerkit/sys/directory.hpp>

#if !defined(_WIN32)
#    include <sys/wait.h>
#    include <unistd.h>
#endif

#include <cstddef>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <random>
#include <string>
#include <string_view>

namespace tests {

/// Made when constructed, removed with all it holds.
class scratch_directory {
public:
    scratch_directory() : scratch_directory{std::filesystem::temp_directory_path()} {}
    explicit scratch_directory(std::filesystem::path const& parent) {
        std::random_device dice;
        std::string const path =
            (parent / ("peerkit-test-" + std::to_string(dice()) + std::to_string(dice()))).string();
        if (peerkit::sys::directory::make(path) == 0) path_ = path;
    }
    scratch_directory(scratch_directory const&) = delete;
    scratch_directory& operator=(scratch_directory const&) = delete;
    ~scratch_directory() {
        std::error_code ignored;
        if (!path_.empty()) std::filesystem::remove_all(path_, ignored);
    }

    [[nodiscard]] std::string path(std::string_view inside = {}) const {
        return inside.empty() ? path_ : path_ + "/" + std::string{inside};
    }
    [[nodiscard]] bool has(std::string_view inside) const { return std::filesystem::exists(path(inside)); }
    [[nodiscard]] std::string read(std::string_view inside) const {
        std::ifstream in{path(inside), std::ios::binary};
        return {std::istreambuf_iterator<char>{in}, {}};
    }
    void write(std::string_view inside, std::string_view text) const {
        std::ofstream out{path(inside), std::ios::binary | std::ios::trunc};
        out.write(text.data(), static_cast<std::streamsize>(text.size()));
    }

private:
    std::string path_;
};

#if !defined(_WIN32)

/// In memory, where there is such a place: a disk that takes its time with every fsync leaves a test little to see.
[[nodiscard]] inline std::filesystem::path fast_parent() {
    return ::access("/dev/shm", W_OK) == 0 ? std::filesystem::path{"/dev/shm"} : std::filesystem::temp_directory_path();
}

/// Runs `body` in a child process, as a user without privileges if this is root; true if it returned true.
template <typename Body>
[[nodiscard]] bool in_child(Body body, bool unprivileged = false) {
    pid_t const child = ::fork();
    if (child == 0) {
        bool fine = !unprivileged || ::geteuid() != 0 || (::setgid(65534) == 0 && ::setuid(65534) == 0);
        try {
            fine = fine && body();
        } catch (...) {
            fine = false;
        }
        ::_exit(fine ? 0 : 1);
    }
    int status = -1;
    return child > 0 && ::waitpid(child, &status, 0) == child && WIFEXITED(status) && WEXITSTATUS(status) == 0;
}

#endif

} // namespace tests

#endif
