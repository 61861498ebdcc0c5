// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The options of `key_owners`.
#ifndef PEERKIT_NODE_OWNER_OPTIONS_HPP
#define PEERKIT_NODE_OWNER_OPTIONS_HPP

#include <peerkit/detail/config.hpp>

#include <string>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// How `key_owners` places keys. These options must be the same on all members.
struct owner_options {
    /// A member with weight 3 gets three times as many keys as one with weight 1, and weight 0 gets none. The weight is
    /// 1 if the label is missing or is not a number up to 100.
    std::string weight_label{};
    /// A key's first owners are spread across as many zones as possible.
    std::string zone_label{};
    /// Hash members' names instead of their ids, so that a node without an identity file gets the same keys after a
    /// restart. Of several members with one name, only the one that started last owns keys.
    bool by_name = false;
};

} // namespace net
PEERKIT_END_NAMESPACE

#endif
