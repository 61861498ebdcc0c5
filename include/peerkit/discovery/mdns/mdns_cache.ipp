// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of discovery/mdns/mdns_cache.hpp.
#ifndef PEERKIT_DISCOVERY_MDNS_MDNS_CACHE_IPP
#define PEERKIT_DISCOVERY_MDNS_MDNS_CACHE_IPP

#include <peerkit/discovery/mdns/mdns_cache.hpp>

#include <peerkit/core/detail/ascii.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace discovery {

PEERKIT_DECL void mdns_cache::take(wire::dns_message_view const& message, mdns_origin const& origin, time_point now,
                                   time_point ask_at, std::uint16_t later) {
    // An answer may stand behind what it makes meaningful: instances first, then where they are, then addresses.
    using wire::dns_type;
    ask_at_ = ask_at;
    later_ = later;
    each(message, [&](wire::dns_record const& r) {
        if (r.type == dns_type::ptr) take_pointer(r, origin, now);
    });
    each(message, [&](wire::dns_record const& r) {
        if (r.type == dns_type::srv) take_service(r, origin, now);
        if (r.type == dns_type::txt) take_text(r, origin, now);
    });
    each(message, [&](wire::dns_record const& r) {
        if (r.type == dns_type::a || r.type == dns_type::aaaa) take_address(r, origin, now);
    });
}

PEERKIT_DECL void mdns_cache::expire(time_point now) {
    for (key const& due : due_by(now)) {
        if (auto const at = found_.find(due); has_ended(at->second, now))
            erase(at);
        else
            reschedule(at);
    }
}

PEERKIT_DECL void mdns_cache::keep_only(std::vector<std::uint32_t> const& interfaces) {
    for (auto at = found_.begin(); at != found_.end();) {
        bool const stays = std::find(interfaces.begin(), interfaces.end(), at->first.first) != interfaces.end();
        at = stays ? std::next(at) : erase(at);
    }
}

PEERKIT_DECL time_point mdns_cache::next_deadline() const noexcept {
    return schedule_.empty() ? never : schedule_.begin()->first;
}

PEERKIT_DECL std::vector<service_instance> mdns_cache::instances(time_point now, std::size_t most) const {
    std::map<std::string_view, service_instance> by_name;
    for (auto const& [where, one] : found_) {
        if (!one.pointer.lives(now) || !one.service.lives(now) || one.port == 0) continue;
        duration left = std::min(one.pointer.left(now), one.service.left(now));
        std::vector<ip_address> addresses;
        duration longest{};
        for (known_address const& a : one.addresses) {
            if (!a.good.lives(now)) continue;
            addresses.push_back(a.address);
            longest = std::max(longest, a.good.left(now));
        }
        if (addresses.empty()) continue;
        left = std::min(left, longest);
        if (by_name.size() == most && by_name.count(where.second) == 0) continue;
        auto const [at, fresh] = by_name.try_emplace(where.second);
        service_instance& made = at->second;
        if (fresh) made = {one.label, one.host.to_string(), one.port, {}, one.text, left};
        made.time_to_live = std::max(made.time_to_live, left);
        for (ip_address const& a : addresses) {
            bool const seen = std::find(made.addresses.begin(), made.addresses.end(), a) != made.addresses.end();
            if (!seen) made.addresses.push_back(a);
        }
    }
    std::vector<service_instance> all;
    all.reserve(by_name.size());
    for (auto& [name, made] : by_name) all.push_back(std::move(made));
    return all;
}

PEERKIT_DECL bool mdns_cache::has_all_places() const noexcept {
    return std::all_of(found_.begin(), found_.end(),
                       [](auto const& one) { return one.second.port != 0 && !one.second.addresses.empty(); });
}

PEERKIT_DECL time_point mdns_cache::life::end() const noexcept {
    return length == duration::zero() ? time_point::min() : saturating_add(since, length);
}

PEERKIT_DECL duration mdns_cache::life::left(time_point now) const noexcept {
    return lives(now) ? end() - now : duration::zero();
}

