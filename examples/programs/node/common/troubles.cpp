// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Advice in terms of this program's flags.
#include "troubles.hpp"

#include <peerkit/data/error.hpp>
#include <peerkit/gossip/contact_error.hpp>
#include <peerkit/io/error.hpp>

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

namespace node_program {

using namespace peerkit;
using gossip::contact_error;

namespace {

std::string what_to_do(error const& why, std::uint16_t port) {
    if (why == contact_error::other_network_key) return "; give both nodes the same --network-key-file and --network";
    if (why == contact_error::other_network_name) return "; give both nodes the same --network";
    if (why == contact_error::other_is_open || why == contact_error::other_is_closed)
        return "; give both nodes the same --network-key-file, or start both with --open-network";
    if (why == contact_error::closed_unanswered)
        return "; give both nodes the same --network-key-file and --network, and check that node's --allow-file and "
               "--deny-file";
    if (why == contact_error::refused) return "; start a node there, or correct its address and port";
    if (why == contact_error::timed_out)
        return "; correct its address and port, or allow UDP and TCP through the firewalls between the nodes";
    if (why == contact_error::not_connected || why == net::net_error::dial_failed)
        return "; check the address, and that this machine has a route to it";
    if (why == contact_error::no_datagrams)
        return "; open UDP port " + std::to_string(port) + " in this machine's firewall";
    if (why == contact_error::datagrams_blocked)
        return "; open UDP port " + std::to_string(port) + " in that machine's firewall; TCP already gets through";
    if (why == contact_error::identity_in_use)
        return "; delete the clone's identity file (identity.key in its --state-dir) and restart it";
    if (why == contact_error::double_address) return "; give one of them a different address";
    if (why == data::data_error::map_full) return " (--map-size, --map-evict)";
    if (why == contact_error::no_relay) return "; use --relay on a node that all members can reach";
    if (why == contact_error::unreachable_address) {
        std::string const published = std::to_string(port) + ":" + std::to_string(port);
        return "; start that node with --advertise and a reachable address, or with --advertise-observed; in "
               "a container, also publish its port (docker run -p " +
               published + "/udp -p " + published +
               "/tcp); behind NAT, use --relay on a node that all members can reach";
    }
    return "";
}

bool is_silent(error const& why) { return why == contact_error::refused || why == contact_error::timed_out; }

/// --peer-port does not follow --port, which surprises those who move all their nodes to another port.
std::string peer_port_hint(error const& why, std::uint16_t port, run_settings const& settings) {
    discovery_settings const& discovery = settings.discovery;
    if (!is_silent(why) || discovery.has_port || port != discovery.port || settings.port == port || settings.port == 0)
        return "";
    return "; peers without a port are contacted on " + std::to_string(port) + ", so add --peer-port " +
           std::to_string(settings.port) + " if they use the same --port as this node";
}

/// Replaces the names of library options.
std::string with_flags(std::string advice) {
    constexpr std::pair<std::string_view, std::string_view> replacements[]{
        {"may_dial", "--dial-only"},
        {", or raise max_candidates", ""},
        {"a static list", "--peers"},
        {"filter.required_tag", "--tag"},
        {"access lists and announcement handlers", "--allow-file and --deny-file"},
        {"access lists and announcement handler", "--allow-file and --deny-file"}};
    for (auto const& [option, flag] : replacements) {
        if (auto const at = advice.find(option); at != std::string::npos) advice.replace(at, option.size(), flag);
    }
    return advice;
}

} // namespace

std::string advice_on(peerkit::node::trouble const& what, run_settings const& settings) {
    if (!settings.bind.is_unspecified() && what.why.system_code() == std::errc::address_not_available)
        return what.message() + "; this machine no longer has the --bind address " + settings.bind.to_string() +
               ", so restore it, or restart the node with another";
    return what.message() + what_to_do(what.why, what.where.port) + peer_port_hint(what.why, what.where.port, settings);
}

std::string advice_on(discovery::notice const& told, run_settings const& settings) {
    if (told.what.domain() != domain_of<contact_error>::get().name) return {};
    auto const where = endpoint::parse(std::string_view{told.text}.substr(0, told.text.find(' ')), 9000);
    std::uint16_t const port = where ? where->port() : std::uint16_t{9000};
    return told.text + what_to_do(told.what, port) + peer_port_hint(told.what, port, settings);
}

std::string advice_on(peerkit::node::discovery_finding const& finding, run_settings const& settings) {
    std::string advice;
    if (finding.cause) {
        advice = is_silent(*finding.cause) ? peer_port_hint(*finding.cause, finding.port, settings)
                                           : what_to_do(*finding.cause, finding.port);
    }
    if (advice.empty() && !finding.advice.empty()) advice = "; " + with_flags(finding.advice);
    if (advice.ends_with("the peers file") && settings.discovery.text.empty())
        advice += " " + settings.discovery.value_of("--peers-file");
    return finding.text + advice;
}

bool repeats(std::string_view warning, peerkit::node::discovery_finding const& finding) {
    return finding.port == 0 && finding.cause && warning.starts_with(finding.source + " found no nodes");
}

} // namespace node_program
