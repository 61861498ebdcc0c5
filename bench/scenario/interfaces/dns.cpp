// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The CPU time of DNS queries as the cluster grows, without the system calls.
// alone: it defines a function of the namespace bench
#include "growth.hpp"

#include <peerkit/node/dns_zone.hpp>

#include <support/dns_members.hpp>

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <stdexcept>
#include <string>
#include <vector>

namespace bench {
namespace {

using namespace peerkit;
using peerkit_test::dns_member;
using wire::dns_type;

constexpr std::array<std::size_t, 3> cluster_sizes{50, 1'000, 10'000};
constexpr unsigned no_such_name = 3;

struct query {
    char const* feature;
    char const* name;
    dns_type type;
    std::size_t min_answers;                                               ///< 0: exactly none
    node::dns_zone_options options{.most_addresses = node::all_addresses}; ///< the default is the daemon's
    unsigned code = 0;
};

struct shape {
    void (*adjust)(dns_member& member, std::size_t i);
    std::vector<query> indexed;  ///< measured with a change before each query
    std::vector<query> cached{}; ///< reads all candidates once after each change
};

/// Every member offers `tasks`. The first three also offer `web` and have the role `db`.
dns_member typical_member(std::size_t i) {
    // An odd factor spreads the ids without repeating any.
    dns_member member{.number = static_cast<std::uint16_t>((i + 1) * 40'503),
                      .address =
                          ip_address::v4(10, 1, static_cast<std::uint8_t>(i >> 8U), static_cast<std::uint8_t>(i)),
                      .round_trip = std::chrono::microseconds{100 + i * 7 % 900}};
    member.about = {.name = "worker-" + std::to_string(100'000 + i),
                    .addresses = {{member.address}},
                    .roles = {"worker"},
                    .labels = {{"rack", std::to_string(i / 10)}, {"zone", std::string(1, "abc"[i % 3])}},
                    .services = {{"tasks", 7100, "build=0123456789", service_health::passing}}};
    if (i < 3) {
        member.about.roles.emplace_back("db");
        member.about.services.push_back({"web", 80});
    }
    return member;
}

std::vector<shape> shapes() {
    using enum dns_type;
    using membership::member_state;
    char const* const tasks = "tasks.service.peerkit";
    node::dns_zone_options const eight{},
        nearest{.order = node::dns_order::nearest, .most_addresses = node::all_addresses};
    return {
        {[](dns_member&, std::size_t) {},
         {{"node", "worker-100005.node.peerkit", a, 1},
          {"short_id", "9e37000000000000.node.peerkit", a, 1},
          {"small_service", "web.service.peerkit", a, 3},
          {"service", tasks, a, 29},
          {"service_sample", tasks, a, 8, eight},
          {"service_by_rtt", tasks, a, 29, nearest},
          {"service_without_ipv6", tasks, aaaa, 0},
          {"srv", tasks, srv, 9},
          {"rfc2782", "_tasks._db.peerkit", srv, 3},
          {"role", "db.tasks.service.peerkit", a, 3},
          {"label", "2.rack.tasks.service.peerkit", a, 10},
          {"zone", "tasks.service.b.peerkit", a, 8, eight},
          {"ptr", "5.0.1.10.in-addr.arpa", ptr, 1},
          {"unknown_node", "nobody.node.peerkit", a, 0, {}, no_such_name},
          {"unknown_service", "a.b.c.service.peerkit", a, 0, {}, no_such_name},
          {"unknown_zone", "tasks.service.x.peerkit", a, 0, {}, no_such_name},
          {"non_terminal", "service.b.peerkit", a, 0}},
         {{"nearest_eight", tasks, a, 8, {.order = node::dns_order::nearest}}}},
        {[](dns_member& member, std::size_t i) { member.state = i < 10 ? member_state::suspect : member_state::dead; },
         {{"mostly_dead", tasks, a, 10}}},
        {[](dns_member& member, std::size_t i) {
             if (i >= 10) member.about.services[0].health = service_health::critical;
         },
         {{"mostly_critical", tasks, a, 10}}},
        {[](dns_member& member, std::size_t i) { member.about.labels[1].value = i == 40 ? "rare" : "common"; },
         {{"one_in_its_zone", "tasks.service.rare.peerkit", a, 1},
          {"few_in_a_large_zone", "web.service.common.peerkit", a, 3}}},
        {[](dns_member& member, std::size_t) {
             member.about.name += ".eu.example.org";
             member.about.services[0].name = "tasks.batch";
         },
         {{"dotted_node", "worker-100005.eu.example.org.node.peerkit", a, 1},
          {"dotted_node_parent", "example.org.node.peerkit", a, 0},
          {"dotted_service", "worker.tasks.batch.service.peerkit", srv, 5},
          {"dotted_service_parent", "batch.service.peerkit", a, 0}}},
        {[](dns_member& member, std::size_t) { member.about.name = "localhost"; },
         {{"one_name", "localhost.node.peerkit", a, 29}, {"one_name_srv", tasks, srv, 9}}},
        {[](dns_member& member, std::size_t) {
             member.about.addresses[0].address = member.address = ip_address::v4(10, 1, 0, 1);
         },
         {{"one_address_srv", tasks, srv, 9}, {"one_address_ptr", "1.0.1.10.in-addr.arpa", ptr, 9}},
         {{"one_address", tasks, a, 1}}},
        {[](dns_member& member, std::size_t i) {
             if (i % 3 == 1 && i != 1) member.about.services.clear();
         },
         {},
         {{"rare_in_a_large_zone", "tasks.service.b.peerkit", a, 1}}},
    };
}

/// Two versions of a cluster that differ in one member's label.
std::array<gossip::member_snapshot, 2> versions_of(shape const& cluster, std::size_t size) {
    std::vector<dns_member> members;
    for (std::size_t i = 0; i < size; ++i) cluster.adjust(members.emplace_back(typical_member(i)), i);
    gossip::member_snapshot const before = peerkit_test::snapshot_of(members);
    auto const after = std::make_shared<membership::member_index>(before.index());
    members[0].about.labels.push_back({"turn", "2"});
    after->set(0, members[0].row(), membership::detail::edition{2});
    return {before, gossip::member_snapshot{after}};
}

double cost_of(query const& asked, std::array<gossip::member_snapshot, 2> const& versions, bool keeps_changing) {
    std::array<std::byte, 512> question{}, buffer{};
    wire::dns_writer writer{question, {.id = 1}};
    (void)writer.question(wire::dns_name::parse(asked.name).value(), asked.type);
    auto zone = node::dns_zone::make(asked.options, 1).value();
    zone.set_subnets({ip_prefix::parse("10.1.0.0/16").value()});
    node::dns_client const client{ip_address::v4(127, 0, 0, 1)};
    byte_view answer;
    std::size_t changes = 0;
    auto const ask = [&] {
        zone.set_members(versions[keeps_changing ? ++changes % 2 : 0]);
        answer = zone.answer(writer.written(), node::dns_transport::datagram, buffer, client);
    };
    double const seconds = cpu_seconds_per_call(ask);
    auto const response = wire::dns_message_view::parse(answer).value();
    std::size_t const answers = response.count(wire::dns_section::answer);
    if (response.header().code() != asked.code || answers < asked.min_answers ||
        (asked.min_answers == 0 && answers != 0))
        throw std::runtime_error{std::string{"unexpected DNS response for "} + asked.feature};
    return seconds;
}

} // namespace

void measure_dns(growth& table) {
    for (shape const& cluster : shapes()) {
        for (std::size_t const size : cluster_sizes) {
            auto const versions = versions_of(cluster, size);
            auto const key = [](query const& asked) { return std::string{"dns."} + asked.feature; };
            for (query const& asked : cluster.indexed) table.record(key(asked), size, cost_of(asked, versions, true));
            for (query const& asked : cluster.cached) {
                double const cached = cost_of(asked, versions, false);
                table.record(key(asked), size, cached);
                if (size == cluster_sizes.back())
                    table.ratio(key(asked) + ".after_a_change", cost_of(asked, versions, true) / cached);
            }
        }
    }
}

} // namespace bench
