// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A random network for the discovery guarantee: machines, their discovery sources, and the services behind those.
#ifndef PEERKIT_TESTS_SIM_DRAWN_ENVIRONMENT_HPP
#define PEERKIT_TESTS_SIM_DRAWN_ENVIRONMENT_HPP

#include "heard_over_mdns.hpp"

#include <peerkit/core/rng.hpp>
#include <peerkit/discovery/make_strategy.hpp>
#include <peerkit/simnet/cluster.hpp>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

namespace drawn {

using namespace std::chrono_literals;
using peerkit::duration;
using peerkit::ip_address;
using peerkit::ip_endpoint;
using peerkit::sim::nobody;
using peerkit::sim::node_index;

inline constexpr std::uint16_t port = 9000;
/// It has a subnet of its own, because a simulated machine sends from one address per subnet.
inline constexpr ip_address floating_address = ip_address::v4(172, 16, 0, 100);

inline ip_address first_address(node_index machine) {
    return peerkit::sim::population<peerkit::sim::detail::process>::endpoint_of(machine).address;
}
inline ip_address beside_floating_address(node_index machine) {
    return ip_address::v4(172, 16, 0, static_cast<std::uint8_t>(machine + 1));
}
inline ip_address tailnet_address(node_index machine) {
    return ip_address::v4(100, 64, 0, static_cast<std::uint8_t>(machine + 1));
}
inline ip_address v6_address(node_index machine) { return *ip_address::parse("fd00::" + std::to_string(machine + 1)); }

/// How the link that all machines share is numbered.
enum class lan_kind : std::uint8_t {
    ordinary,    ///< 192.168.0.0/24
    class_e,     ///< 240.4.0.0/24, as on GKE
    zero_net,    ///< 0.4.0.0/24
    two_subnets, ///< 192.168.0.0/24 and 192.168.1.0/24, which reach each other directly
    link_local,  ///< fe80::/64; each machine also has an IPv4 address from another network, which leads nowhere
};

/// One line of a source.
struct entry {
    std::string name;
    ip_address address;
    bool online = true;
    std::optional<std::vector<ip_address>> heard{}; ///< what multicast DNS makes of it; none: just `address`
};

struct source {
    enum class kind : std::uint8_t { static_list, dns_name, dns_pattern, tailscale, mdns, consul };

    kind type = kind::static_list;
    std::string tag;                ///< unique: names its DNS zone, its status file or its service type
    std::vector<entry> entries{};   ///< may be stale, or strangers that run no node
    std::uint16_t peer_port = port; ///< nobody listens on any other
    duration delay = 1ms;
    bool is_down = false;
    unsigned refusal = 0; ///< the HTTP status with which the first of two Consul servers refuses; both do if `is_down`

    [[nodiscard]] std::string_view name() const {
        constexpr std::string_view names[]{"static", "dns_name", "dns_pattern", "tailscale", "mdns", "consul"};
        return names[static_cast<std::size_t>(type)];
    }

    [[nodiscard]] std::string text() const {
        std::string const with_port = " port=" + std::to_string(peer_port);
        switch (type) {
        case kind::dns_name: return "dns_name names=seeds." + tag + ".example" + with_port;
        case kind::dns_pattern: return "dns_pattern prefix=node last=12 domain=" + tag + ".example" + with_port;
        case kind::tailscale: return "tailscale tries=1 file=" + tag + with_port;
        case kind::mdns: return "mdns service=_" + tag + "._udp";
        case kind::consul: return "consul enroll=no servers=\"first." + tag + ",second." + tag + '"';
        case kind::static_list: break;
        }
        std::string peers;
        for (entry const& line : entries) peers += (peers.empty() ? "" : ",") + line.address.to_string();
        return "static peers=\"" + peers + '"' + with_port;
    }

