// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of discovery/tailscale_status.hpp.
#ifndef PEERKIT_DISCOVERY_DETAIL_TAILSCALE_STATUS_IPP
#define PEERKIT_DISCOVERY_DETAIL_TAILSCALE_STATUS_IPP

#include <peerkit/core/detail/name_list.hpp>
#include <peerkit/discovery/tailscale_status.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace discovery {

PEERKIT_DECL result<void> tailscale_status_parser::parse(std::string_view document, tailscale_filter const& filter,
                                                         tailscale_status& out) {
    out.clear();
    if (document.size() > filter.max_document)
        return fail(discovery_error::too_large, peerkit::detail::bytes_over(filter.max_document, document.size()),
                    "document");
    copy_.reserve(document.size() + simdjson::SIMDJSON_PADDING);
    copy_.assign(document);
    return parse_padded(simdjson::padded_string_view{copy_.data(), copy_.size(), copy_.capacity()}, filter, out);
}

PEERKIT_DECL result<void> tailscale_status_parser::parse_padded(simdjson::padded_string_view document,
                                                                tailscale_filter const& filter, tailscale_status& out) {
    out.clear();
    if (document.size() > filter.max_document)
        return fail(discovery_error::too_large, peerkit::detail::bytes_over(filter.max_document, document.size()),
                    "document");
    std::string_view const text{document.data(), document.size()};
    std::size_t const mark = byte_order_mark(text);
    text_ = text.substr(mark);
    filter_ = &filter;
    has_several_tags_ = filter.required_tag.find(',') != std::string::npos;
    out_ = &out;
    fault_.reset();
    read_document(simdjson::padded_string_view{text_.data(), text_.size(), document.capacity() - mark});
    if (fault_) {
        out.clear();
        if (fault_->detail() != error_detail::offset) return fail(*fault_);
        return fail(fault_->at(fault_->position() + mark, fault_->field().data()));
    }
    selection_.finish();
    return {};
}

PEERKIT_DECL tailscale_status_parser::reading tailscale_status_parser::skip(value& v,
                                                                            std::size_t depth) const noexcept {
    return skip_json(v, depth, filter_->max_depth);
}

PEERKIT_DECL void tailscale_status_parser::give_up(simdjson::error_code code, json* doc) {
    fault_ = why_no_json(text_, filter_->max_depth, code, doc);
}

PEERKIT_DECL bool tailscale_status_parser::accept(reading state, field& f, json& doc) {
    if (state <= reading::absent) return true;
    if (state == reading::wrong) {
        // Inside an object the field is known already.
        if (!fault_) fault_ = error{discovery_error::wrong_type, offset(f.key().raw()), name_of(f.key().raw())};
    } else {
        give_up(simdjson::TAPE_ERROR, &doc);
    }
    return false;
}

PEERKIT_DECL char const* tailscale_status_parser::name_of(char const* key) noexcept {
    for (char const* name :
         {"Version",    "TUN",      "BackendState", "Self",       "MagicDNSSuffix",  "CurrentTailnet", "Peer",
          "ID",         "HostName", "DNSName",      "OS",         "AltSharerUserID", "TailscaleIPs",   "TailAddr",
          "AllowedIPs", "Tags",     "Online",       "ShareeNode", "Expired",         "KeyExpiry"}) {
        std::size_t const size = std::strlen(name);
        if (std::memcmp(key, name, size) == 0 && key[size] == '"') return name;
    }
    return "peer";
}

PEERKIT_DECL void tailscale_status_parser::read_document(simdjson::padded_string_view padded) {
    // A little more than needed: a tailnet that grows does not cost an allocation for each document.
    if (parser_.capacity() < padded.size()) {
        if (auto const code = parser_.allocate(padded.size() + padded.size() / 4)) return give_up(code);
    }
    std::size_t const last = text_.find_last_not_of(" \t\r\n");
    if (last == std::string_view::npos || text_[last] != '}') return give_up(simdjson::INCOMPLETE_ARRAY_OR_OBJECT);
    json doc;
    object top;
    if (auto const code = parser_.iterate(padded).get(doc)) return give_up(code);
    if (auto const code = doc.get_object().get(top)) return give_up(code);
    selection_.start(*filter_, *out_);

    // Telling machines of other tailnets apart needs Self, which comes first unless something sorted the keys.
    bool put_off = false;
    for (auto item : top) {
        if (item.error()) return give_up(item.error(), &doc);
        field&& f = std::move(item).value_unsafe();
        reading state = reading::got;
        if (!json_key_is(f.key().raw(), "Peer\"")) {
            state = read_top_field(f.key().raw(), f.value());
        } else if (out_->self) {
            state = read_peers(f.value());
        } else {
            put_off = true;
        }
        if (!accept(state, f, doc)) return;
    }
    if (doc.current_location().error() != simdjson::OUT_OF_BOUNDS) return give_up(simdjson::TAPE_ERROR, &doc);
    if (!put_off) return;

    doc.rewind();
    if (auto const code = doc.get_object().get(top)) return give_up(code);
    for (auto item : top) {
        if (item.error()) return give_up(item.error(), &doc);
        field&& f = std::move(item).value_unsafe();
        if (json_key_is(f.key().raw(), "Peer\"") && !accept(read_peers(f.value()), f, doc)) return;
    }
}

