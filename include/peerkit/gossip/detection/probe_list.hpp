// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A node's probes in flight, and the reason for each.
#ifndef PEERKIT_GOSSIP_DETECTION_PROBE_LIST_HPP
#define PEERKIT_GOSSIP_DETECTION_PROBE_LIST_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detection/probe.hpp>
#include <peerkit/gossip/detector.hpp>
#include <peerkit/gossip/members/plain_vector.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

enum class probe_reason : std::uint8_t {
    periodic, ///< the one probe per protocol period
    extra,    ///< outside the schedule: the subject or its ring predecessor may be down, or a path needs testing
    indirect, ///< as a helper, for another member's ping-req (`indirect_ping`)
    witness,  ///< for a member that is about to accuse the subject (`check`)
    rtt,      ///< only measures the RTT; a timeout has no consequences
};

/// The plan for extra and witness probes: at most three direct pings, and two helpers per wave.
[[nodiscard]] constexpr probe_plan shortened(probe_plan const& full) noexcept {
    probe_plan plan = full;
    plan.tries = std::min<std::uint8_t>(full.tries, 3);
    plan.helpers = std::min<std::uint8_t>(full.helpers, 2);
    plan.helpers_after = full.retry * plan.tries;
    plan.helpers_again = plan.helpers_after + (full.helpers_again - full.helpers_after);
    plan.verdict_after = plan.helpers_again + (full.verdict_after - full.helpers_again);
    return plan;
}

/// A probe in flight, and the request that it serves, if any.
struct running_probe {
    gossip::probe probe{};
    probe_reason reason = probe_reason::extra;
    short_id requester{}; ///< zero for this node's own probes
    std::uint64_t request_nonce = 0;
    ip_endpoint reply_to{};           ///< the request's source; the response goes nowhere else
    bool reply_to_proven = false;     ///< the requester is known to receive at that address
    bool reports_failure = true;      ///< also respond if the subject stays silent
    std::uint64_t counter_before = 0; ///< the subject's highest frame counter when the probe began
};

/// An unordered list with a separate cap per reason, so that other members' requests cannot starve this node's probes.
class probe_list {
public:
    static constexpr std::size_t max_witness_probes = 56;
    static constexpr std::size_t max_per_requester = 16; ///< of the witness probes; also half of the indirect ones
    static constexpr std::size_t max_extra_probes = 8;
    static constexpr std::size_t max_rtt_probes = 64;

    /// Reserves enough memory that a stable cluster causes no allocation.
    PEERKIT_DECL explicit probe_list(std::size_t max_indirect);

    [[nodiscard]] std::size_t size() const noexcept { return probes_.size(); }
    [[nodiscard]] running_probe& operator[](std::size_t i) noexcept { return probes_[i]; }
    [[nodiscard]] running_probe const& operator[](std::size_t i) const noexcept { return probes_[i]; }
    /// When the earliest step is due. Call `update_deadline` after advancing a probe or calling `remove`.
    [[nodiscard]] time_point next() const noexcept { return next_; }
    PEERKIT_DECL void update_deadline() noexcept;

    [[nodiscard]] PEERKIT_DECL bool can_add(probe_reason reason, short_id requester = {}) const noexcept;
    [[nodiscard]] PEERKIT_DECL bool contains(probe_reason reason, short_id requester, short_id subject) const noexcept;
    [[nodiscard]] PEERKIT_DECL bool has_periodic() const noexcept;
    PEERKIT_DECL void add(running_probe const& running);
    /// The index of the probe that uses `nonce`, or `size()`.
    [[nodiscard]] PEERKIT_DECL std::size_t find(std::uint64_t nonce) const noexcept;
    /// Also requires `sender` to be that probe's subject or one of its helpers.
    [[nodiscard]] PEERKIT_DECL std::size_t find(short_id sender, std::uint64_t nonce) const noexcept;
    /// Moves the last probe to index `i`.
    PEERKIT_DECL void remove(std::size_t i) noexcept;
    /// Removes the probes whose requester or subject is `key`.
    PEERKIT_DECL void forget(short_id key) noexcept;
    PEERKIT_DECL void keep_only_indirect() noexcept;

private:
    std::size_t max_indirect_;
    membership::detail::plain_vector<running_probe> probes_;
    time_point next_ = never;
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/gossip/detection/probe_list.ipp>
#endif

#endif
