// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Reading settings files.
#include "file.hpp"

#include "text.hpp"

#include <peerkit/core/detail/file_access.hpp>
#include <peerkit/core/detail/utf8.hpp>

#include <process/system.hpp>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <map>
#include <memory>
#include <system_error>

namespace program_settings {
namespace {

/// Lines with their numbers, without comments.
class line_reader {
public:
    line_reader(std::string_view text, std::string const& path) : text_{text}, path_{path} {}

    bool next(std::string_view& into) {
        if (at_ >= text_.size()) return false;
        std::size_t const end = std::min(text_.find_first_of("\r\n", at_), text_.size());
        into = trimmed(without_comment(trimmed(text_.substr(at_, end - at_))));
        at_ = end + (text_.substr(end, 2) == "\r\n" ? 2 : 1);
        ++number_;
        // Within a list, what follows would be taken for a value.
        if (into.starts_with(';')) throw refusal{here() + ": a comment begins with '#', not with ';'"};
        return true;
    }
    [[nodiscard]] std::size_t number() const noexcept { return number_; }
    [[nodiscard]] std::string here() const { return path_ + ":" + std::to_string(number_); }

private:
    std::string_view text_;
    std::string const& path_;
    std::size_t at_ = 0;
    std::size_t number_ = 0;
};

/// Brackets that are opened and not closed, outside of quotes.
int open_brackets(std::string_view text) {
    int open = 0;
    for (std::size_t i = 0; i < text.size(); ++i) {
        if (std::size_t const end = past_quotes(text, i); end != i)
            i = end - 1;
        else
            open += text[i] == '[' ? 1 : text[i] == ']' ? -1 : 0;
    }
    return open;
}

} // namespace

std::string_view as_utf8(std::string_view text, std::string const& path) {
    text.remove_prefix(peerkit::byte_order_mark(text));
    std::size_t const bad = std::min(peerkit::find_invalid_utf8(text).value_or(text.npos), text.find('\0'));
    if (bad != text.npos) {
        std::string_view const before = text.substr(0, bad);
        auto number = std::count(before.begin(), before.end(), '\n');
        if (number == 0) number = std::count(before.begin(), before.end(), '\r');
        throw refusal{path + ":" + std::to_string(number + 1) +
                      ": is not UTF-8 (perhaps UTF-16 or Windows-1252); save the file as UTF-8"};
    }
    return text;
}

std::string read_file(std::string const& path, std::string const& where) {
    // A pipe gives its text once, and a running node reads its settings again.
    static std::map<std::string, std::string> from_pipes;
    if (auto const earlier = from_pipes.find(path); earlier != from_pipes.end()) return earlier->second;

    constexpr std::size_t most = std::size_t{1} << 20U;
    std::string const named = where + " " + shown(path) + ": ";
    std::unique_ptr<std::FILE, int (*)(std::FILE*)> const file{std::fopen(path.c_str(), "rb"), &std::fclose};
    if (!file) throw refusal{named + std::strerror(errno)};
    std::string text(most + 1, '\0');
    errno = 0;
    text.resize(std::fread(text.data(), 1, text.size(), file.get()));
    if (std::ferror(file.get()) != 0) throw refusal{named + std::strerror(errno)};
    if (text.size() > most)
        throw refusal{named + "is larger than 1 MiB; expected a settings file of `name = value` lines"};
    std::error_code ignored;
    if (std::filesystem::is_fifo(process::path_of(path), ignored)) from_pipes.emplace(path, text);
    return text;
}

std::string first_line(std::string const& path, std::string const& where) {
    std::string const all = read_file(path, where);
    std::string_view const text = trimmed(all);
    return std::string{trimmed(text.substr(0, text.find_first_of("\r\n")))};
}

std::string read_secret(std::string const& path, std::string const& where) {
    constexpr std::size_t least = 16;
    std::string line = first_line(path, where);
    bool const clean = std::all_of(line.begin(), line.end(), [](char c) { return c > 0x20 && c < 0x7f; });
    if (clean && line.size() >= least) return line;
    throw refusal{where + " " + shown(path) + ": the first line must have at least " + std::to_string(least) +
                  " printable ASCII characters and no spaces"};
}

std::string check_readers(std::string const& path, std::string const& where) {
    std::string const found = peerkit::warn_of_readers(path);
    if (found.starts_with("can be read by others")) refuse_mistake(where + ": " + found);
    return found.empty() ? found : where + ": " + found;
}

bool is_there(std::string const& path) {
    std::error_code failure;
    bool const exists = std::filesystem::exists(process::path_of(path), failure);
    if (failure == std::errc::io_error) throw refusal{shown(path) + ": " + failure.message()};
    return exists;
}

std::string at_home(std::string const& path) {
    for (std::string const home : {"~", "$HOME", "${HOME}"}) {
        if (!path.starts_with(home)) continue;
        if (path != home && peerkit::sys::path_separators.find(path[home.size()]) == std::string_view::npos) continue;
        char const* const folder = std::getenv(process::home_variable);
        if (folder == nullptr || *folder == '\0') break;
        std::string const replaced = folder + path.substr(home.size());
        // An earlier release has kept its state in a directory with the name as it is written.
        return !is_there(replaced) && is_there(path) ? path : replaced;
    }
    return path;
}

bool looks_unexpanded(std::string const& path) {
    std::size_t const sign = path.find('$');
    char const next = sign != path.npos && sign + 1 < path.size() ? path[sign + 1] : '\0';
    return path.starts_with('~') || next == '{' || next == '(' || (next >= 'A' && next <= 'Z');
}

int why_not_made(std::string const& path, bool directory) {
    std::error_code ignored;
    if (std::filesystem::exists(process::path_of(path), ignored))
        return std::filesystem::is_directory(process::path_of(path), ignored) == directory ? 0
               : directory                                                                 ? ENOTDIR
                                                                                           : EISDIR;
    std::filesystem::path above = std::filesystem::absolute(process::path_of(path), ignored).parent_path();
    while (directory && !std::filesystem::exists(above, ignored) && above.has_relative_path())
        above = above.parent_path();
    if (std::filesystem::exists(above, ignored) && !std::filesystem::is_directory(above, ignored)) return ENOTDIR;
    return process::try_directory(above);
}

std::vector<line> read_lines(std::string_view text, std::string const& path) {
    std::vector<line> all;
    line_reader lines{as_utf8(text, path), path};
    for (std::string_view now; lines.next(now);) {
        if (now.empty()) continue;
        line one;
        one.number = lines.number();
        std::size_t const equals = now.find('=');
        one.has_value = equals != now.npos;
        std::string_view name = trimmed(now.substr(0, equals));
        if (name.starts_with("export ") && one.has_value) name = trimmed(name.substr(7)); // a shell's
        if (is_quoted(name)) name = name.substr(1, name.size() - 2);
        one.name = name;
        if (one.has_value) one.value = trimmed(now.substr(equals + 1));
        if (one.value.starts_with('[') && open_brackets(one.value) > 0) {
            std::string const begins = lines.here();
            while (open_brackets(one.value) > 0) {
                if (!lines.next(now)) throw refusal{begins + ": " + one.name + ": the list has no closing ']'"};
                one.value.append(" ").append(now);
            }
        }
        all.push_back(std::move(one));
    }
    return all;
}

} // namespace program_settings