PEERKIT_DECL time_point mdns_cache::life::refresh() const noexcept {
    if (length <= goodbye_delay || asked == refresh_percent.size()) return never;
    return saturating_add(since, length / 100 * refresh_percent[asked] + length / 50 / 0x10000 * later);
}

PEERKIT_DECL void mdns_cache::life::end_by(time_point at) noexcept {
    if (end() <= at) return;
    length = at > since ? at - since : duration{1};
    asked = refresh_percent.size();
}

PEERKIT_DECL mdns_cache::key mdns_cache::key_of(std::uint32_t nic, std::string_view label) {
    return {nic, peerkit::detail::to_lower(std::string{label})};
}

PEERKIT_DECL mdns_cache::key mdns_cache::key_of(std::uint32_t nic, wire::dns_name const& host) {
    return key_of(nic, as_text(host.bytes())); // a label's length is at most 63, so it is never taken for a letter
}

PEERKIT_DECL mdns_cache::position mdns_cache::erase(position at) {
    auto const& [where, one] = *at;
    schedule_.erase({one.scheduled, where});
    by_host_.erase({key_of(where.first, one.host), where.second});
    return found_.erase(at);
}

PEERKIT_DECL void mdns_cache::renew(life& one, std::uint32_t seconds, time_point now) {
    if (seconds == 0) {
        one.end_by(saturating_add(now, goodbye_delay));
        return;
    }
    one = {now, std::min(std::chrono::seconds{seconds}, longest_life), 0, later_};
}

PEERKIT_DECL mdns_cache::position mdns_cache::find(wire::dns_name_view instance, std::uint32_t nic) {
    std::string_view label;
    return instance.is_child_of(service_, label) ? found_.find(key_of(nic, label)) : found_.end();
}

PEERKIT_DECL void mdns_cache::take_pointer(wire::dns_record const& r, mdns_origin const& origin, time_point now) {
    std::string_view label;
    auto const target = r.target();
    if (!target || !(r.name == service_) || !target->is_child_of(service_, label)) return;
    key const k = key_of(origin.nic, label);
    auto at = found_.find(k);
    if (at == found_.end()) {
        if (r.time_to_live == 0) return;
        if (found_.size() >= limits_.max_instances && !evict_incomplete()) return;
        at = found_.try_emplace(k).first;
        at->second.label = label;
        changed_ = now;
        at->second.next_ask = ask_at_;
    }
    renew(at->second.pointer, r.time_to_live, now);
    reschedule(at);
}

PEERKIT_DECL bool mdns_cache::evict_incomplete() {
    auto const at = std::find_if(found_.begin(), found_.end(), [](auto const& one) { return one.second.port == 0; });
    if (at == found_.end()) return false;
    erase(at);
    return true;
}

PEERKIT_DECL void mdns_cache::take_service(wire::dns_record const& r, mdns_origin const& origin, time_point now) {
    auto const at = find(r.name, origin.nic);
    auto const is = r.service();
    if (at == found_.end() || !is) return;
    entry* const one = &at->second;
    bool const same = one->service.lives(now) && one->port == is->port && one->host == is->target;
    // A goodbye for something else than what is known says nothing.
    if (r.time_to_live == 0 && !same) return;
    if (!same) {
        if (!(one->host == is->target)) one->addresses.clear();
        changed_ = now;
        one->port = is->port;
        by_host_.erase({key_of(origin.nic, one->host), at->first.second});
        one->host = wire::dns_name{is->target};
        by_host_.emplace(key_of(origin.nic, one->host), at->first.second);
        look_soon(*one, now);
    }
    renew(one->service, r.time_to_live, now);
    reschedule(at);
}

PEERKIT_DECL void mdns_cache::take_text(wire::dns_record const& r, mdns_origin const& origin, time_point now) {
    auto const at = find(r.name, origin.nic);
    if (at == found_.end() || r.data().size() > limits_.max_text) return;
    entry* const one = &at->second;
    if (r.time_to_live != 0) {
        one->text.clear();
        auto strings = r.strings();
        for (std::string_view text; strings.next(text);) {
            if (!text.empty() && text.front() != '=') one->text.emplace_back(text);
        }
    }
    renew(one->texts, r.time_to_live, now);
    reschedule(at);
}

