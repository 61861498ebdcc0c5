// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The owners of keys for a node on a thread of its own.
#ifndef PEERKIT_NET_THREAD_OWNERS_HPP
#define PEERKIT_NET_THREAD_OWNERS_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/data/io/on_node_thread.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/member_query.hpp>
#include <peerkit/net/key_owners.hpp>
#include <peerkit/net/node_thread.hpp>

#include <cstddef>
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
/// All functions may be called on any thread, and wait for the node.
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
        : owners_{wrapper::proxy::construct(of, std::move(among), std::move(placement))} {}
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
        return owners_->call([&](key_owners& owners) { return owners.of(key, count); });
    }
    [[nodiscard]] bool ready() const {
        return owners_->call([&](key_owners& owners) { return owners.ready(); });
    }
    [[nodiscard]] bool has(std::string_view key, std::size_t count = 1) const {
        return owners_->call([&](key_owners& owners) { return owners.has(key, count); });
    }
    [[nodiscard]] result<std::vector<std::byte>> request(std::string_view key, std::string_view topic,
                                                         payload_view payload, duration timeout,
                                                         handled often = handled::at_most_once) {
        return owners_->call([&](key_owners& owners) { return owners.request(key, topic, payload, timeout, often); });
    }
    /// @}

    /// Sets the function that `poll` calls when keys have moved; see `key_owners::on_moved`. All changes since the last
    /// `poll` come as one. An exception of the function leaves `poll`.
    void on_moved(key_owners::moved_handler tell) {
        auto const add = [](std::optional<moved_keys>& moved, moved_keys const& change) {
            moved = moved ? moved->followed_by(change) : change;
        };
        auto const report = [](auto& state, moved_keys const& moved) {
            if (auto const handler = state.handler.get()) (*handler)(moved);
        };
        auto installed = owners_.set_handler(std::move(tell), add, report);
        owners_->call([&](key_owners& owners) { owners.on_moved(std::move(installed)); });
    }
    /// @cond
    template <detail::NotPlainHandler<moved_keys const&> Handler>
    void on_moved(Handler) {
        detail::reject_handler<Handler, moved_keys const&>();
    }
    /// @endcond

private:
    using wrapper = detail::polled_part<Node, key_owners, key_owners::moved_handler, moved_keys>;

    wrapper owners_;
};
/// A `key_owners` for a `net::node_thread`.
using thread_owners = basic_thread_owners<node>;

} // namespace net
PEERKIT_END_NAMESPACE

#endif
