// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of data/detail/group.hpp.
#ifndef PEERKIT_DATA_DETAIL_GROUP_IPP
#define PEERKIT_DATA_DETAIL_GROUP_IPP

#include <peerkit/core/detail/word_hash.hpp>
#include <peerkit/data/detail/group.hpp>
#include <peerkit/data/maps/replica/version_vector.hpp>
#include <peerkit/gossip/error.hpp>

#include <algorithm>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace data::detail {

[[nodiscard]] constexpr bool is_about_member(gossip::event_kind kind) noexcept {
    using enum gossip::event_kind;
    return kind == member_up || kind == member_updated || kind == member_suspected || kind == member_refuted ||
           kind == member_dead || kind == member_left || kind == member_removed || kind == member_restarted;
}

/// A response's status is the number of its error, so these numbers are fixed. Any other status is malformed.
[[nodiscard]] constexpr bool is_response_status(data_error reason) noexcept {
    return reason <= data_error::too_many_watchers || reason == data_error::partitions_lost;
}

PEERKIT_DECL group::group(host& node, std::vector<node_id> allowed)
    : node_{node}, allowed_{std::move(allowed)}, token_{new_token(node)} {
    std::ranges::sort(allowed_);
    members_[node_.id()] = {.token = token_, .state = membership::member_state::alive};
    for (host::entry const& entry : node_.entries(entry_prefix(), std::nullopt)) {
        if (!members_.contains(entry.owner)) refresh(entry.owner);
    }
    node_.wake_at(node_.now());
}

PEERKIT_DECL void group::enable_detours() {
    router_.emplace(node_, [this] {
        request_router::peer_tokens peers;
        for (auto const& [id, member] : members_) {
            if (member.is_alive() && id != node_.id()) peers.emplace(id, member.token);
        }
        return peers;
    });
}

PEERKIT_DECL void group::announce(std::size_t index, bytes part) {
    std::vector<bytes>& parts = members_.at(node_.id()).parts;
    parts.resize(std::max(parts.size(), index + 1));
    parts[index] = std::move(part);
    dirty_parts_.insert(index);
    node_.wake_at(next_put_);
}

PEERKIT_DECL bool group::on_event(gossip::event const& event) {
    using enum gossip::event_kind;
    if (event.kind == member_up) update_settled();
    bool const is_group_entry =
        (event.kind == entry_changed || event.kind == entry_erased) && event.key.view().starts_with(entry_prefix());
    if (event.subject == node_.id()) {
        // Peers gossip our entries from before a restart back to us.
        if (is_group_entry) erase_stale_entries();
        return false;
    }
    bool const has_changed = (is_group_entry || is_about_member(event.kind)) && refresh(event.subject);
    if (has_changed && router_) router_->on_member_changed(event.subject);
    return has_changed;
}

PEERKIT_DECL void group::on_tick() {
    time_point const now = node_.now();
    if (router_) router_->on_tick();
    update_settled();
    if (dirty_parts_.empty()) return;
    if (now >= next_put_) put_entries();
    if (!dirty_parts_.empty()) node_.wake_at(next_put_);
}

PEERKIT_DECL void group::update_settled() {
    time_point const now = node_.now();
    if (!has_joined_) {
        std::size_t size = lone_start_ == lone_start::always && node_.has_failed_to_join() ? 1 : node_.cluster_size();
        bool const needs_peer =
            size != 0 && settled_at_ == never && lone_start_ == lone_start::without_seeds && node_.expects_cluster();
        if (size == 1 && needs_peer) size = 0;
        has_joined_ = size > 1;
        is_inquiring_ = has_joined_ && needs_peer;
        settled_at_ = size == 0 ? never : has_joined_ ? now + settle_time : std::min(settled_at_, now);
    }
    if (now < settled_at_) return node_.wake_at(settled_at_ == never ? now + put_interval : settled_at_);
    is_inquiring_ = is_inquiring_ && members_.size() == 1 && !inquiry_.has_found_no_map();
    if (is_inquiring_) inquiry_.on_tick();
}

PEERKIT_DECL void group::renew_token() {
    participant& self = members_.at(node_.id());
    self.token = token_ = new_token(node_);
    for (std::size_t i = 0; i < self.parts.size(); ++i) dirty_parts_.insert(i);
    put_entries();
}

PEERKIT_DECL void group::put_entries() {
    next_put_ = node_.now() + put_interval;
    auto const self = node_.find(node_.id());
    if (!self || !self->session) return; // the node has not started
    erase_stale_entries();
    for (; !dirty_parts_.empty(); dirty_parts_.erase(dirty_parts_.begin())) {
        std::size_t const index = *dirty_parts_.begin();
        byte_sink value;
        msg::participant_entry{*self->session, token_, members_.at(node_.id()).parts[index]}.write(value);
        auto const outcome = node_.put(entry_prefix() + std::to_string(index), value.bytes());
        if (outcome) continue;
        bool const is_full = outcome.error() == gossip::gossip_error::too_many_entries;
        if (is_full && !std::exchange(has_logged_put_failure_, true)) {
            node_.notify(outcome.error(), "cannot announce " + node_.topic() +
                                              " to other members: this node has too many entries; erase some");
        }
        return;
    }
    has_logged_put_failure_ = false;
}

PEERKIT_DECL void group::stop() {
    if (router_) router_->stop();
    for (host::entry const& entry : node_.entries(entry_prefix(), node_.id())) node_.erase(entry.key);
}

