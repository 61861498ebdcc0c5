// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The routes and metrics of topics and maps.
#ifndef PEERKIT_HTTP_API_DETAIL_DATA_ROUTES_HPP
#define PEERKIT_HTTP_API_DETAIL_DATA_ROUTES_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/core/metrics_writer.hpp>
#include <peerkit/data/map.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/http_api/detail/api_router.hpp>
#include <peerkit/http_api/detail/attached_map.hpp>
#include <peerkit/http_api/detail/data_streams.hpp>
#include <peerkit/http_api/detail/key_request.hpp>
#include <peerkit/http_api/detail/map_feeds.hpp>
#include <peerkit/http_api/detail/node_health.hpp>
#include <peerkit/net/partitioned_map.hpp>
#include <peerkit/net/pubsub.hpp>
#include <peerkit/net/replicated_map.hpp>

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// Lives as long as its router. docs/reference/http.md lists the routes.
class data_routes {
public:
    data_routes(api_router& routes, std::size_t most_followers) noexcept : routes_{routes}, streams_{most_followers} {}

    /// @param has_routes false for an API that serves only metrics
    /// @{
    PEERKIT_DECL void attach(std::shared_ptr<pubsub> topics, bool has_routes);
    PEERKIT_DECL void attach(std::string_view name, attached_map map, bool has_routes);
    /// @}
    PEERKIT_DECL void add_health(node_health& health) const;
    PEERKIT_DECL void write_metrics(metrics_writer& out) const;
    void keep_alive() { streams_.keep_alive(); }
    void stop() noexcept { streams_.clear(); }

    /// @see node_api::on_drain
    std::function<result<void>(std::string_view, bool)> on_drain;

private:
    /// What follows "/maps/" in a path: the name of a map, and after a slash a key.
    struct place {
        attached_map map;
        std::optional<std::string> key;
    };

    /// Answers the request and returns none if there is no such map.
    [[nodiscard]] PEERKIT_DECL std::optional<place> find(api_call const& call, http_responder& to) const;
    [[nodiscard]] PEERKIT_DECL bool may_read(api_call const& call, http_responder& to) const;
    PEERKIT_DECL void subscribe(api_call const& call, http_responder to);
    PEERKIT_DECL void read_topic_stats(api_call const& call, http_responder to) const;
    PEERKIT_DECL void list_or_watch(attached_map const& map, api_call const& call, http_responder to);
    PEERKIT_DECL void read_backup_page(api_call const& call, http_responder to) const;
    PEERKIT_DECL void restore_frame(api_call const& call, http_responder to) const;
    PEERKIT_DECL void drain(api_call const& call, http_responder to) const;
    PEERKIT_DECL void forget(api_call const& call, http_responder to) const;
    PEERKIT_DECL void accept_loss(api_call const& call, http_responder to) const;
    PEERKIT_DECL void add_key_operation(std::string_view method, std::string_view path,
                                        void (key_request::*operation)());

    api_router& routes_;
    data_streams streams_;
    std::shared_ptr<replicated_feed::queue_budget> watch_budget_ = std::make_shared<replicated_feed::queue_budget>();
    std::shared_ptr<pubsub> topics_;
    std::map<std::string, attached_map, std::less<>> maps_;
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/http_api/detail/data_routes.ipp>
#endif

#endif
