// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// engine: functions for the host, which parts of their own look after, and questions about members.
#ifndef PEERKIT_GOSSIP_IMPL_ENGINE_API_IPP
#define PEERKIT_GOSSIP_IMPL_ENGINE_API_IPP

#include <peerkit/crypto/challenge.hpp>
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

PEERKIT_DECL result<request_id> engine_core::send_request(detail::request_client::kind what, node_id const& to,
                                                          std::string_view topic, byte_view payload, duration timeout) {
    check_keys();
    auto const made = request_client_.start(*this, what, to, topic, payload, timeout);
    if (!made || to != id_) return made;
    wire::request_view own;
    own.id = static_cast<std::uint64_t>(*made);
    own.flags =
        what == detail::request_client::kind::reliable_message ? wire::request_view::confirm_only : std::uint8_t{0};
    own.patience = static_cast<std::uint32_t>(
        std::clamp<std::int64_t>(timeout / std::chrono::milliseconds{1}, 1, limits::patience));
    own.topic = topic;
    own.payload = payload;
    if (request_server_.on_local_request(*this, own)) return made;
    request_client_.cancel(*this, *made);
    return fail(gossip_error::too_many_requests, 0, "requests");
}

PEERKIT_DECL void engine_core::cancel_request(request_id which, outbox& out) {
    enter(now(), &out);
    request_client_.cancel(*this, which);
}

PEERKIT_DECL result<void> engine_core::respond(request_id to, byte_view payload, time_point now, outbox& out) {
    if (payload.size() > limits::payload) return fail(gossip_error::message_too_large, payload.size(), "answer");
    enter(now, &out);
    check_keys();
    return request_server_.finish(*this, to, wire::response_status::answered, payload);
}

PEERKIT_DECL result<void> engine_core::defer_confirmation(request_id which, time_point now) {
    enter(now, nullptr);
    return request_server_.defer_confirmation(which);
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
    return entries_.put(*this, key, value);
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
    return entries_.store()[held];
}

PEERKIT_DECL result<crypto::signature> engine_core::sign_challenge(byte_view challenge, byte_view subject) const {
    engine_context const& self = *this;
    return crypto::sign_challenge(self, network(), challenge, subject);
}

PEERKIT_DECL result<std::vector<std::byte>> engine_core::plain_record() const {
    if (self_ == no_slot) return fail(gossip_error::not_running, 0, "record");
    std::vector<std::byte> made(limits::described);
    engine_context const& self = *this;
    description const about = table_[self_].record().to_description();
    auto const record = crypto::sign_record(self, network(), about, incarnation_, false, made);
    if (!record) return fail(record.error());
    made.resize(record->size());
    return made;
}

// ---- Questions about members ----------------------------------------------------------------------------------------

PEERKIT_DECL explanation::witness engine_core::witness(short_id key) const {
    slot const at = table_.find(key);
    return {key, at == no_slot ? std::string{} : std::string{table_[at].record().name()}};
}

PEERKIT_DECL std::string engine_core::nodes_at(ip_endpoint const& where) const {
    std::string text;
    for (detail::address_conflicts::node const& one : address_conflicts_.nodes_at(where)) {
        if (one.id == short_id{}) continue;
        text.append(text.empty() ? "" : " and ").append(detail::text_of({one.id, std::string{one.name.view()}}));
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
    auto const& hidden = own_relays_.announced();
    return member_path{.kind = path_kind::direct,
                       .where = table_[at].endpoint(),
                       .hidden = hidden.has_value(),
                       .needs_relay = hidden == wire::detail::hidden_block{}};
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
    explanation made;
    made.id = id;
    made.name = std::string{record.name()};
    made.is_self = at == self_;
    made.state = view(at, row).state();
    made.forced_out = row.forced_out();
    made.revoked = row.revoked();
    made.in_state = std::max(now - row.since, duration::zero());
    made.incarnation = record.incarnation();
    made.reported = row.reported;
    made.asked = now;
    if (row.has_suspicion()) {
        membership::suspicion const& running = suspicions_[row.suspicion];
        for (short_id const accuser : running.names()) made.accusers.push_back(witness(accuser));
        made.left_to_refute = std::max(running.deadline - now, duration::zero());
        made.confirmations = static_cast<std::uint8_t>(running.bounds.confirmations);
    }
    made.probed_now = prober_.is_periodic_target(row.key);
    member_view const seen = view(at, row);
    made.round_trip = seen.round_trip();
    if (auto const heard = seen.last_heard(now)) made.last_heard = now - *heard;
    made.path = *path_to(row.key);
    if (made.path.kind == path_kind::relayed) made.relay = witness(made.path.relay);
    membership::address_book::endpoints const ways = paths_.default_paths(*this, at);
    for (std::size_t i = 0; i < ways.size; ++i) {
        explanation::way way{ways.where[i]};
        way.in_use = i == 0;
        way.proven = i == 0 && (row.proven != 0 || row.elsewhere);
        way.kind = address_kind::observed; // where its packets come from, unless it announces that
        if (auto index = record.index_of(way.where)) {
            for (typed_address const& a : record.addresses()) {
                if ((*index)-- == 0) way.kind = a.kind;
            }
        }
        made.ways.push_back(way);
    }
    for (std::size_t i = 0; i < record.address_count(); ++i) {
        if (!row.may_use(i)) made.ruled_out.push_back(record.gossip_endpoint(i));
    }
    journal_.for_each(row.key, [&](journal_entry const& entry) {
        made.changes.push_back({std::max(now - entry.at, duration::zero()), entry.kind, entry.why, witness(entry.by)});
    });
    return made;
}

PEERKIT_DECL std::vector<node_id> engine_core::probing_order() const {
    if (traits_.detector.watch != watching::ring) return {};
    membership::detail::plain_vector<std::pair<std::uint64_t, slot>> places;
    table_.for_each([&](slot at, member const& row) {
        if (row.state == member_state::alive) places.push_back({ring_.place(row.key), at});
    });
    std::sort(places.begin(), places.end());
    std::vector<node_id> order;
    order.reserve(places.size());
    for (auto const& [place, at] : places) order.push_back(table_[at].record().id());
    return order;
}

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
