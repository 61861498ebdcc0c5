// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Reads and checks the file that describes a network.
#include "network_file.hpp"

#include "json_fields.hpp"
#include "json_line.hpp"

#include <node/common/numbered_name.hpp>

#include <peerkit/core/address_class.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/explain.hpp>
#include <peerkit/core/limits.hpp>
#include <peerkit/wire/record.hpp>

#include <settings/list.hpp>
#include <settings/text.hpp>

#include <algorithm>
#include <array>
#include <cstddef>
#include <functional>
#include <limits>
#include <map>
#include <utility>

namespace node_program {
namespace {

using namespace peerkit;
using program_settings::refuse;
using program_settings::shown;

constexpr std::size_t longest_prefix = 61; ///< with two digits, a label of DNS
constexpr std::size_t most_extensions = 100;
constexpr std::size_t most_extension_ports = 100;

/// Fit for the name of a Compose project, a service and a host.
bool is_host_label(std::string_view text, std::size_t most) {
    return !text.empty() && text.size() <= most && text.front() >= 'a' && text.front() <= 'z' &&
           text.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-_") == text.npos;
}

bool is_image(std::string_view text) {
    return !text.empty() && text.size() <= 255 &&
           text.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._-/:@") == text.npos;
}

bool is_domain(std::string const& text) {
    auto const host = endpoint::parse("a." + text, 1);
    return host && host->is_host_name() && text.find(':') == text.npos;
}

/// Why the settings file of a node cannot hold this value of a label; empty if it can.
std::string label_fault(std::string const& value) {
    if (!check_text(value, limits::label_value, ""))
        return "use at most " + std::to_string(limits::label_value) + " bytes, without newlines or tabs";
    if (value.find('\'') != value.npos && value.find('\\') != value.npos) return "a value cannot have both ' and \\";
    return {};
}

/// @param what "role" @throws refusal
void check_announced_name(std::string const& name, std::size_t most, std::string const& what) {
    if (!check_name(name, most, ""))
        refuse(shown(name) + " is not a valid " + what + " name; use 1 to " + std::to_string(most) +
               " letters, digits and -_./:");
}

/// Whether the announcement of the node has room for its labels, roles and services, and for all that the node adds.
bool can_be_announced(network_node const& node, std::vector<service> services = {}) {
    description self;
    self.name = node.name;
    self.version.assign(limits::version_text, 'x');
    self.labels = node.labels;
    self.roles = node.roles;
    self.services = std::move(services);
    for (service& one : self.services) one.version = std::numeric_limits<std::uint32_t>::max();
    std::array<std::byte, 16> address{std::byte{0x20}, std::byte{0x01}};
    for (std::size_t i = 0; i < limits::addresses; ++i) {
        address.back() = static_cast<std::byte>(i + 1);
        self.addresses.push_back({ip_address::from_bytes(address), default_gossip_port, address_kind::global});
    }
    std::array<std::byte, limits::described> room{};
    std::array<std::byte, node_id::size> id{std::byte{1}};
    return normalize(self) && wire::encode_record(self, node_id::from_bytes(id), 1, false, room);
}

class network_reader {
public:
    network_reader(flag_readers flags, std::vector<network_fault>& faults) : flags_{flags}, faults_{faults} {}

