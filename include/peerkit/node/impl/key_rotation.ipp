// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of node/key_rotation.hpp.
#ifndef PEERKIT_NODE_IMPL_KEY_ROTATION_IPP
#define PEERKIT_NODE_IMPL_KEY_ROTATION_IPP

#include <peerkit/node/key_rotation.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace node {

PEERKIT_DECL key_rotation::key_rotation(options const& chosen, time_point now)
    : options_{chosen}, since_{now}, last_new_{now} {}

PEERKIT_DECL void key_rotation::see(std::span<member const> all, time_point now) {
    for (auto& [id, r] : rows_) r.listed = false;
    for (member const& m : all) {
        auto const [at, is_new] = rows_.try_emplace(m.id);
        row& r = at->second;
        if (is_new) last_new_ = now;
        // A member that did not store its keys has others when it comes back.
        bool const forgets = r.run != m.run || (!m.alive && r.has && !r.has->stored);
        if (forgets) r.has.reset();
        if (r.run != m.run || (m.alive && !r.alive)) r.next_try = now;
        r.run = m.run;
        r.alive = m.alive;
        r.listed = true;
    }
    std::erase_if(rows_, [](auto const& one) { return !one.second.listed; });
}

PEERKIT_DECL void key_rotation::on_answer(node_id const& from, result<wire::key_answer> const& answer, time_point now) {
    auto const found = rows_.find(from);
    if (found == rows_.end()) return;
    row& r = found->second;
    r.asked = false;
    r.next_try = now + std::chrono::seconds{1};
    if (!answer) return;
    using enum wire::key_status;
    wire::key_status const said = answer->status;
    r.refused = said != done && said != changed_since && said != unreadable && said != busy;
    if (r.refused && said != nothing_in_common) {
        r.has.reset();
        return;
    }
    r.has = *answer;
    if (said == done || said == changed_since) r.next_try = now;
    if (step_ > step::opening) return;
    for (std::uint32_t const key : {answer->held.seals, answer->held.opens}) {
        if (key == options_.old_key || key == options_.new_key) continue;
        third_ = {from, key};
        step_ = step::other_change;
    }
}

PEERKIT_DECL void key_rotation::next(time_point now, std::vector<request>& out) {
    go_on(now);
    if (ended()) return;
    std::size_t under_way = 0;
    for (auto const& [id, r] : rows_) under_way += r.asked ? 1 : 0;
    for (auto& [id, r] : rows_) {
        if (under_way == most_asked) return;
        if (!r.alive || r.asked || r.next_try > now) continue;
        if (r.has && has_reached(r.has->held, step_)) continue;
        request made{id, {}, {}, std::nullopt};
        if (r.has) {
            made.held = r.has->held;
            made.address = r.has->address;
            made.wanted = wanted_of(made.held);
        }
        out.push_back(made);
        r.asked = true;
        ++under_way;
    }
}

PEERKIT_DECL bool key_rotation::has_reached(wire::key_ids held, step which) const noexcept {
    bool const has_new = held.has(options_.new_key);
    switch (which) {
    case step::asking: return true;
    case step::opening: return has_new && held.has(options_.old_key);
    case step::sealing: return held.seals == options_.new_key;
    default: return held == wire::key_ids{options_.new_key, options_.new_key};
    }
}

/// The keys that a member with `held` is to have next. It never loses the key that it seals with at once.
PEERKIT_DECL wire::key_ids key_rotation::wanted_of(wire::key_ids held) const noexcept {
    std::uint32_t const old_key = options_.old_key, new_key = options_.new_key;
    if (step_ == step::opening && held.seals != new_key) return {old_key, new_key};
    if (step_ == step::removing && held.has(new_key)) return {new_key, new_key};
    return {new_key, old_key};
}

PEERKIT_DECL bool key_rotation::holds_up(row const& r) const noexcept {
    if (r.left_behind || ended()) return false;
    if (step_ == step::asking) return r.alive && !r.has && !r.refused;
    return !r.has || !has_reached(r.has->held, step_);
}

PEERKIT_DECL key_rotation::outcome key_rotation::outcome_of(row const& r) const noexcept {
    if (r.has && has_reached(r.has->held, step::removing))
        return r.has->stored ? outcome::followed : outcome::not_stored;
    if (!r.alive) return outcome::away;
    return r.refused ? outcome::refused : outcome::unanswered;
}

/// Whether there are other members, and none of them has got as far as the present step.
PEERKIT_DECL bool key_rotation::is_alone() const noexcept {
    for (auto const& [id, r] : rows_) {
        if (id != options_.self && r.has && has_reached(r.has->held, step_)) return false;
    }
    return rows_.size() > 1;
}

PEERKIT_DECL void key_rotation::go_on(time_point now) {
    if (ended()) return;
    bool waits = false;
    for (auto const& [id, r] : rows_) waits = waits || holds_up(r);
    duration const patience = step_ == step::asking ? time_to_ask : options_.patience;
    if (waits && now - since_ < patience) return;
    if (step_ == step::asking && now - last_new_ < settling) return;
    if (step_ <= step::opening && is_alone()) {
        step_ = step::nobody_follows;
        return;
    }
    if (step_ != step::asking) {
        for (auto& [id, r] : rows_) r.left_behind = r.left_behind || holds_up(r);
    }
    step_ = static_cast<step>(static_cast<std::uint8_t>(step_) + 1);
    since_ = now;
}

PEERKIT_DECL std::string_view to_string(key_rotation::outcome what) noexcept {
    switch (what) {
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
