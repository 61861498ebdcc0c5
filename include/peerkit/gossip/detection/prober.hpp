// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// SWIM's failure detector: periodic, direct and indirect probes.
#ifndef PEERKIT_GOSSIP_DETECTION_PROBER_HPP
#define PEERKIT_GOSSIP_DETECTION_PROBER_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/contact_notes.hpp>
#include <peerkit/gossip/detail/engine_view.hpp>
#include <peerkit/gossip/detection/late_acks.hpp>
#include <peerkit/gossip/detection/probe.hpp>
#include <peerkit/gossip/detection/probe_list.hpp>
#include <peerkit/gossip/detection/watch_list.hpp>
#include <peerkit/gossip/detector.hpp>
#include <peerkit/gossip/members/address_book.hpp>
#include <peerkit/gossip/members/ring.hpp>
#include <peerkit/gossip/tunables.hpp>
#include <peerkit/wire/detail/message.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// Runs SWIM's probes: direct pings, then indirect pings (ping-req) through *helpers*, with a TCP ping alongside them.
/// A probe's target is called its *subject*. `on_failure` passes a subject that stayed silent to `accusations`.
///
/// The failure detector policy chooses between SWIM and these departures from it:
/// - `watching::ring`, the default: each node probes its successor on a ring that all nodes order alike. Every member
///   is then probed once per period, whereas random choice leaves some unprobed for several periods.
/// - `watching::heartbeats`: ring neighbours send heartbeats in place of the periodic probes.
///
/// At most one periodic probe is in flight. `probe_reason` lists the other kinds, and `probe_list` caps each of them.
/// As in every component, `node` is this engine, limited to the dependencies listed here (engine_view.hpp).
class prober : component<accusations, connection_table, contact_log, events, own_addresses, own_record, own_relays,
                         path_selector, policy_calls, relay_server, ring, tcp_fallback, transport, updates> {
public:
    /// A link counts as broken after this many probes in a row that succeeded only through a helper.
    static constexpr std::uint32_t broken_link_probes = 3;

    explicit prober(tunables const& tuning) noexcept : in_flight_{tuning.max_relays} {}

    /// @name Choosing whom to probe, and when (probe_schedule.ipp)
    /// @{
    PEERKIT_DECL void begin(context node) noexcept;
    /// Call when this node leaves. Indirect pings for other members still finish.
    PEERKIT_DECL void stop() noexcept;
    /// Call after the process was paused for `gap`, so that timeouts count only the time in which it ran.
    PEERKIT_DECL void postpone(duration gap) noexcept;
    /// Inserts a member at a random position in the rest of the current round, as SWIM does.
    PEERKIT_DECL void add_member(context node, slot at);
    void members_changed() noexcept { heartbeats_.stale(); }
    void on_heartbeat(short_id sender, time_point now) noexcept { heartbeats_.heard(sender, now); }

    [[nodiscard]] bool is_periodic_target(short_id key) const noexcept {
        return in_flight_.contains(probe_reason::periodic, {}, key);
    }
    [[nodiscard]] bool has_extra_probe(short_id key) const noexcept {
        return in_flight_.contains(probe_reason::extra, {}, key);
    }
    [[nodiscard]] bool can_start_extra_probe() const noexcept { return in_flight_.can_add(probe_reason::extra); }
    /// Probes a member outside the schedule. Requires `can_start_extra_probe()`.
    PEERKIT_DECL void start_extra_probe(context node, slot at);
    /// Pings a member once to measure its RTT. Returns false if too many measurements are in flight.
    [[nodiscard]] PEERKIT_DECL bool measure_rtt(context node, slot at);
    /// Handles an ICMP "port unreachable" for `where`, which belongs to member `at` unless that is `no_slot`. Anybody
    /// can forge one, so it only starts or speeds up a probe.
    PEERKIT_DECL void on_unreachable(context node, slot at, ip_endpoint const& where);
    /// @}

    /// @name Running a probe (prober.ipp)
    /// @{
    /// When `tick` is due.
    [[nodiscard]] time_point next() const noexcept { return std::min(next_period_, in_flight_.next()); }
    PEERKIT_DECL void tick(context node);
    /// The failure detector's probe schedule, stretched by the load factor and to the RTT of `target`, or of a typical
    /// member with `no_slot`.
    [[nodiscard]] PEERKIT_DECL static probe_plan plan_for(const_context node, slot target) noexcept;
    /// Sends the direct or indirect pings that `step` calls for.
    PEERKIT_DECL void take_step(context node, running_probe& running, probe_step step);
    /// `on_behalf_of` names the member, if any, that needs a proof of the ack.
    PEERKIT_DECL static void send_ping(context node, slot to, ip_endpoint const& where, std::uint64_t nonce,
                                       passed_question const& on_behalf_of, bool piggyback);
    /// Opens a TCP connection for a ping to the subject's next untried address, if there is one.
    PEERKIT_DECL static void dial_next_address(context node, probe& p);
    PEERKIT_DECL void on_dial_refused(probe& p) noexcept;
    /// Returns true if the ack completed a probe.
    [[nodiscard]] PEERKIT_DECL bool on_ack(context node, std::uint64_t nonce, origin const& from, packet_notes& said);
    /// Handles an ack that no ping is waiting for. If its probe has failed, it shows a long path or a slow member.
    PEERKIT_DECL void on_late_ack(context node, slot sender, std::uint64_t nonce);
    /// Returns `no_slot` if the subject has been removed, even if another member now has its slot.
    [[nodiscard]] PEERKIT_DECL static slot subject(const_context node, probe const& p) noexcept;
    /// The probe that awaits an ack with `nonce` from `sender`, or null.
    [[nodiscard]] PEERKIT_DECL running_probe const* find_awaiting(short_id sender, std::uint64_t nonce) const noexcept;
    [[nodiscard]] PEERKIT_DECL probe* find(std::uint64_t nonce) noexcept;
    /// Notes the first address of each member whose latest probe succeeded only through a helper.
    [[nodiscard]] contact_notes const& broken_links() const noexcept { return broken_links_; }
    /// Drops the probes of, and for, a member that is no longer admitted.
    void forget(short_id key) noexcept { in_flight_.forget(key); }
    /// @}

    /// @name Probing on behalf of other members (probe_requests.ipp)
    /// @{
    /// Acts as a helper in SWIM's ping-req.
    PEERKIT_DECL void on_indirect_ping(context node, wire::message const& m, origin const& from);
    /// Acts as a witness for a member that is about to accuse the subject; see `accusations`.
    PEERKIT_DECL void on_check(context node, wire::message const& m, origin const& from, reply& answer);
    /// @}

private:
    static constexpr int max_covered = 8;

    /// ICMP errors about `subject` start no further probe before `until`.
    struct icmp_holdoff {
        short_id subject{};
        time_point until{};
    };

    PEERKIT_DECL void begin_period(context node);
    [[nodiscard]] PEERKIT_DECL slot next_target(context node) noexcept;
    PEERKIT_DECL void cover_for_unreliable(context node, slot target);
    [[nodiscard]] PEERKIT_DECL static bool is_impaired(const_context node, slot at) noexcept;
    /// Whether a member is impaired, or only helpers reached it last time.
    [[nodiscard]] PEERKIT_DECL bool is_unreliable(const_context node, slot at) const noexcept;
    PEERKIT_DECL void probe_multihomed_member(context node);
    PEERKIT_DECL void open_nat_to_predecessors(context node);
    PEERKIT_DECL void run_heartbeats(context node);
    [[nodiscard]] PEERKIT_DECL bool admit_icmp_error(const_context node, short_id subject) noexcept;

    PEERKIT_DECL void start(context node, slot at, running_probe running, probe_plan const& plan,
                            membership::address_book::endpoints const& paths);
    PEERKIT_DECL void probe_indirectly(context node, probe& p);
    PEERKIT_DECL static bool ask_helper(context node, probe& p, slot helper);
    PEERKIT_DECL static void note_rtt(context node, slot at, duration rtt);
    PEERKIT_DECL void assess_link(context node, probe const& p, std::uint64_t nonce, bool is_direct);
    PEERKIT_DECL static void note_working_path(context node, probe const& p, std::size_t address, bool over_tcp,
                                               bool through_helper);
    PEERKIT_DECL void on_failure(context node, running_probe const& failed);
    /// Whether the detector trusts this node to accuse others. `lifeguard` always does, and stretches its timeouts
    /// instead.
    [[nodiscard]] PEERKIT_DECL static bool is_locally_healthy(const_context node) noexcept;
    PEERKIT_DECL static void respond_to_requester(context node, running_probe const& done, bool acked, byte_view proof);

    time_point next_period_ = never;
    probe_list in_flight_;
    late_acks late_acks_;
    short_id last_helper_{};     ///< the latest that reached a subject which this node could not
    contact_notes broken_links_; ///< only from this node's own probes, so decisions may rely on them
    watch_list heartbeats_;
    std::uint32_t periods_ = 0;
    std::vector<slot> round_; ///< SWIM's shuffled round-robin order; only with `watching::shuffled`
    std::size_t round_index_ = 0;
    std::array<icmp_holdoff, 16> icmp_holdoffs_{};
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