    network_file read(json_value const& document) {
        json_fields const all{
            document,
            {},
            {"$schema", "name", "image", "prefix", "discovery", "domain", "publish_api", "nodes", "extensions"},
            faults_};
        static_cast<void>(all.text("$schema"));
        all.require("name");
        all.require("discovery");
        all.require("nodes");
        read_label(all, "name", made_.name);
        if (all.find("prefix") == nullptr) made_.prefix = made_.name; // without a fault of its own
        read_label(all, "prefix", made_.prefix);
        if (auto const image = all.text("image")) {
            made_.image = *image;
            if (!is_image(*image))
                all.report(fault_kind::bad_value, "image",
                           shown(*image) + " is not an image name such as registry.example/node:1.0");
        }
        read_discovery(all);
        made_.publish_api = all.yes_no("publish_api").value_or(false);
        if (made_.publish_api && made_.discovery == network_discovery::tailscale)
            all.report(fault_kind::bad_value, "publish_api", "applies only to discovery static and dns_pattern");
        all.each("nodes", most_nodes, [&](json_value const& one, std::string const& path) { read_node(one, path); });
        if (all.find("nodes") != nullptr && all.find("nodes")->is_array() && made_.nodes.empty())
            all.report(fault_kind::bad_value, "nodes", "is empty; add {} for each node");
        all.each("extensions", most_extensions,
                 [&](json_value const& one, std::string const& path) { check_extension(one, path); });
        return std::move(made_);
    }

private:
    void read_label(json_fields const& all, char const* key, std::string& into) {
        auto text = all.text(key);
        if (!text) return;
        if (!is_host_label(*text, longest_prefix)) {
            all.report(fault_kind::bad_value, key,
                       shown(*text) + " must begin with a lowercase letter and have at most " +
                           std::to_string(longest_prefix) + " characters from a-z, 0-9, '-' and '_'");
            return;
        }
        into = std::move(*text);
    }

    void read_discovery(json_fields const& all) {
        auto const mode = all.text("discovery");
        auto const domain = all.text("domain");
        if (!mode) return;
        if (*mode == "dns_pattern") {
            made_.discovery = network_discovery::dns_pattern;
            all.require("domain");
        } else if (*mode == "tailscale") {
            made_.discovery = network_discovery::tailscale;
        } else if (*mode != "static") {
            return all.report(fault_kind::bad_value, "discovery",
                              shown(*mode) + " is not one of static, dns_pattern, tailscale");
        }
        if (!domain) return;
        made_.domain = *domain;
        if (made_.discovery != network_discovery::dns_pattern)
            all.report(fault_kind::bad_value, "domain", "applies only to discovery dns_pattern");
        else if (!is_domain(*domain))
            all.report(fault_kind::bad_value, "domain", shown(*domain) + " is not a domain such as example.org");
    }

    void read_node(json_value const& value, std::string const& path) {
        json_fields const all{value,
                              path,
                              {"name", "address", "gossip_port", "api_port", "labels", "roles", "services", "checks"},
                              faults_};
        std::size_t const number = made_.nodes.size() + 1;
        network_node one;
        one.name = numbered_name(made_.prefix, number);
        read_label(all, "name", one.name);
        bool const found_by_name = made_.discovery != network_discovery::static_peers;
        if (found_by_name && !made_.prefix.empty() && !is_numbered(one.name))
            all.report(fault_kind::bad_value, "name",
                       shown(one.name) + " cannot be discovered by name; use " + made_.prefix + "01 to " +
                           made_.prefix + "99");
        if (auto const [first, is_new] = names_.emplace(one.name, path); !is_new)
            all.report(fault_kind::twice, "name", shown(one.name) + " is also the name of " + first->second);
        read_address(all, one);
        read_ports(all, one, number);
        std::size_t const earlier_faults = faults_.size();
        read_labels(all, one);
        read_roles(all, one);
        std::vector<service> const services = read_services(all, one);
        bool const has_more = !one.roles.empty() || !services.empty();
        if (has_more && faults_.size() == earlier_faults && !can_be_announced(one, services))
            all.report(fault_kind::too_many, services.empty() ? "roles" : "services",
                       "labels, roles and services do not fit into an announcement of " +
                           std::to_string(limits::described) + " bytes; shorten or remove some");
        made_.nodes.push_back(std::move(one));
    }

    /// Whether other nodes try this name when they look for names with two digits.
    [[nodiscard]] bool is_numbered(std::string_view name) const {
        if (!name.starts_with(made_.prefix)) return false;
        name.remove_prefix(made_.prefix.size());
        return name.size() == 2 && name.find_first_not_of("0123456789") == name.npos && name != "00";
    }

