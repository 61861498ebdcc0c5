// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Bodies of registry/consul.hpp.
#ifndef PEERKIT_REGISTRY_DETAIL_CONSUL_IPP
#define PEERKIT_REGISTRY_DETAIL_CONSUL_IPP

#include <peerkit/core/detail/ascii.hpp>
#include <peerkit/discovery/detail/http_headers.hpp>
#include <peerkit/registry/consul.hpp>
#include <peerkit/registry/detail/json_reply.hpp>

PEERKIT_BEGIN_NAMESPACE
namespace registry {

PEERKIT_DECL consul::consul(consul_options options)
    : options_{std::move(options)}, json_{std::make_unique<json_reply>()} {}
PEERKIT_DECL consul::consul(consul&&) noexcept = default;
PEERKIT_DECL consul& consul::operator=(consul&&) noexcept = default;
PEERKIT_DECL consul::~consul() = default;

PEERKIT_DECL std::optional<discovery::http_request> consul::request(client_task task, registrant const& who) {
    discovery::http_request made;
    if (!who.token.empty()) made.headers.push_back({"X-Consul-Token", std::string{who.token}});
    if (task == client_task::list || task == client_task::watch) {
        // Stale: any server answers, though there is no leader now.
        made.target = "/v1/health/service/" + options_.service + "?passing=1&stale";
        if (!who.domain.empty()) made.target.append("&tag=").append(who.domain); // a host name needs no escapes
        if (task == client_task::list) return made;
        if (index_ == 0) return std::nullopt;
        made.target += "&index=" + std::to_string(index_) + "&wait=55s";
        made.timeout = std::chrono::seconds{65}; // the agent adds up to a sixteenth
        return made;
    }
    auto const record = wire::record_view::parse(who.record);
    if (!record) return std::nullopt;
    std::string const id = "peerkit-" + record->id().to_string();
    if (who.begins) registered_ = false;
    made.method = discovery::http_method::put;
    if (task == client_task::leave) {
        made.target = "/v1/agent/service/deregister/" + id;
    } else if (task == client_task::renew || registered_) {
        made.target = "/v1/agent/check/pass/service:" + id;
    } else {
        made.target = "/v1/agent/service/register";
        made.headers.push_back({"Content-Type", "application/json"});
        made.body = registration(*record, id, who);
    }
    return made;
}

PEERKIT_DECL client_answer consul::answer(client_task task, discovery::http_reply const& reply, registrant const& who) {
    if (reply.status != 200) return refusal(task, reply);
    switch (task) {
    case client_task::enroll:
        if (!std::exchange(registered_, true)) return more{};
        return known{.time_to_live = who.time_to_live};
    case client_task::renew: return known{.time_to_live = who.time_to_live};
    case client_task::list: return take_list(reply, who);
    case client_task::leave: return gone{};
    case client_task::watch: break;
    }
    return refused{};
}

PEERKIT_DECL std::string consul::registration(wire::record_view record, std::string const& id,
                                              registrant const& who) const {
    json_writer body;
    body.open('{').field("ID", id).field("Name", options_.service);
    for (typed_address const& a : record.addresses()) {
        body.field("Address", a.address.to_string());
        body.field("Port", a.port != 0 ? a.port : record.gossip_port());
        break;
    }
    if (!who.domain.empty()) body.key("Tags").open('[').value(who.domain).close(']');
    body.key("Meta").open('{');
    std::string const text = to_base64(record.bytes());
    for (std::size_t part = 0; part * part_size < text.size(); ++part) {
        body.field(std::string{part_key} + std::to_string(part), text.substr(part * part_size, part_size));
    }
    auto const seconds = std::chrono::duration_cast<std::chrono::seconds>(who.time_to_live).count();
    body.close('}').key("Check").open('{').field("TTL", std::to_string(seconds) + "s");
    // A new check passes from the beginning. An agent takes no less than a minute for the removal.
    body.field("Status", "passing").field("DeregisterCriticalServiceAfter", "10m").close('}').close('}');
    return std::move(body).text();
}

PEERKIT_DECL client_answer consul::refusal(client_task task, discovery::http_reply const& reply) const {
    using discovery::discovery_error;
    std::string said = first_words(reply.body);
    bool const unheard = said.find("Unknown check") != std::string::npos ||
                         said.find("Unknown service") != std::string::npos; // older agents say so with 500
    bool const about_check = task != client_task::list && (task != client_task::enroll || registered_);
    if (about_check && (reply.status == 404 || unheard)) return lost{};
    bool const denied = reply.status == 401 || reply.status == 403;
    return refused{denied ? error{discovery_error::not_permitted} : error{discovery_error::http_refused, reply.status},
                   std::move(said), discovery::detail::retry_after(reply)};
}

struct consul::instance {
    std::string_view node_address{}, address{}, id{};
    std::uint64_t port = 0;
    std::array<std::string_view, most_parts> parts{};

