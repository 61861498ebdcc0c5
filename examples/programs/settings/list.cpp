// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Reading lists.
#include "list.hpp"

#include "text.hpp"

#include <peerkit/core/endpoint.hpp>

#include <algorithm>
#include <filesystem>

namespace program_settings {
namespace {

constexpr std::string_view line_ends = "\r\n";
constexpr std::string_view spaces = " \t\r\n";

/// The parts between separators that stand outside of quotes.
std::vector<std::string_view> split(std::string_view text, std::string_view at) {
    std::vector<std::string_view> parts;
    std::size_t begin = 0;
    auto const close = [&](std::size_t end) {
        std::string_view const part = trimmed(text.substr(begin, end - begin));
        if (!part.empty()) parts.push_back(part);
        begin = end + 1;
    };
    for (std::size_t i = 0; i < text.size(); ++i) {
        if (std::size_t const end = past_quotes(text, i); end != i)
            i = end - 1;
        else if (at.find(text[i]) != at.npos)
            close(i);
    }
    close(text.size());
    return parts;
}

/// "2001:db8::7" and "fe80::1%eth0", but no list.
bool is_ipv6(std::string_view text) {
    std::string_view const address = text.substr(0, text.find('%'));
    return std::count(address.begin(), address.end(), ':') > 1 &&
           address.find_first_not_of("0123456789abcdefABCDEF:.") == address.npos;
}

/// What is in the brackets around the whole text; the text itself if there are none.
std::string_view without_brackets(std::string_view text) {
    if (!text.starts_with('[') || !text.ends_with(']')) return text;
    int open = 0;
    for (std::size_t i = 0; i < text.size(); ++i) {
        if (std::size_t const end = past_quotes(text, i); end != i) {
            i = end - 1;
            continue;
        }
        open += text[i] == '[' ? 1 : text[i] == ']' ? -1 : 0;
        if (open == 0 && i + 1 != text.size()) return text;
    }
    std::string_view const inner = trimmed(text.substr(1, text.size() - 2));
    return is_ipv6(inner) ? text : inner;
}

/// Whether another KEY=VALUE follows a space in the value of a label.
bool goes_on(std::string_view value) {
    std::vector<std::string_view> const words = split(value, " \t");
    return std::any_of(words.begin() + (words.empty() ? 0 : 1), words.end(),
                       [](std::string_view word) { return word.find('=') != word.npos; });
}

/// KEY=VALUE without blanks around the '=' and quotes around VALUE.
std::string read_label(std::string_view text, list_of what, std::string const& where) {
    std::string plain = unquoted(text, where, true);
    std::size_t const equals = text.find('=');
    if (is_quoted(text) || equals == text.npos) return plain;
    std::string const key{trimmed(text.substr(0, equals))};
    std::string_view const value = trimmed(text.substr(equals + 1));
    if (is_quoted(value)) return key + "=" + unquoted(value, where);
    if (what != list_of::changes && goes_on(value))
        throw refusal{where + " " + shown(text) +
                      ": looks like two values; separate them with a comma, or quote a single value: " + key +
                      "=\"...\""};
    return key + "=" + std::string{value};
}

/// Refuses "sql:5432", which would be a valid name, and so a service without a port.
std::string read_service(std::string_view text, std::string const& where) {
    std::string service = read_label(text, list_of::services, where);
    std::string const name = service.substr(0, service.find('='));
    std::size_t const colon = name.rfind(':');
    if (colon == std::string::npos || colon == 0 || !peerkit::parse_port(name.substr(colon + 1))) return service;
    service[colon] = '=';
    refuse(where + " " + shown(text) + ": the port follows '=', as in " + shown(service) +
           "; see upgrade step \"Old spellings\"");
}

/// Whether a word behind a blank is a value of its own, not a part of the value in front of it.
bool stands_alone(std::string_view word, list_of what) {
    if (what == list_of::paths) return word.find_first_of("~.") == 0 || std::filesystem::path{word}.has_root_path();
    if (what != list_of::labels && what != list_of::changes) return true;
    std::size_t const equals = word.find('=');
    return equals != word.npos && equals != 0;
}

std::vector<std::string_view> separated(std::string_view text, list_of what) {
    std::vector<std::string_view> parts = split(text, what == list_of::words ? ",;\r\n" : ",\r\n");
    if (what == list_of::changes) { // a comma in front of anything else is part of the value
        for (std::size_t i = parts.size(); i > 1; --i) {
            std::string_view& before = parts[i - 2];
            std::string_view const part = parts[i - 1];
            if (part.find('=') != part.npos || before.find('=') == before.npos) continue;
            before = {before.data(), static_cast<std::size_t>(part.data() + part.size() - before.data())};
            parts.erase(parts.begin() + static_cast<std::ptrdiff_t>(i) - 1);
        }
    }
    if (what == list_of::peers) return parts;
    std::vector<std::string_view> all;
    for (std::string_view const part : parts) {
        std::vector<std::string_view> const words = split(part, spaces);
        bool const several = std::all_of(words.begin() + 1, words.end(),
                                         [what](std::string_view word) { return stands_alone(word, what); });
        // Of a service, INFO may have spaces, unless another NAME=PORT follows.
        bool const has_info =
            what == list_of::services && std::count(words[0].begin(), words[0].end(), '=') > 1 && !goes_on(part);
        // "zone=a; rack=3" is not the labels "zone=a;" and "rack=3".
        bool const semicolon =
            std::any_of(words.begin(), words.end() - 1, [](std::string_view word) { return word.ends_with(';'); });
        if (several && !has_info && !semicolon)
            all.insert(all.end(), words.begin(), words.end());
        else
            all.push_back(part);
    }
    return all;
}

} // namespace

std::vector<std::string> read_list(std::string_view text, list_of what, std::string const& where) {
    std::vector<std::string> all;
    if (what == list_of::texts) {
        for (std::string_view const line : split(text, line_ends)) {
            // Quotes around the first word are for the command.
            bool const partly = line.front() == '"' || line.front() == '\'';
            all.push_back(partly && !is_quoted(line) ? std::string{line} : unquoted(line, where));
        }
        return all;
    }
    for (std::string_view const part : separated(without_brackets(trimmed(text)), what)) {
        bool const one = what == list_of::labels || what == list_of::changes || what == list_of::services;
        if (one) {
            all.push_back(what == list_of::services ? read_service(part, where) : read_label(part, what, where));
        } else if (is_quoted(part)) {
            std::string const inner = unquoted(part, where);
            for (std::string_view const word : split(inner, ",\r\n")) all.emplace_back(word);
        } else {
            all.push_back(what == list_of::peers ? std::string{part} : unquoted(part, where));
        }
    }
    return all;
}

} // namespace program_settings
