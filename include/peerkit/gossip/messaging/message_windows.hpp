// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Which broadcasts of each member were received, which are missing, and which are lost for good.
#ifndef PEERKIT_GOSSIP_MESSAGING_MESSAGE_WINDOWS_HPP
#define PEERKIT_GOSSIP_MESSAGING_MESSAGE_WINDOWS_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/budget.hpp>
#include <peerkit/gossip/members/plain_vector.hpp>
#include <peerkit/wire/detail/user_message.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <span>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

/// The highest sequence of one session of an origin, and the gaps below it.
///
/// A broadcast that is given up counts as lost if it was meant for this run of the node: the application has got an
/// earlier one, or the origin says so. The others may have been sent before this node started.
class message_window {
public:
    /// With more gaps than this, the oldest is given up.
    static constexpr std::size_t most_gaps = 512;

    explicit message_window(std::uint64_t session) noexcept : session_{session} {}

    [[nodiscard]] std::uint64_t session() const noexcept { return session_; }
    [[nodiscard]] std::uint64_t highest() const noexcept { return highest_; }
    /// Neither received nor given up.
    [[nodiscard]] PEERKIT_DECL bool fresh(std::uint64_t sequence) const noexcept;
    /// Whether it is known to be newer than this run of the node, from an earlier delivery or from a tally.
    [[nodiscard]] bool is_expected(std::uint64_t sequence) const noexcept { return sequence >= first_counted_; }
    /// It was received.
    /// @param delivered false if it is from before this node started. Unless an earlier one was delivered, all earlier
    /// ones are given up as well.
    PEERKIT_DECL void mark(std::uint64_t sequence, time_point now, bool delivered = true);
    /// The origin has sent the broadcasts up to `last`, and those from `first` on are meant for this run of the node.
    PEERKIT_DECL void await(std::uint64_t first, std::uint64_t last, time_point now);

    /// When the oldest gap was noticed; `never` if there is none.
    [[nodiscard]] time_point oldest_gap() const noexcept { return gaps_.empty() ? never : gaps_[0].noticed; }
    /// Writes the missing broadcasts above `after` that are meant for this run and were noticed at `before` or earlier,
    /// as far as they fit. Returns the number of ranges.
    [[nodiscard]] PEERKIT_DECL std::size_t list_gaps(short_id origin, std::uint64_t after, time_point before,
                                                     std::span<wire::broadcast_range> to) const noexcept;
    /// Gives up the gaps that were noticed at `before` or earlier.
    PEERKIT_DECL void give_up(time_point before) noexcept;
    /// Returns how many broadcasts were lost since the last call.
    [[nodiscard]] std::uint64_t take_lost() noexcept { return std::exchange(lost_, 0); }
    [[nodiscard]] bool has_lost() const noexcept { return lost_ != 0; }

private:
    static constexpr std::uint64_t none = std::numeric_limits<std::uint64_t>::max();

    struct gap {
        std::uint64_t first = 0;
        std::uint64_t last = 0;
        time_point noticed{};

        /// How many of its sequences are `sequence` or above.
        [[nodiscard]] std::uint64_t size_from(std::uint64_t sequence) const noexcept {
            return sequence > last ? 0 : last - std::max(first, sequence) + 1;
        }
    };

    /// The index of the first gap that ends at `sequence` or above.
    [[nodiscard]] PEERKIT_DECL std::size_t place(std::uint64_t sequence) const noexcept;
    PEERKIT_DECL void count_from(std::uint64_t first) noexcept;
    PEERKIT_DECL void fill(std::uint64_t sequence);
    PEERKIT_DECL void give_up_oldest(std::size_t count) noexcept;

    std::uint64_t session_;
    std::uint64_t highest_ = 0;
    std::uint64_t first_counted_ = none; ///< the lowest sequence that is known to be meant for this run
    std::uint64_t lost_ = 0;
    membership::detail::plain_vector<gap> gaps_; ///< ascending, and so the oldest first
};

/// The windows of at most `capacity` origins. If there is no room for another origin, the one that was silent for
/// the longest time is evicted, if that was `keep` or longer: honest members do not repeat its broadcasts any more. (A
/// dishonest member could then repeat one once more.) If all have sent something lately, the new origin has to wait.
///
/// Sorted by origin: found in logarithmic time, with no hash that an attacker could aim at. Memory grows to the
/// capacity and stays; nothing is allocated once the origins settle.
class message_windows {
public:
    /// An origin begins a new session after a restart or a long pause, while its earlier broadcasts still circulate.
    static constexpr std::size_t max_sessions = 8;

    message_windows(std::size_t capacity, duration keep, std::uint32_t rate, std::uint32_t burst) noexcept
        : capacity_{capacity}, keep_{keep}, rate_{rate}, burst_{burst} {}

