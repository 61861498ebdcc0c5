// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Encodes a relayed path as an endpoint.
#ifndef PEERKIT_GOSSIP_NAT_RELAY_PATH_HPP
#define PEERKIT_GOSSIP_NAT_RELAY_PATH_HPP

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

/// Returns a pseudo-address in the reserved multicast range ff00::/64 that ends with the relay's short id, so that
/// probes, responses and connections can treat a relayed path like any other. No member can announce such an address
/// or send from it. It never leaves the engine: `transport` sends to the relay instead.
[[nodiscard]] constexpr ip_endpoint path_through(short_id relay) noexcept {
    std::array<std::byte, 16> address{std::byte{0xff}};
    store_big(address.data() + 8, static_cast<std::uint64_t>(relay));
    return {ip_address::from_bytes(address), 1};
}

[[nodiscard]] constexpr bool is_relayed(ip_endpoint const& path) noexcept {
    return path.address.family() == ip_family::v6 && path.address.is_multicast();
}

/// Returns zero for a direct path.
[[nodiscard]] constexpr short_id relay_of(ip_endpoint const& path) noexcept {
    return is_relayed(path) ? static_cast<short_id>(load_big<std::uint64_t>(path.address.bytes().data() + 8))
                            : short_id{};
}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
