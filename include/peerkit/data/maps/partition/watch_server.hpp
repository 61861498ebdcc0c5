// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tracks changed keys on a primary, for the participants that watch a partitioned map.
#ifndef PEERKIT_DATA_MAPS_PARTITION_WATCH_SERVER_HPP
#define PEERKIT_DATA_MAPS_PARTITION_WATCH_SERVER_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/data/detail/group.hpp>
#include <peerkit/data/detail/prefix_handlers.hpp>
#include <peerkit/data/maps/partition/handoff.hpp>
#include <peerkit/data/maps/partition/placement.hpp>
#include <peerkit/data/maps/replica/map_store.hpp>
#include <peerkit/data/maps/replica/presence.hpp>
#include <peerkit/data/maps/scan_messages.hpp>
#include <peerkit/detail/config.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

/// Keeps a set of dirty keys per watch session. A poll drains the set and returns the current values, so successive
/// changes to a key are coalesced. Once a watcher has caught up, the next change wakes it.
///
/// A session never skips a changed key. Whenever it might, it is closed, and the watcher lists the keys again.
class watch_server {
public:
    watch_server(group& participants, map_store const& store, presence const& visibility, placement const& layout,
                 handoff const& transfers) noexcept
        : group_{participants}, store_{store}, presence_{visibility}, placement_{layout}, handoff_{transfers} {}

    PEERKIT_DECL void handle(group::request const& request, msg::poll_changes_request const& message);
    PEERKIT_DECL void on_changed(std::string_view key);
    /// Closes all sessions at the start of a handoff round.
    PEERKIT_DECL void restart();
    PEERKIT_DECL void on_tick();
    [[nodiscard]] PEERKIT_DECL std::string_view check_invariants() const;

private:
    static constexpr std::size_t max_sessions = 16'384;
    static constexpr std::size_t max_dirty_bytes = std::size_t{32} << 20U; ///< across all sessions
    static constexpr duration idle_timeout = std::chrono::seconds{30};
    static constexpr duration sweep_interval = std::chrono::seconds{5};
    static constexpr duration wake_timeout = std::chrono::seconds{2};

    /// A participant and its id for the watcher.
    using watcher_key = std::pair<node_id, std::uint64_t>;
    struct session_state {
        std::uint64_t id, token;
        std::string prefix;
        prefix_handlers<watcher_key>::ticket ticket;
        time_point last_poll{};
        bool needs_waking = false;
        std::set<std::string, std::less<>> dirty_keys{};
        std::string cursor{}; ///< where the next page starts
        std::size_t dirty_bytes = 0;
    };
    using session_map = std::map<watcher_key, session_state>;

    [[nodiscard]] static std::size_t cost_of(std::string_view key) noexcept { return key.size() + 64; }
    PEERKIT_DECL void open(gossip::request_id id, watcher_key const& watcher, msg::poll_changes_request const& message);
    PEERKIT_DECL void send_changes(gossip::request_id id, session_state& session);
    PEERKIT_DECL void wake(watcher_key const& watcher, session_state& session);
    PEERKIT_DECL session_map::iterator close(session_map::iterator position);

    group& group_;
    map_store const& store_;
    presence const& presence_;
    placement const& placement_;
    handoff const& handoff_;
    session_map sessions_;
    prefix_handlers<watcher_key> by_prefix_;
    std::size_t dirty_bytes_ = 0;
    time_point next_sweep_ = time_point::min();
};

} // namespace data::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/maps/partition/watch_server.ipp>
#endif

#endif
