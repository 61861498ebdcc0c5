// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Events that a node reports to the application, each with its cause.
#ifndef PEERKIT_GOSSIP_EVENT_HPP
#define PEERKIT_GOSSIP_EVENT_HPP

#include <peerkit/core/bounded_text.hpp>
#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

/// What happened. For each member a node reports `member_up` first, then any number of `member_updated`,
/// `member_suspected` and `member_refuted`, then `member_dead` or `member_left`, and `member_removed` last. After that
/// the member can come up again.
enum class event_kind : std::uint8_t {
    member_up,           ///< a member is alive that was unknown, dead or had left
    member_updated,      ///< a member announced a changed description
    member_suspected,    ///< a member seems to have failed; it can still refute that
    member_refuted,      ///< a suspected member proved that it is alive
    member_dead,         ///< a member was declared dead
    member_left,         ///< a member left the cluster
    member_removed,      ///< this node has forgotten a member that was dead or had left
    conflict,            ///< two nodes use the same identity
    self_refuted,        ///< other members suspected this node; it announced that it is alive
    self_left,           ///< this node has left; the application can stop it
    joined,              ///< the first contact with another member since the start, or since `isolated`
    join_failed,         ///< an attempt to join at `where` failed; `what` is the reason
    isolated,            ///< no other member is alive; discovery runs immediately
    datagrams_blocked,   ///< a member answers over TCP, but not over UDP; `what` says which side receives nothing
    discovery_started,   ///< the discovery strategies run
    discovery_found,     ///< the strategies have finished; `count` candidates are left after filtering
    discovery_failed,    ///< the strategies failed; `what` is the reason; their last good answer stays valid
    peer_found,          ///< a member became a candidate that neither the application nor a strategy had named
    peer_named,          ///< reverse DNS found a host name for a candidate that had no name
    refused,             ///< the node refused something that the application should know of; `what` is the reason
    lagged,              ///< the application was too slow: `count` events were dropped, or with `what` messages
    cluster_merged,      ///< two clusters met at this node: `by` brought `count` members in one step
    address_observed,    ///< `count` members see this node at `where`; without `where`, they do not agree any more
    entry_changed,       ///< a member set the entry `key` to a new value
    entry_erased,        ///< a member erased the entry `key`
    peers_recalled,      ///< during the start: `count` peers of an earlier run became candidates
    listening,           ///< during the start: the node reads packets now; `what` names a step it did not wait for
    announced,           ///< the start is over: the node has contacted the `count` peers that it knew
    unreachable_address, ///< members do not reach `subject` at `where`, which it announces; may be this node itself
    broadcasts_lost,     ///< this node will never get `count` broadcasts of `subject`, whose short id is `by`
    member_restarted,    ///< a member began a new run before it was declared dead; what it had in memory is gone
};

/// Why an event happened.
enum class cause : std::uint8_t {
    none,
    announced,         ///< a signed announcement arrived by gossip
    contacted,         ///< the subject itself answered or contacted this node
    state_exchange,    ///< learnt in a full exchange with `by`
    probe_failed,      ///< the subject answered neither this node's pings nor those of its helpers
    accused,           ///< `by` accused the subject
    suspicion_expired, ///< the subject did not refute the suspicion in time
    declared_by_other, ///< `by` declared the subject dead
    refuted,           ///< the subject signed a higher incarnation
    said_goodbye,      ///< the subject signed its leave message
    tombstone_expired, ///< `tunables::tombstone_time` was over
    evicted,           ///< the space was needed for another member
    requested,         ///< the application asked for it
    scheduled,         ///< a timer was due
    alone,             ///< no other member is alive
    name_taken,        ///< `by` has the same name and the better claim to it; see `name_policy`
    address_taken,     ///< the new member `by` is at an address that the subject announces
    not_admitted,      ///< the subject, or after a refutation its accuser, is not admitted any more
    revoked,           ///< the subject's identity was revoked
    withdrawn,         ///< this node had judged the subject while it was cut off itself, and has taken that back
};

/// Number of values of `event_kind`.
inline constexpr std::size_t event_kind_count = static_cast<std::size_t>(event_kind::member_restarted) + 1;

/// Returns whether events of this kind change the member list or this node's place in it. No other event displaces
/// them from a queue.
[[nodiscard]] constexpr bool is_membership_change(event_kind kind) noexcept {
    return kind <= event_kind::member_removed || kind == event_kind::member_restarted ||
           kind == event_kind::self_left || kind == event_kind::joined || kind == event_kind::isolated;
}

