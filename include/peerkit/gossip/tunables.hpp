// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Periods, factors and limits of the membership protocol, with profiles for common networks.
#ifndef PEERKIT_GOSSIP_TUNABLES_HPP
#define PEERKIT_GOSSIP_TUNABLES_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/error.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

/// Periods, factors and limits of a node. Begin with a profile (`lan`, `wan`, `local`, `for_cluster`) and change what
/// you need. The default values are those of `lan()`. All nodes of a network should use the same profile; nodes with
/// different ones work together, but the most impatient ones suspect the others too early.
///
/// In the formulas, n is the number of members that are alive or suspected.
///
/// @par Example
/// @code
/// gossip::tunables t = gossip::wan();
/// t.max_members = 2000;
/// if (auto ok = gossip::check(t); !ok) log(ok.error().message());
/// config.tunables = t;
/// @endcode
struct tunables {
    // Probing, as in SWIM (Das et al. 2002). Times of one probe count from its first ping.
    duration probe_period = std::chrono::seconds{1};           ///< a node probes one member per period
    duration probe_retry = std::chrono::milliseconds{120};     ///< time between two direct pings of a probe
    std::uint8_t direct_tries = 4;                             ///< direct pings of a probe
    duration helpers_after = std::chrono::milliseconds{480};   ///< no answer by then: ask helpers, and ping over TCP
    duration helpers_again = std::chrono::milliseconds{680};   ///< no answer by then: ask other helpers
    std::uint8_t helpers = 3;                                  ///< members asked for help each time; 0: none
    duration helper_retry = std::chrono::milliseconds{150};    ///< a helper repeats its ping once after this time
    duration helper_patience = std::chrono::milliseconds{350}; ///< no answer by then: a helper reports that
    duration verdict_after = std::chrono::milliseconds{900};   ///< no answer by then: the probe has failed
    bool stream_fallback = true;                               ///< a probe without an answer also pings over TCP

    // Suspicion, as in Lifeguard (Dadgar et al. 2017): the time to refute shrinks from the longest to the shortest
    // while more members accuse.
    std::uint8_t suspicion_factor = 4;     ///< shortest time to refute = this * max(1, log10(n)) * `probe_period`
    std::uint8_t suspicion_max_factor = 6; ///< longest time to refute = this * shortest time
    std::uint8_t confirmations = 2;        ///< accusers beyond the first one that lead to the shortest time
    /// Only for the detector `corroborated`: shortest time to refute. The greater it is, the longer an outage may last
    /// without the member being declared dead, and the later a crash is noticed.
    duration suspicion_min = std::chrono::milliseconds{1600};
    std::uint32_t looks_per_second = 200; ///< last pings per second before members are declared dead; more must wait

    // Spreading of updates.
    duration gossip_interval = std::chrono::milliseconds{200}; ///< time between rounds while there are updates to send
    duration eager_interval = std::chrono::milliseconds{50};   ///< time between rounds while an update was never sent
    std::uint8_t fan_out = 3;                                  ///< members that get a packet per round, 1 to 5
    std::uint8_t retransmit_factor = 4; ///< each update is sent this * ceil(log10(n + 1)) times, 1 to 12
    duration gossip_to_dead = std::chrono::seconds{30}; ///< dead members still get updates so long, and can refute

    // Repair of what updates have missed.
    duration exchange_period = std::chrono::seconds{30}; ///< longest time between exchanges with a random member; half
                                                         ///< of it for `digest_ranges`, the default
    duration exchange_least = std::chrono::milliseconds{400}; ///< time between exchanges while they find differences
    duration contact_period = std::chrono::seconds{10};       ///< a node contacts some dead members once per period
    std::uint8_t contacts = 3;                                ///< dead members contacted per `contact_period`
    duration tombstone_time = std::chrono::hours{24}; ///< members that died or left are remembered so long; partitions
                                                      ///< heal if they are shorter
    duration stream_timeout = std::chrono::seconds{10};  ///< an exchange over TCP must end within this time
    duration pause_gap = std::chrono::milliseconds{500}; ///< a timer this late shows that this node was suspended
    duration leave_patience = std::chrono::seconds{5};   ///< for deliveries before a leave, and for its message

