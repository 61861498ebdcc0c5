// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of payload.hpp.
#include "payload.hpp"

#include <node/common/exit_codes.hpp>
#include <process/system.hpp>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <memory>
#include <utility>
#include <vector>

namespace node_program {
namespace {

/// Whether a "-" follows the "--" after which all words are taken literally.
bool has_quoted_dash(std::vector<std::string> const& words) {
    return std::find(std::ranges::find(words, std::string_view{"--"}), words.end(), "-") != words.end();
}

} // namespace

void payload_source::declare(program_settings::reader& all, std::string name, std::string help, bool is_required) {
    all.payload(std::move(name), text_, "TEXT", std::move(help));
    all.payload("--file", file_, "FILE", "Send this file's contents instead of TEXT; - is standard input");
    all.cross_check = [is_required](program_settings::reader& given) {
        auto const& text = given.find("TEXT")->values;
        auto const& file = given.find("--file")->values;
        bool const has_text = !text.empty();
        if (!file.empty()) {
            if (has_text) refuse("give either TEXT or --file, not both");
            if (file.back().text.empty()) refuse("--file: is empty; it takes a file name, or - for standard input");
        } else if (!has_text && is_required) {
            refuse("TEXT: is missing; give the value, or --file FILE, or --file - for standard input");
        } else if (has_text && text.back().text == "-" && !has_quoted_dash(given.words)) {
            refuse_mistake("TEXT '-': to send standard input, use --file -; to send a dash, put -- before it");
        } else if (!has_text && process::has_piped_input()) {
            // Reading it unasked would swallow the input of a shell loop around this command.
            refuse_mistake("TEXT: is missing; to send standard input, use --file -; to send nothing, pass ''");
        }
    };
}

std::string payload_source::read() const {
    if (file_.empty()) return text_;
    constexpr std::size_t max_bytes = std::size_t{64} << 10U; // the API's limit for a request body
    std::string const source = "--file " + program_settings::shown(file_) + ": ";
    std::unique_ptr<std::FILE, int (*)(std::FILE*)> const opened{
        file_ == "-" ? nullptr : std::fopen(file_.c_str(), "rb"), &std::fclose};
    std::FILE* const input = file_ == "-" ? stdin : opened.get();
    if (input == nullptr) refuse(source + std::strerror(errno));
    std::string bytes(max_bytes + 1, '\0');
    bytes.resize(std::fread(bytes.data(), 1, bytes.size(), input));
    if (std::ferror(input) != 0) refuse(source + std::strerror(errno));
    if (bytes.size() > max_bytes)
        refuse(source + "has more than the API's limit of " + std::to_string(max_bytes) + " bytes");
    return bytes;
}

} // namespace node_program
