// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of discovery/provider.hpp.
#ifndef PEERKIT_DISCOVERY_DETAIL_PROVIDER_IPP
#define PEERKIT_DISCOVERY_DETAIL_PROVIDER_IPP

#include <peerkit/discovery/provider.hpp>

#include <peerkit/core/detail/ascii.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace discovery {
namespace detail {

/// Recursive descent, as deep as `provider_limits::depth`.
class provider_reader {
public:
    explicit provider_reader(std::string_view text) noexcept : text_{text} {}

    [[nodiscard]] result<provider_text> read() {
        auto made = read_strategy(1);
        if (made && at_ != text_.size()) return fail(core_error::bad_character, at_, "end of the strategy");
        return made;
    }

private:
    [[nodiscard]] static constexpr bool is_blank(char c) noexcept {
        return c == ' ' || c == '\t' || c == '\r' || c == '\n';
    }
    [[nodiscard]] bool next_is(char c) const noexcept { return at_ < text_.size() && text_[at_] == c; }
    void skip_blanks() noexcept {
        while (at_ < text_.size() && is_blank(text_[at_])) ++at_;
    }
    [[nodiscard]] std::string_view read_name() noexcept {
        std::size_t const begin = at_;
        while (at_ < text_.size() && peerkit::detail::is_in_label(text_[at_])) ++at_;
        return text_.substr(begin, at_ - begin);
    }

    /// name [ "(" strategy { "," strategy } ")" ] { key "=" value }, or the options alone, `provider` among them.
    [[nodiscard]] result<provider_text> read_strategy(std::size_t depth) {
        skip_blanks();
        if (depth > provider_limits::depth)
            return fail(discovery_error::too_deep, peerkit::detail::count_over(provider_limits::depth), "levels");
        if (++count_ > provider_limits::strategies)
            return fail(discovery_error::too_large, peerkit::detail::count_over(provider_limits::strategies),
                        "strategies");
        provider_text made;
        made.offset = at_;
        std::string_view const name = read_name();
        if (name.empty())
            return fail(at_ == text_.size() ? core_error::empty : core_error::bad_character, at_, "strategy");
        if (next_is('=')) {
            at_ = made.offset;
        } else {
            made.name = name;
            skip_blanks();
            if (next_is('(')) {
                if (auto const done = read_parts(made, depth); !done) return fail(done.error());
            }
        }
        for (skip_blanks(); at_ < text_.size() && !next_is(')') && !(depth > 1 && next_is(',')); skip_blanks()) {
            if (auto const done = read_option(made, depth > 1); !done) return fail(done.error());
        }
        if (made.name.empty()) return fail(discovery_error::missing_option, made.offset, "provider");
        return made;
    }
    [[nodiscard]] result<void> read_parts(provider_text& into, std::size_t depth) {
        std::size_t const open = at_;
        do {
            ++at_; // '(' or ','
            if (into.parts.size() == provider_limits::parts) {
                return fail(discovery_error::too_large, peerkit::detail::count_over(provider_limits::parts),
                            "strategies in parentheses");
            }
            auto part = read_strategy(depth + 1);
            if (!part) return fail(part.error());
            into.parts.push_back(std::move(*part));
        } while (next_is(','));
        if (at_ == text_.size()) return fail(core_error::unclosed_bracket, open, "parenthesis");
        ++at_; // ')': nothing else ends a part
        return {};
    }
    [[nodiscard]] result<void> read_option(provider_text& into, bool in_list) {
        provider_option one;
        one.offset = at_;
        one.key = read_name();
        if (one.key.empty()) return fail(core_error::bad_character, at_, "option");
        if (!next_is('=')) return fail(core_error::bad_character, at_, "'=' after the option");
        ++at_;
        if (auto const done = read_value(one, in_list); !done) return done;
        if (one.key == "provider") {
            if (!into.name.empty()) return fail(core_error::duplicate_key, one.offset, "provider");
            for (std::size_t i = 0; i < one.value.size(); ++i) {
                if (!peerkit::detail::is_in_label(one.value[i]))
                    return fail(core_error::bad_character, one.value_offset + i, "provider");
            }
            if (one.value.empty()) return fail(core_error::empty, one.value_offset, "provider");
            into.name = std::move(one.value);
            into.offset = one.value_offset;
            return {};
        }
        if (into.options.size() == provider_limits::options) {
            return fail(discovery_error::too_large, peerkit::detail::count_over(provider_limits::options), "options");
        }
        into.options.push_back(std::move(one));
        return {};
    }
    [[nodiscard]] result<void> read_value(provider_option& into, bool in_list) {
        if (!next_is('"')) {
            into.value_offset = at_;
            while (at_ < text_.size() && !is_blank(text_[at_]) && text_[at_] != '(' && text_[at_] != ')' &&
                   !(in_list && text_[at_] == ',')) {
                if (text_[at_] == '"') return fail(core_error::bad_character, at_, "value");
                into.value += text_[at_++];
            }
            return {};
        }
        std::size_t const open = at_++;
        into.value_offset = at_;
        for (; at_ < text_.size(); ++at_) {
            char c = text_[at_];
            if (c == '"') {
                ++at_;
                bool const ends = at_ == text_.size() || is_blank(text_[at_]) || text_[at_] == ')' || text_[at_] == ',';
                if (!ends) return fail(core_error::bad_character, at_, "value");
                return {};
            }
            if (c == '\\' && at_ + 1 < text_.size()) {
                c = text_[++at_];
                if (c != '"' && c != '\\') return fail(core_error::bad_character, at_, "value");
            }
            into.value += c;
        }
        return fail(core_error::bad_character, open, "quote that is not closed");
    }

