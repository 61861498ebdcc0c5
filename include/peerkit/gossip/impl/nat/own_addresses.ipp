// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/detail/nat/own_addresses.hpp.
#ifndef PEERKIT_GOSSIP_IMPL_NAT_OWN_ADDRESSES_IPP
#define PEERKIT_GOSSIP_IMPL_NAT_OWN_ADDRESSES_IPP

#include <peerkit/crypto/signed_record.hpp>
#include <peerkit/gossip/detail/engine_context.hpp>
#include <peerkit/gossip/detail/nat/own_addresses.hpp>
#include <peerkit/wire/detail/broadcast_timestamp.hpp>

#include <algorithm>
#include <array>
#include <chrono>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

PEERKIT_DECL void own_addresses::on_observed(context node, wire::message const& m, origin const& from,
                                             reply const& answer) {
    // Together with a ping it means that the member reaches this node only there.
    if (!from.over_stream && answer.ack_count != 0) return on_unreached(node, m.where(), from);
    // Otherwise only what answers a question of this node counts.
    if (from.over_stream || !answer.answered) return node.refuse(gossip_error::message_out_of_place);
    if (!node.is_live(node.sender_slot(from))) return node.refuse(gossip_error::unknown_subject);
    ip_endpoint const where = m.where();
    if (!where || !observed_addresses::plausible(where.address, from.source.address))
        return node.refuse(gossip_error::implausible_address);
    if (node.paths().is_own(where.address)) return void(on_left_out(node, where, from));
    if (!is_announced(node, where.address)) node.own_relays().on_nat_observed(node, where, from.sender);
    if (seen_.note(where, from.sender, node.now())) adopt(node);
}

/// A router that forwards the port of this node may give its packets another one.
PEERKIT_DECL bool own_addresses::is_announced(const_context node, ip_address const& address) noexcept {
    auto const& all = node.self().config().self.addresses;
    return std::any_of(all.begin(), all.end(), [&](typed_address const& one) { return one.address == address; });
}

PEERKIT_DECL void own_addresses::expire(context node) {
    if (seen_.expire(node.now())) adopt(node);
}

/// Members use an address of this host that the node does not announce. If it can announce no more, the host is
/// notified, and can choose others. Otherwise the host has decided so.
PEERKIT_DECL bool own_addresses::on_left_out(context node, ip_endpoint const& where, origin const& from) {
    wire::record_view const own = node.table()[node.self().own_slot()].record();
    if (own.address_count() < limits::addresses || where.port != own.gossip_port()) return false;
    bool const known = std::find(left_out_.begin(), left_out_.end(), where.address) != left_out_.end();
    if (known || left_out_.size() == most_left_out) return known;
    left_out_.push_back(where.address);
    node.out().notify(
        node.make_event(node.self().own_slot(), event_kind::address_observed, cause::contacted, from.sender, where, 1));
    return true;
}

/// The host is notified when a second member reports that, or when there is no second one.
PEERKIT_DECL void own_addresses::on_unreached(context node, ip_endpoint const& where, origin const& from) {
    if (node.sender_slot(from) == no_slot) return node.refuse(gossip_error::unknown_subject);
    // This node announces that address. The sender holds the record of another node with the same key, and does not
    // reach it.
    if (node.table()[node.self().own_slot()].record().index_of(where)) return node.own_record().on_clone_unreachable();
    if (where.address.is_loopback()) return; // it is on this host, which has no other address now
    if (node.paths().is_own(where.address) && on_left_out(node, where, from)) return;
    node.own_relays().on_unreachable(node);
    unreached_at_ = node.now();
    if (unreached_by_ == short_id{}) unreached_by_ = from.sender;
    if (unreached_told_ || (unreached_by_ == from.sender && node.table().reachable() > 2)) return;
    unreached_told_ = true;
    node.notify(event_kind::unreachable_address, cause::contacted, node.self().own_slot(), from.sender);
}

/// Others see this node somewhere else than before.
PEERKIT_DECL void own_addresses::adopt(context node) {
    for (ip_family const family : {ip_family::v4, ip_family::v6}) {
        if (!seen_.changed(family)) continue;
        node.out().notify(node.make_event(node.self().own_slot(), event_kind::address_observed, cause::contacted, {},
                                          seen_.believed(family), seen_.observers(family)));
    }
    if (node.self().config().advertise_observed && node.self().active())
        (void)node.announce_self(node.self().incarnation() + 1, false);
}

PEERKIT_DECL result<wire::record_view> own_addresses::sign(const_context node, std::uint64_t incarnation, bool left,
                                                           byte_span room) const {
    byte_view const run = node.self().run_block();
    constexpr auto timestamps = wire::detail::broadcast_timestamp::block;
    std::array<std::byte, wire::run_block::whole + wire::detail::hidden_block::most_bytes + timestamps.size()> blocks{};
    copy_bytes(run, blocks);
    auto const& hidden = node.own_relays().announced();
    std::size_t const size = run.size() + (hidden ? hidden->write(byte_span{blocks}.subspan(run.size())) : 0);
    copy_bytes(timestamps, byte_span{blocks}.subspan(size));
    auto const signed_record = [&](description const& self) {
        auto const with = [&](byte_view chosen) {
            return crypto::sign_record(local_signer{node.policies(), node.self()}, node.self().network(), self,
                                       incarnation, left, room, chosen);
        };
        // Beside a description of nearly the largest size there is room for the first blocks only.
        auto whole = with(byte_view{blocks}.first(size + wire::record_layout::block_head));
        if (!whole) whole = with(byte_view{blocks}.first(size));
        return whole || size == run.size() ? whole : with(run);
    };
    if (node.self().config().advertise_observed && seen_.any()) {
        description more = node.self().config().self;
        for (ip_family const family : {ip_family::v4, ip_family::v6}) {
            ip_endpoint const seen = seen_.believed(family);
            if (seen && more.addresses.size() < limits::addresses)
                more.addresses.push_back({seen.address, seen.port, address_kind::observed});
        }
        auto record = signed_record(more);
        if (record) return record;
    }
    return signed_record(node.self().config().self);
}

PEERKIT_DECL void own_addresses::on_addresses_changed() noexcept {
    unreached_by_ = {};
    unreached_told_ = false;
}

PEERKIT_DECL bool own_addresses::is_unreachable(time_point now) const noexcept {
    return unreached_at_ != time_point{} && now - unreached_at_ <= std::chrono::minutes{1};
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