    /// Plays the service behind this source. Returns nothing if the request is for another.
    [[nodiscard]] std::optional<peerkit::discovery::outcome> answer(peerkit::discovery::effect const& request) const {
        using namespace peerkit::discovery;
        if (auto const* query = std::get_if<resolve_name>(&request);
            query && query->host.find('.' + tag + '.') != query->host.npos)
            return is_down ? outcome{peerkit::error{discovery_error::server_failed}} : resolve(*query);
        if (auto const* read = std::get_if<read_file>(&request); read && read->path == tag)
            return is_down ? outcome{peerkit::error{discovery_error::unavailable, ENOENT}}
                           : file_text{tailnet_status()};
        if (auto const* browse = std::get_if<browse_services>(&request);
            browse && browse->service == '_' + tag + "._udp") {
            if (is_down) return peerkit::error{discovery_error::unavailable, ENETDOWN};
            service_instances heard;
            for (entry const& line : entries)
                heard.instances.push_back({line.name, "", peer_port, line.heard.value_or(std::vector{line.address})});
            return heard;
        }
        if (auto const* asked = std::get_if<http_request>(&request);
            asked && asked->url.find('.' + tag + ':') != asked->url.npos) {
            if (is_down || asked->url.starts_with("http://first.")) return http_reply{refusal, explanation()};
            return http_reply{200, catalogue()};
        }
        return std::nullopt;
    }
    /// Returns how long the service takes. A blocking query of Consul lasts until its own timeout.
    [[nodiscard]] duration delay_of(peerkit::discovery::effect const& request) const {
        auto const* asked = std::get_if<peerkit::discovery::http_request>(&request);
        return asked != nullptr && asked->target.find("&wait=") != asked->target.npos ? 55s : delay;
    }
    [[nodiscard]] std::string explanation() const { return "the agent of " + tag + " is not in the mood"; }

private:
    [[nodiscard]] std::string catalogue() const {
        std::string json;
        for (entry const& line : entries) {
            json += std::string{json.empty() ? "" : ","} + R"({"Service":{"ID":")" + line.name + R"(","Address":")" +
                    line.address.to_string() + R"(","Port":)" + std::to_string(peer_port) + "}}";
        }
        return '[' + json + ']';
    }

    [[nodiscard]] peerkit::discovery::outcome resolve(peerkit::discovery::resolve_name const& query) const {
        using peerkit::discovery::address_families;
        peerkit::discovery::resolved found;
        for (entry const& line : entries) {
            bool const is_v4 = line.address.family() == peerkit::ip_family::v4;
            if (query.families == (is_v4 ? address_families::v6 : address_families::v4)) continue;
            if (query.host.starts_with(type == kind::dns_name ? "seeds." : line.name + '.'))
                found.addresses.push_back(line.address);
        }
        if (found.addresses.empty()) return peerkit::error{peerkit::discovery::discovery_error::unresolved};
        return found;
    }

    [[nodiscard]] std::string tailnet_status() const {
        std::string json = R"({"Version":"1.80.0","TUN":true,"BackendState":"Running","Peer":{)";
        for (std::size_t i = 0; i < entries.size(); ++i) {
            json += (i == 0 ? "\"" : ",\"") + std::to_string(i) + R"(":{"ID":"n)" + std::to_string(i) +
                    R"(","DNSName":")" + entries[i].name + R"(.tail.example.","TailscaleIPs":[")" +
                    entries[i].address.to_string() + R"("],"Online":)" + (entries[i].online ? "true}" : "false}");
        }
        return json + "}}";
    }
};

struct machine {
    std::string name;
    duration starts_after{}; ///< the machine before it
    bool has_other_key = false;
    bool announces_all = false; ///< its other interfaces too
    bool is_first_of = true;
    std::vector<source> sources{};

    [[nodiscard]] std::string strategy() const {
        if (sources.empty()) return "none";
        std::string list;
        for (source const& part : sources) list += (list.empty() ? "" : ", ") + part.text();
        return sources.size() == 1 ? list : (is_first_of ? "first_of(" : "all_of(") + list + ")";
    }
};

/// Every machine has five interfaces, one of them IPv6, and can reach every other. Once all have started, the floating
/// address may move, and two machines may exchange their first addresses and restart.
struct environment {
    std::vector<machine> machines;
    node_index floating_from = 0, floating_to = 0;
    bool swaps_addresses = false; ///< of machines 0 and 1
    lan_kind lan = lan_kind::ordinary;
    /// Every machine has the floating address on a dummy interface too, but forwards its traffic to the real holder.
    bool forwards_floating = false;
    duration tombstone_time = peerkit::gossip::lan().tombstone_time;

    explicit environment(std::uint64_t seed) : rng_{seed} {
        machines.resize(2 + below(4));
        floating_from = any_machine();
        floating_to = any_machine();
        swaps_addresses = chance(15);
        if (chance(50)) lan = static_cast<lan_kind>(1 + below(4));
        forwards_floating = chance(25);
        bool const has_clones = chance(50);
        for (node_index i = 0; i < machines.size(); ++i) {
            machines[i] = {.name = "node0" + std::to_string(has_clones ? 1 + below(2) : i + 1),
                           .starts_after = chance(50) ? duration{} : peerkit::uniform(rng_, duration{40s}),
                           .has_other_key = chance(8),
                           .announces_all = chance(50),
                           .is_first_of = chance(70)};
        }
        for (node_index i = 0; i < machines.size(); ++i) {
            for (std::size_t count = below(4); count != 0; --count)
                machines[i].sources.push_back(draw_source(i, "m" + std::to_string(i) + "s" + std::to_string(count)));
        }
    }

