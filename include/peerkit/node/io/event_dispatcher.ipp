// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Event fan-out, safe against handlers that re-enter the node.
#ifndef PEERKIT_NODE_IO_EVENT_DISPATCHER_IPP
#define PEERKIT_NODE_IO_EVENT_DISPATCHER_IPP

#include <peerkit/node/io/event_dispatcher.hpp>
#include <peerkit/node/io/watched_members.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

PEERKIT_DECL void event_dispatcher::set_entry_handler(std::string_view prefix, entry_handler handler) {
    std::erase_if(entries_, [&](auto const& watcher) { return watcher->prefix == prefix; });
    if (handler)
        entries_.push_back(std::make_shared<entry_watcher>(entry_watcher{std::string{prefix}, std::move(handler)}));
}

PEERKIT_DECL void event_dispatcher::set_changes_handler(changes_handler handler,
                                                        gossip::member_changes::options const& options) {
    if (auto const previous = std::exchange(changes_, nullptr)) previous->close();
    if (handler) changes_ = add_feed(std::move(handler), options, nullptr);
}

PEERKIT_DECL subscription event_dispatcher::watch(gossip::member_query query, std::function<void()> handler,
                                                  gossip::member_changes::options const& options) {
    if (context_.stopped()) return {};
    auto const members = std::make_shared<watched_members>(context_.logic(), std::move(query));
    auto const shared = std::make_shared<std::function<void()>>(std::move(handler));
    auto on_batch = [members, shared](std::span<gossip::member_change const> batch) {
        if (members->update(batch)) (*shared)();
    };
    subscription closer{[feed = std::weak_ptr{add_feed(std::move(on_batch), options, members->filter())}] {
        if (auto const open = feed.lock()) open->close();
    }};
    (*shared)();
    return closer;
}

PEERKIT_DECL std::shared_ptr<change_feed> event_dispatcher::add_feed(change_feed::handler handler,
                                                                     gossip::member_changes::options const& options,
                                                                     change_feed::filter is_update) {
    auto guarded = [stop = context_.stopping(),
                    handler = std::move(handler)](std::span<gossip::member_change const> batch) {
        stop_on_exception(stop, [&] { handler(batch); });
    };
    std::erase_if(feeds_, [](auto const& feed) { return feed->is_closed(); });
    return feeds_.emplace_back(
        std::make_shared<change_feed>(context_.executor(), std::move(guarded), options, is_update));
}

PEERKIT_DECL void event_dispatcher::close_feeds() {
    for (auto const& feed : std::exchange(feeds_, {})) feed->close();
}

PEERKIT_DECL event_subscription event_dispatcher::subscribe(std::size_t capacity) {
    auto const queue = std::make_shared<event_channel>(
        context_.executor(), event_capacity::for_members(context_.tunables().max_members, capacity));
    if (context_.stopped())
        queue->close();
    else
        queues_.push_back(queue);
    return event_subscription{queue};
}

PEERKIT_DECL void event_dispatcher::enqueue(gossip::event const& event) {
    ++counts_[static_cast<std::size_t>(event.kind)];
    std::erase_if(queues_, [&](std::weak_ptr<event_channel> const& weak) {
        auto const queue = weak.lock();
        if (queue) queue->push(event);
        return !queue;
    });
    for (auto const& feed : feeds_) {
        if (!feed->is_closed()) feed->push(event);
    }
}

PEERKIT_DECL void event_dispatcher::before_own_change(gossip::event_kind kind) {
    tell_watches(kind);
    if (self_listeners_.empty() || !context_.check_running()) return;
    gossip::event event;
    event.kind = kind;
    event.subject = context_.logic().id();
    context_.guarded([&] { call_each(self_listeners_, event); });
}

PEERKIT_DECL void event_dispatcher::tell_watches(gossip::event_kind kind) {
    for (auto const& feed : feeds_) {
        if (!feed->is_closed() && feed != changes_) feed->push({.kind = kind, .subject = context_.logic().id()});
    }
}

