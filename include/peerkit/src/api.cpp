// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Compiles the bodies of a node's HTTP API.
#include <peerkit/http_api/detail/api_guard.ipp>
#include <peerkit/http_api/detail/api_router.ipp>
#include <peerkit/http_api/detail/attached_map.ipp>
#include <peerkit/http_api/detail/data_routes.ipp>
#include <peerkit/http_api/detail/data_streams.ipp>
#include <peerkit/http_api/detail/event_followers.ipp>
#include <peerkit/http_api/detail/event_writer.ipp>
#include <peerkit/http_api/detail/key_request.ipp>
#include <peerkit/http_api/detail/listings.ipp>
#include <peerkit/http_api/detail/map_feeds.ipp>
#include <peerkit/http_api/detail/member_choice.ipp>
#include <peerkit/http_api/detail/member_lists.ipp>
#include <peerkit/http_api/detail/member_survey.ipp>
#include <peerkit/http_api/detail/node_api.ipp>
#include <peerkit/http_api/detail/node_health.ipp>
#include <peerkit/http_api/detail/node_json.ipp>
#include <peerkit/http_api/detail/topic_feed.ipp>