PEERKIT_DECL tailscale_status_parser::reading tailscale_status_parser::read_top_field(char const* key, value& v) {
    std::string_view text;
    if (json_key_is(key, "Self\"")) return read_self(v);
    if (json_key_is(key, "CurrentTailnet\"")) return read_tailnet(v);
    if (json_key_is(key, "MagicDNSSuffix\"")) {
        reading const state = read_json(v, text);
        keep_suffix(text);
        return state;
    }
    if (json_key_is(key, "BackendState\"")) {
        reading const state = read_json(v, text);
        out_->state_text = text;
        out_->state = parse_backend_state(text);
        return state;
    }
    if (json_key_is(key, "Version\"")) {
        reading const state = read_json(v, text);
        out_->version = text;
        return state;
    }
    if (json_key_is(key, "TUN\"")) {
        bool tun = false;
        reading const state = read_json(v, tun);
        out_->tun = state == reading::got ? std::optional{tun} : std::nullopt;
        return state;
    }
    return skip(v, 1);
}

PEERKIT_DECL tailscale_status_parser::reading tailscale_status_parser::read_tailnet(value& v) {
    object tailnet;
    if (reading const state = read_json(v, tailnet); state != reading::got) return state;
    for (auto item : tailnet) {
        if (item.error()) return reading::broken;
        field&& f = std::move(item).value_unsafe();
        if (!json_key_is(f.key().raw(), "MagicDNSSuffix\"")) {
            if (skip(f.value(), 2) == reading::broken) return reading::broken;
            continue;
        }
        std::string_view text;
        if (reading const state = read_json(f.value(), text); state >= reading::wrong) return state;
        keep_suffix(text);
    }
    return reading::got;
}

PEERKIT_DECL void tailscale_status_parser::keep_suffix(std::string_view text) {
    if (text.starts_with('.')) text.remove_prefix(1);
    if (text.ends_with('.')) text.remove_suffix(1);
    if (!text.empty()) tailscale_selection::assign_lower(text, out_->dns_suffix);
}

PEERKIT_DECL tailscale_status_parser::reading tailscale_status_parser::read_self(value& v) {
    out_->self.reset();
    object node;
    if (reading const state = read_json(v, node); state != reading::got) return state;
    node_.clear();
    passed_over_ = false;
    if (!read_node(node, false) || !read_host_name(node)) return reading::broken;
    if (node_.malformed) {
        fault_ = node_.malformed;
        return reading::wrong;
    }
    tailscale_selection::take_self(node_, out_->self.emplace());
    return reading::got;
}

PEERKIT_DECL tailscale_status_parser::reading tailscale_status_parser::read_peers(value& v) {
    selection_.start(*filter_, *out_);
    object peers;
    if (reading const state = read_json(v, peers); state != reading::got) return state;
    for (auto item : peers) {
        if (item.error()) return reading::broken;
        field&& f = std::move(item).value_unsafe();
        node_.clear();
        passed_over_ = false;
        object peer;
        reading const state = read_json(f.value(), peer);
        if (state == reading::wrong)
            node_.malformed = error{discovery_error::wrong_type, offset(f.key().raw()), "peer"};
        if (state == reading::broken) return state;
        if (state == reading::got) {
            if (!read_node(peer, true)) return reading::broken;
            if (node_.dns_name.empty() && !read_host_name(peer)) return reading::broken;
        }
        passed_over_ ? selection_.pass_over() : selection_.take_peer(node_);
    }
    return reading::got;
}

