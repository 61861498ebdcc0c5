// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of discovery/name_sequence.hpp.
#ifndef PEERKIT_DISCOVERY_DETAIL_NAME_SEQUENCE_IPP
#define PEERKIT_DISCOVERY_DETAIL_NAME_SEQUENCE_IPP

#include <peerkit/discovery/name_sequence.hpp>

#include <peerkit/core/detail/ascii.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace discovery {

PEERKIT_DECL result<name_sequence> name_sequence::parse(std::string_view pattern, number_range numbers) {
    std::size_t const open = pattern.find_first_of("*{");
    std::size_t const dot = std::min(pattern.find('.'), pattern.size());
    if (open >= dot) {
        bool const elsewhere = open != std::string_view::npos;
        return fail(discovery_error::bad_pattern, elsewhere ? open : dot, "star");
    }
    std::size_t after = open + 1;
    if (pattern[open] == '{') {
        std::size_t const close = pattern.find('}', open);
        if (close == std::string_view::npos || close > dot) {
            return fail(discovery_error::bad_pattern, open, "template");
        }
        auto const width = width_of(pattern.substr(open, close + 1 - open));
        if (!width) return fail(discovery_error::bad_pattern, open, "template");
        numbers.width = *width;
        after = close + 1;
    }
    if (std::size_t const second = pattern.find_first_of("*{", after); second != std::string_view::npos) {
        return fail(discovery_error::bad_pattern, second, "star");
    }
    if (dot == pattern.size()) return fail(discovery_error::bad_pattern, dot, "domain");
    std::string_view const head = pattern.substr(0, open), rest = pattern.substr(after, dot - after);
    if (auto const done = check_label(head, 0, "label"); !done) return fail(done.error());
    if (auto const done = check_label(rest, after, "label"); !done) return fail(done.error());
    auto const domain = check_domain(pattern.substr(dot + 1), dot + 1);
    if (!domain) return fail(domain.error());
    return build(head, rest, *domain, numbers);
}

PEERKIT_DECL result<name_sequence> name_sequence::from(std::string_view prefix, std::string_view domain,
                                                       number_range numbers) {
    if (domain.empty()) return fail(discovery_error::missing_option, 0, "domain");
    if (auto const done = check_label(prefix, 0, "prefix"); !done) return fail(done.error());
    auto const checked = check_domain(domain, 0);
    if (!checked) return fail(checked.error());
    return build(prefix, {}, *checked, numbers);
}

PEERKIT_DECL std::string_view name_sequence::name(std::size_t index, name_buffer& into) const noexcept {
    return index < size_ ? put(number(index), numbers_.width, into) : std::string_view{};
}

PEERKIT_DECL std::string_view name_sequence::strange_name(std::uint64_t word, name_buffer& into) const noexcept {
    std::array<char, 12> letters{};
    seeded_rng rng{word};
    for (char& c : letters) c = static_cast<char>('a' + uniform(rng, std::uint64_t{26}));
    return put({letters.data(), std::min(letters.size(), room())}, into);
}

PEERKIT_DECL std::string_view name_sequence::strange_number(std::uint64_t word, name_buffer& into) const noexcept {
    constexpr std::uint64_t least = 1'000'000'000;
    if (room() < 10) return {};
    seeded_rng rng{word};
    return put(least + uniform(rng, 9 * least), 1, into);
}

PEERKIT_DECL std::string name_sequence::text() const { return head_ + '*' + tail_.substr(0, tail_.size() - 1); }

PEERKIT_DECL std::string_view name_sequence::put(std::string_view middle, name_buffer& into) const noexcept {
    char* at = std::copy(head_.begin(), head_.end(), into.data());
    at = std::copy(middle.begin(), middle.end(), at);
    at = std::copy(tail_.begin(), tail_.end(), at);
    return {into.data(), static_cast<std::size_t>(at - into.data())};
}

PEERKIT_DECL std::string_view name_sequence::put(std::uint64_t number, unsigned width,
                                                 name_buffer& into) const noexcept {
    std::array<char, label_limit> digits;
    std::size_t first = digits.size();
    for (; number != 0 || digits.size() - first < width; number /= 10)
        digits[--first] = static_cast<char>('0' + number % 10);
    return put({digits.data() + first, digits.size() - first}, into);
}

PEERKIT_DECL result<unsigned> name_sequence::width_of(std::string_view text) noexcept {
    error const bad{discovery_error::bad_pattern};
    if (text == "{n}") return 1U;
    if (!text.starts_with("{n:0") || text.size() < 6 || text.size() > 7) return fail(bad);
    auto const width = peerkit::detail::parse_decimal(text.substr(4, text.size() - 5));
    if (!width) return fail(bad);
    return static_cast<unsigned>(*width);
}

PEERKIT_DECL result<void> name_sequence::check_label(std::string_view text, std::size_t offset,
                                                     char const* field) noexcept {
    for (std::size_t i = 0; i < text.size(); ++i) {
        if (!peerkit::detail::is_in_label(text[i])) return fail(discovery_error::bad_pattern, offset + i, field);
    }
    return {};
}

PEERKIT_DECL result<std::string_view> name_sequence::check_domain(std::string_view domain,
                                                                  std::size_t offset) noexcept {
    if (domain.ends_with('.')) {
        domain.remove_suffix(1);
        if (domain.empty()) return fail(discovery_error::bad_pattern, offset, "domain");
    }
    std::size_t label = 0;
    bool digits_only = true;
    for (std::size_t i = 0; i < domain.size(); ++i) {
        char const c = domain[i];
        if (c == '.' ? label == 0 : !peerkit::detail::is_in_label(c))
            return fail(discovery_error::bad_pattern, offset + i, "domain");
        label = c == '.' ? 0 : label + 1;
        digits_only = c == '.' || (digits_only && c >= '0' && c <= '9');
        if (label > label_limit) return fail(discovery_error::bad_pattern, offset + i, "domain");
    }
    // "*.2.3.4" is a mistyped address.
    if (!domain.empty() && (label == 0 || digits_only)) {
        return fail(discovery_error::bad_pattern, offset + domain.size() - label, "domain");
    }
    return domain;
}

PEERKIT_DECL result<name_sequence> name_sequence::build(std::string_view head, std::string_view rest,
                                                        std::string_view domain, number_range numbers) {
    if (numbers.step == 0) return fail(discovery_error::bad_option, 0, "step");
    if (numbers.first > numbers.last || numbers.last > most) {
        return fail(discovery_error::bad_range, numbers.first, "range");
    }
    name_sequence made;
    numbers.width = std::max(numbers.width, 1U);
    made.numbers_ = numbers;
    made.size_ = std::size_t{numbers.last - numbers.first} / numbers.step + 1;
    std::size_t longest = 1;
    for (std::uint32_t left = made.number(made.size_ - 1); left > 9; left /= 10) ++longest;
    longest = std::max<std::size_t>(longest, numbers.width);
    std::size_t const label = head.size() + longest + rest.size();
    if (label > label_limit) return fail(discovery_error::bad_pattern, label, "label");
    std::size_t const name = label + (domain.empty() ? 0 : 1 + domain.size());
    if (name > limits::host_name) return fail(discovery_error::bad_pattern, name, "name");

    made.head_ = head;
    made.tail_.append(rest).append(".");
    if (!domain.empty()) made.tail_.append(domain).append(".");
    return made;
}

} // namespace discovery

PEERKIT_END_NAMESPACE

#endif
