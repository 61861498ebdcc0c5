// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of discovery/detail/entry_source.hpp.
#ifndef PEERKIT_DISCOVERY_DETAIL_ENTRY_SOURCE_IPP
#define PEERKIT_DISCOVERY_DETAIL_ENTRY_SOURCE_IPP

#include <peerkit/discovery/detail/entry_source.hpp>
#include <peerkit/discovery/detail/peers_text.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace discovery {

PEERKIT_DECL entry_source::entry_source(entry_lookup_options lookup, peers_text_options limits)
    : lookup_{std::move(lookup)}, limits_{limits} {}

PEERKIT_DECL step entry_source::ask(effect for_text) {
    waits_for_text_ = true;
    return step::ask(std::move(for_text));
}

PEERKIT_DECL step entry_source::read(std::string_view text, std::string_view about, time_point now) {
    auto list = parse_peers(text, limits_);
    if (!list) {
        std::string sentence = std::string{about} + ": " + explain_peers(list.error(), limits_);
        return keep(notice{notice::severity::warning, list.error(), std::move(sentence), true}, now);
    }
    bool const many_lines = text.find_first_of("\r\n") != std::string_view::npos;
    std::vector<notice> told = tell(list->refused, about, many_lines);
    if (list->refused.empty()) {
        told = tell(list->doubtful, about, many_lines);
        std::string const doubt = told.empty() ? "" : told.front().text;
        if (std::exchange(doubt_, doubt) == doubt) told.clear();
        has_list_ = whole_ = true;
        lookup_.assign(std::move(list->entries));
        return lookup_.begin(now, std::move(told));
    }
    error const first = told.front().what;
    auto const end_with = [&](char const* what_counts) {
        told.push_back({notice::severity::warning, first, std::string{about} + what_counts, true});
    };
    if (whole_ || (has_list_ && list->entries.empty())) {
        end_with(": keeping the last good list");
        return lookup_.begin(now, std::move(told));
    }
    if (list->entries.empty()) return step::failed(first).with(std::move(told));
    end_with(": only the other entries are used");
    has_list_ = true;
    lookup_.assign(std::move(list->entries));
    return lookup_.begin(now, std::move(told));
}

PEERKIT_DECL step entry_source::keep(error why, std::string about, time_point now) {
    // The sentence of `unavailable` adds nothing to the system's message.
    bool const is_absent = why == discovery_error::unavailable && why.system_code();
    if (is_absent) about.append(": ").append(why.system_code().message());
    return keep(notice{notice::severity::warning, why, std::move(about), is_absent}, now);
}

PEERKIT_DECL step entry_source::keep(notice why, time_point now) {
    if (!has_list_) return step::failed(why.what).with(std::move(why));
    why.text += ": keeping the last list";
    return lookup_.begin(now, {std::move(why)});
}

PEERKIT_DECL step entry_source::resume(ticket which, outcome got) {
    return waits_for_text_ ? step::failed(discovery_error::unexpected_answer) : lookup_.resume(which, std::move(got));
}

PEERKIT_DECL std::vector<notice> entry_source::tell(std::vector<refused_entry> const& all, std::string_view about,
                                                    bool many_lines) {
    constexpr std::size_t shown = 8;
    std::vector<notice> told;
    for (refused_entry const& one : all) {
        error const what{discovery_error::bad_entry, one.index, one.why.field().data()};
        std::string where{about};
        if (told.size() == shown) {
            where.append(": and ").append(std::to_string(all.size() - shown)).append(" more entries");
            told.push_back({notice::severity::warning, what, std::move(where), true});
            break;
        }
        if (many_lines || one.column != 0) where.append(":").append(std::to_string(one.line));
        if (one.column != 0) where.append(":").append(std::to_string(one.column));
        told.push_back({notice::severity::warning, what, to_string(one, where), true});
    }
    return told;
}

} // namespace discovery
PEERKIT_END_NAMESPACE

#endif
