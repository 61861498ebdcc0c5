// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Compiles the bodies of a node's HTTP API.
#include <peerkit/net/impl/api/api_guard.ipp>
#include <peerkit/net/impl/api/api_router.ipp>
#include <peerkit/net/impl/api/attached_map.ipp>
#include <peerkit/net/impl/api/data_routes.ipp>
#include <peerkit/net/impl/api/data_streams.ipp>
#include <peerkit/net/impl/api/event_followers.ipp>
#include <peerkit/net/impl/api/event_writer.ipp>
#include <peerkit/net/impl/api/key_request.ipp>
#include <peerkit/net/impl/api/listings.ipp>
#include <peerkit/net/impl/api/map_feeds.ipp>
#include <peerkit/net/impl/api/member_choice.ipp>
#include <peerkit/net/impl/api/member_survey.ipp>
#include <peerkit/net/impl/api/node_api.ipp>
#include <peerkit/net/impl/api/node_health.ipp>
#include <peerkit/net/impl/api/node_json.ipp>
#include <peerkit/net/impl/api/node_page.ipp>
#include <peerkit/net/impl/api/topic_feed.ipp>
