// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of discovery/provider_schema.hpp.
#ifndef PEERKIT_DISCOVERY_DETAIL_PROVIDER_SCHEMA_IPP
#define PEERKIT_DISCOVERY_DETAIL_PROVIDER_SCHEMA_IPP

#include <peerkit/discovery/provider_schema.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace discovery {
namespace detail {

/// In milliseconds.
[[nodiscard]] inline std::optional<std::uint64_t> read_time(std::string_view text) noexcept {
    std::size_t const unit = std::min(text.find_first_not_of("0123456789"), text.size());
    auto const value = peerkit::detail::parse_decimal(text.substr(0, unit));
    std::string_view const name = text.substr(unit);
    std::uint64_t const scale = name == "ms"  ? 1
                                : name == "s" ? 1000
                                : name == "m" ? 60'000
                                : name == "h" ? 3'600'000
                                              : 0;
    if (!value || scale == 0 || *value > longest_option_time_ms / scale) return std::nullopt;
    return *value * scale;
}

[[nodiscard]] inline std::vector<std::string> read_list(std::string_view text) {
    constexpr std::string_view separators = ", \t\r\n";
    std::vector<std::string> all;
    for (std::size_t at = text.find_first_not_of(separators); at != std::string_view::npos;) {
        std::size_t const end = std::min(text.find_first_of(separators, at), text.size());
        all.emplace_back(text.substr(at, end - at));
        at = text.find_first_not_of(separators, end);
    }
    return all;
}

[[nodiscard]] inline bool is_choice(std::string_view all, std::string_view one) noexcept {
    while (!all.empty()) {
        std::string_view const word = all.substr(0, all.find('|'));
        if (word == one) return true;
        all.remove_prefix(std::min(word.size() + 1, all.size()));
    }
    return false;
}

PEERKIT_DECL bool fits(provider_key const& key, std::string_view value) {
    auto const within = [&key](std::optional<std::uint64_t> number, std::uint64_t least, std::uint64_t most) {
        return number && *number >= std::max(least, key.min) && *number <= std::min(most, key.max);
    };
    switch (key.kind) {
    case option_kind::text: return !value.empty();
    case option_kind::list: return !read_list(value).empty();
    case option_kind::words: {
        auto const words = command_words(value);
        return words && !words->empty();
    }
    case option_kind::port: return within(peerkit::detail::parse_decimal(value), 1, 65535);
    case option_kind::number:
        return within(peerkit::detail::parse_decimal(value), 0, std::numeric_limits<std::uint64_t>::max());
    case option_kind::time: return within(read_time(value), 0, longest_option_time_ms);
    case option_kind::flag: return parse_flag(value).has_value();
    case option_kind::choice: return is_choice(key.choices, value);
    }
    return false;
}

/// In the largest unit that fits: "5s", "90m".
[[nodiscard]] inline std::string print_time(std::uint64_t ms) {
    if (ms % 3'600'000 == 0) return std::to_string(ms / 3'600'000) + "h";
    if (ms % 60'000 == 0) return std::to_string(ms / 60'000) + "m";
    return ms % 1000 == 0 ? std::to_string(ms / 1000) + "s" : std::to_string(ms) + "ms";
}

} // namespace detail

PEERKIT_DECL std::string option_advice(provider_key const& key, std::string_view value) {
    auto const from_to = [](std::string const& least, std::string const& most) { return least + " to " + most; };
    switch (key.kind) {
    case option_kind::text: return "write a value after the '='";
    case option_kind::list: return "write a comma-separated list";
    case option_kind::words: return "write space-separated words, with double quotes around any that contain spaces";
    case option_kind::port: return "write a port from 1 to 65535";
    case option_kind::number:
        if (key.max == std::numeric_limits<std::uint64_t>::max())
            return "write a number from " + std::to_string(key.min);
        return "write a number from " + from_to(std::to_string(key.min), std::to_string(key.max));
    case option_kind::time:
        if (auto const seconds = detail::read_time(std::string{value} + "s");
            seconds && *seconds >= key.min && *seconds <= key.max)
            return "write " + detail::print_time(*seconds) + "; a duration needs a unit: ms, s, m or h";
        return "write a duration from " +
               from_to(detail::print_time(key.min), detail::print_time(std::min(key.max, longest_option_time_ms))) +
               ", with a unit: ms, s, m or h";
    case option_kind::flag: return std::string{"write "} + flag_words;
    case option_kind::choice: {
        std::string words = key.choices;
        for (std::size_t at = 0; (at = words.find('|', at)) != std::string::npos; ++at) words.replace(at, 1, ", ");
        return "write one of " + words;
    }
    }
    return {};
}

