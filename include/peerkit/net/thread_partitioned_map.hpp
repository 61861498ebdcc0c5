// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A blocking wrapper around partitioned_map.
#ifndef PEERKIT_NET_THREAD_PARTITIONED_MAP_HPP
#define PEERKIT_NET_THREAD_PARTITIONED_MAP_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/data/io/on_node_thread.hpp>
#include <peerkit/data/maps/io/polled_changes.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/net/node_thread.hpp>
#include <peerkit/net/partitioned_map.hpp>

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// A blocking wrapper that runs a `partitioned_map` (primary-backup with a write quorum, not linearizable) on the
/// thread of a `basic_node_thread`. Use the alias `net::thread_partitioned_map` with `net::node_thread`. It may outlive
/// the node.
///
/// Watchers run in `poll` and cannot be coroutines. Changes to one key between polls are coalesced.
///
/// @par Thread safety
/// All functions may be called from any thread. They block until the node's thread has completed them, and cannot be
/// cancelled. `get_many` and `set_many` pay for that wait only once.
/// @par Example
/// @code
/// auto cache = net::or_throw(net::thread_partitioned_map::open(own_thread, "cache"));
/// net::or_throw(cache.set("user:17", "Ann"));
/// @endcode
template <typename Node>
class basic_thread_partitioned_map {
public:
    /// Blocking version of the `partitioned_map` function, with the same limits and errors.
    /// @{
    [[nodiscard]] static result<basic_thread_partitioned_map> open(basic_node_thread<Node>& thread,
                                                                   std::string_view name,
                                                                   data::partition_options const& partitioning = {},
                                                                   data::map_options const& options = {}) {
        auto opened = proxy::make(
            thread, [&](Node& local_node) { return partitioned_map::open(local_node, name, partitioning, options); });
        if (!opened) return fail(opened.error());
        return basic_thread_partitioned_map{std::move(*opened)};
    }
    [[nodiscard]] result<std::optional<std::string>> get(std::string_view key) const {
        return map_->call([&](partitioned_map& map) { return map.get(key); });
    }
    [[nodiscard]] result<void> set(std::string_view key, payload_view value, data::value_options const& options = {}) {
        return map_->call([&](partitioned_map& map) { return map.set(key, value, options); });
    }
    template <typename Rep, typename Period>
    [[nodiscard]] result<void> set(std::string_view key, payload_view value,
                                   std::chrono::duration<Rep, Period> time_to_live) {
        return map_->call([&](partitioned_map& map) { return map.set(key, value, time_to_live); });
    }
    [[nodiscard]] result<partitioned_map::read_results> get_many(std::span<std::string const> keys) const {
        return map_->call([&](partitioned_map& map) { return map.get_many(keys); });
    }
    [[nodiscard]] result<partitioned_map::write_results> set_many(
        std::span<partitioned_map::values::value_type const> pairs, data::value_options const& options = {}) {
        return map_->call([&](partitioned_map& map) { return map.set_many(pairs, options); });
    }
    [[nodiscard]] result<void> erase(std::string_view key) {
        return map_->call([&](partitioned_map& map) { return map.erase(key); });
    }
    [[nodiscard]] result<void> add(std::string_view counter, std::int64_t amount, duration time_to_live = {}) {
        return map_->call([&](partitioned_map& map) { return map.add(counter, amount, time_to_live); });
    }
    [[nodiscard]] result<std::int64_t> count(std::string_view counter) const {
        return map_->call([&](partitioned_map& map) { return map.count(counter); });
    }
    [[nodiscard]] result<partitioned_map::values> list(std::string_view prefix,
                                                       data::list_options const& options = {}) const {
        return map_->call([&](partitioned_map& map) { return map.list(prefix, options); });
    }
    [[nodiscard]] result<subscription> watch(std::string_view prefix, partitioned_map::change_handler on_change) {
        return detail::polled_changes<Node, partitioned_map>::watch(map_, prefix, std::move(on_change));
    }
    [[nodiscard]] result<void> hand_over(duration timeout) {
        return map_->call([&](partitioned_map& map) { return map.hand_over(timeout); });
    }
    [[nodiscard]] result<void> start_drain() {
        return map_->call([](partitioned_map& map) { return map.start_drain(); });
    }
    [[nodiscard]] result<void> cancel_drain() {
        return map_->call([](partitioned_map& map) { return map.cancel_drain(); });
    }
    [[nodiscard]] result<void> prepare_restart() {
        return map_->call([](partitioned_map& map) { return map.prepare_restart(); });
    }
    [[nodiscard]] result<void> forget(node_id const& absent_node) {
        return map_->call([&](partitioned_map& map) { return map.forget(absent_node); });
    }
    [[nodiscard]] result<void> accept_loss() {
        return map_->call([](partitioned_map& map) { return map.accept_loss(); });
    }
    [[nodiscard]] data::replication_status replication() const {
        return map_->call([](partitioned_map& map) { return map.replication(); });
    }
    [[nodiscard]] std::vector<node_id> owners(std::string_view key) const {
        return map_->call([&](partitioned_map& map) { return map.owners(key); });
    }
    [[nodiscard]] result<std::optional<duration>> ttl(std::string_view key) const {
        return map_->call([&](partitioned_map& map) { return map.ttl(key); });
    }
    [[nodiscard]] result<bool> expire(std::string_view key, duration time_to_live) {
        return map_->call([&](partitioned_map& map) { return map.expire(key, time_to_live); });
    }
    [[nodiscard]] result<void> erase_counter(std::string_view counter) {
        return map_->call([&](partitioned_map& map) { return map.erase_counter(counter); });
    }
    [[nodiscard]] result<data::backup_summary> back_up(std::string_view path) {
        return map_->call([&](partitioned_map& map) { return map.back_up(path); });
    }
    [[nodiscard]] result<data::backup_summary> restore(std::string_view path) {
        return map_->call([&](partitioned_map& map) { return map.restore(path); });
    }
    [[nodiscard]] data::map_status status() const {
        return map_->call([](partitioned_map& map) { return map.status(); });
    }
    /// @}
    /// @cond
    template <detail::NotPlainHandler<map_change const&> Handler>
    result<subscription> watch(std::string_view, Handler) {
        detail::reject_handler<Handler, map_change const&>();
    }
    /// @endcond

private:
    using proxy = detail::on_node_thread<Node, partitioned_map>;

    explicit basic_thread_partitioned_map(std::shared_ptr<proxy> opened) noexcept : map_{std::move(opened)} {}

    std::shared_ptr<proxy> map_;
};
/// A `partitioned_map` for a `net::node_thread`.
using thread_partitioned_map = basic_thread_partitioned_map<node>;

} // namespace net
PEERKIT_END_NAMESPACE

#endif
