// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Brokerless publish/subscribe with prefix matching and backpressure.
#ifndef PEERKIT_NET_PUBSUB_HPP
#define PEERKIT_NET_PUBSUB_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/core/plain_function.hpp>
#include <peerkit/data/error.hpp>
#include <peerkit/data/topic.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/net/async_call.hpp>
#include <peerkit/net/node_base.hpp>
#include <peerkit/net/subscription.hpp>

#include <asio/any_io_executor.hpp>
#include <asio/use_awaitable.hpp>

#include <chrono>
#include <concepts>
#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

class node_api;
template <typename Node>
class basic_thread_pubsub;
namespace detail {
class topic_feed;
} // namespace detail

/// Consecutive messages from one publisher for one prefix. Copies share the underlying buffer.
///
/// Destroying the last copy acknowledges the batch, which lets the next be delivered. That may happen on any
/// thread, as long as the node's executor exists.
class topic_batch {
public:
    /// Used by `pubsub`. `owner` keeps `prefix` and the encoded `messages` alive.
    topic_batch(std::shared_ptr<void const> owner, data::topic_gap const& gap, std::string_view prefix,
                byte_view messages)
        : owner_{std::move(owner)}, gap_{gap}, prefix_{prefix}, messages_{messages} {}

    /// Returns the publisher and the number of its messages lost immediately before this batch, normally zero.
    [[nodiscard]] data::topic_gap const& gap() const noexcept { return gap_; }
    /// Calls `visit` for each message, in order. The message's topic is valid only during that call.
    PEERKIT_DECL void for_each(std::function<void(data::topic_message const&)> const& visit) const;
    /// @cond
    template <detail::NotPlainHandler<data::topic_message const&> Handler>
    void for_each(Handler) const {
        detail::reject_handler<Handler, data::topic_message const&>();
    }
    /// @endcond

private:
    std::shared_ptr<void const> owner_;
    data::topic_gap gap_;
    std::string_view prefix_;
    byte_view messages_;
};

/// Brokerless publish/subscribe. A message goes to the members that subscribe to a prefix of its topic, including this
/// node. Pub/sub topics are separate from the message topics of `node_base::on_topic`.
///
/// Delivery is at most once, and in order per publisher and subscription. The publisher sends batches from a bounded
/// in-memory queue and keeps enough of them in flight to fill the link. Messages evicted from the queue are
/// reported as a gap; those lost in a publisher's crash are not. There is no replay: a subscription starts when the
/// publisher learns of it through gossip.
///
/// `node_base::flush` and `leave` wait until live subscribers have acknowledged the queued messages. This object and
/// its node may be moved and destroyed in any order. Once the node has stopped, calls fail with `net_error::stopped`.
///
/// @par Thread safety
/// `publish` may be called from any thread. Call everything else on the node's executor, where handlers also run.
/// @par Example
/// @code
/// auto topics = net::or_throw(net::pubsub::open(node));
/// auto const orders = net::or_throw(topics.subscribe("orders/", [](data::topic_message const& m) { log(m.text()); }));
/// net::or_throw(co_await topics.publish("orders/eu", "3 apples"));
/// @endcode
class pubsub {
public:
    /// Handler types for subscriptions.
    /// @{
    using message_handler = plain_function<data::topic_message const&>;
    using gap_handler = plain_function<data::topic_gap const&>;
    using batch_handler = plain_function<topic_batch const&>;
    /// @}

    /// Opens pub/sub on a node, which need not have started yet.
    /// @par Errors
    /// `data_error::name_in_use` if it is already open on this node; `data_error::bad_option`; `net_error::stopped`
    [[nodiscard]] PEERKIT_DECL static result<pubsub> open(node_base& local_node,
                                                          data::topic_options const& options = {});
    /// Subscriptions stay valid. The moved-from object may only be destroyed or assigned to.
    pubsub(pubsub&&) noexcept = default;
    /// Closes this object as the destructor does, then takes over the other's state.
    pubsub& operator=(pubsub&&) noexcept = default;
    /// Ends all subscriptions and discards the queued messages.
    ~pubsub() = default;

