// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Decides where a packet for a member goes.
#ifndef PEERKIT_GOSSIP_DETAIL_NAT_PATH_SELECTOR_HPP
#define PEERKIT_GOSSIP_DETAIL_NAT_PATH_SELECTOR_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/detail/connections/tcp_fallback.hpp>
#include <peerkit/gossip/detail/engine_state.hpp>
#include <peerkit/gossip/detail/nat/dial_backs.hpp>
#include <peerkit/gossip/detail/nat/known_relays.hpp>
#include <peerkit/gossip/detail/nat/member_paths.hpp>
#include <peerkit/gossip/detail/nat/own_relays.hpp>
#include <peerkit/membership/detail/address_book.hpp>
#include <peerkit/membership/detail/return_paths.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

class engine_context;

/// Path selection. A path, or *way*, is an advertised address, the source address of a member behind NAT, or a relay
/// (relay_way.hpp). The last path on which the member responded stays in use until it fails.
///
/// An address is *proven* once its owner has responded there. Until then it receives only small packets.
class path_selector : detail::part_names {
public:
    using endpoints = membership::address_book::endpoints;
    /// The plaintext allowed in a packet to an unproven address: a ping and an announcement.
    static constexpr std::size_t unproven_room = 320;

    path_selector(std::vector<ip_prefix> subnets, membership::contact_rule rule)
        : addresses_{std::move(subnets), std::move(rule)} {}

    /// @name Choosing a path
    /// @{
    /// The path in use, or an empty endpoint if the application allows none of the member's addresses.
    [[nodiscard]] ip_endpoint way_to(engine_context const& node, slot at) const noexcept {
        return members_.empty() ? usual_way(node, at) : members_.way_to(node, at);
    }
    /// All paths, in the order to try them. `look` starts with a better address than the current one.
    [[nodiscard]] PEERKIT_DECL endpoints ways_to(engine_context const& node, slot at, bool look = false) const noexcept;
    /// Like `way_to` and `ways_to`, without NAT traversal.
    [[nodiscard]] PEERKIT_DECL ip_endpoint usual_way(engine_context const& node, slot at) const noexcept;
    [[nodiscard]] PEERKIT_DECL endpoints usual_ways(engine_context const& node, slot at,
                                                    bool look = false) const noexcept;
    /// The addresses to dial. A source address qualifies only if it has the advertised port, which rules out NAT.
    [[nodiscard]] PEERKIT_DECL endpoints stream_ways(engine_context const& node, slot at) const noexcept;
    /// The source address of a member that responds at none of its advertised ones.
    [[nodiscard]] ip_endpoint return_path(slot at) const noexcept { return return_paths_.find(at); }
    /// The first hop of a path.
    [[nodiscard]] PEERKIT_DECL ip_endpoint real_address(engine_context const& node,
                                                        ip_endpoint const& way) const noexcept;
    /// The MSS for a connection that is being dialled, or 0 for the default.
    [[nodiscard]] PEERKIT_DECL std::uint16_t max_segment_size(engine_context const& node,
                                                              stream_id stream) const noexcept;
    /// Whether the next probe should retry a better address.
    [[nodiscard]] PEERKIT_DECL bool wants_look(engine_context& node, slot at) noexcept;
    /// @}

    /// @name Verifying addresses
    /// @{
    [[nodiscard]] bool may_contact(ip_endpoint const& where) const { return addresses_.allows(where); }
    [[nodiscard]] bool is_own(ip_address const& where) const noexcept { return addresses_.is_own(where); }
    /// How the member's signed record lists an address. One that it omits may belong to another node.
    [[nodiscard]] PEERKIT_DECL membership::announced_address announced(engine_context const& node, slot at,
                                                                       ip_endpoint const& source) const noexcept;
    /// A proof covers every port of the address.
    [[nodiscard]] bool proven_at(engine_context const& node, slot at, ip_endpoint const& where) const noexcept {
        return at != no_slot && proven_at(node, at, where, announced(node, at, where));
    }
    [[nodiscard]] PEERKIT_DECL bool proven_at(engine_context const& node, slot at, ip_endpoint const& where,
                                              membership::announced_address const& as) const noexcept;
    [[nodiscard]] PEERKIT_DECL bool way_is_proven(engine_context const& node, slot at) const noexcept;
    [[nodiscard]] std::size_t room_at(engine_context const& node, slot at, ip_endpoint const& where) const noexcept {
        return proven_at(node, at, where) ? limits::packet : unproven_room;
    }
    /// Probes a member whose path is unproven, to find one that works.
    PEERKIT_DECL void locate(engine_context& node, slot at);
    /// @}

    /// @name Inputs
    /// @{
    /// The member acknowledged a probe that was sent to `where`.
    PEERKIT_DECL void answered_at(engine_context& node, slot at, ip_endpoint const& where);
    /// The member acknowledged an address challenge from `where`.
    PEERKIT_DECL void on_proof(engine_context& node, slot at, ip_endpoint const& where);
    /// A connection stopped delivering after its handshake, as it would at an MTU black hole.
    void on_stall(time_point now) noexcept { small_segments_until_ = now + std::chrono::hours{1}; }
    PEERKIT_DECL void on_record(engine_context& node, slot at, bool same_run);
    PEERKIT_DECL void forget(member& row, slot at) noexcept;
    PEERKIT_DECL void tick(engine_context& node);
    [[nodiscard]] time_point next() const noexcept { return next_; }
    void wake_at(time_point when) noexcept { next_ = std::min(next_, when); }
    /// @}

    /// @name Components
    /// @{
    [[nodiscard]] membership::address_book& addresses() noexcept { return addresses_; }
    [[nodiscard]] membership::address_book const& addresses() const noexcept { return addresses_; }
    [[nodiscard]] membership::return_paths& return_paths() noexcept { return return_paths_; }
    [[nodiscard]] membership::return_paths const& return_paths() const noexcept { return return_paths_; }
    [[nodiscard]] member_paths& members() noexcept { return members_; }
    [[nodiscard]] member_paths const& members() const noexcept { return members_; }
    [[nodiscard]] known_relays const& relays() const noexcept { return relays_; }
    [[nodiscard]] gossip::own_relays& own_relays() noexcept { return own_relays_; }
    [[nodiscard]] gossip::own_relays const& own_relays() const noexcept { return own_relays_; }
    [[nodiscard]] gossip::dial_backs& dial_backs() noexcept { return dial_backs_; }
    [[nodiscard]] gossip::tcp_fallback& tcp_fallback() noexcept { return tcp_fallback_; }
    /// @}

private:
    /// A new member behind NAT needs a moment to find a relay, so its unreachable addresses are not reported yet.
    [[nodiscard]] PEERKIT_DECL bool is_seeking_relay(engine_context const& node, slot at) const noexcept;
    PEERKIT_DECL void note_path(engine_context& node, slot at, ip_endpoint const& where);

    membership::address_book addresses_;
    membership::return_paths return_paths_;
    member_paths members_;
    gossip::tcp_fallback tcp_fallback_;
    time_point next_ = never;
    time_point small_segments_until_ = time_point::min();
    known_relays relays_;
    gossip::own_relays own_relays_;
    gossip::dial_backs dial_backs_;
};

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
