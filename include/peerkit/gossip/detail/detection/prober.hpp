// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Finds out which members do not answer any more: the probes of this node, and those that other members ask for.
#ifndef PEERKIT_GOSSIP_DETAIL_DETECTION_PROBER_HPP
#define PEERKIT_GOSSIP_DETAIL_DETECTION_PROBER_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/detail/prefetch.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/detection/probe.hpp>
#include <peerkit/gossip/detail/detection/probe_list.hpp>
#include <peerkit/gossip/detail/detection/ring.hpp>
#include <peerkit/gossip/detail/detection/watch_list.hpp>
#include <peerkit/gossip/detail/engine_view.hpp>
#include <peerkit/gossip/detector.hpp>
#include <peerkit/gossip/tunables.hpp>
#include <peerkit/membership/detail/address_book.hpp>
#include <peerkit/wire/message.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// Once per period a node probes one member: directly, then through helpers and over a stream. The failure detector
/// says which member, or that members send heartbeats instead. Other members are probed out of turn, also because
/// others ask for it. What follows from a probe that fails is in `accusations`.
class prober : component<accusations, connection_table, contact_log, events, own_addresses, own_record, own_relays,
                         path_selector, policy_calls, relay_server, ring, tcp_fallback, transport, updates> {
public:
    explicit prober(tunables const& numbers) noexcept : running_{numbers.max_relays} {}

    /// The node starts.
    PEERKIT_DECL void begin(context node) noexcept;
    /// The node leaves.
    PEERKIT_DECL void stop() noexcept;
    /// The process did not run for so long: listens to the others before it probes them.
    PEERKIT_DECL void resume(const_context node, duration gap) noexcept;

    /// When `tick` is due.
    [[nodiscard]] time_point next() const noexcept { return std::min(next_, running_.next()); }
    PEERKIT_DECL void tick(context node);

    /// A member is new: gives it a random place in what is left of this pass.
    PEERKIT_DECL void add_member(context node, slot at);
    /// The state of a member has changed.
    void members_changed() noexcept { watched_.stale(); }
    /// A member is not admitted any more: neither probed, nor helped with its probes.
    void forget(short_id key) noexcept { running_.forget(key); }

    /// Whether this is the member of this period.
    [[nodiscard]] bool is_periodic_target(short_id key) const noexcept {
        return running_.holds(probe_reason::turn, {}, key);
    }
    /// Whether this node probes a member out of turn.
    [[nodiscard]] bool has_extra_probe(short_id key) const noexcept {
        return running_.holds(probe_reason::doubt, {}, key);
    }
    [[nodiscard]] bool can_start_extra_probe() const noexcept { return running_.room_for(probe_reason::doubt); }
    /// Probes a member out of turn.
    PEERKIT_DECL void start_extra_probe(context node, slot at);
    /// Pings a member to learn its round trip time. False if too many others are being measured.
    [[nodiscard]] PEERKIT_DECL bool measure_rtt(context node, slot at);

    /// The network reports that no program listens at `where`, which is the address of the member in row `at` if there
    /// is one. Anybody can forge such a report, so it only makes the node probe the member now.
    PEERKIT_DECL void on_unreachable(context node, slot at, ip_endpoint const& where);
    /// A connection for a probe was refused.
    PEERKIT_DECL void on_dial_refused(probe& p) noexcept;
    /// The failure detector's probe schedule, stretched to the RTT of `target`, or of a typical member with `no_slot`.
    [[nodiscard]] PEERKIT_DECL static probe_plan plan_for(const_context node, slot target) noexcept;
    /// The row of a probe's subject; `no_slot` if another member has the row by now.
    [[nodiscard]] PEERKIT_DECL static slot subject(const_context node, probe const& p) noexcept;
    /// Dials the next address of a probe's subject, until there is none.
    PEERKIT_DECL static void dial_next_address(context node, probe& p);

    // Messages.
    /// True if a probe was waiting for it.
    [[nodiscard]] PEERKIT_DECL bool on_ack(context node, std::uint64_t nonce, origin const& from, reply& answer);
    /// Another member asks this node to ping a third one.
    PEERKIT_DECL void on_indirect_ping(context node, wire::message const& m, origin const& from);
    /// Another member asks whether this node reaches a third one.
    PEERKIT_DECL void on_check(context node, wire::message const& m, origin const& from, reply& answer);
    void on_heartbeat(short_id sender, time_point now) noexcept { watched_.heard(sender, now); }
    /// The probe that waits for this answer; null if there is none.
    [[nodiscard]] PEERKIT_DECL running_probe const* find_awaiting(short_id sender, std::uint64_t nonce) const noexcept;
    /// The probe that a nonce belongs to; null if there is none.
    [[nodiscard]] PEERKIT_DECL probe* find(std::uint64_t nonce) noexcept;

    /// Sends what a step of a probe asks for. With the first ping to the member of this period, news travel along.
    PEERKIT_DECL static void take_step(context node, running_probe& r, probe_step step);
    /// Sends a ping. With news, the packet is filled with them.
    PEERKIT_DECL static void send_ping(context node, slot to, ip_endpoint const& where, std::uint64_t nonce,
                                       passed_question const& question, bool with_news);
    /// Loads ahead what most calls need.
    void expect() const noexcept { prefetch(&next_, &reports_); }

private:
    /// Reports of the network that lead to a probe: for each member one in a `contact_period`, and for all together so
    /// many.
    static constexpr std::size_t most_reports = 16;
    struct report {
        short_id subject{};
        time_point until{}; ///< further ones are ignored
    };

    PEERKIT_DECL void probe_next(context node);
    PEERKIT_DECL void look_around(context node);
    PEERKIT_DECL void greet_watchers(context node);
    [[nodiscard]] PEERKIT_DECL slot next_target(context node) noexcept;
    PEERKIT_DECL void beat(context node);
    [[nodiscard]] PEERKIT_DECL bool take_report(const_context node, short_id subject) noexcept;

    PEERKIT_DECL void start(context node, slot at, running_probe made, probe_plan const& plan,
                            membership::address_book::endpoints const& where);
    PEERKIT_DECL static void ask_helpers(context node, probe& p);
    PEERKIT_DECL static void note_working_path(context node, probe const& p, std::size_t address, bool over_stream,
                                               bool through_helper);
    PEERKIT_DECL void conclude(context node, running_probe const& over);
    PEERKIT_DECL static void report_outcome(context node, running_probe const& over, bool alive, byte_view proof);

    time_point next_ = never; ///< when the next period begins
    probe_list running_;
    watch_list watched_; ///< with heartbeats
    std::uint32_t periods_ = 0;
    std::vector<slot> order_; ///< of this pass
    std::size_t order_at_ = 0;
    std::array<report, most_reports> reports_{};
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
