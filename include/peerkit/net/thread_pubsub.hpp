// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Topics for a node on a thread of its own.
#ifndef PEERKIT_NET_THREAD_PUBSUB_HPP
#define PEERKIT_NET_THREAD_PUBSUB_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/net/detail/services/on_node_thread.hpp>
#include <peerkit/net/detail/services/topic_handlers.hpp>
#include <peerkit/net/node_thread.hpp>
#include <peerkit/net/pubsub.hpp>

#include <chrono>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// A `pubsub` that lives on the thread of a `basic_node_thread`. `net::thread_pubsub` is the one for
/// `net::node_thread`. It may outlive the node. `poll` calls its handlers, and a publisher sends more when it has.
/// So a thread that publishes to its own subscriptions has to poll in between.
///
/// @par Thread safety
/// All functions may be called on any thread, and wait for the node. Neither this object nor a subscription may be
/// destroyed while another thread is in `poll`.
/// @par Example
/// @code
/// auto topics = net::or_throw(net::thread_pubsub::open(own_thread));
/// net::or_throw(topics.publish("scores/ann", "17"));
/// @endcode
template <typename Node>
class basic_thread_pubsub {
public:
    /// The functions of `pubsub` with the same names; `publish` blocks while it waits for room.
    /// @{
    [[nodiscard]] static result<basic_thread_pubsub> open(basic_node_thread<Node>& on,
                                                          data::topic_options const& options = {}) {
        auto made = remote::make(on, [&](Node& n) { return pubsub::open(n, options); });
        if (!made) return fail(made.error());
        return basic_thread_pubsub{std::move(*made)};
    }
    [[nodiscard]] result<subscription> subscribe(std::string_view prefix, pubsub::message_handler on_message,
                                                 pubsub::gap_handler on_gap = {}) {
        std::weak_ptr<remote> const weak = topics_;
        if (!on_gap) {
            on_gap = [&topics = *topics_, of = std::string{prefix}](data::topic_gap const& gap) {
                topics.call([&](pubsub& p) { p.report_gap(of, gap); });
            };
        }
        auto const handlers = std::make_shared<detail::topic_handlers>(detail::topic_handlers{
            std::move(on_message), std::move(on_gap), topics_->exception_reporter(detail::handler_name(prefix))});
        auto const on_batch = [handlers, weak, to_poll = topics_->to_poll()](topic_batch const& batch) {
            to_poll([handlers, weak, batch] { handlers->call(batch, [&] { return !weak.expired(); }); });
        };
        auto made = topics_->call([&](pubsub& p) { return p.subscribe_batches(prefix, on_batch); });
        if (!made) return made;
        return remote::wrap(topics_, std::move(*made), [handlers] { handlers->has_ended = true; });
    }
    [[nodiscard]] result<void> publish(std::string_view topic, payload_view payload,
                                       duration timeout = std::chrono::seconds{5}) {
        return topics_->call([&](pubsub& p) { return p.publish(topic, payload, timeout); });
    }
    [[nodiscard]] result<void> publish_now(std::string_view topic, payload_view payload) {
        return topics_->call([&](pubsub& p) { return p.publish_now(topic, payload); });
    }
    [[nodiscard]] std::vector<node_id> subscribers(std::string_view topic) const {
        return topics_->call([&](pubsub& p) { return p.subscribers(topic); });
    }
    [[nodiscard]] data::topic_counters counters() const {
        return topics_->call([](pubsub& p) { return p.counters(); });
    }
    /// @}
    /// @cond
    template <typename OnMessage, typename OnGap = pubsub::gap_handler>
        requires detail::NotPlainHandler<OnMessage, data::topic_message const&> ||
                 detail::NotPlainHandler<OnGap, data::topic_gap const&>
    result<subscription> subscribe(std::string_view, OnMessage, OnGap = {}) {
        if constexpr (detail::NotPlainHandler<OnMessage, data::topic_message const&>)
            detail::reject_handler<OnMessage, data::topic_message const&>();
        else
            detail::reject_handler<OnGap, data::topic_gap const&>();
    }
    /// @endcond

private:
    using remote = detail::on_node_thread<Node, pubsub>;

    explicit basic_thread_pubsub(std::shared_ptr<remote> made) noexcept : topics_{std::move(made)} {}

    std::shared_ptr<remote> topics_;
};
/// A `pubsub` for a `net::node_thread`.
using thread_pubsub = basic_thread_pubsub<node>;

} // namespace net
PEERKIT_END_NAMESPACE

#endif
