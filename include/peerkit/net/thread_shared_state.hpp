// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A blocking wrapper around a shared state.
#ifndef PEERKIT_NET_THREAD_SHARED_STATE_HPP
#define PEERKIT_NET_THREAD_SHARED_STATE_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/data/io/on_node_thread.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/net/node_thread.hpp>
#include <peerkit/net/shared_state.hpp>

#include <memory>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// Runs a `shared_state` on the thread of a `basic_node_thread`. It needs no `poll`, and may outlive the node.
///
/// @par Thread safety
/// All functions may be called from any thread. The object's `local_state` and `merge` run on the node's thread, so
/// guard it with a mutex, and do not hold that while you call the node or this class.
/// @par Example
/// @code
/// struct high_score {
///     std::atomic<int> best = 0;
///     std::string local_state() const { return std::to_string(best); }
///     void merge(byte_view other) { best = std::max<int>(best, std::stoi(std::string{as_text(other)})); }
/// } score;
/// auto shared = net::or_throw(net::thread_shared_state::open(own_thread, "score", score));
/// net::or_throw(shared.wait_ready(10s));
/// @endcode
template <typename Node>
class basic_thread_shared_state {
public:
    /// Blocking version of the `shared_state` function, with the same limits and errors.
    /// @{
    template <typename State>
    [[nodiscard]] static result<basic_thread_shared_state> open(basic_node_thread<Node>& thread, std::string_view name,
                                                                State&& state,
                                                                data::shared_state_options const& options = {}) {
        auto opened = proxy::make(thread, [&](Node& local_node) {
            return shared_state::open(local_node, name, std::forward<State>(state), options);
        });
        if (!opened) return fail(opened.error());
        return basic_thread_shared_state{std::move(*opened)};
    }
    [[nodiscard]] result<void> publish(std::string_view key, payload_view update) {
        return state_->call([&](shared_state& inner) { return inner.publish(key, update); });
    }
    [[nodiscard]] bool ready() const {
        return state_->call([](shared_state& inner) { return inner.ready(); });
    }
    [[nodiscard]] result<void> wait_ready(duration timeout) {
        return state_->call([&](shared_state& inner) { return inner.async_ready(timeout); });
    }
    /// @}

private:
    using proxy = detail::on_node_thread<Node, shared_state>;

    explicit basic_thread_shared_state(std::shared_ptr<proxy> opened) noexcept : state_{std::move(opened)} {}

    std::shared_ptr<proxy> state_;
};
/// A `shared_state` for a `net::node_thread`.
using thread_shared_state = basic_thread_shared_state<node>;

} // namespace net
PEERKIT_END_NAMESPACE

#endif
