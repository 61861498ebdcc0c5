// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Publishes messages to the members that subscribe to their topics.
#ifndef PEERKIT_NET_PUBSUB_HPP
#define PEERKIT_NET_PUBSUB_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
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
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

class node_api;

/// Messages of one publisher for one subscription, in their order. Copies share the messages. The publisher sends the
/// next batch when the last copy is destroyed, which may happen on any thread while the node's executor exists.
class topic_batch {
public:
    /// Is made by `pubsub`.
    topic_batch(std::shared_ptr<void const> owner, data::topic_gap const& gap, std::string_view prefix,
                byte_view messages)
        : owner_{std::move(owner)}, gap_{gap}, prefix_{prefix}, messages_{messages} {}

    /// Returns the publisher, and how many of its messages were lost just before these ones: usually none.
    [[nodiscard]] data::topic_gap const& gap() const noexcept { return gap_; }
    /// Calls `visit` for each message.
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

/// The topics of a node. A message reaches only the members that subscribe to a prefix of its topic, this node
/// included.
///
/// A subscription gets each message at most once, and those of one publisher in their order. Messages that it will
/// never get are reported as a gap. It gets nothing that was published before the publisher learnt of it, which takes
/// about as long as an entry needs to arrive.
///
/// Call all functions on the node's executor, except `publish`. This object and its node may be moved and destroyed in
/// any order. When the node has stopped, calls fail with `net_error::stopped`. `node_base::flush` and `leave` wait
/// until the live subscribers have what was published.
/// @par Example
/// @code
/// auto topics = net::or_throw(net::pubsub::open(node));
/// auto const orders = net::or_throw(topics.subscribe("orders/", [](data::topic_message const& m) { log(m.text()); }));
/// net::or_throw(co_await topics.publish("orders/eu", "3 apples"));
/// @endcode
class pubsub {
public:
    /// The types of the functions of a subscription.
    /// @{
    using message_handler = std::function<void(data::topic_message const&)>;
    using gap_handler = std::function<void(data::topic_gap const&)>;
    using batch_handler = std::function<void(topic_batch const&)>;
    /// @}

    /// Opens the topics of a node, before or after its start. A node has one such object at a time.
    /// @par Errors
    /// `data_error::name_in_use` if it has one; `data_error::bad_option`; `net_error::stopped`
    [[nodiscard]] PEERKIT_DECL static result<pubsub> open(node_base& on, data::topic_options const& options = {});
    /// Moves the topics. The object moved from may only be destroyed or assigned to.
    pubsub(pubsub&&) noexcept = default;
    /// Closes this object as the destructor does, and takes over the other one.
    pubsub& operator=(pubsub&&) noexcept = default;
    /// Ends all subscriptions, and drops the messages that are not sent yet.
    ~pubsub() = default;

    /// Calls `on_message` for the messages whose topic begins with `prefix`, as long as the returned object exists. An
    /// empty prefix gets all. If a handler throws, a notice has the reason, and the next message follows.
    /// @param on_gap without it, gaps cause a notice
    /// @par Errors
    /// those of `wire::check_topic`; `data_error::too_many_subscriptions` above 25,000 bytes of different prefixes
    [[nodiscard]] PEERKIT_DECL result<subscription> subscribe(std::string_view prefix, message_handler on_message,
                                                              gap_handler on_gap = {});
    /// Subscribes with a coroutine for messages, gaps or both. Calls run one at a time, in order, and a message stays
    /// valid until its call has finished. A slow coroutine applies backpressure: a publisher sends its next batch when
    /// the previous one is handled.
    template <typename OnMessage, typename OnGap = gap_handler>
        requires detail::NotPlainHandler<OnMessage, data::topic_message const&> ||
                 detail::NotPlainHandler<OnGap, data::topic_gap const&>
    [[nodiscard]] result<subscription> subscribe(std::string_view prefix, OnMessage on_message, OnGap on_gap = {}) {
        return subscribe_batches(
            prefix, queue_messages(prefix, detail::to_coroutine_handler<data::topic_message>(std::move(on_message)),
                                   detail::to_coroutine_handler<data::topic_gap>(std::move(on_gap))));
    }
    /// Does the same for a handler that works on messages later or on another thread. It keeps each batch until it is
    /// done, and so sets the pace of a publisher that waits.
    [[nodiscard]] PEERKIT_DECL result<subscription> subscribe_batches(std::string_view prefix, batch_handler on_batch);
    /// Subscribes with a coroutine, which handles one batch at a time.
    template <detail::NotPlainHandler<topic_batch const&> Handler>
    [[nodiscard]] result<subscription> subscribe_batches(std::string_view prefix, Handler handler) {
        return subscribe_batches(prefix,
                                 queue_batches(prefix, detail::to_coroutine_handler<topic_batch>(std::move(handler))));
    }

