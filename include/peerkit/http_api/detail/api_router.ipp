// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of http_api/detail/api_router.hpp.
#ifndef PEERKIT_HTTP_API_DETAIL_API_ROUTER_IPP
#define PEERKIT_HTTP_API_DETAIL_API_ROUTER_IPP

#include <algorithm>
#include <peerkit/core/detail/http_fields.hpp>
#include <peerkit/http_api/detail/api_router.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net {

PEERKIT_DECL http_response api_document(unsigned status, std::string document) {
    if (!document.ends_with('\n')) document += '\n';
    http_response made{status, "application/json", {}, std::move(document)};
    if (status == 401) add_challenge(made);
    return made;
}

PEERKIT_DECL void api_router::answer(http_request request, ip_endpoint const& from, http_responder to) const {
    bool const is_binary = std::ranges::any_of(routes_, [&](route const& r) {
        return r.takes == api_parameters::binary && request.target.starts_with(r.path);
    });
    auto target = is_binary ? request_target::parse_binary(request.target) : request_target::parse(request.target);
    std::string_view const method = request.method == "HEAD" ? "GET" : std::string_view{request.method};
    api_client const client{from.address, to.called().address};
    bool const is_public = target && method == "GET" && std::ranges::any_of(routes_, [&](route const& r) {
                               return r.is_public && r.matches(*target, true);
                           });
    if (!is_public) {
        if (auto const no = guard_.refuse_access(request, client)) return to(api_error(no->status, no->why));
    }
    if (!target) {
        unsigned const status = request.target.size() > request_target::max_size ? 414 : 400;
        return to(api_error(status, explain("the query", request.target, target.error())));
    }
    std::string allowed;
    for (route const& r : routes_) {
        if (!r.matches(*target, method == "GET")) continue;
        if (r.method != method) {
            (allowed += allowed.empty() ? "" : ", ") += r.method == "GET" ? "GET, HEAD" : r.method;
            continue;
        }
        if (method != "GET") {
            if (auto const no = guard_.refuse_change(request, client)) return to(api_error(no->status, no->why));
            std::string_view const coding = request.header("content-encoding");
            if (!coding.empty() && coding != "identity")
                return to(api_error(415, "Content-Encoding is not supported; send the body uncompressed"));
        }
        if (char const* const name = peerkit::detail::conditional_header(request.headers, method == "GET"))
            return to(api_error(400, peerkit::detail::conditional_header_refusal(name)));
        if (r.takes == api_parameters::none) {
            if (auto const fault = parameter_reader{*target}.finish())
                return to(api_error(400, fault->why + (method == "PUT" ? "; send the value in the request body" : "")));
        }
        std::string below{r.has_below() ? target->path().substr(r.path.size()) : std::string_view{}};
        return r.answer({std::move(request), std::move(*target), std::move(below), client}, std::move(to));
    }
    if (allowed.empty()) return to(not_found(target->path()));
    http_response refused = api_error(405, "method not allowed; use " + allowed);
    refused.headers.emplace_back("Allow", allowed);
    to(std::move(refused));
}

PEERKIT_DECL http_response api_router::not_found(std::string_view path) const {
    std::set<std::string_view> paths;
    for (route const& r : routes_) paths.insert(r.path);
    // peerkit-node recognises this wording, in every release, to tell an operator that the node needs an upgrade.
    std::string why = "there is no " + in_quotes(path);
    for (std::string_view const one : paths) (why += one == *paths.begin() ? "; there are " : ", ") += one;
    return api_error(404, why);
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
