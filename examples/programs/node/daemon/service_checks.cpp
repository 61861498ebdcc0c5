// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Starts and stops checks as services and settings change, and logs their results.
#include "service_checks.hpp"

#include <peerkit/core/explain.hpp>
#include <peerkit/net/http_client.hpp>

#include <algorithm>
#include <utility>
#include <variant>

namespace node_program {

using namespace peerkit;

namespace {

/// "service sql is critical, was passing: ..."
std::string describe(net::health_change const& change) {
    std::string line = "service " + change.service + " is " + std::string{to_string(change.now.health)};
    if (change.before != service_health::unknown) line.append(", was ").append(to_string(change.before));
    if (change.now.why) line.append(": ").append(change.now.why->message());
    if (!change.now.text.empty()) line.append(": ").append(in_quotes(change.now.text));
    return line;
}

bool has(check_settings const& all, check_setting const& wanted) {
    return std::any_of(all.services.begin(), all.services.end(), [&](check_setting const& one) {
        return one.service == wanted.service && one.text == wanted.text;
    });
}

} // namespace

service_checks::service_checks(net::node_base& of, health_reports const& reports, reporter const& log)
    : node_{of}, reports_{reports}, log_{log}, checks_{of} {
    checks_.on_change([&log](net::health_change const& change) {
        bool const well = change.now.health == service_health::passing;
        log.log(well ? log_level::info : log_level::warning, describe(change));
        if (!change.announced)
            log.log(log_level::error, "cannot announce the health of service " + change.service + ": " +
                                          change.announced.error().message());
    });
}

void service_checks::run_only(check_settings wanted) {
    bool const same_timing = wanted.interval == running_.interval && wanted.timeout == running_.timeout &&
                             wanted.failures == running_.failures;
    for (check_setting const& one : running_.services) {
        if (!same_timing || !has(wanted, one)) (void)checks_.remove(one.service);
    }
    for (check_setting const& one : wanted.services) {
        if (same_timing && has(running_, one)) continue;
        if (auto const ok = begin(one, wanted); !ok)
            log_.log(log_level::error, "cannot check service " + one.service + ": " + ok.error().message());
    }
    running_ = std::move(wanted);
}

result<void> service_checks::begin(check_setting const& one, check_settings const& timing) {
    net::check_options const how{
        .every = timing.interval, .timeout = timing.timeout, .failures = timing.failures, .announce_reason = true};
    if (auto const* const reported = std::get_if<net::ttl_check>(&one.how)) {
        auto const last = reports_.last(one.service);
        if (last && checks_.resume(one.service, *reported, *last)) return {};
        return checks_.add(one.service, *reported);
    }
    if (!one.file_fault.empty())
        log_.log(log_level::warning,
                 "service " + one.service + " will fail its check until this is fixed: " + one.file_fault);
    // A reused connection would hide a server that no longer accepts new ones.
    if (auto const* const https = std::get_if<net::https_check>(&one.how))
        return checks_.add(one.service, *https, net::http_client{node_.executor(), {.keep_alive = {}}}, how);
    return checks_.add(one.service, std::get<net::service_check>(one.how), how);
}

} // namespace node_program
