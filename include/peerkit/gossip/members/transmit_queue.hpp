// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// SWIM's piggyback queue: which updates to gossip next, and when to stop.
#ifndef PEERKIT_GOSSIP_MEMBERS_TRANSMIT_QUEUE_HPP
#define PEERKIT_GOSSIP_MEMBERS_TRANSMIT_QUEUE_HPP

#include <peerkit/detail/config.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <span>

PEERKIT_BEGIN_NAMESPACE
namespace membership::detail {

/// The cap on any retransmission limit. It must fit the seven bits of `member::transmits`.
inline constexpr unsigned max_transmits = 96;

/// Sends each update a limited number of times, least-transmitted first, like memberlist's `TransmitLimitedQueue`.
///
/// It queues row numbers rather than messages, and the caller encodes a row's state when it is sent. A newer update
/// therefore supersedes an older one, and no row is queued twice. There is one intrusive list per transmission count,
/// so adding and removing take constant time and never allocate.
///
/// The caller passes the table to each function. Its rows need the fields `queue_next`, `queue_previous`, `transmits`
/// and `queued`, which only the queue may change.
///
/// @tparam MaxPerPacket the maximum number of rows that one `fill` writes
/// @tparam MaxMisses    `fill` gives up once this many rows have not fitted
template <std::size_t MaxPerPacket, unsigned MaxMisses>
class transmit_queue {
public:
    using row_number = std::uint32_t;
    static constexpr row_number none = 0xffffffffU;

    [[nodiscard]] std::size_t size() const noexcept { return size_; }
    [[nodiscard]] bool empty() const noexcept { return size_ == 0; }
    /// Whether any update has not been sent at all yet.
    [[nodiscard]] bool has_fresh() const noexcept { return heads_[0] != none; }

    /// Queues a row, or resets its transmission count if it is already queued.
    template <typename Rows>
    void push(Rows& rows, row_number at) noexcept {
        remove(rows, at);
        rows[at].transmits = 0;
        link(rows, at);
    }
    /// Removes a row, if it is queued.
    template <typename Rows>
    void remove(Rows& rows, row_number at) noexcept {
        auto& row = rows[at];
        if (!row.queued) return;
        if (row.queue_previous != none)
            rows[row.queue_previous].queue_next = row.queue_next;
        else
            heads_[row.transmits] = row.queue_next;
        if (row.queue_next != none) rows[row.queue_next].queue_previous = row.queue_previous;
        row.queue_next = row.queue_previous = none;
        row.queued = false;
        --size_;
    }
    /// Counts one transmission of a row without sending it, if it is queued.
    template <typename Rows>
    void count(Rows& rows, row_number at, unsigned limit) noexcept {
        if (!rows[at].queued) return;
        remove(rows, at);
        if (++rows[at].transmits < std::min(limit, max_transmits)) link(rows, at);
    }

    /// Fills one packet. Offers rows to `write(row_number) -> bool`, which returns false if the update does not fit:
    /// least-transmitted first, and newest first among equals. A row leaves the queue once written `limit` times.
    /// The `urgent` rows are offered before all others, if they are queued.
    template <typename Rows, typename Write>
    void fill(Rows& rows, unsigned limit, Write&& write, std::span<row_number const> urgent = {}) {
        limit = std::min(limit, max_transmits);
        // The limit falls when the cluster shrinks. Drop the updates that have already reached the new one.
        for (unsigned level = limit; level < last_limit_; ++level) {
            while (heads_[level] != none) remove(rows, heads_[level]);
        }
        last_limit_ = limit;
        std::array<row_number, MaxPerPacket> sent;
        std::size_t count = 0;
        unsigned misses = 0;
        for (row_number const at : urgent) {
            if (count == sent.size() || !rows[at].queued || !write(at)) continue;
            remove(rows, at);
            sent[count++] = at;
        }
        for (unsigned level = 0; level < limit && count < sent.size() && misses < MaxMisses; ++level) {
            for (row_number at = heads_[level]; at != none && count < sent.size() && misses < MaxMisses;) {
                row_number const next = rows[at].queue_next;
                if (write(at)) {
                    remove(rows, at);
                    sent[count++] = at;
                } else {
                    ++misses;
                }
                at = next;
            }
        }
        // Requeue only now, so that no row is offered twice for one packet. Going backwards preserves their order.
        for (std::size_t i = count; i-- > 0;) {
            if (++rows[sent[i]].transmits < limit) link(rows, sent[i]);
        }
    }

    /// Returns 0, or 21 for a broken link, 22 for a wrong size, or 23 for a row in the wrong list.
    template <typename Rows>
    [[nodiscard]] int check_invariants(Rows const& rows) const noexcept {
        std::size_t counted = 0;
        for (unsigned level = 0; level < heads_.size(); ++level) {
            row_number previous = none;
            for (row_number at = heads_[level]; at != none; previous = at, at = rows[at].queue_next) {
                if (rows[at].queue_previous != previous || !rows[at].queued) return 21;
                if (rows[at].transmits != level) return 23;
                if (++counted > size_) return 22;
            }
        }
        return counted == size_ ? 0 : 22;
    }

private:
    template <typename Rows>
    void link(Rows& rows, row_number at) noexcept {
        auto& row = rows[at];
        row_number& head = heads_[row.transmits];
        row.queue_previous = none;
        row.queue_next = head;
        if (head != none) rows[head].queue_previous = at;
        head = at;
        row.queued = true;
        ++size_;
    }
    [[nodiscard]] static constexpr std::array<row_number, max_transmits + 1> empty_heads() noexcept {
        std::array<row_number, max_transmits + 1> heads{};
        heads.fill(none);
        return heads;
    }

    std::array<row_number, max_transmits + 1> heads_ = empty_heads(); ///< by transmission count
    std::size_t size_ = 0;
    unsigned last_limit_ = 0;
};

} // namespace membership::detail
PEERKIT_END_NAMESPACE

#endif
