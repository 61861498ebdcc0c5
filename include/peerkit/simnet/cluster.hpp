// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Runs applications that are written against `net::node_base` in the deterministic simulator.
#ifndef PEERKIT_SIMNET_CLUSTER_HPP
#define PEERKIT_SIMNET_CLUSTER_HPP

#include <peerkit/detail/config.hpp>
#include <peerkit/net/node_base.hpp>
#include <peerkit/sim/world.hpp>
#include <peerkit/simnet/app_options.hpp>
#include <peerkit/simnet/detail/machine.hpp>
#include <peerkit/simnet/detail/process.hpp>
#include <peerkit/simnet/disk.hpp>
#include <peerkit/simnet/seeds.hpp>

#include <asio/awaitable.hpp>

#include <chrono>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <exception>
#include <map>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace sim {

#ifdef PEERKIT_COMPILED
extern template class world<detail::process>;
#endif

/// Thrown when a simulated test fails. `what()` includes the virtual time and the command that replays the run.
class test_failure : public std::runtime_error {
public:
    using std::runtime_error::runtime_error;
};

template <typename App>
class deployment;

namespace detail {

/// The first base of `cluster`, so that it outlives the world's processes.
struct cluster_state {
    duration discovery_delay;
    std::map<node_index, machine> machines{};
    std::vector<std::shared_ptr<process_host>> process_hosts{};
    std::shared_ptr<application const> latest_application{};
};

template <typename T>
asio::awaitable<void> store_result(asio::awaitable<T> work, std::shared_ptr<std::optional<T>> slot) {
    T value = co_await std::move(work);
    slot->emplace(std::move(value));
}

} // namespace detail

