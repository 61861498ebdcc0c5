// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// How much is on its way over a connection, and whether more should follow.
#ifndef PEERKIT_GOSSIP_DETAIL_CONNECTIONS_STREAM_FLOW_HPP
#define PEERKIT_GOSSIP_DETAIL_CONNECTIONS_STREAM_FLOW_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/messaging/send_window.hpp>
#include <peerkit/wire/message.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// The bytes of a checked packet that count for reports: all but a report at its front.
[[nodiscard]] inline std::size_t bytes_to_report(byte_view packet) noexcept {
    if (packet.empty() || static_cast<wire::message_type>(packet[0]) != wire::message_type::progress)
        return packet.size();
    return packet.size() - wire::message_head - load_big<std::uint16_t>(packet.data() + 1);
}

/// Bytes that were written to a connection cannot be taken back, and the system accepts megabytes of them. So both ends
/// report how much they have read, and each writes only what the other one will read soon. All else waits in the node,
/// where it can expire. A connection that brings no report has stalled.
///
/// Members of earlier releases do not report. Everything is written to them immediately.
class stream_flow {
public:
    /// Limits of the bytes in flight. The least lets one frame follow another.
    static constexpr std::size_t least_window = limits::stream_frame * 3 / 2;
    static constexpr std::size_t most_window = send_window::max_size;
    /// The most that one `choose` releases, because encrypting a whole window would stall the event loop.
    static constexpr std::size_t max_burst = std::size_t{512} << 10U;
    static constexpr duration burst_gap = std::chrono::microseconds{100};
    /// The window shrinks if bytes wait so much longer than two of the shortest round trips.
    static constexpr duration tolerated_wait = std::chrono::milliseconds{50};

    /// A request or an answer that waits to be written.
    struct item {
        std::size_t size = 0;
        time_point deadline = never;
    };

    /// The other side reports. `stalls_after` is the shortest time without a report that counts as a stall.
    void begin(duration stalls_after) noexcept { stalls_after_ = stalls_after; }
    [[nodiscard]] bool paced() const noexcept { return stalls_after_ != duration{}; }

    // Reading.
    void on_read(std::size_t bytes) noexcept { read_ += bytes; }
    [[nodiscard]] bool owes_report() const noexcept { return paced() && reported_ != read_; }
    /// Returns the number to report.
    [[nodiscard]] std::uint64_t report() noexcept { return reported_ = read_; }

    // Writing.
    PEERKIT_DECL void on_written(std::size_t bytes, time_point now) noexcept;
    /// The other side has read `total` bytes. Numbers that are old or too high count for nothing.
    PEERKIT_DECL void on_report(std::uint64_t total, time_point now) noexcept;
    [[nodiscard]] std::uint64_t in_flight() const noexcept { return written_ - confirmed_; }

    /// Moves what should be written now from `queue` to `chosen`, the oldest first. `describe(place)` returns an
    /// `item`. Large ones stay if they would arrive too late, unless the connection has nothing else to do.
    template <typename Describe>
    void choose(std::vector<std::uint16_t>& queue, std::vector<std::uint16_t>& chosen, time_point now,
                Describe describe) {
        std::uint64_t bytes = in_flight();
        std::size_t left = 0;
        for (std::uint16_t const place : queue) {
            item const one = describe(place);
            bool const goes = one.size <= limits::datagram_payload
                                  ? bytes < window_.size() + limits::stream_frame
                                  : bytes < window_.size() && one.deadline - now >= time_for(bytes + one.size);
            bool const must_yield = goes && paced() && bytes - in_flight() >= max_burst;
            if (must_yield) resume_at_ = now + burst_gap;
            if ((goes && !must_yield) || !paced()) {
                bytes += one.size + 1;
                chosen.push_back(place);
            } else {
                queue[left++] = place;
            }
        }
        if (bytes == 0 && left != 0) chosen.push_back(queue[--left]);
        queue.resize(left);
    }

    /// When to call `choose` again after it reached `max_burst`, or `never`.
    [[nodiscard]] time_point resume_at() const noexcept { return resume_at_; }
    void on_resumed() noexcept { resume_at_ = never; }

    // Stalls.
    /// Whether reports are arriving about as quickly as usual, in which case retransmitting would only add load.
    [[nodiscard]] bool is_advancing(time_point now, duration slack) const noexcept {
        return report_due_ != never && !overdue_ && now - awaited_since_ < 2 * delay_ + slack;
    }
    /// When the wait for a report is over; `never` if none is awaited.
    [[nodiscard]] time_point report_due() const noexcept { return report_due_; }
    /// That time came once, and no report since.
    [[nodiscard]] bool overdue() const noexcept { return overdue_; }
    /// Waits once more: the link may only be slow.
    void wait_until(time_point end) noexcept {
        overdue_ = true;
        report_due_ = end;
    }
    /// The process did not run for so long.
    void postpone(duration by) noexcept {
        report_due_ = saturating_add(report_due_, by);
        timed_since_ = saturating_add(timed_since_, by);
    }

private:
    void await_report(time_point now) noexcept {
        awaited_since_ = now;
        report_due_ = now + std::max(stalls_after_, 4 * delay_);
    }
    PEERKIT_DECL void measured(duration delay) noexcept;
    /// How long it takes at most, as a rule, until so many bytes in flight are read and answered.
    [[nodiscard]] duration time_for(std::uint64_t bytes) const noexcept {
        auto const frames = [](std::uint64_t size) {
            return static_cast<duration::rep>(size / limits::stream_frame + 1);
        };
        return std::max(delay_ * frames(bytes) / frames(delay_bytes_), delay_) * 2;
    }

    duration stalls_after_{};
    std::uint64_t read_ = 0;
    std::uint64_t reported_ = 0;
    std::uint64_t written_ = 0;
    std::uint64_t confirmed_ = 0;
    send_window window_{least_window, tolerated_wait};
    bool window_was_full_ = false;  ///< since the latest measurement
    std::uint64_t timed_ = 0;       ///< the end of the frame whose report is being timed; 0: none
    std::uint64_t timed_bytes_ = 0; ///< in flight with that frame
    time_point timed_since_{};
    duration delay_{};              ///< from writing a frame until its report, lately
    std::uint64_t delay_bytes_ = 0; ///< in flight then
    time_point awaited_since_{};
    time_point resume_at_ = never;
    time_point report_due_ = never;
    bool overdue_ = false;
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/gossip/impl/connections/stream_flow.ipp>
#endif

#endif