PEERKIT_DECL void event_dispatcher::close() {
    for (auto const& weak : std::exchange(queues_, {})) {
        if (auto const queue = weak.lock()) queue->close();
    }
    close_feeds();
}

PEERKIT_DECL void event_dispatcher::clear() noexcept {
    event_handler_.reset();
    entries_.clear();
    close_feeds();
    listeners_.clear();
    self_listeners_.clear();
}

PEERKIT_DECL event_listener event_dispatcher::add(listener_list& listeners, event_handler handler) {
    drop_expired(listeners);
    auto listener = shared_handler(std::move(handler));
    if (listener) listeners.push_back(listener);
    return listener;
}

PEERKIT_DECL void event_dispatcher::call_each(listener_list& listeners, gossip::event const& event) {
    ++dispatch_depth_;
    at_exit const on_exit{[&] {
        --dispatch_depth_;
        drop_expired(listeners);
    }};
    for (std::size_t i = 0; i < listeners.size() && !context_.stopped(); ++i) { // a listener may add others
        if (auto const listener = listeners[i].lock()) (*listener)(event);
    }
}

/// Two sessions of an owner can give the same version to different entries.
[[nodiscard]] inline std::pair<std::uint64_t, std::size_t> fingerprint_of(wire::entry_view const& entry) {
    return {entry.version(), std::hash<std::string_view>{}(as_text(entry.bytes()))};
}

PEERKIT_DECL void event_dispatcher::call_entry_handlers(gossip::event const& event) {
    using enum gossip::event_kind;
    node_id const& owner = event.subject;
    if (event.kind == member_dead || event.kind == member_left || event.kind == member_removed) replayed_.erase(owner);
    if (event.kind == member_removed) departed_.erase(owner);
    if (event.kind == member_up && departed_.erase(owner) != 0) report_all_entries(owner, false);
    if ((event.kind == member_dead || event.kind == member_left) && departed_.insert(owner).second)
        report_all_entries(owner, true);
    bool const erased = event.kind == entry_erased;
    if (!erased && event.kind != entry_changed) return;
    // A member that had departed before this node heard of it raises no event of its own.
    auto const member = context_.logic().engine().find(owner);
    if (!erased && member && member->state() > membership::member_state::suspect) departed_.insert(owner);
    if (entries_.empty() || departed_.contains(owner)) return;
    auto const entry = context_.logic().get(owner, event.key.view());
    if (erased ? entry.has_value() : !entry || entry->version() != event.version) return;
    auto const replayed = replayed_.find(owner);
    if (entry && replayed != replayed_.end() && replayed->second.erase(fingerprint_of(*entry)) != 0) return;
    std::vector<std::byte> value; // a copy, because the handler may modify the entry table
    if (entry) value.assign(entry->value().begin(), entry->value().end());
    report_entry({owner, event.key.view(), value, event.version, erased});
}

PEERKIT_DECL void event_dispatcher::report_all_entries(node_id const& owner, bool as_erased) {
    if (entries_.empty()) return;
    std::vector<entry_info> copies;
    context_.logic().for_each_entry(owner, [&](wire::entry_view const& entry) {
        if (!as_erased) replayed_[owner].insert(fingerprint_of(entry));
        byte_view const value = as_erased ? byte_view{} : entry.value();
        copies.push_back({owner, std::string{entry.key()}, {value.begin(), value.end()}, entry.version()});
    });
    for (entry_info const& entry : copies) report_entry({owner, entry.key, entry.value, entry.version, as_erased});
}

PEERKIT_DECL void event_dispatcher::report_entry(entry_change const& change) {
    auto const watchers = entries_;
    for (auto const& watcher : watchers) {
        if (context_.stopped() || !change.key.starts_with(watcher->prefix)) continue;
        logger_.call_and_log_exception([&] { return "the handler for entry \"" + std::string{change.key} + '"'; },
                                       [&] { watcher->handler(change); });
    }
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
