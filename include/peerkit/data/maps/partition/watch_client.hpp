// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Watches a key prefix across all primaries of a partitioned map.
#ifndef PEERKIT_DATA_MAPS_PARTITION_WATCH_CLIENT_HPP
#define PEERKIT_DATA_MAPS_PARTITION_WATCH_CLIENT_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/data/detail/group.hpp>
#include <peerkit/data/maps/partition/placement.hpp>
#include <peerkit/data/maps/scan_messages.hpp>
#include <peerkit/detail/config.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// List-and-watch: a watcher opens a session with each primary, lists the existing keys and polls for changes.
///
/// A session has at most one request in flight, so each response is newer than the last. After a failure or a view
/// change, a new session lists the keys again. Comparing them with hashes of the values already reported reveals what
/// changed in between.
class watch_client {
public:
    static constexpr std::size_t max_watchers = 256;
    /// Must not re-enter the machine.
    using handler = std::function<void(std::string_view key, std::optional<std::string> const& value)>;

    /// @param max_bytes limits the memory for reported keys, across all watchers
    watch_client(group& participants, placement const& layout, std::size_t max_bytes) noexcept
        : group_{participants}, placement_{layout}, max_bytes_{max_bytes} {}

    /// Returns the new watcher's id. `on_listed` is called once, after all existing keys have been reported.
    [[nodiscard]] PEERKIT_DECL result<std::uint64_t> add(std::string_view prefix, handler on_change,
                                                         std::function<void()> on_listed = {});
    PEERKIT_DECL void remove(std::uint64_t watcher_id);
    /// A watcher sends no requests until each `pause` has had its `resume`. Responses in flight are still reported.
    PEERKIT_DECL void pause(std::uint64_t watcher_id);
    PEERKIT_DECL void resume(std::uint64_t watcher_id);
    /// Replaces all sessions at the start of a handoff round.
    PEERKIT_DECL void restart();
    PEERKIT_DECL void handle(group::request const& request, msg::wake_watcher_request const& message);
    PEERKIT_DECL void on_tick();
    PEERKIT_DECL void stop();
    [[nodiscard]] PEERKIT_DECL std::string_view check_invariants() const;

private:
    static constexpr std::size_t max_in_flight = 32;
    static constexpr duration request_timeout = std::chrono::seconds{10};
    /// Keeps an idle session open, and bounds the delay after a lost wake-up.
    static constexpr duration poll_interval = std::chrono::seconds{5};
    static constexpr duration log_interval = std::chrono::minutes{1};

    struct session_state {
        std::uint64_t token = 0;
        std::uint64_t id = 0;                     ///< 0 if the session needs to be opened
        std::optional<std::string> list_cursor{}; ///< nullopt once the listing is complete
        time_point next_poll{};
        time_point next_request = never; ///< its time in `schedule_`; `never` while a request is in flight
        bool last_was_list = false;
        unsigned failures = 0;
    };
    struct reported_value {
        std::uint64_t hash;
        std::size_t partition;
    };
    struct watcher_state {
        std::string prefix;
        handler on_change;
        std::function<void()> on_listed;
        std::map<node_id, session_state> sessions{};
        std::map<std::string, reported_value, std::less<>> reported{};
        bool has_overflowed = false; ///< `reported` lacks some keys because of the memory limit
        std::size_t pauses = 0;
    };
    struct session_key {
        std::uint64_t watcher_id;
        node_id primary;
        friend auto operator<=>(session_key const&, session_key const&) = default;
    };

    [[nodiscard]] static std::size_t cost_of(std::string_view key) noexcept { return key.size() + 96; }
    [[nodiscard]] PEERKIT_DECL session_state* find(session_key const& key);
    PEERKIT_DECL void reset_sessions(std::uint64_t watcher_id, watcher_state& watcher);
    PEERKIT_DECL void schedule(session_key const& key, session_state& session, time_point when);
    PEERKIT_DECL void send_request(session_key const& key, session_state& session);
    PEERKIT_DECL void on_page(session_key const& key, session_state& session, result<byte_view> const& body);
    /// Reports as erased the primary's keys that fall within a listed page's range but are not on it.
    PEERKIT_DECL void report_missing(watcher_state& watcher, node_id const& primary, std::string_view first,
                                     msg::key_page const& page);
    /// Calls the watcher's handler, unless it has already seen this state of the key.
    PEERKIT_DECL void report(watcher_state& watcher, std::string const& key, std::optional<std::string> const& value);
    PEERKIT_DECL void log_rate_limited(error const& reason, std::string const& problem);

    group& group_;
    placement const& placement_;
    std::size_t max_bytes_, used_bytes_ = 0;
    std::map<std::uint64_t, watcher_state> watchers_;
    std::set<std::pair<time_point, session_key>> schedule_;
    std::uint64_t last_id_ = 0; ///< shared by watchers and sessions
    std::size_t in_flight_ = 0;
    time_point next_log_ = time_point::min();
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/maps/partition/watch_client.ipp>
#endif

#endif
