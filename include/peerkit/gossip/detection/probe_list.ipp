// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Implementation of gossip/detection/probe_list.hpp.
#ifndef PEERKIT_GOSSIP_DETECTION_PROBE_LIST_IPP
#define PEERKIT_GOSSIP_DETECTION_PROBE_LIST_IPP

#include <peerkit/gossip/detection/probe_list.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

PEERKIT_DECL probe_list::probe_list(std::size_t max_indirect) : max_indirect_{max_indirect} { probes_.reserve(32); }

PEERKIT_DECL bool probe_list::can_add(probe_reason reason, short_id requester) const noexcept {
    std::size_t total = 0, from_requester = 0;
    for (running_probe const& r : probes_) {
        if (r.reason != reason) continue;
        ++total;
        if (r.requester == requester) ++from_requester;
    }
    switch (reason) {
    case probe_reason::periodic: return total == 0;
    case probe_reason::extra: return total < max_extra_probes;
    case probe_reason::indirect:
        return total < max_indirect_ && from_requester < std::max(max_indirect_ / 2, max_per_requester);
    case probe_reason::witness: return total < max_witness_probes && from_requester < max_per_requester;
    case probe_reason::rtt: return total < max_rtt_probes;
    }
    return false;
}

PEERKIT_DECL bool probe_list::contains(probe_reason reason, short_id requester, short_id subject) const noexcept {
    auto const matches = [&](running_probe const& r) {
        return r.reason == reason && r.requester == requester && r.probe.active() && r.probe.subject_key() == subject;
    };
    return probes_.find_if(matches) != nullptr;
}

PEERKIT_DECL bool probe_list::has_periodic() const noexcept {
    auto const is_periodic = [](running_probe const& r) {
        return r.reason == probe_reason::periodic && r.probe.active();
    };
    return probes_.find_if(is_periodic) != nullptr;
}

PEERKIT_DECL void probe_list::add(running_probe const& running) {
    probes_.push_back(running);
    next_ = std::min(next_, running.probe.next());
}

PEERKIT_DECL std::size_t probe_list::find(std::uint64_t nonce) const noexcept {
    std::size_t i = 0;
    while (i < probes_.size() && !probes_[i].probe.address_of(nonce)) ++i;
    return i;
}

PEERKIT_DECL std::size_t probe_list::find(short_id sender, std::uint64_t nonce) const noexcept {
    std::size_t const i = find(nonce);
    return i < probes_.size() && probes_[i].probe.answered_by(sender, nonce) ? i : probes_.size();
}

PEERKIT_DECL void probe_list::remove(std::size_t i) noexcept {
    probes_[i] = probes_.back();
    probes_.pop_back();
}

PEERKIT_DECL void probe_list::forget(short_id key) noexcept {
    probes_.erase_if([&](running_probe const& r) { return r.requester == key || r.probe.subject_key() == key; });
    update_deadline();
}

PEERKIT_DECL void probe_list::keep_only_indirect() noexcept {
    probes_.erase_if([&](running_probe const& r) { return r.reason != probe_reason::indirect; });
    update_deadline();
}

PEERKIT_DECL void probe_list::update_deadline() noexcept {
    next_ = never;
    for (running_probe const& r : probes_) next_ = std::min(next_, r.probe.next());
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
