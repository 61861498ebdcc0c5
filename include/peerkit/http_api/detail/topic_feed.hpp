// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Streams pub/sub messages to an HTTP client.
#ifndef PEERKIT_HTTP_API_DETAIL_TOPIC_FEED_HPP
#define PEERKIT_HTTP_API_DETAIL_TOPIC_FEED_HPP

#include <peerkit/detail/config.hpp>
#include <peerkit/http_api/detail/data_streams.hpp>
#include <peerkit/net/pubsub.hpp>

#include <deque>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// Holds each batch until the client is ready for it, which passes backpressure on to the publisher. That also delays
/// the node's other subscribers to the prefix, until `json_feed` disconnects a client that accepts nothing.
class topic_feed final : public json_feed {
public:
    topic_feed(std::shared_ptr<pubsub> topics, std::string_view prefix) : topics_{std::move(topics)}, prefix_{prefix} {}

private:
    [[nodiscard]] PEERKIT_DECL result<void> subscribe() override;
    PEERKIT_DECL void produce() override;
    PEERKIT_DECL void on_batch(topic_batch const& batch);
    PEERKIT_DECL void release_oldest();
    PEERKIT_DECL void add_gap(data::topic_gap const& gap);

    std::shared_ptr<pubsub> topics_;
    std::string prefix_;
    std::deque<topic_batch> held_; ///< at most one per publisher
    subscription subscription_;    ///< last, so that it ends before `held_` acknowledges its batches
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/http_api/detail/topic_feed.ipp>
#endif

#endif
