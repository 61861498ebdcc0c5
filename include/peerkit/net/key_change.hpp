// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Rotates the network key of a whole cluster.
#ifndef PEERKIT_NET_KEY_CHANGE_HPP
#define PEERKIT_NET_KEY_CHANGE_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/plain_function.hpp>
#include <peerkit/crypto/network_keys.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/member_view.hpp>
#include <peerkit/io/detail/braced.hpp>
#include <peerkit/net/node_base.hpp>
#include <peerkit/node/key_rotation.hpp>

#include <asio/awaitable.hpp>

#include <chrono>
#include <concepts>
#include <functional>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// Settings for `change_network_key`.
struct key_change_options {
    /// How long to wait for members that are down, unresponsive or refusing.
    duration patience = std::chrono::minutes{5};
    /// Called ten times a second with the progress. May be empty.
    plain_function<peerkit::node::key_rotation const&> on_progress{};
    /// Called for each dead or departed member. Return false if it will never return, so that the rotation does not
    /// wait for it. If empty, the rotation waits for all.
    std::function<bool(gossip::member_view const&)> may_return{};
};

/// @cond
template <>
struct detail::braced<key_change_options> {
    duration patience = defaults<key_change_options>().patience;
    plain_function<peerkit::node::key_rotation const&> const& on_progress = defaults<key_change_options>().on_progress;
    std::function<bool(gossip::member_view const&)> const& may_return = defaults<key_change_options>().may_return;

    operator key_change_options() const { return {patience, on_progress, may_return}; }
};
/// @endcond

namespace detail {
[[nodiscard]] PEERKIT_NODE_DECL asio::awaitable<result<peerkit::node::key_rotation>> rotate_keys(
    node_ref by, crypto::network_keys keys, key_change_options options);
} // namespace detail

/// Rotates the network key without restarts, in three phases: all members accept both keys, then encrypt with the new
/// one, then remove the old one. The other members must list `by` in `node_config::key_operators`. Members with a
/// `key_file` save the keys there.
///
/// The key goes to every member that `by` admits, so give `by` the cluster's access lists. As a safeguard, the other
/// members are asked first. If one of them excludes a recipient, the rotation stops, and a notice names both.
///
/// Call it after `by` has joined, and run the coroutine on its executor. To resume an interrupted rotation, call it
/// again with the same keys.
/// @param keys `first` is the new key, `other` the old one
/// @returns the outcome for each member
/// @par Example
/// @code
/// crypto::network_keys keys{std::move(new_key), std::move(old_key)};
/// auto done = co_await net::change_network_key(node, std::move(keys));
/// if (done && done->at() == peerkit::node::key_rotation::step::done) log("all members have the new key");
/// @endcode
/// @par Errors
/// `gossip::gossip_error::not_admitted` if a member excludes a recipient; `net_error::not_started`, `stopped`
template <std::convertible_to<key_change_options> Options = detail::braced<key_change_options>>
[[nodiscard]] asio::awaitable<result<peerkit::node::key_rotation>> change_network_key(node_base& by,
                                                                                      crypto::network_keys keys,
                                                                                      Options options = {}) {
    return detail::rotate_keys(by.ref(), std::move(keys), std::move(options));
}
/// @cond
[[nodiscard]] inline asio::awaitable<result<peerkit::node::key_rotation>> change_network_key(
    node_base& by, crypto::network_keys keys, detail::enclosed<key_change_options> options) {
    return change_network_key(by, std::move(keys), std::move(options.value));
}
/// @endcond

} // namespace net
PEERKIT_END_NAMESPACE

#if !defined(PEERKIT_COMPILED) && !defined(PEERKIT_SEPARATE_COMPILATION)
#    include <peerkit/node/io/key_change.ipp>
#endif

#endif
