// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The path and the parameters in the URL of an HTTP request.
#ifndef PEERKIT_CORE_REQUEST_TARGET_HPP
#define PEERKIT_CORE_REQUEST_TARGET_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/detail/ascii.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>

#include <algorithm>
#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE

namespace detail {

/// Appends a parameter value to a URL and escapes special characters.
inline void append_escaped(std::string_view value, std::string& to) {
    for (char const c : value) {
        if (is_in_label(c) || c == '.' || c == '~') {
            to += c;
        } else {
            auto const byte = static_cast<unsigned char>(c);
            to += '%';
            to += "0123456789ABCDEF"[byte >> 4U];
            to += "0123456789ABCDEF"[byte & 15U];
        }
    }
}

/// @param plus what a plus sign stands for @param offset of the text in the target
[[nodiscard]] inline result<std::string> unescape(std::string_view text, char plus, std::size_t offset,
                                                  bool is_binary = false) {
    std::string made;
    made.reserve(text.size());
    for (std::size_t i = 0; i < text.size(); ++i) {
        char c = text[i] == '+' ? plus : text[i];
        if (c == '%') {
            unsigned const high = i + 2 < text.size() ? hex_digit(text[i + 1]) : 16U;
            unsigned const low = i + 2 < text.size() ? hex_digit(text[i + 2]) : 16U;
            if (high > 15 || low > 15)
                return fail(core_error::bad_character, offset + i, "percent sign, which is written %25");
            c = static_cast<char>(high << 4U | low);
            i += 2;
        }
        if ((static_cast<unsigned char>(c) < 0x20 || c == 0x7f) && !is_binary)
            return fail(core_error::bad_character, offset + i, "control character");
        made.push_back(c);
    }
    return made;
}

} // namespace detail

/// The path and parameters of a request, decoded (RFC 3986). In parameters, a plus sign stands for a space, as browsers
/// and HTTP libraries write it; `%2B` is a plus sign.
///
/// @par Example
/// @code
/// auto target = request_target::parse("/api/nodes?role=db&label=zone%3Da");
/// log(target->path());        // "/api/nodes"
/// log(target->find("label")); // "zone=a"
/// @endcode
class request_target {
public:
    /// Name and value of a parameter.
    using parameter = std::pair<std::string, std::string>;

    static constexpr std::size_t max_size = 4096; ///< of the target in bytes
    static constexpr std::size_t max_parameters = 16;

    /// Reads the target of a request.
    /// @par Errors
    /// `bad_character` with the offset of what is no path or no valid escape; `duplicate_key` with the offset of a
    /// parameter that occurs twice; `too_long` with the length of the target or the number of parameters.
    [[nodiscard]] static result<request_target> parse(std::string_view target) { return decode(target, false); }
    /// Like `parse`, for a target that carries arbitrary bytes: the path and values may decode to control characters,
    /// and the size limit is doubled.
    [[nodiscard]] static result<request_target> parse_binary(std::string_view target) { return decode(target, true); }

    /// Returns the path.
    [[nodiscard]] std::string_view path() const noexcept { return path_; }
    /// Returns the path without slashes at its end, except for "/" itself.
    [[nodiscard]] std::string_view bare_path() const noexcept {
        return path().substr(0, std::max<std::size_t>(path_.find_last_not_of('/') + 1, 1));
    }
    /// Returns all parameters in their order.
    [[nodiscard]] std::span<parameter const> parameters() const noexcept { return parameters_; }
    /// Returns the value of a parameter. None if it is missing, an empty text if it has no value.
    [[nodiscard]] std::optional<std::string_view> find(std::string_view name) const noexcept {
        for (auto const& [known, value] : parameters_) {
            if (known == name) return value;
        }
        return std::nullopt;
    }

private:
    [[nodiscard]] static result<request_target> decode(std::string_view target, bool is_binary) {
        request_target made;
        if (std::size_t const limit = is_binary ? 2 * max_size : max_size; target.size() > limit)
            return fail_over_limit(core_error::too_long, target.size(), limit, "URL");
        if (!target.starts_with('/')) return fail(core_error::bad_character, 0, "path");
        std::size_t const question = target.find('?');
        // A base address that ends with a slash gives "//health".
        std::size_t const begin = std::min(target.find_first_not_of('/'), target.size()) - 1;
        auto path = detail::unescape(target.substr(0, question).substr(begin), '+', begin, is_binary);
        if (!path) return fail(path.error());
        made.path_ = std::move(*path);
        if (question == target.npos) return made;
        for (std::size_t at = question + 1; at <= target.size();) {
            std::size_t const end = std::min(target.find('&', at), target.size());
            std::string_view const part = target.substr(at, end - at);
            if (!part.empty()) {
                if (made.parameters_.size() == max_parameters)
                    return fail_over_limit(core_error::too_long, max_parameters + 1, max_parameters, "parameters");
                std::size_t const equals = std::min(part.find('='), part.size());
                auto name = detail::unescape(part.substr(0, equals), ' ', at);
                if (!name) return fail(name.error());
                auto value = detail::unescape(equals < part.size() ? part.substr(equals + 1) : "", ' ', at + equals + 1,
                                              is_binary);
                if (!value) return fail(value.error());
                if (made.find(*name)) return fail(core_error::duplicate_key, at, "parameter; give it once");
                made.parameters_.emplace_back(std::move(*name), std::move(*value));
            }
            at = end + 1;
        }
        return made;
    }

    std::string path_{};
    std::vector<parameter> parameters_{};
};

PEERKIT_END_NAMESPACE

#endif
