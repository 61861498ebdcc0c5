// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of node/trouble.hpp: the sentences, and which troubles stay.
#include <peerkit/node/trouble.hpp>

#include <peerkit/discovery/error.hpp>

#include <doctest/doctest.h>

using namespace peerkit;
using discovery::provenance;
using gossip::contact_error;

namespace {

ip_address const there = ip_address::v4(192, 0, 2, 7);

} // namespace

TEST_CASE("a trouble names the address, the port and the cause") {
    CHECK(node::trouble{{there, 9000}, contact_error::other_network_key}.message() ==
          "192.0.2.7:9000 uses another network key");
}

TEST_CASE("a trouble with a node whose port is not known names the address alone") {
    CHECK(node::trouble{{there, 0}, contact_error::other_network_name}.message() ==
          "a node at 192.0.2.7 uses another network name");
}

TEST_CASE("a trouble with an error of another layer names the address and that error") {
    error const why{core_error::not_found};
    CHECK(node::trouble{{there, 9000}, why}.message() == "192.0.2.7:9000: " + why.message());
}

TEST_CASE("a trouble with a system error gives the system's message") {
    error const why{discovery::discovery_error::unavailable, static_cast<std::uint64_t>(std::errc::host_unreachable)};
    CHECK(node::trouble{{there, 9000}, why}.message() ==
          "192.0.2.7:9000 cannot be reached: " + why.system_code().message());
}

TEST_CASE("only what a changed setting mends is lasting") {
    CHECK(node::is_lasting(contact_error::other_network_key));
    CHECK(node::is_lasting(contact_error::closed_unanswered));
    CHECK_FALSE(node::is_lasting(contact_error::refused));
    CHECK_FALSE(node::is_lasting(contact_error::timed_out));
    CHECK_FALSE(node::is_lasting(contact_error::closed_unasked));
}

TEST_CASE("lists, DNS and registries name members; tailnets and the local link do not") {
    CHECK(node::names_members(provenance::static_list));
    CHECK(node::names_members(provenance::dns));
    CHECK(node::names_members(provenance::registry));
    CHECK(node::names_members(node::provenance_set{provenance::mdns} | provenance::file));
    CHECK_FALSE(node::names_members(provenance::tailscale));
    CHECK_FALSE(node::names_members(provenance::mdns));
    CHECK_FALSE(node::names_members(provenance::gossip));
}

TEST_CASE("a trouble with two nodes at one address names both") {
    node::trouble t{{there, 9000}, contact_error::double_address};
    t.nodes = "a (01) and b (02)";
    CHECK(t.message() == "192.0.2.7:9000 is the address of two machines: a (01) and b (02)");
}