    std::string_view text_;
    std::size_t at_ = 0;
    std::size_t count_ = 0;
};

} // namespace detail

PEERKIT_DECL result<provider_text> parse_provider(std::string_view text) {
    if (text.size() > provider_limits::bytes)
        return fail(discovery_error::too_large, peerkit::detail::bytes_over(provider_limits::bytes, text.size()),
                    "text");
    return detail::provider_reader{text}.read();
}

PEERKIT_DECL std::string to_string(provider_text const& strategy) {
    std::string text = strategy.name;
    char const* before = "(";
    for (provider_text const& part : strategy.parts) text.append(std::exchange(before, ", ")).append(to_string(part));
    if (!strategy.parts.empty()) text += ')';
    for (provider_option const& one : strategy.options) {
        text.append(" ").append(one.key).append("=");
        if (!one.value.empty() && one.value.find_first_of(" \t\r\n\",()") == std::string::npos) {
            text += one.value;
            continue;
        }
        text += '"';
        for (char const c : one.value) {
            if (c == '"' || c == '\\') text += '\\';
            text += c;
        }
        text += '"';
    }
    return text;
}

PEERKIT_DECL std::string point_at(std::string_view text, std::string sentence, std::uint64_t position) {
    if (text.empty() || position > text.size()) return sentence;
    auto const at = static_cast<std::size_t>(position);
    std::size_t const begin = at > 50 ? at - 50 : 0;
    std::string mark;
    sentence += "\n  ";
    for (std::size_t i = begin; i < std::min(text.size(), begin + 76); ++i) {
        auto const c = static_cast<unsigned char>(text[i]);
        sentence += c < 0x20 || c == 0x7f ? ' ' : text[i];
        if (i < at && (c & 0xc0U) != 0x80) mark += ' '; // one column for each character of UTF-8
    }
    return sentence.append("\n  ").append(mark).append("^");
}

PEERKIT_DECL std::string names_of(provider_text const& strategy, std::size_t most) {
    std::vector<std::string_view> names;
    auto const collect = [&names](provider_text const& one, auto const& self) -> void {
        for (provider_text const& part : one.parts) self(part, self);
        if (one.parts.empty() && std::find(names.begin(), names.end(), one.name) == names.end())
            names.push_back(one.name);
    };
    collect(strategy, collect);
    std::string text;
    for (std::string_view const name : names) {
        if (text.size() + 1 + name.size() > most) continue;
        if (!text.empty()) text += '+';
        text += name;
    }
    return text;
}

} // namespace discovery

PEERKIT_END_NAMESPACE

#endif
