// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Writes Compose and settings files.
#include "compose_file.hpp"

#include <peerkit/core/detail/json_writer.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/limits.hpp>

#include <algorithm>
#include <initializer_list>
#include <utility>

namespace node_program {
namespace {

using namespace peerkit;

/// JSON with a line for each field. Lists stay on one line.
std::string with_lines(std::string_view json) {
    std::string text;
    std::size_t depth = 0;
    std::size_t lists = 0;
    bool quoted = false;
    auto const new_line = [&] { text.append("\n").append(2 * depth, ' '); };
    for (std::size_t i = 0; i < json.size(); ++i) {
        char const c = json[i];
        if (quoted) {
            text += c;
            if (c == '\\')
                text += json[++i];
            else if (c == '"')
                quoted = false;
            continue;
        }
        if (c == '}') {
            --depth;
            new_line();
        }
        text += c;
        if (c == '"') quoted = true;
        if (c == '[') ++lists;
        if (c == ']') --lists;
        if (c == ':' || (c == ',' && lists > 0)) text += ' ';
        if (c == '{') ++depth;
        if (c == '{' || (c == ',' && lists == 0)) new_line();
    }
    return text + "\n";
}

json_writer& list(json_writer& out, std::string_view key, std::initializer_list<std::string_view> values) {
    out.key(key).open('[');
    for (std::string_view const value : values) out.value(value);
    return out.close(']');
}

void health_check(json_writer& out, std::initializer_list<std::string_view> command) {
    out.key("healthcheck").open('{');
    list(out, "test", command);
    out.field("interval", "10s").field("timeout", "10s").field("retries", 3).field("start_period", "20s").close('}');
}

// Ports inside the container. A node announces them, so with an address of its machine they are the published ones.
std::uint16_t inner_gossip_port(network_node const& node) {
    return node.address ? node.gossip_port : default_gossip_port;
}
std::uint16_t inner_api_port(network_node const& node) { return node.address ? node.api_port : default_api_port; }

/// How programs in the container reach the API.
std::string inner_api(network_node const& node) { return "127.0.0.1:" + std::to_string(inner_api_port(node)); }

/// By default, only the machine itself reaches the API's port.
void ports(json_writer& out, network_node const& node, bool publish_api = false) {
    out.key("ports").open('[');
    out.value("127.0.0.1:" + std::to_string(node.api_port) + ":" + std::to_string(inner_api_port(node)));
    ip_endpoint const outer{node.address, node.api_port};
    if (publish_api && outer.to_string() != inner_api(node)) // a port can be published only once at an address
        out.value(outer.to_string() + ":" + std::to_string(inner_api_port(node)));
    if (node.gossip_port != 0) {
        std::string const pair = std::to_string(node.gossip_port) + ":" + std::to_string(inner_gossip_port(node));
        out.value(pair + "/udp").value(pair + "/tcp");
    }
    out.close(']');
}

constexpr char const* tailscale_image = "tailscale/tailscale:stable";

std::string sidecar_of(network_node const& node) { return node.name + "-tailscale"; }
std::string holder_of(network_node const& node) { return node.name + "-net"; }

/// Machines of a tailnet have names of letters, digits and '-': `tailscale up` refuses others.
std::string tailscale_name(std::string name) {
    std::replace(name.begin(), name.end(), '_', '-');
    return name;
}

/// Holds the network that a node and its sidecar share. It does nothing else, so it never restarts: with Docker, those
/// that share the network of a container lose it then.
void network_holder(json_writer& out, network_node const& node, compose_mode mode) {
    out.key(holder_of(node)).open('{').field("image", tailscale_image).field("hostname", tailscale_name(node.name));
    list(out, "entrypoint", {"sleep", "infinity"});
    ports(out, node);
    out.field("ipc", "shareable").field("read_only", true);
    list(out, "cap_drop", {"ALL"});
    out.field("stop_signal", "SIGKILL"); // the first process of a container ignores SIGTERM unless it handles it
    out.field("restart", mode == compose_mode::production ? "unless-stopped" : "no").close('}');
}

/// With SELinux, only containers with a common IPC namespace have the same label, and can use a common socket.
void share_network(json_writer& out, network_node const& node) {
    std::string const holder = "service:" + holder_of(node);
    out.field("network_mode", holder).field("ipc", holder);
}

void depend_on_network(json_writer& out, network_node const& node) {
    out.key(holder_of(node)).open('{').field("condition", "service_started").field("restart", true).close('}');
}

/// Connects the network of the node to a tailnet.
void sidecar(json_writer& out, network_node const& node, compose_mode mode) {
    bool const lasts = mode == compose_mode::production;
    out.key(sidecar_of(node)).open('{').field("image", tailscale_image);
    share_network(out, node);
    out.key("depends_on").open('{');
    depend_on_network(out, node);
    out.close('}').key("environment").open('{');
    out.field("TS_AUTHKEY", "${TS_AUTHKEY}").field("TS_EXTRA_ARGS", "${TS_EXTRA_ARGS:-}");
    out.field("TS_HOSTNAME", tailscale_name(node.name)).field("TS_USERSPACE", "false");
    // Without a directory the state is in memory, and the tailnet forgets the machine soon after it has gone.
    if (lasts) out.field("TS_STATE_DIR", "/var/lib/tailscale").field("TS_AUTH_ONCE", "true");
    out.field("TS_SOCKET", "/socket/tailscaled.sock");
    out.field("TS_ENABLE_HEALTH_CHECK", "true").field("TS_LOCAL_ADDR_PORT", "127.0.0.1:9002").close('}');
    out.key("volumes").open('[').value("./" + node.name + "/tailscale:/socket:z");
    if (lasts) out.value(sidecar_of(node) + ":/var/lib/tailscale");
    out.close(']');
    list(out, "devices", {"/dev/net/tun:/dev/net/tun"});
    list(out, "cap_add", {"NET_ADMIN"});
    health_check(out, {"CMD", "wget", "-q", "--spider", "http://127.0.0.1:9002/healthz"});
    // A socket file that a killed daemon left behind can end the first start.
    out.field("restart", lasts ? "unless-stopped" : "on-failure:3").close('}');
}

void write_service(json_writer& out, network_file const& network, network_node const& node, compose_mode mode,
                   std::string_view user) {
    out.key(node.name).open('{').field("image", network.image);
    if (network.discovery == network_discovery::tailscale) {
        share_network(out, node);
        out.key("depends_on").open('{');
        depend_on_network(out, node);
        // Not `service_healthy`: if the sidecar could not connect at first, Compose would never start the node, which
        // waits for the tailnet itself.
        out.key(sidecar_of(node)).open('{').field("condition", "service_started").close('}').close('}');
    } else {
        out.field("hostname", node.name);
        ports(out, node, network.publish_api);
    }
    if (network.discovery == network_discovery::dns_pattern) {
        out.key("networks").open('{').key("default").open('{');
        list(out, "aliases", {node.name + "." + network.domain}).close('}').close('}');
    }
    // For commands in the container. Nodes on a tailnet have the default port.
    if (has_api_token(network))
        out.key("environment").open('{').field("PEERKIT_API_TOKEN_FILE", "/peerkit/api.token").close('}');
    else if (inner_api_port(node) != default_api_port)
        out.key("environment").open('{').field("PEERKIT_API", inner_api(node)).close('}');
    list(out, "entrypoint", {"peerkit-node", "--config", "node.conf"});
    list(out, "volumes", {"./" + node.name + ":/peerkit:z"}); // z: also where SELinux is on
    // Root of a rootless engine is the user that started it, and that owns the keys.
    out.field("working_dir", "/peerkit").field("user", "${PEERKIT_USER:-" + std::string{user} + "}");
    out.field("read_only", true);
    list(out, "cap_drop", {"ALL"});
    list(out, "security_opt", {"no-new-privileges:true"});
    health_check(out, {"CMD", "peerkit-node", "status", "--api", inner_api(node), "--format", "text"});
    out.field("restart", mode == compose_mode::production ? "unless-stopped" : "no");
    out.field("stop_grace_period", "20s").close('}');
}

/// With `dns_pattern`, all names are the prefix and a number. Each name that no node has costs time: a name server may
/// have to ask others, or not answer at all where the Internet is away.
int highest_number(network_file const& network) {
    int highest = 1;
    for (network_node const& node : network.nodes)
        highest = std::max(highest, std::stoi(node.name.substr(network.prefix.size())));
    return highest;
}

} // namespace

bool has_api_token(network_file const& network) { return network.discovery == network_discovery::tailscale; }

std::string project_name(network_file const& network, compose_mode mode) {
    return network.name + (mode == compose_mode::production ? "-production" : "-test");
}

std::string compose_file(network_file const& network, compose_mode mode, std::string_view user) {
    json_writer out;
    out.open('{').field(compose_marker, "`peerkit-node compose` writes this file anew each time. Put changes into "
                                        "compose.override.yaml.");
    out.field("name", project_name(network, mode)).key("services").open('{');
    bool const in_tailnet = network.discovery == network_discovery::tailscale;
    for (network_node const& node : network.nodes) {
        if (in_tailnet) {
            network_holder(out, node, mode);
            sidecar(out, node, mode);
        }
        write_service(out, network, node, mode, user);
    }
    out.close('}');
    if (in_tailnet && mode == compose_mode::production) {
        out.key("volumes").open('{');
        for (network_node const& node : network.nodes) out.key(sidecar_of(node)).raw("null");
        out.close('}');
    }
    return with_lines(std::move(out.close('}')).text());
}

std::string settings_file(network_file const& network, network_node const& node, compose_mode mode) {
    std::string text = "# `peerkit-node compose` writes this file anew each time.\n";
    auto const line = [&text](std::string_view name, std::string const& value) {
        text.append(name).append(" = ").append(value).append("\n");
    };
    line("name", node.name);
    line("network", network.name);
    line("port", std::to_string(inner_gossip_port(node)));
    line("api-port", std::to_string(inner_api_port(node)));
    line("api-bind", "0.0.0.0"); // a published port does not lead to the container's loopback interface
    if (has_api_token(network)) line("api-token-file", "api.token");
    if (node.address) line("advertise", node.address.to_string());
    line("network-key-file", "network.key");
    line("identity-file", "identity.key");
    if (mode == compose_mode::production) line("state-dir", "state");
    for (label const& one : node.labels) line("label", setting_value(one.key + "=" + one.value));
    for (std::string const& one : node.roles) line("role", one);
    for (std::string const& one : node.services) line("service", setting_value(one));
    for (std::string const& one : node.checks) line("check-service", setting_value(one));
    switch (network.discovery) {
    case network_discovery::tailscale:
        line("discover", "tailscale");
        line("prefix", tailscale_name(network.prefix));
        line("tailscale-socket", "tailscale/tailscaled.sock");
        break;
    case network_discovery::dns_pattern:
        line("strategy", "dns_pattern prefix=" + network.prefix + " domain=" + network.domain +
                             " last=" + std::to_string(highest_number(network)));
        break;
    case network_discovery::static_peers:
        line("discover", "static");
        for (network_node const& other : network.nodes) {
            if (other.name == node.name) continue;
            line("peers", other.address ? ip_endpoint{other.address, other.gossip_port}.to_string()
                                        : other.name + ":" + std::to_string(default_gossip_port));
        }
    }
    return text;
}

} // namespace node_program
