// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of node/detail/host_name_queue.hpp.
#ifndef PEERKIT_NODE_DETAIL_HOST_NAME_QUEUE_IPP
#define PEERKIT_NODE_DETAIL_HOST_NAME_QUEUE_IPP

#include <peerkit/node/detail/host_name_queue.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace node {

PEERKIT_DECL bool host_name_queue::add(ip_address const& address, time_point now) {
    if (address.is_loopback()) return true;
    for (entry const& e : entries_) {
        if (e.address == address) return true;
    }
    if (entries_.size() >= most_waiting) return false;
    entries_.push_back({address, now, 0, false});
    schedule();
    return true;
}

PEERKIT_DECL std::optional<ip_address> host_name_queue::ask(time_point now) {
    if (now < next_) return std::nullopt;
    for (std::size_t i = entries_.size(); i-- > 0;) {
        if (entries_[i].under_way && entries_[i].at <= now) end(i, true, now);
    }
    std::optional<ip_address> made;
    for (entry& e : entries_) {
        if (e.under_way || e.at > now || now < not_before_ || under_way() >= most_under_way) continue;
        e.under_way = true;
        e.at = saturating_add(now, patience);
        ++e.tries;
        not_before_ = saturating_add(now, gap);
        made = e.address;
        break;
    }
    schedule();
    return made;
}

PEERKIT_DECL bool host_name_queue::answered(ip_address const& address, bool try_later, time_point now) {
    for (std::size_t i = 0; i < entries_.size(); ++i) {
        if (!entries_[i].under_way || entries_[i].address != address) continue;
        end(i, try_later, now);
        schedule();
        return true;
    }
    return false;
}

PEERKIT_DECL std::size_t host_name_queue::under_way() const noexcept {
    std::size_t count = 0;
    for (entry const& e : entries_) count += e.under_way ? 1 : 0;
    return count;
}

PEERKIT_DECL void host_name_queue::end(std::size_t i, bool try_later, time_point now) {
    if (try_later && entries_[i].tries < most_tries) {
        entries_[i].under_way = false;
        entries_[i].at = saturating_add(now, try_again);
    } else {
        entries_.erase(entries_.begin() + static_cast<std::ptrdiff_t>(i));
    }
}

PEERKIT_DECL void host_name_queue::schedule() noexcept {
    bool const room = under_way() < most_under_way;
    next_ = never;
    for (entry const& e : entries_) {
        if (e.under_way)
            next_ = std::min(next_, e.at);
        else if (room)
            next_ = std::min(next_, std::max(e.at, not_before_));
    }
}

} // namespace node
PEERKIT_END_NAMESPACE

#endif
