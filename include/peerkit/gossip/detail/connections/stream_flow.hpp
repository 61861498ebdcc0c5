// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Flow control and stall detection for one TCP connection.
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

/// The bytes of a validated packet that are subject to flow control: all except a leading progress report.
[[nodiscard]] inline std::size_t bytes_to_report(byte_view packet) noexcept {
    if (packet.empty() || static_cast<wire::message_type>(packet[0]) != wire::message_type::progress)
        return packet.size();
    return packet.size() - wire::message_head - load_big<std::uint16_t>(packet.data() + 1);
}

/// Application-level flow control. The kernel buffers megabytes, and written bytes cannot be taken back. So each end
/// sends *progress reports* of how much it has read, and writes only a delay-based window beyond the peer's last
/// report. Everything else waits in the node, where it can still expire. A connection whose reports stop has stalled.
///
/// Peers of earlier releases send no reports, so their connections are not *paced*: everything is written at once.
class stream_flow {
public:
    /// Limits on the bytes in flight. The minimum lets one full frame follow another without a pause.
    static constexpr std::size_t min_window = limits::stream_frame * 3 / 2;
    static constexpr std::size_t max_window = send_window::max_size;
    /// The most that one `choose` releases, because encrypting a whole window would stall the event loop.
    static constexpr std::size_t max_burst = std::size_t{512} << 10U;
    static constexpr duration burst_gap = std::chrono::microseconds{100};
    /// The window shrinks if the queueing delay exceeds twice the minimum RTT by this much.
    static constexpr duration target_delay = std::chrono::milliseconds{50};

    /// A queued request or response.
    struct item {
        std::size_t size = 0;
        time_point deadline = never;
    };

    /// Turns pacing on. `stalls_after` is the shortest silence that counts as a stall.
    void begin(duration stalls_after) noexcept { stalls_after_ = stalls_after; }
    [[nodiscard]] bool paced() const noexcept { return stalls_after_ != duration{}; }

    // Reading.
    void on_read(std::size_t bytes) noexcept { read_ += bytes; }
    [[nodiscard]] bool owes_report() const noexcept { return paced() && reported_ != read_; }
    /// Returns the total to put in a progress report, and marks it as reported.
    [[nodiscard]] std::uint64_t report() noexcept { return reported_ = read_; }

    // Writing.
    void on_written(std::size_t bytes, time_point now) noexcept {
        written_ += bytes;
        if (!paced() || bytes == 0) return;
        if (report_due_ == never) await_report(now);
        if (in_flight() >= window_.size()) window_was_full_ = true;
        if (sample_end_ != 0) return;
        sample_end_ = written_;
        sample_bytes_ = in_flight();
        sample_start_ = now;
    }
    /// The peer has read `total` bytes. Ignores stale and impossible totals.
    void on_report(std::uint64_t total, time_point now) noexcept {
        if (total <= acked_ || total > written_) return;
        acked_ = total;
        if (sample_end_ != 0 && total >= sample_end_) on_sample(std::max(now - sample_start_, duration{}));
        overdue_ = false;
        report_due_ = never;
        if (paced() && in_flight() != 0) await_report(now);
    }
    [[nodiscard]] std::uint64_t in_flight() const noexcept { return written_ - acked_; }
    [[nodiscard]] std::uint64_t written() const noexcept { return written_; }
    [[nodiscard]] std::uint64_t acked() const noexcept { return acked_; }

    /// Moves the items to write now from `queue` to `chosen`, oldest first. `describe(index)` returns an `item`. Large
    /// items stay queued if they would miss their deadline, unless the connection is otherwise idle.
    template <typename Describe>
    void choose(std::vector<std::uint16_t>& queue, std::vector<std::uint16_t>& chosen, time_point now,
                Describe describe) {
        std::uint64_t bytes = in_flight();
        std::size_t kept = 0;
        for (std::uint16_t const index : queue) {
            item const next = describe(index);
            bool const fits = next.size <= limits::datagram_payload
                                  ? bytes < window_.size() + limits::stream_frame
                                  : bytes < window_.size() && next.deadline - now >= time_for(bytes + next.size);
            bool const must_yield = fits && paced() && bytes - in_flight() >= max_burst;
            if (must_yield) resume_at_ = now + burst_gap;
            if ((fits && !must_yield) || !paced()) {
                bytes += next.size + 1;
                chosen.push_back(index);
            } else {
                queue[kept++] = index;
            }
        }
        if (bytes == 0 && kept != 0) chosen.push_back(queue[--kept]);
        queue.resize(kept);
    }

    /// When to call `choose` again after it reached `max_burst`, or `never`.
    [[nodiscard]] time_point resume_at() const noexcept { return resume_at_; }
    void on_resumed() noexcept { resume_at_ = never; }

    // Stalls.
    /// Whether reports are arriving about as quickly as usual, in which case retransmitting would only add load.
    [[nodiscard]] bool is_advancing(time_point now, duration slack) const noexcept {
        return report_due_ != never && !overdue_ && now - awaited_since_ < 2 * delay_ + slack;
    }
    /// When the next report becomes overdue, or `never` if nothing is in flight.
    [[nodiscard]] time_point report_due() const noexcept { return report_due_; }
    /// Whether that deadline has passed once since the last report.
    [[nodiscard]] bool overdue() const noexcept { return overdue_; }
    /// Grants one extension, because the link may only be slow.
    void wait_until(time_point end) noexcept {
        overdue_ = true;
        report_due_ = end;
    }
    /// Call after a pause of this process.
    void postpone(duration by) noexcept {
        report_due_ = saturating_add(report_due_, by);
        sample_start_ = saturating_add(sample_start_, by);
    }

private:
    void await_report(time_point now) noexcept {
        awaited_since_ = now;
        report_due_ = now + std::max(stalls_after_, 4 * delay_);
    }
    void on_sample(duration delay) noexcept {
        sample_end_ = 0;
        delay_ = delay;
        delay_bytes_ = sample_bytes_;
        window_.on_acked(window_.size(), delay, std::exchange(window_was_full_, false));
    }
    /// A conservative estimate of the time until `bytes` in flight have been read and answered.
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
    std::uint64_t acked_ = 0;
    send_window window_{min_window, target_delay};
    bool window_was_full_ = false;   ///< since the last sample
    std::uint64_t sample_end_ = 0;   ///< the end of the frame that is being timed, or 0
    std::uint64_t sample_bytes_ = 0; ///< bytes in flight when it was written
    time_point sample_start_{};
    duration delay_{};              ///< the last sample: from writing a frame until its report
    std::uint64_t delay_bytes_ = 0; ///< bytes in flight during that sample
    time_point awaited_since_{};
    time_point resume_at_ = never;
    time_point report_due_ = never;
    bool overdue_ = false;
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
