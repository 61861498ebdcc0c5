// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of node/detail/discovery_log.hpp.
#ifndef PEERKIT_NODE_DETAIL_DISCOVERY_LOG_IPP
#define PEERKIT_NODE_DETAIL_DISCOVERY_LOG_IPP

#include <peerkit/discovery/detail/nested.hpp>
#include <peerkit/discovery/error.hpp>
#include <peerkit/node/detail/discovery_log.hpp>

#include <algorithm>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace node::detail {

PEERKIT_DECL void discovery_log::begin_run(time_point now) {
    overall_ = {};
    overall_.begins(now);
}

PEERKIT_DECL void discovery_log::end_run(discovery::any_strategy& strategy,
                                         result<std::vector<discovery::candidate>> const& answer, time_point now) {
    overall_.ends(answer, now);
    sources_ = sources_of(strategy);
    previous_ = std::exchange(current_, {});
}

PEERKIT_DECL bool discovery_log::add(discovery::notice const& notice) {
    std::string const line = to_string(notice);
    if (current_.notices.contains(line)) return false;
    if (current_.notices.size() < max_remembered) current_.notices.insert(line);
    if (notice.level == discovery::notice::severity::warning && current_.warnings.size() < max_warnings) {
        current_.warnings.push_back(
            notice.whole || notice.text.empty() ? line : notice.text + ": " + discovery::detail::cause_of(notice.what));
    }
    return !previous_.notices.contains(line);
}

PEERKIT_DECL std::vector<source_report> discovery_log::sources_of(discovery::any_strategy& strategy) const {
    std::vector<discovery::attempt> attempts;
    discovery::detail::append_sources(discovery::strategy_ref{&strategy}, overall_, attempts);
    std::vector<source_report> sources;
    for (discovery::attempt const& attempt : attempts) {
        if (attempt.strategy != "none")
            sources.push_back({std::string{attempt.strategy}, attempt.state, attempt.candidates, attempt.why});
    }
    return sources;
}

PEERKIT_DECL void discovery_log::complete(discovery_report& report, discovery::any_strategy& strategy) const {
    using enum discovery::attempt::outcome_kind;
    report.sources = sources_of(strategy);
    for (std::size_t i = 0; i < std::min(report.sources.size(), sources_.size()); ++i) {
        source_report& source = report.sources[i];
        bool const is_pending = overall_.state == running && source.state <= running;
        if (is_pending && source.name == sources_[i].name && sources_[i].state > running) source = sources_[i];
    }
    report.warnings = previous_.warnings;
    for (std::string const& warning : current_.warnings) {
        if (report.warnings.size() < max_warnings &&
            std::ranges::find(report.warnings, warning) == report.warnings.end())
            report.warnings.push_back(warning);
    }
}

PEERKIT_DECL bool discovery_log::is_explanation_due(bool alone, time_point now) {
    if (!alone) {
        explain_at_ = never;
        explained_.clear();
        return false;
    }
    bool const is_due = explain_at_ <= now;
    if (is_due || explain_at_ == never) explain_at_ = saturating_add(now, quiet_time);
    return is_due;
}

PEERKIT_DECL std::vector<discovery::notice> discovery_log::new_findings(discovery_report const& report) {
    using enum discovery::notice::severity;
    std::vector<discovery::notice> notices;
    if (report.sources.empty() && report.candidates.empty()) return notices; // a seed waits to be contacted
    std::set<std::string> const before = explained_;
    for (discovery_finding const& finding : report.findings()) {
        // Counts and addresses vary from run to run without the cause changing, so they are not part of the key.
        std::string const cause = finding.cause ? std::string{finding.cause->sentence()} : "";
        std::string key = finding.source + (finding.port == 0 ? "\nsource\n" : "\ncandidates\n");
        key += cause.empty() ? finding.advice : cause;
        if (before.contains(key) || explained_.size() >= max_remembered) continue;
        explained_.insert(std::move(key));
        notices.push_back({finding.advice.empty() ? info : warning, discovery::discovery_error::nobody_found,
                           "this node is alone: " + finding.message(), true});
    }
    return notices;
}

} // namespace node::detail
PEERKIT_END_NAMESPACE

#endif