    // User messages.
    duration message_interval = std::chrono::milliseconds{20}; ///< time between rounds that send a broadcast
    duration message_keep = std::chrono::seconds{60};          ///< members that missed a broadcast can get it so long
    duration offer_interval = std::chrono::seconds{2};         ///< shortest time between two offers of kept broadcasts
    std::uint32_t broadcasts_per_second = 100; ///< broadcasts of this node; other members may send twice that each

    // Limits, so that other nodes cannot make this one use more memory or time.
    std::size_t max_members = 16384;                       ///< members, those that died or left included
    std::size_t max_relays = 128;                          ///< probes that this node makes for others at a time
    std::size_t max_suspicions = 4096;                     ///< suspected members at a time
    std::size_t max_streams = 64;                          ///< TCP connections, besides `max_connections`
    std::size_t max_message_bytes = std::size_t{4} << 20U; ///< memory for kept broadcasts; as much again for answers
    std::size_t max_origins = 4096;                        ///< senders of broadcasts that are remembered
    std::size_t max_requests = 256;                        ///< requests and reliable messages of this node at a time
    std::size_t max_served_requests = 1024;                ///< requests of others that await an answer
    std::uint32_t message_verifies_per_second = 1000;      ///< signature checks of broadcasts; twice as many at once
    std::size_t max_entry_bytes = std::size_t{64} << 20U;  ///< memory for the entries of all members together
    std::uint32_t entry_verifies_per_second = 2000;        ///< signature checks of entries; ten times as many at once
    std::uint32_t entry_changes_per_second = 20; ///< changed entries from each member; `limits::entries` at once
    std::uint32_t packets_per_source = 20000;    ///< datagrams per second from one address, and as many at once
    std::uint32_t comparison_packets = 256;      ///< datagrams per second for comparisons of this node, and as many for
                                                 ///< those of others
    std::uint32_t verifies_per_second = 5000;    ///< signature checks of member records; twice as many at once
    /// Persistent TCP connections with busy members. Any beyond this count towards `max_streams`.
    std::uint16_t max_connections = 768;

    /// Flap damping: a member that has recently recovered from an outage gets up to this long to refute a suspicion.
    /// Zero gives every member the same time.
    duration max_flap_penalty = std::chrono::seconds{12};
    /// An overloaded node stretches its membership timers by up to this factor, from 1 (never) to 64.
    std::uint8_t max_load_factor = 16;
};

/// Returns the profile for a local network, with delays up to a few milliseconds. docs/internals/performance.md says
/// how soon each profile notices a crash, and which outages it tolerates.
[[nodiscard]] constexpr tunables lan() noexcept { return {}; }

/// Returns the profile for several sites, with delays up to 300 ms one way.
[[nodiscard]] constexpr tunables wan() noexcept {
    tunables t;
    t.probe_period = std::chrono::seconds{3};
    t.probe_retry = std::chrono::milliseconds{300};
    t.helpers_after = std::chrono::milliseconds{1200};
    t.helpers_again = std::chrono::milliseconds{1700};
    t.helper_retry = std::chrono::milliseconds{400};
    t.helper_patience = std::chrono::milliseconds{1300};
    t.verdict_after = std::chrono::milliseconds{2900};
    t.suspicion_factor = 5;
    t.suspicion_min = std::chrono::seconds{4};
    t.max_flap_penalty = std::chrono::seconds{30};
    t.gossip_interval = std::chrono::milliseconds{500};
    t.eager_interval = std::chrono::milliseconds{150};
    t.fan_out = 4;
    t.exchange_period = std::chrono::seconds{60};
    t.exchange_least = std::chrono::seconds{1};
    t.contact_period = std::chrono::seconds{20};
    t.stream_timeout = std::chrono::seconds{30};
    t.pause_gap = std::chrono::seconds{2};
    t.message_interval = std::chrono::milliseconds{100};
    t.message_keep = std::chrono::seconds{120};
    t.offer_interval = std::chrono::seconds{5};
    return t;
}

