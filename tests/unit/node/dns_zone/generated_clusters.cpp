// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Compares the zone with its reference model on generated clusters and queries.
#include <peerkit/node/dns_zone.hpp>

#include <support/dns_model.hpp>
#include <support/dns_queries.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <map>
#include <string>
#include <vector>

namespace {

using namespace peerkit_test::dns_queries;
using peerkit_test::dns_member;
using peerkit_test::dns_model;

/// Draws from small vocabularies, so that names clash and queries hit.
class generator {
public:
    explicit generator(std::uint64_t seed) : rng_{seed} {}

    std::size_t below(std::size_t bound) { return static_cast<std::size_t>(uniform(rng_, bound)); }
    template <typename T>
    T one_of(std::initializer_list<T> choices) {
        return choices.begin()[below(choices.size())];
    }
    std::string word(std::initializer_list<char const*> choices) { return one_of(choices); }

    /// Each cluster has its own rates, so that some are nearly all dead, critical or on one address.
    std::vector<dns_member> cluster() {
        for (std::size_t* const rate : {&unwell_, &unusable_, &shared_, &tagged_, &dual_stack_})
            *rate = one_of<std::size_t>({0, 5, 50, 95, 100});
        std::vector<dns_member> members(one_of<std::size_t>({1, 4, 20, 70, 300}));
        for (std::uint16_t number = 0; dns_member & member : members) member = next_member(++number);
        shuffle(std::span{members}, rng_);
        return members;
    }

    dns_model::labels name() {
        std::string const service = word({"web", "web", "web", "api.web", "sql.main", "main", "none"});
        std::string const tag = word({"primary", "v1.2", "r1.rack", "1.2.rack", "rack", "a.zone", "2"});
        std::string const node = word({"n1", "n3", "twin", "n2.example.org", "example.org", "org", "nobody",
                                       "0001000000000000", "000a000000000000", "0999000000000000"});
        std::string const rfc2782 = "_" + service + word({"._tcp", "._udp", "._primary", "._none"});
        std::string const text =
            one_of<std::string>({service + ".service", service + ".service", tag + "." + service + ".service",
                                 node + ".node", rfc2782, rfc2782 + ".service"}) +
            word({"", "", "", "", ".a", ".b", ".b.dc", "._c", ".dc", ".none"});
        dns_model::labels labels(1);
        for (char const c : text) c == '.' ? void(labels.emplace_back()) : labels.back().push_back(c);
        if (happens(15))
            labels.erase(labels.begin(), labels.begin() + static_cast<std::ptrdiff_t>(below(labels.size() + 1)));
        return labels;
    }
    std::string in_any_case(dns_model::labels const& labels) {
        std::string text;
        for (std::string const& label : labels) text += label + ".";
        for (char& c : text) c = c >= 'a' && c <= 'z' && happens(30) ? static_cast<char>(c - 'a' + 'A') : c;
        return text + "peerkit";
    }
    ip_address client() {
        return one_of({ip_address{}, ip_address::v4(127, 0, 0, 1), ip_address::v4(10, 0, 9, 9),
                       ip_address::v4(10, 1, 9, 9), ip_address::parse("2001:db8:9::1").value()});
    }

private:
    bool happens(std::size_t percent) { return below(100) < percent; }

    ip_address address(std::uint8_t subnet, std::uint16_t number) {
        if (happens(shared_)) number = static_cast<std::uint16_t>(1 + below(3));
        return ip_address::v4(10, subnet, static_cast<std::uint8_t>(number >> 8U), static_cast<std::uint8_t>(number));
    }
    dns_member next_member(std::uint16_t number) {
        std::string const digits = std::to_string(number);
        dns_member member{.number = number, .address = happens(3) ? ip_address::v4(127, 0, 0, 1) : address(0, number)};
        if (happens(unwell_)) member.state = static_cast<membership::member_state>(1 + below(3));
        member.is_impaired = happens(unwell_ / 2 + 5);
        if (happens(70)) member.round_trip = std::chrono::microseconds{below(20)};
        description& about = member.about;
        about.name = happens(70) ? "n" + digits + word({"", ".Example.org"})
                                 : word({"twin", "TWIN", "a/b", "a..b", "0001000000000000"});
        if (happens(50)) about.addresses.push_back({address(1, number)});
        if (happens(dual_stack_))
            about.addresses.push_back({ip_address::parse(word({"2001:db8::", "fd00::", "fe80::"}) + digits).value()});
        if (happens(tagged_)) about.roles = {word({"Primary", "primary", "v1.2", "r1.rack"})};
        if (happens(tagged_)) about.labels.push_back({"Rack", word({"r1", "R1", "1.2"})});
        if (happens(80)) about.labels.push_back({"zone", happens(tagged_) ? "A" : word({"b", "_c"})});
        for (auto const& [name, percent] : {std::pair{"Web", 5U}, {"api.web", 5U}, {"sql.main", 30U}, {"web", 85U}}) {
            if (!happens(percent)) continue;
            auto const health = happens(unusable_) ? one_of({service_health::critical, service_health::unknown})
                                                   : one_of({service_health::passing, service_health::warning});
            about.services.push_back({name, static_cast<std::uint16_t>(below(10)), "", health});
        }
        if (happens(unusable_)) member.entry_key = "peerkit/health/web";
        return member;
    }

