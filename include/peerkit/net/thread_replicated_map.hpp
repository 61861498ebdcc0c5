// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A blocking wrapper around replicated_map.
#ifndef PEERKIT_NET_THREAD_REPLICATED_MAP_HPP
#define PEERKIT_NET_THREAD_REPLICATED_MAP_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/data/io/on_node_thread.hpp>
#include <peerkit/data/maps/io/polled_changes.hpp>
#include <peerkit/data/maps/io/reader_lock.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/net/node_thread.hpp>
#include <peerkit/net/replicated_map.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <memory>
#include <optional>
#include <shared_mutex>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// A blocking wrapper that runs a `replicated_map` (an eventually consistent, last-writer-wins CRDT) on the thread of a
/// `basic_node_thread`. Use the alias `net::thread_replicated_map` with `net::node_thread`. It may outlive the node.
///
/// Watchers run in `poll` and cannot be coroutines. Changes to one key between polls are coalesced.
///
/// @par Thread safety
/// All functions may be called from any thread. `get`, `count`, `ttl` and `list` run on the caller's thread under a
/// shared lock, and see every write that has returned. The others block until the node's thread has completed them, and
/// cannot be cancelled.
/// @par Example
/// @code
/// auto players = net::or_throw(net::thread_replicated_map::open(own_thread, "players"));
/// net::or_throw(players.set("ann", "in the lobby", {.with_writer = true}));
/// @endcode
template <typename Node>
class basic_thread_replicated_map {
public:
    /// Blocking version of the `replicated_map` function, with the same limits and errors. `wait_ready` corresponds to
    /// `async_ready`.
    /// @{
    [[nodiscard]] static result<basic_thread_replicated_map> open(basic_node_thread<Node>& thread,
                                                                  std::string_view name,
                                                                  data::map_options const& options = {}) {
        auto opened =
            proxy::make(thread, [&](Node& local_node) { return replicated_map::open(local_node, name, options); });
        if (!opened) return fail(opened.error());
        return basic_thread_replicated_map{std::move(*opened)};
    }
    [[nodiscard]] result<void> set(std::string_view key, payload_view value, data::value_options const& options = {}) {
        return map_->call([&](replicated_map& map) { return map.set(key, value, options); });
    }
    template <typename Rep, typename Period>
    [[nodiscard]] result<void> set(std::string_view key, payload_view value,
                                   std::chrono::duration<Rep, Period> time_to_live) {
        return map_->call([&](replicated_map& map) { return map.set(key, value, time_to_live); });
    }
    [[nodiscard]] result<void> erase(std::string_view key) {
        return map_->call([&](replicated_map& map) { return map.erase(key); });
    }
    [[nodiscard]] result<void> add(std::string_view counter, std::int64_t amount, duration time_to_live = {}) {
        return map_->call([&](replicated_map& map) { return map.add(counter, amount, time_to_live); });
    }
    [[nodiscard]] std::optional<std::string> get(std::string_view key) const {
        return read([&](replicated_map const& map) { return map.get(key); });
    }
    [[nodiscard]] std::int64_t count(std::string_view counter) const {
        return read([&](replicated_map const& map) { return map.count(counter); });
    }
    [[nodiscard]] std::vector<std::pair<std::string, std::string>> list(
        std::string_view prefix, std::size_t max_keys = std::numeric_limits<std::size_t>::max(),
        std::optional<std::string_view> after = {}) const {
        return read([&](replicated_map const& map) { return map.list(prefix, max_keys, after); });
    }
    subscription watch(std::string_view prefix, replicated_map::change_handler on_change) {
        return *detail::polled_changes<Node, replicated_map>::watch(map_, prefix, std::move(on_change));
    }
    [[nodiscard]] result<void> confirm(std::size_t replicas, duration timeout) {
        return map_->call([&](replicated_map& map) { return map.confirm(replicas, timeout); });
    }
    [[nodiscard]] result<void> wait_ready(duration timeout) {
        return map_->call([&](replicated_map& map) { return map.async_ready(timeout); });
    }
    [[nodiscard]] std::optional<duration> ttl(std::string_view key) const {
        return read([&](replicated_map const& map) { return map.ttl(key); });
    }
    [[nodiscard]] result<bool> expire(std::string_view key, duration time_to_live) {
        return map_->call([&](replicated_map& map) { return map.expire(key, time_to_live); });
    }
    [[nodiscard]] result<void> erase_counter(std::string_view counter) {
        return map_->call([&](replicated_map& map) { return map.erase_counter(counter); });
    }
    [[nodiscard]] result<data::backup_summary> back_up(std::string_view path) {
        return map_->call([&](replicated_map& map) { return map.back_up(path); });
    }
    [[nodiscard]] result<data::backup_summary> restore(std::string_view path) {
        return map_->call([&](replicated_map& map) { return map.restore(path); });
    }
    [[nodiscard]] result<void> accept_loss() {
        return map_->call([](replicated_map& map) { return map.accept_loss(); });
    }
    [[nodiscard]] data::map_status status() const {
        return map_->call([](replicated_map& map) { return map.status(); });
    }
    /// @}
    /// @cond
    template <detail::NotPlainHandler<map_change const&> Handler>
    subscription watch(std::string_view, Handler) {
        detail::reject_handler<Handler, map_change const&>();
    }
    /// @endcond

private:
    using proxy = detail::on_node_thread<Node, replicated_map>;

    explicit basic_thread_replicated_map(std::shared_ptr<proxy> opened)
        : map_{std::move(opened)}, lock_{map_->call([](replicated_map& map) { return &map.allow_readers(); })} {}

    template <typename Read>
    auto read(Read const& from_map) const {
        // The node's thread is the only writer, and may hold the lock already.
        std::shared_lock locked{*lock_, std::defer_lock};
        if (!map_->is_node_thread()) locked.lock();
        return from_map(map_->unsynchronised());
    }

    std::shared_ptr<proxy> map_;
    detail::reader_lock* lock_;
};
/// A `replicated_map` for a `net::node_thread`.
using thread_replicated_map = basic_thread_replicated_map<node>;

} // namespace net
PEERKIT_END_NAMESPACE

#endif
