// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The engine's application interface: messages, entries and queries about members.
#ifndef PEERKIT_GOSSIP_DETAIL_ENGINE_API_IPP
#define PEERKIT_GOSSIP_DETAIL_ENGINE_API_IPP

#include <peerkit/crypto/detail/challenge.hpp>
#include <peerkit/gossip/engine_core.hpp>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

PEERKIT_DECL result<std::uint64_t> engine_core::broadcast(std::string_view topic, byte_view payload, time_point now) {
    enter(now, nullptr);
    if (may_be_restored_) choose_next_session(); // there is no outbox, so the tick that sends the broadcast renews it
    return broadcasts_.send(*this, topic, payload);
}

PEERKIT_DECL result<void> engine_core::send_message(node_id const& to, std::string_view topic, byte_view payload,
                                                    outbox& out) {
    enter(now(), &out);
    return request_client_.send_message(*this, to, topic, payload);
}

PEERKIT_DECL result<request_id> engine_core::send_reliably(node_id const& to, std::string_view topic, byte_view payload,
                                                           duration timeout, time_point now, outbox& out) {
    enter(now, &out);
    return send_request(detail::request_client::kind::reliable_message, to, topic, payload, timeout);
}

PEERKIT_DECL result<request_id> engine_core::request(node_id const& to, std::string_view topic, byte_view payload,
                                                     duration timeout, time_point now, outbox& out) {
    enter(now, &out);
    return send_request(detail::request_client::kind::request, to, topic, payload, timeout);
}

PEERKIT_DECL result<request_id> engine_core::bulk_request(node_id const& to, std::string_view topic, byte_view payload,
                                                          duration timeout, time_point now, outbox& out) {
    enter(now, &out);
    return send_request(detail::request_client::kind::bulk_request, to, topic, payload, timeout);
}

PEERKIT_DECL result<request_id> engine_core::send_request(detail::request_client::kind type, node_id const& to,
                                                          std::string_view topic, byte_view payload, duration timeout) {
    check_keys();
    if (may_be_restored_) choose_next_session();
    renew_session();
    auto const id = request_client_.start(*this, type, to, topic, payload, timeout);
    if (!id || to != id_) return id;
    // A request to this node itself bypasses the network.
    wire::request_view local;
    local.id = static_cast<std::uint64_t>(*id);
    if (type == detail::request_client::kind::reliable_message) local.flags = wire::request_view::confirm_only;
    local.patience = static_cast<std::uint32_t>(
        std::clamp<std::int64_t>(timeout / std::chrono::milliseconds{1}, 1, limits::patience));
    local.topic = topic;
    local.payload = payload;
    if (request_server_.on_local_request(*this, local)) return id;
    request_client_.cancel(*this, *id);
    return fail(gossip_error::too_many_requests, 0, "requests");
}

PEERKIT_DECL void engine_core::cancel_request(request_id which, outbox& out) {
    enter(now(), &out);
    request_client_.cancel(*this, which);
}

PEERKIT_DECL result<void> engine_core::respond(request_id to, byte_view payload, time_point now, outbox& out) {
    if (payload.size() > limits::payload)
        return fail_over_limit(gossip_error::message_too_large, payload.size(), limits::payload, "answer");
    enter(now, &out);
    check_keys();
    return request_server_.finish(*this, to, wire::response_status::answered, payload);
}

PEERKIT_DECL result<void> engine_core::defer_confirmation(request_id which, time_point now) {
    enter(now, nullptr);
    return request_server_.defer_confirmation(which);
}

PEERKIT_DECL void engine_core::drain(time_point now, outbox& out) {
    if (!active()) return;
    enter(now, &out);
    request_server_.begin_drain(*this);
}

PEERKIT_DECL result<void> engine_core::decline(request_id which, time_point now, outbox& out) {
    enter(now, &out);
    check_keys();
    return request_server_.finish(*this, which, wire::response_status::refused, {});
}

PEERKIT_DECL result<void> engine_core::report_failure(request_id which, time_point now, outbox& out) {
    enter(now, &out);
    check_keys();
    return request_server_.finish(*this, which, wire::response_status::failed, {});
}

PEERKIT_DECL result<void> engine_core::put(std::string_view key, byte_view value, time_point now) {
    enter(now, nullptr);
    return entries_.put(*this, key, value, false);
}

PEERKIT_DECL result<void> engine_core::put_for_session(std::string_view key, byte_view value, time_point now) {
    enter(now, nullptr);
    return entries_.put(*this, key, value, true);
}

PEERKIT_DECL result<void> engine_core::erase(std::string_view key, time_point now) {
    enter(now, nullptr);
    return entries_.erase(*this, key);
}

PEERKIT_DECL std::optional<wire::entry_view> engine_core::get(node_id const& owner,
                                                              std::string_view key) const noexcept {
    slot const at = slot_of(owner);
    auto const held = at == no_slot ? membership::entry_store::none : entries_.store().find(at, key);
    if (held == membership::entry_store::none || entries_.store()[held].erased()) return std::nullopt;
    if (!entries_.store()[held].applies_to(table_[at].record().session())) return std::nullopt;
    return entries_.store()[held];
}

