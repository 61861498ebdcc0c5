// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of node/key_rotation.hpp.
#ifndef PEERKIT_NODE_DETAIL_KEY_ROTATION_IPP
#define PEERKIT_NODE_DETAIL_KEY_ROTATION_IPP

#include <peerkit/node/key_rotation.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace node {

PEERKIT_DECL key_rotation::key_rotation(options const& config, time_point now)
    : options_{config}, step_started_{now}, last_member_added_{now} {}

PEERKIT_DECL void key_rotation::see(std::span<member const> members, time_point now) {
    for (auto& [id, status] : members_) status.is_listed = false;
    for (member const& current : members) {
        auto const [position, is_new] = members_.try_emplace(current.id);
        member_status& status = position->second;
        if (is_new) last_member_added_ = now;
        // A member that could not store its keys comes back with its old ones.
        bool const may_have_lost_keys =
            status.run != current.run || (!current.alive && status.keys && !status.keys->stored);
        if (may_have_lost_keys) status.keys.reset();
        if (status.run != current.run || (current.alive && !status.alive)) status.retry_at = now;
        status.run = current.run;
        status.alive = current.alive;
        status.is_listed = true;
    }
    std::erase_if(members_, [](auto const& item) { return !item.second.is_listed; });
}

PEERKIT_DECL void key_rotation::on_answer(node_id const& from, result<wire::key_answer> const& answer, time_point now) {
    auto const found = members_.find(from);
    if (found == members_.end()) return;
    member_status& status = found->second;
    status.is_in_flight = false;
    status.retry_at = now + std::chrono::seconds{1};
    if (!answer) return;
    using enum wire::key_status;
    wire::key_status const code = answer->status;
    status.refused = code != done && code != changed_since && code != unreadable && code != busy;
    if (status.refused && code != nothing_in_common) {
        status.keys.reset();
        return;
    }
    status.keys = *answer;
    if (code == done || code == changed_since) status.retry_at = now;
    // A third key means that another rotation is in progress. Abort while no member has been told to switch.
    if (step_ > step::opening) return;
    for (std::uint32_t const key : {answer->held.seals, answer->held.opens}) {
        if (key == options_.old_key || key == options_.new_key) continue;
        third_ = {from, key};
        step_ = step::other_change;
    }
}

PEERKIT_DECL void key_rotation::next(time_point now, std::vector<request>& out) {
    advance(now);
    if (ended()) return;
    std::size_t in_flight = 0;
    for (auto const& [id, status] : members_) in_flight += status.is_in_flight ? 1 : 0;
    for (auto& [id, status] : members_) {
        if (in_flight == max_in_flight) return;
        if (!status.alive || status.is_in_flight || status.retry_at > now) continue;
        if (status.keys && has_reached(status.keys->held, step_)) continue;
        request outgoing{id, {}, {}, std::nullopt};
        if (status.keys) {
            outgoing.held = status.keys->held;
            outgoing.address = status.keys->address;
            outgoing.wanted = next_keys(outgoing.held);
        }
        out.push_back(outgoing);
        status.is_in_flight = true;
        ++in_flight;
    }
}

PEERKIT_DECL bool key_rotation::has_reached(wire::key_ids held, step target) const noexcept {
    bool const has_new = held.has(options_.new_key);
    switch (target) {
    case step::asking: return true;
    case step::opening: return has_new && held.has(options_.old_key);
    case step::sealing: return held.seals == options_.new_key;
    default: return held == wire::key_ids{options_.new_key, options_.new_key};
    }
}

/// Returns the keys that a member should hold next. Its current encryption key is never removed in a single change.
PEERKIT_DECL wire::key_ids key_rotation::next_keys(wire::key_ids held) const noexcept {
    std::uint32_t const old_key = options_.old_key, new_key = options_.new_key;
    if (step_ == step::opening && held.seals != new_key) return {old_key, new_key};
    if (step_ == step::removing && held.has(new_key)) return {new_key, new_key};
    return {new_key, old_key};
}

PEERKIT_DECL bool key_rotation::is_awaited(member_status const& status) const noexcept {
    if (status.is_skipped || ended()) return false;
    if (step_ == step::asking) return status.alive && !status.keys && !status.refused;
    return !status.keys || !has_reached(status.keys->held, step_);
}

PEERKIT_DECL key_rotation::outcome key_rotation::outcome_of(member_status const& status) const noexcept {
    if (status.keys && has_reached(status.keys->held, step::removing))
        return status.keys->stored ? outcome::followed : outcome::not_stored;
    if (!status.alive) return outcome::away;
    return status.refused ? outcome::refused : outcome::unanswered;
}

/// Whether there are other members, but none of them has completed the current step.
PEERKIT_DECL bool key_rotation::has_no_followers() const noexcept {
    for (auto const& [id, status] : members_) {
        if (id != options_.self && status.keys && has_reached(status.keys->held, step_)) return false;
    }
    return members_.size() > 1;
}

PEERKIT_DECL void key_rotation::advance(time_point now) {
    if (ended()) return;
    bool is_waiting = false;
    for (auto const& [id, status] : members_) is_waiting = is_waiting || is_awaited(status);
    duration const timeout = step_ == step::asking ? query_timeout : options_.patience;
    if (is_waiting && now - step_started_ < timeout) return;
    if (step_ == step::asking && now - last_member_added_ < settle_time) return;
    // Switching keys alone would cut this node off from the cluster.
    if (step_ <= step::opening && has_no_followers()) {
        step_ = step::nobody_follows;
        return;
    }
    if (step_ != step::asking) {
        for (auto& [id, status] : members_) status.is_skipped = status.is_skipped || is_awaited(status);
    }
    step_ = static_cast<step>(static_cast<std::uint8_t>(step_) + 1);
    step_started_ = now;
}

PEERKIT_DECL std::string_view to_string(key_rotation::outcome value) noexcept {
    switch (value) {
    case key_rotation::outcome::followed: return "followed";
    case key_rotation::outcome::not_stored: return "not stored";
    case key_rotation::outcome::refused: return "refused";
    case key_rotation::outcome::unanswered: return "unanswered";
    case key_rotation::outcome::away: return "away";
    }
    return "unknown";
}

} // namespace node
PEERKIT_END_NAMESPACE

#endif
