// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A shared map for a node on a thread of its own.
#ifndef PEERKIT_NET_THREAD_MAP_HPP
#define PEERKIT_NET_THREAD_MAP_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/net/node_thread.hpp>
#include <peerkit/net/shared_map.hpp>
#include <peerkit/net/subscription.hpp>

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// A `shared_map` that lives on the thread of a `basic_node_thread`. `net::thread_map` is the one for
/// `net::node_thread`. It may outlive the node.
///
/// @par Thread safety
/// All functions may be called on any thread, and wait for the node. `on_change` and the destructor must not run while
/// another thread is in `poll`.
/// @par Example
/// @code
/// net::thread_map settings{own_thread, "settings"};
/// if (auto done = settings.set("theme", "dark"); !done) log(done.error().message());
/// @endcode
template <typename Node>
class basic_thread_map {
public:
    /// Joins the map with this name.
    basic_thread_map(basic_node_thread<Node>& of, std::string_view name)
        : state_{std::make_shared<state>(of.running_)}, closer_{[self = state_] { self->close(); }} {
        state_->name = name;
        of.call([&](Node& n) { state_->map.emplace(n, name); });
    }
    /// Moves the object with its handler. The object moved from may only be destroyed or assigned to.
    /// @{
    basic_thread_map(basic_thread_map&&) noexcept = default;
    basic_thread_map& operator=(basic_thread_map&&) noexcept = default;
    /// @}
    /// Leaves the map.
    ~basic_thread_map() = default;

    /// The functions of `shared_map` with the same names.
    /// @{
    [[nodiscard]] result<void> set(std::string_view key, payload_view value) {
        return state_->thread->call_attached([&] { return state_->map->set(key, value); });
    }
    [[nodiscard]] result<void> erase(std::string_view key) {
        return state_->thread->call_attached([&] { return state_->map->erase(key); });
    }
    [[nodiscard]] std::optional<std::string> get(std::string_view key) const {
        return state_->thread->call_attached([&] { return state_->map->get(key); });
    }
    [[nodiscard]] std::map<std::string, std::string> values() const {
        return state_->thread->call_attached([&] { return state_->map->values(); });
    }
    [[nodiscard]] std::vector<std::string> unkept() const {
        return state_->thread->call_attached([&] { return state_->map->unkept(); });
    }
    /// @}

    /// Sets the function that `poll` calls for changes; see `shared_map::on_change`. If a key has changed several times
    /// since the last `poll`, the function gets only its latest value.
    void on_change(shared_map::handler tell) {
        shared_map::handler note;
        if (tell) note = [of = state_.get()](std::string_view key, auto const&) { of->note(key); };
        state_->tell = std::move(tell);
        state_->thread->call_attached([&] { state_->map->on_change(std::move(note)); });
    }
    /// @cond
    template <detail::NotPlainHandler<std::string_view, std::optional<std::string> const&> Handler>
    void on_change(Handler) {
        detail::reject_handler<Handler, std::string_view, std::optional<std::string> const&>();
    }
    /// @endcond

private:
    struct state : std::enable_shared_from_this<state> {
        explicit state(std::shared_ptr<typename basic_node_thread<Node>::running> on) : thread{std::move(on)} {}

        void close() {
            tell = nullptr;
            thread->call_attached([this] { map.reset(); });
        }

        /// On the node's thread.
        void note(std::string_view key) {
            if (changed.empty()) {
                thread->inbox->push([weak = this->weak_from_this()] {
                    if (auto const self = weak.lock()) self->report();
                });
            }
            changed.emplace(key);
        }
        /// In `poll`.
        void report() {
            for (std::string const& key : thread->call_attached([this] { return std::exchange(changed, {}); })) {
                auto const call = tell; // it may replace itself, or destroy the map
                if (!call) return;
                auto const value = thread->call_attached([&] { return map->get(key); });
                try {
                    call(key, value);
                } catch (...) {
                    thread->note_exception("the handler of the key \"" + name + '/' + key + '"');
                }
            }
        }

        std::shared_ptr<typename basic_node_thread<Node>::running> thread;
        std::string name;
        shared_map::handler tell;
        std::optional<shared_map> map; ///< only the node's thread uses this, and `changed`
        std::set<std::string> changed;
    };

    std::shared_ptr<state> state_;
    subscription closer_;
};
/// A `shared_map` for a `net::node_thread`.
using thread_map = basic_thread_map<node>;

} // namespace net
PEERKIT_END_NAMESPACE

#endif
