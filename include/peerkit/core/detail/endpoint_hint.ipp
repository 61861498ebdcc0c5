// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of core/detail/endpoint_hint.hpp.
#ifndef PEERKIT_CORE_DETAIL_ENDPOINT_HINT_IPP
#define PEERKIT_CORE_DETAIL_ENDPOINT_HINT_IPP

#include <peerkit/core/detail/endpoint_hint.hpp>

PEERKIT_BEGIN_NAMESPACE

namespace detail {

PEERKIT_DECL std::string as_in(std::string const& right) {
    return endpoint::parse(right) ? "write host:port, as in " + right : std::string{};
}

/// A URL without its scheme, user, path and query.
[[nodiscard]] inline std::string authority_of(std::string_view url) {
    url.remove_prefix(url.find("://") + 3);
    url = url.substr(0, url.find_first_of("/?#"));
    return std::string{url.substr(url.rfind('@') + 1)};
}

/// "[2001:db8::7]:9100" for "2001:db8::7:9100"; empty if the text is not an IPv6 address followed by a port.
[[nodiscard]] inline std::string with_brackets(std::string_view text) {
    std::size_t const colon = text.rfind(':');
    if (colon == std::string_view::npos || !is_number(text.substr(colon + 1))) return {};
    std::string_view const address = text.substr(0, colon);
    if (address.find(':') == std::string_view::npos || !ip_address::parse(address)) return {};
    return "[" + std::string{address} + "]:" + std::string{text.substr(colon + 1)};
}

PEERKIT_DECL std::string doubt_about_port(std::string_view text) {
    std::string const other = with_brackets(text);
    // Addresses that are made of a hardware address often end with four digits.
    if (other.empty() || text.size() - text.rfind(':') != 5 || text.find("ff:fe") != std::string_view::npos) return {};
    return "read as an address without a port: write " + other + " if the last number is the port";
}

[[nodiscard]] inline std::string hint_for_brackets(std::string_view text) {
    std::size_t const close = text.find(']');
    std::string_view const inside = text.substr(1, close == std::string_view::npos ? close : close - 1);
    if (close == std::string_view::npos) {
        std::string const right = ip_address::parse(inside) ? "[" + std::string{inside} + "]" : with_brackets(inside);
        return right.empty() ? "the bracket is not closed: write [IPv6 address]:port"
                             : "the bracket is not closed: write " + right;
    }
    if (inside.find(':') == std::string_view::npos) return "brackets are for IPv6 addresses only";
    if (!ip_address::parse(inside)) return "there is no IPv6 address between the brackets";
    return "write [IPv6 address]:port";
}

[[nodiscard]] inline std::string code_name(std::uint32_t code) {
    std::string name = "U+";
    for (unsigned shift = code > 0xffff ? 24 : 16; shift > 0;) {
        shift -= 4;
        name += "0123456789ABCDEF"[code >> shift & 15U];
    }
    return name;
}

/// For text that is not ASCII.
[[nodiscard]] inline std::string hint_for_letter(std::string_view text, std::size_t at) {
    utf8_character const c = utf8_at(text, at);
    if (!c.valid) return "the text is not UTF-8";
    std::string const name = code_name(c.code);
    if (c.code >= 0x2010 && c.code <= 0x201f) return name + " is not a plain hyphen or quote: type it again";
    return name + " cannot be in a host name: remove it, or write the name's ASCII form, which begins with xn--";
}

} // namespace detail

PEERKIT_DECL std::string endpoint_hint(std::string_view text) {
    constexpr std::string_view blanks = " \t\r\n";
    std::size_t const begin = std::min(text.find_first_not_of(blanks), text.size());
    if (begin == text.size()) return std::string{"it is empty: "} + detail::endpoint_forms;
    std::string_view const word = text.substr(begin, text.find_last_not_of(blanks) + 1 - begin);
    if (word.size() != text.size()) return "remove the surrounding whitespace";
    if (word.size() > 2 * limits::host_name) return "it is longer than any host name";
    auto const has = [word](std::string_view what) { return word.find(what) != std::string_view::npos; };

    if (has("://")) {
        std::string const right = detail::as_in(detail::authority_of(word));
        return right.empty() ? "it is a URL: write host:port" : right;
    }
    for (std::size_t i = 0; i < word.size(); ++i) {
        if (static_cast<unsigned char>(word[i]) >= 0x80) return detail::hint_for_letter(word, i);
    }
    if (has("\"") || has("'"))
        return has("[") || has("]") ? "write it without quotes and brackets" : "write it without quotes";
    if (word.find_first_of(blanks) != std::string_view::npos || has(",") || has(";")) {
        std::size_t const gap = word.find_first_of(" \t\r\n,;");
        std::size_t const next = std::min(word.find_first_not_of(" \t\r\n,;", gap), word.size());
        std::string_view const rest = word.substr(next);
        std::string const right = std::string{word.substr(0, gap)} + ":" + std::string{rest};
        if (detail::is_number(rest) && !detail::as_in(right).empty()) return detail::as_in(right);
        return "it is more than one word: write host:port";
    }
    if (has("%")) return "leave out the zone, as in [fe80::2]:9000: a node finds the interface itself";
    if (has("/")) {
        if (ip_address::parse(word.substr(0, word.find('/')))) return "it is a subnet: list its addresses individually";
        return "'/' cannot be in a host name: write host:port";
    }
    if (has("*") || has("?")) return "wildcards are not supported: list the hosts individually";
    if (word.front() == '[') return detail::hint_for_brackets(word);
    if (has("]")) return "write [IPv6 address]:port";

    std::size_t const colon = word.find(':');
    if (colon != std::string_view::npos && word.find(':', colon + 1) != std::string_view::npos) {
        std::string const right = detail::with_brackets(word);
        if (!right.empty() && endpoint::parse(right)) return "write " + right;
        return "it is not an IPv6 address; to add a port, write [IPv6 address]:port";
    }
    std::string_view const host = word.substr(0, colon);
    if (colon != std::string_view::npos && endpoint::parse(host)) {
        return "'" + std::string{word.substr(colon + 1)} +
               "' is not a port: write a number from 1 to 65535 after the ':'";
    }
    if (detail::is_number(host)) return "the host is missing: write host:port";
    if (host.find_first_not_of("0123456789.") == std::string_view::npos)
        return "an IPv4 address is four numbers from 0 to 255, without leading zeros";
    if (host.find_first_not_of("0123456789.-") == std::string_view::npos)
        return "it is a range: list its addresses individually";
    for (char const c : host) {
        if (detail::is_in_label(c) || c == '.') continue;
        auto const code = static_cast<unsigned char>(c);
        bool const seen = code > 0x20 && code != 0x7f;
        return (seen ? std::string{"'"} + c + "'" : detail::code_name(code)) + " cannot be in a host name";
    }
    return detail::endpoint_forms;
}

PEERKIT_END_NAMESPACE

#endif