/// A simulated cluster of machines, each running one node and your application, on one thread and in virtual time. The
/// same seed and the same calls produce the same `trace_hash()`.
///
/// Faults and time come from `world`: `crash`, `restart`, `pause`, `net().partition`, `run_for`, `run_until`, and
/// everything in `sim/scenarios.hpp`. A crash destroys the application without running its pending handlers; `leave` is
/// a graceful shutdown. By default every node discovers all machines, and `set_seeds` narrows that.
///
/// A test may call its nodes and applications directly whenever they are up. An exception that escapes from an
/// application ends its process, and the function that advances time throws a `test_failure`. Use a cluster only on the
/// thread that created it, and destroy it after any object that uses one of its nodes.
///
/// @par Example
/// @code
/// struct echo_server {
///     explicit echo_server(net::node_base& self) {
///         self.on_topic("echo", [](gossip::incoming const& request) { return std::string{request.text()}; });
///     }
/// };
/// sim::cluster cluster{42};
/// cluster.deploy<echo_server>(3);
/// cluster.run_for(5s);
/// cluster.net().partition({{0}});
/// auto const reply = cluster.run(0, cluster[0].request(cluster[1].id(), "echo", "hello"));
/// cluster.check(!reply, "a request crossed a network partition");
/// @endcode
class cluster : private detail::cluster_state, public world<detail::process> {
public:
    /// What a correct wall clock reads when the simulation starts: midnight UTC on 1 January 2027.
    static constexpr std::chrono::sys_seconds start_time{std::chrono::seconds{1'798'761'600}};

    /// Returns options for a fault-free LAN, with the invariants that hold whatever an application sends.
    [[nodiscard]] PEERKIT_DECL static world_options default_options(std::uint64_t seed,
                                                                    gossip::tunables const& tunables = gossip::lan());

    /// Creates an empty cluster.
    /// @{
    explicit cluster(std::uint64_t seed) : cluster{default_options(seed)} {}
    PEERKIT_DECL explicit cluster(world_options const& options);
    /// @}
    cluster(cluster const&) = delete;
    cluster& operator=(cluster const&) = delete;
    /// Prints the replay command to standard error if another exception than `test_failure` is unwinding the stack.
    PEERKIT_DECL ~cluster();

    /// Adds `count` machines that run an application. Machines are numbered from 0 across all deployments, and those
    /// that `spawn` adds later run the latest one.
    ///
    /// At every start, `make_app(net::node_base&)` or `make_app(net::node_base&, node_index)` returns a
    /// `std::unique_ptr` or `std::shared_ptr` to the application. The cluster then starts the node, unless `make_app`
    /// has done so. Two members of the application are optional: `bool ready()` is its readiness probe, and `leave`
    /// awaits `asio::awaitable<void> shutdown()` before the node leaves.
    /// @returns a `deployment`
    template <typename Factory>
        requires std::invocable<Factory&, net::node_base&> || std::invocable<Factory&, net::node_base&, node_index>
    auto deploy(std::size_t count, Factory make_app, app_options options = {}) {
        auto create = [make_app = std::move(make_app)](net::node_base& self,
                                                       [[maybe_unused]] node_index index) mutable {
            if constexpr (std::invocable<Factory&, net::node_base&>)
                return make_app(self);
            else
                return make_app(self, index);
        };
        using app = typename std::invoke_result_t<decltype(create)&, net::node_base&, node_index>::element_type;
        detail::application erased{std::move(options), std::move(create)};
        if constexpr (requires(app& instance) { instance.ready(); })
            erased.ready = [](void* instance) -> bool { return static_cast<app*>(instance)->ready(); };
        if constexpr (requires(app& instance) { instance.shutdown(); }) {
            static_assert(std::same_as<decltype(std::declval<app&>().shutdown()), asio::awaitable<void>>,
                          "peerkit: an application's shutdown() must return asio::awaitable<void>");
            erased.shutdown = [](void* instance) { return static_cast<app*>(instance)->shutdown(); };
        }
        return deployment<app>{*this, add_machines(count, std::move(erased))};
    }
    /// Does the same for an application that is constructed from a `net::node_base&`.
    template <std::constructible_from<net::node_base&> App>
    deployment<App> deploy(std::size_t count, app_options options = {}) {
        return deploy(count, [](net::node_base& self) { return std::make_unique<App>(self); }, std::move(options));
    }

    /// Runs a coroutine on a machine, advancing time until it finishes. Returns its result or rethrows its exception.
    /// Throws `test_failure` if the machine is or goes down, or after `timeout`.
    template <typename T>
    T run(node_index machine, asio::awaitable<T> work, duration timeout = std::chrono::minutes{10}) {
        if constexpr (std::is_void_v<T>) {
            run_to_completion(machine, std::move(work), timeout);
        } else {
            auto const slot = std::make_shared<std::optional<T>>();
            run_to_completion(machine, detail::store_result(std::move(work), slot), timeout);
            return std::move(*slot).value(); // NOLINT(bugprone-unchecked-optional-access): set on completion
        }
    }
    /// Advances time until the running machines all see each other and are `ready`. Throws `test_failure` on timeout.
    PEERKIT_DECL void run_until_ready(duration timeout = std::chrono::minutes{10});

    /// As in `world`, but these throw `test_failure` if the machine does not exist or an application calls them.
    /// @{
    bool crash(node_index machine) { return world::crash(fault_target(machine)); }
    bool power_off(node_index machine) { return world::power_off(fault_target(machine)); }
    bool leave(node_index machine) { return world::leave(fault_target(machine)); }
    bool restart(node_index machine, memory state = memory::kept) {
        bool const has_started = world::restart(fault_target(machine), state);
        throw_if_failed();
        return has_started;
    }
    node_index replace(node_index machine) { return world::replace(fault_target(machine)); }
    void retire(node_index machine) { world::retire(fault_target(machine)); }
    bool pause(node_index machine) { return world::pause(fault_target(machine)); }
    bool pause_for(node_index machine, duration length) { return world::pause_for(fault_target(machine), length); }
    bool resume(node_index machine) { return world::resume(fault_target(machine)); }
    void leap_clock(node_index machine, duration ahead) { world::leap_clock(fault_target(machine), ahead); }
    void set_drift(node_index machine, std::int32_t ppm) { world::set_drift(fault_target(machine), ppm); }
    void run_for(duration length) {
        require_test_code();
        world::run_for(length);
    }
    /// @}
    /// Returns true if the machine exists and its process is running or paused.
    [[nodiscard]] bool up(node_index machine) const noexcept { return machine < size() && world::up(machine); }

    /// Returns a machine's node, which is valid until the process ends. Throws `test_failure` if the machine is down.
    [[nodiscard]] net::node_base& operator[](node_index machine) const { return process_on(machine).local_node(); }
    /// The readiness probe: the machine is up and neither paused nor leaving, and its node and application are ready.
    [[nodiscard]] PEERKIT_DECL bool ready(node_index machine) const;
    /// Returns a machine's disk. The machine need not exist yet.
    [[nodiscard]] disk& disk_of(node_index machine) { return machines[machine].storage; }
    /// Makes a machine's wall clock wrong by `offset`, across restarts. The machine need not exist yet.
    void set_wall_clock_offset(node_index machine, duration offset) { machines[machine].wall_clock_offset = offset; }

    /// Throws a `test_failure` with this message unless the condition holds. Within an application, the test fails even
    /// if the exception is caught.
    PEERKIT_DECL void check(bool condition, std::string_view message) const;

private:
    template <typename App>
    friend class deployment;
    friend class detail::process;
    friend class detail::process_host;

    [[nodiscard]] PEERKIT_DECL std::shared_ptr<detail::application const> add_machines(std::size_t count,
                                                                                       detail::application erased);
    [[nodiscard]] PEERKIT_DECL std::unique_ptr<detail::process> start_process(birth const& boot);
    [[nodiscard]] PEERKIT_DECL detail::process const& process_on(node_index machine) const;
    [[nodiscard]] PEERKIT_DECL node_index fault_target(node_index machine) const;
    PEERKIT_DECL void require_machine(node_index machine) const;
    PEERKIT_DECL void require_test_code() const;
    PEERKIT_DECL void run_to_completion(node_index machine, asio::awaitable<void> work, duration timeout);
    PEERKIT_DECL void begin_turn(node_index machine);
    /// If the turn has failed, fails the test at the next step, when the world is in a consistent state.
    PEERKIT_DECL void end_turn();
    /// Keeps the first failure of a turn. Does nothing outside one.
    PEERKIT_DECL void record_failure(std::string_view message) const;
    PEERKIT_DECL void throw_if_failed();

    mutable std::optional<std::string> pending_failure_;
    int exceptions_at_start_ = std::uncaught_exceptions();
    node_index in_turn_ = nobody; ///< the machine whose process is running
    mutable bool has_thrown_ = false;
};

/// Typed access to the running copies of an application. It stays valid across restarts, for as long as the cluster.
template <typename App>
class deployment {
public:
    /// Returns the application on a machine, which is valid until the process ends. Throws `test_failure` if the
    /// machine is down or belongs to another deployment.
    [[nodiscard]] App& operator[](node_index machine) const {
        void* const instance = cluster_->process_on(machine).instance_of(*application_);
        cluster_->check(instance != nullptr,
                        "the machine runs another application; machines are numbered across all deployments");
        return *static_cast<App*>(instance);
    }

private:
    friend class cluster;

    deployment(cluster& owner, std::shared_ptr<detail::application const> type) noexcept
        : cluster_{&owner}, application_{std::move(type)} {}

    cluster* cluster_;
    std::shared_ptr<detail::application const> application_;
};

} // namespace sim
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/simnet/detail/cluster.ipp>
#    include <peerkit/simnet/detail/process.ipp>
#    include <peerkit/simnet/detail/process_host.ipp>
#endif

#endif
