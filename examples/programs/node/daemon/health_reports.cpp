// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of health_reports.hpp.
#include "health_reports.hpp"
#include "service_changes.hpp"

#include <peerkit/core/detail/json_writer.hpp>

#include <node/common/exit_codes.hpp>
#include <simdjson.h>

#include <algorithm>
#include <cstdint>
#include <exception>
#include <string_view>
#include <utility>

namespace node_program {

namespace {

constexpr char const* reports_file = "health.json";
constexpr std::uint64_t reports_format = 1;

std::chrono::milliseconds unix_time() {
    return std::chrono::floor<std::chrono::milliseconds>(std::chrono::system_clock::now().time_since_epoch());
}

peerkit::service_health reported_health(std::string_view name) {
    using enum peerkit::service_health;
    return name == "passing" ? passing : name == "warning" ? warning : critical;
}

} // namespace

health_reports::health_reports(std::string directory, reporter const& log)
    : directory_{std::move(directory)}, log_{log} {
    try {
        load();
    } catch (std::exception const& why) {
        log_.log(log_level::warning,
                 directory_ + "/" + reports_file +
                     " is ignored, so services with a TTL check are critical until they report again: " + why.what());
        reports_.clear();
    }
}

void health_reports::load() {
    auto const text = read_service_file(directory_, reports_file);
    if (!text) return;
    simdjson::dom::parser parser;
    simdjson::dom::element const root = parser.parse(*text);
    if (std::uint64_t{root["format"]} != reports_format) refuse("it was written by a newer release");
    for (auto const [service, stored] : root["reports"].get_object()) {
        // A clock that has gone back must not extend a report by more than one TTL.
        auto const time = std::clamp(std::chrono::milliseconds{std::int64_t{stored["time_ms"]}}, {}, unix_time());
        reports_[std::string{service}] = {reported_health(stored["health"]),
                                          std::string{std::string_view{stored["reason"]}}, time, time};
    }
}

void health_reports::record(std::string const& service, peerkit::service_health health, std::string reason,
                            std::chrono::milliseconds time_to_live) {
    report& latest = reports_[service];
    bool const is_renewal = latest.health == health;
    latest = {health, std::move(reason), unix_time(), latest.saved_time};
    // Saving blocks the event loop, so frequent heartbeats share one write.
    if (!is_renewal || has_failed_ || std::chrono::abs(latest.time - latest.saved_time) >= time_to_live / 10) save();
}

std::optional<peerkit::net::ttl_report> health_reports::last(std::string const& service) const {
    auto const found = reports_.find(service);
    if (found == reports_.end()) return std::nullopt;
    return peerkit::net::ttl_report{found->second.health, found->second.reason, unix_time() - found->second.time};
}

void health_reports::retain(std::function<bool(std::string const&)> const& is_wanted) {
    if (std::erase_if(reports_, [&](auto const& entry) { return !is_wanted(entry.first); }) != 0) save();
}

void health_reports::flush() {
    if (has_failed_ ||
        std::ranges::any_of(reports_, [](auto const& entry) { return entry.second.time != entry.second.saved_time; }))
        save();
}

void health_reports::save() {
    if (directory_.empty()) return;
    peerkit::json_writer out;
    out.open('{').field("format", reports_format).key("reports").open('{');
    for (auto& [service, latest] : reports_) {
        out.key(service).open('{').field("health", to_string(latest.health)).field("reason", latest.reason);
        out.field("time_ms", latest.time.count()).close('}');
        latest.saved_time = latest.time;
    }
    std::string const text = reports_.empty() ? "" : std::move(out.close('}').close('}')).text() + '\n';
    auto const saved = write_service_file(directory_, reports_file, text);
    if (std::exchange(has_failed_, !saved) || saved) return;
    log_.log(log_level::warning, "health reports will not survive a restart: " + directory_ + "/" + reports_file +
                                     ": " + saved.error().message());
    // Best effort: a stale "passing" must not come back.
    static_cast<void>(write_service_file(directory_, reports_file, ""));
}

} // namespace node_program
