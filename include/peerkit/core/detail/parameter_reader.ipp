// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of core/detail/parameter_reader.hpp.
#ifndef PEERKIT_CORE_DETAIL_PARAMETER_READER_IPP
#define PEERKIT_CORE_DETAIL_PARAMETER_READER_IPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/detail/ascii.hpp>
#include <peerkit/core/detail/flag_text.hpp>
#include <peerkit/core/detail/name_list.hpp>
#include <peerkit/core/detail/parameter_reader.hpp>
#include <peerkit/core/explain.hpp>

#include <algorithm>
#include <array>
#include <utility>

PEERKIT_BEGIN_NAMESPACE

PEERKIT_DECL std::optional<std::string_view> parameter_reader::verbatim(char const* name) {
    known_.push_back(name);
    return target_->find(name);
}

PEERKIT_DECL std::optional<std::string_view> parameter_reader::text(char const* name) {
    auto value = verbatim(name);
    if (!value) return value;
    while (value->starts_with(' ')) value->remove_prefix(1);
    while (value->ends_with(' ')) value->remove_suffix(1);
    bool const quoted =
        value->size() > 1 && value->front() == value->back() && (value->front() == '"' || value->front() == '\'');
    return quoted ? value->substr(1, value->size() - 2) : value;
}

PEERKIT_DECL std::string parameter_reader::names(char const* name, std::size_t longest) {
    auto const value = text(name);
    if (!value) return {};
    auto list = parse_name_list(*value, longest, name);
    if (!list) refuse(name, std::string{"write "} + name_list_words);
    return std::move(list).value_or(std::string{});
}

PEERKIT_DECL label_filter parameter_reader::labels(char const* name) {
    auto const value = verbatim(name); // its quotes are part of the filter
    if (!value) return {};
    auto filter = label_filter::parse(*value);
    if (!filter) refuse(name, std::string{filter.error().sentence()} + "; " + label_filter_words);
    return std::move(filter).value_or(label_filter{});
}

PEERKIT_DECL bool parameter_reader::flag(char const* name) {
    auto const value = text(name);
    if (!value) return false;
    auto const is = value->empty() ? std::optional{true} : parse_flag(*value);
    if (!is) refuse(name, std::string{"write "} + flag_words);
    return is.value_or(false);
}

PEERKIT_DECL std::optional<std::uint64_t> parameter_reader::number(char const* name, std::uint64_t least,
                                                                   std::uint64_t most) {
    auto const value = text(name);
    if (!value) return std::nullopt;
    if (auto const read = peerkit::detail::parse_decimal(*value); read && *read >= least && *read <= most) return read;
    refuse(name, "write a number from " + std::to_string(least) +
                     (most == UINT64_MAX ? " upwards" : " to " + std::to_string(most)));
    return std::nullopt;
}

PEERKIT_DECL std::optional<std::uint64_t> parameter_reader::hex_number(char const* name) {
    auto const value = text(name);
    if (!value) return std::nullopt;
    std::array<std::byte, 8> bytes{};
    if (from_hex(*value, bytes)) return load_big<std::uint64_t>(bytes.data());
    refuse(name, "write 16 hexadecimal digits");
    return std::nullopt;
}

PEERKIT_DECL std::optional<node_id> parameter_reader::id(char const* name) {
    auto const value = text(name);
    if (!value) return std::nullopt;
    if (auto const id = node_id::parse(*value); id && *id) return *id;
    refuse(name, "write a node id, 64 hexadecimal digits");
    return std::nullopt;
}

PEERKIT_DECL void parameter_reader::refuse(char const* name, std::string_view advice) {
    if (!fault_) fault_ = parameter_fault{name, explain(name, target_->find(name).value_or(""), advice)};
}

PEERKIT_DECL std::optional<parameter_fault> parameter_reader::finish() {
    for (auto const& [name, value] : target_->parameters()) {
        if (std::find(known_.begin(), known_.end(), name) != known_.end()) continue;
        std::string why = in_quotes(name);
        why.front() = why.back() = '\'';
        why.insert(0, "unknown parameter ");
        for (std::size_t i = 0; i < known_.size(); ++i)
            (why += i == 0 ? "; this request takes " : i + 1 == known_.size() ? " and " : ", ") += known_[i];
        if (known_.empty()) why += "; this request takes none";
        return parameter_fault{"", std::move(why)};
    }
    return std::move(fault_);
}

PEERKIT_END_NAMESPACE

#endif
