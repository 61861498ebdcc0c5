// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Runs a node's discovery strategy, and publishes the node so that others can discover it.
#ifndef PEERKIT_NODE_IO_DISCOVERY_RUNNER_HPP
#define PEERKIT_NODE_IO_DISCOVERY_RUNNER_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/any_strategy.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/discovery/strategy.hpp>
#include <peerkit/gossip/outbox.hpp>
#include <peerkit/http/any_http_client.hpp>
#include <peerkit/io/any_resolver.hpp>
#include <peerkit/io/cancellation.hpp>
#include <peerkit/net/discovery_driver.hpp>
#include <peerkit/net/local_link.hpp>
#include <peerkit/node/detail/discovery_log.hpp>
#include <peerkit/node/detail/own_announcement.hpp>
#include <peerkit/node/discovery_report.hpp>
#include <peerkit/node/io/memory_keeper.hpp>
#include <peerkit/node/io/node_context.hpp>
#include <peerkit/node/io/node_logger.hpp>

#include <asio/awaitable.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// Returns the places where a strategy looks for peers, including the seeds in its files and environment variables.
[[nodiscard]] PEERKIT_DECL store::detail::discovery_scope scope_of(discovery::any_strategy const& strategy);

/// Connects the core, which schedules discovery, to the `discovery_driver` that executes the strategy's effects. At
/// most one run is in progress, and none starts once the node is leaving.
class discovery_runner {
public:
    struct options {
        discovery::any_strategy strategy;
        any_resolver resolver;       ///< empty: the system's
        any_http_client http;        ///< empty: HTTP requests are `unsupported`
        local_link_maker local_link; ///< empty: no browsing, no publishing
    };
    /// How long a strategy may take to deregister when the node leaves.
    static constexpr duration deregister_timeout = std::chrono::seconds{2};

    PEERKIT_DECL discovery_runner(node_context& context, node_logger& logger, options settings);

    /// Gives strategies access to this node's announcement, through weak pointers because they may briefly outlive it.
    /// @param store supplies the registries used before the last restart; null without a store
    PEERKIT_DECL void start(std::shared_ptr<memory_keeper> store);
    /// @param listening as for `local_link::restrict_to`
    PEERKIT_DECL void open_local_link(ip_address const& listening);

    /// @see node_base::set_discovery
    PEERKIT_DECL void replace(discovery::any_strategy strategy, std::optional<local_link_maker> link);

    /// Starts a discovery run. After a partial result the core may ask again while a run is still in progress; such
    /// requests are coalesced into one follow-up run.
    void search() {
        if (deregistered_) return;
        search_again_ = std::exchange(searching_, true);
        if (!search_again_) context_.spawn(run(context_.share(*this), hand_overs_));
    }
    [[nodiscard]] bool is_searching() const noexcept { return searching_; }
    [[nodiscard]] store::detail::discovery_scope scope() const { return scope_of(strategy_); }
    void reverse_lookup(ip_address const& address) { context_.spawn(resolve(context_.share(*this), address)); }
    [[nodiscard]] PEERKIT_DECL peerkit::node::discovery_report explain();
    /// Logs why the node has no peers, once that has lasted a while and only if there are new findings.
    PEERKIT_DECL void log_if_alone();

    /// Tells the strategy and the local link that this node's announcement has changed.
    PEERKIT_DECL void on_announcement_changed();
    /// Has the strategy deregister, on the first call only. Returns a gate that opens when it has finished.
    [[nodiscard]] PEERKIT_DECL std::shared_ptr<gate> deregister();

private:
    using pointer = std::shared_ptr<discovery_runner>;

    [[nodiscard]] PEERKIT_DECL static asio::awaitable<void> run(pointer self, std::uint64_t hand_overs);
    /// Abandons the current run, lets its strategy deregister, and runs the replacement.
    [[nodiscard]] PEERKIT_DECL static asio::awaitable<void> hand_over(pointer self);
    PEERKIT_DECL void adopt_replacement();
    PEERKIT_DECL void on_partial_result(std::vector<discovery::candidate> const& found);
    /// Warns when the candidate table starts to overflow, rather than after every run.
    PEERKIT_DECL void warn_of_dropped(std::uint64_t dropped, std::size_t found);
    [[nodiscard]] PEERKIT_DECL static asio::awaitable<void> resolve(pointer self, ip_address address);
    [[nodiscard]] static asio::awaitable<void> run_deregistration(pointer self) {
        at_exit const on_exit{[&] { self->deregistered_->open(); }};
        co_await self->driver_->say_farewell(self->strategy_, self->logger_.as_handler(), deregister_timeout);
    }

    node_context& context_;
    node_logger& logger_;
    discovery::any_strategy strategy_;
    std::optional<discovery::any_strategy> next_strategy_; ///< set while `hand_over` runs
    std::optional<local_link_maker> next_link_;
    std::uint64_t hand_overs_ = 0; ///< a run that began before the latest one is void
    std::shared_ptr<discovery_driver> driver_;
    local_link_maker make_local_link_;
    std::shared_ptr<local_link> local_link_;
    ip_address listening_;
    std::shared_ptr<stop_state> link_stop_ = std::make_shared<stop_state>();
    stop_state::hook closes_link_{context_.stopping(), [this] { link_stop_->stop(); }};
    std::shared_ptr<memory_keeper> store_;
    std::shared_ptr<gate> deregistered_; ///< non-null once the node is leaving
    std::vector<discovery::candidate> last_result_;
    peerkit::node::detail::discovery_log log_;
    bool searching_ = false;
    bool search_again_ = false;
    bool is_overflowing_ = false;
    bool has_stale_candidates_ = false; ///< the core still has those of a replaced strategy
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/node/io/discovery_runner.ipp>
#endif

#endif