/// Returns a short name of the kind, such as "up", "dead" or "join-failed".
[[nodiscard]] constexpr std::string_view to_string(event_kind kind) noexcept {
    switch (kind) {
    case event_kind::member_up: return "up";
    case event_kind::member_updated: return "updated";
    case event_kind::member_suspected: return "suspected";
    case event_kind::member_refuted: return "refuted";
    case event_kind::member_dead: return "dead";
    case event_kind::member_left: return "left";
    case event_kind::member_removed: return "removed";
    case event_kind::conflict: return "conflict";
    case event_kind::self_refuted: return "self-refuted";
    case event_kind::self_left: return "self-left";
    case event_kind::joined: return "joined";
    case event_kind::join_failed: return "join-failed";
    case event_kind::isolated: return "isolated";
    case event_kind::datagrams_blocked: return "datagrams-blocked";
    case event_kind::discovery_started: return "discovery-started";
    case event_kind::discovery_found: return "discovery-found";
    case event_kind::discovery_failed: return "discovery-failed";
    case event_kind::peer_found: return "peer-found";
    case event_kind::peer_named: return "peer-named";
    case event_kind::refused: return "refused";
    case event_kind::lagged: return "lagged";
    case event_kind::cluster_merged: return "cluster-merged";
    case event_kind::address_observed: return "address-observed";
    case event_kind::entry_changed: return "entry-changed";
    case event_kind::entry_erased: return "entry-erased";
    case event_kind::peers_recalled: return "peers-recalled";
    case event_kind::listening: return "listening";
    case event_kind::announced: return "announced";
    case event_kind::unreachable_address: return "unreachable-address";
    case event_kind::broadcasts_lost: return "broadcasts-lost";
    case event_kind::member_restarted: return "restarted";
    }
    return "unknown";
}

/// Returns the cause in words, such as "suspicion expired".
[[nodiscard]] constexpr std::string_view to_string(cause why) noexcept {
    switch (why) {
    case cause::none: return "none";
    case cause::announced: return "announced";
    case cause::contacted: return "contacted";
    case cause::state_exchange: return "state exchange";
    case cause::probe_failed: return "probe failed";
    case cause::accused: return "accused";
    case cause::suspicion_expired: return "suspicion expired";
    case cause::declared_by_other: return "declared by other";
    case cause::refuted: return "refuted";
    case cause::said_goodbye: return "said goodbye";
    case cause::tombstone_expired: return "tombstone expired";
    case cause::evicted: return "evicted";
    case cause::requested: return "requested";
    case cause::scheduled: return "scheduled";
    case cause::alone: return "alone";
    case cause::name_taken: return "name taken";
    case cause::address_taken: return "address taken";
    case cause::not_admitted: return "not admitted";
    case cause::revoked: return "revoked";
    case cause::withdrawn: return "withdrawn";
    }
    return "unknown";
}

/// One event. It can be copied and kept: nothing in it refers to the node.
///
/// To get the description of the member, call `find(subject)` while you handle the event. That gives nothing for
/// `member_removed`.
///
/// @par Example
/// @code
/// node.on_event([](gossip::event const& e) {
///     log(to_string(e.kind), to_string(e.subject.short_id()), to_string(e.why)); // "dead" ... "suspicion expired"
///     if (e.what) log(e.what->message());
/// });
/// @endcode
struct event {
    event_kind kind{};
    cause why = cause::none;
    node_id subject{};             ///< the member that the event is about; may be zero if it is about no member
    std::uint64_t incarnation = 0; ///< of the subject
    short_id by{};                 ///< the other member that `why` or `kind` refers to; zero if there is none
    ip_endpoint where{};           ///< the address that the event is about, if there is one
    std::optional<error> what{};   ///< the reason, for failures and refusals
    /// The number that `kind` refers to. After `joined`: members that are alive. After `self_left`: members that
    /// confirmed the leave message, counted up to `farewell::needed`.
    std::uint32_t count = 0;
    /// If the state of a member changed: how long this node saw it in the state before. Zero if it was unknown.
    duration age{};
    /// Members that accused the subject; only the first `accuser_count` are set. See `accuser_list`.
    std::array<short_id, limits::accusers> accusers{};
    std::uint8_t accuser_count = 0;
    bounded_text<limits::entry_key> key{}; ///< for entries: the key; `get(subject, key)` returns the value
    std::uint64_t version = 0;             ///< for entries: rises with every change that the owner makes

    /// Returns the members that accused the subject. For `member_suspected` these are the accusers known so far; for
    /// `member_dead`, `member_left` and `member_refuted`, all that were known at the end.
    [[nodiscard]] std::span<short_id const> accuser_list() const noexcept { return {accusers.data(), accuser_count}; }
};

/// Returns an event as one line for a log, such as "dead a2e83f7a0c1d4b5e at 10.0.0.7:9000 (suspicion expired)". The
/// wording may change between releases.
[[nodiscard]] inline std::string to_string(event const& e) {
    std::string line{to_string(e.kind)};
    if (e.subject != node_id{}) line += ' ' + peerkit::to_string(e.subject.short_id());
    if (!e.key.view().empty()) line.append(" key ").append(e.key.view());
    if (e.where) line += " at " + e.where.to_string();
    if (e.by != short_id{} && e.by != e.subject.short_id()) line += " by " + peerkit::to_string(e.by);
    if (e.count != 0) line += " count " + std::to_string(e.count);
    if (e.why != cause::none) line.append(" (").append(to_string(e.why)).append(")");
    return e.what ? line + ": " + e.what->message() : line;
}

namespace detail {

/// How long a member was in the state that it has left, and which members accused it. The engine copies this into the
/// event.
struct evidence {
    duration age{};
    std::array<short_id, limits::accusers> accusers{};
    std::uint8_t accuser_count = 0;

    /// Sets the accusers. Only the first `limits::accusers` are kept.
    void accused_by(std::span<short_id const> names) noexcept {
        accuser_count = static_cast<std::uint8_t>(std::min(names.size(), accusers.size()));
        std::copy_n(names.begin(), accuser_count, accusers.begin());
    }
};

} // namespace detail
} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
