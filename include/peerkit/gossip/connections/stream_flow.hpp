// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Flow control and stall detection for one TCP connection.
#ifndef PEERKIT_GOSSIP_CONNECTIONS_STREAM_FLOW_HPP
#define PEERKIT_GOSSIP_CONNECTIONS_STREAM_FLOW_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/connections/frame_scheduler.hpp>
#include <peerkit/gossip/connections/send_window.hpp>
#include <peerkit/wire/detail/message.hpp>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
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
/// Frames are sized to take a fraction of a second, so that reports keep coming on a slow link. A message that is
/// larger, or that has to compete for the window, goes through the `frame_scheduler`.
///
/// A minimal client sends no reports, so its connections are not *paced*: everything is written at once.
class stream_flow {
public:
    /// About one TCP segment.
    static constexpr std::size_t min_frame = 1'400;
    /// Limits on the bytes in flight. The first is TCP's initial window. More would only wait in the kernel, and would
    /// keep the queue of a slow link full, and probes out of it, for longer than the failure timeout.
    /// @{
    static constexpr std::size_t initial_window = 10 * min_frame;
    static constexpr std::size_t min_window = 2 * min_frame;
    /// @}
    /// The most that one `choose` releases, because encrypting a whole window would stall the event loop.
    static constexpr std::size_t max_burst = std::size_t{512} << 10U;
    static constexpr duration burst_gap = std::chrono::microseconds{100};
    /// The window shrinks if the delay exceeds twice the minimum RTT by this much. With less, the connection would
    /// yield to other TCP flows that fill a typical router's queue.
    static constexpr duration target_delay = std::chrono::milliseconds{80};

    /// A queued request or response.
    struct item {
        std::size_t size = 0;
        time_point deadline = never; ///< ignored for bulk data
        lane kind = lane::requests;
    };
    /// The index of the item that the caller must push into each lane of the `scheduler`, if any.
    using lane_choice = std::array<std::optional<std::uint16_t>, lane_count>;

    /// Turns pacing on. `stalls_after` is the shortest silence that counts as a stall.
    void begin(duration stalls_after) noexcept { stalls_after_ = stalls_after; }
    [[nodiscard]] bool paced() const noexcept { return stalls_after_ != duration{}; }
    /// Call if the peer reassembles fragments. Otherwise messages are written whole.
    void allow_fragments() noexcept { may_fragment_ = true; }

    // Reading.
    void on_read(std::size_t bytes) noexcept { read_ += bytes; }
    [[nodiscard]] bool owes_report() const noexcept { return paced() && reported_ != read_; }
    /// Returns the total to put in a progress report, and marks it as reported.
    [[nodiscard]] std::uint64_t report() noexcept { return reported_ = read_; }

    // Writing.
    void on_written(std::size_t bytes, time_point now) {
        written_ += bytes;
        if (!paced() || bytes == 0) return;
        if (report_due_ == never) await_report(now);
        if (timed_.empty() || written_ - timed_.back().end >= window_.size() / samples_per_window)
            timed_.push_back({written_, {now, static_cast<std::size_t>(in_flight()), window_.size()}});
    }
    /// The peer has read `total` bytes. Returns false for a stale or impossible total, which is ignored.
    bool on_report(std::uint64_t total, time_point now) noexcept {
        if (total <= acked_ || total > written_) return false;
        acked_ = total;
        auto frame = timed_.begin();
        for (; frame != timed_.end() && frame->end <= total; ++frame) on_sample(frame->sent, now);
        timed_.erase(timed_.begin(), frame);
        overdue_ = false;
        report_due_ = never;
        if (paced() && in_flight() != 0) await_report(now);
        return true;
    }
    [[nodiscard]] std::uint64_t in_flight() const noexcept { return written_ - acked_; }
    [[nodiscard]] std::uint64_t written() const noexcept { return written_; }
    [[nodiscard]] std::uint64_t acked() const noexcept { return acked_; }

    [[nodiscard]] bool has_room() const noexcept { return in_flight() < window_.size(); }
    /// The most payload that a frame should carry.
    [[nodiscard]] std::size_t frame_size() const noexcept { return may_fragment_ ? frame_size_ : limits::stream_frame; }
    [[nodiscard]] frame_scheduler& scheduler() noexcept { return scheduler_; }
    [[nodiscard]] frame_scheduler const& scheduler() const noexcept { return scheduler_; }