    /// Publishes a message, and waits for room if a subscriber is `topic_options::queue_bytes` behind. It does not wait
    /// for a subscriber that is dead, or has taken nothing for `topic_options::stall_timeout`. Success means that the
    /// message is in the queue. Calls that wait end in their order for each topic.
    ///
    /// Takes a completion token of the signature `void(result<void>)`, and may be called on any thread.
    /// @par Errors
    /// those of `publish_now`; `data_error::queue_full` if the time is over; `net_error::cancelled`. After each of them
    /// the message is not published.
    template <typename Token = asio::use_awaitable_t<>>
    auto publish(std::string_view topic, payload_view payload, duration timeout, Token&& token = {}) {
        auto begin = [state = state_, timeout, topic = std::string{topic},
                      bytes =
                          std::vector<std::byte>{payload.begin(), payload.end()}](completer<void> const& done) mutable {
            begin_publishing(*state, std::move(topic), std::move(bytes), timeout, done);
        };
        return async_call<void>(executor_, std::move(begin), std::forward<Token>(token));
    }
    /// Does the same with a timeout of five seconds.
    template <typename Token = asio::use_awaitable_t<>>
        requires(!std::convertible_to<Token, duration>)
    auto publish(std::string_view topic, payload_view payload, Token&& token = {}) {
        return publish(topic, payload, std::chrono::seconds{5}, std::forward<Token>(token));
    }
    /// Publishes a message without waiting. A subscriber that is `topic_options::queue_bytes` behind loses the oldest.
    /// @par Errors
    /// those of `wire::check_topic`; `data_error::value_too_large` above `data::most_message`; those of
    /// `node_base::check_accepting`
    [[nodiscard]] PEERKIT_DECL result<void> publish_now(std::string_view topic, payload_view payload);

    /// Returns the live members that get a message with this topic if it is published now.
    [[nodiscard]] PEERKIT_DECL std::vector<node_id> subscribers(std::string_view topic) const;
    /// Returns what these topics have done so far.
    [[nodiscard]] PEERKIT_DECL data::topic_counters const& counters() const noexcept;
    /// Causes the notice for a gap that has no handler. There is at most one in ten seconds.
    PEERKIT_DECL void report_gap(std::string_view prefix, data::topic_gap const& gap);

private:
    friend class node_api;
    class state;

    pubsub(std::shared_ptr<state> made, asio::any_io_executor executor) noexcept
        : state_{std::move(made)}, executor_{std::move(executor)} {}
    /// Returns a second handle, whose destructor closes nothing.
    [[nodiscard]] std::shared_ptr<pubsub> borrow() const { return std::make_shared<pubsub>(pubsub{state_, executor_}); }
    [[nodiscard]] PEERKIT_DECL batch_handler queue_messages(std::string_view prefix,
                                                            detail::coroutine_handler<data::topic_message> on_message,
                                                            detail::coroutine_handler<data::topic_gap> on_gap);
    [[nodiscard]] PEERKIT_DECL batch_handler queue_batches(std::string_view prefix,
                                                           detail::coroutine_handler<topic_batch> handler);
    PEERKIT_DECL static void begin_publishing(state& on, std::string topic, std::vector<std::byte> payload,
                                              duration timeout, completer<void> const& done);

    std::shared_ptr<state> state_;
    asio::any_io_executor executor_;
    subscription closer_;
};

} // namespace net
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/net/impl/services/pubsub.ipp>
#endif

#endif
