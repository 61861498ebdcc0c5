// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of discovery/detail/host_lookups.hpp.
#ifndef PEERKIT_DISCOVERY_DETAIL_HOST_LOOKUPS_IPP
#define PEERKIT_DISCOVERY_DETAIL_HOST_LOOKUPS_IPP

#include <peerkit/discovery/detail/host_lookups.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace discovery {

PEERKIT_DECL bool known_host::has(ip_address const& address) const noexcept {
    return std::find(addresses.begin(), addresses.end(), address) != addresses.end();
}

PEERKIT_DECL result<ip_address> host_lookups::address_in(std::string_view name) noexcept {
    if (name.ends_with('.')) name.remove_suffix(1);
    return ip_address::parse(name);
}

PEERKIT_DECL void host_lookups::assign(std::vector<known_host> hosts) {
    auto const before = [](known_host const& a, known_host const& b) {
        return std::tie(a.name, a.port) < std::tie(b.name, b.port);
    };
    std::sort(hosts_.begin(), hosts_.end(), before);
    for (known_host& host : hosts) {
        auto const old = std::lower_bound(hosts_.begin(), hosts_.end(), host, before);
        if (old != hosts_.end() && !before(host, *old)) host = *old;
    }
    hosts_ = std::move(hosts);
    begin();
}

PEERKIT_DECL void host_lookups::begin() {
    order_.resize(hosts_.size());
    std::iota(order_.begin(), order_.end(), 0U);
    found_.clear();
    next_ = pending_ = 0;
    for (known_host& host : hosts_) {
        host.end = lookup_end::not_asked;
        host.in_hosts_file = false;
        host.time_to_live = duration::zero();
    }
}

PEERKIT_DECL void host_lookups::ask(step& into, std::size_t most) {
    for (; pending_ < most && next_ < order_.size(); ++next_) {
        std::uint32_t const i = order_[next_];
        known_host& host = hosts_[i];
        if (host.name.empty()) continue;
        if (auto const address = address_in(host.name)) {
            note(i, resolved{{*address}, std::nullopt});
            continue;
        }
        host.end = lookup_end::asked;
        ++pending_;
        into.ask_also(options_.first + i, resolve_name{host.name, options_.timeout, options_.families, options_.tries});
    }
}

PEERKIT_DECL bool host_lookups::take(ticket which, outcome& got) {
    std::size_t const i = which - options_.first;
    if (i >= hosts_.size() || hosts_[i].end != lookup_end::asked) return false;
    --pending_;
    note(static_cast<std::uint32_t>(i), got);
    return true;
}

PEERKIT_DECL void host_lookups::cut_off(error const& why) noexcept {
    for (known_host& host : hosts_) {
        if (host.ended() || host.name.empty()) continue;
        host.end = lookup_end::cut_off;
        host.why = why;
    }
    pending_ = 0;
    next_ = order_.size();
}

PEERKIT_DECL void host_lookups::forget(std::size_t i) noexcept {
    hosts_[i].addresses.clear();
    hosts_[i].end = lookup_end::not_asked;
}

PEERKIT_DECL void host_lookups::add_candidates(std::vector<candidate>& found, known_host const& host,
                                               std::uint16_t port, candidate like) const {
    if (like.name.empty()) like.name = like.name.cut(shown(host));
    like.source = options_.source;
    like.strategy = like.strategy.cut(options_.strategy);
    bool const limited = like.time_to_live != duration::zero();
    if (!limited || host.time_to_live < like.time_to_live) like.time_to_live = host.time_to_live;
    std::span<ip_address const> const all = host.addresses;
    auto const v4 = static_cast<std::size_t>(
        std::count_if(all.begin(), all.end(), [](ip_address const& a) { return a.family() == ip_family::v4; }));
    bool const one = !options_.one_per_address && v4 <= 1 && all.size() - v4 <= 1;
    std::size_t const each = one ? all.size() : 1;
    for (std::size_t i = 0; i < all.size(); i += each) {
        candidate& made = found.emplace_back(like);
        for (ip_address const& a : all.subspan(i, each)) static_cast<void>(made.addresses.push_back({a, port}));
    }
}

PEERKIT_DECL std::vector<effect> host_lookups::late() const {
    std::vector<effect> all;
    for (known_host const& host : hosts_) {
        bool const silent = host.end == lookup_end::timed_out || host.end == lookup_end::cut_off;
        if (!silent || !host.addresses.empty()) continue;
        all.push_back(
            resolve_name{.host = host.name, .timeout = std::chrono::seconds{6}, .families = options_.families});
    }
    return all;
}

PEERKIT_DECL bool host_lookups::has_peer(std::span<candidate const> found) const {
    return std::any_of(found.begin(), found.end(),
                       [this](candidate const& c) { return !check_ || check_(c) != candidate_status::dropped; });
}

