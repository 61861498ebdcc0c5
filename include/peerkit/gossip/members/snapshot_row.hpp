// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// One member, as a snapshot stores it.
#ifndef PEERKIT_GOSSIP_MEMBERS_SNAPSHOT_ROW_HPP
#define PEERKIT_GOSSIP_MEMBERS_SNAPSHOT_ROW_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/member_state.hpp>
#include <peerkit/gossip/members/round_trip.hpp>
#include <peerkit/gossip/members/shared_bytes.hpp>
#include <peerkit/gossip/path.hpp>
#include <peerkit/wire/detail/entry.hpp>
#include <peerkit/wire/record.hpp>

#include <algorithm>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace membership {

/// This node's own observations of a member. They change without an event.
struct member_link {
    ip_endpoint endpoint{};
    std::uint32_t smoothed_us = 0; ///< the RTT; zero before the first sample
    std::uint32_t variation_us = 0;
    time_point heard = never; ///< `never`: not yet
    gossip::member_path path{};

    [[nodiscard]] std::optional<membership::round_trip> round_trip() const noexcept {
        using std::chrono::microseconds;
        if (smoothed_us == 0) return std::nullopt;
        return membership::round_trip{microseconds{smoothed_us}, microseconds{variation_us}};
    }
    [[nodiscard]] friend bool operator==(member_link const&, member_link const&) noexcept = default;
};

/// An immutable copy of a row of the member table. It shares the bytes of the record and the entries with the table.
struct snapshot_row {
    shared_bytes record_bytes{};                                    ///< null for a free row
    std::shared_ptr<std::vector<shared_bytes> const> entry_bytes{}; ///< sorted by key; null if there are none
    time_point since{};
    member_link link{};
    member_state state{}; ///< as programs see it: `left` if the member was forced out
    bool forced_out = false;
    bool is_self = false;

    [[nodiscard]] wire::record_view record() const noexcept { return wire::record_view::trusted(record_bytes.bytes()); }
    [[nodiscard]] std::span<shared_bytes const> entries() const noexcept {
        return entry_bytes ? std::span{*entry_bytes} : std::span<shared_bytes const>{};
    }
    [[nodiscard]] std::optional<byte_view> entry(std::string_view key) const noexcept {
        auto const key_of = [](shared_bytes const& held) { return wire::entry_view::trusted(held.bytes()).key(); };
        auto const all = entries();
        auto const found = std::ranges::lower_bound(all, key, {}, key_of);
        if (found == all.end() || key_of(*found) != key) return std::nullopt;
        return wire::entry_view::trusted(found->bytes()).value();
    }
    [[nodiscard]] friend bool operator==(snapshot_row const&, snapshot_row const&) noexcept = default;
};

} // namespace membership
PEERKIT_END_NAMESPACE

#endif
