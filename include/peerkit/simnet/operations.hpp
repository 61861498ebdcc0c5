// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Performs operations and faults on a simulated cluster, one by one or from a seeded plan.
#ifndef PEERKIT_SIMNET_OPERATIONS_HPP
#define PEERKIT_SIMNET_OPERATIONS_HPP

#include <peerkit/detail/config.hpp>
#include <peerkit/sim/uplink.hpp>
#include <peerkit/simnet/app_options.hpp>
#include <peerkit/simnet/cluster.hpp>
#include <peerkit/simnet/operation.hpp>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace sim {

/// Performs an operation, advancing time until it ends; a fault that lasts `forever` returns once it has begun. It does
/// not wait for recovery: call `cluster::run_until_ready` for that.
///
/// Throws `test_failure`, before anything happens, if the operation is invalid: for example, if a duration is negative
/// or a machine is unknown, retired or listed twice.
PEERKIT_DECL operation_record perform(cluster& target, operation const& requested, operation_hooks const& hooks = {});

/// How a plan's cluster is deployed. `apply` takes care of the network and the nodes; the application honours `disks`
/// and `default_options`.
///
/// @par Example
/// @code
/// sim::cluster_setup const setup{.nodes = 5, .links = sim::link_profile::regional};
/// sim::cluster cluster{42};
/// cluster.deploy<my_app>(setup.nodes, setup.apply(cluster));
/// @endcode
struct cluster_setup {
    std::uint32_t nodes = 3;                ///< how many machines to deploy
    link_profile links = link_profile::lan; ///< between all machines
    bool stored_identities = false;         ///< nodes keep their identity and known peers on disk
    bool disks = false;                     ///< the application should keep its data on disk
    bool single_seed = false;               ///< nodes discover only machine 0, which itself has no seeds
    bool default_options = true;            ///< the application should leave its options at their defaults

    /// Sets the cluster's links and seeds, and returns the options for `cluster::deploy`. With `stored_identities`,
    /// they set `identity_file` and `store` before `options.configure` runs. They also set `new_cluster` when a
    /// machine starts after all the others have been retired.
    [[nodiscard]] PEERKIT_DECL app_options apply(cluster& target, app_options options = {}) const;
    [[nodiscard]] friend bool operator==(cluster_setup const&, cluster_setup const&) noexcept = default;
};

/// How the operations of a random plan are arranged.
enum class plan_mode : std::uint8_t {
    single,      ///< exactly one operation
    sequential,  ///< two or more, and the cluster recovers after each
    overlapping, ///< two or more, with faults in the background of other operations
};

/// The ranges from which `operations_plan::draw` chooses.
///
/// @par Example
/// @code
/// sim::operations_bounds const bounds{.mode = sim::plan_mode::single, .kinds = {sim::operation_kind::scale_in}};
/// log(sim::operations_plan::draw(42, bounds).code());
/// @endcode
struct operations_bounds {
    plan_mode mode = plan_mode::sequential; ///< `overlapping` needs at least one fault in `kinds`
    std::uint32_t min_nodes = 2;            ///< at the start; at least 2
    std::uint32_t max_nodes = 8;            ///< at the start
    std::uint32_t max_operations = 4;       ///< at least 2, except in `single` mode
    std::vector<operation_kind> kinds{};    ///< empty means all
};

/// A setup and a list of operations, drawn from a seed or written by hand.
///
/// @par Example
/// @code
/// auto const plan = sim::operations_plan::draw(42);
/// sim::cluster cluster{plan.seed};
/// cluster.deploy<my_app>(plan.setup.nodes, plan.setup.apply(cluster));
/// cluster.run_until_ready();
/// for (auto const& record : plan.run(cluster)) cluster.check(record.recovered.has_value(), record.text());
/// @endcode
struct operations_plan {
    std::uint64_t seed = 0;              ///< for the cluster
    cluster_setup setup{};               ///< how to deploy the application
    std::vector<operation> operations{}; ///< in order

    /// Draws a plan, which is the same with every compiler. It never removes the last machine or the only seed, and
    /// ends early if no allowed kind is possible any more. Backups and full disks imply `setup.disks`. Throws
    /// `test_failure` if the bounds are invalid.
    [[nodiscard]] PEERKIT_DECL static operations_plan draw(std::uint64_t seed, operations_bounds const& bounds = {});

    /// Performs the operations on a cluster with the application already deployed, and returns one record for each.
    /// After each foreground operation, and at the end, it waits for the background faults to end and then for
    /// `readiness_gate::recovered`. An invalid operation throws `test_failure` up front. Timeouts are only recorded,
    /// and an operation on a machine that an abandoned `scale_out` never added is skipped, with `gate_timed_out` set.
    PEERKIT_DECL std::vector<operation_record> run(cluster& target, operation_hooks const& hooks = {}) const;

    /// Returns a smaller plan that still fails, with fewer operations and machines, shorter times and a simpler setup.
    /// `fails` runs a valid plan on a new cluster and returns true if it fails in the same way as this one. It is
    /// called at most `max_runs` times.
    [[nodiscard]] PEERKIT_DECL operations_plan shrink(std::function<bool(operations_plan const&)> const& fails,
                                                      std::size_t max_runs = 100) const;

    /// Returns the plan as a C++ expression to paste into a regression test.
    [[nodiscard]] std::string code() const {
        std::string text = "sim::operations_plan{\n    .seed = ";
        text.append(std::to_string(seed)).append("U,\n    .setup = {.nodes = ").append(std::to_string(setup.nodes));
        text += ", .links = sim::link_profile::";
        switch (setup.links) {
        case link_profile::unlimited: text += "unlimited"; break;
        case link_profile::lan: text += "lan"; break;
        case link_profile::regional: text += "regional"; break;
        case link_profile::intercontinental: text += "intercontinental"; break;
        case link_profile::home: text += "home"; break;
        }
        if (setup.stored_identities) text += ", .stored_identities = true";
        if (setup.disks) text += ", .disks = true";
        if (setup.single_seed) text += ", .single_seed = true";
        if (!setup.default_options) text += ", .default_options = false";
        text += "},\n    .operations = {\n";
        for (operation const& step : operations) text.append("        ").append(step.code()).append(",\n");
        return text + "    }}";
    }
    [[nodiscard]] friend bool operator==(operations_plan const&, operations_plan const&) = default;
};

} // namespace sim
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/simnet/detail/operations_draw.ipp>
#    include <peerkit/simnet/detail/operations_run.ipp>
#    include <peerkit/simnet/detail/operations_shrink.ipp>
#endif

#endif
