// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of gossip/detail/detection/probe_list.hpp.
#ifndef PEERKIT_GOSSIP_IMPL_DETECTION_PROBE_LIST_IPP
#define PEERKIT_GOSSIP_IMPL_DETECTION_PROBE_LIST_IPP

#include <peerkit/gossip/detail/detection/probe_list.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

PEERKIT_DECL probe_list::probe_list(std::size_t most_relays) : most_relays_{most_relays} { running_.reserve(32); }

PEERKIT_DECL bool probe_list::room_for(probe_reason why, short_id asker) const noexcept {
    std::size_t all = 0, same = 0;
    for (running_probe const& r : running_) {
        if (r.why != why) continue;
        ++all;
        if (r.asker == asker) ++same;
    }
    switch (why) {
    case probe_reason::turn: return all == 0;
    case probe_reason::doubt: return all < most_doubts;
    case probe_reason::relay: return all < most_relays_;
    case probe_reason::check: return all < most_checks && same < most_per_asker;
    case probe_reason::measure: return all < most_measured;
    }
    return false;
}

PEERKIT_DECL bool probe_list::holds(probe_reason why, short_id asker, short_id subject) const noexcept {
    auto const same = [&](running_probe const& r) {
        return r.why == why && r.asker == asker && r.probe.active() && r.probe.subject_key() == subject;
    };
    return running_.find_if(same) != nullptr;
}

PEERKIT_DECL bool probe_list::holds_turn() const noexcept {
    auto const in_turn = [](running_probe const& r) { return r.why == probe_reason::turn && r.probe.active(); };
    return running_.find_if(in_turn) != nullptr;
}

PEERKIT_DECL void probe_list::add(running_probe const& made) {
    running_.push_back(made);
    next_ = std::min(next_, made.probe.next());
}

PEERKIT_DECL std::size_t probe_list::find(std::uint64_t nonce) const noexcept {
    std::size_t i = 0;
    while (i < running_.size() && !running_[i].probe.address_of(nonce)) ++i;
    return i;
}

PEERKIT_DECL std::size_t probe_list::find(short_id sender, std::uint64_t nonce) const noexcept {
    std::size_t const i = find(nonce);
    return i < running_.size() && running_[i].probe.answered_by(sender, nonce) ? i : running_.size();
}

PEERKIT_DECL void probe_list::remove(std::size_t i) noexcept {
    running_[i] = running_.back();
    running_.pop_back();
}

PEERKIT_DECL void probe_list::forget(short_id key) noexcept {
    running_.erase_if([&](running_probe const& r) { return r.asker == key || r.probe.subject_key() == key; });
    refresh();
}

PEERKIT_DECL void probe_list::keep_relays() noexcept {
    running_.erase_if([&](running_probe const& r) { return r.why != probe_reason::relay; });
    refresh();
}

PEERKIT_DECL void probe_list::clear() noexcept {
    running_.clear();
    next_ = never;
}

PEERKIT_DECL void probe_list::refresh() noexcept {
    next_ = never;
    for (running_probe const& r : running_) next_ = std::min(next_, r.probe.next());
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