    /// Whether a broadcast was neither received nor given up. True for an origin that nothing is known of.
    [[nodiscard]] PEERKIT_DECL bool fresh(short_id origin, std::uint64_t session,
                                          std::uint64_t sequence) const noexcept;
    /// See `message_window::is_expected`.
    [[nodiscard]] bool is_expected(short_id origin, std::uint64_t session, std::uint64_t sequence) const noexcept {
        message_window const* const window = find(origin, session);
        return window != nullptr && window->is_expected(sequence);
    }
    /// Whether the session is older than the `max_sessions` that are remembered.
    [[nodiscard]] PEERKIT_DECL bool stale(short_id origin, std::uint64_t session) const noexcept;
    /// The highest sequence number known to exist in a session of the origin, or 0.
    [[nodiscard]] std::uint64_t highest(short_id origin, std::uint64_t session) const noexcept {
        message_window const* const window = find(origin, session);
        return window != nullptr ? window->highest() : 0;
    }
    /// Whether `take` would succeed.
    [[nodiscard]] PEERKIT_DECL bool ready(short_id origin, time_point now, std::uint32_t count = 1) const noexcept;
    /// Takes `count` broadcasts from the origin's budget, capped at its burst size. Returns false if the budget is
    /// exhausted, or there is no room for the origin.
    [[nodiscard]] PEERKIT_DECL bool take(short_id origin, time_point now, std::uint32_t count = 1);
    /// See `message_window::mark`. Only for origins that `take` has admitted.
    PEERKIT_DECL void mark(short_id origin, std::uint64_t session, std::uint64_t sequence, time_point now,
                           bool delivered = true);
    /// See `message_window::await`. It evicts no other origin.
    PEERKIT_DECL void await(short_id origin, std::uint64_t session, std::uint64_t first, std::uint64_t last,
                            time_point now);
    /// What of an offer is fresh, as a bitmap of the same shape; 0 if nothing.
    [[nodiscard]] PEERKIT_DECL std::uint64_t missing(wire::broadcast_range const& offered) const noexcept;

    /// `message_window::list_gaps` for the first session that has any behind `last`, which is then the last range
    /// written. If there is none, it returns 0 and resets `last`, so that the next call starts over.
    [[nodiscard]] PEERKIT_DECL std::size_t next_gaps(wire::broadcast_range& last, time_point before,
                                                     std::span<wire::broadcast_range> to) const noexcept;

    /// No gap was noticed earlier, and no loss that is still to be reported; `never` if there is neither.
    [[nodiscard]] time_point oldest_gap() const noexcept { return oldest_gap_; }
    /// Gives up the gaps that were noticed at `before` or earlier, and calls `report(origin, count)` for each origin
    /// with losses.
    template <typename Report>
    void give_up(time_point before, Report report) {
        oldest_gap_ = never;
        for (entry& e : entries_) {
            for (message_window& window : e.windows) {
                window.give_up(before);
                oldest_gap_ = std::min(oldest_gap_, window.oldest_gap());
                e.lost += window.take_lost();
            }
            if (e.lost != 0) report(e.origin, std::exchange(e.lost, 0));
        }
    }

    [[nodiscard]] std::size_t size() const noexcept { return entries_.size(); }

    /// 0, or: 61 over the capacity, 62 not sorted.
    [[nodiscard]] PEERKIT_DECL int check_invariants() const noexcept;

private:
    struct entry {
        short_id origin{};
        membership::detail::plain_vector<message_window> windows{}; ///< by ascending session
        token_bucket budget{};
        time_point used{};
        bool may_have_forgotten = false; ///< an earlier window of this origin may have been evicted
        std::uint64_t lost = 0;          ///< taken from the windows, and not reported yet
    };

    [[nodiscard]] PEERKIT_DECL std::size_t place(short_id origin) const noexcept;
    [[nodiscard]] PEERKIT_DECL entry const* find(short_id origin) const noexcept;
    [[nodiscard]] PEERKIT_DECL entry* find(short_id origin) noexcept;
    [[nodiscard]] PEERKIT_DECL message_window const* find(short_id origin, std::uint64_t session) const noexcept;
    /// Returns null if the session is stale.
    [[nodiscard]] PEERKIT_DECL message_window* open(entry& of, std::uint64_t session, time_point now);
    [[nodiscard]] PEERKIT_DECL entry* make(short_id origin, time_point now);
    PEERKIT_DECL void note_gaps(message_window const& window, time_point now) noexcept;

    std::size_t capacity_;
    duration keep_;
    std::uint32_t rate_;
    std::uint32_t burst_;
    membership::detail::plain_vector<entry> entries_;
    time_point oldest_gap_ = never;
};

} // namespace gossip
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/gossip/messaging/message_windows.ipp>
#endif

#endif