/// Returns the profile for processes on one machine. It notices a crash soonest, and tolerates the shortest outages.
[[nodiscard]] constexpr tunables local() noexcept {
    tunables t;
    t.probe_period = std::chrono::milliseconds{500};
    t.probe_retry = std::chrono::milliseconds{60};
    t.helpers_after = std::chrono::milliseconds{240};
    t.helpers_again = std::chrono::milliseconds{320};
    t.helper_retry = std::chrono::milliseconds{60};
    t.helper_patience = std::chrono::milliseconds{120};
    t.verdict_after = std::chrono::milliseconds{450};
    t.suspicion_factor = 3;
    t.suspicion_min = std::chrono::milliseconds{900};
    t.max_flap_penalty = std::chrono::seconds{6};
    t.gossip_interval = std::chrono::milliseconds{100};
    t.eager_interval = std::chrono::milliseconds{20};
    t.exchange_period = std::chrono::seconds{15};
    t.exchange_least = std::chrono::milliseconds{200};
    t.contact_period = std::chrono::seconds{3};
    t.stream_timeout = std::chrono::seconds{5};
    t.message_interval = std::chrono::milliseconds{10};
    t.offer_interval = std::chrono::seconds{1};
    return t;
}

/// Returns a profile with another rhythm of repair: each node compares its members with those of another node every
/// `least` while much changes, and every `most` in a quiet cluster. It sends updates to five members per round.
/// Failures are detected as fast as with `of`.
/// @param of    the profile to change
/// @param least above zero and at most `most`
/// @param most  at least `probe_period`
[[nodiscard]] constexpr tunables paced(tunables of = lan(), duration least = std::chrono::seconds{5},
                                       duration most = std::chrono::seconds{30}) noexcept {
    of.exchange_least = least;
    of.exchange_period = most * 2; // comparing, the default, is done twice as often
    of.fan_out = 5;
    return of;
}

