// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Finds the function that answers a request to a node's API.
#ifndef PEERKIT_HTTP_API_DETAIL_API_ROUTER_HPP
#define PEERKIT_HTTP_API_DETAIL_API_ROUTER_HPP

#include <peerkit/core/detail/json_writer.hpp>
#include <peerkit/core/detail/parameter_reader.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/explain.hpp>
#include <peerkit/core/request_target.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/http/detail/http_message.hpp>
#include <peerkit/http/detail/http_server.hpp>
#include <peerkit/http_api/detail/api_guard.hpp>

#include <algorithm>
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

/// A request of the API, as a route gets it.
struct api_call {
    http_request request;
    request_target target; ///< path and parameters, decoded
    std::string below;     ///< of a route that ends with '/': what follows it
    api_client client;
};

/// Adds the header that asks for the token.
inline void add_challenge(http_response& response) {
    response.headers.emplace_back("WWW-Authenticate", "Bearer realm=\"peerkit\"");
}
/// An answer in JSON, with the header that its status asks for.
[[nodiscard]] PEERKIT_DECL http_response api_document(unsigned status, std::string document);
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
    none,   ///< requests with parameters are refused
    own,    ///< the route reads them, and refuses those that it does not know
    binary, ///< the same, and the path and values may contain any bytes
};

/// Finds the function that answers a request, once `api_guard` has permitted it. Requests with other methods than GET
/// change the node. A refused client does not even learn which routes exist.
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
    /// Adds a GET route that is also called for clients without access. It must consult `refuse_access`.
    void add_public(std::string_view path, handler answer) {
        add("GET", path, std::move(answer));
        routes_.back().is_public = true;
    }
    /// Returns whether the token has changed.
    bool set_token(std::string token) noexcept {
        guard_.token.swap(token);
        return guard_.token != token;
    }
    /// Returns nothing if the client may read the cluster's state.
    [[nodiscard]] std::optional<api_refusal> refuse_access(api_call const& call) const {
        return guard_.refuse_access(call.request, call.client);
    }
    /// Returns nothing if the client may read entries, messages and log lines.
    [[nodiscard]] std::optional<api_refusal> refuse_reading(api_call const& call) const {
        return guard_.refuse_reading(call.request, call.client);
    }

    PEERKIT_DECL void answer(http_request request, ip_endpoint const& from, http_responder to) const;

private:
    struct route {
        std::string method;
        std::string path;
        handler answer;
        api_parameters takes = api_parameters::none;
        bool is_public = false;
        [[nodiscard]] bool has_below() const noexcept { return path.size() > 1 && path.ends_with('/'); }
        /// A change to "/things/" probably lacks a name, so it must not reach "/things".
        [[nodiscard]] bool matches(request_target const& asked, bool only_reads) const noexcept {
            if (!has_below()) return (only_reads ? asked.bare_path() : asked.path()) == path;
            return asked.path().size() > path.size() && asked.path().starts_with(path);
        }
    };

    [[nodiscard]] PEERKIT_DECL http_response not_found(std::string_view path) const;

    std::vector<route> routes_;
    api_guard guard_;
};

} // namespace net
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/http_api/detail/api_router.ipp>
#endif

#endif
