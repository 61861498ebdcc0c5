// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of net/shared_state.hpp.
#ifndef PEERKIT_DATA_STATE_IO_SHARED_STATE_IPP
#define PEERKIT_DATA_STATE_IO_SHARED_STATE_IPP

#include <peerkit/core/limits.hpp>
#include <peerkit/data/state/io/state_replica.hpp>
#include <peerkit/net/shared_state.hpp>

#include <chrono>
#include <memory>
#include <string>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net {

PEERKIT_DECL result<shared_state> shared_state::open_erased(node_base& local_node, std::string_view name,
                                                            std::function<std::string()> local_state,
                                                            std::function<void(byte_view)> merge,
                                                            data::shared_state_options const& options) {
    using detail::state_replica;
    if (auto const ok = check_name(name, limits::topic - state_replica::topic_prefix.size(), "name"); !ok)
        return fail(ok.error());
    if (options.sync_period < std::chrono::seconds{1}) return fail(data::data_error::bad_option, 0, "sync_period");
    if (options.max_queue_bytes < 64U << 10U) return fail(data::data_error::bad_option, 0, "max_queue_bytes");
    auto const link = detail::data_link::open(local_node, std::string{state_replica::stream_prefix}.append(name));
    if (!link) return fail(link.error());
    auto const replica = std::make_shared<state_replica>(
        local_node, name, *link, state_replica::functions{std::move(local_state), std::move(merge)}, options);
    subscription closer{[replica] { replica->close(); }};
    if (auto const opened = replica->open(); !opened) return fail(opened.error());
    return shared_state{replica, local_node.executor(), std::move(closer)};
}

PEERKIT_DECL result<void> shared_state::publish(std::string_view key, payload_view update) {
    return replica_->publish(key, update);
}

PEERKIT_DECL bool shared_state::ready() const noexcept { return replica_->is_ready(); }

PEERKIT_DECL asio::awaitable<result<void>> shared_state::wait_until_ready(std::weak_ptr<detail::state_replica> replica,
                                                                          duration timeout) {
    auto const open = replica.lock();
    if (open) co_await open->wait_until_ready(timeout);
    if (!open || open->is_closed()) co_return fail(net_error::stopped);
    if (!open->is_ready()) co_return fail(data::data_error::not_ready);
    co_return result<void>{};
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
