// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Errors of the membership protocol.
#ifndef PEERKIT_GOSSIP_ERROR_HPP
#define PEERKIT_GOSSIP_ERROR_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>

#include <cstdint>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

/// Errors of functions of a node, and reasons why it refuses packets of other nodes. `counters::refused` returns how
/// often it refused something for each reason.
///
/// @par Example
/// @code
/// auto const sent = node.broadcast("chat", as_bytes("hello"));
/// if (!sent && sent.error() == gossip::gossip_error::too_many_messages) log("try again in a moment");
/// @endcode
enum class gossip_error : std::uint16_t {
    source_over_budget = 1, ///< Too many packets from one address; dropped before they are decrypted.
    replayed,               ///< The frame was received before, or is too old.
    from_self,              ///< The frame or record names this node as its sender.
    not_admitted,           ///< The access lists or the policy do not admit the node.
    verify_over_budget,     ///< More signatures per second than the limit; the node asks for the record again later.
    bad_signature,          ///< The record is not signed with the key that it names.
    refused_by_handler,     ///< The announcement handler refused the record.
    short_id_taken,         ///< The key of another member begins with the same 64 bits.
    table_full,             ///< There are as many members as `tunables::max_members` allows.
    too_many_entries,       ///< One member has too many entries, or they are too large together.
    entries_full,           ///< The entries of all members together take all the memory that they may use.
    entry_too_large,        ///< The value of an entry is too long; the position is its length.
    stale,                  ///< The incarnation is older than the one that this node knows.
    unproven,               ///< An accusation is about an incarnation that this node does not know.
    unknown_subject,        ///< This node does not know the member.
    unexpected_ack,         ///< An answer came too late, or to a question that was not asked.
    too_many_relays,        ///< Too many probes for other members at a time.
    too_many_suspicions,    ///< Too many suspected members at a time.
    too_many_streams,       ///< Too many TCP connections at a time.
    stream_protocol,        ///< The other side sent something over TCP that is not allowed at that point.
    stream_timed_out,       ///< An exchange over TCP took too long.
    stream_refused,         ///< The other side closed the connection before the exchange was complete.
    stream_too_large,       ///< An exchange is larger than its limit.
    message_out_of_place,   ///< This kind of frame must not contain such a message.
    not_running,            ///< The node has not been started, or has left.
    bad_tunables,           ///< Two settings contradict each other; the field names the relation.
    implausible_address,    ///< A member reported an address of this node that it cannot see from where it is.
    comparison_over_budget, ///< Too many packets that compare digests.
    never_agrees,           ///< Comparisons with a member do not end; this node leaves it alone for a while.
    not_reachable,          ///< The receiver of a message does not run, is dead, or has left.
    message_too_large,      ///< The payload is too long; the position is its length.
    too_many_messages,      ///< Too many broadcasts from one member, or from too many members.
    too_many_requests,      ///< Too many requests of this node at a time.
    request_timed_out,      ///< There was no answer in time.
    request_refused,        ///< The other member is leaving, has no handler for the topic, or the handler declined.
    request_busy,           ///< The other member has too many requests at a time, and has not handled this one.
    no_such_request,        ///< The request has been answered, is not known, or its sender does not wait any more.
    name_taken,             ///< Another member has the same name and the better claim to it; see `name_policy`.
    unusable_address,       ///< No single node can have this address; see `can_be_reached`.
    stream_unproven,        ///< The other side of a TCP connection did not prove its identity.
    other_node_answers,     ///< At the address of a member, another node answered.
    ruled_out,              ///< The application does not allow this node to contact the address.
    exchange_over_budget,   ///< Full exchanges with one address, or with all, took too much time lately.
    other_version,          ///< The other node speaks no version of the protocol that this node speaks.
    request_failed,         ///< The receiver's handler failed.
    request_answer_lost,    ///< The other member has handled the request, but does not keep the answer any more.
    contact_over_budget,    ///< Too many first contacts and new streams of senders that did not prove who they are.
    address_unproven,       ///< A member asked for more than an address gets at which it has not answered yet.
    no_path,                ///< The other member is hidden and has no relay, and this node does not reach it.
    not_relayed,       ///< A member asked for a relay that is none, or for one to a node that is not a live member.
    relay_over_budget, ///< A member asked this relay for more than `relay_limits` allow.
    member_revoked,    ///< A revoked member cannot be pruned.
    release_too_old,   ///< The other node runs a release before 0.4.
};

namespace detail {
/// An error with its name in metrics; see `refusal_name`.
struct refusal_row {
    gossip_error value;
    std::string_view name;
    std::string_view sentence;
    error_detail position = error_detail::count;
};
} // namespace detail

} // namespace gossip

