// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of node/trouble.hpp: the messages, and which problems are persistent.
#include <peerkit/node/trouble.hpp>

#include <peerkit/discovery/error.hpp>

#include <doctest/doctest.h>

using namespace peerkit;
using discovery::provenance;
using gossip::contact_error;

namespace {

ip_address const peer_address = ip_address::v4(192, 0, 2, 7);

} // namespace

TEST_CASE("a problem's message gives the address, the port and the cause") {
    CHECK(node::trouble{.why = contact_error::other_network_key, .where = {peer_address, 9000}}.message() ==
          "192.0.2.7:9000 uses another network key");
}

TEST_CASE("a problem's message omits an unknown port") {
    CHECK(node::trouble{.why = contact_error::other_network_name, .where = {peer_address, 0}}.message() ==
          "a node at 192.0.2.7 uses another network name");
}

TEST_CASE("a problem's message includes an error from another layer") {
    error const why{core_error::not_found};
    CHECK(node::trouble{.why = why, .where = {peer_address, 9000}}.message() == "192.0.2.7:9000: " + why.message());
}

TEST_CASE("a problem's message includes the text of a system error") {
    error const why{discovery::discovery_error::unavailable, static_cast<std::uint64_t>(std::errc::host_unreachable)};
    CHECK(node::trouble{.why = why, .where = {peer_address, 9000}}.message() ==
          "192.0.2.7:9000 cannot be reached: " + why.system_code().message());
}

TEST_CASE("only configuration errors are persistent") {
    CHECK(node::is_lasting(contact_error::other_network_key));
    CHECK(node::is_lasting(contact_error::closed_unanswered));
    CHECK(node::is_lasting(contact_error::older_release));
    CHECK_FALSE(node::is_lasting(contact_error::refused));
    CHECK_FALSE(node::is_lasting(contact_error::timed_out));
    CHECK_FALSE(node::is_lasting(contact_error::closed_unasked));
}

TEST_CASE("lists, DNS and registries are expected to list only members, but tailnets and mDNS are not") {
    CHECK(node::names_members(provenance::static_list));
    CHECK(node::names_members(provenance::dns));
    CHECK(node::names_members(provenance::registry));
    CHECK(node::names_members(node::provenance_set{provenance::mdns} | provenance::file));
    CHECK_FALSE(node::names_members(provenance::tailscale));
    CHECK_FALSE(node::names_members(provenance::mdns));
    CHECK_FALSE(node::names_members(provenance::gossip));
}

TEST_CASE("an address conflict's message names both nodes") {
    node::trouble t{.why = contact_error::double_address, .where = {peer_address, 9000}};
    t.nodes = "a (01) and b (02)";
    CHECK(t.message() == "192.0.2.7:9000 is the address of two machines: a (01) and b (02)");
}
