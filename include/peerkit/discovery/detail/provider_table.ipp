// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of discovery/provider_table.hpp.
#ifndef PEERKIT_DISCOVERY_DETAIL_PROVIDER_TABLE_IPP
#define PEERKIT_DISCOVERY_DETAIL_PROVIDER_TABLE_IPP

#include <peerkit/discovery/provider_table.hpp>

#include <algorithm>

PEERKIT_BEGIN_NAMESPACE
namespace discovery {

PEERKIT_DECL provider_table::provider_table() {
    providers_.push_back(
        {{.name = "none", .help = "no peers"},
         [](provider_values const&, strategy_context const&) -> result<any_strategy> { return any_strategy{}; }});
    providers_.push_back(
        {{.name = "first_of", .help = "tries each strategy in order until one leads to a member", .is_list = true},
         {}});
    providers_.push_back(
        {{.name = "all_of", .help = "runs all strategies concurrently and merges the results", .is_list = true}, {}});
}

PEERKIT_DECL result<void> provider_table::add(provider one) {
    provider_schema const& schema = one.schema;
    if (find(schema.name) != nullptr) return fail(core_error::duplicate_key, 0, schema.name);
    if (schema.is_list || (!one.make && schema.unsupported == nullptr)) {
        return fail(discovery_error::bad_option, 0, schema.name);
    }
    for (provider_key const& key : schema.keys) {
        if (find_key(schema, key.name) != &key || find_key({}, key.name) != nullptr) {
            return fail(core_error::duplicate_key, 0, key.name);
        }
    }
    providers_.push_back(std::move(one));
    return {};
}

PEERKIT_DECL provider const* provider_table::find(std::string_view name) const noexcept {
    auto const at = std::find_if(providers_.begin(), providers_.end(),
                                 [name](provider const& one) { return one.schema.name == name; });
    return at != providers_.end() ? &*at : nullptr;
}

namespace detail {

/// Returns whether a valid label filter tests only keys in this list.
[[nodiscard]] inline bool tests_only(std::string_view filter, std::vector<std::string> const& keys) {
    std::size_t at = 0;
    while ((at = filter.find_first_not_of("!, ", at)) != filter.npos) {
        std::string_view const key = filter.substr(at, filter.find_first_of("=!, ", at) - at);
        // "zone:a" also tests the label zone.
        if (std::ranges::count(keys, key) + std::ranges::count(keys, key.substr(0, key.find(':'))) == 0) return false;
        for (; at < filter.size() && filter[at] != ','; ++at) {
            bool const is_quote = filter[at] == '"' || filter[at] == '\'';
            if (std::size_t const end = filter.find(filter[at], at + 1); is_quote && end != filter.npos) at = end;
        }
    }
    return true;
}

/// Refuses a `filter` or `where` that tests something which an `mdns` in `source` does not publish.
[[nodiscard]] inline result<void> check_shared(provider_values const& filters, provider_text const& source,
                                               provider_table const& table) {
    for (provider_text const& part : source.parts) {
        if (auto const ok = check_shared(filters, part, table); !ok) return ok;
    }
    if (source.name != "mdns") return {};
    std::vector<std::string> shared = provider_values{source, table.find(source.name)->schema}.list("share");
    shared.insert(shared.end(), {"gossip", "net"}); // always published
    if (filters.has("filter") && std::ranges::count(shared, std::string_view{"name"}) == 0)
        return fail(filters.place(discovery_error::not_shared_by_mdns, "filter", false));
    if (filters.has("where") && !tests_only(filters.text("where"), shared))
        return fail(filters.place(discovery_error::not_shared_by_mdns, "where", false));
    return {};
}

} // namespace detail

PEERKIT_DECL result<void> provider_table::check(provider_text const& strategy) const {
    provider const* const known = find(strategy.name);
    if (known == nullptr) return fail(discovery_error::unknown_provider, strategy.offset, "strategy");
    if (auto const ok = check_options(strategy, known->schema); !ok) return ok;
    for (provider_text const& part : strategy.parts) {
        if (auto const ok = check(part); !ok) return ok;
    }
    return {};
}

PEERKIT_DECL result<any_strategy> provider_table::make(std::string_view text, strategy_context const& context) const {
    auto const strategy = parse_provider(text);
    if (!strategy) return fail(strategy.error());
    return make(*strategy, context);
}

PEERKIT_DECL result<any_strategy> provider_table::make(provider_text const& strategy,
                                                       strategy_context const& context) const {
    if (context.port == 0) return fail(discovery_error::bad_option, 0, "port");
    if (auto const ok = check(strategy); !ok) return fail(ok.error());
    seeded_rng rng{context.seed};
    strategy_context named = context;
    if (named.found_by.empty()) named.found_by = names_of(strategy);
    return make_checked(strategy, std::move(named), rng);
}

namespace detail {

/// Returns the position of the comma in `(... key=a,b`, if `at` is in `b`; otherwise `npos`.
[[nodiscard]] inline std::size_t comma_after_value(std::string_view text, std::size_t at) noexcept {
    std::string_view const before = text.substr(0, at);
    bool const is_in_list = std::ranges::count(before, '(') > std::ranges::count(before, ')');
    if (!is_in_list || std::ranges::count(before, '"') % 2 != 0) return text.npos;
    std::size_t const word = before.find_last_of(" \t\r\n()\"") + 1;
    std::size_t const comma = before.find(',', before.find('=', word));
    bool const is_followed_by_text = comma != text.npos && text.find_first_of(" \t\r\n)", comma) != comma + 1;
    return is_followed_by_text && before.find('=', comma) == text.npos ? comma : text.npos;
}

} // namespace detail

PEERKIT_DECL std::string provider_table::explain(std::string_view text, error const& why) const {
    if (why.excess() && why.detail() != error_detail::offset) return detail::cause_of(why); // nothing to point at
    auto const strategy = parse_provider(text);
    auto at = static_cast<std::size_t>(why.position());
    if (std::size_t const comma = detail::comma_after_value(text, at); comma != text.npos) {
        std::string_view const rest = text.substr(comma + 1);
        if (find(rest.substr(0, rest.find_first_of(" \t\r\n(),"))) == nullptr)
            return point_at(text, "a comma separates strategies here; put a value with commas in double quotes", comma);
    }
    std::string sentence = strategy ? advise(*strategy, why) : advise_syntax(text, strategy.error(), at);
    return point_at(text, sentence.empty() ? why.message() : std::move(sentence), at);
}

PEERKIT_DECL std::string provider_table::advise_syntax(std::string_view text, error const& why, std::size_t& at) const {
    std::string_view const expected = why.field();
    char const there = at < text.size() ? text[at] : '\0';
    std::string_view const before = text.substr(0, text.find_last_not_of(" \t\r\n", at == 0 ? 0 : at - 1) + 1);
    if (why == core_error::unclosed_bracket) return "the parenthesis is not closed: write ')' after the last strategy";
    if (expected == "quote that is not closed") return "the quote is not closed: write '\"' at the end of the value";
    if (expected == "end of the strategy") return "this ')' has no matching '(': remove it";
    if (expected == "value") return "write the whole value in double quotes, with \\\" for a quote in it";
    if (before.find("='") != std::string_view::npos)
        return "put values with spaces in double quotes, not single quotes";
    if (expected == "option" && there == ',') return "write several strategies in parentheses: first_of(A, B)";
    if (expected == "option") return "write key=value; put a value with parentheses in double quotes";
    if (expected == "'=' after the option") {
        std::size_t const begin = before.find_last_of(" \t\r\n(),") + 1;
        std::string const word{text.substr(begin, at - begin)};
        at = begin;
        if (find(word) == nullptr) return peerkit::explain({}, word, "write key=value");
        return "write several strategies in parentheses: first_of(" + word + ", ...)";
    }
    if (expected != "strategy") return {};
    if (there == '(') return "write first_of or all_of before the parenthesis";
    if (before.ends_with(',')) return "a strategy is missing after the comma: add one, or remove the comma";
    if (before.ends_with('(')) return "list strategies inside the parentheses, as in first_of(mdns, static peers=db1)";
    return "write the name of a strategy: one of " + names();
}

PEERKIT_DECL std::string provider_table::advise(provider_text const& strategy, error const& why) const {
    if (why == discovery_error::token_without_server || why == discovery_error::not_shared_by_mdns)
        return std::string{why.sentence()};
    for (provider_text const& part : strategy.parts) {
        if (std::string said = advise(part, why); !said.empty()) return said;
    }
    std::size_t const at = static_cast<std::size_t>(why.position());
    provider const* const known = find(strategy.name);
    if (known == nullptr) {
        if (strategy.offset != at) return {};
        return peerkit::explain("strategy", strategy.name, "write one of " + names());
    }
    provider_schema const& schema = known->schema;
    if (why == discovery_error::missing_option && strategy.offset == at) {
        if (schema.is_list)
            return strategy.name + " needs strategies in parentheses, as in " + strategy.name + "(mdns, none)";
        provider_key const* const key = find_key(schema, why.field());
        return key == nullptr ? std::string{} : strategy.name + " needs " + key->name + "= (" + key->help + ")";
    }
    if (why.field() == "parenthesis" && at == strategy.offset + strategy.name.size())
        return strategy.name + " takes no strategies: write first_of or all_of before the parenthesis";
    for (provider_option const& one : strategy.options) {
        if (why == core_error::duplicate_key && one.offset == at) return one.key + "= appears twice: remove one";
        if (why == discovery_error::unknown_option && one.offset == at)
            return peerkit::explain(strategy.name, one.key, "write one of " + keys_of(schema));
        if (at < one.value_offset || at > one.value_offset + one.value.size()) continue;
        provider_key const* const key = find_key(schema, one.key);
        if (key != nullptr && why == discovery_error::bad_option && !detail::fits(*key, one.value))
            return peerkit::explain(one.key, one.value, option_advice(*key, one.value));
        if (one.key == "where")
            return peerkit::explain(one.key, one.value, std::string{why.sentence()} + "; " + label_filter_words);
        if (key != nullptr && why == discovery_error::bad_option && why.field() == one.key)
            return peerkit::explain(one.key, one.value, std::string{why.sentence()} + "; it takes: " + key->help);
        if (why != discovery_error::bad_entry && why != discovery_error::too_large) continue;
        if (why.excess() && one.value.find_first_not_of("0123456789") == std::string::npos) continue; // not a list
        auto const list = parse_peers(one.value);
        if (!list) return one.key + ": " + explain_peers(list.error());
        if (!list->refused.empty()) return to_string(list->refused.front(), one.key);
    }
    return {};
}

PEERKIT_DECL std::string provider_table::names() const {
    std::string all;
    for (provider const& one : providers_) all.append(all.empty() ? "" : ", ").append(one.schema.name);
    return all;
}

PEERKIT_DECL std::string provider_table::keys_of(provider_schema const& schema) {
    std::string all;
    auto const add = [&all](provider_key const& key) { all.append(all.empty() ? "" : ", ").append(key.name); };
    std::for_each(schema.keys.begin(), schema.keys.end(), add);
    std::for_each(provider_modifiers.begin(), provider_modifiers.end(), add);
    return all;
}

PEERKIT_DECL result<any_strategy> provider_table::make_checked(provider_text const& strategy, strategy_context context,
                                                               seeded_rng& rng) const {
    provider const& known = *find(strategy.name);
    provider_values const options{strategy, known.schema};
    context.seed = rng();
    auto made = known.schema.is_list ? make_list(strategy, context, rng) : known.make(options, context);
    if (!made) return made;
    if (!known.schema.is_list && context.around) *made = context.around(std::move(*made), strategy);
    // Without exceptions, tl::expected 1.0 cannot assign a result whose value is move-only.
    auto wrapped = wrap(std::move(*made), options, rng);
    if (auto const ok = detail::check_shared(options, strategy, *this); wrapped && !ok) return fail(ok.error());
    return wrapped;
}

PEERKIT_DECL result<any_strategy> provider_table::make_list(provider_text const& strategy,
                                                            strategy_context const& context, seeded_rng& rng) const {
    auto const order = strategy.name == "first_of" ? detail::list_order::first_of : detail::list_order::all_of;
    std::vector<any_strategy> parts;
    for (provider_text const& part : strategy.parts) {
        strategy_context inner = context;
        inner.patient = context.patient && detail::may_wait(order, parts.size(), strategy.parts.size());
        auto made = make_checked(part, std::move(inner), rng);
        if (!made) return made;
        parts.push_back(std::move(*made));
    }
    return any_strategy{detail::list_strategy<detail::strategy_vector>{order, std::move(parts)}};
}

PEERKIT_DECL result<any_strategy> provider_table::wrap(any_strategy made, provider_values const& options,
                                                       seeded_rng& rng) {
    if (options.has("filter")) {
        auto pattern = name_pattern::parse(options.text("filter"));
        if (!pattern) return fail(options.place(pattern.error(), "filter"));
        made = filtered{std::move(made), by_name{std::move(*pattern)}};
    }
    if (options.has("where")) {
        auto keep = label_filter::parse(options.text("where"));
        if (!keep) return fail(options.place(keep.error(), "where", keep.error() != core_error::too_long));
        made = filtered{std::move(made), by_labels{std::move(*keep)}};
    }
    if (options.has("timeout")) made = with_timeout{std::move(made), options.duration_of("timeout", duration::max())};
    if (options.has("retry")) {
        made = with_retry{std::move(made), retry_options{.attempts = options.number("retry", 1U)}, rng.split()};
    }
    if (options.has("keep")) {
        made = keep_last_good{std::move(made), keep_options{.max_age = options.duration_of("keep", {})}};
    }
    return made;
}

} // namespace discovery

PEERKIT_END_NAMESPACE

#endif
