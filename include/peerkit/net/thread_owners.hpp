// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The owners of keys for a node on a thread of its own.
#ifndef PEERKIT_NET_THREAD_OWNERS_HPP
#define PEERKIT_NET_THREAD_OWNERS_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/member_query.hpp>
#include <peerkit/net/key_owners.hpp>
#include <peerkit/net/node_thread.hpp>
#include <peerkit/net/subscription.hpp>

#include <cstddef>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// A `key_owners` that lives on the thread of a `basic_node_thread`. `net::thread_owners` is the one for
/// `net::node_thread`. It may outlive the node.
///
/// @par Thread safety
/// All functions may be called on any thread, and wait for the node. `on_moved` and the destructor must not run while
/// another thread is in `poll`.
/// @par Example
/// @code
/// net::thread_owners owners{own_thread, {.role = "cache"}};
/// auto const value = owners.request("user:17", "get", "user:17", 300ms);
/// @endcode
template <typename Node>
class basic_thread_owners {
public:
    /// Divides all keys among the members that match a query. Its function `where` runs on the node's thread.
    explicit basic_thread_owners(basic_node_thread<Node>& of, gossip::member_query among = {})
        : basic_thread_owners{of, std::move(among), {}} {}
    /// Does the same with weights and zones.
    basic_thread_owners(basic_node_thread<Node>& of, gossip::member_query among, owner_options placement)
        : state_{std::make_shared<state>(of.running_)}, closer_{[self = state_] { self->close(); }} {
        of.call([&](Node& n) { state_->owners.emplace(n, std::move(among), std::move(placement)); });
    }
    /// Moves the object with its handler. The object moved from may only be destroyed or assigned to.
    /// @{
    basic_thread_owners(basic_thread_owners&&) noexcept = default;
    basic_thread_owners& operator=(basic_thread_owners&&) noexcept = default;
    /// @}
    /// No function is called after this.
    ~basic_thread_owners() = default;

    /// The functions of `key_owners` with the same names; `request` blocks the caller.
    /// @{
    [[nodiscard]] std::vector<node_id> of(std::string_view key, std::size_t count = 1) const {
        return state_->thread->call_attached([&] { return state_->owners->of(key, count); });
    }
    [[nodiscard]] bool ready() const {
        return state_->thread->call_attached([&] { return state_->owners->ready(); });
    }
    [[nodiscard]] bool has(std::string_view key, std::size_t count = 1) const {
        return state_->thread->call_attached([&] { return state_->owners->has(key, count); });
    }
    [[nodiscard]] result<std::vector<std::byte>> request(std::string_view key, std::string_view topic,
                                                         payload_view payload, duration timeout,
                                                         handled often = handled::at_most_once) {
        return state_->thread->call_attached(
            [&] { return state_->owners->request(key, topic, payload, timeout, often); });
    }
    /// @}

    /// Sets the function that `poll` calls when keys have moved; see `key_owners::on_moved`. All changes since the last
    /// `poll` come as one. An exception of the function leaves `poll`.
    void on_moved(key_owners::moved_handler tell) {
        key_owners::moved_handler note;
        if (tell) note = [of = state_.get()](moved_keys const& change) { of->note(change); };
        state_->tell = std::move(tell);
        state_->thread->call_attached([&] { state_->owners->on_moved(std::move(note)); });
    }
    /// @cond
    template <detail::NotPlainHandler<moved_keys const&> Handler>
    void on_moved(Handler) {
        detail::reject_handler<Handler, moved_keys const&>();
    }
    /// @endcond

private:
    struct state : std::enable_shared_from_this<state> {
        explicit state(std::shared_ptr<typename basic_node_thread<Node>::running> on) : thread{std::move(on)} {}

        void close() {
            tell = nullptr;
            thread->call_attached([this] { owners.reset(); });
        }

        /// On the node's thread.
        void note(moved_keys const& change) {
            if (!moved) {
                thread->inbox->push([weak = this->weak_from_this()] {
                    if (auto const self = weak.lock()) self->report();
                });
            }
            moved = moved ? moved->followed_by(change) : change;
        }
        /// In `poll`.
        void report() {
            auto const change = thread->call_attached([this] { return std::exchange(moved, std::nullopt); });
            auto const call = tell; // it may replace itself, or destroy the owners
            if (call && change) call(*change);
        }

        std::shared_ptr<typename basic_node_thread<Node>::running> thread;
        key_owners::moved_handler tell;
        std::optional<key_owners> owners; ///< only the node's thread uses this, and `moved`
        std::optional<moved_keys> moved;
    };

    std::shared_ptr<state> state_;
    subscription closer_;
};
/// A `key_owners` for a `net::node_thread`.
using thread_owners = basic_thread_owners<node>;

} // namespace net
PEERKIT_END_NAMESPACE

#endif
