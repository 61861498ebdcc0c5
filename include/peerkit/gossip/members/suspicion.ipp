// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/suspicion.hpp.
#ifndef PEERKIT_GOSSIP_MEMBERS_SUSPICION_IPP
#define PEERKIT_GOSSIP_MEMBERS_SUSPICION_IPP

#include <peerkit/gossip/suspicion.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace membership {

PEERKIT_DECL time_point suspicion::due() const noexcept {
    return std::max(not_before,
                    deadline - bounds.look_gap * static_cast<duration::rep>(to_look() ? bounds.looks - looked : 0));
}

PEERKIT_DECL bool suspicion::add(short_id accuser) noexcept {
    auto const last = accusers.begin() + accuser_count;
    auto const at = std::lower_bound(accusers.begin(), last, accuser);
    if (accuser_count == accusers.size() || (accuser_count != 0 && accuser_count > bounds.confirmations)) return false;
    if (at != last && *at == accuser) return false;
    std::move_backward(at, last, last + 1);
    *at = accuser;
    ++accuser_count;
    deadline = std::min(deadline, saturating_add(start, bounds.after(accuser_count - 1U)));
    return true;
}

PEERKIT_DECL bool suspicion::remove(short_id accuser) noexcept {
    auto const last = accusers.begin() + accuser_count;
    auto const at = std::find(accusers.begin(), last, accuser);
    if (at == last || accuser_count == 1) return false;
    std::move(at + 1, last, at);
    --accuser_count;
    deadline = saturating_add(start, bounds.after(accuser_count - 1U));
    return true;
}

PEERKIT_DECL suspicion_set::suspicion_set(std::size_t max) : max_{std::min<std::size_t>(max, member::max_suspicions)} {
    running_.reserve(std::min<std::size_t>(max, 32));
}

PEERKIT_DECL void suspicion_set::start(member_table& table, slot subject, std::span<short_id const> accusers,
                                       suspicion_time bounds, time_point now) {
    if (full() || accusers.empty()) return;
    suspicion made;
    made.subject = subject;
    made.start = now;
    made.bounds = bounds;
    for (short_id const accuser : accusers) made.add(accuser);
    table[subject].suspicion = static_cast<std::uint16_t>(running_.size());
    running_.push_back(made);
    next_ = std::min(next_, made.due());
}

PEERKIT_DECL unsigned suspicion_set::confirm(member_table const& table, slot subject,
                                             std::span<short_id const> accusers) noexcept {
    suspicion& s = running_[table[subject].suspicion];
    unsigned added = 0;
    for (short_id const accuser : accusers) added += s.add(accuser) ? 1U : 0U;
    next_ = std::min(next_, s.due());
    return added;
}

PEERKIT_DECL void suspicion_set::looked(member_table const& table, slot subject, time_point now) noexcept {
    suspicion& s = running_[table[subject].suspicion];
    ++s.looked;
    s.not_before = saturating_add(now, s.bounds.look_gap);
    refresh();
}

PEERKIT_DECL void suspicion_set::answered(member_table const& table, slot subject, time_point now) noexcept {
    suspicion& s = running_[table[subject].suspicion];
    s.looked = 0;
    ++s.answers;
    s.not_before = saturating_add(now, s.bounds.shortest);
    refresh();
}

PEERKIT_DECL void suspicion_set::defer(member_table const& table, slot subject, time_point until) noexcept {
    suspicion& s = running_[table[subject].suspicion];
    s.not_before = std::max(s.not_before, until);
    refresh();
}

PEERKIT_DECL void suspicion_set::hurry(member_table const& table, slot subject) noexcept {
    suspicion& s = running_[table[subject].suspicion];
    s.deadline = std::min(s.deadline, saturating_add(s.start, s.bounds.shortest));
    next_ = std::min(next_, s.due());
}

PEERKIT_DECL void suspicion_set::shorten(member_table const& table, slot subject,
                                         suspicion_time const& bounds) noexcept {
    suspicion& s = running_[table[subject].suspicion];
    bool const was_earliest = s.due() == next_;
    s.bounds.look_gap = std::min(s.bounds.look_gap, bounds.look_gap);
    s.bounds.shortest = std::min(s.bounds.shortest, bounds.shortest);
    s.bounds.longest = std::min(s.bounds.longest, bounds.longest);
    s.deadline = std::min(s.deadline, saturating_add(s.start, s.bounds.after(s.accuser_count - 1U)));
    next_ = std::min(next_, s.due());
    if (was_earliest && s.due() > next_) refresh(); // probes with shorter gaps begin later
}

PEERKIT_DECL void suspicion_set::stop(member_table& table, slot subject) noexcept {
    bool const runs = table[subject].has_suspicion();
    std::uint16_t const at = std::exchange(table[subject].suspicion, member::no_suspicion);
    if (!runs) return;
    bool const earliest = running_[at].due() == next_;
    if (at + std::size_t{1} != running_.size()) {
        running_[at] = running_.back();
        table[running_[at].subject].suspicion = at;
    }
    running_.pop_back();
    if (earliest) refresh();
}

PEERKIT_DECL slot suspicion_set::expired(time_point now) const noexcept {
    if (next_ > now) return no_slot;
    for (suspicion const& s : running_) {
        if (s.due() <= now) return s.subject;
    }
    return no_slot;
}

PEERKIT_DECL slot suspicion_set::withdraw(short_id accuser) noexcept {
    slot alone = no_slot;
    for (suspicion& s : running_) {
        if (!s.remove(accuser) && s.accuser_count == 1 && s.accusers[0] == accuser) alone = s.subject;
    }
    refresh();
    return alone;
}

PEERKIT_DECL void suspicion_set::postpone(duration gap) noexcept {
    for (suspicion& s : running_) {
        s.start = saturating_add(s.start, gap);
        s.deadline = saturating_add(s.deadline, gap);
        s.not_before = saturating_add(s.not_before, gap);
    }
    refresh();
}

PEERKIT_DECL int suspicion_set::check_invariants(member_table const& table) const noexcept {
    time_point earliest = never;
    for (std::uint32_t i = 0; i < running_.size(); ++i) {
        if (table[running_[i].subject].suspicion != i) return 11;
        if (table[running_[i].subject].state != member_state::suspect) return 12;
        earliest = std::min(earliest, running_[i].due());
    }
    if (table.count(member_state::suspect) != running_.size()) return 12;
    if (earliest != next_) return 13;
    return running_.size() > max_ ? 14 : 0;
}

PEERKIT_DECL void suspicion_set::refresh() noexcept {
    next_ = never;
    for (suspicion const& s : running_) next_ = std::min(next_, s.due());
}

} // namespace membership
PEERKIT_END_NAMESPACE

#endif
