// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Runs a node's discovery strategy, and lets other nodes find this one.
#ifndef PEERKIT_NET_DETAIL_NODE_DISCOVERY_RUNNER_HPP
#define PEERKIT_NET_DETAIL_NODE_DISCOVERY_RUNNER_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/any_strategy.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/discovery/strategy.hpp>
#include <peerkit/gossip/outbox.hpp>
#include <peerkit/net/any_http_client.hpp>
#include <peerkit/net/any_resolver.hpp>
#include <peerkit/net/cancellation.hpp>
#include <peerkit/net/detail/node/memory_keeper.hpp>
#include <peerkit/net/detail/node/node_context.hpp>
#include <peerkit/net/detail/node/node_logger.hpp>
#include <peerkit/net/discovery_driver.hpp>
#include <peerkit/net/local_link.hpp>
#include <peerkit/node/detail/discovery_log.hpp>
#include <peerkit/node/discovery_report.hpp>
#include <peerkit/node/own_announcement.hpp>

#include <asio/awaitable.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// Connects the logic, which decides when to look for peers, with the driver that runs the strategy.
class discovery_runner {
public:
    struct options {
        discovery::any_strategy strategy;
        any_resolver resolver;       ///< empty: the system's
        any_http_client http;        ///< empty: HTTP requests are `unsupported`
        local_link_maker local_link; ///< empty: no browsing, no publishing
    };
    /// For so long strategies may withdraw what they have announced elsewhere, such as a registration.
    static constexpr duration farewell_time = std::chrono::seconds{2};

    PEERKIT_DECL discovery_runner(node_context& context, node_logger& notices, options from);

    /// Lets strategies read and change this node's announcement. They may outlive the node for a moment.
    /// @param store knows the registries of earlier runs; null: the node has none
    PEERKIT_DECL void begin(std::shared_ptr<memory_keeper> store);
    /// @param listening as for `local_link::restrict_to`
    PEERKIT_DECL void open_local_link(ip_address const& listening);

    /// Runs the strategy once, unless the node leaves. After a partial answer the logic may ask while the strategy is
    /// still running; that search follows the current one.
    void search() {
        if (farewell_) return;
        search_again_ = std::exchange(searching_, true);
        if (!search_again_) context_.spawn(run(context_.share(*this)));
    }
    [[nodiscard]] bool is_searching() const noexcept { return searching_; }
    void find_host_name(ip_address const& address) { context_.spawn(resolve(context_.share(*this), address)); }
    [[nodiscard]] PEERKIT_DECL peerkit::node::discovery_report explain();
    /// Logs why the node is alone, if it has been for a while and there is something new to say.
    PEERKIT_DECL void log_if_alone();

    /// Tells the strategy and the local link that this node's announcement has changed.
    PEERKIT_DECL void on_announcement_changed();
    /// Lets the strategy withdraw what it has announced, once. Returns the gate that opens when that has ended.
    [[nodiscard]] PEERKIT_DECL std::shared_ptr<gate> say_farewell();

private:
    using pointer = std::shared_ptr<discovery_runner>;

    [[nodiscard]] PEERKIT_DECL static asio::awaitable<void> run(pointer self);
    PEERKIT_DECL void on_partial_answer(std::vector<discovery::candidate> const& found);
    /// Warns when candidates begin to be dropped, not with every answer.
    PEERKIT_DECL void warn_of_dropped(std::uint64_t dropped, std::size_t found);
    [[nodiscard]] PEERKIT_DECL static asio::awaitable<void> resolve(pointer self, ip_address address);
    [[nodiscard]] static asio::awaitable<void> withdraw(pointer self) {
        at_exit const opens{[&] { self->farewell_->open(); }};
        co_await self->driver_->say_farewell(self->strategy_, self->notices_.emitter(), farewell_time);
    }

    node_context& context_;
    node_logger& notices_;
    discovery::any_strategy strategy_;
    std::shared_ptr<discovery_driver> driver_;
    local_link_maker make_local_link_;
    std::shared_ptr<local_link> local_link_;
    std::shared_ptr<memory_keeper> store_;
    std::shared_ptr<gate> farewell_; ///< exists once the node leaves
    std::vector<discovery::candidate> last_answer_;
    peerkit::node::detail::discovery_log log_;
    bool searching_ = false;
    bool search_again_ = false;
    bool drops_candidates_ = false;
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/net/impl/node/discovery_runner.ipp>
#endif

#endif
