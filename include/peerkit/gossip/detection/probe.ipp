// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/detection/probe.hpp.
#ifndef PEERKIT_GOSSIP_DETECTION_PROBE_IPP
#define PEERKIT_GOSSIP_DETECTION_PROBE_IPP

#include <peerkit/gossip/detection/probe.hpp>

#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

PEERKIT_DECL void probe::begin(membership::slot subject, short_id key, std::uint64_t nonce,
                               membership::address_book::endpoints const& where, probe_plan const& plan,
                               time_point now) noexcept {
    *this = probe{};
    active_ = true;
    subject_ = subject;
    key_ = key;
    nonce_ = nonce;
    where_ = where;
    if (where_.size == 0) where_.size = 1; // an empty one: nothing is sent there
    plan_ = plan;
    begun_ = now;
}

PEERKIT_DECL std::uint64_t probe::nonce_at(std::size_t i) const noexcept {
    return nonce_ ^ std::uint64_t{i} << 1U ^ std::uint64_t{tries_ == 0 ? 0U : tries_ - 1U} << 4U;
}

PEERKIT_DECL std::optional<ip_endpoint> probe::next_dial() noexcept {
    return dialled_ < where_.size ? std::optional{where_.where[dialled_++]} : std::nullopt;
}

PEERKIT_DECL void probe::postpone(duration gap) noexcept {
    if (!std::exchange(was_paused_, true)) gap += plan_.retry;
    begun_ = saturating_add(begun_, gap);
    asked_last_ = saturating_add(asked_last_, gap);
}

PEERKIT_DECL void probe::nack() noexcept {
    if (nacks_ < asked_) ++nacks_;
}

PEERKIT_DECL bool probe::ask(short_id helper) noexcept {
    if (asked_ == helpers_.size() || was_asked(helper)) return false;
    helpers_[asked_++] = helper;
    return true;
}

PEERKIT_DECL bool probe::was_asked(short_id helper) const noexcept {
    auto const last = helpers_.begin() + asked_;
    return std::find(helpers_.begin(), last, helper) != last;
}

PEERKIT_DECL bool probe::unreachable() const noexcept {
    return unreachable_ == (1U << where_.size) - 1U && dials_refused_ >= where_.size;
}

PEERKIT_DECL time_point probe::verdict_at() const noexcept {
    if (unreachable()) return asked_last_ + plan_.retry;
    return std::max(begun_ + plan_.verdict_after, asked_last_ + (plan_.verdict_after - plan_.helpers_again));
}

PEERKIT_DECL std::optional<std::size_t> probe::address_of(std::uint64_t nonce) const noexcept {
    std::uint64_t const difference = nonce ^ nonce_;
    std::uint64_t const i = difference >> 1U & 7U;
    if (!active_ || (difference & 1U) != 0 || i >= where_.size) return std::nullopt;
    if (difference >> 4U >= std::max<std::uint64_t>(tries_, 1)) return std::nullopt;
    return static_cast<std::size_t>(i);
}

PEERKIT_DECL std::optional<std::size_t> probe::answered_by(short_id sender, std::uint64_t nonce) const noexcept {
    auto const found = address_of(nonce);
    return found && (sender == key_ || (nonce == nonce_ && was_asked(sender))) ? found : std::nullopt;
}

PEERKIT_DECL std::optional<duration> probe::under_way(std::uint64_t nonce, time_point now) const noexcept {
    std::uint64_t const which = ping_number(nonce_, nonce);
    if (was_paused_ || which >= std::min<std::size_t>(tries_, sent_.size())) return std::nullopt;
    return now - sent_[static_cast<std::size_t>(which)];
}

PEERKIT_DECL void probe::on_unreachable(ip_endpoint const& where, time_point now) noexcept {
    std::uint8_t const before = unreachable_;
    for (std::size_t i = 0; i < where_.size; ++i) {
        if (where_.where[i] == where) unreachable_ = static_cast<std::uint8_t>(unreachable_ | 1U << i);
    }
    if (!active_ || unreachable_ == before) return;
    std::uint8_t const tries = std::max<std::uint8_t>(tries_, 1);
    if (unreachable_ == (1U << where_.size) - 1U) {
        // The witnesses, who are asked next, do the same as helpers.
        plan_.tries = tries;
        plan_.waves = std::max<std::uint8_t>(waves_, 1);
        plan_.helpers = 0;
        begun_ = std::min(begun_, now - plan_.helpers_after);
    } else if (tries < plan_.tries) {
        begun_ = std::min(begun_, now - plan_.retry * tries);
    }
}

PEERKIT_DECL probe_step probe::due(time_point now) noexcept {
    if (!active_) return probe_step::wait;
    duration const elapsed = now - begun_;
    if (tries_ < plan_.tries && elapsed >= plan_.retry * tries_) {
        if (tries_ < sent_.size()) sent_[tries_] = now;
        ++tries_;
        return probe_step::ping;
    }
    if (waves_ < plan_.waves && elapsed >= (waves_ == 0 ? plan_.helpers_after : plan_.helpers_again)) {
        ++waves_;
        asked_last_ = now;
        return probe_step::ask;
    }
    if (now < verdict_at()) return probe_step::wait;
    active_ = false;
    return probe_step::verdict;
}

PEERKIT_DECL time_point probe::next() const noexcept {
    if (!active_) return never;
    if (tries_ == plan_.tries && waves_ == plan_.waves) return verdict_at();
    duration after = plan_.verdict_after;
    if (tries_ < plan_.tries) after = std::min(after, plan_.retry * tries_);
    if (waves_ < plan_.waves) after = std::min(after, waves_ == 0 ? plan_.helpers_after : plan_.helpers_again);
    return begun_ + after;
}

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
