// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of discovery/peers_yaml.hpp.
#ifndef PEERKIT_DISCOVERY_DETAIL_PEERS_YAML_IPP
#define PEERKIT_DISCOVERY_DETAIL_PEERS_YAML_IPP

#include <peerkit/core/detail/ascii.hpp>
#include <peerkit/discovery/detail/peer_words.hpp>
#include <peerkit/discovery/detail/peers_table.hpp>
#include <peerkit/discovery/detail/yaml_document.hpp>
#include <peerkit/discovery/peers_yaml.hpp>

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace discovery::detail {

/// Rewrites a surrogate pair at `at`, which JSON has and YAML lacks, as one escape of 10 instead of 12 bytes.
/// @returns whether there was one
[[nodiscard]] inline bool append_surrogate_pair(std::string_view json, std::size_t at, std::string& yaml) {
    if (json.size() - at < 12) return false;
    auto const bits_of = [json](std::size_t escape, std::uint32_t first) {
        std::uint32_t unit = 0;
        if (json.substr(escape, 2) == "\\u") std::from_chars(&json[escape + 2], json.data() + escape + 6, unit, 16);
        return unit - first;
    };
    std::uint32_t const high = bits_of(at, 0xd800), low = bits_of(at + 6, 0xdc00);
    if (high >= 0x400 || low >= 0x400) return false;
    std::uint32_t const code = 0x10000 + (high << 10U | low);
    yaml += "\\U";
    for (unsigned shift = 32; shift > 0;) yaml += "0123456789abcdef"[code >> (shift -= 4) & 15U];
    return true;
}

/// Returns JSON as YAML with the same offsets and lines. Outside strings, comments and tabs become spaces.
[[nodiscard]] inline std::string json_as_yaml(std::string_view json) {
    std::string yaml;
    for (std::size_t at = 0; at < json.size(); at = yaml.size()) {
        std::string_view const rest = json.substr(at);
        std::size_t const block_end = rest.starts_with("/*") ? rest.find("*/", 2) : 0;
        if (block_end == std::string_view::npos) return yaml + "@" + std::string{rest.substr(1)}; // a syntax error
        bool const is_hash = rest.starts_with('#') && (at == 0 || yaml.back() == ' ' || yaml.back() == '\n');
        if (block_end != 0 || rest.starts_with("//") || is_hash) {
            for (char const c : rest.substr(0, block_end != 0 ? block_end + 2 : rest.find_first_of("\r\n")))
                yaml += c == '\r' || c == '\n' ? c : ' ';
        } else if (rest.starts_with('"')) {
            yaml += json[at++];
            while (at < json.size() && json[at] != '"') {
                bool const is_pair = append_surrogate_pair(json, at, yaml);
                std::string_view const part = json.substr(at, is_pair ? 12 : json[at] == '\\' ? 2 : 1);
                if (!is_pair) yaml += part;
                at += part.size();
            }
            if (at < json.size()) yaml += json[at++];
            yaml.resize(at, ' ');
        } else {
            yaml += rest.front() == '\t' ? ' ' : rest.front();
        }
    }
    return yaml;
}

/// Turns a document into peers. Functions return false once the whole document is refused.
class yaml_peers {
public:
    /// @param text as the user wrote it, for messages
    yaml_peers(std::string_view text, peers_text_options const& options)
        : text_{text}, default_port_{options.default_port}, found_{options.max_entries} {}

    [[nodiscard]] result<parsed_peers> read(tl::expected<yaml_node, yaml_fault> const& root) {
        if (root && read_root(*root)) return found_.take();
        yaml_fault const& fault = root ? fault_ : root.error();
        peers_found only_fault{1};
        only_fault.refuse(as_written(fault.place), {discovery_error::other_document, 0, "peer list"}, fault.advice);
        return only_fault.take();
    }

private:
    using kind = yaml_node::kind;
    using label_list = std::vector<std::pair<yaml_node const*, yaml_node const*>>; ///< keys and values

    [[nodiscard]] bool read_root(yaml_node const& root) {
        yaml_node const* list = &root;
        for (std::size_t i = 0; root.type == kind::mapping && i < root.children.size(); i += 2) {
            if (root.children[i].text != "peers")
                return refuse(root.children[i], "write a list of peers, by itself or under the only key \"peers\"");
            list = &root.children[i + 1];
        }
        if (list->type != kind::sequence && list->type != kind::null)
            return refuse(*list, "write a list of peers, as in [db1, db2]; for a plain list, set format=plain");
        return std::ranges::all_of(list->children, [this](yaml_node const& item) {
            return item.type == kind::mapping ? read_mapping(item) : read_entry(item, {});
        });
    }

    [[nodiscard]] bool read_mapping(yaml_node const& mapping) {
        yaml_node const* host = nullptr;
        yaml_node const* port = nullptr;
        yaml_node const* targets = nullptr;
        yaml_node const* peer_key = nullptr; // one that a target group cannot have
        label_list labels;
        for (std::size_t i = 0; i < mapping.children.size(); i += 2) {
            yaml_node const& key = mapping.children[i];
            yaml_node const& value = mapping.children[i + 1];
            std::string const name = peerkit::detail::to_lower(key.text); // or "Port" would silently be a label
            if (name == "labels") {
                if (value.type != kind::mapping && value.type != kind::null)
                    return refuse(value, "write labels as a mapping, as in {zone: a}");
                for (std::size_t k = 0; k < value.children.size(); k += 2)
                    labels.emplace_back(&value.children[k], &value.children[k + 1]);
                continue;
            }
            auto* const field = name == "host"      ? &host
                                : name == "port"    ? &port
                                : name == "targets" ? &targets
                                                    : nullptr;
            if (field != &targets) peer_key = &key;
            if (field == nullptr) labels.emplace_back(&key, &value);
            if (field != nullptr && std::exchange(*field, &value) != nullptr)
                return refuse(key, "this key appears twice");
        }
        if (!is_single(host) || !is_single(port)) return false;
        if (!std::ranges::all_of(labels, [this](auto const& label) { return is_single(label.second); })) return false;
        if (targets == nullptr) return read_peer(mapping, host, port, labels);
        if (peer_key != nullptr)
            return refuse(*peer_key, "a target group has only the keys \"targets\" and \"labels\"");
        if (targets->type != kind::sequence && targets->type != kind::null)
            return refuse(*targets, "write the targets as a list, as in [db1, db2]");
        return std::ranges::all_of(targets->children, [&](yaml_node const& item) { return read_entry(item, labels); });
    }

    [[nodiscard]] bool read_peer(yaml_node const& mapping, yaml_node const* host, yaml_node const* port,
                                 label_list const& labels) {
        if (host == nullptr) return refuse(mapping, "the peer has no host: add \"host\" with its name or address");
        peers_found row{1};
        peer_row{{"host", "port"}}.read({value_of(host), value_of(port)}, default_port_, {}, row);
        add(row.take(), mapping, labels);
        return true;
    }

    /// Reads a string in the plain format.
    [[nodiscard]] bool read_entry(yaml_node const& item, label_list const& labels) {
        if (!is_single(&item)) return false;
        std::string const entry = value_of(&item);
        peers_found words{1};
        if (entry.find('\n') == std::string::npos) peer_words{entry, default_port_, words}.read(0, entry.size(), 1);
        add(words.take(), item, labels);
        return true;
    }

    /// Adds or refuses the entry that was read from `node`. A peer keeps its own label with the same key.
    void add(result<parsed_peers> parsed, yaml_node const& node, label_list const& labels) {
        entry_place const place = as_written(node.place);
        if (!parsed || parsed->size() == 0)
            return found_.refuse(place, {core_error::bad_character, 0, "entry"}, "write one peer per item");
        if (!parsed->refused.empty()) {
            refused_entry const& refused = parsed->refused.front();
            return found_.refuse(place, refused.why.at(0, refused.why.field().data()), refused.advice);
        }
        peer_entry& peer = parsed->entries.front();
        std::optional<yaml_fault> doubt;
        if (!parsed->doubtful.empty()) doubt = {place, parsed->doubtful.front().advice};
        for (auto const& [key, value] : labels) {
            if (value->type == kind::null) continue;
            std::string text = value_of(value);
            bool const has_lines = text.find('\n') != std::string::npos;
            std::ranges::replace(text, '\n', ' ');
            auto added = check_name(key->text, limits::label_key, "label key");
            if (added) added = add_label(peer, {key->text, std::move(text)});
            if (doubt) continue;
            if (!added && added.error() != core_error::duplicate_key)
                doubt = {key->place, "this label is ignored: " + peer_advice({}, added.error())};
            if (added && has_lines) doubt = {key->place, "a label has one line, so its line breaks become spaces"};
        }
        if (doubt) found_.doubt(as_written(doubt->place), {core_error::bad_character, 0, "entry"}, doubt->advice);
        found_.add(std::move(peer));
    }

    /// Returns a scalar without the final line breaks of a block; an empty text for null or no node.
    [[nodiscard]] static std::string value_of(yaml_node const* node) {
        if (node == nullptr || node->type == kind::null) return {};
        return node->text.substr(0, node->text.find_last_not_of('\n') + 1);
    }
    [[nodiscard]] bool is_single(yaml_node const* node) {
        if (node == nullptr || node->type == kind::scalar || node->type == kind::null) return true;
        return refuse(*node, "write a single value here, in quotes if it has brackets or braces");
    }
    [[nodiscard]] entry_place as_written(entry_place place) const noexcept {
        place.text = text_.substr(place.offset, max_shown_entry);
        return place;
    }
    [[nodiscard]] bool refuse(yaml_node const& node, char const* advice) {
        fault_ = {node.place, advice};
        return false;
    }

    std::string_view text_;
    std::uint16_t default_port_;
    peers_found found_;
    yaml_fault fault_;
};

PEERKIT_DECL result<parsed_peers> read_yaml_peers(std::string_view text, peers_text_options const& options) {
    std::string const yaml = options.format == peers_format::json ? json_as_yaml(text) : std::string{text};
    return yaml_peers{text, options}.read(yaml_loader{yaml, options.max_entries}.load());
}

} // namespace discovery::detail
PEERKIT_END_NAMESPACE

#endif
