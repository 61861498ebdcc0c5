// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Remembers the last report of each TTL check, across maintenance, reloads and restarts.
#ifndef PEERKIT_NODE_HEALTH_REPORTS_HPP
#define PEERKIT_NODE_HEALTH_REPORTS_HPP

#include <peerkit/io/detail/io_worker.hpp>
#include <peerkit/net/health_checks.hpp>

#include <node/common/report.hpp>

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

namespace node_program {

/// Persists the reports in health.json if there is a state directory. A thread writes it, so that a slow disk does not
/// stall the node. Disk errors are logged and never block a report.
class health_reports {
public:
    health_reports(asio::any_io_executor const& executor, std::string directory, reporter const& log);

    void record(std::string const& service, peerkit::service_health health, std::string reason,
                std::chrono::milliseconds time_to_live);
    [[nodiscard]] std::optional<peerkit::net::ttl_report> last(std::string const& service) const;
    void retain(std::function<bool(std::string const& service)> const& is_wanted);
    /// Saves the renewals that `record` has skipped, and waits for the disk. Call it last.
    void flush();

private:
    struct report {
        peerkit::service_health health = peerkit::service_health::unknown;
        std::string reason{};
        std::chrono::milliseconds time{}, saved_time{}; ///< Unix time
    };

    struct pending_write;

    void load();
    /// Returns the write that has the present reports; null if they are not saved.
    std::shared_ptr<pending_write> save();
    void on_saved(peerkit::result<void> const& saved);

    std::string directory_;
    reporter const& log_;
    std::map<std::string, report> reports_;
    bool has_failed_ = false;
    std::shared_ptr<pending_write> last_write_;
    peerkit::net::detail::io_worker writer_;
};

} // namespace node_program

#endif
