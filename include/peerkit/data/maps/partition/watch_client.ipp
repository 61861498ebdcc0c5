// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/maps/partition/watch_client.hpp.
#ifndef PEERKIT_DATA_MAPS_PARTITION_WATCH_CLIENT_IPP
#define PEERKIT_DATA_MAPS_PARTITION_WATCH_CLIENT_IPP

#include <peerkit/core/limits.hpp>
#include <peerkit/data/maps/partition/retry.hpp>
#include <peerkit/data/maps/partition/watch_client.hpp>

#include <algorithm>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

PEERKIT_DECL result<std::uint64_t> watch_client::add(std::string_view prefix, handler on_change,
                                                     std::function<void()> on_listed) {
    if (prefix.size() > most_key) return fail_over_limit(data_error::key_too_long, prefix.size(), most_key);
    if (watchers_.size() == max_watchers)
        return fail_over_limit(data_error::too_many_watchers, max_watchers + 1, max_watchers);
    auto& [id, watcher] =
        *watchers_.emplace(++last_id_, watcher_state{std::string{prefix}, std::move(on_change), std::move(on_listed)})
             .first;
    reset_sessions(id, watcher);
    return id;
}

PEERKIT_DECL void watch_client::remove(std::uint64_t watcher_id) {
    auto const removed = watchers_.extract(watcher_id);
    if (!removed) return;
    for (auto const& [key, value] : removed.mapped().reported) used_bytes_ -= cost_of(key);
    for (auto const& [primary, session] : removed.mapped().sessions) {
        schedule_.erase({session.next_request, {watcher_id, primary}});
        if (session.id == 0) continue;
        // Best effort: the primary also closes idle sessions.
        msg::poll_changes_request const request{msg::watch_step::close, watcher_id, session.id};
        group_.send(primary, session.token, request, request_timeout, [](auto const&) {});
    }
}

PEERKIT_DECL void watch_client::pause(std::uint64_t watcher_id) {
    if (auto const found = watchers_.find(watcher_id); found != watchers_.end()) ++found->second.pauses;
}

PEERKIT_DECL void watch_client::resume(std::uint64_t watcher_id) {
    auto const found = watchers_.find(watcher_id);
    if (found == watchers_.end() || --found->second.pauses != 0) return;
    // `on_tick` has unscheduled the sessions that fell due during the pause.
    for (auto& [primary, session] : found->second.sessions) {
        if (session.next_request != never) schedule({watcher_id, primary}, session, session.next_request);
    }
}

PEERKIT_DECL void watch_client::restart() {
    schedule_.clear();
    for (auto& [id, watcher] : watchers_) reset_sessions(id, watcher);
}

PEERKIT_DECL void watch_client::handle(group::request const& request, msg::wake_watcher_request const& message) {
    group_.respond(request.id, msg::empty_response{});
    session_key const key{message.watcher_id, request.from};
    session_state* const session = find(key);
    if (session == nullptr || session->id == 0) return;
    // A wake-up can overtake a response, in which case `on_page` schedules the poll.
    session->next_poll = time_point::min();
    if (session->next_request != never) schedule(key, *session, group_.node().now());
}

PEERKIT_DECL void watch_client::on_tick() {
    while (!schedule_.empty() && in_flight_ < max_in_flight) {
        auto const [when, key] = *schedule_.begin();
        if (when > group_.node().now()) return group_.node().wake_at(when);
        schedule_.erase(schedule_.begin());
        if (watchers_.at(key.watcher_id).pauses == 0) send_request(key, *find(key));
    }
}

PEERKIT_DECL void watch_client::stop() {
    schedule_.clear();
    watchers_.clear();
}

PEERKIT_DECL std::string_view watch_client::check_invariants() const {
    std::size_t cost = 0, scheduled = 0, awaiting_response = 0;
    for (auto const& [id, watcher] : watchers_) {
        for (auto const& [key, value] : watcher.reported) cost += cost_of(key);
        std::vector<storage_node> watched;
        for (auto const& [primary, session] : watcher.sessions) {
            watched.push_back({primary, session.token});
            if (session.next_request == never)
                ++awaiting_response;
            else if (schedule_.contains({session.next_request, {id, primary}}))
                ++scheduled;
            else if (watcher.pauses == 0)
                return "a watch session is neither scheduled nor awaiting a response";
        }
        if (watched != placement_.primaries()) return "a watcher does not have one session per primary";
    }
    if (scheduled != schedule_.size()) return "the watch schedule has a stale entry";
    // The requests of replaced sessions may still be in flight.
    if (awaiting_response > in_flight_ || in_flight_ > max_in_flight)
        return "the count of watch requests in flight is wrong";
    if (cost != used_bytes_ || cost > max_bytes_) return "the memory accounting of watchers is wrong";
    return {};
}

PEERKIT_DECL watch_client::session_state* watch_client::find(session_key const& key) {
    auto const watcher = watchers_.find(key.watcher_id);
    if (watcher == watchers_.end()) return nullptr;
    auto const session = watcher->second.sessions.find(key.primary);
    return session != watcher->second.sessions.end() ? &session->second : nullptr;
}

PEERKIT_DECL void watch_client::reset_sessions(std::uint64_t watcher_id, watcher_state& watcher) {
    watcher.sessions.clear();
    for (storage_node const& primary : placement_.primaries()) {
        session_state& session = watcher.sessions[primary.id];
        session.token = primary.token;
        schedule({watcher_id, primary.id}, session, group_.node().now());
    }
}

