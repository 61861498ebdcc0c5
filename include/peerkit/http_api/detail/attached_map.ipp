// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of http_api/detail/attached_map.hpp.
#ifndef PEERKIT_HTTP_API_DETAIL_ATTACHED_MAP_IPP
#define PEERKIT_HTTP_API_DETAIL_ATTACHED_MAP_IPP

#include <peerkit/core/detail/json_writer.hpp>
#include <peerkit/data/error.hpp>
#include <peerkit/data/maps/io/map_backup.hpp>
#include <peerkit/http_api/detail/api_router.hpp>
#include <peerkit/http_api/detail/attached_map.hpp>
#include <peerkit/store/error.hpp>

#include <algorithm>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

PEERKIT_DECL bool attached_map::has_problem(data::data_error code) const {
    return std::ranges::any_of(troubles(), [code](peerkit::node::trouble const& found) { return found.why == code; });
}

PEERKIT_DECL map_backup attached_map::backup() const {
    return replicated ? replicated->backup_access() : partitioned->backup_access();
}

PEERKIT_DECL result<void> attached_map::set_draining(bool is_draining) const {
    if (replicated) return is_draining ? replicated->start_drain() : replicated->cancel_drain();
    return is_draining ? partitioned->start_drain() : partitioned->cancel_drain();
}

PEERKIT_DECL void attached_map::list(std::string_view prefix, data::list_options page, std::size_t max_bytes,
                                     list_handler const& done) const {
    if (partitioned) return partitioned->list_up_to(max_bytes, prefix, std::move(page), list_handler{done});
    if (!status().is_ready) return done(fail(data::data_error::not_ready));
    partitioned_map::values values;
    for (std::size_t size = 0; size < max_bytes && values.size() < page.most;) {
        auto next = replicated->list(prefix, 1, page.after);
        if (next.empty()) break;
        auto const& [key, value] = values.emplace_back(std::move(next.front()));
        size += key.size() + value.size();
        page.after = key;
    }
    done(std::move(values));
}

PEERKIT_DECL http_response data_refusal(error const& why) {
    using enum data::data_error;
    if (why == not_confirmed)
        return api_error(503, "this node has applied the write, but too few replicas acknowledged it in time (" +
                                  std::to_string(why.position()) + " did)");
    if (why.domain() == "store")
        return api_error(why == store::store_error::full ? 507 : 503,
                         "this node has applied the write, but cannot store it: " + why.message());
    if (why == map_full || why == disk_behind) return api_error(507, why.message());
    if (why == replica_is_present || why == not_key_owner) return api_error(409, why.message());
    bool const is_wrong = why.domain() == "core" || why == key_too_long || why == value_too_large ||
                          why == bad_option || why == bad_backup;
    return api_error(is_wrong ? 400 : 503, why.message());
}

PEERKIT_DECL http_response not_found_response(std::string_view code, std::string_view why) {
    json_writer out;
    return api_document(404, std::move(out.open('{').field("error", why).field("code", code).close('}')).text());
}

PEERKIT_DECL http_response binary_response(std::string bytes) {
    return {200, "application/octet-stream", {{"X-Content-Type-Options", "nosniff"}}, std::move(bytes)};
}

PEERKIT_DECL std::function<void(result<void> const&)> answer_when_done(http_responder to) {
    return [answer = std::make_shared<http_responder>(std::move(to))](result<void> const& done) {
        (*answer)(done ? api_done({}) : data_refusal(done.error()));
    };
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
