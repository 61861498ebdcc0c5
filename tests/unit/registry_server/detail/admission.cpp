// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of whether a registration may be believed.
#include <peerkit/registry_server/detail/admission.hpp>

#include "support/registrants.hpp"

#include <doctest/doctest.h>

#include <vector>

using namespace peerkit;
using namespace peerkit::registry;
using tests::registrant;

namespace {

error refused(void (*change)(registration&)) {
    registration asked = registrant{1}.asks();
    change(asked);
    auto const checked = check_registration(asked, network_id{});
    REQUIRE_FALSE(checked);
    return checked.error();
}

} // namespace

TEST_CASE("a registry goes by the address that was called and by the names it was given") {
    ip_endpoint const own{ip_address::v4(10, 0, 0, 7), 8000};
    std::vector<endpoint> const names{*endpoint::parse("Registry.example.org", 0), *endpoint::parse("203.0.113.7:443")};
    for (char const* const text : {"10.0.0.7:8000", "10.0.0.7", "registry.example.org:443", "registry.EXAMPLE.org.",
                                   "203.0.113.7:443", "[::ffff:10.0.0.7]:8000"}) {
        CAPTURE(text);
        CHECK(is_called(text, own, names));
    }
    for (char const* const text : {"10.0.0.7:8001", "10.0.0.8:8000", "203.0.113.7:8000", "other.example.org:8000", "",
                                   "localhost:8000", "a b"}) {
        CAPTURE(text);
        CHECK_FALSE(is_called(text, own, names));
    }
    CHECK(is_called("localhost:8000", {ip_address::v4(127, 0, 0, 1), 8000}, {}));
    CHECK_FALSE(is_called("", {}, {}));
    CHECK_FALSE(is_called("0.0.0.0:8000", {}, {}));
}

TEST_CASE("a registration whose texts agree with its announcement is accepted") {
    registration asked = registrant{1}.asks("Example.TEST.");
    asked.network = network_id{};
    asked.name = "node1";
    asked.address = ip_address::v4(10, 0, 0, 1);
    asked.port = 9000;
    auto const record = check_registration(asked, network_id{});
    REQUIRE(record);
    CHECK(record->name() == "node1");
    CHECK(asked.domain == "example.test");
}

TEST_CASE("an announcement without addresses agrees with any") {
    registrant node{1};
    node.me.addresses.clear();
    registration asked = node.asks("");
    asked.address = ip_address::v4(192, 0, 2, 9);
    CHECK(check_registration(asked, network_id{}));
}

TEST_CASE("whatever does not agree or is malformed is refused by name") {
    auto const is = [](error const& why, registry_error what, std::string_view field) {
        return why == what && why.field() == field;
    };
    using enum registry_error;
    CHECK(is(refused([](registration& r) { r.name = "node2"; }), mismatch, "node_name"));
    CHECK(is(refused([](registration& r) { r.address = ip_address::v4(10, 0, 0, 2); }), mismatch, "ipv6_address"));
    CHECK(is(refused([](registration& r) { r.port = 9001; }), mismatch, "port"));
    CHECK(is(refused([](registration& r) { r.network = network_id{{std::byte{1}}}; }), wrong_network, "network"));
    CHECK(is(refused([](registration& r) { r.record.pop_back(); }), bad_record, "record"));
    CHECK(is(refused([](registration& r) { r.record.clear(); }), bad_record, "record"));
    CHECK(is(refused([](registration& r) { r.record = registrant{1}.record(true); }), bad_record, "left"));
    CHECK(is(refused([](registration& r) { r.proof.resize(63); }), bad_proof, "proof"));
    CHECK(is(refused([](registration& r) { r.domain = "a b"; }), malformed, "domain"));
    CHECK(is(refused([](registration& r) { r.domain.assign(254, 'a'); }), malformed, "domain"));
    CHECK(is(refused([](registration& r) { r.registry.assign(262, 'a'); }), malformed, "registry_address"));
    CHECK(is(refused([](registration& r) { r.found_by = "a\nb"; }), malformed, "found_by"));
    CHECK(is(refused([](registration& r) { r.found_by.assign(64, 'a'); }), malformed, "found_by"));
}
