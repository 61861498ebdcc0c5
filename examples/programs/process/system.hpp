// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What the programs ask of the operating system besides the library: paths, variables, programs and terminals.
#ifndef PEERKIT_PROCESS_SYSTEM_HPP
#define PEERKIT_PROCESS_SYSTEM_HPP

#include <peerkit/core/detail/utf8.hpp>
#include <peerkit/sys/file.hpp>
#include <peerkit/sys/process.hpp>

#if defined(_WIN32)
#    include <io.h>
#else
#    include <sys/stat.h>
#    include <unistd.h>
#endif

#include <cerrno>
#include <cstddef>
#include <cstdlib>
#include <filesystem>
#include <string>
#include <string_view>
#include <system_error>
#include <vector>

namespace process {

/// Converts between UTF-8 and a path. By itself, the library of MinGW takes each byte for a character.
[[nodiscard]] inline std::filesystem::path path_of(std::string_view text) { return peerkit::as_u8string(text); }
[[nodiscard]] inline std::string text_of(std::filesystem::path const& path) {
    std::u8string const text = path.u8string();
    return {text.begin(), text.end()};
}

#if defined(_WIN32)

inline constexpr char const* home_variable = "USERPROFILE";

inline void remove_variable(char const* name) noexcept { ::_putenv_s(name, ""); }

[[nodiscard]] inline bool prints_to_terminal() noexcept {
    DWORD mode = 0;
    return ::GetConsoleMode(::GetStdHandle(STD_OUTPUT_HANDLE), &mode) != FALSE;
}
[[nodiscard]] inline bool reads_from_terminal() noexcept {
    DWORD mode = 0;
    return ::GetConsoleMode(::GetStdHandle(STD_INPUT_HANDLE), &mode) != FALSE;
}
[[nodiscard]] inline bool has_piped_input() noexcept {
    DWORD const type = ::GetFileType(::GetStdHandle(STD_INPUT_HANDLE));
    return type == FILE_TYPE_PIPE || type == FILE_TYPE_DISK;
}

[[nodiscard]] inline int try_directory(std::filesystem::path const& path) {
    return ::_waccess(path.c_str(), 0) == 0 ? 0 : errno; // only an attempt shows what an access list allows
}

[[nodiscard]] inline bool is_root_in_foreign(std::string const& /*directory*/) noexcept { return false; }

[[nodiscard]] inline int try_program(std::string const& name) {
    std::wstring found;
    return peerkit::sys::detail::find_program(name, found);
}

#else

inline constexpr char const* home_variable = "HOME";

/// The programs that this one starts then do not get the variable.
inline void remove_variable(char const* name) noexcept { ::unsetenv(name); }

[[nodiscard]] inline bool prints_to_terminal() noexcept { return ::isatty(STDOUT_FILENO) == 1; }
[[nodiscard]] inline bool reads_from_terminal() noexcept { return ::isatty(STDIN_FILENO) == 1; }
/// Whether standard input is a pipe or a file, rather than a terminal or /dev/null. Some shells make pipes of sockets.
[[nodiscard]] inline bool has_piped_input() noexcept {
    struct stat input{};
    return ::fstat(STDIN_FILENO, &input) == 0 &&
           (S_ISFIFO(input.st_mode) || S_ISSOCK(input.st_mode) || S_ISREG(input.st_mode));
}

/// Returns 0 if this process can make files in a directory, or errno.
[[nodiscard]] inline int try_directory(std::filesystem::path const& path) {
    return ::access(path.c_str(), W_OK | X_OK) == 0 ? 0 : errno;
}

/// Returns whether this process is root, and another user owns the directory.
[[nodiscard]] inline bool is_root_in_foreign(std::string const& directory) noexcept {
    struct stat about{};
    return ::geteuid() == 0 && ::stat(directory.c_str(), &about) == 0 && about.st_uid != 0;
}

/// Returns 0 if the system would find and start a program, or errno.
[[nodiscard]] inline int try_program(std::string const& name) {
    auto const try_file = [](std::string const& path) {
        std::error_code ignored;
        if (std::filesystem::is_directory(path, ignored)) return EISDIR;
        return ::access(path.c_str(), X_OK) == 0 ? 0 : errno;
    };
    if (name.find('/') != std::string::npos) return try_file(name);
    char const* const listed = std::getenv("PATH");
    std::string_view rest = listed == nullptr ? "/bin:/usr/bin" : listed;
    for (;;) {
        std::size_t const end = rest.find(':');
        std::string const folder{rest.substr(0, end)};
        if (try_file((folder.empty() ? "." : folder) + "/" + name) == 0) return 0;
        if (end == std::string_view::npos) return ENOENT;
        rest.remove_prefix(end + 1);
    }
}

#endif

/// Returns the variables of this process as NAME=value.
[[nodiscard]] inline std::vector<std::string> all_variables() {
    std::vector<std::string> all;
    for (char** one = environ; *one != nullptr; ++one) all.emplace_back(*one);
    return all;
}

} // namespace process

#endif