PEERKIT_DECL provider_key const* find_key(provider_schema const& schema, std::string_view name) noexcept {
    auto const named = [name](provider_key const& key) { return key.name == name; };
    auto const own = std::find_if(schema.keys.begin(), schema.keys.end(), named);
    if (own != schema.keys.end()) return &*own;
    auto const shared = std::find_if(provider_modifiers.begin(), provider_modifiers.end(), named);
    return shared != provider_modifiers.end() ? &*shared : nullptr;
}

PEERKIT_DECL result<void> check_options(provider_text const& strategy, provider_schema const& schema) {
    if (schema.unsupported != nullptr) return fail(discovery_error::unsupported, strategy.offset, schema.unsupported);
    if (!schema.is_list && !strategy.parts.empty()) {
        return fail(core_error::bad_character, strategy.offset + strategy.name.size(), "parenthesis");
    }
    if (schema.is_list && strategy.parts.empty()) {
        return fail(discovery_error::missing_option, strategy.offset, "strategies in parentheses");
    }
    std::vector<provider_key const*> seen;
    for (provider_option const& one : strategy.options) {
        provider_key const* const key = find_key(schema, one.key);
        if (key == nullptr) return fail(discovery_error::unknown_option, one.offset, schema.name);
        if (std::find(seen.begin(), seen.end(), key) != seen.end()) {
            return fail(core_error::duplicate_key, one.offset, key->name);
        }
        if (!detail::fits(*key, one.value)) return fail(discovery_error::bad_option, one.value_offset, key->name);
        seen.push_back(key);
    }
    for (provider_key const& key : schema.keys) {
        if (key.required && std::find(seen.begin(), seen.end(), &key) == seen.end()) {
            return fail(discovery_error::missing_option, strategy.offset, key.name);
        }
    }
    return {};
}

PEERKIT_DECL provider_values::provider_values(provider_text const& strategy, provider_schema const& schema) noexcept
    : strategy_{&strategy}, schema_{&schema} {}

PEERKIT_DECL std::string provider_values::text(std::string_view key, std::string_view otherwise) const {
    provider_option const* const one = find(key);
    return std::string{one != nullptr ? std::string_view{one->value} : otherwise};
}

PEERKIT_DECL std::vector<std::string> provider_values::list(std::string_view key) const {
    return detail::read_list(text(key));
}

PEERKIT_DECL std::vector<std::string> provider_values::words(std::string_view key) const {
    return command_words(text(key)).value_or(std::vector<std::string>{});
}

PEERKIT_DECL duration provider_values::duration_of(std::string_view key, duration otherwise) const noexcept {
    provider_option const* const one = find(key);
    auto const ms = one != nullptr ? detail::read_time(one->value) : std::nullopt;
    return ms ? std::chrono::milliseconds{static_cast<std::int64_t>(*ms)} : otherwise;
}

PEERKIT_DECL bool provider_values::flag(std::string_view key, bool otherwise) const noexcept {
    provider_option const* const one = find(key);
    return one != nullptr ? parse_flag(one->value).value_or(otherwise) : otherwise;
}

PEERKIT_DECL error provider_values::place(error const& what, char const* key, bool is_offset) const noexcept {
    provider_option const* const one = find(key);
    if (one == nullptr) return what.at(strategy_->offset, key);
    bool const inside =
        is_offset && what.position() <= one->value.size() && one->value.find_first_of("\"\\") == std::string::npos;
    return what.at(one->value_offset + (inside ? static_cast<std::size_t>(what.position()) : 0), key);
}

PEERKIT_DECL provider_option const* provider_values::find(std::string_view key) const noexcept {
    auto const at = std::find_if(strategy_->options.begin(), strategy_->options.end(),
                                 [key](provider_option const& one) { return one.key == key; });
    return at != strategy_->options.end() && find_key(*schema_, key) != nullptr ? &*at : nullptr;
}

} // namespace discovery

PEERKIT_END_NAMESPACE

#endif
