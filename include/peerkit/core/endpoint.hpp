// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// An address or a host name with a port, and the functions that parse them.
#ifndef PEERKIT_CORE_ENDPOINT_HPP
#define PEERKIT_CORE_ENDPOINT_HPP

#include <peerkit/core/bounded_text.hpp>
#include <peerkit/core/detail/ascii.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/detail/config.hpp>

#include <array>
#include <charconv>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE

/// An IP address and a port. 20 bytes, trivially copyable.
///
/// @par Example
/// @code
/// ip_endpoint const where{ip_address::v4(192, 0, 2, 1), 9000};
/// log(where.to_string()); // "192.0.2.1:9000"
/// @endcode
struct ip_endpoint {
    ip_address address{};
    std::uint16_t port = 0;

    /// Returns whether there are an address and a port other than 0.
    [[nodiscard]] constexpr explicit operator bool() const noexcept { return address && port != 0; }
    /// Returns text such as "192.0.2.1:9000" or "[2001:db8::1]:9000".
    [[nodiscard]] std::string to_string() const {
        std::array<char, max_text_size> text{};
        return {text.data(), write_text(text.data())};
    }
    /// @cond
    static constexpr std::size_t max_text_size = ip_address::max_text_size + 8;
    /// As `ip_address::write_text`.
    [[nodiscard]] char* write_text(char* out) const noexcept {
        bool const has_brackets = address.family() == ip_family::v6;
        if (has_brackets) *out++ = '[';
        out = address.write_text(out);
        if (has_brackets) *out++ = ']';
        *out++ = ':';
        return std::to_chars(out, out + 5, port).ptr;
    }
    /// @endcond

    [[nodiscard]] friend constexpr bool operator==(ip_endpoint const&, ip_endpoint const&) noexcept = default;
    [[nodiscard]] friend constexpr auto operator<=>(ip_endpoint const&, ip_endpoint const&) noexcept = default;
};

/// Parses a port: digits only, 0 to 65535. A node that listens on port 0 uses any free port.
/// @par Errors
/// `bad_port` with the offset of the first character that is not a digit, or with 0.
///
/// @par Example
/// @code
/// auto const port = parse_port("9100");
/// if (!port) return fail(port.error());
/// @endcode
[[nodiscard]] constexpr result<std::uint16_t> parse_port(std::string_view text) noexcept {
    unsigned value = 0;
    for (std::size_t i = 0; i < text.size(); ++i) {
        if (text[i] < '0' || text[i] > '9') return fail(core_error::bad_port, i, "port");
        value = value * 10 + static_cast<unsigned>(text[i] - '0');
        if (value > 65535) return fail(core_error::bad_port, 0, "port");
    }
    if (text.empty()) return fail(core_error::bad_port, 0, "port");
    return static_cast<std::uint16_t>(value);
}

/// A port, and an IP address or a host name. Trivially copyable; never allocates.
///
/// @par Example
/// @code
/// auto const name = endpoint::parse("db1.example.org");   // port 9000
/// auto const v6 = endpoint::parse("[2001:db8::7]:9100");
/// auto const bare = endpoint::parse("2001:db8::7");       // only an address with a port needs brackets
/// if (v6) log(v6->to_string());                           // "[2001:db8::7]:9100"
/// @endcode
class endpoint {
public:
    /// Creates an endpoint without address and port.
    constexpr endpoint() noexcept = default;
    /// Creates an endpoint from an address and a port.
    constexpr endpoint(ip_address address, std::uint16_t port) noexcept : address_{address}, port_{port} {}
    /// Converts an address and port.
    // NOLINTNEXTLINE(google-explicit-constructor): every ip_endpoint is an endpoint
    constexpr endpoint(ip_endpoint const& from) noexcept : address_{from.address}, port_{from.port} {}