    /// Returns a machine's address on the shared link, and the range that it reaches from there.
    [[nodiscard]] peerkit::ip_prefix lan_interface(node_index i) const {
        auto const host = static_cast<std::uint8_t>(i + 1);
        switch (lan) {
        case lan_kind::class_e: return {ip_address::v4(240, 4, 0, host), 24};
        case lan_kind::zero_net: return {ip_address::v4(0, 4, 0, host), 24};
        case lan_kind::two_subnets: return {ip_address::v4(192, 168, static_cast<std::uint8_t>(i % 2), host), 23};
        case lan_kind::link_local: return {*ip_address::parse("fe80::" + std::to_string(host)), 64};
        case lan_kind::ordinary: break;
        }
        return {ip_address::v4(192, 168, 0, host), 24};
    }
    [[nodiscard]] ip_address lan_address(node_index i) const { return lan_interface(i).address; }
    /// Whether the machines are pods, which know only their address on the shared link.
    [[nodiscard]] bool has_pods() const { return lan == lan_kind::class_e || lan == lan_kind::zero_net; }

    [[nodiscard]] std::string describe() const {
        std::string text = "link of " + lan_address(0).to_string() + " and " + lan_address(1).to_string() + ", " +
                           (forwards_floating ? "forwarded" : "floating") + " address from " +
                           std::to_string(floating_from) + " to " + std::to_string(floating_to) +
                           (swaps_addresses ? ", 0 and 1 swap addresses\n" : "\n");
        for (machine const& host : machines) {
            text += host.name + (host.has_other_key ? " with another key: " : ": ") + host.strategy() + '\n';
            for (source const& part : host.sources) {
                text += "  " + part.tag + (part.is_down ? " (down):" : ":");
                for (std::size_t i = 0; i < std::min<std::size_t>(part.entries.size(), 8); ++i) {
                    entry const& line = part.entries[i];
                    text += ' ' + line.name + '=' + line.address.to_string() + (line.online ? "" : "(offline)");
                }
                text += '\n';
            }
        }
        return text;
    }

private:
    [[nodiscard]] std::size_t below(std::size_t bound) { return peerkit::uniform(rng_, std::uint64_t{bound}); }
    [[nodiscard]] bool chance(unsigned percent) { return below(100) < percent; }
    [[nodiscard]] node_index any_machine() { return static_cast<node_index>(below(machines.size())); }

    /// Returns the addresses of a machine's interface on the shared link.
    [[nodiscard]] std::vector<ip_address> on_link(node_index i) const {
        if (lan != lan_kind::link_local) return {lan_address(i)};
        return {ip_address::v4(198, 18, static_cast<std::uint8_t>(i), 1), lan_address(i)};
    }

    [[nodiscard]] source draw_source(node_index owner, std::string tag) {
        source drawn{static_cast<source::kind>(below(6)), std::move(tag)};
        if (lan >= lan_kind::two_subnets && chance(50)) drawn.type = source::kind::mdns; // these matter only to it
        bool const is_mdns = drawn.type == source::kind::mdns;
        bool const is_tailnet = drawn.type == source::kind::tailscale;
        bool const is_static = drawn.type == source::kind::static_list;
        auto const add = [&](std::string name, ip_address const& address) {
            auto const same = [&](entry const& line) { return line.address == address; };
            if (std::any_of(drawn.entries.begin(), drawn.entries.end(), same)) return false;
            drawn.entries.push_back({std::move(name), address, !is_tailnet || chance(70)});
            return true;
        };
        for (std::size_t count = below(3); count != 0; --count) {
            node_index const listed = any_machine();
            // The documented exception: only multicast DNS and peer lists may name link-local addresses.
            bool const may_list_lan = lan != lan_kind::link_local || is_static;
            ip_address const addresses[]{first_address(listed), may_list_lan ? lan_address(listed) : v6_address(listed),
                                         v6_address(listed), floating_address};
            ip_address const address = is_tailnet ? tailnet_address(listed)
                                       : is_mdns  ? lan_address(listed)
                                                  : addresses[forwards_floating && chance(50) ? 3 : below(4)];
            if (add(machines[listed].name, address) && is_mdns)
                drawn.entries.back().heard = heard_over_mdns({on_link(owner).front(), 24}, on_link(listed));
        }
        std::size_t const strangers = is_tailnet && chance(4) ? 300 : below(3) + (is_static ? 1 : 0);
        for (std::size_t i = 0; i < strangers; ++i) {
            add(drawn.type == source::kind::dns_pattern ? "node1" + std::to_string(i) : "phone" + std::to_string(i),
                ip_address::v4(100, 64, static_cast<std::uint8_t>(1 + i / 200),
                               static_cast<std::uint8_t>(1 + i % 200)));
        }
        peerkit::shuffle(std::span{drawn.entries}, rng_);
        if (chance(8)) drawn.peer_port = 7946;
        if (chance(25)) drawn.delay = peerkit::uniform(rng_, duration{is_tailnet || is_mdns ? 4s : 900ms});
        drawn.is_down = !is_static && chance(12);
        constexpr unsigned refusals[]{400, 401, 403, 404, 409, 421, 500, 503};
        drawn.refusal = refusals[below(std::size(refusals))];
        return drawn;
    }

    peerkit::seeded_rng rng_;
};

} // namespace drawn

#endif
