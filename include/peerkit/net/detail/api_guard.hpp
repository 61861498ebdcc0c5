// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Decides who may send a request to a node's API.
#ifndef PEERKIT_NET_DETAIL_API_GUARD_HPP
#define PEERKIT_NET_DETAIL_API_GUARD_HPP

#include <peerkit/core/address_class.hpp>
#include <peerkit/core/detail/http_fields.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/explain.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/net/detail/forwarded_for.hpp>
#include <peerkit/net/detail/http_message.hpp>
#include <peerkit/net/detail/http_syntax.hpp>
#include <peerkit/net/interfaces.hpp>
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
};

namespace detail {

/// Whether the page that sent the request, if the browser names one, is from the host that is asked.
inline bool has_own_origin(http_request const& request) noexcept {
    std::string_view const origin = request.header("origin");
    if (origin.empty()) return true;
    std::size_t const scheme = origin.find("://");
    return scheme != origin.npos && origin.substr(scheme + 3) == request.header("host");
}

inline bool is_own_address(ip_address const& address) {
    if (address.is_loopback() || address.is_unspecified()) return true;
    auto const all = list_interfaces();
    return all &&
           std::any_of(all->begin(), all->end(), [&](interface_address const& one) { return one.address == address; });
}

/// Whether the header `Host` has an address of this machine, localhost or its host name. No attacker can make these
/// names lead here, and none is needed to reach this machine from itself.
inline bool names_this_machine(std::string_view host) {
    auto const named = endpoint::parse(host, 80);
    if (named && !named->is_host_name()) return is_own_address(named->address());
    std::string name = http_syntax::lowered(host.substr(0, host.find(':')));
    if (name.ends_with('.')) name.pop_back();
    if (name.empty()) return false;
    if (name == "localhost" || name.ends_with(".localhost")) return true;
    std::string const own = http_syntax::lowered(sys::machine_name());
    return name == own || name == own.substr(0, own.find('.'));
}

/// Compares two texts in the same time wherever they differ.
inline bool same_secret(std::string_view one, std::string_view other) noexcept {
    if (one.size() != other.size()) return false;
    unsigned difference = 0;
    for (std::size_t i = 0; i < one.size(); ++i) difference |= static_cast<unsigned char>(one[i] ^ other[i]);
    return difference == 0;
}

inline api_refusal other_name(http_request const& request) {
    return {403, "the URL calls this machine " + in_quotes(request.header("host")) +
                     "; write localhost or an address of this machine there, or send the token of this node"};
}

} // namespace detail

/// Decides by the client, its token, and the web page that sent the request, if one did. A browser names the origin of
/// a page with each change. A page that gave this machine a name of its own (DNS rebinding) is recognised by the host
/// that it asks for.
class api_guard {
public:
    /// Clients with this token in `Authorization: Bearer TOKEN` may do everything from anywhere. Empty: there is none.
    std::string token{};
    bool all_may_read = false;
    /// Requests from these addresses are those of other machines, whatever their headers say.
    std::vector<ip_prefix> proxies{};

    /// Returns nothing if the request may change the node.
    [[nodiscard]] std::optional<api_refusal> refuse_change(http_request const& request,
                                                           api_client const& client) const {
        std::string_view const site = request.header("sec-fetch-site");
        if ((!site.empty() && site != "same-origin" && site != "none") || !detail::has_own_origin(request))
            return api_refusal{403, "a page of another site may not change this node"};
        credentials const shown = credentials_of(request);
        if (shown == credentials::right) return std::nullopt;
        if (shown == credentials::wrong) return wrong_token();
        // Some port forwarders of containers send all requests from the container's own address: that one does not
        // count.
        if (!client.from.is_loopback() || is_proxied(request, client.from))
            return api_refusal{403,
                               "changes are accepted from this machine, at 127.0.0.1 or [::1], and from others with "
                               "the token of this node"};
        // Browsers send the origin with every request that changes something. Other programs may use any name.
        if (!request.header("origin").empty() && !detail::names_this_machine(request.header("host")))
            return detail::other_name(request);
        return std::nullopt;
    }
    /// Returns nothing if the client may read entries, messages and log lines.
    [[nodiscard]] std::optional<api_refusal> refuse_reading(http_request const& request,
                                                            api_client const& client) const {
        credentials const shown = all_may_read ? credentials::right : credentials_of(request);
        if (shown == credentials::right) return std::nullopt;
        if (!detail::has_own_origin(request))
            return api_refusal{403, "a page of another site may not read entries, messages and log lines"};
        // A client that uses another address of its own machine comes from that address.
        bool const local = client.from.is_loopback() || client.from == client.called;
        if (!local || is_proxied(request, client.from)) {
            if (shown == credentials::wrong) return wrong_token();
            return api_refusal{403,
                               "this node shows entries, messages and log lines to clients on its own machine, and to "
                               "others with its token; --api-read all (api_readers::all) shows them to every client"};
        }
        if (!detail::names_this_machine(request.header("host"))) return detail::other_name(request);
        return std::nullopt;
    }

private:
    enum class credentials : std::uint8_t { none, right, wrong };
    [[nodiscard]] credentials credentials_of(http_request const& request) const noexcept {
        std::string_view const sent = request.header("authorization");
        if (sent.empty()) return credentials::none;
        auto const shown = peerkit::detail::bearer_token(sent);
        return !token.empty() && shown && detail::same_secret(*shown, token) ? credentials::right : credentials::wrong;
    }
    [[nodiscard]] api_refusal wrong_token() const {
        return {401, token.empty() ? "this node has no token; start it with --api-token-file (api_options::token)"
                                   : "this is not the token of this node"};
    }
    /// Whether a proxy brings the request, which may be that of another machine.
    [[nodiscard]] bool is_proxied(http_request const& request, ip_address const& from) const noexcept {
        return is_in(proxies, from) || was_forwarded(request.headers);
    }
};

} // namespace net
PEERKIT_END_NAMESPACE

#endif
