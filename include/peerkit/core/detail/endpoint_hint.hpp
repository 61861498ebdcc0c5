// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Explains how to correct a text that is not an endpoint.
#ifndef PEERKIT_CORE_DETAIL_ENDPOINT_HINT_HPP
#define PEERKIT_CORE_DETAIL_ENDPOINT_HINT_HPP

#include <peerkit/core/detail/ascii.hpp>
#include <peerkit/core/detail/utf8.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/detail/config.hpp>

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE

namespace detail {

inline constexpr char const* endpoint_forms = "write host:port, an IPv4 address, or [IPv6 address]:port";

[[nodiscard]] constexpr bool is_number(std::string_view text) noexcept {
    return !text.empty() && text.find_first_not_of("0123456789") == std::string_view::npos;
}
/// "write host:port, as in db1:9100" if `right` is an endpoint.
[[nodiscard]] PEERKIT_DECL std::string as_in(std::string const& right);
/// A warning for an IPv6 address such as "2001:db8::7:9100", whose last number may be meant as a port; otherwise empty.
[[nodiscard]] PEERKIT_DECL std::string doubt_about_port(std::string_view text);

} // namespace detail

/// Returns what to write in place of a text that `endpoint::parse` has refused. The result is one line.
///
/// Recognises URLs, a blank in place of the colon, IPv6 addresses without brackets, ranges, networks, zones, quotes,
/// and letters that are not ASCII.
///
/// @par Example
/// @code
/// log(endpoint_hint("udp://192.0.2.7:9100")); // "write host:port, as in 192.0.2.7:9100"
/// @endcode
[[nodiscard]] PEERKIT_DECL std::string endpoint_hint(std::string_view text);

PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/core/detail/endpoint_hint.ipp>
#endif

#endif
