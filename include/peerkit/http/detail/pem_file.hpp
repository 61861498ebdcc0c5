// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Checks certificate and key files before they are used, for clear messages.
#ifndef PEERKIT_HTTP_DETAIL_PEM_FILE_HPP
#define PEERKIT_HTTP_DETAIL_PEM_FILE_HPP

#include <peerkit/core/detail/utf8.hpp>
#include <peerkit/core/explain.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/provider.hpp>

#include <cerrno>
#include <cstddef>
#include <filesystem>
#include <fstream>
#include <optional>
#include <string>
#include <string_view>
#include <system_error>

PEERKIT_BEGIN_NAMESPACE
namespace net {
namespace detail {

/// What a text that has no such PEM block is instead.
[[nodiscard]] inline std::string what_else(std::string_view text, std::string_view wanted) {
    auto const has = [text](std::string_view what) { return text.find(what) != std::string_view::npos; };
    constexpr std::string_view signed_data{"\x2a\x86\x48\x86\xf7\x0d\x01\x07\x02", 9}; // PKCS#7, RFC 2315
    if (text.empty()) return "it is empty";
    if (byte_order_mark(text) != 0 && has("-----BEGIN")) return "it begins with a byte-order mark: remove the mark";
    if (has("-----BEGIN PKCS7-----") || has("-----BEGIN CMS-----") || (text[0] == '\x30' && has(signed_data)))
        return "it is PKCS#7: convert it with `openssl pkcs7 -print_certs`";
    if (text[0] == '\x30') return "it is DER, the binary form: convert it with `openssl x509 -inform der`";
    std::size_t const begin = text.find("-----BEGIN ");
    if (begin == std::string_view::npos && find_invalid_utf8(text)) return "it is not valid UTF-8: save it as UTF-8";
    if (begin == std::string_view::npos) return "its format is not recognised";
    std::string_view const rest = text.substr(begin + 11);
    return "it holds " + in_quotes(rest.substr(0, rest.find('-')), 40) + " and no " + std::string{wanted};
}

} // namespace detail

/// Reads a file and returns why it is not a PEM file of the wanted kind, as a sentence. Returns none if it is one.
/// @param path the file
/// @param wanted "CERTIFICATE" or "PRIVATE KEY"
/// @par Example
/// @code
/// if (auto const fault = net::pem_fault("ca.der")) log(*fault); // for instance that it is DER, and how to convert it
/// @endcode
[[nodiscard]] inline std::optional<std::string> pem_fault(std::string const& path,
                                                          std::string_view wanted = "CERTIFICATE") {
    constexpr std::size_t most = std::size_t{4} << 20U;
    errno = 0;
    std::ifstream file{std::filesystem::path{as_u8string(path)}, std::ios::binary};
    std::string text;
    if (file) {
        text.resize(most);
        file.read(text.data(), static_cast<std::streamsize>(most));
        text.resize(static_cast<std::size_t>(file.gcount()));
    }
    if (!file.is_open() || file.bad()) {
        std::string const why = errno != 0 ? std::generic_category().message(errno) : "it cannot be read";
        return explain({}, path, "a PEM file is needed; " + why);
    }
    // The name may have more words in front: "RSA PRIVATE KEY".
    for (std::size_t at = 0; (at = text.find("-----BEGIN ", at)) != std::string::npos; ++at) {
        std::string_view const name = std::string_view{text}.substr(at, text.find('\n', at) - at);
        if ((at == 0 || text[at - 1] == '\n') && name.find(std::string{wanted} + "-----") != std::string_view::npos)
            return std::nullopt;
    }
    return explain({}, path, "a PEM file is needed; " + detail::what_else(text, wanted));
}

/// Checks the files that the options `ca_file`, `cert_file` and `key_file` of a strategy name. Returns the first fault,
/// with the name of the option.
[[nodiscard]] inline std::optional<std::string> pem_fault(discovery::provider_text const& strategy) {
    for (discovery::provider_text const& part : strategy.parts) {
        if (auto why = pem_fault(part)) return why;
    }
    for (discovery::provider_option const& one : strategy.options) {
        bool const is_key = one.key == "key_file";
        if (!is_key && one.key != "ca_file" && one.key != "cert_file") continue;
        if (auto const why = pem_fault(one.value, is_key ? "PRIVATE KEY" : "CERTIFICATE")) return one.key + ": " + *why;
    }
    return std::nullopt;
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
