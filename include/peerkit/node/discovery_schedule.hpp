// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Periods and limits of discovery, and the timer that starts the discovery strategies.
#ifndef PEERKIT_NODE_DISCOVERY_SCHEDULE_HPP
#define PEERKIT_NODE_DISCOVERY_SCHEDULE_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/rng.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/error.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace node {

/// Periods and limits of discovery: when a node runs its discovery strategies, how often it contacts candidates, and
/// how many of them it keeps. A node is alone while no other member is alive.
///
/// @par Example
/// @code
/// config.schedule.refresh = 30s;
/// if (auto ok = check(config.schedule); !ok) log(ok.error().message());
/// @endcode
struct discovery_schedule {
    // When the strategies run.
    duration refresh = std::chrono::seconds{60};      ///< time between runs, varied by 20 %, unless the node is alone
    duration refresh_least = std::chrono::seconds{5}; ///< shortest time, for results with a short time to live
    duration refresh_most = std::chrono::minutes{10}; ///< longest time; a greater `refresh` counts as this
    duration retry_first = std::chrono::seconds{1};   ///< while alone: time to the second run; it doubles each time
    duration retry_most = std::chrono::seconds{15};   ///< while alone: longest time between runs
    duration hint_gap = std::chrono::seconds{1};      ///< shortest time between runs that begin because of a hint

    // Which candidates are contacted. While alone, a node contacts all of them, with the pauses of `retry_first` and
    // `retry_most`. With many candidates from services, the pause grows to 125 ms for each, up to `contact_most`.
    duration contact_period = std::chrono::seconds{5}; ///< in a cluster: some candidates that are no members ...
    std::size_t contacts_per_period = 3;               ///< ... this many, are contacted each period, without end
    duration contact_most = std::chrono::minutes{2};   ///< longest pause for a candidate that does not answer
    duration stagger = std::chrono::milliseconds{250}; ///< pause between two addresses of one candidate
    std::size_t parallel_joins = 3;                    ///< while alone: TCP connections at a time
    std::uint32_t calls_per_second = 64;               ///< while alone: attempts per second, half of them at once
    /// Whether to look for a known peer that does not answer at other ports of its machine: at those of its services,
    /// and next to its gossip port. Other programs may listen there, and receive connections that they do not expect.
    bool search_ports = false;

    // How many candidates are kept.
    std::size_t max_candidates = 1024;         ///< in all
    std::size_t max_strangers = 256;           ///< of these, known only from other members or the local link
    duration linger = std::chrono::minutes{3}; ///< see `book_bounds::linger`
    bool find_names = true;                    ///< look up host names of candidates that have no name (reverse DNS)
};

/// Checks that the values fit together. A node does this when it starts.
/// @par Errors
/// `bad_tunables`; its field names the relation that does not hold, such as "refresh_least <= refresh_most"
[[nodiscard]] constexpr result<void> check(discovery_schedule const& s) noexcept {
    auto const bad = [](char const* relation) { return fail(gossip::gossip_error::bad_tunables, 0, relation); };
    if (s.refresh <= duration::zero() || s.refresh_least <= duration::zero()) return bad("refresh is positive");
    if (s.refresh_least > s.refresh_most) return bad("refresh_least <= refresh_most");
    if (s.retry_first <= duration::zero() || s.retry_first > s.retry_most) return bad("0 < retry_first <= retry_most");
    if (s.hint_gap <= duration::zero()) return bad("hint_gap is positive");
    if (s.contact_period <= duration::zero() || s.contact_period > s.contact_most)
        return bad("0 < contact_period <= contact_most");
    if (s.stagger <= duration::zero()) return bad("stagger is positive");
    if (s.contacts_per_period == 0) return bad("contacts_per_period >= 1");
    if (s.calls_per_second < 2) return bad("calls_per_second >= 2");
    if (s.max_candidates == 0) return bad("max_candidates >= 1");
    return {};
}

/// Returns `first` doubled `times` times, but at most `most`.
[[nodiscard]] constexpr duration backed_off(duration first, std::uint32_t times, duration most) noexcept {
    for (; times != 0 && first < most; --times) first = first > most / 2 ? most : first * 2;
    return std::min(first, most);
}

/// Decides when the discovery strategies run. Only one run goes on at a time. A `node_logic` has one of these inside.
///
/// @par Example
/// @code
/// node::discovery_clock clock{node::discovery_schedule{}};
/// if (clock.next() <= now && clock.begin(now)) log("run the strategies");
/// clock.ended(true, false, std::nullopt, now, random); // the next run begins after about one second
/// @endcode
class discovery_clock {
public:
    /// Makes a clock whose first run is due at once.
    explicit discovery_clock(discovery_schedule const& numbers) noexcept
        : retry_{numbers.retry_first}, numbers_{numbers} {}

    /// Returns when the next run is due; `never` during a run.
    [[nodiscard]] time_point next() const noexcept { return running_ ? never : next_; }
    /// Makes the next run due now.
    void hurry(time_point now) noexcept { next_ = std::min(next_, now); }
    /// Makes a run due soon, because something that a strategy watches has changed: `hint_gap` after the last run began
    /// at the earliest. A hint during a run leads to another run.
    void hint(time_point now) noexcept {
        time_point const at = begun_ == never ? now : std::max(now, saturating_add(begun_, numbers_.hint_gap));
        if (running_)
            hinted_ = std::min(hinted_, at);
        else
            next_ = std::min(next_, at);
    }
    /// Begins a run if it is due. Returns true if it did.
    [[nodiscard]] bool begin(time_point now) noexcept {
        if (running_ || next_ > now) return false;
        running_ = true;
        begun_ = now;
        hinted_ = never;
        return true;
    }
    /// Ends a run and decides when the next one is due.
    /// @param alone         no other member is alive
    /// @param failed        the strategies failed; the next run then comes sooner
    /// @param shortest_life the shortest time to live in their results, if there is one
    /// @param now           the present time
    /// @param rng           random numbers, which vary the time by 20 %
    template <Rng R>
    void ended(bool alone, bool failed, std::optional<duration> shortest_life, time_point now, R& rng) noexcept {
        running_ = false;
        failures_ = failed ? failures_ + 1 : 0;
        if (alone) {
            next_ = now + jitter(rng, retry_, 20);
            retry_ = std::min(retry_ * 2, numbers_.retry_most);
        } else {
            duration wish = std::min(numbers_.refresh, shortest_life.value_or(numbers_.refresh));
            if (failed) wish = backed_off(numbers_.retry_most, failures_ - 1, numbers_.refresh);
            next_ = now + jitter(rng, std::clamp(wish, numbers_.refresh_least, numbers_.refresh_most), 20);
            retry_ = numbers_.retry_first;
        }
        next_ = std::min(next_, std::max(now, std::exchange(hinted_, never)));
    }
    /// Notes that other members are alive again: the next time that this node is alone begins with `retry_first`.
    void reset() noexcept { retry_ = numbers_.retry_first; }

private:
    duration retry_;
    std::uint32_t failures_ = 0; ///< in a row
    time_point next_{};
    time_point begun_ = never;
    time_point hinted_ = never;
    bool running_ = false;
    discovery_schedule numbers_;
};

} // namespace node
PEERKIT_END_NAMESPACE

#endif
