// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Starts and stops checks as services and settings change, and logs their results.
#include "service_checks.hpp"

#include <peerkit/core/explain.hpp>

#include <algorithm>
#include <cstddef>
#include <string>
#include <utility>

namespace node_program {

using namespace peerkit;

namespace {

constexpr std::size_t longest_note = 100;

/// "service sql is critical, was passing: ..."
std::string describe(net::health_change const& change) {
    std::string line = "service " + change.service + " is " + std::string{to_string(change.now.health)};
    if (change.before != service_health::unknown) line.append(", was ").append(to_string(change.before));
    if (change.now.why) line.append(": ").append(change.now.why->message());
    if (!change.now.text.empty()) line.append(": ").append(in_quotes(change.now.text));
    return line;
}

} // namespace

service_checks::service_checks(net::node_base& of, reporter const& log) : node_{of}, log_{log}, checks_{of} {
    checks_.on_change([&log](net::health_change const& change) {
        bool const well = change.now.health == service_health::passing;
        log.log(well ? log_level::info : log_level::warning, describe(change));
        if (!change.announced)
            log.log(log_level::error, "the health of the service " + change.service +
                                          " cannot be announced: " + change.announced.error().message());
    });
    // Other members give back the entries of an earlier run. Such a reason would keep a service out of use.
    node_.on_entry(net::health_reason_prefix, [this](net::entry_change const& change) {
        std::string const service{change.key.substr(net::health_reason_prefix.size())};
        if (change.owner == node_.id() && !change.erased && !running_.contains(service) &&
            !maintained_.contains(service))
            (void)node_.erase(net::health_reason_key(service));
    });
}

void service_checks::replace(check_settings const& settings) {
    settings_ = settings;
    for (std::string const& service : std::exchange(running_, {})) {
        (void)checks_.remove(service);
        if (!has_check(service)) forget_health(service);
    }
    follow_services();
}

void service_checks::follow_services() {
    auto const is_gone = [this](std::string const& service) {
        if (node_.self().find_service(service) != nullptr) return false;
        (void)checks_.remove(service);
        forget_health(service);
        return true;
    };
    std::erase_if(running_, is_gone);
    std::erase_if(maintained_, is_gone);
    net::check_options const how{.every = settings_.interval,
                                 .timeout = settings_.timeout,
                                 .failures = settings_.failures,
                                 .announce_reason = true};
    for (auto const& [service, what] : settings_.services) {
        if (running_.contains(service) || maintained_.contains(service) ||
            node_.self().find_service(service) == nullptr)
            continue;
        if (auto const ok = checks_.add(service, what, how))
            running_.insert(service);
        else
            log_.log(log_level::error, "the service " + service + " is not checked: " + ok.error().message());
    }
}

result<void> service_checks::begin_maintenance(std::string const& service, std::string_view note) {
    if (auto const ok = check_text(note, longest_note, "reason"); !ok) return ok;
    if (auto const ok = node_.set_service_health(service, service_health::critical); !ok) return ok;
    if (running_.erase(service) != 0) (void)checks_.remove(service);
    maintained_.insert(service);
    log_.log(log_level::info, "service " + service + " is in maintenance");
    return node_.put(net::health_reason_key(service),
                     note.empty() ? "maintenance" : "maintenance: " + std::string{note});
}

void service_checks::end_maintenance(std::string const& service) {
    if (maintained_.erase(service) == 0) return;
    log_.log(log_level::info, "the maintenance of the service " + service + " has ended");
    if (!has_check(service)) forget_health(service);
    follow_services();
}

bool service_checks::has_check(std::string const& service) const {
    return std::any_of(settings_.services.begin(), settings_.services.end(),
                       [&](auto const& one) { return one.first == service; });
}

/// Neither the service nor its reason has to exist.
void service_checks::forget_health(std::string const& service) {
    (void)node_.set_service_health(service, service_health::unknown);
    (void)node_.erase(net::health_reason_key(service));
}

} // namespace node_program
