// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What the applications of a cluster called, what they got back, and which handlers ran. promises.hpp checks it.
#ifndef PEERKIT_TESTS_SUPPORT_HISTORY_HPP
#define PEERKIT_TESTS_SUPPORT_HISTORY_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>

#include <algorithm>
#include <charconv>
#include <chrono>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace tests {

/// The payload with a serial number: at least as many bytes as the number takes.
[[nodiscard]] inline std::string payload_of(std::size_t serial, std::size_t size) {
    std::string text = std::to_string(serial);
    text.resize(std::max(size, text.size()), static_cast<char>('a' + serial % 26));
    return text;
}
[[nodiscard]] inline std::size_t serial_of(std::string_view payload) {
    std::size_t serial = 0;
    (void)std::from_chars(payload.data(), payload.data() + payload.size(), serial);
    return serial;
}

/// One run of a node, from its start to its end.
struct node_run {
    std::uint32_t node = 0;
    std::uint32_t number = 0;

    friend auto operator<=>(node_run const&, node_run const&) = default;
};

enum class call_kind : std::uint8_t { message, reliable_message, request };
enum class handler_end : std::uint8_t { completes, declines, fails };

/// What an application sends, and what the handler will do with it.
struct call_shape {
    call_kind kind = call_kind::request;
    std::size_t size = 100;
    std::size_t answer_size = 100;
    peerkit::duration timeout = std::chrono::seconds{5};
    peerkit::duration work{}; ///< how long the handler takes
    handler_end end = handler_end::completes;
};

/// The start, end and result of a call, as its client saw them. Points in time are on the test's clock.
struct call_outcome {
    peerkit::duration began{}, ended{};
    peerkit::duration waited{}; ///< on the caller's monotonic clock, which may drift and jump
    /// When a timer with the same timeout, started with the call, fired in the caller's process.
    std::optional<peerkit::duration> timer_fired{};
    unsigned results = 0;
    std::optional<peerkit::error> error{};
    bool while_leaving = false; ///< the caller's node had been told to leave by the time the call ended

    [[nodiscard]] bool succeeded() const { return results != 0 && !error; }
    template <typename Error>
    [[nodiscard]] bool failed_with(Error reason) const {
        return error && *error == reason;
    }
};

/// The periods in which a cluster was stable, as docs/reference/delivery.md defines it.
struct stable_periods {
    // Manual (docs/reference/delivery.md): "Messages and broadcasts then reach all their recipients within 15 seconds."
    static constexpr peerkit::duration delivery_time = std::chrono::seconds{15};

    std::map<peerkit::duration, peerkit::duration> end_by_start;

    [[nodiscard]] bool cover(peerkit::duration start, peerkit::duration length) const {
        auto const next = end_by_start.upper_bound(start);
        return next != end_by_start.begin() && start + length <= std::prev(next)->second;
    }
};

/// A message or a request to one member.
struct recorded_call : call_outcome {
    node_run from{};
    std::uint32_t to = 0;
    call_shape shape{};
    bool receiver_was_down = false;
    bool is_unused = false;      ///< part of a group request that ended without this member's outcome
    bool under_overload = false; ///< the test drove its sender or receiver beyond a limit

    bool met_replay_filter = false; ///< a `send_message` whose receiver or relay then counted a datagram as `replayed`

    unsigned handler_runs = 0;
    bool arrived_changed = false; ///< at another member, from another sender, or with other bytes
    std::optional<peerkit::duration> handler_ended{};
    bool answer_changed = false;
};

/// A call of `broadcast`.
struct recorded_broadcast {
    node_run from{};
    std::size_t size = 0;
    peerkit::duration sent{};
    bool under_overload = false;
    std::size_t recipients = 0;        ///< the other nodes that were running
    std::size_t timely_deliveries = 0; ///< within `stable_periods::delivery_time`
};

/// What one run of a node got of the broadcasts of one member.
struct received_broadcasts {
    std::map<std::uint64_t, std::multiset<std::uint64_t>> sequences{}; ///< by the session of the sender
    /// The earliest in `history::broadcasts` that arrived, or was sent during this run of the receiver.
    std::size_t first = ~std::size_t{0};
    node_run last_sender{};
    std::uint64_t last_session = 0;
    std::uint64_t owed = 0; ///< broadcasts of that session since the sender has known this run of the receiver
    std::uint64_t reported_lost = 0;
    bool arrived_changed = false;
    /// The run of the sender for each session. Two runs share one if both begin without a store at the same wrong time.
    std::map<std::uint64_t, node_run> runs{};
    bool runs_share_a_session = false; ///< two of the sender, or two of the receiver
};

struct history {
    std::deque<recorded_call> calls;
    std::vector<recorded_broadcast> broadcasts, refused_broadcasts;
    std::map<std::pair<node_run, std::uint32_t>, received_broadcasts> received; ///< by receiver and sender
    std::set<node_run> lasting;                                                 ///< the runs that have not ended
    stable_periods stable;
};

} // namespace tests

#endif
