// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Reading text as people type it.
#include "text.hpp"

#include <peerkit/core/detail/flag_text.hpp>
#include <peerkit/core/detail/utf8.hpp>
#include <peerkit/core/explain.hpp>

#include <algorithm>
#include <array>
#include <utility>

namespace program_settings {
namespace {

constexpr std::array<std::string_view, 8> typographic_quotes{"\xe2\x80\x9c", "\xe2\x80\x9d", "\xe2\x80\x9e",
                                                             "\xe2\x80\x98", "\xe2\x80\x99", "\xe2\x80\x9a",
                                                             "\xc2\xab",     "\xc2\xbb"};

constexpr std::string_view blanks = " \t\r\n\v\f";

bool is_hex(char c) { return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f') || (c >= 'A' && c <= 'F'); }

bool is_token(char c) {
    return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') ||
           std::string_view{"+=_-"}.find(c) != std::string_view::npos;
}

/// Whether nothing or a blank stands in front of the character at `at`.
bool behind_blank(std::string_view text, std::size_t at) {
    std::string_view const before = text.substr(0, at), plain = trimmed(before);
    return plain.empty() || &plain.back() != &before.back();
}

/// Puts stars in place of parts that consist of such characters and have this length or more.
template <typename Is>
void hide_parts(std::string& text, Is const& is, std::ptrdiff_t least) {
    for (auto at = text.begin(); at != text.end();) {
        auto const end = std::find_if_not(at, text.end(), is);
        if (end - at >= least) std::fill(at, end, '*');
        at = end == text.end() ? end : end + 1;
    }
}

std::string in_single_quotes(std::string_view text) {
    std::string safe = peerkit::in_quotes(text, 200);
    safe.front() = safe.back() = '\'';
    return safe;
}

/// "api-token" of "--API_TOKEN".
std::string plain_name(std::string_view name) {
    std::string made = lower(name.substr(std::min(name.find_first_not_of("-_"), name.size())));
    std::replace(made.begin(), made.end(), '_', '-');
    return made;
}

std::vector<std::string_view> words_of(std::string_view name) {
    std::vector<std::string_view> words;
    while (!name.empty()) {
        std::size_t const end = std::min(name.find('-'), name.size());
        words.push_back(name.substr(0, end));
        name.remove_prefix(std::min(end + 1, name.size()));
    }
    return words;
}

bool has_words(std::string_view name, std::string_view of) {
    std::vector<std::string_view> const there = words_of(name), wanted = words_of(of);
    return std::all_of(wanted.begin(), wanted.end(),
                       [&](std::string_view w) { return std::find(there.begin(), there.end(), w) != there.end(); });
}

} // namespace

std::string_view trimmed(std::string_view text) {
    auto const is_blank = [&text](std::size_t at) {
        peerkit::utf8_character const c = peerkit::utf8_at(text, at);
        if (c.code < 0x80) return blanks.find(static_cast<char>(c.code)) != blanks.npos;
        return c.valid && peerkit::needs_escapes(text.substr(at, c.size));
    };
    while (!text.empty() && is_blank(0)) text.remove_prefix(peerkit::utf8_at(text, 0).size);
    while (!text.empty()) {
        std::size_t last = text.size() - 1;
        while (last > 0 && (static_cast<unsigned char>(text[last]) & 0xc0U) == 0x80) --last;
        if (!is_blank(last)) break;
        text.remove_suffix(text.size() - last);
    }
    return text;
}

std::string lower(std::string_view text) {
    std::string made{text};
    for (char& c : made) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
    return made;
}

std::size_t past_quotes(std::string_view text, std::size_t at) {
    if (at >= text.size()) return at;
    char const quote = text[at];
    if (quote != '"' && quote != '\'') return at;
    if (!behind_blank(text, at) && std::string_view{",=[("}.find(text[at - 1]) == text.npos) return at;
    for (std::size_t i = at + 1; i < text.size(); ++i) {
        if (text[i] == '\\' && quote == '"') {
            ++i;
            continue;
        }
        if (text[i] != quote) continue;
        if (i + 1 == text.size() || (std::string_view{",;])"}.find(text[i + 1]) != blanks.npos) ||
            blanks.find(text[i + 1]) != blanks.npos)
            return i + 1;
    }
    return at;
}

bool is_quoted(std::string_view text) { return text.size() > 1 && past_quotes(text, 0) == text.size(); }

std::string unquoted(std::string_view text, std::string const& where, bool has_options) {
    if (text.empty()) return {};
    for (std::string_view const quote : typographic_quotes) {
        if (text.starts_with(quote) || (has_options && text.find("=" + std::string{quote}) != text.npos))
            throw refusal{where + " " + shown(text) + ": these are typographic quotes; use straight ones: \""};
    }
    if (text.front() != '"' && text.front() != '\'') return std::string{text};
    if (!is_quoted(text))
        throw refusal{where + " " + shown(text) + ": begins with a quote that does not enclose the whole value"};
    std::string_view const inner = text.substr(1, text.size() - 2);
    std::string plain;
    for (std::size_t i = 0; i < inner.size(); ++i) {
        bool const escape = text.front() == '"' && inner[i] == '\\' && i + 1 < inner.size();
        if (escape && (inner[i + 1] == '"' || inner[i + 1] == '\\')) ++i;
        plain += inner[i];
    }
    return plain;
}

std::string_view without_comment(std::string_view line, bool apart) {
    for (std::size_t i = 0; i < line.size(); ++i) {
        if (std::size_t const end = past_quotes(line, i); end != i)
            i = end - 1;
        else if (line[i] == '#' && behind_blank(line, i) &&
                 (!apart || i + 1 == line.size() || blanks.find(line[i + 1]) != blanks.npos))
            return line.substr(0, i);
    }
    return line;
}

std::string masked(std::string text) {
    std::string const plain = lower(text);
    auto const hide = [&text](std::size_t at) { // the value that begins there
        if (at >= text.size()) return;
        std::size_t end = past_quotes(text, at);
        if (end == at) end = std::min(text.find_first_of(" \t\r\n,)\"'", at), text.size());
        std::fill(text.begin() + static_cast<std::ptrdiff_t>(at), text.begin() + static_cast<std::ptrdiff_t>(end), '*');
    };
    for (std::string_view const word :
         {"token", "password", "passwd", "secret", "api-key", "api_key", "apikey", "bearer", "basic"}) {
        for (std::size_t at = plain.find(word); at != plain.npos; at = plain.find(word, at)) {
            bool const flag = at > 0 && plain[at - 1] == '-';
            bool const scheme = word == "bearer" || (word == "basic" && plain.find("authorization") < at);
            at += word.size();
            std::size_t value = std::min(plain.find_first_not_of(' ', at), plain.size() - 1);
            bool const assigned = plain[value] == '=' || plain[value] == ':';
            if (assigned) value = plain.find_first_not_of(' ', value + 1);
            if (assigned || ((flag || scheme) && value > at)) hide(value);
        }
    }
    for (std::size_t at = plain.find('@'); at != plain.npos; at = plain.find('@', at + 1)) { // https://me:secret@host
        std::size_t const before = plain.find_last_of("/ \t\"',=(", at);
        std::size_t const password = plain.find(':', before == plain.npos ? 0 : before + 1);
        if (password < at)
            std::fill(text.begin() + static_cast<std::ptrdiff_t>(password + 1),
                      text.begin() + static_cast<std::ptrdiff_t>(at), '*');
    }
    return text;
}

bool holds_key(std::string_view text) {
    std::string copy{text};
    hide_parts(copy, is_hex, 32);
    return copy != text;
}

std::string shown(std::string_view text) {
    std::string safe = masked(std::string{text});
    hide_parts(safe, is_hex, 32);
    return in_single_quotes(safe);
}

std::string guarded(std::string_view text) {
    std::string safe = masked(std::string{text});
    hide_parts(safe, is_token, 16);
    return in_single_quotes(safe);
}

std::size_t edit_distance(std::string_view one, std::string_view other) {
    // Three rows of the matrix of optimal string alignment.
    std::vector<std::size_t> before(other.size() + 1), last(other.size() + 1), row(other.size() + 1);
    for (std::size_t k = 0; k < row.size(); ++k) row[k] = k;
    for (std::size_t i = 1; i <= one.size(); ++i) {
        before = std::exchange(last, row);
        row[0] = i;
        for (std::size_t k = 1; k <= other.size(); ++k) {
            row[k] = std::min({last[k - 1] + (one[i - 1] == other[k - 1] ? 0 : 1), last[k] + 1, row[k - 1] + 1});
            if (i > 1 && k > 1 && one[i - 1] == other[k - 2] && one[i - 2] == other[k - 1])
                row[k] = std::min(row[k], before[k - 2] + 1);
        }
    }
    return row.back();
}

std::vector<std::string> nearest(std::string_view name, std::vector<std::string> const& names) {
    constexpr std::size_t most = 3;
    std::string const wanted = plain_name(name);
    if (wanted.empty()) return {};
    std::string found;
    std::size_t least = std::max<std::size_t>(1, wanted.size() / 4) + 1;
    std::vector<std::string> with_words, shorter;
    for (std::string const& other : names) {
        std::string const plain = plain_name(other);
        if (std::size_t const edits = edit_distance(wanted, plain); edits < least) {
            least = edits;
            found = other;
        }
        if (has_words(plain, wanted)) with_words.push_back(other);
        if (has_words(wanted, plain)) shorter.push_back(other);
    }
    if (!found.empty()) return {found};
    auto const by_size = [](std::string const& a, std::string const& b) { return a.size() < b.size(); };
    std::stable_sort(with_words.begin(), with_words.end(), by_size);
    if (with_words.size() > most) with_words.resize(most);
    if (!with_words.empty() || shorter.empty()) return with_words;
    return {*std::max_element(shorter.begin(), shorter.end(), by_size)};
}

std::string joined(std::vector<std::string> const& words, std::string_view between, std::string_view last) {
    std::string all;
    for (std::size_t i = 0; i < words.size(); ++i) {
        if (i > 0) all += i + 1 == words.size() ? last : between;
        all += words[i];
    }
    return all;
}

std::string plain_text(std::string_view message) {
    constexpr std::array<std::string_view, 10> domains{"core",   "crypto", "contact",  "data",  "discovery",
                                                       "gossip", "net",    "registry", "store", "wire"};
    for (std::size_t start = 0, end = 0; (end = message.find(": ", start)) != message.npos; start = end + 2) {
        std::string_view const domain = message.substr(start, end - start);
        if (std::ranges::find(domains, domain) == domains.end()) continue;
        std::string text{message.substr(0, start)};
        std::string_view sentence = message.substr(end + 2);
        if (std::size_t const open = sentence.rfind(" ("); open != sentence.npos && sentence.ends_with(')')) {
            std::string_view const field = sentence.substr(open + 2, sentence.size() - open - 3);
            if (!field.starts_with("errno ") && field.find_first_of(".()") == field.npos) {
                if (domain == "core") text.append("invalid ").append(field).append(": ");
                sentence = sentence.substr(0, open);
            }
        }
        return text.append(sentence);
    }
    return std::string{message};
}

} // namespace program_settings
