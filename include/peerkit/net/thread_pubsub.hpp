// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A blocking wrapper around pubsub.
#ifndef PEERKIT_NET_THREAD_PUBSUB_HPP
#define PEERKIT_NET_THREAD_PUBSUB_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/data/io/on_node_thread.hpp>
#include <peerkit/data/pubsub/io/topic_handlers.hpp>
#include <peerkit/detail/config.hpp>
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

/// A blocking wrapper that runs a `pubsub` (at most once, in order per publisher) on the thread of a
/// `basic_node_thread`. Use the alias `net::thread_pubsub` with `net::node_thread`. It may outlive the node.
///
/// Handlers run in `poll` and cannot be coroutines. A batch is acknowledged only after they have run, so a thread that
/// publishes to its own subscriptions must keep polling.
///
/// @par Thread safety
/// All functions may be called from any thread. They block until the node's thread has completed them, and cannot be
/// cancelled. The exception is `publish_now`, which blocks only if that thread is a quarter of `queue_bytes` behind, or
/// while messages of `publish` are queued.
/// @par Example
/// @code
/// auto topics = net::or_throw(net::thread_pubsub::open(own_thread));
/// net::or_throw(topics.publish("scores/ann", "17"));
/// @endcode
template <typename Node>
class basic_thread_pubsub {
public:
    /// Blocking version of the `pubsub` function, with the same limits and errors.
    /// @{
    [[nodiscard]] static result<basic_thread_pubsub> open(basic_node_thread<Node>& thread,
                                                          data::topic_options const& options = {}) {
        auto opened = proxy::make(thread, [&](Node& local_node) {
            auto topics = pubsub::open(local_node, options);
            if (topics && local_node.check_accepting()) topics->enable_staging();
            return topics;
        });
        if (!opened) return fail(opened.error());
        (*opened)->call([inbox = (*opened)->thread()->inbox()](pubsub& inner) {
            inner.set_abandoned_check([inbox] { return !inbox->is_polled(); });
        });
        return basic_thread_pubsub{std::move(*opened)};
    }
    [[nodiscard]] result<subscription> subscribe(std::string_view prefix, pubsub::message_handler on_message,
                                                 pubsub::gap_handler on_gap = {}) {
        std::weak_ptr<proxy> const weak = topics_;
        if (!on_gap) {
            on_gap = [weak, prefix = std::string{prefix}](data::topic_gap const& gap) {
                if (auto const topics = weak.lock())
                    topics->call([&](pubsub& inner) { inner.report_gap(prefix, gap); });
            };
        }
        auto const handlers = std::make_shared<detail::topic_handlers>(
            std::move(on_message), std::move(on_gap), topics_->exception_reporter(detail::handler_name(prefix)));
        auto const queue = topics_->make_poll_queue();
        auto const on_batch = [handlers, weak, queue](topic_batch const& batch) {
            queue.push([handlers, weak, batch] { handlers->call(batch, [&] { return !weak.expired(); }); });
        };
        auto batches = topics_->call([&](pubsub& inner) { return inner.subscribe_batches(prefix, on_batch); });
        if (!batches) return batches;
        return proxy::wrap(topics_, std::move(*batches), queue, [handlers] { handlers->has_ended = true; });
    }
    [[nodiscard]] result<void> publish(std::string_view topic, payload_view payload,
                                       duration timeout = std::chrono::seconds{5}) {
        return topics_->call([&](pubsub& inner) { return inner.publish(topic, payload, timeout); });
    }
    [[nodiscard]] result<void> publish_now(std::string_view topic, payload_view payload) {
        if (!topics_->is_node_thread() && topics_->unsynchronised().try_stage(topic, payload)) return {};
        return topics_->call([&](pubsub& inner) { return inner.publish_after_staged(topic, payload); });
    }
    [[nodiscard]] std::vector<node_id> subscribers(std::string_view topic) const {
        return topics_->call([&](pubsub& inner) { return inner.subscribers(topic); });
    }
    [[nodiscard]] data::topic_counters counters() const {
        return topics_->call([](pubsub& inner) { return inner.counters(); });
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
    using proxy = detail::on_node_thread<Node, pubsub>;

    explicit basic_thread_pubsub(std::shared_ptr<proxy> opened) noexcept : topics_{std::move(opened)} {}

    std::shared_ptr<proxy> topics_;
};
/// A `pubsub` for a `net::node_thread`.
using thread_pubsub = basic_thread_pubsub<node>;

} // namespace net
PEERKIT_END_NAMESPACE

#endif
