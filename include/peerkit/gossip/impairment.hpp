// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Why a live member is unreliable.
#ifndef PEERKIT_GOSSIP_IMPAIRMENT_HPP
#define PEERKIT_GOSSIP_IMPAIRMENT_HPP

#include <peerkit/detail/config.hpp>

#include <cstdint>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace gossip {

/// A gray failure: the member is alive, but unreliable. A member diagnoses this itself and announces it in its signed
/// record, so all nodes agree on it. It ends once the member has been well for 60 probe periods.
///
/// @par Example
/// @code
/// for (net::member_info const& m : node.members()) {
///     if (m.impairment != gossip::impairment::none) log(m.about.name, gossip::to_string(m.impairment));
/// }
/// @endcode
enum class impairment : std::uint8_t {
    none,
    stalling, ///< its process keeps pausing, or is starved of CPU
    lossy,    ///< most of its pings to most members are lost
    flapping, ///< it keeps becoming unreachable
};

/// Returns "none", "stalling", "lossy" or "flapping".
[[nodiscard]] constexpr std::string_view to_string(impairment reason) noexcept {
    switch (reason) {
    case impairment::none: return "none";
    case impairment::stalling: return "stalling";
    case impairment::lossy: return "lossy";
    case impairment::flapping: return "flapping";
    }
    return "unknown";
}

} // namespace gossip
PEERKIT_END_NAMESPACE

#endif
