// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Passes a node's events to the functions and subscriptions of the application.
#ifndef PEERKIT_NET_DETAIL_NODE_EVENT_DISPATCHER_HPP
#define PEERKIT_NET_DETAIL_NODE_EVENT_DISPATCHER_HPP

#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/event.hpp>
#include <peerkit/gossip/member_changes.hpp>
#include <peerkit/net/cancellation.hpp>
#include <peerkit/net/detail/node/change_feed.hpp>
#include <peerkit/net/detail/node/node_context.hpp>
#include <peerkit/net/detail/node/node_logger.hpp>
#include <peerkit/net/detail/node/subscription_queue.hpp>
#include <peerkit/net/entry_watch.hpp>
#include <peerkit/net/event_channel.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// All who follow the events of a node. `node_base` has the contract of each kind.
class event_dispatcher {
public:
    event_dispatcher(node_context& context, node_logger& notices) noexcept : context_{context}, notices_{notices} {}

    void set_event_handler(event_handler handler) { event_handler_ = shared_handler(std::move(handler)); }
    void set_entry_handler(std::string_view prefix, entry_handler handler) { entries_.set(prefix, std::move(handler)); }
    PEERKIT_DECL void set_changes_handler(changes_handler handler, gossip::member_changes::options const& options);
    [[nodiscard]] event_listener add_listener(event_handler handler) { return add(listeners_, std::move(handler)); }
    [[nodiscard]] event_listener add_self_listener(event_handler handler) {
        return add(self_listeners_, std::move(handler));
    }
    [[nodiscard]] PEERKIT_DECL event_subscription subscribe(std::size_t most);

    /// Counts an event, and gives it to those who read it later. This calls no function of the application.
    PEERKIT_DECL void enqueue(gossip::event const& event);
    /// Calls the functions of the application with an event. The caller keeps the node alive.
    void call_handlers(gossip::event const& event) {
        call_each(listeners_, event);
        if (auto const handler = event_handler_; handler && !context_.stopped()) (*handler)(event);
        if (!context_.stopped()) call_entry_handlers(event);
    }
    /// The application is about to change this node's description or entries. The caller keeps the node alive.
    PEERKIT_DECL void before_own_change(gossip::event_kind kind);
    [[nodiscard]] std::uint64_t count(gossip::event_kind kind) const noexcept {
        return counts_[static_cast<std::size_t>(kind)];
    }

    /// Ends the subscriptions, because the node stops.
    PEERKIT_DECL void close();
    /// Destroys the functions of the application.
    PEERKIT_DECL void clear() noexcept;

private:
    using listener_list = std::vector<std::weak_ptr<event_handler const>>;

    [[nodiscard]] PEERKIT_DECL event_listener add(listener_list& to, event_handler handler);
    PEERKIT_DECL void call_each(listener_list& listeners, gossip::event const& event);
    void drop_expired(listener_list& listeners) const noexcept {
        if (calls_under_way_ == 0) std::erase_if(listeners, [](auto const& weak) { return weak.expired(); });
    }
    /// Of two versions that came together, only the last one is reported.
    PEERKIT_DECL void call_entry_handlers(gossip::event const& event);

    node_context& context_;
    node_logger& notices_;
    std::array<std::uint64_t, gossip::event_kind_count> counts_{}; ///< so far, by kind
    listener_list listeners_, self_listeners_;
    unsigned calls_under_way_ = 0; ///< meanwhile, listeners keep their places in the lists
    std::shared_ptr<event_handler const> event_handler_;
    entry_watch entries_;
    std::vector<std::weak_ptr<event_channel>> queues_;
    std::shared_ptr<change_feed> changes_;
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/net/impl/node/event_dispatcher.ipp>
#endif

#endif
