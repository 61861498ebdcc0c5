// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Settings files: lines `name = value`, whatever editor saved them.
#ifndef PEERKIT_SETTINGS_FILE_HPP
#define PEERKIT_SETTINGS_FILE_HPP

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace program_settings {

/// One setting of a file.
struct line {
    std::string name;      ///< "port"
    std::string value;     ///< as written, quotes included, without its comment; a list in brackets may span lines
    std::size_t number;    ///< of the line that it begins on, from 1
    bool has_value = true; ///< there is a '='
};

/// Everything in the file. @param where what named the file, for the refusal: "--config"
/// @throws refusal if it cannot be read, is a directory, or has more than 1 MiB
std::string read_file(std::string const& path, std::string const& where);

/// The first line of the file, without blanks around it. @throws refusal as `read_file`
std::string first_line(std::string const& path, std::string const& where);

/// The secret in the first line of the file. The refusal does not show it. @throws refusal, also if the line has fewer
/// than 16 characters, or others than visible ASCII
std::string read_secret(std::string const& path, std::string const& where);

/// Refuses a secret file that every user can read. Access for a group may be deliberate, so it only yields a warning.
/// @returns that warning, or an empty text @throws refusal
std::string check_readers(std::string const& path, std::string const& where);

/// The text without its byte-order mark. @param path begins the sentence of a refusal
/// @throws refusal if the text is not UTF-8
std::string_view as_utf8(std::string_view text, std::string const& path);

/// Whether a file or directory exists. @throws refusal on an I/O error
bool is_there(std::string const& path);

/// The path with the home directory in place of ~ and $HOME, which no shell has replaced. The path stays as it is if
/// there is no home directory, or if a file exists only under the name as it is written.
std::string at_home(std::string const& path);

/// Whether a shell would replace a part of the path, as in ~ann/state and $STATE/node.
bool looks_unexpanded(std::string const& path);

/// Why the system would not let this program make the file or directory, as an errno; 0 if it would, or if it is there.
/// Makes nothing.
int why_not_made(std::string const& path, bool directory);

/// Takes a settings file apart. Lines end with LF, CRLF or CR, and have no comments (see `without_comment`).
/// @param path begins the sentence of a refusal, with the number of the line
/// @throws refusal if the text is not UTF-8, or a list or quote is not closed
std::vector<line> read_lines(std::string_view text, std::string const& path);

} // namespace program_settings

#endif
