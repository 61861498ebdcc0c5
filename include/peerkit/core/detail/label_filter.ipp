// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of core/label_filter.hpp.
#ifndef PEERKIT_CORE_DETAIL_LABEL_FILTER_IPP
#define PEERKIT_CORE_DETAIL_LABEL_FILTER_IPP

#include <peerkit/core/label_filter.hpp>

PEERKIT_BEGIN_NAMESPACE
PEERKIT_DECL result<label_filter> label_filter::parse(std::string_view text) {
    label_filter made;
    std::size_t at = skip_blanks(text, 0);
    if (at == text.size()) return made;
    if (char const quote = text[at]; quote == '"' || quote == '\'') {
        std::size_t const end = text.find(quote, at + 1);
        if (end != text.npos && skip_blanks(text, end + 1) == text.size()) {
            auto inner = parse(text.substr(at + 1, end - at - 1));
            if (inner || inner.error() == core_error::too_long) return inner;
            return fail(inner.error().at(at + 1 + inner.error().position(), inner.error().field().data()));
        }
    }
    for (;;) {
        if (made.terms_.size() == max_terms)
            return fail_over_limit(core_error::too_long, max_terms + 1, max_terms, "conditions");
        auto read = read_term(text, at);
        if (!read) return fail(read.error());
        made.terms_.push_back(std::move(*read));
        if (at == text.size()) return made;
        ++at; // the comma
    }
}

PEERKIT_DECL std::size_t label_filter::skip_blanks(std::string_view text, std::size_t at) noexcept {
    while (at < text.size() && text[at] == ' ') ++at;
    return at;
}

PEERKIT_DECL result<label_filter::term> label_filter::read_term(std::string_view text, std::size_t& at) {
    term made;
    at = skip_blanks(text, at);
    if (at < text.size() && text[at] == '!') {
        made.negated = true;
        at = skip_blanks(text, at + 1);
    }
    std::size_t const start = at;
    at = std::min(text.find_first_of("=!, ", at), text.size());
    std::string_view const key = text.substr(start, at - start);
    if (auto const ok = check_name(key, limits::label_key, "label key"); !ok) {
        if (ok.error() == core_error::too_long) return fail(ok.error());
        return fail(ok.error().at(start + ok.error().position(), "label key"));
    }
    made.key = key;
    at = skip_blanks(text, at);
    if (at == text.size() || text[at] == ',') return made;
    if (text[at] == '!') {
        if (made.negated || at + 1 == text.size() || text[at + 1] != '=')
            return fail(core_error::bad_character, at, "label filter");
        made.negated = true;
        ++at;
    } else if (made.negated) { // `!key=value` would be read in two ways
        return fail(core_error::bad_character, at, "label filter");
    }
    if (text[at] != '=') return fail(core_error::bad_character, at, "label filter");
    if (text.substr(at).starts_with("==")) ++at;
    for (++at;; ++at) {
        std::size_t const value_at = skip_blanks(text, at);
        auto value = read_value(text, at);
        if (!value) return fail(value.error());
        if (auto const ok = check_text(value->text, limits::label_value, "label value"); !ok)
            return fail(ok.error() == core_error::too_long ? ok.error() : ok.error().at(value_at, "label value"));
        if (made.values.size() == max_terms)
            return fail_over_limit(core_error::too_long, max_terms + 1, max_terms, "values");
        made.values.push_back(std::move(*value));
        if (at == text.size() || text[at] == ',') return made;
    }
}

PEERKIT_DECL result<label_filter::wanted_value> label_filter::read_value(std::string_view text, std::size_t& at) {
    at = skip_blanks(text, at);
    std::size_t const start = at;
    if (std::size_t const end = find_single_quote(text, start); end != text.npos) {
        at = skip_blanks(text, end + 1);
        return wanted_value{std::string{text.substr(start + 1, end - start - 1)}, true};
    }
    if (at == text.size() || text[at] != '"') {
        at = std::min(text.find_first_of(",|\"", at), text.size());
        if (at < text.size() && text[at] == '"') return fail(core_error::bad_character, at, "label value");
        std::string_view value = text.substr(start, at - start);
        while (value.ends_with(' ')) value.remove_suffix(1);
        return wanted_value{std::string{value}};
    }
    std::string value;
    for (++at; at < text.size() && text[at] != '"'; ++at) {
        if (text[at] == '\\' && at + 1 < text.size()) ++at;
        value.push_back(text[at]);
    }
    if (at == text.size()) return fail(core_error::unclosed_quote, start, "label value");
    at = skip_blanks(text, at + 1);
    if (at < text.size() && text[at] != ',' && text[at] != '|')
        return fail(core_error::bad_character, at, "label value");
    return wanted_value{std::move(value), true};
}

PEERKIT_DECL std::size_t label_filter::find_single_quote(std::string_view text, std::size_t at) noexcept {
    if (at >= text.size() || text[at] != '\'') return text.npos;
    while ((at = text.find('\'', at + 1)) != text.npos) {
        std::size_t const after = skip_blanks(text, at + 1);
        if (after == text.size() || text[after] == ',' || text[after] == '|') break;
    }
    return at;
}

PEERKIT_DECL bool label_filter::matches(std::vector<label> const& labels) const noexcept {
    return matches_with([&](std::string_view key, auto const& fits) {
        return std::any_of(labels.begin(), labels.end(), [&](label const& l) { return l.key == key && fits(l.value); });
    });
}

PEERKIT_DECL bool label_filter::wanted_value::matches(std::string_view value) const noexcept {
    return literal ? value == text : detail::matches_glob(text, value);
}

PEERKIT_DECL bool label_filter::term::takes(std::string_view value) const noexcept {
    return values.empty() ||
           std::any_of(values.begin(), values.end(), [value](wanted_value const& one) { return one.matches(value); });
}

PEERKIT_END_NAMESPACE

#endif
