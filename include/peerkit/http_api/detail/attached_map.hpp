// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A map of either kind behind the HTTP API, and the responses that its routes share.
#ifndef PEERKIT_HTTP_API_DETAIL_ATTACHED_MAP_HPP
#define PEERKIT_HTTP_API_DETAIL_ATTACHED_MAP_HPP

#include <peerkit/detail/config.hpp>
#include <peerkit/http/detail/http_server.hpp>
#include <peerkit/net/partitioned_map.hpp>
#include <peerkit/net/replicated_map.hpp>

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// Exactly one of the two pointers is set.
struct attached_map {
    using list_handler = std::function<void(result<partitioned_map::values> const&)>;

    std::shared_ptr<replicated_map> replicated{};
    std::shared_ptr<partitioned_map> partitioned{};

    [[nodiscard]] data::map_status status() const { return replicated ? replicated->status() : partitioned->status(); }
    [[nodiscard]] data::map_overview overview() const {
        return replicated ? replicated->overview() : partitioned->overview();
    }
    [[nodiscard]] std::vector<peerkit::node::trouble> troubles() const {
        return replicated ? replicated->troubles() : partitioned->troubles();
    }
    [[nodiscard]] PEERKIT_DECL bool has_problem(data::data_error code) const;
    [[nodiscard]] PEERKIT_DECL map_backup backup() const;
    [[nodiscard]] PEERKIT_DECL result<void> set_draining(bool is_draining) const;
    /// Lists keys until they and their values have reached `max_bytes`. `done` may run within this call.
    PEERKIT_DECL void list(std::string_view prefix, data::list_options page, std::size_t max_bytes,
                           list_handler const& done) const;
};

/// 400 for the client's mistakes, and 503 for what may work later.
[[nodiscard]] PEERKIT_DECL http_response data_refusal(error const& why);
/// A 404 whose `code` tells a script what is missing.
[[nodiscard]] PEERKIT_DECL http_response not_found_response(std::string_view code, std::string_view why);
[[nodiscard]] PEERKIT_DECL http_response binary_response(std::string bytes);
/// Returns a completion handler that responds to the request.
[[nodiscard]] PEERKIT_DECL std::function<void(result<void> const&)> answer_when_done(http_responder to);

} // namespace net::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/http_api/detail/attached_map.ipp>
#endif

#endif