    /// Parses a host name or an IP address, with or without a port.
    ///
    /// IPv6 addresses need brackets if a port follows. Host names consist of letters, digits, '-', '_' and '.'. They
    /// have at most 253 characters, and at most 63 between two dots. A dot at the end is kept.
    ///
    /// Names that are more likely a mistake are refused: "1.2.3" and others whose last part is a number, ranges such as
    /// "10.0.0.1-9", and names of hyphens only.
    /// @param text such as "db1", "db1:9100", "192.0.2.7:9100" or "[2001:db8::7]:9100"
    /// @param default_port the port if `text` has none. With 0, the result has no port and converts to false.
    /// @par Errors
    /// `empty`, `bad_port`, `bad_address`, `bad_host_name`, `unclosed_bracket`, `bad_character` (text after a bracket
    /// that is not a port) with an offset in `text`; `too_long` with the length of a host name or of a part of it.
    [[nodiscard]] static constexpr result<endpoint> parse(std::string_view text,
                                                          std::uint16_t default_port = default_gossip_port) noexcept {
        if (text.empty()) return fail(core_error::empty, 0, "endpoint");
        if (text.front() == '[') {
            std::size_t const close = text.find(']');
            if (close == std::string_view::npos) return fail(core_error::unclosed_bracket, text.size(), "address");
            std::string_view const inside = text.substr(1, close - 1);
            auto const address = ip_address::parse(inside);
            // By its spelling, not by its family: a mapped address is written as IPv6 and becomes IPv4.
            bool const v6 = inside.find(':') != std::string_view::npos;
            if (!address || !v6) return fail(core_error::bad_address, 1, "address");
            return with_port(endpoint{*address, 0}, text, close + 1, default_port);
        }
        std::size_t const colon = text.find(':');
        if (colon != std::string_view::npos && text.find(':', colon + 1) != std::string_view::npos) {
            auto const address = ip_address::parse(text);
            if (!address) return fail(core_error::bad_address, 0, "address");
            return endpoint{*address, default_port};
        }
        std::string_view const host = text.substr(0, colon);
        if (auto const address = ip_address::parse(host)) {
            return with_port(endpoint{*address, 0}, text, host.size(), default_port);
        }
        if (auto const valid = check_host_name(host); !valid) return fail(valid.error());
        endpoint made;
        made.host_ = bounded_text<limits::host_name + 1>::cut(host);
        return with_port(made, text, host.size(), default_port);
    }

    /// Returns whether this is a host name and not an address.
    [[nodiscard]] constexpr bool is_host_name() const noexcept { return !host_.empty(); }
    /// Returns the host name; empty if this is an address. The view is valid until this object changes or is destroyed.
    [[nodiscard]] constexpr std::string_view host_name() const noexcept { return host_.view(); }
    /// Returns the address. A host name has none: the result converts to false then.
    [[nodiscard]] constexpr ip_address const& address() const noexcept { return address_; }
    /// Returns the port; 0 if there is none.
    [[nodiscard]] constexpr std::uint16_t port() const noexcept { return port_; }
    /// Returns address and port. A host name has no address.
    [[nodiscard]] constexpr ip_endpoint ip() const noexcept { return {address_, port_}; }
    /// Returns whether there are a port other than 0, and an address or a host name.
    [[nodiscard]] constexpr explicit operator bool() const noexcept {
        return port_ != 0 && (address_ || is_host_name());
    }

    /// Returns text that `parse` reads as the same endpoint, if this one converts to true.
    [[nodiscard]] std::string to_string() const {
        if (!is_host_name()) return ip().to_string();
        return std::string{host_.view()} + ":" + std::to_string(port_);
    }

    [[nodiscard]] friend constexpr bool operator==(endpoint const&, endpoint const&) noexcept = default;
    [[nodiscard]] friend constexpr auto operator<=>(endpoint const&, endpoint const&) noexcept = default;

private:
    [[nodiscard]] static constexpr result<endpoint> with_port(endpoint made, std::string_view text, std::size_t from,
                                                              std::uint16_t default_port) noexcept {
        made.port_ = default_port;
        if (from == text.size()) return made;
        if (text[from] != ':') return fail(core_error::bad_character, from, "endpoint");
        auto const port = parse_port(text.substr(from + 1));
        if (!port) return fail(port.error().at(from + 1 + port.error().position(), "port"));
        if (*port == 0) return fail(core_error::bad_port, from + 1, "port");
        made.port_ = *port;
        return made;
    }
    [[nodiscard]] static constexpr result<void> check_host_name(std::string_view host) noexcept {
        std::string_view const name = host.ends_with('.') ? host.substr(0, host.size() - 1) : host;
        if (name.empty()) return fail(core_error::bad_host_name, 0, "host name");
        if (name.size() > limits::host_name)
            return fail_over_limit(core_error::too_long, name.size(), limits::host_name, "host name");
        std::size_t label = 0;
        bool digits_only = true, no_letter = true; // in the last label
        bool hyphens_only = true;
        for (std::size_t i = 0; i < name.size(); ++i) {
            char const c = name[i];
            if (c == '.') {
                if (label == 0) return fail(core_error::bad_host_name, i, "host name");
                label = 0;
                digits_only = no_letter = true;
                continue;
            }
            bool const digit = c >= '0' && c <= '9';
            if (!detail::is_in_label(c)) return fail(core_error::bad_host_name, i, "host name");
            if (++label > 63) {
                std::size_t end = i + 1;
                while (end < name.size() && name[end] != '.') ++end;
                return fail_over_limit(core_error::too_long, end - i + 63, 63, "part of a host name");
            }
            digits_only = digits_only && digit;
            no_letter = no_letter && (digit || c == '-');
            hyphens_only = hyphens_only && c == '-';
        }
        bool const is_range = no_letter && label != name.size();
        if (label == 0 || digits_only || hyphens_only || is_range)
            return fail(core_error::bad_host_name, 0, "host name");
        return {};
    }

    ip_address address_;
    std::uint16_t port_ = 0;
    bounded_text<limits::host_name + 1> host_;
};

PEERKIT_END_NAMESPACE

#endif
