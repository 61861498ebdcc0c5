// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Loads one YAML document with libyaml, within limits on its depth and size.
#ifndef PEERKIT_DISCOVERY_DETAIL_YAML_DOCUMENT_HPP
#define PEERKIT_DISCOVERY_DETAIL_YAML_DOCUMENT_HPP

#include <peerkit/core/detail/utf8.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/discovery/detail/peers_found.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <tl/expected.hpp>
#include <utility>
#include <vector>
#include <yaml.h>

PEERKIT_BEGIN_NAMESPACE
namespace discovery::detail {

/// A value of a document, and where it begins.
struct yaml_node {
    enum class kind : std::uint8_t { null, scalar, sequence, mapping };
    kind type = kind::null;
    entry_place place{};
    std::string text{};                ///< of a scalar, or how a null was written
    std::vector<yaml_node> children{}; ///< the items of a sequence; the keys and values of a mapping, alternating
};

/// Why a whole document is refused.
struct yaml_fault {
    entry_place place{};
    std::string advice{};
};

/// Builds the tree from libyaml's events, because its own loader expands aliases and has no limits.
class yaml_loader {
public:
    /// @param text UTF-8 without a byte-order mark
    /// @param max_entries limits the sequences, which may have two items per entry: a target and its group
    yaml_loader(std::string_view text, std::size_t max_entries) noexcept : text_{text}, max_entries_{max_entries} {}
    yaml_loader(yaml_loader const&) = delete;
    yaml_loader& operator=(yaml_loader const&) = delete;
    ~yaml_loader() {
        yaml_event_delete(&event_);
        yaml_parser_delete(&parser_);
    }

    /// Returns the root, which is null if the text has only comments. Call it once.
    [[nodiscard]] tl::expected<yaml_node, yaml_fault> load() {
        yaml_node root;
        if (text_.empty()) return root;
        if (!start()) return tl::unexpected{std::move(fault_)};
        while (next() && event_.type != YAML_STREAM_END_EVENT) {
            if (event_.type != YAML_DOCUMENT_START_EVENT) continue;
            yaml_node document;
            if (!next() || !read_node(document, 0)) break;
            if (document.type == yaml_node::kind::null) continue;
            if (root.type != yaml_node::kind::null)
                return tl::unexpected{yaml_fault{document.place, "this is a second document: merge the two lists"}};
            root = std::move(document);
        }
        if (!fault_.advice.empty()) return tl::unexpected{std::move(fault_)};
        return root;
    }

private:
    static constexpr std::size_t max_depth = 8;
    static constexpr std::size_t max_keys = 64; ///< per mapping
    static constexpr std::size_t max_tag_directives = 16;

    [[nodiscard]] bool start() {
        // libyaml checks these in quadratic time, before it reports the first event.
        for (std::size_t at = 0, count = 0; (at = text_.find("%TAG", at)) != std::string_view::npos; ++at) {
            if (++count > max_tag_directives)
                return refuse(place_of_byte(at),
                              "more than " + std::to_string(max_tag_directives) + " %TAG directives: remove them");
        }
        if (yaml_parser_initialize(&parser_) == 0) return refuse({}, "out of memory");
        yaml_parser_set_encoding(&parser_, YAML_UTF8_ENCODING);
        yaml_parser_set_input_string(&parser_, reinterpret_cast<unsigned char const*>(text_.data()), text_.size());
        return true;
    }

    [[nodiscard]] bool next() {
        yaml_event_delete(&event_);
        if (yaml_parser_parse(&parser_, &event_) != 0) return true;
        std::string advice = std::string{"invalid syntax: "} + (parser_.problem ? parser_.problem : "out of memory");
        if (parser_.error == YAML_READER_ERROR) return refuse(place_of_byte(parser_.problem_offset), std::move(advice));
        if (parser_.context != nullptr)
            advice +=
                std::string{" "} + parser_.context + " from line " + std::to_string(parser_.context_mark.line + 1);
        entry_place const place = place_of(parser_.problem_mark);
        return refuse(place, advice.append(remedy_at(place.offset)));
    }

    /// Says how to fix the two most common syntax errors, if the line of `offset` has one.
    [[nodiscard]] std::string_view remedy_at(std::size_t offset) const noexcept {
        std::size_t const start = offset == 0 ? 0 : text_.find_last_of("\r\n", offset - 1) + 1;
        std::string_view const line = text_.substr(start, text_.find_first_of("\r\n", offset) - start);
        if (line.find('\t') < line.find_first_not_of(" \t")) return "; indent with spaces, not tabs";
        if (line.find("]:") != std::string_view::npos || line.find("[:") != std::string_view::npos)
            return "; put an IPv6 address with its brackets in quotes";
        return {};
    }

