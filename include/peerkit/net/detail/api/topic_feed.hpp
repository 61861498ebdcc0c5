// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Streams pub/sub messages to an HTTP client.
#ifndef PEERKIT_NET_DETAIL_API_TOPIC_FEED_HPP
#define PEERKIT_NET_DETAIL_API_TOPIC_FEED_HPP

#include <peerkit/detail/config.hpp>
#include <peerkit/net/detail/api/data_streams.hpp>
#include <peerkit/net/pubsub.hpp>

#include <asio/steady_timer.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// Holds each batch until the client is ready for it, which passes backpressure on to the publisher. That also delays
/// the node's other subscribers to the prefix, so a client that accepts nothing for `max_hold` counts as stalled. Its
/// messages are then buffered up to a limit, and the rest become gaps.
class topic_feed final : public json_feed {
public:
    topic_feed(std::shared_ptr<pubsub> topics, std::string_view prefix)
        : topics_{std::move(topics)}, prefix_{prefix}, hold_timer_{topics_->executor_} {}

private:
    /// Less than the default `topic_options::stall_timeout`, after which the whole node would lose messages.
    static constexpr duration max_hold = std::chrono::seconds{1};
    static constexpr std::size_t max_stalled_bytes = std::size_t{1} << 20U;

    [[nodiscard]] PEERKIT_DECL result<void> subscribe() override;
    PEERKIT_DECL void produce() override;
    PEERKIT_DECL void on_batch(topic_batch const& batch);
    PEERKIT_DECL void start_hold_timer();
    PEERKIT_DECL void release_oldest();
    PEERKIT_DECL void add_gap(data::topic_gap const& gap);

    std::shared_ptr<pubsub> topics_;
    std::string prefix_;
    asio::steady_timer hold_timer_;
    std::deque<topic_batch> held_; ///< at most one per publisher
    std::map<node_id, std::uint64_t> dropped_;
    bool is_stalled_ = false;
    subscription subscription_; ///< last, so that it ends before `held_` acknowledges its batches
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/net/impl/api/topic_feed.ipp>
#endif

#endif
