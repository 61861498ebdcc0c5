// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Sets up a cluster for a plan, and schedules its operations.
#ifndef PEERKIT_SIMNET_DETAIL_OPERATIONS_RUN_IPP
#define PEERKIT_SIMNET_DETAIL_OPERATIONS_RUN_IPP

#include <peerkit/core/rng.hpp>
#include <peerkit/simnet/detail/fault_injector.hpp>
#include <peerkit/simnet/detail/inventory.hpp>
#include <peerkit/simnet/detail/procedure.hpp>
#include <peerkit/simnet/operations.hpp>
#include <peerkit/store/store.hpp>

#include <algorithm>
#include <cstddef>
#include <deque>
#include <memory>
#include <span>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace sim {
namespace detail {

/// The cluster replaces a store of this name with the simulated disk. A real `file_store` would need `peerkit::json`.
struct file_store_marker {
    [[nodiscard]] static std::string_view name() noexcept { return "file"; }
    [[nodiscard]] static result<void> claim() { return {}; }
    [[nodiscard]] static result<store::loaded_state> load() { return store::loaded_state{}; }
    [[nodiscard]] static result<void> save(store::stored_state const&) { return {}; }
};

[[nodiscard]] inline inventory inventory_of(cluster const& target) {
    inventory machines{target.size()};
    for (node_index machine = 0; machine < target.size(); ++machine) {
        if (target.retired(machine)) machines.retire(machine);
    }
    return machines;
}

/// Procedures block, while faults begin and end on the cluster's timers and can therefore overlap with anything.
class operation_runner {
public:
    /// Throws `test_failure` unless the steps are valid.
    operation_runner(cluster& target, std::vector<operation> const& steps, operation_hooks const& hooks)
        : cluster_{target}, hooks_{hooks}, faults_{target} {
        std::string const problem = inventory_of(target).validate(steps);
        target.check(problem.empty(), problem);
    }

    void launch(operation const& step) {
        operation_record& record = log_.emplace_back();
        record.performed = step;
        // An abandoned `scale_out` has added fewer machines than the plan expects.
        if (std::any_of(step.machines.begin(), step.machines.end(),
                        [this](node_index machine) { return machine >= cluster_.size(); })) {
            record.start = cluster_.elapsed();
            record.gate_timed_out = true;
            return finish(record);
        }
        if (is_fault(step.kind)) return schedule_fault(record);
        cluster_.run_for(step.delay);
        begin(record);
        procedure{cluster_, faults_, hooks_, record}.run();
        std::erase_if(record.machines, [this](node_index machine) { return machine >= cluster_.size(); });
        finish(record);
    }
    void wait_for_faults() { cluster_.run_for(std::max(last_timer_ - cluster_.elapsed(), duration::zero())); }
    void wait_for_recovery(duration timeout) {
        std::size_t const first = std::exchange(settled_, log_.size());
        if (!cluster_.run_until([this] { return has_recovered(cluster_, hooks_); }, timeout)) return;
        for (std::size_t i = first; i < log_.size(); ++i) {
            log_[i].recovered = cluster_.elapsed();
            notify(log_[i]);
        }
    }
    [[nodiscard]] std::deque<operation_record> const& records() const noexcept { return log_; }

private:
    void notify(operation_record const& record) const {
        if (hooks_.on_progress) hooks_.on_progress(record);
    }
    void begin(operation_record& record) {
        operation const& step = record.performed;
        record.start = cluster_.elapsed();
        record.machines = step.machines;
        if (step.kind == operation_kind::scale_out) {
            for (node_index i = 0; i < step.count; ++i)
                record.machines.push_back(static_cast<node_index>(cluster_.size() + i));
        } else if (step.machines.empty()) {
            record.machines = inventory_of(cluster_).in_service();
            if (step.kind == operation_kind::full_restart) shuffle(std::span{record.machines}, cluster_.rng());
        }
        notify(record);
    }
    void finish(operation_record& record) {
        record.end = cluster_.elapsed();
        notify(record);
    }
    void schedule_fault(operation_record& record) {
        operation const& fault = record.performed;
        after(fault.delay, [this, &record] {
            begin(record);
            faults_.inject(record);
        });
        if (fault.length != operation::forever) {
            after(fault.delay + fault.length, [this, &record] {
                faults_.repair(record);
                finish(record);
            });
        } else if (fault.kind == operation_kind::outage) {
            after(fault.delay, [this, &record] { finish(record); });
        }
    }
    void after(duration delay, std::function<void()> action) {
        last_timer_ = std::max(last_timer_, cluster_.elapsed() + delay);
        timers_.push_back(std::make_shared<std::function<void()>>(std::move(action)));
        cluster_.after(delay, [timer = std::weak_ptr{timers_.back()}] {
            if (auto const pending = timer.lock()) (*pending)();
        });
    }

    cluster& cluster_;
    operation_hooks const& hooks_;
    std::deque<operation_record> log_;
    fault_injector faults_;
    std::vector<std::shared_ptr<std::function<void()>>> timers_; ///< owned here, so that an exception cancels them
    duration last_timer_{};
    std::size_t settled_ = 0; ///< how many records have had their wait for recovery
};

} // namespace detail

PEERKIT_DECL operation_record perform(cluster& target, operation const& requested, operation_hooks const& hooks) {
    target.check(!requested.background, "perform blocks; put a background operation in an operations_plan");
    detail::operation_runner runner{target, {requested}, hooks};
    runner.launch(requested);
    runner.wait_for_faults();
    return runner.records().front();
}

PEERKIT_DECL std::vector<operation_record> operations_plan::run(cluster& target, operation_hooks const& hooks) const {
    detail::operation_runner runner{target, operations, hooks};
    for (operation const& step : operations) {
        runner.launch(step);
        if (step.background && &step != &operations.back()) continue;
        runner.wait_for_faults();
        runner.wait_for_recovery(step.timeout);
    }
    return {runner.records().begin(), runner.records().end()};
}

PEERKIT_DECL app_options cluster_setup::apply(cluster& target, app_options options) const {
    target.net().set_profile(links);
    if (single_seed) target.set_seeds({0});
    options.configure = [&target, stores_identity = stored_identities,
                         configure = std::move(options.configure)](net::node_config& config, node_index machine) {
        if (stores_identity) {
            config.identity_file = "state/identity.key";
            config.store = detail::file_store_marker{};
        }
        // The last machine's seeds will never respond, and its operator knows that.
        std::size_t retired = 0;
        for (node_index other = 0; other < target.size(); ++other) retired += target.retired(other) ? 1U : 0U;
        if (retired != 0 && retired + 1 == target.size()) config.new_cluster = true;
        if (configure) configure(config, machine);
    };
    return options;
}

} // namespace sim
PEERKIT_END_NAMESPACE

#endif
