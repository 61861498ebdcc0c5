// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// When a health check runs, and how many results change the health of its service.
#ifndef PEERKIT_SERVICES_IO_CHECK_SCHEDULE_HPP
#define PEERKIT_SERVICES_IO_CHECK_SCHEDULE_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/description.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/net/service_check.hpp>

#include <algorithm>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net {

namespace detail {

/// Counts the results of one check. The health is unknown until enough of them agree.
class check_schedule {
public:
    check_schedule(check_options const& how, time_point first) noexcept : how_{how}, due_{first} {}

    /// `never` while the check runs.
    [[nodiscard]] time_point due() const noexcept { return due_; }
    [[nodiscard]] service_health health() const noexcept { return health_; }

    void begin(time_point now) noexcept {
        next_ = saturating_add(now, how_.every);
        due_ = never;
    }
    /// Returns whether the health has changed.
    [[nodiscard]] bool end(service_health found, time_point now) noexcept {
        due_ = std::max(next_, now);
        bool const failed = found == service_health::critical;
        if (std::exchange(failing_, failed) != failed) in_a_row_ = 0;
        unsigned const needed = failed ? how_.failures : how_.successes;
        in_a_row_ = std::min(in_a_row_ + 1, needed);
        return in_a_row_ == needed && std::exchange(health_, found) != found;
    }

private:
    check_options how_;
    time_point due_;
    time_point next_ = never;
    service_health health_ = service_health::unknown;
    bool failing_ = false;
    unsigned in_a_row_ = 0;
};

} // namespace detail

} // namespace net
PEERKIT_END_NAMESPACE

#endif
