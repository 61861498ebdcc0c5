// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Replicates the application's own state, with its own merge function.
#ifndef PEERKIT_NET_SHARED_STATE_HPP
#define PEERKIT_NET_SHARED_STATE_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/data/error.hpp>
#include <peerkit/data/shared_state.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/net/async_run.hpp>
#include <peerkit/net/node_base.hpp>
#include <peerkit/net/subscription.hpp>

#include <asio/any_io_executor.hpp>
#include <asio/awaitable.hpp>
#include <asio/use_awaitable.hpp>

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net {

namespace detail {

class state_replica;

} // namespace detail

/// Keeps an object of the application's in sync with the objects that other members share under the same name. This is
/// memberlist's `Delegate` and `TransmitLimitedQueue` in one.
///
/// Updates are batched and broadcast. Anti-entropy repairs whatever they miss: two replicas compare hashes of their
/// states, and exchange and merge the states if those differ. That happens when a replica opens, after a lost
/// broadcast or a network partition, and periodically.
///
/// The object's functions run on the node's executor. An exception from them is logged as a notice, except in
/// `publish`. They are never called once this handle is destroyed or the node has stopped. `node_base::ready` is false
/// until this replica is `ready`. `flush` and `leave` wait until three other live replicas, or all, have merged its
/// updates. Flush before you destroy the handle, which drops whatever cannot be broadcast at once.
///
/// @par Thread safety
/// `async_ready` may be called from any thread. Call everything else on the node's executor.
/// @par Example
/// @code
/// struct high_score {
///     int best = 0;
///     std::string local_state() const { return std::to_string(best); }
///     void merge(byte_view other) { best = std::max(best, std::stoi(std::string{as_text(other)})); }
/// } score;
/// auto shared = net::or_throw(net::shared_state::open(node, "score", score));
/// net::or_throw(co_await shared.async_ready(10s));
/// net::or_throw(shared.publish("best", "1200"));
/// @endcode
class shared_state {
public:
    /// Shares an object, which must outlive the returned handle. The node need not have started yet.
    /// @param name up to 49 characters, with the syntax of a message topic
    /// @param state a `data::MergeableState`
    /// @par Errors
    /// those of `check_name` and `node_base::put`; `data_error::name_in_use`, `bad_option`; `net_error::stopped`
    template <typename State>
    [[nodiscard]] static result<shared_state> open(node_base& local_node, std::string_view name, State& state,
                                                   data::shared_state_options const& options = {}) {
        if constexpr (data::check_mergeable_state<State>())
            return open_erased(
                local_node, name, [&state] { return std::as_const(state).local_state(); },
                [&state](byte_view bytes) { state.merge(bytes); }, options);
        else
            return fail(data::data_error::bad_option);
    }
    /// As above, for `std::ref(state)`.
    template <typename State>
    [[nodiscard]] static result<shared_state> open(node_base& local_node, std::string_view name,
                                                   std::reference_wrapper<State> state,
                                                   data::shared_state_options const& options = {}) {
        return open(local_node, name, state.get(), options);
    }

    /// Merges an update into this node's object, and queues it for the other replicas. May be called before `start`.
    /// If it fails, or `merge` throws, nothing is queued.
    /// @param key the update replaces an unsent one with the same key, so it must subsume that one; empty: none
    /// @par Errors
    /// `data_error::value_too_large` above 61,437 bytes; `data_error::queue_full`: `flush`, and try again;
    /// `net_error::stopped`; `gossip_error::not_running` once the node is leaving
    [[nodiscard]] PEERKIT_DECL result<void> publish(std::string_view key, payload_view update);

    /// Returns true once this replica has merged the state of a ready one, or has asked all members and merged whatever
    /// they had. A node that has seeds but has joined nobody is not ready, unless `node_config::new_cluster` is set.
    [[nodiscard]] PEERKIT_DECL bool ready() const noexcept;
    /// Waits until `ready`. The completion signature is `void(result<void>)`.
    /// @par Errors
    /// `data_error::not_ready` on timeout; `net_error::stopped`, `cancelled`
    template <typename Token = asio::use_awaitable_t<>>
    auto async_ready(duration timeout, Token&& token = {}) {
        auto wait = [replica = std::weak_ptr{replica_}, timeout] { return wait_until_ready(replica, timeout); };
        return async_run(executor_, std::move(wait), std::forward<Token>(token));
    }

private:
    shared_state(std::shared_ptr<detail::state_replica> replica, asio::any_io_executor executor,
                 subscription closer) noexcept
        : replica_{std::move(replica)}, executor_{std::move(executor)}, closer_{std::move(closer)} {}
    [[nodiscard]] PEERKIT_DECL static result<shared_state> open_erased(node_base& local_node, std::string_view name,
                                                                       std::function<std::string()> local_state,
                                                                       std::function<void(byte_view)> merge,
                                                                       data::shared_state_options const& options);
    [[nodiscard]] PEERKIT_DECL static asio::awaitable<result<void>> wait_until_ready(
        std::weak_ptr<detail::state_replica> replica, duration timeout);

    std::shared_ptr<detail::state_replica> replica_;
    asio::any_io_executor executor_;
    subscription closer_;
};

} // namespace net
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/data/state/io/shared_state.ipp>
#endif

#endif
