// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of discovery/detail/entry_lookup.hpp.
#ifndef PEERKIT_DISCOVERY_DETAIL_ENTRY_LOOKUP_IPP
#define PEERKIT_DISCOVERY_DETAIL_ENTRY_LOOKUP_IPP

#include <peerkit/discovery/detail/entry_lookup.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace discovery {

PEERKIT_DECL entry_lookup::entry_lookup(entry_lookup_options options)
    : self_{std::move(options.self)}, lookups_{{.timeout = options.resolve_timeout,
                                                .forget_after = std::numeric_limits<unsigned>::max(),
                                                .max_addresses = std::numeric_limits<std::size_t>::max(),
                                                .source = options.source,
                                                .strategy = options.strategy}} {}

PEERKIT_DECL void entry_lookup::assign(std::vector<peer_entry> list) {
    entries_.clear();
    std::vector<known_host> hosts;
    std::map<endpoint, std::size_t> places;
    for (peer_entry& one : list) {
        auto const [place, is_new] = places.try_emplace(one.there, entries_.size());
        if (!is_new) {
            for (label& l : one.labels) add_label(entries_[place->second].labels, std::move(l));
            continue;
        }
        std::string_view const host = one.there.host_name();
        std::string name = one.there.is_host_name() ? std::string{host} : one.there.address().to_string();
        hosts.push_back({.name = std::move(name), .port = one.there.port()});
        entries_.push_back(std::move(one));
    }
    lookups_.assign(std::move(hosts));
}

PEERKIT_DECL step entry_lookup::begin(time_point now, std::vector<notice> notices) {
    patient_ = true;
    lookups_.begin();
    step next = step::wait();
    lookups_.ask(next);
    if (lookups_.finished()) return go_on().with(std::move(notices));
    if (entries_.size() > 1)
        next.ask_also(static_cast<ticket>(entries_.size()), wait_until{saturating_add(now, patience)});
    return std::move(next).with(std::move(notices));
}

PEERKIT_DECL step entry_lookup::resume(ticket which, outcome got) {
    if (which == entries_.size() && !lookups_.finished() && std::holds_alternative<elapsed>(got)) {
        patient_ = false;
        return go_on();
    }
    if (!lookups_.take(which, got)) return step::failed(discovery_error::unexpected_answer);
    known_host const& host = lookups_.hosts()[which];
    if (host.end == lookup_end::found) return go_on();
    std::string text = entries_[which].there.to_string();
    if (host.remembered()) text.append(", using its cached addresses");
    // A failure adds no peer, so only the last one can end the run.
    step next = lookups_.finished() ? go_on() : step::wait();
    return std::move(next).with(notice{notice::severity::warning, host.why, std::move(text)});
}

PEERKIT_DECL void entry_lookup::add_label(std::vector<label>& to, label one) {
    bool const known = std::any_of(to.begin(), to.end(), [&one](label const& l) { return l.key == one.key; });
    if (!known && to.size() < limits::labels) to.push_back(std::move(one));
}

PEERKIT_DECL std::vector<candidate> entry_lookup::candidates() const {
    std::vector<candidate> found;
    found.reserve(entries_.size());
    for (std::size_t i = 0; i < entries_.size(); ++i) {
        endpoint const& there = entries_[i].there;
        candidate like;
        like.name = like.name.cut(there.is_host_name() ? std::string{there.host_name()} : there.to_string());
        like.labels = entries_[i].labels;
        lookups_.add_candidates(found, lookups_.hosts()[i], there.port(), std::move(like));
    }
    drop_self(found, self_);
    return found;
}

PEERKIT_DECL step entry_lookup::go_on() {
    if (!lookups_.finished() && patient_) return step::wait();
    std::vector<candidate> found = candidates();
    bool const has_peer = lookups_.has_peer(found);
    if (!lookups_.finished() && !has_peer) return step::wait();
    lookups_.cut_off({discovery_error::timed_out, 1000, "lookup"});
    std::optional<error> why;
    std::vector<notice> notices;
    for (std::size_t i = 0; i < entries_.size(); ++i) {
        known_host const& host = lookups_.hosts()[i];
        if (!host.ended() || !host.addresses.empty()) continue;
        why = host.why;
        if (host.end != lookup_end::cut_off) continue;
        notices.push_back(
            {notice::severity::warning, *why,
             entries_[i].there.to_string() + ": the name is still being resolved; continuing with the other peers",
             true});
    }
    step last = !has_peer && why ? step::failed(*why) : step::found(std::move(found));
    last.watches() = lookups_.late();
    return std::move(last).with(std::move(notices));
}

} // namespace discovery

PEERKIT_END_NAMESPACE

#endif