PEERKIT_DECL std::optional<group::request> group::accept(node_id const& from, gossip::request_id id,
                                                         byte_view payload) {
    auto const envelope = msg::request_envelope::parse(payload);
    if (!allows(from))
        reject(id, data_error::not_allowed);
    else if (!envelope)
        reject(id, data_error::malformed);
    else if (map_inquiry::is_inquiry(*envelope) && lone_start_ == lone_start::without_seeds && !has_announced())
        respond(id, msg::empty_response{}); // or two blank nodes would wait for each other
    else if (envelope->token != token_)
        reject(id, data_error::other_run);
    else if (router_ && envelope->kind == request_kind::ping)
        respond(id, msg::empty_response{});
    else if (router_ && envelope->kind == request_kind::forward)
        return on_forward({from, id, envelope->kind, envelope->body});
    else
        return request{from, id, envelope->kind, envelope->body};
    return std::nullopt;
}

PEERKIT_DECL std::optional<group::request> group::on_forward(request const& incoming) {
    auto const message = msg::forward_request::parse(incoming.body);
    auto const inner = message ? msg::request_envelope::parse(message->request) : std::nullopt;
    auto const is_live = [this](node_id const& id) { return find(id) != nullptr && find(id)->may_be_alive(); };
    if (!inner || inner->kind == request_kind::forward) {
        reject(incoming.id, data_error::malformed);
    } else if (!is_live(message->origin) || !is_live(message->target)) {
        // A member that this node has banned or removed must not get in through another.
        reject(incoming.id, data_error::owners_changing);
    } else if (message->target == node_.id()) {
        return accept(message->origin, incoming.id, message->request);
    } else if (message->origin != incoming.from) {
        reject(incoming.id, data_error::not_allowed);
    } else {
        byte_sink payload = begin_request(request_kind::forward, inner->token, incoming.body.size());
        payload.raw(incoming.body);
        node_.request(message->target, payload.take(), std::chrono::milliseconds{message->timeout_ms},
                      [this, id = incoming.id](result<bytes> const& outcome) {
                          if (outcome) return node_.respond(id, *outcome);
                          reject(id, data_error::owners_changing);
                      });
    }
    return std::nullopt;
}

PEERKIT_DECL byte_sink group::begin_request(request_kind kind, std::uint64_t token, std::size_t capacity) {
    byte_sink payload;
    payload.reserve(msg::request_envelope::header_size + capacity);
    msg::request_envelope{kind, token}.write(payload);
    return payload;
}

PEERKIT_DECL void group::send(node_id const& to, byte_sink payload, time_limit timeout, response_handler on_response) {
    auto unwrap = [on_response = std::move(on_response)](result<bytes> const& outcome) {
        if (!outcome) return on_response(fail(outcome.error()));
        on_response(read_response(*outcome));
    };
    if (router_ && to != node_.id()) return router_->send(to, payload.take(), timeout, std::move(unwrap));
    node_.request(to, payload.take(), timeout, std::move(unwrap));
}

PEERKIT_DECL byte_sink group::begin_response(std::size_t capacity) {
    byte_sink payload;
    payload.reserve(msg::response_envelope::header_size + capacity);
    msg::response_envelope{}.write(payload);
    return payload;
}

PEERKIT_DECL byte_sink group::rejection(error const& reason) {
    if (reason == data_error::unavailable) return rejection({data_error::owners_changing, unavailable_detail});
    byte_sink payload;
    msg::response_envelope{static_cast<std::uint8_t>(reason.value()), reason.position()}.write(payload);
    return payload;
}

PEERKIT_DECL result<byte_view> group::read_response(byte_view payload) noexcept {
    auto const envelope = msg::response_envelope::parse(payload);
    if (!envelope) return fail(data_error::malformed);
    if (envelope->status == 0) return envelope->body;
    auto const reason = static_cast<data_error>(envelope->status);
    if (!is_response_status(reason)) return fail(data_error::malformed);
    if (reason == data_error::owners_changing && envelope->error_detail == unavailable_detail)
        return fail(data_error::unavailable);
    return fail(reason, envelope->error_detail);
}

PEERKIT_DECL std::uint64_t group::new_token(host& node) {
    // A snapshot revert rewinds the random number generator too.
    std::uint64_t const random = node.random() ^ word_hash::mixed(node.wall_clock());
    return std::max<std::uint64_t>(version_vector::first_writer_at(node.wall_clock()) | random >> 20U, 1);
}

PEERKIT_DECL bool group::allows(node_id const& member) const {
    return allowed_.empty() || member == node_.id() || std::ranges::binary_search(allowed_, member);
}

PEERKIT_DECL std::optional<group::participant> group::read_participant(node_id const& member) const {
    auto const known = allows(member) ? node_.find(member) : std::nullopt;
    if (!known || known->state == membership::member_state::left) return std::nullopt;

    // After a reopen, entries with the old and the new token coexist for a while. The newest entry decides.
    auto entries = node_.entries(entry_prefix(), member);
    std::ranges::sort(entries, std::greater{}, &host::entry::version);
    std::optional<participant> current;
    for (host::entry const& entry : entries) {
        auto const parsed = msg::participant_entry::parse(entry.value);
        if (!parsed || (known->session && known->session != parsed->session)) continue;
        if (!current) current = participant{parsed->token, known->state};
        if (parsed->token == current->token) current->parts.emplace_back(parsed->part.begin(), parsed->part.end());
    }
    return current;
}

PEERKIT_DECL bool group::refresh(node_id const& member) {
    auto current = read_participant(member);
    if (!current) return members_.erase(member) != 0;
    participant& known = members_[member];
    if (known == *current) return false;
    known = std::move(*current);
    return true;
}

PEERKIT_DECL void group::erase_stale_entries() {
    for (host::entry const& entry : node_.entries(entry_prefix(), node_.id())) {
        auto const parsed = msg::participant_entry::parse(entry.value);
        if (!parsed || parsed->token != token_) node_.erase(entry.key);
    }
}

} // namespace data::detail
PEERKIT_END_NAMESPACE

#endif
