// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A clock that goes on while the machine sleeps.
#ifndef PEERKIT_REGISTRY_SERVER_IO_BOOT_CLOCK_HPP
#define PEERKIT_REGISTRY_SERVER_IO_BOOT_CLOCK_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/sys/host.hpp>

#include <chrono>

PEERKIT_BEGIN_NAMESPACE
namespace net {

namespace detail {

/// A `SteadyClock` that goes on while the machine is suspended. `std::chrono::steady_clock`, and with it
/// `system_steady_clock` and every timer of Asio, stands still then on Linux (clock_gettime(2)).
struct boot_clock {
    [[nodiscard]] time_point now() const noexcept {
        auto const since = sys::time_since_boot();
        return since ? time_point{*since} : system_steady_clock{}.now();
    }
    /// What a steady timer waits for until `at`. The timer stands still during a suspension and then ends later than
    /// `at`: set it again, or let `now` tell.
    [[nodiscard]] std::chrono::steady_clock::time_point timer_end(time_point at) const noexcept {
        if (at == never) return std::chrono::steady_clock::time_point::max();
        return std::chrono::steady_clock::now() +
               std::chrono::duration_cast<std::chrono::steady_clock::duration>(at - now());
    }
};

static_assert(check_clock<boot_clock>());

} // namespace detail

} // namespace net
PEERKIT_END_NAMESPACE

#endif
