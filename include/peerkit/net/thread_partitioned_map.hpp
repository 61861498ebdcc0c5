// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A partitioned map for a node on a thread of its own.
#ifndef PEERKIT_NET_THREAD_PARTITIONED_MAP_HPP
#define PEERKIT_NET_THREAD_PARTITIONED_MAP_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/net/detail/services/on_node_thread.hpp>
#include <peerkit/net/detail/services/polled_changes.hpp>
#include <peerkit/net/node_thread.hpp>
#include <peerkit/net/partitioned_map.hpp>

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// A `partitioned_map` that lives on the thread of a `basic_node_thread`. `net::thread_partitioned_map` is the one for
/// `net::node_thread`. It may outlive the node. `poll` calls its watchers, with the latest value of each key that
/// has changed since the last `poll`.
///
/// @par Thread safety
/// All functions may be called on any thread, and block until they have their result. Neither this object nor a
/// subscription may be destroyed while another thread is in `poll`.
/// @par Example
/// @code
/// auto cache = net::or_throw(net::thread_partitioned_map::open(own_thread, "cache"));
/// net::or_throw(cache.set("user:17", "Ann"));
/// @endcode
template <typename Node>
class basic_thread_partitioned_map {
public:
    /// The functions of `partitioned_map` with the same names.
    /// @{
    [[nodiscard]] static result<basic_thread_partitioned_map> open(basic_node_thread<Node>& on, std::string_view name,
                                                                   data::partition_options const& division = {},
                                                                   data::map_options const& options = {}) {
        auto made = remote::make(on, [&](Node& n) { return partitioned_map::open(n, name, division, options); });
        if (!made) return fail(made.error());
        return basic_thread_partitioned_map{std::move(*made)};
    }
    [[nodiscard]] result<std::optional<std::string>> get(std::string_view key) const {
        return map_->call([&](partitioned_map& m) { return m.get(key); });
    }
    [[nodiscard]] result<void> set(std::string_view key, payload_view value, data::value_options const& options = {}) {
        return map_->call([&](partitioned_map& m) { return m.set(key, value, options); });
    }
    template <typename Rep, typename Period>
    [[nodiscard]] result<void> set(std::string_view key, payload_view value,
                                   std::chrono::duration<Rep, Period> time_to_live) {
        return map_->call([&](partitioned_map& m) { return m.set(key, value, time_to_live); });
    }
    [[nodiscard]] result<void> erase(std::string_view key) {
        return map_->call([&](partitioned_map& m) { return m.erase(key); });
    }
    [[nodiscard]] result<void> add(std::string_view counter, std::int64_t amount, duration time_to_live = {}) {
        return map_->call([&](partitioned_map& m) { return m.add(counter, amount, time_to_live); });
    }
    [[nodiscard]] result<std::int64_t> count(std::string_view counter) const {
        return map_->call([&](partitioned_map& m) { return m.count(counter); });
    }
    [[nodiscard]] result<partitioned_map::values> list(std::string_view prefix,
                                                       data::list_options const& options = {}) const {
        return map_->call([&](partitioned_map& m) { return m.list(prefix, options); });
    }
    [[nodiscard]] result<subscription> watch(std::string_view prefix, partitioned_map::change_handler on_change) {
        return detail::polled_changes<Node, partitioned_map>::watch(map_, prefix, std::move(on_change));
    }
    [[nodiscard]] result<void> hand_over(duration timeout) {
        return map_->call([&](partitioned_map& m) { return m.hand_over(timeout); });
    }
    [[nodiscard]] std::vector<node_id> owners(std::string_view key) const {
        return map_->call([&](partitioned_map& m) { return m.owners(key); });
    }
    [[nodiscard]] data::map_status status() const {
        return map_->call([](partitioned_map& m) { return m.status(); });
    }
    /// @}
    /// @cond
    template <detail::NotPlainHandler<map_change const&> Handler>
    result<subscription> watch(std::string_view, Handler) {
        detail::reject_handler<Handler, map_change const&>();
    }
    /// @endcond

private:
    using remote = detail::on_node_thread<Node, partitioned_map>;

    explicit basic_thread_partitioned_map(std::shared_ptr<remote> made) noexcept : map_{std::move(made)} {}

    std::shared_ptr<remote> map_;
};
/// A `partitioned_map` for a `net::node_thread`.
using thread_partitioned_map = basic_thread_partitioned_map<node>;

} // namespace net
PEERKIT_END_NAMESPACE

#endif
