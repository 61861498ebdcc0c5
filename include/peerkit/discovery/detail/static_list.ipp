// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of discovery/static_list.hpp.
#ifndef PEERKIT_DISCOVERY_DETAIL_STATIC_LIST_IPP
#define PEERKIT_DISCOVERY_DETAIL_STATIC_LIST_IPP

#include <peerkit/discovery/static_list.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace discovery {

PEERKIT_DECL result<static_list> static_list::create(std::string_view peers, static_list_options options,
                                                     std::vector<refused_entry>* refused) {
    if (refused != nullptr) refused->clear();
    auto list = parse_peers(peers, {.default_port = options.default_port, .max_entries = options.max_entries});
    if (!list) return refuse(list.error());
    return build(std::move(*list), std::move(options), refused);
}

PEERKIT_DECL result<static_list> static_list::create(std::vector<std::string> const& peers, static_list_options options,
                                                     std::vector<refused_entry>* refused) {
    if (refused != nullptr) refused->clear();
    if (peers.size() > options.max_entries)
        return refuse({discovery_error::too_large, peerkit::detail::count_over(options.max_entries, peers.size())});
    parsed_peers all;
    for (std::size_t i = 0; i < peers.size(); ++i) {
        auto one = parse_peers(peers[i], {.default_port = options.default_port, .max_entries = options.max_entries});
        if (one && one->size() == 1 && one->refused.empty()) {
            all.entries.push_back(std::move(one->entries.front()));
            for (refused_entry& doubt : one->doubtful) all.doubtful.push_back(std::move(doubt));
            continue;
        }
        if (!one && one.error() == discovery_error::bad_option) return refuse(one.error());
        error why{core_error::bad_character, 0, "more than one entry"};
        if (!one)
            why = one.error();
        else if (one->size() == 0)
            why = error{core_error::empty, 0, "entry"};
        else if (!one->refused.empty())
            why = one->refused.front().why;
        std::string advice = one && !one->refused.empty() ? std::move(one->refused.front().advice) : std::string{};
        all.refused.push_back({i, 0, peers[i].substr(0, 128), why, 1, std::move(advice)});
    }
    return build(std::move(all), std::move(options), refused);
}

PEERKIT_DECL result<static_list> static_list::create(std::initializer_list<std::string> peers,
                                                     static_list_options options, std::vector<refused_entry>* refused) {
    return create(std::vector<std::string>{peers}, std::move(options), refused);
}

PEERKIT_DECL tl::unexpected<error> static_list::refuse(error const& why) noexcept {
    return detail::refuse(why == discovery_error::bad_option ? "static_list.default_port" : "static_list.peers", why);
}

PEERKIT_DECL step static_list::begin(time_point now) { return lookup_.begin(now, std::exchange(told_, {})); }

PEERKIT_DECL step static_list::resume(ticket which, outcome const& got, time_point) {
    return lookup_.resume(which, got);
}

PEERKIT_DECL static_list::static_list(static_list_options&& options)
    : lookup_{lookup_options_of(options, provenance::static_list)} {}

PEERKIT_DECL result<static_list> static_list::build(parsed_peers list, static_list_options options,
                                                    std::vector<refused_entry>* refused) {
    if (!list.refused.empty()) {
        refused_entry const& first = list.refused.front();
        error const why{discovery_error::bad_entry, first.index, first.why.field().data()};
        if (refused != nullptr) *refused = std::move(list.refused);
        return refuse(why);
    }
    static_list made{std::move(options)};
    for (refused_entry const& one : list.doubtful) {
        error const what{discovery_error::bad_entry, one.index, one.why.field().data()};
        made.told_.push_back({notice::severity::warning, what, explain({}, one.text, one.advice), true});
    }
    made.lookup_.assign(std::move(list.entries));
    return made;
}

} // namespace discovery
PEERKIT_END_NAMESPACE

#endif
