// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of discovery/detail/endpoint_slices.hpp.
#ifndef PEERKIT_DISCOVERY_DETAIL_ENDPOINT_SLICES_IPP
#define PEERKIT_DISCOVERY_DETAIL_ENDPOINT_SLICES_IPP

#include <peerkit/core/explain.hpp>
#include <peerkit/discovery/candidate_filter.hpp>
#include <peerkit/discovery/detail/endpoint_slices.hpp>

#include <simdjson.h>

#include <algorithm>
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
        for (element const one : endpoints) read_endpoint(one, named.value_or(into.port_));
    }

    /// Pods that are not ready count, because at a cold start none is.
    void read_endpoint(element one, std::uint16_t port) {
        if (value_of<bool>(one["conditions"]["terminating"])) return;
        // Further addresses of an endpoint have no defined meaning.
        auto const address = ip_address::parse(text_of(one["addresses"].at(0)));
        if (!address || !is_unicast(*address) || into.pods_.size() == most_pods) {
            ++into.left_out;
            return;
        }
        ip_endpoint const there{*address, port};
        std::string_view const uid = text_of(one["targetRef"]["uid"]);
        auto const [place, is_new] =
            into.places_.try_emplace(uid.empty() ? there.to_string() : std::string{uid}, into.pods_.size());
        if (is_new) into.pods_.push_back(describe(one));
        auto& addresses = into.pods_[place->second].addresses;
        if (std::find(addresses.begin(), addresses.end(), there) == addresses.end())
            static_cast<void>(addresses.push_back(there));
    }

    [[nodiscard]] static candidate describe(element one) {
        candidate made;
        made.name = made.name.cut(printable(text_of(one["targetRef"]["name"])));
        made.source = provenance::registry;
        made.strategy = made.strategy.cut("kubernetes");
        // The EndpointSlice API defines a missing `ready` as true.
        made.state = value_of<bool>(one["conditions"]["ready"], true) ? presence::online : presence::unknown;
        for (auto const& [key, name] : {std::pair{"zone", "zone"}, std::pair{"node", "nodeName"}}) {
            std::string_view const value = text_of(one[name]);
            if (!value.empty() && check_text(value, limits::label_value, key))
                made.labels.push_back({key, std::string{value}});
        }
        return made;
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
