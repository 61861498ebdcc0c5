// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/maps/partition/watch_server.hpp.
#ifndef PEERKIT_DATA_MAPS_PARTITION_WATCH_SERVER_IPP
#define PEERKIT_DATA_MAPS_PARTITION_WATCH_SERVER_IPP

#include <peerkit/data/maps/partition/watch_server.hpp>

#include <algorithm>
#include <iterator>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

PEERKIT_DECL void watch_server::handle(group::request const& request, msg::poll_changes_request const& message) {
    watcher_key const watcher{request.from, message.watcher_id};
    if (message.step == msg::watch_step::open) return open(request.id, watcher, message);

    // A delayed poll from an earlier session must not drain the current one.
    auto const found = sessions_.find(watcher);
    if (found == sessions_.end() || found->second.id != message.session_id)
        return group_.reject(request.id, data_error::other_run);
    if (message.step == msg::watch_step::poll) return send_changes(request.id, found->second);
    found->second.needs_waking = false;
    close(found);
    group_.respond(request.id, msg::empty_response{});
}

PEERKIT_DECL void watch_server::on_changed(std::string_view key) {
    if (sessions_.empty()) return;
    auto const tickets = by_prefix_.matching(key);
    if (tickets.empty() || !placement_.is_primary(partition_of(key))) return;
    for (auto const& ticket : tickets) {
        auto& [watcher, session] = *sessions_.find(*ticket.lock());
        if (!session.dirty_keys.emplace(key).second) continue;
        session.dirty_bytes += cost_of(key);
        dirty_bytes_ += cost_of(key);
        wake(watcher, session);
    }
    // Writes never wait for a watcher, so evict the one that is furthest behind.
    while (dirty_bytes_ > max_dirty_bytes)
        close(std::ranges::max_element(sessions_, {}, [](auto const& entry) { return entry.second.dirty_bytes; }));
}

PEERKIT_DECL void watch_server::restart() {
    while (!sessions_.empty()) close(sessions_.begin());
}

PEERKIT_DECL void watch_server::on_tick() {
    if (sessions_.empty()) return;
    time_point const now = group_.node().now();
    if (now < next_sweep_) return;
    next_sweep_ = now + sweep_interval;
    for (auto it = sessions_.begin(); it != sessions_.end();)
        it = now - it->second.last_poll > idle_timeout ? close(it) : std::next(it);
}

PEERKIT_DECL std::string_view watch_server::check_invariants() const {
    if (!sessions_.empty() && !handoff_.check_listable(placement_.view()))
        return "a watch session is open on an incomplete primary";
    std::size_t total = 0;
    for (auto const& [watcher, session] : sessions_) {
        if (session.ticket.expired()) return "a watch session is missing from the prefix index";
        if (session.needs_waking && !session.dirty_keys.empty()) return "a watcher was not woken for a change";
        std::size_t cost = 0;
        for (std::string const& key : session.dirty_keys) {
            if (!key.starts_with(session.prefix) || !placement_.is_primary(partition_of(key)))
                return "a watch session has a key outside its prefix or partitions";
            cost += cost_of(key);
        }
        if (cost != session.dirty_bytes) return "the memory accounting of a watch session is wrong";
        total += cost;
    }
    if (total != dirty_bytes_ || total > max_dirty_bytes) return "the total size of the watch sessions is wrong";
    return {};
}

PEERKIT_DECL void watch_server::open(gossip::request_id id, watcher_key const& watcher,
                                     msg::poll_changes_request const& message) {
    if (auto const listable = handoff_.check_listable(message.view); !listable)
        return group_.reject(id, listable.error());
    if (auto const previous = sessions_.find(watcher); previous != sessions_.end()) close(previous);
    if (sessions_.size() >= max_sessions) return group_.reject(id, {data_error::too_many_watchers, max_sessions});
    std::string prefix{message.prefix};
    auto ticket = by_prefix_.add(prefix, watcher);
    session_state session{message.session_id, message.token, std::move(prefix), std::move(ticket)};
    send_changes(id, sessions_.emplace(watcher, std::move(session)).first->second);
}

PEERKIT_DECL void watch_server::send_changes(gossip::request_id id, session_state& session) {
    msg::key_page_builder page{group::begin_response()};
    auto& keys = session.dirty_keys;
    // Resume after the previous page, so that hot keys cannot starve those that sort after them.
    auto key = keys.lower_bound(session.cursor);
    if (key == keys.end()) key = keys.begin();
    // Keys are removed without an acknowledgement: a watcher that misses a response opens a new session.
    for (; key != keys.end(); key = keys.erase(key)) {
        if (!page.add(*key, presence_.read(store_.find(partition_of(*key)), {*key}))) break;
        session.dirty_bytes -= cost_of(*key);
        dirty_bytes_ -= cost_of(*key);
    }
    session.cursor = key != keys.end() ? *key : std::string{};
    session.last_poll = group_.node().now();
    session.needs_waking = keys.empty();
    group_.node().respond(id, page.finish(/*has_more=*/!keys.empty()));
}

PEERKIT_DECL void watch_server::wake(watcher_key const& watcher, session_state& session) {
    if (!std::exchange(session.needs_waking, false)) return;
    // Best effort: an idle watcher also polls periodically.
    auto const& [participant, watcher_id] = watcher;
    group_.send(participant, session.token, msg::wake_watcher_request{watcher_id}, wake_timeout,
                [](result<byte_view> const&) {});
}

PEERKIT_DECL watch_server::session_map::iterator watch_server::close(session_map::iterator position) {
    auto& [watcher, session] = *position;
    wake(watcher, session); // its poll then fails, which makes it reopen promptly
    dirty_bytes_ -= session.dirty_bytes;
    by_prefix_.remove(session.prefix, session.ticket);
    return sessions_.erase(position);
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
