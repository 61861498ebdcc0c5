// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The address of a client behind a proxy, from the headers of its request.
#ifndef PEERKIT_HTTP_DETAIL_FORWARDED_FOR_HPP
#define PEERKIT_HTTP_DETAIL_FORWARDED_FOR_HPP

#include <peerkit/core/address_class.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/http/detail/http_syntax.hpp>

#include <algorithm>
#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net {

[[nodiscard]] inline bool is_in(std::span<ip_prefix const> all, ip_address const& address) noexcept {
    return std::any_of(all.begin(), all.end(), [&](ip_prefix const& one) { return one.contains(address); });
}

/// Returns the address of the client that sent a request through known proxies. Each proxy adds the address from which
/// it got the request to the end of X-Forwarded-For. So this reads the header from its end, up to the first address
/// that is not one of `proxies`; clients can write what stands before it. If a proxy has written something that is not
/// an address, the address of this proxy counts.
///
/// The header `Forwarded` (RFC 7239) is not read, because a proxy that does not know it lets clients write it.
/// @param headers names in lower case, in the order in which they came
[[nodiscard]] inline ip_address forwarded_for(ip_address from,
                                              std::span<std::pair<std::string, std::string> const> headers,
                                              std::span<ip_prefix const> proxies) noexcept {
    for (auto line = headers.rbegin(); line != headers.rend(); ++line) {
        if (line->first != "x-forwarded-for") continue;
        for (std::string_view rest = line->second; is_in(proxies, from);) {
            std::size_t const comma = rest.rfind(',');
            std::string_view const last = comma == std::string_view::npos ? rest : rest.substr(comma + 1);
            auto const before = endpoint::parse(http_syntax::trimmed(last), 0); // some proxies write a port as well
            if (!before || !before->address()) return from;
            from = before->address();
            if (comma == std::string_view::npos) break;
            rest = rest.substr(0, comma);
        }
    }
    return from;
}

/// Returns true if the request has a header that proxies add: `Forwarded`, `Via`, `X-Real-IP` and all that begin with
/// `X-Forwarded-` or, as those of `tailscale serve`, with `Tailscale-`. A proxy that forwards bytes adds none.
/// @param headers names in lower case
[[nodiscard]] inline bool was_forwarded(std::span<std::pair<std::string, std::string> const> headers) noexcept {
    return std::any_of(headers.begin(), headers.end(), [](auto const& header) {
        std::string_view const name = header.first;
        return name == "forwarded" || name == "via" || name == "x-real-ip" || name.starts_with("x-forwarded-") ||
               name.starts_with("tailscale-");
    });
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
