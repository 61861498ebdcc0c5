// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A discovery strategy that another one can replace while the node runs.
#ifndef PEERKIT_NODE_REPLACEABLE_STRATEGY_HPP
#define PEERKIT_NODE_REPLACEABLE_STRATEGY_HPP

#include <peerkit/discovery/any_strategy.hpp>
#include <peerkit/discovery/detail/nested.hpp>

#include <chrono>
#include <memory>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

namespace node_program {

/// What a `replaceable_strategy` shares with the code that replaces it.
struct strategy_slot {
    std::optional<peerkit::discovery::any_strategy> next{}; ///< takes over at the next step of the running strategy
    bool owns_registry_label = false; ///< the running strategy has set or removed the node's `registry` label
};

/// Runs one strategy until its slot holds another. The old one then gets `farewell_timeout` to deregister the node, and
/// its candidates are dropped even if the new one fails. Everything happens on the node's executor.
class replaceable_strategy {
public:
    using step = peerkit::discovery::step;
    static constexpr std::chrono::seconds farewell_timeout{2};

    replaceable_strategy(peerkit::discovery::any_strategy first, std::shared_ptr<strategy_slot> slot) noexcept
        : current_{std::move(first)}, slot_{std::move(slot)} {}

    [[nodiscard]] std::string_view name() const noexcept { return current_.name(); }
    [[nodiscard]] step begin(peerkit::time_point now);
    [[nodiscard]] step resume(peerkit::discovery::ticket which, peerkit::discovery::outcome got,
                              peerkit::time_point now);
    [[nodiscard]] step farewell(peerkit::time_point now) { return runs_.farewell(now, current_); }
    [[nodiscard]] std::vector<peerkit::discovery::candidate> take_partial_answer() {
        return current_.take_partial_answer();
    }
    void set_candidate_check(peerkit::discovery::candidate_check const& check) { check_ = check; }
    void append_attempts(std::vector<peerkit::discovery::attempt>& out) { current_.append_attempts(out); }
    void append_sources(std::vector<std::string>& out) const { current_.append_sources(out); }

private:
    [[nodiscard]] step start(peerkit::time_point now, step out);
    [[nodiscard]] step advance(std::optional<peerkit::discovery::nested_end> ended, peerkit::time_point now, step out);

    peerkit::discovery::any_strategy current_;
    peerkit::discovery::any_strategy retiring_; ///< the farewell of the replaced strategy, until it has ended
    std::shared_ptr<strategy_slot> slot_;
    peerkit::discovery::candidate_check check_; ///< kept for a strategy that takes over in the middle of a run
    peerkit::discovery::nested_runs runs_;
    bool has_stale_candidates_ = false; ///< the node still uses the answer of the replaced strategy
};

} // namespace node_program

#endif
