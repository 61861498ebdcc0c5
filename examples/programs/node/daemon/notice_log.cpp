// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of notice_log.hpp.
#include "notice_log.hpp"

#include <node/common/troubles.hpp>

#include <peerkit/discovery/error.hpp>
#include <peerkit/http_api/detail/node_health.hpp>

#include <algorithm>
#include <string>
#include <string_view>

namespace node_program {

using namespace peerkit;
using peerkit::node::discovery_finding;

namespace {
constexpr std::string_view alone_prefix = "this node is alone: "; ///< of the notices that carry findings
} // namespace

void notice_log::add(net::node_base const& node, discovery::notice const& notice) {
    if (notice.what == discovery::discovery_error::nobody_found && notice.text.starts_with(alone_prefix))
        return add_finding(node, notice);
    std::string const trouble = advice_on(notice, settings_);
    if (trouble.empty()) return log_.notice(notice);
    std::string const address = notice.text.substr(0, notice.text.find(' '));
    auto const says_the_same = [&](discovery_finding const& finding) {
        return finding.cause == notice.what && finding.text.find(address) != std::string::npos;
    };
    if (std::ranges::none_of(logged_, says_the_same)) log_.log(log_level::warning, trouble);
}

void notice_log::add_finding(net::node_base const& node, discovery::notice notice) {
    peerkit::node::discovery_report const report = node.explain_discovery();
    std::vector<discovery_finding> const all = report.findings();
    auto const finding = std::ranges::find(all, notice.text.substr(alone_prefix.size()), &discovery_finding::message);
    if (finding == all.end()) return log_.notice(notice);
    auto const is_alike = [&](discovery_finding const& other) {
        return other.source == finding->source && other.cause == finding->cause;
    };
    auto const is_repeated = [&](std::string const& warning) { return repeats(warning, *finding); };
    if (std::ranges::none_of(net::findings_besides(report, node.troubles()), is_alike) ||
        std::ranges::any_of(report.warnings, is_repeated))
        return;
    notice.text = std::string{alone_prefix} + advice_on(*finding, settings_);
    log_.notice(notice);
    logged_.push_back(*finding);
}

} // namespace node_program
