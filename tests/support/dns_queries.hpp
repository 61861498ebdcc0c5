// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Sends queries to a `dns_zone`, and turns its responses into text.
#ifndef PEERKIT_TESTS_DNS_QUERIES_HPP
#define PEERKIT_TESTS_DNS_QUERIES_HPP

#include <peerkit/node/dns_zone.hpp>

#include <support/dns_members.hpp>

#include <doctest/doctest.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace peerkit_test::dns_queries {

using namespace peerkit;
using node::dns_transport;
using wire::dns_type;
using texts = std::vector<std::string>;

inline constexpr unsigned format_error = 1, server_failure = 2, no_such_name = 3, not_implemented = 4, refused = 5;

struct question {
    std::string name;
    dns_type type = dns_type::a;
    std::uint16_t edns_size = 0; ///< 0: without EDNS
    std::uint32_t edns_version = 0;
    std::uint16_t flags = wire::dns_header::recursion_desired_bit;

    [[nodiscard]] std::vector<std::byte> bytes() const {
        std::array<std::byte, 512> buffer{};
        wire::dns_writer out{buffer, {0x1234, flags}};
        REQUIRE(out.question(wire::dns_name::parse(name).value(), type));
        wire::dns_record_head const edns{{}, edns_version << 16U, wire::dns_section::additional, edns_size};
        if (edns_size != 0) REQUIRE(out.raw(edns, dns_type{41}, {}));
        return {out.written().begin(), out.written().end()};
    }
};

struct reply {
    wire::dns_header header;
    std::size_t size = 0;
    std::string name; ///< in the question
    std::string soa_name;
    texts answers, additional; ///< "10.0.0.1", "lab1.node.peerkit:8080"
    std::vector<std::uint16_t> priorities;
    std::optional<std::uint32_t> time_to_live, soa_time_to_live, edns_flags;

    [[nodiscard]] texts sorted() const {
        texts all = answers;
        std::sort(all.begin(), all.end());
        return all;
    }
};

struct zone_with {
    explicit zone_with(std::vector<dns_member> const& members, node::dns_zone_options options = {})
        : zone{node::dns_zone::make(std::move(options), 1).value()} {
        zone.set_members(snapshot_of(members));
    }

    reply send(byte_view message, dns_transport over = dns_transport::datagram, std::size_t buffer_size = 65535) {
        std::vector<std::byte> buffer(buffer_size);
        auto const parsed = wire::dns_message_view::parse(zone.answer(message, over, buffer, client));
        REQUIRE(parsed);
        reply response;
        response.header = parsed->header();
        response.size = parsed->bytes().size();
        if (wire::dns_question first; parsed->questions().next(first)) response.name = first.name.to_string();
        auto records = parsed->records();
        for (wire::dns_record record; records.next(record);) {
            texts& to = record.section == wire::dns_section::answer ? response.answers : response.additional;
            if (record.type == dns_type{41}) response.edns_flags = record.time_to_live;
            if (record.type == dns_type{6}) response.soa_time_to_live = record.time_to_live;
            if (record.section == wire::dns_section::answer) response.time_to_live = record.time_to_live;
            if (record.address()) to.push_back(record.address().to_string());
            if (record.type == dns_type{6}) response.soa_name = record.name.to_string();
            if (auto const target = record.target(); target && !record.service()) to.push_back(target->to_string());
            if (auto const service = record.service()) {
                to.push_back(service->target.to_string() + ":" + std::to_string(service->port));
                response.priorities.push_back(service->priority);
            }
        }
        return response;
    }
    reply ask(question const& query, dns_transport over = dns_transport::datagram) { return send(query.bytes(), over); }
    texts addresses(std::string name) { return ask({std::move(name)}).sorted(); }

    node::dns_zone zone;
    node::dns_client client{};
};

} // namespace peerkit_test::dns_queries

#endif
