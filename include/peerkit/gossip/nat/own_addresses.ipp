// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of gossip/nat/own_addresses.hpp.
#ifndef PEERKIT_GOSSIP_NAT_OWN_ADDRESSES_IPP
#define PEERKIT_GOSSIP_NAT_OWN_ADDRESSES_IPP

#include <peerkit/crypto/detail/signed_record.hpp>
#include <peerkit/gossip/detail/engine_context.hpp>
#include <peerkit/gossip/nat/own_addresses.hpp>
#include <peerkit/wire/detail/broadcast_timestamp.hpp>

#include <algorithm>
#include <array>
#include <chrono>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

PEERKIT_DECL void own_addresses::on_observed(context node, wire::message const& report, origin const& from,
                                             packet_notes const& said, reply const& answer) {
    // After a ping, the message means "I reach you only at this address".
    if (!from.over_stream && answer.ack_count != 0) return on_unreachable(node, report.where(), from);
    // Otherwise it must follow the ack for one of this node's pings, so that a member cannot volunteer reports.
    if (from.over_stream || !said.answered) return node.refuse(gossip_error::message_out_of_place);
    if (!node.is_live(node.sender_slot(from))) return node.refuse(gossip_error::unknown_subject);
    ip_endpoint const where = report.where();
    if (!where || !observed_addresses::plausible(where.address, from.source.address))
        return node.refuse(gossip_error::implausible_address);
    if (node.paths().is_own(where.address)) return void(on_host_address(node, where, from));
    if (!is_announced(node, where.address)) node.own_relays().on_nat_observed(node, where, from.sender);
    if (reports_.note(where, from.sender, node.now())) on_consensus_changed(node);
}

PEERKIT_DECL bool own_addresses::is_announced(const_context node, ip_address const& address) noexcept {
    auto const& configured = node.self().config().self.addresses;
    return std::any_of(configured.begin(), configured.end(),
                       [&](typed_address const& own) { return own.address == address; });
}

PEERKIT_DECL void own_addresses::expire(context node) {
    if (reports_.expire(node.now())) on_consensus_changed(node);
}

PEERKIT_DECL bool own_addresses::on_host_address(context node, ip_endpoint const& where, origin const& from) {
    wire::record_view const own = node.table()[node.self().own_slot()].record();
    if (own.address_count() < limits::addresses || where.port != own.gossip_port()) return false;
    bool const known = std::find(omitted_.begin(), omitted_.end(), where.address) != omitted_.end();
    if (known || omitted_.size() == max_omitted) return known;
    omitted_.push_back(where.address);
    node.out().notify(
        node.make_event(node.self().own_slot(), event_kind::address_observed, cause::contacted, from.sender, where, 1));
    return true;
}

PEERKIT_DECL void own_addresses::on_unreachable(context node, ip_endpoint const& where, origin const& from) {
    if (node.sender_slot(from) == no_slot) return node.refuse(gossip_error::unknown_subject);
    // This node does announce that address, so the sender holds the record of another node with the same identity.
    if (node.table()[node.self().own_slot()].record().index_of(where)) return node.upcalls().on_clone_unreachable();
    if (where.address.is_loopback()) return; // the sender shares this host, which has no other address now
    if (node.paths().is_own(where.address) && on_host_address(node, where, from)) return;
    node.own_relays().on_unreachable(node);
    unreachable_at_ = node.now();
    if (first_reporter_ == short_id{}) first_reporter_ = from.sender;
    // One report may be the reporter's own problem, so wait for a second member if the cluster has one.
    if (unreachable_notified_ || (first_reporter_ == from.sender && node.table().reachable() > 2)) return;
    unreachable_notified_ = true;
    node.notify(event_kind::unreachable_address, cause::contacted, node.self().own_slot(), from.sender);
}

PEERKIT_DECL void own_addresses::on_consensus_changed(context node) {
    for (ip_family const family : {ip_family::v4, ip_family::v6}) {
        if (!reports_.changed(family)) continue;
        node.out().notify(node.make_event(node.self().own_slot(), event_kind::address_observed, cause::contacted, {},
                                          reports_.believed(family), reports_.observers(family)));
    }
    if (node.self().config().advertise_observed && node.self().active())
        (void)node.announce_self(node.self().incarnation() + 1, false);
}

PEERKIT_DECL result<wire::record_view> own_addresses::sign(const_context node, std::uint64_t incarnation, bool left,
                                                           byte_span buffer) const {
    byte_view const session = node.self().run_block();
    constexpr auto timestamps = wire::detail::broadcast_timestamp::block;
    constexpr auto batches = wire::detail::batch_layout::block;
    health_block const health = node.self().diagnosis();
    auto const health_bytes = health.encode();
    std::array<std::byte, wire::run_block::whole + wire::detail::hidden_block::most_bytes + sizeof timestamps +
                              sizeof health_bytes + sizeof batches>
        blocks{};
    copy_bytes(session, blocks);
    auto const& hidden = node.own_relays().announced();
    std::size_t const size = session.size() + (hidden ? hidden->write(byte_span{blocks}.subspan(session.size())) : 0);
    copy_bytes(timestamps, byte_span{blocks}.subspan(size));
    copy_bytes(health_bytes, byte_span{blocks}.subspan(size + timestamps.size()));
    std::size_t const optional_size = timestamps.size() + (health == health_block{} ? 0 : health_bytes.size());
    copy_bytes(batches, byte_span{blocks}.subspan(size + optional_size));
    auto const sign_as_is = [&](description const& self) {
        auto const sign_with = [&](byte_view included) {
            return crypto::sign_record(node.policies(), node.self().network(), self, incarnation, left, buffer,
                                       included);
        };
        // A description near the size limit leaves too little space, so drop blocks from the end.
        for (std::size_t const included :
             {size + optional_size + batches.size(), size + optional_size, size + timestamps.size(), size}) {
            if (auto attempt = sign_with(byte_view{blocks}.first(included))) return attempt;
        }
        return sign_with(session);
    };
    // Release 0.4 refuses a record whose addresses are all reserved, and advertises loopback on such a network itself.
    auto const signed_record = [&](description const& self) {
        auto const has_reserved = [](typed_address const& own) { return is_reserved(own.address); };
        if (self.addresses.empty() || !std::ranges::all_of(self.addresses, has_reserved)) return sign_as_is(self);
        description padded = self;
        if (padded.addresses.size() == limits::addresses) padded.addresses.pop_back();
        padded.addresses.push_back({ip_address::v4(127, 0, 0, 1), 0, address_kind::local});
        auto record = sign_as_is(padded);
        return record ? record : sign_as_is(self);
    };
    if (node.self().config().advertise_observed && reports_.any()) {
        description extended = node.self().config().self;
        for (ip_family const family : {ip_family::v4, ip_family::v6}) {
            ip_endpoint const reflexive = reports_.believed(family);
            if (reflexive && extended.addresses.size() < limits::addresses)
                extended.addresses.push_back({reflexive.address, reflexive.port, address_kind::observed});
        }
        auto record = signed_record(extended);
        if (record) return record;
    }
    return signed_record(node.self().config().self);
}

PEERKIT_DECL bool own_addresses::is_unreachable(time_point now) const noexcept {
    return unreachable_at_ != time_point{} && now - unreachable_at_ <= std::chrono::minutes{1};
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
