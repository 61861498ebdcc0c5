// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The probes that a node has under way, and the reason for each.
#ifndef PEERKIT_GOSSIP_DETAIL_DETECTION_PROBE_LIST_HPP
#define PEERKIT_GOSSIP_DETAIL_DETECTION_PROBE_LIST_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/detection/probe.hpp>
#include <peerkit/gossip/detector.hpp>
#include <peerkit/membership/detail/plain_vector.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// Why this node probes a member.
enum class probe_reason : std::uint8_t {
    turn,    ///< it is the member of this period
    doubt,   ///< it, or the member that watches it, may have failed, or it may be at another address
    relay,   ///< another member gets no answer from it (`indirect_ping`)
    check,   ///< another member is about to accuse it (`check`)
    measure, ///< its round trip time is not known; nothing follows if it does not answer
};

/// The timetable of a probe out of turn: in a hurry, with three tries and two waves of two helpers.
[[nodiscard]] constexpr probe_plan hurried(probe_plan const& whole) noexcept {
    probe_plan p = whole;
    p.tries = std::min<std::uint8_t>(whole.tries, 3);
    p.helpers = std::min<std::uint8_t>(whole.helpers, 2);
    p.helpers_after = whole.retry * p.tries;
    p.helpers_again = p.helpers_after + (whole.helpers_again - whole.helpers_after);
    p.verdict_after = p.helpers_again + (whole.verdict_after - whole.helpers_again);
    return p;
}

/// A probe under way, and the member that asked for it.
struct running_probe {
    gossip::probe probe{};
    probe_reason why = probe_reason::doubt;
    short_id asker{}; ///< zero: this node
    std::uint64_t asked_nonce = 0;
    ip_endpoint where{};              ///< the source of the question: the answer goes nowhere else
    bool proven = false;              ///< the asker has answered there
    bool reports = true;              ///< tell the asker if the subject does not answer
    std::uint64_t counter_before = 0; ///< of the subject's latest frame when the probe began
};

/// The probes under way, capped: for each reason, and for each asker.
class probe_list {
public:
    static constexpr std::size_t most_checks = 56;
    static constexpr std::size_t most_per_asker = 16; ///< of these
    /// What this node probes in one period beyond the member whose turn it is.
    static constexpr std::size_t most_doubts = 8;
    static constexpr std::size_t most_measured = 64; ///< at a time

    /// Room for as many as a settled cluster needs is taken at once.
    PEERKIT_DECL explicit probe_list(std::size_t most_relays);

    [[nodiscard]] std::size_t size() const noexcept { return running_.size(); }
    [[nodiscard]] running_probe& operator[](std::size_t i) noexcept { return running_[i]; }
    [[nodiscard]] running_probe const& operator[](std::size_t i) const noexcept { return running_[i]; }
    [[nodiscard]] time_point next() const noexcept { return next_; }
    /// Whether there is room for another probe for that reason.
    [[nodiscard]] PEERKIT_DECL bool room_for(probe_reason why, short_id asker = {}) const noexcept;
    /// Whether this asker's probe of this subject is under way, for that reason.
    [[nodiscard]] PEERKIT_DECL bool holds(probe_reason why, short_id asker, short_id subject) const noexcept;
    /// Whether the member of this period is still being probed.
    [[nodiscard]] PEERKIT_DECL bool holds_turn() const noexcept;
    PEERKIT_DECL void add(running_probe const& made);
    /// The probe that a nonce belongs to, or `size()`.
    [[nodiscard]] PEERKIT_DECL std::size_t find(std::uint64_t nonce) const noexcept;
    /// The same if `sender` was asked with that nonce.
    [[nodiscard]] PEERKIT_DECL std::size_t find(short_id sender, std::uint64_t nonce) const noexcept;
    PEERKIT_DECL void remove(std::size_t i) noexcept;
    /// Forgets the probes that this member asked for, or is the subject of.
    PEERKIT_DECL void forget(short_id key) noexcept;
    /// Forgets all but those that other members wait for.
    PEERKIT_DECL void keep_relays() noexcept;
    PEERKIT_DECL void clear() noexcept;
    /// To be called after steps were taken or probes removed.
    PEERKIT_DECL void refresh() noexcept;

private:
    std::size_t most_relays_;
    membership::detail::plain_vector<running_probe> running_;
    time_point next_ = never;
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/gossip/impl/detection/probe_list.ipp>
#endif

#endif
