// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Requests to a node's API: which function answers them, who may send them, and which members they choose.
#ifndef PEERKIT_NET_DETAIL_API_ROUTER_HPP
#define PEERKIT_NET_DETAIL_API_ROUTER_HPP

#include <peerkit/core/address_class.hpp>
#include <peerkit/core/detail/http_fields.hpp>
#include <peerkit/core/detail/parameter_reader.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/explain.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/core/json_writer.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/core/request_target.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/member_query.hpp>
#include <peerkit/net/detail/http_message.hpp>
#include <peerkit/net/detail/http_server.hpp>
#include <peerkit/net/interfaces.hpp>
#include <peerkit/net/system.hpp>
#include <peerkit/sys/host.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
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

/// A request of the API, as a route gets it.
struct api_call {
    http_request request;
    request_target target; ///< path and parameters, decoded
    std::string below;     ///< of a route that ends with '/': what follows it
    api_client client;
};

/// An answer in JSON, with the header that its status asks for.
[[nodiscard]] inline http_response api_document(unsigned status, std::string document) {
    if (!document.ends_with('\n')) document += '\n';
    http_response made{status, "application/json", {}, std::move(document)};
    if (status == 401) made.headers.emplace_back("WWW-Authenticate", "Bearer realm=\"peerkit\"");
    return made;
}
/// {"error":"..."}
[[nodiscard]] inline std::string error_document(std::string_view why) {
    json_writer out;
    return std::move(out.open('{').field("error", why).close('}')).text();
}
[[nodiscard]] inline http_response api_error(unsigned status, std::string_view why) {
    return api_document(status, error_document(why));
}
/// 200, or 400 with the reason. 404 if something does not exist.
[[nodiscard]] inline http_response api_done(result<void> const& outcome) {
    if (outcome) return api_document(200, R"({"status":"ok"})");
    return api_error(outcome.error() == core_error::not_found ? 404 : 400, outcome.error().message());
}

/// Which parameters a route takes.
enum class api_parameters : std::uint8_t {
    none, ///< requests with parameters are refused
    own,  ///< the route reads them, and refuses those that it does not know
};

/// Finds the function that answers a request. Requests with other methods than GET change the node, so `api_guard` has
/// to permit them.
class api_router {
public:
    using handler = std::function<void(api_call, http_responder)>;

    explicit api_router(api_guard guard = {}) : guard_{std::move(guard)} {}

    /// Replaces the route of the same method and path. @param path one that ends with '/' stands for all below it
    void add(std::string_view method, std::string_view path, handler answer,
             api_parameters takes = api_parameters::none) {
        std::erase_if(routes_, [&](route const& r) { return r.method == method && r.path == path; });
        routes_.push_back({std::string{method}, std::string{path}, std::move(answer), takes});
    }
    void set_token(std::string token) noexcept { guard_.token = std::move(token); }
    /// Returns nothing if the client may read entries, messages and log lines.
    [[nodiscard]] std::optional<api_refusal> refuse_reading(api_call const& call) const {
        return guard_.refuse_reading(call.request, call.client);
    }

    void answer(http_request request, ip_endpoint const& from, http_responder to) const {
        auto target = request_target::parse(request.target);
        if (!target) return to(api_error(400, explain("the query", request.target, target.error())));
        std::string_view const method = request.method == "HEAD" ? "GET" : std::string_view{request.method};
        std::string allowed;
        for (route const& r : routes_) {
            if (!r.matches(target->path())) continue;
            if (r.method != method) {
                (allowed += allowed.empty() ? "" : ", ") += r.method == "GET" ? "GET, HEAD" : r.method;
                continue;
            }
            api_client const client{from.address, to.called().address};
            if (method != "GET") {
                if (auto const no = guard_.refuse_change(request, client)) return to(api_error(no->status, no->why));
                std::string_view const coding = request.header("content-encoding");
                if (!coding.empty() && coding != "identity")
                    return to(api_error(415, "send the body as it is, without Content-Encoding"));
            }
            if (r.takes == api_parameters::none) {
                if (auto const fault = parameter_reader{*target}.finish())
                    return to(api_error(400, fault->why + (method == "PUT" ? "; write the value into the body" : "")));
            }
            std::string below{target->path().substr(std::min(r.path.size(), target->path().size()))};
            return r.answer({std::move(request), std::move(*target), std::move(below), client}, std::move(to));
        }
        if (allowed.empty()) return to(not_found(target->path()));
        http_response refused = api_error(405, "use " + allowed);
        refused.headers.emplace_back("Allow", allowed);
        to(std::move(refused));
    }

private:
    struct route {
        std::string method;
        std::string path;
        handler answer;
        api_parameters takes = api_parameters::none;
        [[nodiscard]] bool matches(std::string_view asked) const noexcept {
            bool const below = path.size() > 1 && path.ends_with('/');
            return below ? asked.size() > path.size() && asked.starts_with(path) : asked == path;
        }
    };

    [[nodiscard]] http_response not_found(std::string_view path) const {
        std::set<std::string_view> paths;
        for (route const& r : routes_) paths.insert(r.path);
        std::string why = "there is no " + in_quotes(path);
        for (std::string_view const one : paths) (why += one == *paths.begin() ? "; there are " : ", ") += one;
        return api_error(404, why);
    }

    std::vector<route> routes_;
    api_guard guard_;
};

/// The members that a request chooses with the parameters `filter` (conditions for labels), `name`, `role`,
/// `capability`, `service` (lists of names), `state` (a list of states), `passing`, `departed` (yes or no), `nearest`
/// (a number) and `explain` (a node id).
struct member_choice {
    gossip::member_query query;
    std::size_t nearest = 0; ///< 0: all of them
    node_id explain;

    /// `from.finish()` reports what is wrong.
    [[nodiscard]] static member_choice read(parameter_reader& from) {
        member_choice made;
        made.query.labels = from.labels("filter");
        made.query.name = from.names("name", limits::name);
        made.query.role = from.names("role", limits::role);
        made.query.capability = from.names("capability", limits::capability);
        made.query.service = from.names("service", limits::service_name);
        made.query.passing = from.flag("passing");
        made.query.departed = from.flag("departed");
        if (auto const states = from.text("state")) choose_states(*states, from, made.query);
        made.nearest = static_cast<std::size_t>(from.number("nearest", 1).value_or(0));
        made.explain = from.id("explain").value_or(node_id{});
        return made;
    }

private:
    static void choose_states(std::string_view list, parameter_reader& from, gossip::member_query& query) {
        using enum membership::member_state;
        constexpr std::array all{alive, suspect, dead, left};
        unsigned chosen = 0;
        for (std::size_t begin = 0, end = 0; begin <= list.size(); begin = end + 1) {
            end = std::min(list.find(',', begin), list.size());
            std::string const word = http_syntax::lowered(http_syntax::trimmed(list.substr(begin, end - begin)));
            auto const found = std::find_if(all.begin(), all.end(), [&](auto one) { return to_string(one) == word; });
            if (found == all.end())
                return from.refuse("state", "write alive, suspect, dead or left, or several with commas");
            chosen |= 1U << static_cast<unsigned>(*found);
        }
        query.departed = true;
        query.where = [chosen](gossip::member_view const& m) {
            return (chosen >> static_cast<unsigned>(m.state()) & 1U) != 0;
        };
    }
};

} // namespace net
PEERKIT_END_NAMESPACE

#endif
