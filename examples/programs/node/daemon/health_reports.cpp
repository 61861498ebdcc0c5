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
#include <future>
#include <mutex>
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

/// Until the thread takes its text, a newer one can replace it.
struct health_reports::pending_write {
    std::mutex mutex;
    std::optional<std::string> text;
    std::promise<peerkit::result<void>> finished;
    std::shared_future<peerkit::result<void>> outcome = finished.get_future();

    bool replace(std::string const& newer) {
        std::lock_guard const locked{mutex};
        if (text) text = newer;
        return text.has_value();
    }
    peerkit::result<void> write_to(std::string const& directory) {
        std::unique_lock locked{mutex};
        std::string const taken = std::exchange(text, std::nullopt).value_or("");
        locked.unlock();
        auto const saved = write_service_file(directory, reports_file, taken);
        // Best effort: a stale "passing" must not come back.
        if (!saved) static_cast<void>(write_service_file(directory, reports_file, ""));
        finished.set_value(saved);
        return saved;
    }
};

health_reports::health_reports(asio::any_io_executor const& executor, std::string directory, reporter const& log)
    : directory_{std::move(directory)}, log_{log}, writer_{executor, nullptr} {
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
    if (is_renewal && !has_failed_ && std::chrono::abs(latest.time - latest.saved_time) < time_to_live / 10) return;
    // A change of health is on the disk before it is acknowledged, unless the disk is slow enough to stall the node.
    if (auto const write = save(); write && !is_renewal) write->outcome.wait_for(std::chrono::milliseconds{200});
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
    writer_.join();
    if (last_write_) on_saved(last_write_->outcome.get()); // `join` cancels the handlers
}

std::shared_ptr<health_reports::pending_write> health_reports::save() {
    if (directory_.empty()) return nullptr;
    peerkit::json_writer out;
    out.open('{').field("format", reports_format).key("reports").open('{');
    for (auto& [service, latest] : reports_) {
        out.key(service).open('{').field("health", to_string(latest.health)).field("reason", latest.reason);
        out.field("time_ms", latest.time.count()).close('}');
        latest.saved_time = latest.time;
    }
    std::string const text = reports_.empty() ? "" : std::move(out.close('}').close('}')).text() + '\n';
    if (last_write_ && last_write_->replace(text)) return last_write_;
    if (int const failed = writer_.start(); failed != 0) {
        on_saved(peerkit::fail(peerkit::net::net_error::no_thread, static_cast<std::uint64_t>(failed)));
        return nullptr;
    }
    last_write_ = std::make_shared<pending_write>();
    last_write_->text = text;
    writer_.submit([write = last_write_, directory = directory_] { return write->write_to(directory); },
                   [this](peerkit::result<void> const& saved) { on_saved(saved); });
    return last_write_;
}

void health_reports::on_saved(peerkit::result<void> const& saved) {
    if (std::exchange(has_failed_, !saved) || saved) return;
    log_.log(log_level::warning, "health reports will not survive a restart: " + directory_ + "/" + reports_file +
                                     ": " + saved.error().message());
}

} // namespace node_program