PEERKIT_DECL step host_lookups::finish(std::vector<candidate> found, own_identity const& self, std::string_view subject,
                                       std::vector<notice> notices) const {
    for (lookup_end const kind :
         {lookup_end::server_failed, lookup_end::timed_out, lookup_end::cut_off, lookup_end::hole}) {
        report(notices, kind, subject);
    }
    static_cast<void>(merge_duplicates(found));
    static_cast<void>(drop_self(found, self));
    auto const count = [this](lookup_end end) { return std::ranges::count(hosts_, end, &known_host::end); };
    auto const failures = count(lookup_end::server_failed);
    auto const timeouts = count(lookup_end::timed_out);
    auto const unfinished = count(lookup_end::cut_off);
    bool const all_answered = failures + timeouts + unfinished == 0;
    if (all_answered || has_peer(found)) return step::found(std::move(found)).with(std::move(notices));
    lookup_end const most = failures >= timeouts + unfinished ? lookup_end::server_failed
                            : timeouts >= unfinished          ? lookup_end::timed_out
                                                              : lookup_end::cut_off;
    auto const first =
        std::find_if(hosts_.begin(), hosts_.end(), [most](known_host const& h) { return h.end == most; });
    return step::failed(first->why).with(std::move(notices));
}

PEERKIT_DECL std::string_view host_lookups::shown(known_host const& host) const noexcept {
    std::string_view const name = host.name;
    if (options_.numbered) return name.substr(0, name.find('.'));
    return name.substr(0, name.size() - (name.ends_with('.') ? 1 : 0));
}

PEERKIT_DECL void host_lookups::note(std::uint32_t i, outcome const& got) {
    known_host& host = hosts_[i];
    auto const* const answer = std::get_if<resolved>(&got);
    host.in_hosts_file = answer != nullptr && answer->dns_failure;
    host.why = answer != nullptr ? answer->dns_failure.value_or(why_not(got)) : why_not(got);
    if (answer != nullptr) {
        // While DNS fails, its earlier addresses stay.
        std::vector<ip_address> usable = host.in_hosts_file ? host.addresses : std::vector<ip_address>{};
        for (ip_address const& a : answer->addresses) {
            bool const wanted = options_.families == address_families::both ||
                                (a.family() == ip_family::v4) == (options_.families == address_families::v4);
            bool const known = std::find(usable.begin(), usable.end(), a) != usable.end();
            if (wanted && !known && is_unicast(a) && usable.size() < options_.max_addresses) usable.push_back(a);
        }
        if (host.in_hosts_file) {
            host.addresses = std::move(usable);
            found_.push_back(i);
        } else if (!usable.empty()) {
            host.addresses = std::move(usable);
            host.time_to_live = std::max(answer->time_to_live.value_or(duration::zero()), duration::zero());
            host.misses = 0;
            host.end = lookup_end::found;
            found_.push_back(i);
            return;
        } else {
            host.why = error{discovery_error::unresolved, 0, "no usable address"};
        }
    }
    if (host.why == discovery_error::unresolved) {
        host.end = lookup_end::hole;
        if (++host.misses >= options_.forget_after) host.addresses.clear();
    } else {
        host.end = host.why == discovery_error::timed_out ? lookup_end::timed_out : lookup_end::server_failed;
    }
}

PEERKIT_DECL void host_lookups::report(std::vector<notice>& notices, lookup_end end, std::string_view subject) const {
    constexpr std::size_t most_shown = 3;
    std::size_t size = 0, remembered = 0, in_hosts_file = 0;
    std::optional<error> why;
    std::string names;
    for (known_host const& host : hosts_) {
        bool const gap = end == lookup_end::hole && options_.numbered && !host.remembered();
        if (host.end != end || gap) continue;
        if (!why) why = host.why;
        if (host.remembered()) ++(host.in_hosts_file ? in_hosts_file : remembered);
        if (++size <= most_shown) names.append(names.empty() ? "" : ", ").append(shown(host));
    }
    if (!why) return;
    std::string text{subject};
    // If a run in random order ends early, other names fail each time, and the node would log every variant.
    bool const varies = options_.numbered && std::any_of(hosts_.begin(), hosts_.end(), [](known_host const& h) {
                            return h.end == lookup_end::asked || h.end == lookup_end::cut_off;
                        });
    if (!varies) {
        auto const asked = std::ranges::count_if(hosts_, &known_host::ended);
        text.append(": ").append(std::to_string(size)).append(" of ").append(std::to_string(asked));
        text.append(" (").append(names).append(size > most_shown ? ", ...)" : ")");
        if (remembered != 0) text.append("; using cached addresses for ").append(std::to_string(remembered));
        if (in_hosts_file != 0) text.append("; using the hosts file for ").append(std::to_string(in_hosts_file));
    }
    auto const level = end == lookup_end::hole ? notice::severity::info : notice::severity::warning;
    notices.push_back({level, *why, std::move(text)});
}

PEERKIT_DECL error run_timed_out(duration allowed) noexcept {
    auto const ms = std::chrono::duration_cast<std::chrono::milliseconds>(allowed).count();
    return {discovery_error::timed_out, static_cast<std::uint64_t>(ms), "all lookups"};
}

PEERKIT_DECL seeded_rng rng_of_run(std::uint64_t seed, own_identity const& self, time_point now) noexcept {
    std::uint64_t mixed = 0xcbf29ce484222325ULL ^ seed;
    auto const add = [&mixed](std::uint64_t value) { mixed = seeded_rng{mixed ^ value}(); };
    add(static_cast<std::uint64_t>(now.time_since_epoch().count()));
    add(self.port);
    add(static_cast<std::uint64_t>(self.id.short_id()));
    for (ip_address const& a : self.addresses) {
        for (std::byte const b : a.bytes()) add(std::to_integer<std::uint64_t>(b));
    }
    return seeded_rng{mixed};
}

} // namespace discovery

PEERKIT_END_NAMESPACE

#endif