    /// Takes the items that may be sent now from `queue`, oldest first. Those to write at once are added to `direct`,
    /// and those for the scheduler are returned. `describe(index)` returns an `item`. Large items stay queued if they
    /// would miss their deadline, unless the connection is otherwise idle.
    template <typename Describe>
    [[nodiscard]] lane_choice choose(std::vector<std::uint16_t>& queue, std::vector<std::uint16_t>& direct,
                                     time_point now, Describe describe) {
        lane_choice scheduled;
        bool is_scheduling = !scheduler_.empty();
        std::uint64_t bytes = in_flight();
        // Returns false if the item must keep waiting.
        auto const take = [&](std::uint16_t index, item const& next) {
            auto& in_lane = scheduled[static_cast<std::size_t>(next.kind)];
            bool const overtakes = next.size <= (is_bulk(next.kind) ? limits::datagram_payload : max_overtaking);
            if (overtakes ? bytes >= overtaking_limit(next.size) : in_lane || !scheduler_.is_free(next.kind))
                return false;
            if (bytes - in_flight() >= max_burst) {
                resume_at_ = now + burst_gap;
                return false;
            }
            if (overtakes || (!is_scheduling && bytes < window_.size() && next.size <= frame_size())) {
                bytes += next.size + 1;
                direct.push_back(index);
            } else {
                in_lane = index;
                is_scheduling = true;
            }
            return true;
        };
        std::erase_if(queue, [&](std::uint16_t index) {
            if (!paced()) {
                direct.push_back(index);
                return true;
            }
            item const next = describe(index);
            bool const may_expire = next.size > limits::datagram_payload && !is_bulk(next.kind);
            return !(may_expire && next.deadline - now < time_for(bytes + next.size)) && take(index, next);
        });
        if (bytes == 0 && !is_scheduling && !queue.empty() && take(queue.back(), describe(queue.back())))
            queue.pop_back();
        return scheduled;
    }

    /// When to call `choose` again, because it reached `max_burst` or a lane has become free; or `never`.
    [[nodiscard]] time_point resume_at() const noexcept { return resume_at_; }
    void on_lane_freed(time_point now) noexcept { resume_at_ = std::min(resume_at_, now); }
    void on_resumed() noexcept { resume_at_ = never; }

    // Stalls.
    /// Whether reports are arriving about as quickly as usual, in which case retransmitting would only add load.
    [[nodiscard]] bool is_advancing(time_point now, duration slack) const noexcept {
        return report_due_ != never && !overdue_ && now - awaited_since_ < 2 * delay_ + slack;
    }
    /// The peer's report may be queued behind its fragments. That excuse is limited, because a path can fail in one
    /// direction only, as in an MTU black hole.
    void on_fragment_read(time_point now) noexcept {
        if (report_due_ == never || overdue_) return;
        report_due_ = std::max(report_due_, std::min(now, awaited_since_ + 9 * stalls_after_) + stalls_after_);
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
        for (timed_frame& frame : timed_) frame.sent.sent_at = saturating_add(frame.sent.sent_at, by);
    }

private:
    /// The application's messages up to this size are never fragmented, and do not wait for bulk data.
    static constexpr std::size_t max_overtaking = std::size_t{4} << 10U;
    static constexpr duration frame_time = std::chrono::milliseconds{100};
    static constexpr std::size_t samples_per_window = 16;

    struct timed_frame {
        std::uint64_t end;
        send_window::sample sent;
    };

    /// Small messages may exceed the window, by enough for a full table of requests to outlast a rise in the RTT.
    /// A table of larger ones would expire in a slow link's buffers, so they get only enough to pass the scheduler's.
    [[nodiscard]] std::size_t overtaking_limit(std::size_t size) const noexcept {
        if (size > limits::datagram_payload) return 2 * window_.size() + frame_size();
        return std::max(window_.size(), std::size_t{96} << 10U) + limits::stream_frame;
    }
    void await_report(time_point now) noexcept {
        awaited_since_ = now;
        report_due_ = now + std::max(stalls_after_, 4 * delay_);
    }
    void on_sample(send_window::sample const& sent, time_point now) noexcept {
        delay_ = std::max(now - sent.sent_at, duration{});
        delay_bytes_ = std::max(sent.in_flight, sent.window);
        window_.on_acked(sent, sent.sent_at + delay_);
        // A prompt report gives only a lower bound on the rate, and a token bucket may have let a burst through.
        std::size_t const measured = std::min(send_window::scale(sent.in_flight, frame_time, delay_), sent.in_flight);
        if (delay_ > window_.target())
            frame_size_ = std::min(frame_size_, send_window::scale(sent.window, frame_time, delay_));
        frame_size_ = std::clamp(std::max(frame_size_, measured), min_frame, limits::stream_frame);
    }
    /// A conservative estimate of the time until `bytes` in flight have been read and answered.
    [[nodiscard]] duration time_for(std::uint64_t bytes) const noexcept {
        return 2 * delay_ * static_cast<duration::rep>(bytes / delay_bytes_ + 1);
    }

    duration stalls_after_{};
    std::uint64_t read_ = 0;
    std::uint64_t reported_ = 0;
    std::uint64_t written_ = 0;
    std::uint64_t acked_ = 0;
    send_window window_{min_window, initial_window, target_delay};
    std::vector<timed_frame> timed_;             ///< a few of those in flight, oldest first
    duration delay_{};                           ///< the last sample: from writing a frame until its report
    std::uint64_t delay_bytes_ = initial_window; ///< the window during that sample
    frame_scheduler scheduler_;
    std::size_t frame_size_ = min_frame;
    bool may_fragment_ = false;
    time_point awaited_since_{};
    time_point resume_at_ = never;
    time_point report_due_ = never;
    bool overdue_ = false;
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
