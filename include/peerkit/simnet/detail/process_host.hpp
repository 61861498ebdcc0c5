// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The operating system of one simulated process.
#ifndef PEERKIT_SIMNET_DETAIL_PROCESS_HOST_HPP
#define PEERKIT_SIMNET_DETAIL_PROCESS_HOST_HPP

#include <peerkit/core/rng.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/outbox.hpp>
#include <peerkit/io/detail/virtual_host.hpp>
#include <peerkit/io/node_timer.hpp>
#include <peerkit/sim/birth.hpp>
#include <peerkit/simnet/detail/event_loop.hpp>
#include <peerkit/simnet/detail/machine.hpp>
#include <peerkit/simnet/detail/mounted_disk.hpp>

#include <chrono>
#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace sim {

class cluster;

namespace detail {

/// Gives a process its event loop, clocks, disk and network. The cluster keeps it after the process has ended, because
/// a test may still hold one of its executors or timers.
class process_host final : public event_loop, public net::detail::virtual_host {
public:
    PEERKIT_DECL process_host(cluster& owner, machine& hardware, birth const& boot);
    process_host(process_host const&) = delete;
    process_host& operator=(process_host const&) = delete;
    ~process_host() override { discard_handlers(); }

    /// Returns the configuration and keys of the process's node.
    [[nodiscard]] PEERKIT_DECL node_parts prepare_node(birth const& boot);
    /// Moves the node's actions into the world's outbox, except for those on a stream that has just closed.
    PEERKIT_DECL void take_actions(gossip::outbox& out, std::optional<gossip::stream_id> closed);
    /// Throws if a pub/sub or map invariant is violated. Call it after each turn.
    PEERKIT_DECL void check_data_invariants();
    /// Tears the writes in flight, and cuts the process off from the disk and the network.
    PEERKIT_DECL void power_down();

    /// Null until the node exists, and after `power_down`.
    [[nodiscard]] net::detail::node_context* context() const noexcept { return context_.get(); }
    [[nodiscard]] time_point next_deadline() const noexcept { return woken_at_.value_or(next_expiry()); }
    /// The state machine that serves a message topic, or null. For white-box tests.
    [[nodiscard]] PEERKIT_DECL data::detail::machine* data_machine(std::string const& topic) const;

    [[nodiscard]] PEERKIT_DECL time_point now() const noexcept override;
    [[nodiscard]] PEERKIT_DECL std::chrono::system_clock::time_point wall_time() const noexcept override;
    [[nodiscard]] PEERKIT_DECL bool attach(std::shared_ptr<net::detail::node_context> context) override;
    [[nodiscard]] PEERKIT_DECL bool intercept(gossip::action const& action) override;
    [[nodiscard]] PEERKIT_DECL std::optional<std::pair<discovery::outcome, duration>> perform(
        discovery::effect const& effect) override;
    [[nodiscard]] std::unique_ptr<store::map_directory> open_directory(std::string const& path) override {
        return std::make_unique<simulated_directory>(mount_, path);
    }
    PEERKIT_DECL void schedule_write(std::function<void()> write) override;
    [[nodiscard]] std::uint64_t random() override { return rng_(); }
    void audit(std::string const& topic, std::weak_ptr<data::detail::machine> target) override {
        audited_[topic] = std::move(target);
    }

private:
    PEERKIT_DECL void on_work_added() override;
    [[nodiscard]] PEERKIT_DECL std::uint64_t identity_seed(net::node_config const& config, birth const& boot);

    cluster& cluster_;
    machine& machine_;
    node_index index_;
    seeded_rng rng_;
    mounted_disk mount_{machine_.storage, rng_()};
    duration wall_clock_base_;           ///< Unix time minus monotonic time
    bool boots_in_1970_;                 ///< the wall clock is wrong until the node has been created
    std::optional<time_point> woken_at_; ///< set while work from outside a turn waits for one
    std::optional<time_point> ended_at_;

    std::shared_ptr<net::detail::node_context> context_;
    std::unique_ptr<gossip::outbox> actions_ = std::make_unique<gossip::outbox>();
    std::list<std::pair<net::node_timer, std::function<void()>>> writes_;
    std::map<std::string, std::weak_ptr<data::detail::machine>> audited_;
    std::uint64_t turns_ = 0, next_audit_ = 0;
};

} // namespace detail

} // namespace sim
PEERKIT_END_NAMESPACE

#endif