    [[nodiscard]] bool read_service(json_reply::value& v) {
        return json_reply::object_in(v, [&](std::string_view key, json_reply::value& field) {
            if (key == "Address") return json_reply::read(field, address);
            if (key == "ID") return json_reply::read(field, id);
            if (key == "Port") return json_reply::read(field, port);
            if (key != "Meta") return true;
            return json_reply::object_in(field, [&](std::string_view name, json_reply::value& text) {
                if (!name.starts_with(part_key) || name.size() != part_key.size() + 1) return true;
                auto const part = static_cast<std::size_t>(name.back() - '0');
                return part >= most_parts || json_reply::read(text, parts[part]);
            });
        });
    }

    /// False if there is no way to reach it. An announcement that is damaged, or of a node that left, is no loss.
    [[nodiscard]] bool add_to(listed& all) const {
        if (!parts[0].empty()) {
            std::array<char, most_parts * part_size> text;
            std::size_t digits = 0;
            for (std::string_view const part : parts) digits += part.copy(text.data() + digits, part_size);
            std::array<std::byte, limits::described> record;
            auto const size = from_base64({text.data(), digits}, record);
            auto known = size ? candidate_of(byte_view{record}.first(*size)) : std::nullopt;
            if (known) all.found.push_back(std::move(*known));
            return true;
        }
        if (port == 0 || port > 65535) return false;
        std::string_view const text = address.empty() ? node_address : address;
        discovery::candidate found;
        found.name = found.name.cut(id);
        found.source = discovery::provenance::registry;
        auto const gossip = static_cast<std::uint16_t>(port);
        if (auto const there = ip_address::parse(text)) {
            if (!discovery::is_unicast(*there)) return false;
            found.addresses = {{*there, gossip}};
            all.found.push_back(std::move(found));
            return true;
        }
        auto const host = endpoint::parse(text, gossip);
        if (!host || !host->is_host_name() || host->port() != gossip) return false;
        all.names.push_back({std::move(found), std::string{host->host_name()}, gossip});
        return true;
    }
};

PEERKIT_DECL client_answer consul::take_list(discovery::http_reply const& reply, registrant const& who) {
    using discovery::discovery_error;
    listed all;
    std::size_t rows = 0, unusable = 0;
    bool const sound = json_->read_array(reply.body, [&](json_reply::value& row) {
        instance one;
        bool const whole = json_reply::object_in(row, [&](std::string_view key, json_reply::value& v) {
            if (key == "Node") {
                return json_reply::object_in(v, [&](std::string_view inner, json_reply::value& field) {
                    return inner != "Address" || json_reply::read(field, one.node_address);
                });
            }
            return key != "Service" || one.read_service(v);
        });
        if (!whole) return false;
        ++rows;
        if (!one.add_to(all) && ++unusable <= most_told) {
            all.missing.append(all.missing.empty() ? "skipped instances with an unusable address or port: " : ", ");
            all.missing += first_words(one.id.substr(0, longest_told));
        }
        return true;
    });
    if (!sound) return refused{};
    if (unusable > most_told) all.missing += " and " + std::to_string(unusable - most_told) + " more";
    if (reply.header("x-consul-results-filtered-by-acls") == "true") {
        std::string said =
            "the token may not read every instance of " + options_.service + ": it needs node:read and service:read";
        if (rows == 0) return refused{discovery_error::not_permitted, std::move(said)};
        all.missing = std::move(said);
        all.why_missing = discovery_error::not_permitted;
    } else if (rows == 0 && who.token.empty() && reply.header("x-consul-default-acl-policy") == "deny") {
        // Consul does not tell strangers that it hides something from them.
        all.missing = "lists no instances without a token; to list " + options_.service +
                      ", use a token with node:read and service:read";
        all.why_missing = discovery_error::not_permitted;
    }
    // None, or 0, counts as 1: with 0 a query does not wait.
    index_ = std::max<std::uint64_t>(peerkit::detail::parse_decimal(reply.header("x-consul-index")).value_or(0), 1);
    if (reply.header("x-consul-knownleader") == "false") {
        std::uint64_t const ms = peerkit::detail::parse_decimal(reply.header("x-consul-lastcontact")).value_or(0);
        all.behind = std::max<duration>(std::chrono::milliseconds{ms <= UINT32_MAX ? ms : 0}, least_behind);
    }
    return all;
}

} // namespace registry

PEERKIT_END_NAMESPACE

#endif
