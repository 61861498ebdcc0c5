// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Member snapshots for a DNS zone, made from descriptions without a node.
#ifndef PEERKIT_TESTS_DNS_MEMBERS_HPP
#define PEERKIT_TESTS_DNS_MEMBERS_HPP

#include <peerkit/core/description.hpp>
#include <peerkit/gossip/member_snapshot.hpp>
#include <peerkit/gossip/members/health_block.hpp>
#include <peerkit/gossip/members/round_trips.hpp>
#include <peerkit/wire/detail/entry.hpp>
#include <peerkit/wire/record.hpp>

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace peerkit_test {

struct dns_member {
    std::uint16_t number = 1; ///< the start of its id; not 0
    peerkit::membership::member_state state{};
    peerkit::ip_address address{};                         ///< where this node reaches it
    std::optional<std::chrono::microseconds> round_trip{}; ///< zero for the node itself
    peerkit::description about{};
    bool is_impaired = false;
    std::string entry_key{}; ///< of its only entry; empty for none

    [[nodiscard]] peerkit::node_id id() const {
        peerkit::node_id key;
        peerkit::store_big(key.bytes.data(), number);
        return key;
    }

    /// The record and the entry are not signed.
    [[nodiscard]] peerkit::membership::snapshot_row row() const {
        using namespace peerkit;
        description sorted = about;
        (void)normalize(sorted); // encode_record reports the same errors
        auto const block = gossip::detail::health_block{gossip::impairment::stalling}.encode();
        std::array<std::byte, limits::record> bytes{};
        std::size_t const size =
            wire::encode_record(sorted, id(), 1, false, bytes, is_impaired ? byte_view{block} : byte_view{}).value();
        membership::round_trips trips;
        if (round_trip) trips.note(0, *round_trip);
        membership::snapshot_row stored{.record_bytes = membership::shared_bytes{byte_view{bytes}.first(
                                            size + wire::record_layout::signature_size)},
                                        .link = {.trip = trips.code(0)},
                                        .state = state,
                                        .forced_out = false,
                                        .is_self = round_trip && round_trip->count() == 0};
        std::vector<membership::shared_bytes> entries;
        if (!entry_key.empty()) {
            std::vector<std::byte> entry(wire::entry_view::size_of(entry_key, 1));
            (void)wire::entry_view::write(entry, id().short_id(), 1, entry_key, as_bytes("1"), false);
            entries.emplace_back(entry);
        }
        stored.complete(std::move(entries), {.endpoint = {address, about.gossip_port}});
        return stored;
    }
};

[[nodiscard]] inline peerkit::gossip::member_snapshot snapshot_of(std::vector<dns_member> const& members,
                                                                  bool with_optional_terms = true) {
    auto index = std::make_shared<peerkit::membership::member_index>();
    for (peerkit::membership::slot at = 0; dns_member const& member : members)
        index->set(at++, member.row(), peerkit::membership::detail::edition{1});
    if (with_optional_terms) index->add_optional_terms(peerkit::membership::detail::edition{1});
    return peerkit::gossip::member_snapshot{std::move(index)};
}

} // namespace peerkit_test

#endif