template <>
struct domain_of<gossip::gossip_error> {
    using enum gossip::gossip_error;
    using enum error_detail;
    static constexpr gossip::detail::refusal_row rows[]{
        {{}, "", "unknown gossip error"},
        {source_over_budget, "source_over_budget", "too many packets from one address"},
        {replayed, "replayed", "the frame was received before, or is too old"},
        {from_self, "from_self", "the frame or record names this node as its sender"},
        {not_admitted, "not_admitted", "the node is not admitted as a member"},
        {verify_over_budget, "verify_over_budget", "the rate limit for signature verification was exceeded"},
        {bad_signature, "bad_signature", "the record is not signed with the key that it names"},
        {refused_by_handler, "refused_by_handler", "the announcement handler refused the record"},
        {short_id_taken, "short_id_taken", "another member's key begins with the same 64 bits"},
        {table_full, "table_full", "the member list has reached max_members"},
        {too_many_entries, "too_many_entries", "the member has too many entries, or their total size is too large"},
        {entries_full, "entries_full", "the memory limit for all members' entries has been reached"},
        {entry_too_large, "entry_too_large", "the entry's value is too large", bytes},
        {stale, "stale", "the incarnation is older than the one that this node knows"},
        {unproven, "unproven", "an accusation is about an incarnation that this node does not know"},
        {unknown_subject, "unknown_subject", "this node does not know the member"},
        {unexpected_ack, "unexpected_ack", "a response was late or unsolicited"},
        {too_many_relays, "too_many_relays", "too many indirect probes in flight"},
        {too_many_suspicions, "too_many_suspicions", "too many members are suspected at once"},
        {too_many_streams, "too_many_streams", "too many concurrent TCP connections"},
        {stream_protocol, "stream_protocol", "the peer sent an unexpected message over TCP"},
        {stream_timed_out, "stream_timed_out", "an exchange over TCP took too long"},
        {stream_refused, "stream_refused", "the other side closed the connection before the exchange was complete"},
        {stream_too_large, "stream_too_large", "an exchange over TCP exceeds the size limit", bytes},
        {message_out_of_place, "message_out_of_place", "the message is not allowed in this type of frame"},
        {not_running, "not_running", "the node has not been started, or has left"},
        {bad_tunables, "bad_tunables", "the tunables are out of range or contradict each other"},
        {implausible_address, "implausible_address",
         "a member reported an address for this node that it could not have observed"},
        {comparison_over_budget, "comparison_over_budget", "the rate limit for anti-entropy packets was exceeded"},
        {never_agrees, "never_agrees", "anti-entropy with a member does not converge"},
        {not_reachable, "not_reachable", "the recipient is not running, is dead, or has left"},
        {message_too_large, "message_too_large", "the payload is too large", bytes},
        {too_many_messages, "too_many_messages", "too many broadcasts from one member, or from too many members"},
        {too_many_requests, "too_many_requests", "this node has too many requests in flight"},
        {request_timed_out, "request_timed_out", "the request timed out"},
        {request_refused, "request_refused",
         "the other member has no handler for the topic, the handler declined, or the member is leaving"},
        {request_busy, "request_busy", "the other member is busy with too many requests and did not handle this one"},
        {no_such_request, "no_such_request", "the request is unknown, was already answered, or has expired"},
        {name_taken, "name_taken", "another member has the same name and takes precedence"},
        {unusable_address, "unusable_address", "the address is unspecified, multicast or broadcast"},
        {stream_unproven, "stream_unproven", "the other side of a TCP connection did not prove its identity"},
        {other_node_answers, "other_node_answers", "a different node answers at the member's address"},
        {ruled_out, "ruled_out", "the application does not allow this node to contact the address"},
        {exchange_over_budget, "exchange_over_budget", "the rate limit for full state exchanges was exceeded"},
        {other_version, "other_version", "the two nodes have no protocol version in common"},
        {request_failed, "request_failed", "the receiver's handler failed; see its log"},
        {request_answer_lost, "request_answer_lost", "the other member handled the request, but the response was lost"},
        {contact_over_budget, "contact_over_budget",
         "too many first contacts and new connections from unauthenticated senders"},
        {address_unproven, "address_unproven", "the amplification limit for an unverified address was reached"},
        {no_path, "no_path",
         "the other member is behind NAT or a firewall and has no relay; enable relaying on a member that both can "
         "reach"},
        {not_relayed, "not_relayed",
         "cannot relay: the chosen node is not a relay, or the destination is not a live member"},
        {relay_over_budget, "relay_over_budget", "a member exceeded this relay's limits"},
        {member_revoked, "member_revoked",
         "a revoked member cannot be pruned, because nodes must remember the revocation"},
        {release_too_old, "release_too_old", "the other node runs a release before 0.4"},
    };
    static constexpr error_domain domain = detail::domain_of_rows<rows>("gossip");
    static constexpr error_domain const& get() noexcept { return domain; }
};

namespace gossip {

/// Number of values, with 0 for "no error".
inline constexpr std::uint16_t gossip_error_count = std::size(domain_of<gossip_error>::rows);

/// Returns the enumerator's name. Unlike the error's message, it does not change between releases.
///
/// @par Example
/// @code
/// log(gossip::refusal_name(gossip::gossip_error::bad_signature)); // "bad_signature"
/// @endcode
[[nodiscard]] constexpr std::string_view refusal_name(gossip_error why) noexcept {
    return peerkit::detail::row_of<domain_of<gossip_error>::rows>(why).name;
}

} // namespace gossip

PEERKIT_END_NAMESPACE

#endif
