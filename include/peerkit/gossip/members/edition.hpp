// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Copy-on-write for the nodes of persistent containers.
#ifndef PEERKIT_GOSSIP_MEMBERS_EDITION_HPP
#define PEERKIT_GOSSIP_MEMBERS_EDITION_HPP

#include <peerkit/detail/config.hpp>

#include <cstdint>
#include <memory>

PEERKIT_BEGIN_NAMESPACE
namespace membership::detail {

/// Identifies one batch of changes to a persistent container. A batch copies each node that it touches once, and from
/// then on changes it in place. After copying a container, continue with a new edition, or the copy changes too.
enum class edition : std::uint64_t {};

/// Returns a node that the batch may change, which is a new one if `node` is null or belongs to another edition.
template <typename Node>
[[nodiscard]] Node& writable(std::shared_ptr<Node>& node, edition batch) {
    if (!node || node->made_in != batch) {
        node = node ? std::make_shared<Node>(*node) : std::make_shared<Node>();
        node->made_in = batch;
    }
    return *node;
}

} // namespace membership::detail
PEERKIT_END_NAMESPACE

#endif
