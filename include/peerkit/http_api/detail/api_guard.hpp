// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Decides who may send a request to a node's API.
#ifndef PEERKIT_HTTP_API_DETAIL_API_GUARD_HPP
#define PEERKIT_HTTP_API_DETAIL_API_GUARD_HPP

#include <peerkit/core/address_class.hpp>
#include <peerkit/core/detail/http_fields.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/explain.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/http/detail/forwarded_for.hpp>
#include <peerkit/http/detail/http_message.hpp>
#include <peerkit/http/detail/http_syntax.hpp>
#include <peerkit/io/interfaces.hpp>
#include <peerkit/sys/host.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// Why a request is refused.
struct api_refusal {
    unsigned status = 403;
    std::string why; ///< a sentence that says what to do
};

/// The two ends of the connection that brought a request.
struct api_client {
    ip_address from;
    ip_address called; ///< the address of this machine that the client reached

    /// A sidecar such as Istio's brings the requests of other machines from 127.0.0.6 to the address of the pod.
    [[nodiscard]] bool is_on_loopback() const noexcept {
        return from.is_loopback() && (!called || called.is_loopback()) && from != ip_address::v4(127, 0, 0, 6);
    }
};

/// Decides by the client, its token, and the web page that sent the request, if one did. A browser names the origin of
/// a page with each change. A page that gave this machine a name of its own (DNS rebinding) is recognised by the host
/// that it asks for.
class api_guard {
public:
    /// If set, it alone grants access: clients send it as `Authorization: Bearer TOKEN`, wherever they are.
    std::string token{};
    bool all_may_read = false;
    /// Requests from these addresses are those of other machines, whatever their headers say.
    std::vector<ip_prefix> proxies{};
    bool listens_on_loopback = false;

    /// The check that every request must pass. Returns nothing if the client may read the cluster's state.
    [[nodiscard]] PEERKIT_DECL std::optional<api_refusal> refuse_access(http_request const& request,
                                                                        api_client const& client) const;
    /// Returns nothing if the request may change the node.
    [[nodiscard]] PEERKIT_DECL std::optional<api_refusal> refuse_change(http_request const& request,
                                                                        api_client const& client) const;
    /// Returns nothing if the client may read entries, messages and log lines.
    [[nodiscard]] PEERKIT_DECL std::optional<api_refusal> refuse_reading(http_request const& request,
                                                                         api_client const& client) const;

private:
    enum class credentials : std::uint8_t { none, right, wrong };
    [[nodiscard]] PEERKIT_DECL credentials credentials_of(http_request const& request) const noexcept;
    [[nodiscard]] PEERKIT_DECL api_refusal refuse_credentials(credentials shown) const;
    /// Whether a proxy brings the request, which may be that of another machine.
    [[nodiscard]] bool is_proxied(http_request const& request, ip_address const& from) const noexcept {
        return is_in(proxies, from) || was_forwarded(request.headers);
    }
};

} // namespace net
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/http_api/detail/api_guard.ipp>
#endif

#endif
