// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A blocking wrapper around shared_map.
#ifndef PEERKIT_NET_THREAD_MAP_HPP
#define PEERKIT_NET_THREAD_MAP_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/data/io/on_node_thread.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/net/node_thread.hpp>
#include <peerkit/net/shared_map.hpp>

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// A blocking wrapper that runs a `shared_map` (gossiped, eventually consistent, last-writer-wins) on the thread of a
/// `basic_node_thread`. Use the alias `net::thread_map` with `net::node_thread`. It may outlive the node.
///
/// @par Thread safety
/// All functions may be called from any thread, and block until the node's thread has run them.
/// @par Example
/// @code
/// net::thread_map settings{own_thread, "settings"};
/// if (auto done = settings.set("theme", "dark"); !done) log(done.error().message());
/// @endcode
template <typename Node>
class basic_thread_map {
public:
    /// Joins the map called `name`, which may contain letters, digits and `-_.:`.
    basic_thread_map(basic_node_thread<Node>& thread, std::string_view name)
        : map_{wrapper::proxy::construct(thread, name)}, name_{name} {}
    /// Moves the map and its handler. The moved-from object may only be destroyed or assigned to.
    /// @{
    basic_thread_map(basic_thread_map&&) noexcept = default;
    basic_thread_map& operator=(basic_thread_map&&) noexcept = default;
    /// @}
    /// Leaves the map.
    ~basic_thread_map() = default;

    /// Blocking version of the `shared_map` function, with the same limits and errors.
    /// @{
    [[nodiscard]] result<void> set(std::string_view key, payload_view value) {
        return map_->call([&](shared_map& map) { return map.set(key, value); });
    }
    [[nodiscard]] result<void> erase(std::string_view key) {
        return map_->call([&](shared_map& map) { return map.erase(key); });
    }
    [[nodiscard]] std::optional<std::string> get(std::string_view key) const {
        return map_->call([&](shared_map& map) { return map.get(key); });
    }
    [[nodiscard]] std::map<std::string, std::string> values() const {
        return map_->call([&](shared_map& map) { return map.values(); });
    }
    [[nodiscard]] std::vector<std::string> unkept() const {
        return map_->call([&](shared_map& map) { return map.unkept(); });
    }
    /// @}

    /// Sets the handler that `poll` calls for changes; see `shared_map::on_change`. Changes to one key between polls
    /// are coalesced.
    void on_change(shared_map::handler callback) {
        auto const add = [](std::optional<key_set>& keys, std::string_view key, auto const&) {
            (keys ? *keys : keys.emplace()).emplace(key);
        };
        auto const report = [name = name_](auto& state, key_set const& keys) {
            for (std::string const& key : keys) report_key(state, name, key);
        };
        auto installed = map_.set_handler(std::move(callback), add, report);
        map_->call([&](shared_map& map) { map.on_change(std::move(installed)); });
    }
    /// @cond
    template <detail::NotPlainHandler<std::string_view, std::optional<std::string> const&> Handler>
    void on_change(Handler) {
        detail::reject_handler<Handler, std::string_view, std::optional<std::string> const&>();
    }
    /// @endcond

private:
    using key_set = std::set<std::string>;
    using wrapper = detail::polled_part<Node, shared_map, shared_map::handler, key_set>;

    static void report_key(typename wrapper::state& state, std::string const& name, std::string const& key) {
        auto const handler = state.handler.get();
        auto proxy = state.part.lock();
        if (!handler || !proxy) return;
        auto const value = proxy->call([&](shared_map& map) { return map.get(key); });
        auto const on_exception = proxy->exception_reporter("the handler for key \"" + name + '/' + key + '"');
        proxy.reset(); // the handler may destroy the map
        try {
            (*handler)(key, value);
        } catch (...) {
            on_exception();
        }
    }

    wrapper map_;
    std::string name_;
};
/// A `shared_map` for a `net::node_thread`.
using thread_map = basic_thread_map<node>;

} // namespace net
PEERKIT_END_NAMESPACE

#endif