    /// Reads the node that the current event begins.
    [[nodiscard]] bool read_node(yaml_node& node, std::size_t depth) {
        node.place = place_of(event_.start_mark);
        if (event_.type == YAML_ALIAS_EVENT)
            return refuse(node.place, "aliases are not supported: write out the value");
        bool const is_scalar = event_.type == YAML_SCALAR_EVENT, is_mapping = event_.type == YAML_MAPPING_START_EVENT;
        yaml_char_t const* const written_tag = is_scalar    ? event_.data.scalar.tag
                                               : is_mapping ? event_.data.mapping_start.tag
                                                            : event_.data.sequence_start.tag;
        std::string_view const tag = written_tag != nullptr ? reinterpret_cast<char const*>(written_tag) : "";
        constexpr std::array<std::string_view, 9> known_tags{
            "",           "!",         YAML_STR_TAG, YAML_INT_TAG, YAML_FLOAT_TAG, YAML_BOOL_TAG, YAML_NULL_TAG,
            YAML_SEQ_TAG, YAML_MAP_TAG};
        if (std::ranges::count(known_tags, tag) == 0)
            return refuse(node.place, "custom tags are not supported: write out the value");
        if (!is_scalar) {
            node.type = is_mapping ? yaml_node::kind::mapping : yaml_node::kind::sequence;
            return depth < max_depth
                       ? read_children(node, depth + 1)
                       : refuse(node.place, "this is nested more than " + std::to_string(max_depth) + " levels deep");
        }
        node.text.assign(reinterpret_cast<char const*>(event_.data.scalar.value), event_.data.scalar.length);
        constexpr std::array<std::string_view, 5> nulls{"", "~", "null", "Null", "NULL"};
        bool const is_plain = tag.empty() && event_.data.scalar.style == YAML_PLAIN_SCALAR_STYLE;
        bool const is_null = tag == YAML_NULL_TAG || (is_plain && std::ranges::count(nulls, node.text) != 0);
        node.type = is_null ? yaml_node::kind::null : yaml_node::kind::scalar;
        return true;
    }

    [[nodiscard]] bool read_children(yaml_node& parent, std::size_t depth) {
        while (next()) {
            if (event_.type == YAML_SEQUENCE_END_EVENT || event_.type == YAML_MAPPING_END_EVENT) return true;
            yaml_node child;
            if (!read_node(child, depth)) return false;
            if (parent.type == yaml_node::kind::sequence && items_++ / 2 > max_entries_)
                return refuse(child.place, "a list is limited to " + std::to_string(max_entries_) + " entries");
            bool const is_key = parent.type == yaml_node::kind::mapping && parent.children.size() % 2 == 0;
            if (is_key && !check_key(child, parent)) return false;
            bool const is_value = parent.type == yaml_node::kind::mapping && !is_key;
            if (is_value && !check_value(parent.children.back(), child)) return false;
            parent.children.push_back(std::move(child));
        }
        return false;
    }

    [[nodiscard]] bool check_key(yaml_node const& key, yaml_node const& mapping) {
        if (key.type != yaml_node::kind::scalar) return refuse(key.place, "a key must be a string: put it in quotes");
        if (key.text == "<<") return refuse(key.place, "merge keys are not supported: write out the values");
        if (mapping.children.size() == 2 * max_keys)
            return refuse(key.place, "a mapping is limited to " + std::to_string(max_keys) + " keys");
        for (std::size_t i = 0; i < mapping.children.size(); i += 2) {
            if (mapping.children[i].text == key.text) return refuse(key.place, "this key appears twice");
        }
        return true;
    }

    /// YAML reads `{port:9100}` as the key "port:9100" without a value, so the port would be lost.
    [[nodiscard]] bool check_value(yaml_node const& key, yaml_node const& value) {
        if (value.type != yaml_node::kind::null || key.text.find_first_of(":=") == std::string::npos) return true;
        return refuse(key.place, "write a colon and a space between a key and its value, as in port: 9100");
    }

    /// libyaml counts characters, not bytes. Its marks come almost in order, so a cursor follows them.
    [[nodiscard]] entry_place place_of(yaml_mark_t const& mark) noexcept {
        for (; character_ < mark.index && byte_ < text_.size(); ++character_) byte_ += utf8_at(text_, byte_).size;
        for (; character_ > mark.index; --character_) {
            --byte_;
            while (!utf8_at(text_, byte_).valid) --byte_;
        }
        return {byte_, mark.line + 1, text_.substr(byte_, max_shown_entry), mark.column + 1};
    }

    [[nodiscard]] entry_place place_of_byte(std::size_t offset) const noexcept {
        entry_place place{offset, 1, text_.substr(offset, max_shown_entry), 1};
        for (std::size_t at = 0; at < offset; at += utf8_at(text_, at).size) {
            bool const ends_line = text_[at] == '\n' || (text_[at] == '\r' && text_.substr(at + 1, 1) != "\n");
            place.line += ends_line ? 1 : 0;
            place.column = ends_line ? 1 : place.column + 1;
        }
        return place;
    }

    /// Returns false, for the caller to pass on.
    [[nodiscard]] bool refuse(entry_place const& place, std::string advice) {
        fault_ = {place, std::move(advice)};
        return false;
    }

    std::string_view text_;
    std::size_t max_entries_;
    yaml_parser_t parser_{};
    yaml_event_t event_{};
    std::size_t items_ = 0;     ///< of all sequences
    std::size_t character_ = 0; ///< the cursor of `place_of`
    std::size_t byte_ = 0;      ///< the same place, as an offset
    yaml_fault fault_;
};

} // namespace discovery::detail
PEERKIT_END_NAMESPACE

#endif
