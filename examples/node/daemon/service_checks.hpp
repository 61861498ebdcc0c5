// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Decides the health of a node's services: by the checks that flags name, or by maintenance.
#ifndef PEERKIT_NODE_SERVICE_CHECKS_HPP
#define PEERKIT_NODE_SERVICE_CHECKS_HPP

#include <node/common/report.hpp>
#include <node/common/settings.hpp>

#include <peerkit/net/health_checks.hpp>
#include <peerkit/net/node_base.hpp>

#include <set>
#include <string>
#include <string_view>

namespace node_program {

/// Runs the checks of a node, and logs each change of health.
class service_checks {
public:
    /// The node has to be started. Both have to outlive this.
    service_checks(peerkit::net::node_base& of, reporter const& log);

    /// Runs these checks in place of those before. A service keeps its health until its new check has a result; one
    /// that has no check any more becomes unknown.
    void replace(check_settings const& settings);
    /// Call it after services were added to the node or removed from it.
    void follow_services();

    /// Makes a service of the node critical, and stops its check. @param note for other operators; may be empty
    [[nodiscard]] peerkit::result<void> begin_maintenance(std::string const& service, std::string_view note);
    /// A service with a check stays critical until the check passes.
    void end_maintenance(std::string const& service);

private:
    [[nodiscard]] bool has_check(std::string const& service) const;
    void forget_health(std::string const& service);

    peerkit::net::node_base& node_;
    reporter const& log_;
    peerkit::net::health_checks checks_;
    check_settings settings_;
    std::set<std::string> running_, maintained_; ///< names of services
};

} // namespace node_program

#endif
