// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A local link (mDNS) that can be opened and closed while the node runs.
#ifndef PEERKIT_NODE_SWITCHABLE_LINK_HPP
#define PEERKIT_NODE_SWITCHABLE_LINK_HPP

#include <peerkit/core/ip_address.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/io/cancellation.hpp>
#include <peerkit/net/local_link.hpp>

#include <asio/any_io_executor.hpp>
#include <asio/awaitable.hpp>

#include <memory>
#include <optional>
#include <utility>

namespace node_program {

/// While it is closed, it has no sockets and advertises nothing. It closes when the node stops.
class switchable_link final : public peerkit::net::local_link {
public:
    using stop_pointer = std::shared_ptr<peerkit::net::stop_state>;

    switchable_link(asio::any_io_executor executor, stop_pointer node_stop)
        : executor_{std::move(executor)}, at_node_stop_{std::move(node_stop), [this] { close(); }} {}

    [[nodiscard]] bool is_open() const noexcept { return inner_ != nullptr; }
    /// Requires a closed link. The node is advertised from the next `publish` on.
    void open(peerkit::net::local_link_maker const& make) {
        inner_stop_ = std::make_shared<peerkit::net::stop_state>();
        inner_ = make(executor_, inner_stop_);
        if (listening_) inner_->restrict_to(*listening_);
    }
    /// Withdraws the advertisement.
    void close() {
        if (inner_stop_) inner_stop_->stop();
        inner_.reset();
    }

    void restrict_to(peerkit::ip_address const& listening) override {
        listening_ = listening;
        if (inner_) inner_->restrict_to(listening);
    }
    [[nodiscard]] asio::awaitable<peerkit::result<peerkit::discovery::service_instances>> browse(
        stop_pointer stop, peerkit::discovery::browse_services wanted) override {
        auto const link = inner_; // may be closed meanwhile
        if (!link) co_return peerkit::fail(peerkit::discovery::discovery_error::unsupported);
        co_return co_await link->browse(std::move(stop), std::move(wanted));
    }
    [[nodiscard]] peerkit::result<void> publish(peerkit::node_id const& id, peerkit::description const& self) override {
        return inner_ ? inner_->publish(id, self) : peerkit::result<void>{};
    }

private:
    asio::any_io_executor executor_;
    std::optional<peerkit::ip_address> listening_;
    stop_pointer inner_stop_;
    std::shared_ptr<peerkit::net::local_link> inner_;
    peerkit::net::stop_state::hook at_node_stop_;
};

} // namespace node_program

#endif
