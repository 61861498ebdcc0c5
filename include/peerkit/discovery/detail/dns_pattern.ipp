// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of discovery/dns_pattern.hpp.
#ifndef PEERKIT_DISCOVERY_DETAIL_DNS_PATTERN_IPP
#define PEERKIT_DISCOVERY_DETAIL_DNS_PATTERN_IPP

#include <peerkit/discovery/dns_pattern.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace discovery {

PEERKIT_DECL result<dns_pattern> dns_pattern::create(dns_pattern_options options) {
    bool const in_parts = !options.prefix.empty() || !options.domain.empty();
    if (options.pattern.empty() && !in_parts)
        return detail::refuse("dns_pattern", {discovery_error::missing_option, 0, "pattern"});
    if (!options.pattern.empty() && in_parts) return detail::refuse_option("dns_pattern", "pattern");
    auto names = in_parts ? name_sequence::from(options.prefix, options.domain, options.numbers)
                          : name_sequence::parse(options.pattern, options.numbers);
    if (!names) {
        std::string_view const field = names.error().field();
        if (field == "step" || field == "range") return detail::refuse("dns_pattern.numbers", names.error());
        if (!in_parts) return detail::refuse("dns_pattern.pattern", names.error());
        bool const in_prefix = field == "prefix" || field == "label";
        return detail::refuse(in_prefix ? "dns_pattern.prefix" : "dns_pattern.domain", names.error());
    }
    if (options.port == 0) return detail::refuse_option("dns_pattern", "port");
    if (options.concurrency == 0) return detail::refuse_option("dns_pattern", "concurrency");
    if (options.timeout <= duration::zero()) return detail::refuse_option("dns_pattern", "timeout");
    if (options.tries == 0) return detail::refuse_option("dns_pattern", "tries");
    if (options.bound <= duration::zero()) return detail::refuse_option("dns_pattern", "bound");
    if (options.max_addresses == 0) return detail::refuse_option("dns_pattern", "max_addresses");
    if (std::size_t const limit = std::min(options.max_names, most_names); names->size() > limit) {
        return detail::refuse("dns_pattern", {discovery_error::too_large, count_over(limit, names->size()), "numbers"});
    }
    return dns_pattern{std::move(options), *names};
}

PEERKIT_DECL step dns_pattern::begin(time_point now) {
    seeded_rng rng = rng_of_run(options_.seed, options_.self, now);
    lookups_.begin();
    lookups_.shuffle(rng);
    examined_ = peers_ = 0;
    if (options_.detect_wildcard) {
        name_buffer buffer;
        probes_.rename(0, std::string{names_.strange_name(rng(), buffer)});
        probes_.rename(1, std::string{names_.strange_name(rng(), buffer)});
        probes_.rename(2, std::string{names_.strange_number(rng(), buffer)});
    }
    probes_.begin();
    return go_on(step::ask(wait_until{saturating_add(now, options_.bound)}, bound_ticket));
}

PEERKIT_DECL step dns_pattern::resume(ticket which, outcome got, time_point) {
    if (which == bound_ticket) return finish(true);
    if (!probes_.take(which, got) && !lookups_.take(which, got)) {
        return step::failed(discovery_error::unexpected_answer);
    }
    return enough() ? finish(false) : go_on(step::wait());
}

PEERKIT_DECL dns_pattern::dns_pattern(dns_pattern_options options, name_sequence const& names)
    : options_{std::move(options)}, names_{names}, lookups_{{.timeout = options_.timeout,
                                                             .families = options_.families,
                                                             .tries = options_.tries,
                                                             .forget_after = options_.forget_after,
                                                             .max_addresses = options_.max_addresses,
                                                             .first = first_name_ticket,
                                                             .strategy = "dns_pattern",
                                                             .numbered = true}},
      probes_{{.timeout = options_.timeout,
               .families = options_.families,
               .tries = options_.tries,
               .max_addresses = options_.max_addresses,
               .first = first_probe_ticket}} {
    std::vector<known_host> hosts;
    name_buffer buffer;
    for (std::size_t i = 0; i < names_.size(); ++i) hosts.push_back({.name = std::string{names_.name(i, buffer)}});
    lookups_.assign(std::move(hosts));
    probes_.assign(std::vector<known_host>(first_name_ticket - first_probe_ticket));
}

PEERKIT_DECL step dns_pattern::go_on(step next) {
    probes_.ask(next, options_.concurrency - lookups_.pending());
    lookups_.ask(next, options_.concurrency - probes_.pending());
    return probes_.finished() && lookups_.finished() ? finish(false) : std::move(next);
}

PEERKIT_DECL known_host dns_pattern::wildcard() const {
    known_host all{.name = names_.text()};
    for (known_host const& probe : probes_.hosts()) {
        for (ip_address const& a : probe.addresses) {
            if (!all.has(a)) all.addresses.push_back(a);
        }
        bool const sooner = all.time_to_live == duration::zero() || probe.time_to_live < all.time_to_live;
        if (sooner && probe.time_to_live != duration::zero()) all.time_to_live = probe.time_to_live;
    }
    return all;
}

PEERKIT_DECL bool dns_pattern::answered_by(known_host const& wildcard, known_host const& host) noexcept {
    return std::all_of(host.addresses.begin(), host.addresses.end(),
                       [&wildcard](ip_address const& a) { return wildcard.has(a); });
}

PEERKIT_DECL bool dns_pattern::enough() {
    if (options_.stop_after == 0 || !probes_.finished()) return false;
    known_host const any = wildcard();
    for (auto const answered = lookups_.found_so_far(); examined_ < answered.size(); ++examined_) {
        known_host const& host = lookups_.hosts()[answered[examined_]];
        if (answered_by(any, host)) continue;
        std::vector<candidate> found;
        lookups_.add_candidates(found, host, options_.port);
        drop_self(found, options_.self);
        if (lookups_.has_peer(found)) ++peers_;
    }
    return peers_ >= options_.stop_after;
}

PEERKIT_DECL step dns_pattern::finish(bool over) {
    if (over) lookups_.cut_off(run_timed_out(options_.bound));
    known_host const any = wildcard();
    std::vector<candidate> found;
    found.reserve(lookups_.found_so_far().size());
    std::size_t dropped = 0;
    for (std::size_t i = 0; i < lookups_.hosts().size(); ++i) {
        known_host const& host = lookups_.hosts()[i];
        if (!host.ended() || host.addresses.empty()) continue;
        if (answered_by(any, host)) {
            ++dropped;
            lookups_.forget(i);
        } else {
            lookups_.add_candidates(found, host, options_.port);
        }
    }
    if (dropped != 0) lookups_.add_candidates(found, any, options_.port);
    step last = lookups_.finish(std::move(found), options_.self, any.name);
    auto const& hosts = lookups_.hosts();
    if (std::ranges::all_of(hosts, [](known_host const& h) { return h.end == lookup_end::hole && !h.remembered(); })) {
        auto const shown = [](known_host const& host) { return host.name.substr(0, host.name.size() - 1); };
        std::string const tried = shown(hosts.front()) + (hosts.size() > 1 ? " to " + shown(hosts.back()) : "");
        last.notices().push_back({notice::severity::warning, discovery_error::unresolved,
                                  "dns_pattern: no host is named " + tried +
                                      "; check the names, and set width=1 for numbers without leading zeros",
                                  true});
    }
    if (dropped == 0) return last;
    return std::move(last).with(
        notice{notice::severity::warning, error{discovery_error::wildcard_answer, dropped}, any.name});
}

} // namespace discovery

PEERKIT_END_NAMESPACE

#endif
