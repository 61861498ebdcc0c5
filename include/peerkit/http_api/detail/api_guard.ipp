// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of http_api/detail/api_guard.hpp.
#ifndef PEERKIT_HTTP_API_DETAIL_API_GUARD_IPP
#define PEERKIT_HTTP_API_DETAIL_API_GUARD_IPP

#include <peerkit/http_api/detail/api_guard.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net {

namespace detail {

/// Whether the page that sent the request, if the browser names one, is from the host that is asked.
[[nodiscard]] inline bool has_own_origin(http_request const& request) noexcept {
    std::string_view const origin = request.header("origin");
    if (origin.empty()) return true;
    std::size_t const scheme = origin.find("://");
    return scheme != origin.npos && origin.substr(scheme + 3) == request.header("host");
}

[[nodiscard]] inline bool is_own_address(ip_address const& address) {
    if (address.is_loopback() || address.is_unspecified()) return true;
    auto const all = list_interfaces();
    return all &&
           std::any_of(all->begin(), all->end(), [&](interface_address const& one) { return one.address == address; });
}

/// Whether the header `Host` has an address of this machine, localhost or its host name. No attacker can make these
/// names lead here, and none is needed to reach this machine from itself.
[[nodiscard]] inline bool names_this_machine(std::string_view host) {
    auto const named = endpoint::parse(host, 80);
    if (named && !named->is_host_name()) return is_own_address(named->address());
    std::string name = http_syntax::lowered(host.substr(0, host.find(':')));
    if (name.ends_with('.')) name.pop_back();
    if (name.empty()) return false;
    if (name == "localhost" || name.ends_with(".localhost")) return true;
    std::string const own = http_syntax::lowered(sys::machine_name());
    return name == own || name == own.substr(0, own.find('.'));
}

inline api_refusal other_name(http_request const& request) {
    return {403, "the URL calls this machine " + in_quotes(request.header("host")) +
                     "; write localhost or an address of this machine there, or give the node a token"};
}

/// Whether a web page could have pointed this `Host` at our machine. Browsers always send the header.
[[nodiscard]] inline bool may_be_rebound(std::string_view host) {
    auto const named = endpoint::parse(host, 80);
    return !host.empty() && (!named || named->is_host_name()) && !names_this_machine(host);
}

} // namespace detail

PEERKIT_DECL std::optional<api_refusal> api_guard::refuse_access(http_request const& request,
                                                                 api_client const& client) const {
    if (all_may_read) return std::nullopt;
    if (!token.empty()) {
        credentials const shown = credentials_of(request);
        return shown == credentials::right ? std::nullopt : std::optional{refuse_credentials(shown)};
    }
    // A page can add forwarding headers itself, so only a declared proxy may bring other names to loopback.
    bool const is_direct = listens_on_loopback && client.from.is_loopback() && !is_in(proxies, client.from);
    bool const is_read = request.method == "GET" || request.method == "HEAD";
    if (!is_direct || !is_read || !detail::may_be_rebound(request.header("host"))) return std::nullopt;
    api_refusal refusal = detail::other_name(request);
    refusal.why += "; see upgrade step \"API host names\"";
    return refusal;
}

PEERKIT_DECL std::optional<api_refusal> api_guard::refuse_change(http_request const& request,
                                                                 api_client const& client) const {
    std::string_view const site = request.header("sec-fetch-site");
    if ((!site.empty() && site != "same-origin" && site != "none") || !detail::has_own_origin(request))
        return api_refusal{403, "cross-origin requests may not change this node"};
    credentials const shown = credentials_of(request);
    if (shown == credentials::right) return std::nullopt;
    if (shown == credentials::wrong || !token.empty()) return refuse_credentials(shown);
    // Some port forwarders of containers send all requests from the container's own address: that one does not
    // count.
    if (!client.is_on_loopback() || is_proxied(request, client.from))
        return api_refusal{403, "changes are accepted only from this machine (127.0.0.1 or [::1]), unless "
                                "the node has an API token (--api-token-file)"};
    // Browsers send the origin with every request that changes something. Other programs may use any name.
    if (!request.header("origin").empty() && !detail::names_this_machine(request.header("host")))
        return detail::other_name(request);
    return std::nullopt;
}

PEERKIT_DECL std::optional<api_refusal> api_guard::refuse_reading(http_request const& request,
                                                                  api_client const& client) const {
    credentials const shown = all_may_read ? credentials::right : credentials_of(request);
    if (shown == credentials::right) return std::nullopt;
    if (!token.empty()) return refuse_credentials(shown);
    if (!detail::has_own_origin(request))
        return api_refusal{403, "cross-origin requests may not read entries, messages or log lines"};
    // A client that uses another address of its own machine comes from that address.
    bool const local = client.is_on_loopback() || client.from == client.called;
    if (!local || is_proxied(request, client.from)) {
        if (shown == credentials::wrong) return refuse_credentials(shown);
        return api_refusal{403,
                           "without --api-token-file, this node shows entries, messages and log lines only to "
                           "clients on its own machine; --api-read all (api_readers::all) shows them to every client"};
    }
    if (!detail::names_this_machine(request.header("host"))) return detail::other_name(request);
    return std::nullopt;
}

PEERKIT_DECL api_refusal api_guard::refuse_credentials(credentials shown) const {
    if (token.empty()) return {401, "this node has no token; start it with --api-token-file (api_options::token)"};
    if (shown == credentials::wrong) return {401, "this is not the token of this node"};
    return {401, "this node requires its API token from every client; send it as a bearer token, or set "
                 "PEERKIT_API_TOKEN_FILE for commands; see upgrade step \"API token\""};
}

PEERKIT_DECL api_guard::credentials api_guard::credentials_of(http_request const& request) const noexcept {
    std::string_view const sent = request.header("authorization");
    if (sent.empty()) return credentials::none;
    auto const shown = peerkit::detail::bearer_token(sent);
    bool const is_right = !token.empty() && shown && constant_time_equal(as_bytes(*shown), as_bytes(token));
    return is_right ? credentials::right : credentials::wrong;
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