    /// Calls `on_message` for each message whose topic starts with `prefix`, until the subscription is destroyed. An
    /// empty prefix matches every topic. If a handler throws, the exception is logged and delivery continues.
    /// @param on_gap called in place of lost messages; by default, gaps are logged
    /// @par Errors
    /// those of `wire::check_topic`; `data_error::too_many_subscriptions` if the node's distinct prefixes exceed about
    /// 25,000 bytes; `net_error::stopped`
    [[nodiscard]] PEERKIT_DECL result<subscription> subscribe(std::string_view prefix, message_handler on_message,
                                                              gap_handler on_gap = {});
    /// Subscribes with a coroutine for messages, gaps or both. Calls run one at a time, in order, and a message stays
    /// valid until its call has finished. A slow coroutine applies backpressure: a batch is acknowledged only once it
    /// is handled.
    template <typename OnMessage, typename OnGap = gap_handler>
        requires detail::NotPlainHandler<OnMessage, data::topic_message const&> ||
                 detail::NotPlainHandler<OnGap, data::topic_gap const&>
    [[nodiscard]] result<subscription> subscribe(std::string_view prefix, OnMessage on_message, OnGap on_gap = {}) {
        return subscribe_batches(
            prefix, queue_messages(prefix, detail::to_coroutine_handler<data::topic_message>(std::move(on_message)),
                                   detail::to_coroutine_handler<data::topic_gap>(std::move(on_gap))));
    }
    /// Subscribes to whole batches, for processing later or on another thread. Keep a copy of the batch until you have
    /// finished with it. That applies backpressure, and also delays this node's other subscriptions to the same prefix.
    /// @par Errors
    /// those of `subscribe`
    [[nodiscard]] PEERKIT_DECL result<subscription> subscribe_batches(std::string_view prefix, batch_handler on_batch);
    /// Subscribes with a coroutine, which handles one batch at a time.
    template <detail::NotPlainHandler<topic_batch const&> Handler>
    [[nodiscard]] result<subscription> subscribe_batches(std::string_view prefix, Handler handler) {
        return subscribe_batches(prefix,
                                 queue_batches(prefix, detail::to_coroutine_handler<topic_batch>(std::move(handler))));
    }

    /// Publishes a message, waiting up to `timeout` for space in the queue. Success means that it is queued, not that
    /// it was delivered. Waiting calls for the same topic are published in order. The message stays queued for every
    /// subscriber that is not declared dead, however slow, unless `topic_options::stall_timeout` is set.
    ///
    /// The completion signature is `void(result<void>)`. Supports `terminal`, `partial` and `total` cancellation.
    /// @par Errors
    /// those of `publish_now`; `data_error::queue_full` on timeout, or at once if waiting calls already hold
    /// `topic_options::total_bytes`; `net_error::cancelled`. On any error, the message is not published.
    template <typename Token = asio::use_awaitable_t<>>
    auto publish(std::string_view topic, payload_view payload, duration timeout, Token&& token = {}) {
        outgoing_message outgoing{std::string{topic}, {payload.begin(), payload.end()}, timeout};
        if constexpr (std::same_as<std::decay_t<Token>, asio::use_awaitable_t<>>)
            return publish_from_coroutine(state_, std::move(outgoing));
        else
            return async_publish(state_, executor_, std::move(outgoing), std::forward<Token>(token));
    }
    /// Publishes with a timeout of five seconds.
    template <typename Token = asio::use_awaitable_t<>>
        requires(!std::convertible_to<Token, duration>)
    auto publish(std::string_view topic, payload_view payload, Token&& token = {}) {
        return publish(topic, payload, std::chrono::seconds{5}, std::forward<Token>(token));
    }
    /// Publishes a message without waiting, ahead of any waiting `publish` calls. If the queue is full, evicts the
    /// oldest messages, which causes a gap for the subscribers that still needed them.
    /// @par Errors
    /// those of `wire::check_topic`; `data_error::value_too_large` above `data::most_message` bytes;
    /// `data_error::queue_full` if the full queue holds messages that `publish` accepted; those of
    /// `node_base::check_accepting`
    [[nodiscard]] PEERKIT_DECL result<void> publish_now(std::string_view topic, payload_view payload);

