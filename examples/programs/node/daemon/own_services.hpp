// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Decides which services and labels a node announces, and which services may get traffic.
#ifndef PEERKIT_NODE_OWN_SERVICES_HPP
#define PEERKIT_NODE_OWN_SERVICES_HPP

#include "service_changes.hpp"
#include "service_checks.hpp"

#include <node/common/report.hpp>
#include <node/common/settings.hpp>

#include <peerkit/net/node_base.hpp>

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace node_program {

/// Joins the services and labels of the settings with what commands have changed. A service that is in maintenance, or
/// whose check has not passed yet, is critical in the first announcement that has it.
///
/// Functions that throw `refusal` have changed nothing.
class own_services {
public:
    /// Reads the changes that an earlier run has kept. @throws refusal
    own_services(asio::any_io_executor const& executor, run_settings const& settings, reporter const& log);

    /// Returns the description that the node begins with.
    [[nodiscard]] peerkit::description at_start() const;
    /// Begins the checks. The node has to be started, and has to outlive this.
    void start(peerkit::net::node_base& of);

    /// Announces what new settings say. Ends the changes that they overrule, and services that are not kept.
    /// @param keeps_strategy whether the discovery strategy stays, and with it the `registry` label that it has set
    /// @returns the changes that have ended, such as "the service web" @throws refusal
    std::vector<std::string> reload(run_settings const& settings, bool keeps_strategy);

    /// Lets `edit` work on a copy of the changes, then stores and announces them. @throws refusal
    void change(std::function<void(service_changes&)> const& edit);
    /// Sets or removes a label. @throws refusal
    void change_label(std::string const& key, std::optional<std::string> const& value);
    /// Whether changes survive a restart.
    [[nodiscard]] bool can_save() const noexcept { return file_.has_directory(); }

    /// Takes the report of a program whose service has a check `ttl`. In maintenance it takes effect afterwards.
    /// @throws refusal
    void report(std::string const& service, peerkit::service_health health, std::string_view reason);
    /// Call it before the process exits.
    void save_reports() { reports_.flush(); }

private:
    /// Everything that the services follow from.
    struct sources {
        peerkit::description configured;
        check_settings checks;
        service_changes changes;

        [[nodiscard]] std::optional<check_setting> check_of(std::string const& service) const;
        /// @param announced has the present health of services
        [[nodiscard]] std::vector<peerkit::service> services(peerkit::description const& announced) const;
        [[nodiscard]] std::vector<peerkit::label> labels() const;
    };

    void apply(sources next, peerkit::description self);
    void log_maintenance(sources const& before) const;
    /// Runs the right checks, and announces the reasons that no check announces.
    void follow();
    void announce_reason(std::string const& service);

    reporter const& log_;
    kept_services file_;
    health_reports reports_;
    sources now_;
    std::vector<std::string> overruled_at_start_;
    peerkit::net::node_base* node_ = nullptr;
    std::optional<service_checks> checks_;
};

} // namespace node_program

#endif
