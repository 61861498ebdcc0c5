// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of members and entries as JSON.
#include <peerkit/http_api/detail/node_json.hpp>

#include <doctest/doctest.h>

#include <string>
#include <utility>

namespace {

template <typename Info>
std::string json_of(Info const& what) {
    peerkit::json_writer out;
    peerkit::net::write_json(out, what);
    return std::move(out).text();
}

} // namespace

TEST_CASE("a member's document has its state, addresses, labels and services") {
    peerkit::net::member_info m;
    m.name = "db\"1";
    m.endpoint = {peerkit::ip_address::v4(192, 0, 2, 7), 9000};
    m.round_trip = std::chrono::microseconds{250};
    m.about.addresses = {{m.endpoint.address, 0, {}}};
    m.about.gossip_port = 9000;
    m.about.labels = {{"zone", "a"}};
    m.about.services = {{"sql", 5432, "", peerkit::service_health::critical, 0}};
    std::string const text = json_of(m);
    for (std::string const part :
         {R"({"name":"db\"1",)", R"("state":"alive")", R"("round_trip_us":250)", R"("addresses":["192.0.2.7:9000"])",
          R"("labels":{"zone":"a"})", R"({"name":"sql","port":5432,"info":"","health":"critical","version":0})"}) {
        CAPTURE(part);
        CHECK(text.find(part) != std::string::npos);
    }
}

TEST_CASE("the address at which a member is reached comes first, also if the member does not announce it") {
    peerkit::net::member_info m;
    m.about.gossip_port = 9000;
    m.about.addresses = {{peerkit::ip_address::v4(10, 0, 0, 1), 0, {}}, {peerkit::ip_address::v4(10, 0, 0, 2), 0, {}}};
    m.endpoint = {peerkit::ip_address::v4(10, 0, 0, 2), 9000};
    CHECK(json_of(m).find(R"("addresses":["10.0.0.2:9000","10.0.0.1:9000"])") != std::string::npos);
    m.endpoint = {peerkit::ip_address::v4(192, 0, 2, 7), 40001};
    CHECK(json_of(m).find(R"("addresses":["192.0.2.7:40001","10.0.0.1:9000","10.0.0.2:9000"])") != std::string::npos);
}

TEST_CASE("an entry that is no text shows as far as it is") {
    peerkit::net::entry_info e;
    e.key = "k";
    e.value = {std::byte{'a'}, std::byte{0xff}};
    CHECK(json_of(e).find(R"("key":"k","value":"a\ufffd")") != std::string::npos);
}