    /// Returns the live members known to subscribe to a prefix of `topic`, sorted by id.
    [[nodiscard]] PEERKIT_DECL std::vector<node_id> subscribers(std::string_view topic) const;
    /// Returns the statistics since `open`.
    [[nodiscard]] PEERKIT_DECL data::topic_counters const& counters() const noexcept;
    /// Returns the statistics of each prefix that a member subscribes to.
    [[nodiscard]] PEERKIT_DECL std::map<std::string, data::prefix_stats> stats() const;
    /// Logs a gap as `subscribe` does by default, at most once every ten seconds.
    PEERKIT_DECL void report_gap(std::string_view prefix, data::topic_gap const& gap);

private:
    friend class node_api;
    friend class detail::topic_feed;
    template <typename>
    friend class basic_thread_pubsub;
    class state;

    pubsub(std::shared_ptr<state> shared, asio::any_io_executor executor) noexcept
        : state_{std::move(shared)}, executor_{std::move(executor)} {}
    /// Returns a handle that shares the state but does not close it when destroyed.
    [[nodiscard]] std::shared_ptr<pubsub> borrow() const { return std::make_shared<pubsub>(pubsub{state_, executor_}); }
    [[nodiscard]] PEERKIT_DECL batch_handler queue_messages(std::string_view prefix,
                                                            detail::coroutine_handler<data::topic_message> on_message,
                                                            detail::coroutine_handler<data::topic_gap> on_gap);
    [[nodiscard]] PEERKIT_DECL batch_handler queue_batches(std::string_view prefix,
                                                           detail::coroutine_handler<topic_batch> handler);

    struct outgoing_message {
        std::string topic;
        std::vector<std::byte> payload;
        duration timeout;
    };
    template <typename Token>
    static auto async_publish(std::shared_ptr<state> const& self, asio::any_io_executor const& executor,
                              outgoing_message&& outgoing, Token&& token) {
        auto begin = [self, outgoing = std::move(outgoing)](completer<void> const& done) mutable {
            start_publish(*self, std::move(outgoing), done);
        };
        return async_call<void>(executor, std::move(begin), std::forward<Token>(token));
    }
    PEERKIT_DECL static void start_publish(state& self, outgoing_message outgoing, completer<void> const& done);
    /// While the queue has space, this yields to the event loop only now and then.
    [[nodiscard]] PEERKIT_DECL static asio::awaitable<result<void>> publish_from_coroutine(std::shared_ptr<state> self,
                                                                                           outgoing_message outgoing);

    /// A leave does not wait for this node's own subscriptions while `is_abandoned` says that nobody runs handlers.
    PEERKIT_DECL void set_abandoned_check(std::function<bool()> is_abandoned);
    /// Lets `try_stage` succeed until the node stops accepting messages.
    PEERKIT_DECL void enable_staging();
    /// `publish_now` for any thread. If it returns false, call `publish_after_staged` on the node's executor.
    [[nodiscard]] PEERKIT_DECL bool try_stage(std::string_view topic, byte_view payload);
    [[nodiscard]] PEERKIT_DECL result<void> publish_after_staged(std::string_view topic, byte_view payload);

    std::shared_ptr<state> state_;
    asio::any_io_executor executor_;
    subscription closer_; ///< closes the state, which pending operations may keep alive
};

} // namespace net
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/pubsub/io/pubsub.ipp>
#endif

#endif
