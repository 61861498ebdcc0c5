// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Refutation, and conflicts over this node's identity.
#ifndef PEERKIT_GOSSIP_DISSEMINATION_OWN_RECORD_HPP
#define PEERKIT_GOSSIP_DISSEMINATION_OWN_RECORD_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/crypto/detail/frame.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/contact_error.hpp>
#include <peerkit/gossip/detail/budget.hpp>
#include <peerkit/gossip/detail/engine_view.hpp>
#include <peerkit/gossip/dissemination/identity_conflict.hpp>
#include <peerkit/gossip/members/health_block.hpp>
#include <peerkit/wire/detail/message.hpp>
#include <peerkit/wire/record.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// Keeps this node's record the newest one for its key. Members keep the record with the highest incarnation, and only
/// a holder of the private key can sign a higher one. Three things can supersede ours:
///
/// - **An accusation.** As in SWIM, the node refutes it by announcing the next incarnation.
/// - **An earlier session** that reached a higher incarnation than it stored. The node continues above it.
/// - **A clone**: another node with the same key, typically from a copied state directory. The two would outbid each
///   other forever, so both apply the same tie-break, and the one whose description sorts lower *yields*. It reports
///   the conflict, stops outbidding and probing, and retries after ten minutes. Meanwhile it pings the clone, and takes
///   over as soon as that is gone.
class own_record
    : component<events, lifecycle, path_selector, policy_calls, ring, signature_checker, transport, updates> {
public:
    /// Refutes an accusation against our current incarnation.
    PEERKIT_DECL void refute(context node, short_id accuser);
    /// Handles the news that this identity departed with an incarnation whose record nobody has any more.
    PEERKIT_DECL void continue_above(context node, std::uint64_t incarnation);
    /// Handles a record that bears our own short id.
    PEERKIT_DECL void on_record(context node, byte_view bytes, wire::record_key const& key, origin const& from,
                                packet_notes& said, reply& answer);
    /// Handles a frame from our own short id: either ours, looped back, or possibly a clone's.
    PEERKIT_DECL void on_own_frame(context node, crypto::opened_frame const& frame, ip_endpoint const& from);
    /// Stops yielding, since a ping shows that a member expects our identity at this address. Pings in the first ten
    /// seconds do not count: their senders may not have heard of the clone yet.
    PEERKIT_DECL void on_ping(time_point now) noexcept;
    /// A member has declared our identity dead at an incarnation above ours.
    void on_clone_dead(std::uint64_t incarnation) noexcept { dead_clone_incarnation_ = incarnation; }
    /// A member has the clone's record but cannot reach it, so we treat the clone as dead.
    PEERKIT_DECL void on_clone_unreachable() noexcept;
    /// Announces this node's health if it has changed.
    PEERKIT_DECL void update_health(context node);
    void on_announced(health_block const& health) noexcept {
        yield_until_ = {};
        announced_health_ = health;
    }

    [[nodiscard]] bool is_yielding(time_point now) const noexcept { return now < yield_until_; }
    /// Reports a clone to the application, at most once per ten seconds. `where` is its address, if known.
    PEERKIT_DECL void notify_conflict(context node, ip_endpoint const& where = {});
    [[nodiscard]] identity_conflict const& conflict() const noexcept { return clone_; }

    /// When `tick` is due.
    [[nodiscard]] time_point next() const noexcept { return clone_.next(); }
    /// Pings the suspected clone, and takes over once a proven one stops responding.
    PEERKIT_DECL void tick(context node);

private:
    /// A clone outbids in small steps. A record that is further ahead than this belongs to an earlier session.
    static constexpr std::uint64_t max_clone_lead = 1024;
    /// This many members, or an eighth of a large cluster, may announce an impairment unasked.
    static constexpr std::size_t min_impaired = 32;
    static constexpr std::size_t max_health_delay = 16; ///< in probe periods, on average
    static constexpr duration yield_time = std::chrono::minutes{10};

    /// Whether a record lists none of our addresses.
    [[nodiscard]] PEERKIT_DECL static bool is_elsewhere(const_context node, wire::record_view const& record) noexcept;
    [[nodiscard]] PEERKIT_DECL bool yields_to(context node, wire::record_view const& record);

    token_bucket takeovers_{1, 4};    ///< limits how often we outbid another record for our key
    token_bucket refutations_{5, 10}; ///< limits the signing that accusations can cause
    identity_conflict clone_;
    time_point yield_until_{};
    std::uint64_t yielded_to_ = 0;             ///< the clone's incarnation
    std::uint64_t dead_clone_incarnation_ = 0; ///< never yield to this one
    time_point last_notified_{};
    health_block announced_health_; ///< even if the record had no room for it
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
