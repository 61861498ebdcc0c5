// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// One member, as a snapshot stores it.
#ifndef PEERKIT_GOSSIP_MEMBERS_SNAPSHOT_ROW_HPP
#define PEERKIT_GOSSIP_MEMBERS_SNAPSHOT_ROW_HPP

#include <peerkit/core/clock.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/gossip/member_state.hpp>
#include <peerkit/gossip/members/counted_ptr.hpp>
#include <peerkit/gossip/members/shared_bytes.hpp>
#include <peerkit/gossip/path.hpp>
#include <peerkit/wire/detail/entry.hpp>
#include <peerkit/wire/record.hpp>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace membership {

/// This node's own observations of a member, as the table encodes them. They change without an event.
struct member_link {
    std::uint16_t trip = 0;    ///< see `round_trips::code`
    std::uint16_t heard = 0;   ///< see `last_heard::code`
    std::uint8_t address = 0;  ///< see `member::address`
    std::uint8_t answered = 0; ///< see `member::answered`

    [[nodiscard]] friend bool operator==(member_link const&, member_link const&) noexcept = default;
};

/// How this node reaches a member.
struct member_route {
    ip_endpoint endpoint{};
    gossip::member_path path{};

    [[nodiscard]] friend bool operator==(member_route const&, member_route const&) noexcept = default;
};

/// An immutable copy of a row of the member table. It shares the bytes of the record and the entries with the table,
/// and keeps what most members lack out of line.
struct snapshot_row {
    struct details {
        std::vector<shared_bytes> entries;       ///< sorted by key
        detail::counted_ptr<member_route> route; ///< null if it follows from the record, `link` and `path_kind`
    };

    shared_bytes record_bytes{}; ///< null for a free row
    detail::counted_ptr<details> more{};
    time_point since{};
    member_link link{};
    gossip::path_kind path_kind{};
    member_state state : 2 = member_state::alive; ///< as programs see it: `left` if the member was forced out
    bool forced_out : 1 = false;
    bool is_self : 1 = false;

    [[nodiscard]] wire::record_view record() const noexcept { return wire::record_view::trusted(record_bytes.bytes()); }
    [[nodiscard]] std::span<shared_bytes const> entries() const noexcept {
        return more ? std::span{more->entries} : std::span<shared_bytes const>{};
    }
    [[nodiscard]] std::optional<byte_view> entry(std::string_view key) const noexcept {
        auto const key_of = [](shared_bytes const& held) { return wire::entry_view::trusted(held.bytes()).key(); };
        auto const all = entries();
        auto const found = std::ranges::lower_bound(all, key, {}, key_of);
        if (found == all.end() || key_of(*found) != key) return std::nullopt;
        return wire::entry_view::trusted(found->bytes()).value();
    }
    [[nodiscard]] bool has_own_route() const noexcept { return more && more->route; }
    [[nodiscard]] ip_endpoint endpoint() const noexcept {
        if (has_own_route()) return more->route->endpoint;
        return link.address == 0 ? record().first_endpoint() : record().gossip_endpoint(link.address);
    }
    [[nodiscard]] gossip::member_path path() const noexcept {
        if (has_own_route()) return more->route->path;
        return {.kind = path_kind, .where = path_kind == gossip::path_kind::direct ? endpoint() : ip_endpoint{}};
    }

    /// Call it once the record and the link are set.
    void complete(std::vector<shared_bytes> sorted_entries, member_route const& route) {
        path_kind = route.path.kind;
        more = {};
        bool const is_implied = route == member_route{endpoint(), path()};
        if (is_implied && sorted_entries.empty()) return;
        details rest{std::move(sorted_entries), {}};
        if (!is_implied) rest.route = detail::counted_ptr{route};
        more = detail::counted_ptr{std::move(rest)};
    }

    [[nodiscard]] friend bool operator==(snapshot_row const& left, snapshot_row const& right) noexcept {
        return left.record_bytes == right.record_bytes && left.since == right.since && left.link == right.link &&
               left.state == right.state && left.forced_out == right.forced_out && left.path_kind == right.path_kind &&
               (left.more == right.more || (std::ranges::equal(left.entries(), right.entries()) &&
                                            left.endpoint() == right.endpoint() && left.path() == right.path()));
    }
};

} // namespace membership
PEERKIT_END_NAMESPACE

#endif
