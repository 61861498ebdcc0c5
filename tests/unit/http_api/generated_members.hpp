// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Members for a snapshot, without a node.
#ifndef PEERKIT_TESTS_UNIT_HTTP_API_GENERATED_MEMBERS_HPP
#define PEERKIT_TESTS_UNIT_HTTP_API_GENERATED_MEMBERS_HPP

#include <peerkit/core/description.hpp>
#include <peerkit/gossip/member_snapshot.hpp>
#include <peerkit/gossip/members/health_block.hpp>
#include <peerkit/wire/record.hpp>

#include <doctest/doctest.h>

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <random>
#include <string>
#include <utility>

namespace api_test {

inline peerkit::membership::snapshot_row row_of(peerkit::description about, peerkit::node_id const& id,
                                                peerkit::gossip::impairment reason = {}) {
    using namespace peerkit;
    if (about.gossip_port == 0) about.gossip_port = 9000;
    (void)normalize(about);
    auto const block = gossip::detail::health_block{.reason = reason}.encode();
    std::array<std::byte, 2048> bytes{};
    auto const size = wire::encode_record(about, id, 1, false, bytes,
                                          reason == gossip::impairment::none ? byte_view{} : byte_view{block});
    REQUIRE_MESSAGE(size.has_value(), (size ? std::string{} : size.error().message()));
    membership::snapshot_row row;
    row.record_bytes = membership::shared_bytes{byte_view{bytes}.first(*size + wire::record_layout::signature_size)};
    return row;
}

/// Returns members in all states, with and without each optional field. Many ids share their first eight digits.
inline peerkit::gossip::member_snapshot generated_members(std::uint32_t count) {
    using namespace peerkit;
    std::mt19937 random{count};
    auto const one_of = [&](unsigned n) { return static_cast<std::uint8_t>(random() % n); };
    auto index = std::make_shared<membership::member_index>();
    for (std::uint32_t i = 0; i < count; ++i) {
        node_id id;
        for (std::byte& b : id.bytes) b = std::byte{one_of(256)};
        if (one_of(8) == 0) store_big(id.bytes.data(), std::uint32_t{0xabcdef01});
        description about{.name = "db" + std::to_string(i / 2), .api_port = one_of(2), .version = "v \"1\""};
        about.addresses = {{ip_address::v4(10, 0, one_of(256), 1)}, {*ip_address::parse("2001:db8::7"), one_of(2)}};
        if (one_of(2) == 0) about.roles = {"db", "web"};
        if (one_of(2) == 0) about.capabilities = {"ssd"};
        if (one_of(2) == 0) about.labels = {{"note", "gr\xc3\xbcn \\ " + std::to_string(i)}, {"zone", "a"}};
        if (one_of(2) == 0) about.services = {{"sql", 5432, "a=\"b\"", service_health{one_of(4)}, i}, {"web", 80}};
        auto row = row_of(about, id, gossip::impairment{one_of(2) == 0 ? one_of(4) : std::uint8_t{}});
        row.state = membership::member_state{one_of(4)};
        row.is_self = i == 0;
        row.since += std::chrono::seconds{one_of(100)};
        row.link.trip = one_of(3) == 0 ? std::uint16_t{} : static_cast<std::uint16_t>(random());
        row.link.heard = one_of(3);
        ip_endpoint const elsewhere{ip_address::v4(192, 0, 2, 7), 1};
        row.complete({}, {.endpoint = one_of(2) == 0 ? row.record().first_endpoint() : elsewhere,
                          .path = {.kind = gossip::path_kind{one_of(4)}, .hidden = one_of(2) == 0}});
        index->set(i, std::move(row), membership::detail::edition{1});
    }
    return gossip::member_snapshot{std::move(index)};
}

} // namespace api_test

#endif