PEERKIT_DECL result<crypto::signature> engine_core::sign_challenge(byte_view challenge, byte_view subject) const {
    return crypto::sign_challenge(policy_objects(), network(), challenge, subject);
}

PEERKIT_DECL result<std::vector<std::byte>> engine_core::plain_record() const {
    if (self_ == no_slot) return fail(gossip_error::not_running, 0, "record");
    std::vector<std::byte> bytes(limits::described);
    description const described = table_[self_].record().to_description();
    auto const record = crypto::sign_record(policy_objects(), network(), described, incarnation_, false, bytes);
    if (!record) return fail(record.error());
    bytes.resize(record->size());
    return bytes;
}

// ---- Queries about members ------------------------------------------------------------------------------------------

PEERKIT_DECL explanation::witness engine_core::witness(short_id key) const {
    slot const at = table_.find(key);
    return {key, at == no_slot ? std::string{} : std::string{table_[at].record().name()}};
}

PEERKIT_DECL std::string engine_core::nodes_at(ip_endpoint const& where) const {
    std::string text;
    for (detail::address_conflicts::node const& claimant : address_conflicts_.nodes_at(where)) {
        if (claimant.id == short_id{}) continue;
        text.append(text.empty() ? "" : " and ")
            .append(detail::text_of({claimant.id, std::string{claimant.name.view()}}));
    }
    return text;
}

PEERKIT_DECL std::optional<member_view> engine_core::find(short_id key) const noexcept {
    membership::slot const at = table_.find(key);
    if (at == membership::no_slot) return std::nullopt;
    return view(at, table_[at]);
}

PEERKIT_DECL std::optional<member_view> engine_core::find(node_id const& id) const noexcept {
    auto const found = find(id.short_id());
    return found && found->id() == id ? found : std::nullopt;
}

PEERKIT_DECL std::optional<member_path> engine_core::path_to(short_id key) const noexcept {
    slot const at = table_.find(key);
    if (at == no_slot) return std::nullopt;
    if (at != self_) return paths_.describe(*this, at);
    auto const& behind_nat = own_relays_.announced();
    return member_path{.kind = path_kind::direct,
                       .where = table_[at].endpoint(),
                       .hidden = behind_nat.has_value(),
                       .needs_relay = behind_nat == wire::detail::hidden_block{}};
}

PEERKIT_DECL bool engine_core::has_relay_at(ip_endpoint const& where) const noexcept {
    bool found = false;
    table_.for_each([&](slot at, member const& row) {
        if (found || !is_live(at) || !row.record().index_of(where)) return;
        member_path const path = *path_to(row.key);
        found = path.hidden && !path.needs_relay;
    });
    return found;
}

PEERKIT_DECL std::optional<explanation> engine_core::explain(node_id const& id, time_point now) const {
    slot const at = slot_of(id);
    if (at == no_slot) return std::nullopt;
    member const& row = table_[at];
    wire::record_view const record = row.record();
    explanation report;
    report.id = id;
    report.name = std::string{record.name()};
    report.is_self = at == self_;
    report.state = view(at, row).state();
    report.forced_out = row.forced_out();
    report.revoked = row.revoked();
    report.in_state = std::max(now - row.since, duration::zero());
    report.incarnation = record.incarnation();
    report.reported = row.reported;
    if (row.has_suspicion()) {
        membership::suspicion const& suspicion = suspicions_[row.suspicion];
        for (short_id const accuser : suspicion.names()) report.accusers.push_back(witness(accuser));
        report.left_to_refute = std::max(suspicion.deadline - now, duration::zero());
        report.confirmations = static_cast<std::uint8_t>(suspicion.bounds.confirmations);
    }
    report.probed_now = prober_.is_periodic_target(row.key);
    member_view const public_view = view(at, row);
    report.impairment = public_view.impairment();
    report.round_trip = public_view.round_trip();
    if (auto const heard = public_view.last_heard(now)) report.last_heard = now - *heard;
    report.path = *path_to(row.key);
    if (report.path.kind == path_kind::relayed) report.relay = witness(report.path.relay);
    membership::address_book::endpoints const paths = paths_.default_paths(*this, at);
    for (std::size_t i = 0; i < paths.size; ++i)
        report.ways.push_back({.where = paths.where[i], .proven = i == 0 && (row.proven != 0 || row.elsewhere)});
    for (std::size_t i = 0; i < record.address_count(); ++i) {
        if (!row.may_use(i)) report.ruled_out.push_back(record.gossip_endpoint(i));
    }
    journal_.for_each(row.key, [&](journal_entry const& entry) {
        report.changes.push_back(
            {std::max(now - entry.at, duration::zero()), entry.kind, entry.why, witness(entry.by)});
    });
    return report;
}

PEERKIT_DECL std::vector<node_id> engine_core::probing_order() const {
    if (traits_.detector.watch != watching::ring) return {};
    membership::detail::plain_vector<std::pair<std::uint64_t, slot>> positions;
    table_.for_each([&](slot at, member const& row) {
        if (row.state == member_state::alive) positions.push_back({ring_.place(row.key), at});
    });
    std::sort(positions.begin(), positions.end());
    std::vector<node_id> order;
    order.reserve(positions.size());
    for (auto const& [position, at] : positions) order.push_back(table_[at].record().id());
    return order;
}

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
