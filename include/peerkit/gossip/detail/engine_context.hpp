// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Owns the engine's components and the state that they share.
#ifndef PEERKIT_GOSSIP_DETAIL_ENGINE_CONTEXT_HPP
#define PEERKIT_GOSSIP_DETAIL_ENGINE_CONTEXT_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/crypto/detail/signed_record.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/access_lists.hpp>
#include <peerkit/gossip/connections/connection_table.hpp>
#include <peerkit/gossip/connections/reordered_frames.hpp>
#include <peerkit/gossip/connections/tcp_fallback.hpp>
#include <peerkit/gossip/connections/transport.hpp>
#include <peerkit/gossip/counters.hpp>
#include <peerkit/gossip/detail/engine_view.hpp>
#include <peerkit/gossip/detail/journal.hpp>
#include <peerkit/gossip/detail/local_node.hpp>
#include <peerkit/gossip/detail/policy_calls.hpp>
#include <peerkit/gossip/detail/signature_checker.hpp>
#include <peerkit/gossip/detection/accusations.hpp>
#include <peerkit/gossip/detection/prober.hpp>
#include <peerkit/gossip/detection/transitions.hpp>
#include <peerkit/gossip/dissemination/departures.hpp>
#include <peerkit/gossip/dissemination/digest_sync.hpp>
#include <peerkit/gossip/dissemination/entries.hpp>
#include <peerkit/gossip/dissemination/own_record.hpp>
#include <peerkit/gossip/dissemination/peer_selector.hpp>
#include <peerkit/gossip/dissemination/updates.hpp>
#include <peerkit/gossip/error.hpp>
#include <peerkit/gossip/event.hpp>
#include <peerkit/gossip/member_table.hpp>
#include <peerkit/gossip/member_view.hpp>
#include <peerkit/gossip/members/contact_log.hpp>
#include <peerkit/gossip/members/endpoint_index.hpp>
#include <peerkit/gossip/members/plain_vector.hpp>
#include <peerkit/gossip/members/ring.hpp>
#include <peerkit/gossip/members/source_cache.hpp>
#include <peerkit/gossip/messaging/broadcasts.hpp>
#include <peerkit/gossip/messaging/request_client.hpp>
#include <peerkit/gossip/messaging/request_server.hpp>
#include <peerkit/gossip/name_policy.hpp>
#include <peerkit/gossip/nat/dial_backs.hpp>
#include <peerkit/gossip/nat/known_relays.hpp>
#include <peerkit/gossip/nat/own_addresses.hpp>
#include <peerkit/gossip/nat/own_relays.hpp>
#include <peerkit/gossip/nat/path_selector.hpp>
#include <peerkit/gossip/nat/relay_server.hpp>
#include <peerkit/gossip/outbox.hpp>
#include <peerkit/gossip/suspicion.hpp>
#include <peerkit/wire/record.hpp>
#include <peerkit/wire/stream.hpp>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// The base of `engine_core`. It holds the member table and the components, and implements the few operations that
/// involve several components at once, such as emitting events.
///
/// Components never see this class. Each receives an `engine_view` that is limited to its declared dependencies.
class engine_context : public local_node {
    template <typename>
    friend class common_view;
    template <typename, typename...>
    friend class engine_view;
    friend class upcalls;

protected:
    PEERKIT_DECL engine_context(std::unique_ptr<policy_calls> policies, options chosen);
    engine_context(engine_context&&) = default;
    PEERKIT_DECL ~engine_context();

    [[nodiscard]] policy_calls& policy_objects() noexcept { return *policies_; }
    [[nodiscard]] policy_calls const& policy_objects() const noexcept { return *policies_; }
    /// The time of the input that is being handled.
    [[nodiscard]] time_point now() const noexcept { return now_; }
    /// Collects the actions that this input leads to.
    [[nodiscard]] outbox& out() const noexcept { return *out_; }
    [[nodiscard]] gossip::tunables const& tuning() const noexcept { return options_.tunables; }
    [[nodiscard]] random_source& rng() noexcept { return *policies_; }

    /// @name Rejecting input
    /// @{
    PEERKIT_DECL void refuse(gossip_error why) noexcept;
    /// Counts input that cannot be decrypted or decoded.
    void refuse_malformed() noexcept { ++counters_.malformed; }
    /// Rate-limits work that a message asks for: takes a token from its sender's allowance and from `budget`.
    [[nodiscard]] bool try_spend(origin const& from, shared_bucket& budget) noexcept {
        return signatures_.try_spend(from, budget, now_);
    }
    /// @}

    /// @name Access control
    /// @{
    [[nodiscard]] access_lists const& access() const noexcept { return access_; }
    /// Whether the access lists or the policy exclude any node.
    [[nodiscard]] bool guarded() const noexcept { return traits_.selective || !access().admits_all(); }
    /// Whether both the lists and the policy admit a node, or the revoked identity that it succeeds.
    [[nodiscard]] bool admitted(node_id const& id) const noexcept {
        return (access().admits(id) && (!traits_.selective || policies_->admits(id))) ||
               (!successors_.empty() && inherits(id));
    }
    /// Whether the lists refuse a node of which only the short id is known.
    [[nodiscard]] bool refuses(short_id key) const noexcept {
        return !access().admits_all() && access().refuses(key) && (successors_.empty() || !inherits(key));
    }
    /// The only access decision for connections and requests, which outlive the datagram that started them.
    [[nodiscard]] PEERKIT_DECL bool serves(node_id const& id) const noexcept;
    /// Rebuilds `successors_`. Call it whenever the revocations or the access rules change.
    PEERKIT_DECL void find_successors();
    /// @}

