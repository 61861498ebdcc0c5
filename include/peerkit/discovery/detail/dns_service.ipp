// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of discovery/dns_service.hpp.
#ifndef PEERKIT_DISCOVERY_DETAIL_DNS_SERVICE_IPP
#define PEERKIT_DISCOVERY_DETAIL_DNS_SERVICE_IPP

#include <peerkit/discovery/dns_service.hpp>

#include <peerkit/core/detail/ascii.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace discovery {

PEERKIT_DECL std::vector<label> labels_of(std::span<std::string const> strings) {
    std::vector<label> labels;
    for (std::string_view const text : strings) {
        std::size_t const equals = std::min(text.find('='), text.size());
        std::string_view const key = text.substr(0, equals), value = text.substr(std::min(equals + 1, text.size()));
        if (!check_name(key, limits::label_key, "key") || !check_text(value, limits::label_value, "value")) continue;
        bool const known = std::any_of(labels.begin(), labels.end(), [key](label const& l) { return l.key == key; });
        if (!known) labels.push_back({std::string{key}, std::string{value}});
        if (labels.size() == limits::labels) break;
    }
    return labels;
}

PEERKIT_DECL result<dns_service> dns_service::create(dns_service_options options) {
    if (options.service.empty()) return detail::refuse("dns_service", {discovery_error::missing_option, 0, "service"});
    if (!is_host(options.service)) return detail::refuse("dns_service", {discovery_error::bad_entry, 0, "service"});
    if (options.concurrency == 0) return detail::refuse_option("dns_service", "concurrency");
    if (options.timeout <= duration::zero()) return detail::refuse_option("dns_service", "timeout");
    if (options.tries == 0) return detail::refuse_option("dns_service", "tries");
    if (options.bound <= duration::zero()) return detail::refuse_option("dns_service", "bound");
    if (options.max_records == 0) return detail::refuse_option("dns_service", "max_records");
    if (options.max_addresses == 0) return detail::refuse_option("dns_service", "max_addresses");
    if (!options.service.ends_with('.')) options.service.push_back('.');
    return dns_service{std::move(options)};
}

PEERKIT_DECL step dns_service::begin(time_point now) {
    began_ = now;
    told_.clear();
    why_.reset();
    targets_.begin();
    service_open_ = true;
    text_open_ = options_.text;
    step next = step::ask(wait_until{saturating_add(now, options_.bound)}, bound_ticket);
    next.ask_also(service_ticket, resolve_service{options_.service, options_.timeout, options_.tries});
    if (text_open_) next.ask_also(text_ticket, resolve_text{options_.service, options_.timeout, options_.tries});
    return next;
}

PEERKIT_DECL step dns_service::resume(ticket which, outcome got, time_point) {
    if (which == bound_ticket) return finish(true);
    if (which == service_ticket && service_open_) {
        service_open_ = false;
        take_service(got);
        // Nothing to look up: the labels of nobody do not matter.
        if (records_.empty()) return finish(false);
    } else if (which == text_ticket && text_open_) {
        text_open_ = false;
        take_text(got);
    } else if (!targets_.take(which, got)) {
        return step::failed(discovery_error::unexpected_answer);
    }
    step next = step::wait();
    if (!service_open_) targets_.ask(next, options_.concurrency);
    bool const done = !service_open_ && !text_open_ && targets_.finished();
    return done ? finish(false) : std::move(next);
}

PEERKIT_DECL dns_service::dns_service(dns_service_options options)
    : options_{std::move(options)}, targets_{{.timeout = options_.timeout,
                                              .families = options_.families,
                                              .tries = options_.tries,
                                              .max_addresses = options_.max_addresses,
                                              .first = first_target_ticket,
                                              .strategy = "dns_service"}} {}

PEERKIT_DECL bool dns_service::is_host(std::string_view text) noexcept {
    auto const there = endpoint::parse(text, 1);
    return there && there->is_host_name() && text.find(':') == std::string_view::npos;
}

