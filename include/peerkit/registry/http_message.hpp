// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// HTTP requests and responses of a registry.
#ifndef PEERKIT_REGISTRY_HTTP_MESSAGE_HPP
#define PEERKIT_REGISTRY_HTTP_MESSAGE_HPP

#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/detail/config.hpp>

#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

/// Name and value of a header, or of a parameter in a URL.
using header_field = std::pair<std::string, std::string>;

/// A received HTTP request. The views must be valid while it is handled.
struct api_request {
    std::string_view method{};               ///< such as "GET"
    std::string_view target{};               ///< path and query as received, such as "/api/nodes?role=db"
    std::span<header_field const> headers{}; ///< names in lower case
    std::string_view body{};
    ip_address source{};  ///< address of the sender
    ip_endpoint called{}; ///< address of this registry that the request was sent to
    bool waited = false;  ///< the request was parked and its time is over

    /// Returns the value of the first header with this name, or an empty text. Write the name in lower case.
    [[nodiscard]] std::string_view header(std::string_view lower_name) const noexcept {
        for (auto const& [name, value] : headers) {
            if (name == lower_name) return value;
        }
        return {};
    }
};

/// An HTTP response to send.
struct api_response {
    unsigned status = 200;
    std::string content_type = "application/json";
    std::vector<header_field> headers{};
    std::string body{};
};

} // namespace registry
PEERKIT_END_NAMESPACE

#endif