PEERKIT_DECL bool tailscale_status_parser::read_node(object& node, bool is_peer) noexcept {
    for (auto item : node) {
        if (item.error()) return false;
        field&& f = std::move(item).value_unsafe();
        char const* const key = f.key().raw();
        if (passed_over_ || !may_matter(key)) continue;
        reading const state = read_node_field(key, f.value(), is_peer ? 3 : 2);
        if (state == reading::broken) return false;
        note(state, key);
        if (key[0] == 'D' && is_peer && !node_.dns_name.empty()) passed_over_ = !selection_.wants(node_.dns_name);
    }
    return true;
}

PEERKIT_DECL bool tailscale_status_parser::read_host_name(object& node) noexcept {
    bool more = false;
    if (node.reset().get(more)) return false;
    for (auto item : node) {
        if (item.error()) return false;
        field&& f = std::move(item).value_unsafe();
        char const* const key = f.key().raw();
        if (!json_key_is(key, "HostName\"")) continue;
        reading const state = read_json(f.value(), node_.host_name);
        if (state == reading::broken) return false;
        note(state, key);
    }
    return true;
}

PEERKIT_DECL void tailscale_status_parser::note(reading state, char const* key) noexcept {
    if (state == reading::wrong && !node_.malformed) {
        node_.malformed = error{discovery_error::wrong_type, offset(key), name_of(key)};
    }
}

PEERKIT_DECL tailscale_status_parser::reading tailscale_status_parser::read_node_field(char const* key, value& v,
                                                                                       std::size_t depth) noexcept {
    switch (key[0]) {
    case 'A':
        if (json_key_is(key, "AllowedIPs\"")) return node_.addresses.empty() ? read_routes(v) : reading::got;
        if (json_key_is(key, "AltSharerUserID\"")) return read_json(v, node_.sharer);
        break;
    case 'D':
        if (json_key_is(key, "DNSName\"")) {
            reading state = reading::got;
            std::string_view const name = json_text(v, state);
            node_.dns_name = name.substr(0, name.size() - (name.ends_with('.') ? 1U : 0U));
            return state;
        }
        break;
    case 'E':
        if (json_key_is(key, "Expired\"")) return read_json(v, node_.expired);
        break;
    case 'I':
        if (json_key_is(key, "ID\"")) return read_raw_json(v, node_.id);
        break;
    case 'K':
        if (json_key_is(key, "KeyExpiry\"")) return read_raw_json(v, node_.key_expiry);
        break;
    case 'O':
        if (json_key_is(key, "OS\"")) return read_raw_json(v, node_.os);
        if (json_key_is(key, "Online\"")) {
            reading const state = read_json(v, node_.online);
            node_.online_known = state == reading::got;
            return state;
        }
        break;
    case 'S':
        if (json_key_is(key, "ShareeNode\"")) return read_json(v, node_.sharee);
        break;
    case 'T':
        if (json_key_is(key, "TailscaleIPs\"")) return read_addresses(v);
        if (json_key_is(key, "Tags\"")) return read_tags(v);
        if (json_key_is(key, "TailAddr\"")) return read_json(v, node_.old_address);
        break;
    default: break;
    }
    return skip(v, depth);
}

PEERKIT_DECL tailscale_status_parser::reading tailscale_status_parser::read_tags(value& v) noexcept {
    node_.tagged = node_.mullvad = false;
    return each_json_text(v, [this](std::string_view tag) {
        node_.tagged = node_.tagged ||
                       (has_several_tags_ ? in_name_list(filter_->required_tag, tag) : tag == filter_->required_tag);
        node_.mullvad = node_.mullvad || tag == "tag:mullvad-exit-node";
    });
}

PEERKIT_DECL tailscale_status_parser::reading tailscale_status_parser::read_addresses(value& v) noexcept {
    node_.addresses.clear();
    return each_json_text(v, [this](std::string_view text) { static_cast<void>(node_.addresses.push_back(text)); });
}

PEERKIT_DECL tailscale_status_parser::reading tailscale_status_parser::read_routes(value& v) noexcept {
    node_.host_routes.clear();
    return each_json_text(v, [this](std::string_view route) {
        if (route.ends_with("/32") || route.ends_with("/128")) static_cast<void>(node_.host_routes.push_back(route));
    });
}

} // namespace discovery

PEERKIT_END_NAMESPACE

#endif
