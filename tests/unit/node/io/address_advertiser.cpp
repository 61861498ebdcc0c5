// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of which addresses a node advertises after its interfaces change.
#include <peerkit/node/io/address_advertiser.hpp>

#include "unit/net/bare_context.hpp"

#include <doctest/doctest.h>

#include <memory>
#include <vector>

using namespace net_test;
using peerkit::net::choose_addresses;
using peerkit::net::interface_address;

namespace {

std::vector<interface_address> machine_with(ip_address address) {
    return {{.address = address, .nic = "eth0", .prefix_length = 24}};
}

/// A node that started on a machine with a single address.
struct advertising_node {
    explicit advertising_node(ip_address first)
        : context{std::make_shared<bare_context>(loop, choose_addresses(machine_with(first)))},
          addresses{
              *context, logger, {.advertised = choose_addresses(machine_with(first)), .advertises_interfaces = true}} {
        context->start();
    }
    [[nodiscard]] ip_address announced() const { return context->logic().engine().self().addresses.at(0).address; }

    asio::io_context loop;
    std::shared_ptr<bare_context> context;
    peerkit::net::detail::node_logger logger{*context};
    peerkit::net::detail::address_advertiser addresses;
};

constexpr ip_address loopback = ip_address::v4(127, 0, 0, 1);
constexpr ip_address at_home = ip_address::v4(192, 0, 2, 1);
constexpr ip_address at_work = ip_address::v4(198, 51, 100, 1);

} // namespace

TEST_CASE("a node advertises its machine's new address") {
    advertising_node s{at_home};
    s.addresses.on_interfaces(machine_with(at_work));
    CHECK(s.announced() == at_work);
}

TEST_CASE("a node keeps its old address while its machine has only loopback") {
    advertising_node s{at_home};
    s.addresses.on_interfaces(machine_with(loopback));
    CHECK(s.announced() == at_home);
}

TEST_CASE("a node that started with loopback advertises the first real address") {
    advertising_node s{loopback};
    REQUIRE(s.addresses.needs_refresh_for(peerkit::ip_address::v4(192, 0, 2, 9)));
    s.addresses.on_interfaces(machine_with(at_home));
    CHECK_FALSE(s.addresses.needs_refresh_for(peerkit::ip_address::v4(192, 0, 2, 9)));
    CHECK(s.announced() == at_home);
}

TEST_CASE("an interface change does not overwrite addresses set by the application") {
    advertising_node s{at_home};
    peerkit::description own = s.context->logic().engine().self();
    own.addresses = {{ip_address::v4(203, 0, 113, 1)}};
    REQUIRE(s.context->logic().update(own, s.context->now(), s.context->outbox()));
    s.addresses.on_interfaces(machine_with(at_work));
    CHECK(s.announced() == own.addresses[0].address);
    CHECK(s.addresses.advertised().at(0).address == at_work);
}
