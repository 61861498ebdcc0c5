// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Streams a map's contents and changes to an HTTP client.
#ifndef PEERKIT_HTTP_API_DETAIL_MAP_FEEDS_HPP
#define PEERKIT_HTTP_API_DETAIL_MAP_FEEDS_HPP

#include <peerkit/detail/config.hpp>
#include <peerkit/http_api/detail/data_streams.hpp>
#include <peerkit/net/partitioned_map.hpp>
#include <peerkit/net/replicated_map.hpp>

#include <asio/steady_timer.hpp>

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// Pauses its watcher while the client is behind. The primaries coalesce the changes meanwhile.
class partitioned_feed final : public json_feed {
public:
    partitioned_feed(std::shared_ptr<partitioned_map> map, std::string_view prefix, bool sends_marker)
        : map_{std::move(map)}, prefix_{prefix}, sends_marker_{sends_marker} {}

private:
    [[nodiscard]] PEERKIT_DECL result<void> subscribe() override;
    void produce() override { pause_.reset(); }
    PEERKIT_DECL void send(json_writer line);

    std::shared_ptr<partitioned_map> map_;
    std::string prefix_;
    bool sends_marker_;
    std::uint64_t watcher_id_ = 0;
    std::optional<subscription> pause_;
    subscription watcher_;
};

/// Scans the local replica at the client's pace, and then sends the keys that have changed since. Only their names are
/// queued, each once; the value is read when it is sent.
class replicated_feed final : public json_feed {
public:
    /// Shared by the feeds of one API. When it is exceeded, the feed with the longest queue is disconnected.
    struct queue_budget {
        std::size_t max_bytes = std::size_t{32} << 20U;
        std::size_t used_bytes = 0;
        std::set<replicated_feed*> feeds{};
    };

    PEERKIT_DECL replicated_feed(std::shared_ptr<replicated_map> map, std::string_view prefix, bool sends_snapshot,
                                 std::shared_ptr<queue_budget> budget);
    PEERKIT_DECL ~replicated_feed() override;

private:
    enum class phase : std::uint8_t { values, counters, changes };
    using key_set = std::set<std::pair<std::string, bool>>; ///< (key, is_counter)

    [[nodiscard]] static std::size_t cost_of(std::string_view key) noexcept { return key.size() + 96; }
    [[nodiscard]] PEERKIT_DECL result<void> subscribe() override;
    PEERKIT_DECL void produce() override;
    PEERKIT_DECL void scan_next();
    PEERKIT_DECL void send_oldest_change();
    PEERKIT_DECL void on_change(map_change const& change);
    PEERKIT_DECL void evict();

    std::shared_ptr<replicated_map> map_;
    std::string prefix_;
    phase phase_;
    std::shared_ptr<queue_budget> budget_;
    asio::steady_timer ready_timer_;
    std::optional<std::string> cursor_; ///< the last name that this phase has sent
    key_set changed_;
    std::deque<key_set::iterator> order_;
    std::size_t queued_bytes_ = 0;
    subscription watcher_;
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/http_api/detail/map_feeds.ipp>
#endif

#endif