    /// @name Finding members
    /// These return `no_slot` if there is no such member.
    /// @{
    [[nodiscard]] slot sender_slot(origin const& from) const noexcept { return table_.find(from.sender, from.row); }
    [[nodiscard]] PEERKIT_DECL slot slot_of(node_id const& id) const noexcept;
    /// A uniformly chosen alive member other than this node and `except`.
    [[nodiscard]] PEERKIT_DECL slot random_alive(short_id except) noexcept;
    /// @}
    /// Whether the member is alive or suspected. Accepts `no_slot`.
    [[nodiscard]] bool is_live(slot at) const noexcept {
        return at != no_slot && table_[at].state <= member_state::suspect;
    }
    [[nodiscard]] member_view view(slot at, member const& row) const noexcept {
        return {row, at == self_, &contacts_, at, paths_.observed_sources(), &entries_.store()};
    }
    /// The RTT-based timeout for a member, or for a typical one with `no_slot`. At most one probe period.
    [[nodiscard]] duration response_timeout(slot at) const noexcept {
        return std::min(contacts_.timeout(at), tuning().probe_period);
    }
    /// How long to wait before retransmitting a ping.
    [[nodiscard]] duration ping_timeout(slot at) const noexcept {
        return std::max(tuning().probe_retry, response_timeout(at));
    }

    /// Checks again shortly whether the pruned members can be removed.
    void sweep_soon() noexcept { next_sweep_ = std::min(next_sweep_, now() + std::chrono::seconds{1}); }
    PEERKIT_DECL void note_name(slot at);

    /// @name Events
    /// `at` is the member concerned, which may be this node, and `by` the one that caused the event.
    /// @{
    [[nodiscard]] PEERKIT_DECL event make_event(slot at, event_kind kind, cause why, short_id by,
                                                ip_endpoint const& where, std::size_t count = 0) const noexcept;
    PEERKIT_DECL void notify(event const& e);
    PEERKIT_DECL void notify(event_kind kind, cause why, slot at, short_id by, std::uint32_t count = 0);
    /// Also marks this node as joined.
    PEERKIT_DECL void notify_joined(cause why, short_id by, ip_endpoint const& where);
    PEERKIT_DECL void notify_if_alone();
    /// Reports, at most once a minute, that a member responds only over TCP.
    PEERKIT_DECL void notify_udp_blocked(slot at);
    /// Deduplicates conflict events, since the losing record or entry keeps circulating.
    [[nodiscard]] PEERKIT_DECL bool first_conflict(short_id subject, std::uint64_t version) noexcept;
    /// Call before a state transition: saves the age and accusers of the old state for the event.
    PEERKIT_DECL void save_evidence(slot at) noexcept;
    /// @}

    /// @name This node's lifecycle (engine_running.ipp)
    /// @{
    /// Signs this node's record with a new incarnation and gossips it.
    [[nodiscard]] PEERKIT_DECL result<void> announce_self(std::uint64_t incarnation, bool left);
    /// Gossips the revocation of this node's own identity, and leaves.
    PEERKIT_DECL void retire(wire::record_view const& revocation);
    PEERKIT_DECL void begin_leaving();
    PEERKIT_DECL void finish_leaving();
    /// @}

    std::unique_ptr<policy_calls> policies_;
    std::array<std::uint64_t, 2> hash_seeds_;
    outbox* out_ = nullptr;
    std::optional<gossip_error> last_refusal_{};
    membership::member_table table_;
    membership::suspicion_set suspicions_;
    time_point next_sweep_ = never; ///< of tombstones
    gossip::ring ring_;
    membership::contact_log contacts_;
    membership::detail::source_cache source_cache_;
    path_selector paths_;
    tcp_fallback tcp_fallback_;
    reordered_frames reordered_frames_;
    transport transport_;
    signature_checker signatures_;
    connection_table connections_;
    gossip::counters counters_;
    gossip::journal journal_;
    access_lists access_;
    revocation_counts revocations_;
    name_index names_; ///< empty unless names must be unique
    membership::detail::endpoint_index endpoints_;
    evidence evidence_; ///< see `save_evidence`

    own_record own_record_;
    peer_selector peers_;
    updates updates_;
    prober prober_;
    accusations accusations_;
    transitions transitions_;
    entries entries_;
    departures departures_;
    digest_sync digest_sync_;
    broadcasts broadcasts_;
    request_client request_client_;
    request_server request_server_;
    own_addresses own_addresses_;
    known_relays relays_;
    own_relays own_relays_;
    dial_backs dial_backs_;
    relay_server relay_server_;

private:
    /// A node that a revocation names as the replacement of `former`.
    struct successor {
        node_id id, former;
    };
    /// Whether a chain of successors leads from this identity back to an admitted one.
    [[nodiscard]] PEERKIT_DECL bool inherits(node_id const& id) const noexcept;
    [[nodiscard]] PEERKIT_DECL bool inherits(short_id key) const noexcept;
    PEERKIT_DECL void attach_evidence(event& e, slot at) noexcept;

    membership::detail::plain_vector<successor> successors_;
    std::array<std::pair<short_id, std::uint64_t>, 8> conflicts_{}; ///< recently reported subjects and versions
    std::size_t conflict_at_ = 0;
    time_point udp_blocked_reported_{};
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
