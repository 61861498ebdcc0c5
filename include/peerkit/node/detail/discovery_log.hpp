// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tracks the outcome of discovery runs, and deduplicates their log messages.
#ifndef PEERKIT_NODE_DETAIL_DISCOVERY_LOG_HPP
#define PEERKIT_NODE_DETAIL_DISCOVERY_LOG_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/any_strategy.hpp>
#include <peerkit/discovery/attempt.hpp>
#include <peerkit/discovery/strategy.hpp>
#include <peerkit/node/discovery_report.hpp>

#include <chrono>
#include <cstddef>
#include <set>
#include <string>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace node::detail {

/// The part of a `discovery_report` that the node's logic does not see: the outcome of each source, and the strategies'
/// warnings. It also suppresses repeats, so that a condition that persists is logged once.
class discovery_log {
public:
    /// How long a node is alone before it logs why. Nodes that start together join sooner.
    static constexpr duration quiet_time = std::chrono::seconds{5};

    PEERKIT_DECL void begin_run(time_point now);
    PEERKIT_DECL void end_run(discovery::any_strategy& strategy,
                              result<std::vector<discovery::candidate>> const& answer, time_point now);
    /// Records a strategy's log message. Returns false if it has already appeared in this run or the previous one.
    [[nodiscard]] PEERKIT_DECL bool add(discovery::notice const& notice);
    /// Fills in the sources and warnings. A source that is running again keeps its previous outcome.
    PEERKIT_DECL void complete(discovery_report& report, discovery::any_strategy& strategy) const;

    /// Returns true, at most once per `quiet_time`, if the node has been alone long enough to call `new_findings`.
    [[nodiscard]] PEERKIT_DECL bool is_explanation_due(bool alone, time_point now);
    /// Returns log messages for the kinds of finding that have not been logged since the node became alone.
    [[nodiscard]] PEERKIT_DECL std::vector<discovery::notice> new_findings(discovery_report const& report);

private:
    static constexpr std::size_t max_warnings = 16, max_remembered = 4096;

    struct run_messages {
        std::set<std::string> notices{};
        std::vector<std::string> warnings{};
    };

    [[nodiscard]] PEERKIT_DECL std::vector<source_report> sources_of(discovery::any_strategy& strategy) const;

    discovery::attempt overall_{}; ///< the current or last run of the whole strategy
    std::vector<source_report> sources_;
    run_messages current_, previous_;
    time_point explain_at_ = never;
    std::set<std::string> explained_;
};

} // namespace node::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/node/detail/discovery_log.ipp>
#endif

#endif