PEERKIT_DECL void dns_service::tell(notice::severity level, error what, std::string_view more) {
    told_.push_back({level, what, std::string{options_.service}.append(more)});
}

PEERKIT_DECL void dns_service::take_service(outcome& got) {
    if (auto* answer = std::get_if<service_records>(&got)) return take_records(answer->records);
    error const why = why_not(got);
    if (why == discovery_error::unresolved) {
        records_.clear();
        targets_.assign({});
        return tell(notice::severity::info, why, "");
    }
    keep_records(why);
}

PEERKIT_DECL void dns_service::keep_records(error why) {
    why_ = why;
    // The records it gave last are as good as before; how long they are is not known any more.
    for (service_record& r : records_) r.time_to_live = duration::zero();
    tell(notice::severity::warning, why, records_.empty() ? "" : "; using the cached records");
}

PEERKIT_DECL void dns_service::take_records(std::vector<service_record>& got) {
    std::size_t const all = got.size();
    std::erase_if(got, [](service_record const& r) { return r.target.empty() || r.target == "."; });
    bool const withdrawn = got.empty() && all != 0;
    std::erase_if(got, [](service_record const& r) {
        return r.port == 0 || (!is_host(r.target) && !host_lookups::address_in(r.target));
    });
    if (got.empty() && !withdrawn) return keep_records({discovery_error::bad_reply, all, "SRV"});
    std::stable_sort(got.begin(), got.end(),
                     [](service_record const& a, service_record const& b) { return a.priority < b.priority; });
    if (got.size() > options_.max_records) {
        tell(notice::severity::warning,
             {discovery_error::too_large, peerkit::detail::count_over(options_.max_records, got.size()), "SRV"}, "");
        got.resize(options_.max_records);
    }
    records_ = std::move(got);
    if (withdrawn) tell(notice::severity::info, {discovery_error::unresolved, 0, "target"}, "");

    std::vector<known_host> targets;
    for (service_record& r : records_) {
        if (!r.target.ends_with('.')) r.target.push_back('.');
        r.target = peerkit::detail::to_lower(std::move(r.target));
        if (find(targets, r.target) == nullptr) targets.push_back({.name = r.target});
    }
    targets_.assign(std::move(targets));
}

PEERKIT_DECL void dns_service::take_text(outcome const& got) {
    if (auto const* answer = std::get_if<text_records>(&got)) {
        labels_ = labels_of(answer->strings);
    } else if (error const why = why_not(got); why == discovery_error::unresolved) {
        labels_.clear();
    } else {
        tell(notice::severity::info, why.at(why.position(), "TXT"), "");
    }
}

PEERKIT_DECL known_host const* dns_service::find(std::vector<known_host> const& hosts, std::string_view name) noexcept {
    auto const at = std::find_if(hosts.begin(), hosts.end(), [name](known_host const& h) { return h.name == name; });
    return at == hosts.end() ? nullptr : &*at;
}

PEERKIT_DECL step dns_service::finish(bool over) {
    if (over && service_open_) keep_records(run_timed_out(options_.bound));
    if (over) targets_.cut_off(run_timed_out(options_.bound));
    seeded_rng rng = rng_of_run(options_.seed, options_.self, began_);
    order_services(records_, rng);
    std::vector<candidate> found;
    for (service_record const& r : records_) {
        candidate like;
        like.time_to_live = std::max(r.time_to_live, duration::zero());
        like.labels = labels_;
        targets_.add_candidates(found, *find(targets_.hosts(), r.target), r.port, std::move(like));
    }
    step last = targets_.finish(std::move(found), options_.self, options_.service, std::exchange(told_, {}));
    if (why_ && (!last.answer() || !targets_.has_peer(*last.answer()))) last.answer() = fail(*why_);
    return last;
}

} // namespace discovery

PEERKIT_END_NAMESPACE

#endif
