// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Advice in terms of this program's flags.
#include "troubles.hpp"

#include <peerkit/data/error.hpp>
#include <peerkit/gossip/contact_error.hpp>

#include <cstdint>
#include <string>
#include <string_view>

namespace node_program {

using namespace peerkit;
using gossip::contact_error;

namespace {

std::string what_to_do(error const& why, std::uint16_t port) {
    if (why == contact_error::other_network_key) return "; give both nodes the same --network-key-file";
    if (why == contact_error::other_network_name) return "; give both nodes the same --network";
    if (why == contact_error::other_is_open || why == contact_error::other_is_closed)
        return "; give both nodes the same --network-key-file, or start both with --open-network";
    if (why == contact_error::closed_unanswered)
        return "; give both nodes the same --network-key-file and --network, and write the id of this node into the "
               "--allow-file of the other one if it has one";
    if (why == contact_error::refused) return "; start a node there, or correct its address and port";
    if (why == contact_error::timed_out)
        return "; correct its address and port, or let UDP and TCP pass the firewalls between the nodes";
    if (why == contact_error::datagrams_blocked || why == contact_error::no_datagrams)
        return "; let UDP port " + std::to_string(port) + " pass the firewall of that machine, as TCP does";
    if (why == contact_error::identity_in_use)
        return "; delete the identity file of the copy (identity.key in its --state-dir) and start it again";
    if (why == contact_error::double_address) return "; give one of them another address";
    if (why == data::data_error::map_full) return " (--map-size, --map-evict)";
    if (why == contact_error::no_relay) return "; start a node that all members reach with --relay";
    if (why == contact_error::unreachable_address) {
        std::string const published = std::to_string(port) + ":" + std::to_string(port);
        return "; start that node with --advertise and an address that others reach, or with --advertise-observed; in "
               "a container, also publish its port (docker run -p " +
               published + "/udp -p " + published +
               "/tcp); behind a router, start a node that all members reach with --relay";
    }
    return "";
}

} // namespace

std::string advice_on(peerkit::node::trouble const& what) {
    return what.message().append(what_to_do(what.why, what.where.port));
}

std::string advice_on(discovery::notice const& told) {
    if (told.what.domain() != domain_of<contact_error>::get().name) return {};
    auto const where = endpoint::parse(std::string_view{told.text}.substr(0, told.text.find(' ')), 9000);
    return told.text + what_to_do(told.what, where ? where->port() : std::uint16_t{9000});
}

void discovery_warnings::take(discovery::notice const& told) {
    bool const warns = told.level == discovery::notice::severity::warning && told.what.domain() == "discovery";
    if (!warns || coming_.size() == most) return;
    coming_.push_back(told.whole          ? told.text
                      : told.text.empty() ? told.what.message()
                                          : told.text + ": " + std::string{told.what.sentence()});
}

} // namespace node_program
