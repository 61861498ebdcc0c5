// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A replicated map for a node on a thread of its own.
#ifndef PEERKIT_NET_THREAD_REPLICATED_MAP_HPP
#define PEERKIT_NET_THREAD_REPLICATED_MAP_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/net/detail/services/on_node_thread.hpp>
#include <peerkit/net/detail/services/polled_changes.hpp>
#include <peerkit/net/node_thread.hpp>
#include <peerkit/net/replicated_map.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// A `replicated_map` that lives on the thread of a `basic_node_thread`. `net::thread_replicated_map` is the one for
/// `net::node_thread`. It may outlive the node. `poll` calls its watchers, with the latest value of each key that
/// has changed since the last `poll`.
///
/// @par Thread safety
/// All functions may be called on any thread, and wait for the node. Neither this object nor a subscription may be
/// destroyed while another thread is in `poll`.
/// @par Example
/// @code
/// auto players = net::or_throw(net::thread_replicated_map::open(own_thread, "players"));
/// net::or_throw(players.set("ann", "in the lobby", {.with_writer = true}));
/// @endcode
template <typename Node>
class basic_thread_replicated_map {
public:
    /// The functions of `replicated_map` with the same names; `confirm` and `wait_ready` block.
    /// @{
    [[nodiscard]] static result<basic_thread_replicated_map> open(basic_node_thread<Node>& on, std::string_view name,
                                                                  data::map_options const& options = {}) {
        auto made = remote::make(on, [&](Node& n) { return replicated_map::open(n, name, options); });
        if (!made) return fail(made.error());
        return basic_thread_replicated_map{std::move(*made)};
    }
    [[nodiscard]] result<void> set(std::string_view key, payload_view value, data::value_options const& options = {}) {
        return map_->call([&](replicated_map& m) { return m.set(key, value, options); });
    }
    template <typename Rep, typename Period>
    [[nodiscard]] result<void> set(std::string_view key, payload_view value,
                                   std::chrono::duration<Rep, Period> time_to_live) {
        return map_->call([&](replicated_map& m) { return m.set(key, value, time_to_live); });
    }
    [[nodiscard]] result<void> erase(std::string_view key) {
        return map_->call([&](replicated_map& m) { return m.erase(key); });
    }
    [[nodiscard]] result<void> add(std::string_view counter, std::int64_t amount, duration time_to_live = {}) {
        return map_->call([&](replicated_map& m) { return m.add(counter, amount, time_to_live); });
    }
    [[nodiscard]] std::optional<std::string> get(std::string_view key) const {
        return map_->call([&](replicated_map& m) { return m.get(key); });
    }
    [[nodiscard]] std::int64_t count(std::string_view counter) const {
        return map_->call([&](replicated_map& m) { return m.count(counter); });
    }
    [[nodiscard]] std::vector<std::pair<std::string, std::string>> list(
        std::string_view prefix, std::size_t most = std::numeric_limits<std::size_t>::max(),
        std::optional<std::string_view> after = {}) const {
        return map_->call([&](replicated_map& m) { return m.list(prefix, most, after); });
    }
    subscription watch(std::string_view prefix, replicated_map::change_handler on_change) {
        return *detail::polled_changes<Node, replicated_map>::watch(map_, prefix, std::move(on_change));
    }
    [[nodiscard]] result<void> confirm(std::size_t holders, duration timeout) {
        return map_->call([&](replicated_map& m) { return m.confirm(holders, timeout); });
    }
    [[nodiscard]] result<void> wait_ready(duration timeout) {
        return map_->call([&](replicated_map& m) { return m.async_ready(timeout); });
    }
    [[nodiscard]] data::map_status status() const {
        return map_->call([](replicated_map& m) { return m.status(); });
    }
    /// @}
    /// @cond
    template <detail::NotPlainHandler<map_change const&> Handler>
    subscription watch(std::string_view, Handler) {
        detail::reject_handler<Handler, map_change const&>();
    }
    /// @endcond

private:
    using remote = detail::on_node_thread<Node, replicated_map>;

    explicit basic_thread_replicated_map(std::shared_ptr<remote> made) noexcept : map_{std::move(made)} {}

    std::shared_ptr<remote> map_;
};
/// A `replicated_map` for a `net::node_thread`.
using thread_replicated_map = basic_thread_replicated_map<node>;

} // namespace net
PEERKIT_END_NAMESPACE

#endif
