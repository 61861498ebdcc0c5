// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A way through a relay, in the form in which the parts of the engine handle all ways to members.
#ifndef PEERKIT_GOSSIP_DETAIL_NAT_RELAY_PATH_HPP
#define PEERKIT_GOSSIP_DETAIL_NAT_RELAY_PATH_HPP

#include <peerkit/core/bytes.hpp>
#include <peerkit/core/endpoint.hpp>
#include <peerkit/core/ip_address.hpp>
#include <peerkit/core/node_id.hpp>
#include <peerkit/detail/config.hpp>

#include <array>
#include <cstddef>
#include <cstdint>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

// Probes, answers and streams name a way by an endpoint. The way through a relay is an address of the reserved
// multicast range ff00::/64 that ends with the relay's short id. No member can announce it, and no packet comes from
// there. It never leaves the engine: `engine_context::answer` sends to the relay instead.

[[nodiscard]] constexpr ip_endpoint path_through(short_id relay) noexcept {
    std::array<std::byte, 16> address{std::byte{0xff}};
    store_big(address.data() + 8, static_cast<std::uint64_t>(relay));
    return {ip_address::from_bytes(address), 1};
}

[[nodiscard]] constexpr bool is_relayed(ip_endpoint const& way) noexcept {
    return way.address.family() == ip_family::v6 && way.address.is_multicast();
}

/// The relay of a way; zero for a direct one.
[[nodiscard]] constexpr short_id relay_of(ip_endpoint const& way) noexcept {
    return is_relayed(way) ? static_cast<short_id>(load_big<std::uint64_t>(way.address.bytes().data() + 8))
                           : short_id{};
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