PEERKIT_DECL void mdns_cache::take_address(wire::dns_record const& r, mdns_origin const& origin, time_point now) {
    ip_address const address = r.address();
    if (!address || address.is_unspecified() || address.is_multicast()) return;
    if (address.is_loopback() && !origin.loopback) return;
    key const host = key_of(origin.nic, wire::dns_name{r.name});
    for (auto listed = by_host_.lower_bound({host, {}}); listed != by_host_.end() && listed->first == host; ++listed) {
        auto const at = found_.find({origin.nic, listed->second});
        if (at->second.port == 0) continue;
        renew_address(at->second, r, now);
        reschedule(at);
    }
}

PEERKIT_DECL void mdns_cache::renew_address(entry& one, wire::dns_record const& r, time_point now) {
    ip_address const address = r.address();
    if (r.flushes_cache() && r.time_to_live != 0) {
        // What was not said again within a second is no longer true (RFC 6762, 10.2).
        for (known_address& other : one.addresses) {
            bool const old = saturating_add(other.good.since, goodbye_delay) < now;
            if (other.address.family() == address.family() && old)
                other.good.end_by(saturating_add(now, goodbye_delay));
        }
    }
    auto known = std::find_if(one.addresses.begin(), one.addresses.end(),
                              [&](known_address const& a) { return a.address == address; });
    if (known == one.addresses.end()) {
        if (r.time_to_live == 0 || one.addresses.size() == limits_.max_addresses) return;
        changed_ = now;
        known = one.addresses.insert(known, {address, {}});
    }
    renew(known->good, r.time_to_live, now);
}

PEERKIT_DECL void mdns_cache::reschedule(position at) {
    auto& [where, one] = *at;
    time_point const due = deadline(one);
    if (due == one.scheduled) return;
    schedule_.erase({one.scheduled, where});
    schedule_.emplace(due, where);
    one.scheduled = due;
}

PEERKIT_DECL std::vector<mdns_cache::key> mdns_cache::due_by(time_point now) const {
    std::vector<key> due;
    for (auto at = schedule_.begin(); at != schedule_.end() && at->first <= now; ++at) due.push_back(at->second);
    std::sort(due.begin(), due.end());
    return due;
}

PEERKIT_DECL bool mdns_cache::has_ended(entry& one, time_point now) {
    if (!one.pointer.lives(now)) return true;
    if (one.service.length != duration::zero() && !one.service.lives(now)) {
        one.service = {};
        one.port = 0;
        one.addresses.clear();
        look_soon(one, now);
    }
    std::size_t const gone = std::erase_if(one.addresses, [now](known_address const& a) { return !a.good.lives(now); });
    if (gone != 0 && one.addresses.empty()) look_soon(one, now);
    if (one.texts.length != duration::zero() && !one.texts.lives(now)) {
        one.texts = {};
        one.text.clear();
        look_soon(one, now);
    }
    return false;
}

PEERKIT_DECL void mdns_cache::look_soon(entry& one, time_point now) {
    one.ask_interval = first_interval;
    one.next_ask = std::min(one.next_ask, saturating_add(now, std::chrono::milliseconds{100}));
}

PEERKIT_DECL bool mdns_cache::is_complete(entry const& one) noexcept {
    return one.port != 0 && !one.addresses.empty() && one.texts.length != duration::zero();
}

PEERKIT_DECL time_point mdns_cache::deadline(entry const& one) noexcept {
    time_point first = std::min(one.pointer.end(), one.pointer.refresh());
    if (!is_complete(one)) first = std::min(first, one.next_ask);
    for (life const* const l : {&one.service, &one.texts}) {
        if (l->length != duration::zero()) first = std::min({first, l->end(), l->refresh()});
    }
    for (known_address const& a : one.addresses) first = std::min({first, a.good.end(), a.good.refresh()});
    return first;
}

PEERKIT_DECL bool mdns_cache::asks_again(life& one, time_point now) noexcept {
    if (one.length == duration::zero() || now < one.refresh() || !one.lives(now)) return false;
    while (one.refresh() <= now) ++one.asked;
    return true;
}

} // namespace discovery

PEERKIT_END_NAMESPACE

#endif
