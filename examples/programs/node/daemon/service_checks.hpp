// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Runs the checks of a node's services, and logs their results.
#ifndef PEERKIT_NODE_SERVICE_CHECKS_HPP
#define PEERKIT_NODE_SERVICE_CHECKS_HPP

#include "health_reports.hpp"

#include <node/common/report.hpp>
#include <node/common/settings.hpp>

#include <peerkit/net/health_checks.hpp>
#include <peerkit/net/node_base.hpp>

#include <string>
#include <string_view>

namespace node_program {

class service_checks {
public:
    /// The node has to be started. All three have to outlive this.
    service_checks(peerkit::net::node_base& of, health_reports const& reports, reporter const& log);

    /// Runs these checks, and ends all others. One that has not changed goes on.
    void run_only(check_settings wanted);

    [[nodiscard]] peerkit::result<void> report(std::string_view service, peerkit::service_health health,
                                               std::string_view reason) {
        return checks_.report(service, health, reason);
    }

private:
    [[nodiscard]] peerkit::result<void> begin(check_setting const& one, check_settings const& timing);

    peerkit::net::node_base& node_;
    health_reports const& reports_;
    reporter const& log_;
    peerkit::net::health_checks checks_;
    check_settings running_;
};

} // namespace node_program

#endif