/// Returns the profile for a local network of a given size and packet loss. It has more direct pings, repeats updates
/// more often if many packets are lost, and has limits for twice the members. The time to detect a crash stays that of
/// `lan()`.
/// @param members expected number; from 16 to 2^22, other values count as the nearest of these
/// @param loss    lost datagrams in percent; more than 60 counts as 60
[[nodiscard]] constexpr tunables for_cluster(std::size_t members, unsigned loss) noexcept {
    tunables t = lan();
    members = members<16 ? 16 : members>(std::size_t{1} << 22U) ? std::size_t{1} << 22U : members;
    loss = loss > 60 ? 60 : loss;
    // In millionths: a ping or its answer is lost.
    std::uint64_t const lost = 1'000'000 - std::uint64_t{100 - loss} * (100 - loss) * 100;
    t.direct_tries = 2;
    for (std::uint64_t all = lost * lost / 1'000'000; all > 20'000 && t.direct_tries < 8; ++t.direct_tries)
        all = all * lost / 1'000'000;
    t.probe_retry = t.helpers_after / t.direct_tries;
    t.retransmit_factor = loss <= 10 ? 4 : loss <= 30 ? 6 : 8;
    t.max_members = members * 2 < 256 ? 256 : members * 2;
    t.max_suspicions = members < 256 ? 256 : members > 65534 ? 65534 : members;
    return t;
}

/// Checks that the values fit together. A node does this when it starts.
/// @par Errors
/// `bad_tunables`; its field names the relation that does not hold, such as "verdict_after < probe_period"
[[nodiscard]] constexpr result<void> check(tunables const& t) noexcept {
    auto const bad = [](char const* relation) { return fail(gossip_error::bad_tunables, 0, relation); };
    if (t.probe_period <= duration::zero() || t.gossip_interval <= duration::zero()) return bad("periods are positive");
    if (t.eager_interval <= duration::zero() || t.eager_interval > t.gossip_interval)
        return bad("eager_interval <= gossip_interval");
    if (t.direct_tries == 0) return bad("direct_tries >= 1");
    if (t.probe_retry * (t.direct_tries - 1) >= t.helpers_after) return bad("direct tries end before helpers_after");
    if (t.helpers_after > t.helpers_again || t.helpers_again >= t.verdict_after)
        return bad("helpers_after <= helpers_again < verdict_after");
    if (t.verdict_after >= t.probe_period) return bad("verdict_after < probe_period");
    if (t.helper_retry >= t.helper_patience) return bad("helper_retry < helper_patience");
    if (t.helpers_after + t.helper_patience > t.verdict_after)
        return bad("helpers_after + helper_patience <= verdict_after");
    if (t.suspicion_factor == 0 || t.suspicion_max_factor == 0) return bad("suspicion factors >= 1");
    if (t.suspicion_min <= duration::zero()) return bad("suspicion_min is positive");
    if (t.max_flap_penalty < duration::zero() || t.max_flap_penalty > std::chrono::hours{1})
        return bad("0 <= max_flap_penalty <= 1 h");
    if (t.max_load_factor == 0 || t.max_load_factor > 64) return bad("1 <= max_load_factor <= 64");
    if (t.fan_out == 0 || t.fan_out > 5) return bad("1 <= fan_out <= 5");
    if (t.retransmit_factor == 0 || t.retransmit_factor > 12) return bad("1 <= retransmit_factor <= 12");
    if (t.exchange_period < t.probe_period || t.contact_period < t.probe_period)
        return bad("repair periods >= probe_period");
    if (t.message_interval <= duration::zero() || t.offer_interval < t.message_interval * 4)
        return bad("offer_interval >= 4 * message_interval > 0");
    if (t.message_keep < t.offer_interval * 4) return bad("message_keep >= 4 * offer_interval");
    if (t.max_message_bytes < std::size_t{256} << 10U) return bad("max_message_bytes >= 256 KiB");
    if (t.broadcasts_per_second == 0 || t.broadcasts_per_second > 1'000'000)
        return bad("1 <= broadcasts_per_second <= 10^6");
    if (t.message_verifies_per_second == 0 || t.message_verifies_per_second > 100'000'000)
        return bad("1 <= message_verifies_per_second <= 10^8");
    if (t.max_origins == 0 || t.max_served_requests < 4) return bad("max_origins >= 1, max_served_requests >= 4");
    if (t.exchange_least <= duration::zero() || t.exchange_least > t.exchange_period)
        return bad("0 < exchange_least <= exchange_period");
    if (t.tombstone_time < t.exchange_period * 4) return bad("tombstone_time >= 4 * exchange_period");
    if (t.tombstone_time < t.gossip_to_dead) return bad("tombstone_time >= gossip_to_dead");
    if (t.stream_timeout < t.probe_period) return bad("stream_timeout >= probe_period");
    if (t.max_members < 2 || t.max_members > (std::size_t{1} << 24U)) return bad("2 <= max_members <= 2^24");
    if (t.max_streams < 4 || t.max_suspicions < 1 || t.max_relays < 1)
        return bad("max_streams >= 4, max_suspicions >= 1, max_relays >= 1");
    if (t.max_suspicions >= 65535) return bad("max_suspicions < 65535");
    if (t.packets_per_source == 0 || t.looks_per_second == 0 || t.verifies_per_second == 0 || t.comparison_packets == 0)
        return bad("rate limits are positive");
    if (t.entry_verifies_per_second == 0 || t.entry_verifies_per_second > 10'000'000)
        return bad("1 <= entry_verifies_per_second <= 10^7");
    if (t.entry_changes_per_second == 0 || t.entry_changes_per_second > 1'000'000)
        return bad("1 <= entry_changes_per_second <= 10^6");
    if (t.verifies_per_second > 100'000'000) return bad("verifies_per_second <= 10^8");
    return {};
}

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