    void read_address(json_fields const& all, network_node& one) {
        auto const text = all.text("address");
        if (made_.publish_api && made_.discovery != network_discovery::tailscale && all.find("address") == nullptr)
            all.report(fault_kind::missing, "address", "is missing; publish_api needs the address of each machine");
        if (!text) return;
        if (made_.discovery == network_discovery::tailscale)
            return all.report(fault_kind::bad_value, "address", "applies only to discovery static and dns_pattern");
        if (auto const address = ip_address::parse(*text); address && can_be_reached(*address))
            one.address = *address;
        else
            all.report(fault_kind::bad_value, "address",
                       shown(*text) + " is not a machine's IP address, such as 192.0.2.7");
    }

    void read_ports(json_fields const& all, network_node& one, std::size_t number) {
        one.api_port = all.port("api_port").value_or(static_cast<std::uint16_t>(default_api_port + number));
        use_port(one.address, one.api_port, all.path_of("api_port"));
        if (made_.discovery == network_discovery::tailscale) {
            if (all.find("gossip_port") != nullptr)
                all.report(fault_kind::bad_value, "gossip_port", "applies only to discovery static and dns_pattern");
            return;
        }
        std::size_t const usual = default_gossip_port + (one.address ? 0 : number);
        one.gossip_port = all.port("gossip_port").value_or(static_cast<std::uint16_t>(usual));
        use_port(one.address, one.gossip_port, all.path_of("gossip_port"));
        if (made_.discovery == network_discovery::dns_pattern && one.address && one.gossip_port != default_gossip_port)
            all.report(fault_kind::bad_value, "gossip_port",
                       "a node with its own address must use port 9000, because DNS address records have no port");
    }

    void use_port(ip_address const& machine, std::uint16_t port, std::string const& path) {
        auto const [first, is_new] = ports_.emplace(std::pair{machine, port}, path);
        if (!is_new)
            faults_.push_back(
                {fault_kind::twice, path, std::to_string(port) + " is also the port of " + first->second});
    }

    void read_labels(json_fields const& all, network_node& one) {
        json_value const* const value = all.find("labels");
        if (value == nullptr) return;
        simdjson::dom::object labels;
        if (value->get(labels) != simdjson::SUCCESS)
            return all.report(fault_kind::wrong_type, "labels", "expected an object such as {\"zone\": \"a\"}");
        std::vector<std::string> keys;
        for (auto const& [key, text] : labels) keys.emplace_back(key);
        json_fields const texts{*value, all.path_of("labels"), keys, faults_};
        for (std::string const& key : keys) {
            if (std::count(keys.begin(), keys.end(), key) > 1) continue; // reported
            auto text = texts.text(key);
            if (!text) continue;
            if (!check_name(key, limits::label_key, ""))
                texts.report(fault_kind::bad_value, shown(key),
                             "use a key of at most " + std::to_string(limits::label_key) +
                                 " letters, digits and -_./:");
            else if (std::string const fault = label_fault(*text); !fault.empty())
                texts.report(fault_kind::bad_value, key, fault);
            else
                one.labels.push_back({key, std::move(*text)});
        }
        if (keys.size() > limits::labels)
            all.report(fault_kind::too_many, "labels",
                       "has " + std::to_string(keys.size()) + " entries; the limit is " +
                           std::to_string(limits::labels));
        else if (!can_be_announced(one))
            all.report(fault_kind::too_many, "labels", "are too large in total; shorten or remove some");
    }

    /// Calls `use` with each text of the list. Reports what `use` refuses.
    void each_text(json_fields const& all, std::string_view key, std::size_t most,
                   std::function<void(std::string const&)> const& use) {
        all.each(key, most, [&](json_value const& value, std::string const& path) {
            auto const text = read_text(value, path, faults_);
            if (!text) return;
            try {
                if (peerkit::needs_escapes(*text))
                    refuse(shown(*text) + " contains a newline, a tab or another invisible character; remove it");
                use(*text);
            } catch (program_settings::refusal const& why) {
                faults_.push_back({fault_kind::bad_value, path, std::string{program_settings::trimmed(why.what())}});
            }
        });
    }

    void read_roles(json_fields const& all, network_node& one) {
        each_text(all, "roles", limits::roles, [&](std::string const& text) {
            check_announced_name(text, limits::role, "role");
            if (std::count(one.roles.begin(), one.roles.end(), text) != 0) refuse(shown(text) + " is listed twice");
            one.roles.push_back(text);
        });
    }

