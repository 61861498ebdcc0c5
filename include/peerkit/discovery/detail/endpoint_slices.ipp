// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of discovery/detail/endpoint_slices.hpp.
#ifndef PEERKIT_DISCOVERY_DETAIL_ENDPOINT_SLICES_IPP
#define PEERKIT_DISCOVERY_DETAIL_ENDPOINT_SLICES_IPP

#include <peerkit/core/explain.hpp>
#include <peerkit/discovery/candidate_filter.hpp>
#include <peerkit/discovery/detail/endpoint_slices.hpp>

#include <simdjson.h>

#include <algorithm>
#include <array>
#include <optional>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace discovery {

/// Takes a field that is missing, null or of another type as empty.
struct endpoint_slices::reader {
    using element = simdjson::dom::element;
    using field = simdjson::simdjson_result<element>;

    template <typename T>
    [[nodiscard]] static T value_of(field found, T otherwise = {}) noexcept {
        T value{};
        return found.get(value) == simdjson::SUCCESS ? value : otherwise;
    }

    [[nodiscard]] static std::string_view text_of(field found) noexcept { return value_of<std::string_view>(found); }

    /// Returns `parent[key]` for each key, from one pass over the object.
    template <typename... Keys>
    [[nodiscard]] static std::array<field, sizeof...(Keys)> fields_of(field parent, Keys const&... keys) noexcept {
        std::array<field, sizeof...(Keys)> found;
        simdjson::dom::object object;
        if (parent.get(object) != simdjson::SUCCESS) return found;
        for (simdjson::dom::key_value_pair const item : object) {
            field* slot = found.data();
            auto const take_if = [&](bool matches) {
                if (matches && slot->error() != simdjson::SUCCESS) *slot = element{item.value};
                ++slot;
            };
            (take_if(item.key == keys), ...);
        }
        return found;
    }

    [[nodiscard]] static std::vector<element> list_of(field found) {
        std::vector<element> all;
        if (simdjson::dom::array list; found.get(list) == simdjson::SUCCESS) {
            for (element const one : list) all.push_back(one);
        }
        return all;
    }

    void read_slice(element slice) {
        ++into.slices;
        std::optional<std::uint16_t> named;
        for (element const one : list_of(slice["ports"])) {
            auto const number = value_of<std::uint64_t>(one["port"]);
            if (!into.port_name_.empty() && text_of(one["name"]) == into.port_name_ && number != 0 && number <= 65535)
                named = static_cast<std::uint16_t>(number);
        }
        std::vector<element> const endpoints = list_of(slice["endpoints"]);
        if (!named && !endpoints.empty()) {
            constexpr std::size_t max_ports = 16, max_name_size = 63;
            ++into.without_port;
            into.other_ports.clear();
            for (element const port : list_of(slice["ports"])) {
                if (into.other_ports.size() == max_ports) break;
                into.other_ports.emplace(text_of(port["name"]).substr(0, max_name_size),
                                         value_of<std::uint64_t>(port["port"]));
            }
        }
        if (into.pods_.empty()) {
            into.pods_.reserve(std::min(endpoints.size(), most_pods));
            into.places_.reserve(into.pods_.capacity());
        }
        for (element const one : endpoints) read_endpoint(one, named.value_or(into.port_));
    }

    /// Pods that are not ready count, because at a cold start none is.
    [[gnu::flatten]] void read_endpoint(element one, std::uint16_t port) {
        auto const [listed, conditions, target, zone, node] =
            fields_of(element{one}, "addresses", "conditions", "targetRef", "zone", "nodeName");
        auto const [ready, terminating] = fields_of(conditions, "ready", "terminating");
        if (value_of<bool>(terminating)) return;
        // Further addresses of an endpoint have no defined meaning.
        auto const address = ip_address::parse(text_of(listed.at(0)));
        if (!address || !is_unicast(*address) || into.pods_.size() == most_pods) {
            ++into.left_out;
            return;
        }
        ip_endpoint const there{*address, port};
        auto const [name, uid] = fields_of(target, "name", "uid");
        auto const [place, is_new] = into.places_.try_emplace(
            text_of(uid).empty() ? there.to_string() : std::string{text_of(uid)}, into.pods_.size());
        if (is_new) {
            candidate& pod = into.pods_.emplace_back();
            pod.name = pod.name.cut(printable(text_of(name)));
            pod.source = provenance::registry;
            pod.strategy = pod.strategy.cut("kubernetes");
            // The EndpointSlice API defines a missing `ready` as true.
            pod.state = value_of<bool>(ready, true) ? presence::online : presence::unknown;
            pod.labels.reserve(2);
            add_label(pod, "zone", text_of(zone));
            add_label(pod, "node", text_of(node));
        }
        auto& addresses = into.pods_[place->second].addresses;
        if (!addresses.contains(there)) static_cast<void>(addresses.push_back(there));
    }

    static void add_label(candidate& pod, char const* key, std::string_view value) {
        if (!value.empty() && check_text(value, limits::label_value, key))
            pod.labels.push_back({key, std::string{value}});
    }

    endpoint_slices& into;
};

PEERKIT_DECL result<std::string> endpoint_slices::read_page(std::string const& body) {
    simdjson::dom::parser parser;
    simdjson::dom::element page;
    if (parser.parse(body).get(page) != simdjson::SUCCESS) return fail(discovery_error::not_json);
    if (reader::text_of(page["kind"]) != "EndpointSliceList")
        return fail(discovery_error::other_document, 0, "EndpointSliceList");
    for (simdjson::dom::element const slice : reader::list_of(page["items"])) reader{*this}.read_slice(slice);
    return std::string{reader::text_of(page["metadata"]["continue"])};
}

PEERKIT_DECL std::string status_message(std::string const& body) {
    constexpr std::size_t longest = 400;
    simdjson::dom::parser parser;
    std::string_view message;
    if (parser.parse(body)["message"].get(message) != simdjson::SUCCESS) return {};
    return printable(message.substr(0, longest));
}

} // namespace discovery
PEERKIT_END_NAMESPACE

#endif
