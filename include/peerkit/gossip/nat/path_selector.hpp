// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Decides where a packet for a member goes.
#ifndef PEERKIT_GOSSIP_NAT_PATH_SELECTOR_HPP
#define PEERKIT_GOSSIP_NAT_PATH_SELECTOR_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/engine_view.hpp>
#include <peerkit/gossip/members/address_book.hpp>
#include <peerkit/gossip/members/return_paths.hpp>
#include <peerkit/gossip/nat/member_paths.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <span>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// Path selection. A path is an announced address, the observed source address of a member behind NAT, or a relay
/// (relay_path.hpp). The last path on which the member responded stays in use until it fails.
///
/// An address is *proven* once its owner has responded there. Until then it receives only small packets.
///
/// This is the only interface to `address_book`, `return_paths` and `member_paths`. It also drives the timers of the
/// other NAT traversal components, so that a cluster without NAT pays for one deadline only.
class path_selector
    : component<connection_table, dial_backs, events, known_relays, own_relays, relay_server, tcp_fallback, upcalls> {
public:
    using endpoints = membership::address_book::endpoints;
    /// The plaintext allowed in a packet to an unproven address: a ping and an announcement.
    static constexpr std::size_t max_unproven = 320;

    path_selector(std::vector<ip_prefix> subnets, membership::contact_rule rule)
        : addresses_{std::move(subnets), std::move(rule)} {}

    /// @name Choosing a path
    /// @{
    /// The path in use, or an empty endpoint if the application allows none of the member's addresses.
    [[nodiscard]] ip_endpoint current_path(const_context node, slot at) const noexcept {
        return members_.empty() ? default_path(node, at) : members_.current_path(node, at);
    }
    /// All paths, in the order to try them. `retry_better` starts with a better address than the current one.
    [[nodiscard]] PEERKIT_DECL endpoints candidate_paths(const_context node, slot at,
                                                         bool retry_better = false) const noexcept;
    /// Like `current_path` and `candidate_paths`, without NAT traversal.
    [[nodiscard]] PEERKIT_DECL ip_endpoint default_path(const_context node, slot at) const noexcept;
    [[nodiscard]] PEERKIT_DECL endpoints default_paths(const_context node, slot at,
                                                       bool retry_better = false) const noexcept;
    /// The best path that uses no relay, if any.
    [[nodiscard]] ip_endpoint direct_path(const_context node, slot at) const noexcept {
        return members_.direct_path(node, at);
    }
    /// The addresses for TCP. A source address qualifies only if it has the announced port, which rules out NAT.
    [[nodiscard]] PEERKIT_DECL endpoints dial_addresses(const_context node, slot at) const noexcept;
    /// The source address of a member that responds at none of its announced ones.
    [[nodiscard]] ip_endpoint return_path(slot at) const noexcept { return return_paths_.find(at); }
    [[nodiscard]] PEERKIT_DECL ip_endpoint first_hop(const_context node, ip_endpoint const& path) const noexcept;
    /// The MSS for a connection that is being dialled, or 0 for the default.
    [[nodiscard]] PEERKIT_DECL std::uint16_t max_segment_size(const_context node, stream_id stream) const noexcept;
    [[nodiscard]] PEERKIT_DECL bool should_retry_better_address(context node, slot at) noexcept;
    /// @}

    /// @name Verifying addresses
    /// @{
    [[nodiscard]] bool may_contact(ip_endpoint const& where) const { return addresses_.allows(where); }
    /// How the member's signed record lists an address. One that it omits may belong to another node.
    [[nodiscard]] PEERKIT_DECL membership::announced_address announced(const_context node, slot at,
                                                                       ip_endpoint const& source) const noexcept;
    /// A proof covers every port of the address.
    [[nodiscard]] bool is_proven(const_context node, slot at, ip_endpoint const& where) const noexcept {
        return at != no_slot && is_proven(node, at, where, announced(node, at, where));
    }
    [[nodiscard]] PEERKIT_DECL bool is_proven(const_context node, slot at, ip_endpoint const& where,
                                              membership::announced_address const& as) const noexcept;
    [[nodiscard]] PEERKIT_DECL bool is_path_proven(const_context node, slot at) const noexcept;
    [[nodiscard]] std::size_t max_packet_size(const_context node, slot at, ip_endpoint const& where) const noexcept {
        return is_proven(node, at, where) ? limits::packet : max_unproven;
    }
    /// Probes a member whose path is unproven, to find one that works.
    PEERKIT_DECL void locate(context node, slot at);
    /// @}

    /// @name Members behind NAT or a firewall
    /// `member_paths` documents these.
    /// @{
    [[nodiscard]] bool is_behind_nat(slot at) const noexcept { return members_.is_behind_nat(at); }
    [[nodiscard]] bool has_relay(const_context node, slot at) const noexcept { return members_.has_relay(node, at); }
    [[nodiscard]] auto relays_for(const_context node, slot at) const noexcept { return members_.relays_for(node, at); }
    [[nodiscard]] bool is_open(const_context node, slot at, ip_endpoint const& where) const noexcept {
        return members_.is_open(node, at, where);
    }
    [[nodiscard]] member_path describe(const_context node, slot at) const noexcept {
        return members_.describe(node, at);
    }
    [[nodiscard]] bool is_tracked(slot at) const noexcept { return !members_.empty() && members_.is_tracked(at); }
    [[nodiscard]] bool uses_nat_traversal() const noexcept { return !members_.empty(); }
    [[nodiscard]] auto cut_off_since(const_context node, slot at) const noexcept {
        return members_.cut_off_since(node, at);
    }
    [[nodiscard]] time_point last_cut_off() const noexcept { return members_.last_cut_off(); }
    void on_use(context node, slot at) {
        if (!members_.empty()) members_.on_use(node, at);
    }
    void on_packet(context node, origin const& from) { members_.on_packet(node, from); }
    void on_ping_me(context node, byte_view body, origin const& from) { members_.on_ping_me(node, body, from); }
    void on_indirect_ack(context node, slot at) { members_.on_indirect_ack(node, at); }
    void on_request_timeout(context node, slot at) { members_.on_request_timeout(node, at); }
    [[nodiscard]] bool on_unreachable(context node, slot at) { return members_.on_unreachable(node, at); }
    void avoid_relay(const_context node, slot at, short_id relay) noexcept { members_.avoid_relay(node, at, relay); }
    void expire(time_point now) noexcept { members_.expire(now); }
    /// @}

    /// @name Evidence about a member's addresses
    /// @{
    /// The member acknowledged a probe that was sent to `where`.
    PEERKIT_DECL void on_probe_ack(context node, slot at, ip_endpoint const& where);
    /// The member acknowledged an address challenge from `where`.
    PEERKIT_DECL void on_challenge_ack(context node, slot at, ip_endpoint const& where);
    /// The member completed a TCP handshake at `where`.
    void on_handshake(member& row, ip_endpoint const& where) const noexcept { addresses_.prove(row, where); }
    /// A probe failed on every path.
    void on_probe_failed(member& row) const noexcept { addresses_.silent(row); }
    /// An authenticated datagram came from an address in the member's record.
    void on_announced_source(member& row, membership::announced_address const& from) const noexcept {
        addresses_.heard(row, from);
    }
    /// An authenticated datagram came from any other address, which becomes a candidate path.
    void on_other_source(membership::member_table& table, slot at, ip_endpoint const& where) {
        return_paths_.heard(table, at, where, addresses_.rule());
    }
    /// Another member announces `where` too.
    void on_shared_address(member& row, ip_endpoint const& where) const noexcept { addresses_.share(row, where); }
    /// A connection stopped delivering after its handshake, as it would at an MTU black hole.
    void on_stall(time_point now) noexcept { small_segments_until_ = now + std::chrono::hours{1}; }
    /// Call both for a new record, in this order.
    void choose_address(member& row) const noexcept { addresses_.learn(row); }
    PEERKIT_DECL void on_record(context node, slot at, bool same_session);
    void try_next_address(member& row) const noexcept { addresses_.rotate(row); }
    void forget_return_path(member& row, slot at) noexcept {
        if (!return_paths_.empty()) return_paths_.forget(row, at);
    }
    /// Stops using an address that no longer leads to the member.
    PEERKIT_DECL void forget_address(member& row, slot at, ip_endpoint const& where) noexcept;
    PEERKIT_DECL void forget(context node, slot at) noexcept;
    /// @}

    /// @name This host
    /// @{
    [[nodiscard]] std::span<ip_prefix const> subnets() const noexcept { return addresses_.own(); }
    void set_subnets(membership::member_table& table, std::vector<ip_prefix> own) {
        addresses_.move(table, std::move(own));
    }
    [[nodiscard]] bool is_own(ip_address const& where) const noexcept { return addresses_.is_own(where); }
    /// Whether this node announces `where` itself.
    [[nodiscard]] bool is_self(ip_endpoint const& where) const noexcept { return addresses_.is_self(where); }
    void on_own_record(member& row) noexcept { addresses_.prefer_first(row); }
    /// Asks the application again about the addresses that it did not allow.
    void reconsider_addresses(membership::member_table& table) const noexcept { addresses_.ask_again(table); }
    /// For `member_view`, which reports the address in use.
    [[nodiscard]] membership::return_paths const* observed_sources() const noexcept { return &return_paths_; }
    /// @}

    PEERKIT_DECL void tick(context node);
    [[nodiscard]] time_point next() const noexcept { return next_; }
    void wake_at(time_point when) noexcept { next_ = std::min(next_, when); }

private:
    /// A new member behind NAT needs a moment to find a relay, so its unreachable addresses are not reported yet.
    [[nodiscard]] PEERKIT_DECL static bool is_seeking_relay(const_context node, slot at) noexcept;
    PEERKIT_DECL void note_path(context node, slot at, ip_endpoint const& where);

    membership::address_book addresses_;
    membership::return_paths return_paths_;
    member_paths members_;
    time_point next_ = never;
    time_point small_segments_until_ = time_point::min();
};

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