    /// Reads the services and their checks.
    std::vector<service> read_services(json_fields const& all, network_node& one) {
        std::vector<service> found;
        auto const has = [&found](std::string const& name) {
            return std::any_of(found.begin(), found.end(), [&](service const& other) { return other.name == name; });
        };
        std::size_t const earlier_faults = faults_.size();
        each_text(all, "services", limits::services, [&](std::string const& text) {
            // The node would refuse a bare number as a port without a name.
            if (text.find_first_not_of("0123456789") == text.npos)
                refuse(shown(text) + " has no service name; expected NAME, NAME=PORT or NAME=PORT=INFO");
            using program_settings::list_of;
            service made =
                flags_.service(program_settings::read_list(setting_value(text), list_of::services, "").at(0));
            check_announced_name(made.name, limits::service_name, "service");
            if (!check_text(made.info, limits::service_info, ""))
                refuse("INFO has " + std::to_string(made.info.size()) + " bytes; the limit is " +
                       std::to_string(limits::service_info));
            if (has(made.name)) refuse("the service " + shown(made.name) + " is listed twice");
            found.push_back(std::move(made));
            one.services.push_back(text);
        });
        bool const knows_all = faults_.size() == earlier_faults;
        std::vector<std::string> checked;
        each_text(all, "checks", limits::services, [&](std::string const& text) {
            std::string name = flags_.checked_service(text);
            if (knows_all && !has(name))
                refuse("this node has no service " + shown(name) + "; add it to " + all.path_of("services"));
            if (std::count(checked.begin(), checked.end(), name) != 0)
                refuse("the service " + shown(name) + " already has a check; a command can check several things");
            checked.push_back(std::move(name));
            one.checks.push_back(text);
        });
        return found;
    }

    void check_extension(json_value const& value, std::string const& path) {
        json_fields const all{
            value, path, {"id", "name", "docker_image", "ports", "bridge_endpoint", "enabled"}, faults_};
        all.require("id");
        for (char const* const key : {"id", "name", "docker_image", "bridge_endpoint"}) {
            auto const text = all.text(key);
            if (!text) continue;
            if (text->empty()) all.report(fault_kind::bad_value, key, "is empty");
            if (std::string_view{key} != "id") continue;
            if (auto const [first, is_new] = extensions_.emplace(*text, path); !is_new)
                all.report(fault_kind::twice, key, shown(*text) + " is also the id of " + first->second);
        }
        static_cast<void>(all.yes_no("enabled"));
        all.each("ports", most_extension_ports, [&](json_value const& one, std::string const& where) {
            if (auto const port = read_port(one, where, faults_)) use_port({}, *port, where);
        });
    }

    flag_readers flags_;
    std::vector<network_fault>& faults_;
    network_file made_;
    std::map<std::string, std::string> names_, extensions_;             ///< to the path of the first
    std::map<std::pair<ip_address, std::uint16_t>, std::string> ports_; ///< on each machine
};

} // namespace

std::string setting_value(std::string const& text) {
    if (text.find('\'') == text.npos) return "'" + text + "'";
    std::string made = "\"";
    for (char const c : text) {
        if (c == '"' || c == '\\') made += '\\';
        made += c;
    }
    return made + "\"";
}

tl::expected<network_file, std::vector<network_fault>> read_network(std::string_view json, flag_readers flags) {
    std::vector<network_fault> faults;
    simdjson::dom::parser parser;
    simdjson::dom::element document;
    if (auto const code = parser.parse(json.data(), json.size()).get(document); code != simdjson::SUCCESS) {
        std::size_t const line = line_of_json_fault(json);
        faults.push_back({fault_kind::not_json,
                          {},
                          "is not valid JSON" + (line == 0 ? "" : ", see line " + std::to_string(line)) + ": " +
                              simdjson::error_message(code)});
        return tl::unexpected{std::move(faults)};
    }
    network_file made = network_reader{flags, faults}.read(document);
    if (!faults.empty()) return tl::unexpected{std::move(faults)};
    return made;
}

} // namespace node_program
