// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A peer that a node stores for its next start.
#ifndef PEERKIT_NODE_REMEMBERED_PEER_HPP
#define PEERKIT_NODE_REMEMBERED_PEER_HPP

#include <peerkit/core/endpoint.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/node/provenance_set.hpp>
#include <peerkit/wire/record.hpp>

#include <cstddef>
#include <cstdint>
#include <vector>

PEERKIT_BEGIN_NAMESPACE
namespace node {

/// A peer that a node stores, so that it finds it again after a restart. `node_core::recollect` returns them, and
/// `node_options::remembered` takes them.
struct remembered_peer {
    std::vector<std::byte> record{}; ///< its signed announcement; check the signature after reading it from a store
    provenance_set sources{};        ///< how the node found it; never contains `stored`
    ip_endpoint last_endpoint{};     ///< where this node reached it last
    std::int64_t last_heard_ms = 0;  ///< when this node last received a packet from it: Unix time in milliseconds

    /// Returns true if `record` is a revocation.
    [[nodiscard]] bool is_revoked() const noexcept {
        auto const parsed = wire::record_view::parse(record);
        return parsed && parsed->revoked();
    }

    [[nodiscard]] friend bool operator==(remembered_peer const&, remembered_peer const&) noexcept = default;
};

} // namespace node
PEERKIT_END_NAMESPACE

#endif
