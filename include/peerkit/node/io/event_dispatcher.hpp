// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Fans a node's events out to the application's handlers and subscriptions.
#ifndef PEERKIT_NODE_IO_EVENT_DISPATCHER_HPP
#define PEERKIT_NODE_IO_EVENT_DISPATCHER_HPP

#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/event.hpp>
#include <peerkit/gossip/member_changes.hpp>
#include <peerkit/gossip/member_query.hpp>
#include <peerkit/io/cancellation.hpp>
#include <peerkit/net/entry_watch.hpp>
#include <peerkit/net/event_channel.hpp>
#include <peerkit/net/subscription.hpp>
#include <peerkit/node/io/change_feed.hpp>
#include <peerkit/node/io/node_context.hpp>
#include <peerkit/node/io/node_logger.hpp>
#include <peerkit/node/io/subscription_queue.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// Fans events out in two phases: `enqueue` feeds the asynchronous consumers, and `call_handlers` then runs the
/// synchronous ones. A handler may add or remove handlers, or stop the node; none runs after a stop. `node_base`
/// documents each kind of consumer.
class event_dispatcher {
public:
    event_dispatcher(node_context& context, node_logger& logger) noexcept : context_{context}, logger_{logger} {}

    void set_event_handler(event_handler handler) { event_handler_ = shared_handler(std::move(handler)); }
    PEERKIT_DECL void set_entry_handler(std::string_view prefix, entry_handler handler);
    PEERKIT_DECL void set_changes_handler(changes_handler handler, gossip::member_changes::options const& options);
    /// Calls `handler` now, and then whenever the members that match the query have changed.
    [[nodiscard]] PEERKIT_DECL subscription watch(gossip::member_query query, std::function<void()> handler,
                                                  gossip::member_changes::options const& options);
    [[nodiscard]] event_listener add_listener(event_handler handler) { return add(listeners_, std::move(handler)); }
    [[nodiscard]] event_listener add_self_listener(event_handler handler) {
        return add(self_listeners_, std::move(handler));
    }
    [[nodiscard]] PEERKIT_DECL event_subscription subscribe(std::size_t capacity);

    /// Counts an event and queues it for subscriptions and change feeds. Runs no application code.
    PEERKIT_DECL void enqueue(gossip::event const& event);
    /// Calls the listeners, the event handler and the entry handlers, in that order. The caller keeps the node alive.
    void call_handlers(gossip::event const& event) {
        call_each(listeners_, event);
        if (auto const handler = event_handler_; handler && !context_.stopped()) (*handler)(event);
        if (!context_.stopped()) call_entry_handlers(event);
    }
    /// Tells the self listeners that this node's description or entries are about to change. The caller keeps the node
    /// alive.
    PEERKIT_DECL void before_own_change(gossip::event_kind kind);
    /// Tells only the watches of a change to this node. Runs no application code.
    PEERKIT_DECL void tell_watches(gossip::event_kind kind);
    [[nodiscard]] std::uint64_t count(gossip::event_kind kind) const noexcept {
        return counts_[static_cast<std::size_t>(kind)];
    }

    /// Closes the subscriptions and change feeds when the node stops.
    PEERKIT_DECL void close();
    /// Destroys the application's handlers.
    PEERKIT_DECL void clear() noexcept;

private:
    using listener_list = std::vector<std::weak_ptr<event_handler const>>;
    struct entry_watcher {
        std::string prefix;
        entry_handler handler;
    };

    [[nodiscard]] PEERKIT_DECL event_listener add(listener_list& listeners, event_handler handler);
    [[nodiscard]] PEERKIT_DECL std::shared_ptr<change_feed> add_feed(change_feed::handler handler,
                                                                     gossip::member_changes::options const& options,
                                                                     change_feed::filter is_update);
    PEERKIT_DECL void close_feeds();
    PEERKIT_DECL void call_each(listener_list& listeners, gossip::event const& event);
    void drop_expired(listener_list& listeners) const noexcept {
        if (dispatch_depth_ == 0) std::erase_if(listeners, [](auto const& weak) { return weak.expired(); });
    }
    /// Skips an event that a newer version of the entry has already superseded, or whose owner has departed.
    PEERKIT_DECL void call_entry_handlers(gossip::event const& event);
    /// Reports every entry of a member that has departed as erased, or those of one that is back as changed.
    PEERKIT_DECL void report_all_entries(node_id const& owner, bool as_erased);
    /// Calls the handlers whose prefix matches, in the order in which they were set. Those that are set or removed
    /// meanwhile count from the next call on.
    PEERKIT_DECL void report_entry(entry_change const& change);

    node_context& context_;
    node_logger& logger_;
    std::array<std::uint64_t, gossip::event_kind_count> counts_{}; ///< so far, by kind
    listener_list listeners_, self_listeners_;
    unsigned dispatch_depth_ = 0; ///< while nonzero, the lists are being iterated and must not shrink
    std::shared_ptr<event_handler const> event_handler_;
    std::vector<std::shared_ptr<entry_watcher>> entries_;
    std::set<node_id> departed_; ///< the owners whose entries are hidden from `entries_`
    /// The entries that were reported on their owner's return, whose own events may still have been queued then.
    std::map<node_id, std::set<std::pair<std::uint64_t, std::size_t>>> replayed_;
    std::vector<std::weak_ptr<event_channel>> queues_;
    std::vector<std::shared_ptr<change_feed>> feeds_;
    std::shared_ptr<change_feed> changes_; ///< the feed of `set_changes_handler`
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/node/io/event_dispatcher.ipp>
#endif

#endif