    seeded_rng rng_;
    std::size_t unwell_ = 0, unusable_ = 0, shared_ = 0, tagged_ = 0, dual_stack_ = 0; ///< per cent
};

std::size_t encoded_size(std::string const& record, dns_type type) {
    if (type == dns_type::srv) return 12 + 6 + record.find(':') + 2;
    return type == dns_type::a ? 12 + 4 : 12 + 16;
}

/// @param expected all records of the name
/// @param room the bytes that the response has for them
void compare(reply const& response, std::vector<dns_model::record> expected, dns_type type, std::size_t room,
             node::dns_zone_options const& options) {
    std::size_t const wanted =
        std::min(expected.size(), type == dns_type::srv ? expected.size() : options.most_addresses);
    std::size_t fitting = 0;
    for (std::size_t size = 0; fitting < wanted && (size += encoded_size(expected[fitting].text, type)) <= room;)
        ++fitting;
    REQUIRE(response.header.is_truncated() == (fitting < wanted));
    REQUIRE(response.answers.size() == fitting);
    if (fitting < wanted) expected.resize(fitting);

    std::multimap<std::string, std::int64_t> unused;
    std::vector<std::int64_t> nearest, returned;
    for (dns_model::record const& record : expected) {
        nearest.push_back(record.member->round_trip.value_or(std::chrono::hours{1}).count());
        unused.emplace(record.text, nearest.back());
    }
    for (std::string const& answer : response.answers) {
        auto const match = unused.find(answer);
        REQUIRE_MESSAGE(match != unused.end(), answer);
        returned.push_back(match->second);
        unused.erase(match);
    }
    std::sort(nearest.begin(), nearest.end());
    nearest.resize(fitting);
    if (options.order == node::dns_order::nearest) REQUIRE(returned == nearest);
}

void compare_name(zone_with& zone, dns_model const& model, generator& draw, node::dns_zone_options const& options) {
    dns_model::labels const name = draw.name();
    question const query{draw.in_any_case(name), draw.one_of({dns_type::a, dns_type::a, dns_type::aaaa, dns_type::srv}),
                         draw.one_of<std::uint16_t>({0, 0, 1232, 60'000})};
    INFO(query.name, ", type ", static_cast<int>(query.type), ", size ", query.edns_size);
    reply const response = zone.ask(query);
    auto const found = model.resolve(name);
    REQUIRE(response.header.code() == (found ? 0 : no_such_name));
    if (!found) return;
    auto const family = query.type == dns_type::a ? ip_family::v4 : ip_family::v6;
    compare(response, query.type == dns_type::srv ? model.srv_records(*found) : model.address_records(*found, family),
            query.type, std::max<std::size_t>(query.edns_size, 512) - query.bytes().size(), options);
}

void compare_reverse(zone_with& zone, dns_model const& model, generator& draw) {
    auto const subnet = static_cast<std::uint8_t>(draw.below(2)), host = static_cast<std::uint8_t>(draw.below(6));
    std::string const name = std::to_string(host) + ".0." + std::to_string(subnet) + ".10.in-addr.arpa";
    INFO(name);
    texts expected = model.ptr_records(ip_address::v4(10, subnet, 0, host));
    reply const response = zone.ask({name, dns_type::ptr});
    REQUIRE(response.header.code() == (expected.empty() ? refused : 0));
    REQUIRE(response.header.is_truncated() == (response.answers.size() < expected.size()));
    if (response.header.is_truncated()) REQUIRE(response.size > 512 - 40);
    expected.resize(response.answers.size());
    REQUIRE(response.answers == expected);
}

TEST_CASE("the zone answers like a model that scans all members") {
    for (std::uint64_t seed = 1; seed <= 150; ++seed) {
        CAPTURE(seed);
        generator draw{seed};
        node::dns_zone_options const options{
            .order = draw.one_of({node::dns_order::shuffled, node::dns_order::nearest}),
            .most_addresses = draw.one_of<std::size_t>({1, 8, 8, 40, node::all_addresses})};
        auto const members = draw.cluster();
        zone_with zone{members, options};
        zone.zone.set_members(peerkit_test::snapshot_of(members, seed % 4 != 0));
        dns_model model{members};
        if (draw.below(3) != 0) {
            std::vector const subnets{ip_prefix::parse("10.0.0.0/16").value(), ip_prefix::parse("10.1.0.0/16").value()};
            zone.zone.set_subnets(subnets);
            model.addresses.set_subnets(subnets);
        }
        for (int i = 0; i < 200; ++i) {
            zone.client.from = model.client = draw.client();
            if (i % 10 == 0) compare_reverse(zone, model, draw);
            compare_name(zone, model, draw, options);
        }
    }
}

} // namespace