PEERKIT_DECL void watch_client::schedule(session_key const& key, session_state& session, time_point when) {
    schedule_.erase({session.next_request, key});
    session.next_request = when;
    schedule_.emplace(when, key);
    group_.node().wake_at(when);
}

PEERKIT_DECL void watch_client::send_request(session_key const& key, session_state& session) {
    time_point const now = group_.node().now();
    // Open before listing, so that the primary records every change that the listing could miss.
    bool const must_open = session.id == 0;
    if (must_open) {
        session.id = ++last_id_;
        session.list_cursor.emplace();
    }
    // When a page and a poll are both due they alternate, so that neither starves the other.
    bool const is_list = !must_open && session.list_cursor && (session.next_poll > now || !session.last_was_list);
    session.last_was_list = is_list;
    session.next_request = never;
    ++in_flight_;

    auto const on_response = [this, key, id = session.id](result<byte_view> const& body) {
        --in_flight_;
        group_.node().wake_at(group_.node().now());
        session_state* const current = find(key);
        if (current != nullptr && current->id == id) on_page(key, *current, body);
    };
    std::string const& prefix = watchers_.at(key.watcher_id).prefix;
    if (is_list) {
        constexpr std::uint64_t no_limit = limits::payload; // more keys than any page can hold
        msg::list_keys_request const request{placement_.view(), prefix, *session.list_cursor, no_limit};
        return group_.send(key.primary, session.token, request, request_timeout, on_response);
    }
    session.next_poll = now + poll_interval;
    msg::poll_changes_request const request{.step = must_open ? msg::watch_step::open : msg::watch_step::poll,
                                            .watcher_id = key.watcher_id,
                                            .session_id = session.id,
                                            .view = placement_.view(),
                                            .token = group_.token(),
                                            .prefix = prefix};
    group_.send(key.primary, session.token, request, request_timeout, on_response);
}

PEERKIT_DECL void watch_client::on_page(session_key const& key, session_state& session, result<byte_view> const& body) {
    watcher_state& watcher = watchers_.at(key.watcher_id);
    time_point const now = group_.node().now();
    std::string_view const first = session.last_was_list ? std::string_view{*session.list_cursor} : std::string_view{};
    auto const page = group::parse<msg::key_page>(body, watcher.prefix, first);
    if (!page) {
        if (is_permanent(page.error()) || page.error() == data_error::too_many_watchers)
            log_rate_limited(page.error(),
                             "cannot receive changes from node " + group_.node().display_name(key.primary));
        session.id = 0; // a lost response may have carried changes
                        // A handoff can take minutes, and every session waits for it.
        return schedule(key, session, now + retry_backoff(session.failures++, max_background_backoff));
    }
    if (session.last_was_list) {
        session.failures = 0;
        report_missing(watcher, key.primary, first, *page);
        session.list_cursor = page->has_more ? std::optional{msg::key_after(page->entries.back().key)} : std::nullopt;
    } else if (page->has_more) {
        session.next_poll = now;
    }
    for (msg::key_page::entry const& entry : page->entries) report(watcher, entry.key, entry.value);
    auto const is_listed = [](auto const& entry) { return entry.second.id != 0 && !entry.second.list_cursor; };
    if (watcher.on_listed && std::ranges::all_of(watcher.sessions, is_listed))
        std::exchange(watcher.on_listed, nullptr)();
    schedule(key, session, session.list_cursor ? now : std::max(now, session.next_poll));
}

PEERKIT_DECL void watch_client::report_missing(watcher_state& watcher, node_id const& primary, std::string_view first,
                                               msg::key_page const& page) {
    auto listed = page.entries.begin();
    for (auto it = watcher.reported.lower_bound(first); it != watcher.reported.end();) {
        // `report` erases the entry, so advance first and pass it a copy of the key.
        auto const& [key, value] = *it++;
        while (listed != page.entries.end() && listed->key < key) ++listed;
        if (listed == page.entries.end() && page.has_more) return;
        bool const is_listed = listed != page.entries.end() && listed->key == key;
        if (!is_listed && placement_.owners(value.partition).front().id == primary)
            report(watcher, std::string{key}, std::nullopt);
    }
}

PEERKIT_DECL void watch_client::report(watcher_state& watcher, std::string const& key,
                                       std::optional<std::string> const& value) {
    auto const previous = watcher.reported.find(key);
    bool const is_known = previous != watcher.reported.end();
    std::uint64_t const hash = value ? hash_of({*value}) : 0;
    if (is_known && value) {
        if (previous->second.hash == hash) return;
        previous->second.hash = hash;
    } else if (is_known) {
        used_bytes_ -= cost_of(key);
        watcher.reported.erase(previous);
    } else if (!value) {
        // After an overflow, the handler may have seen a key that was not recorded.
        if (!watcher.has_overflowed) return;
    } else if (used_bytes_ + cost_of(key) <= max_bytes_) {
        used_bytes_ += cost_of(key);
        watcher.reported.emplace(key, reported_value{hash, partition_of(key)});
    } else {
        watcher.has_overflowed = true;
        log_rate_limited({data_error::map_full, max_bytes_},
                         "cannot track all its keys and may miss deletions during rebalancing");
    }
    watcher.on_change(key, value);
}

PEERKIT_DECL void watch_client::log_rate_limited(error const& reason, std::string const& problem) {
    if (group_.node().now() < next_log_) return;
    next_log_ = group_.node().now() + log_interval;
    group_.node().notify(reason, "a watcher of " + group_.node().topic() + ' ' + problem + ": " + reason.message());
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
