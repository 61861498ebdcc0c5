// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Recognises a policy that is derived from a built-in one.
#ifndef PEERKIT_GOSSIP_DETAIL_DERIVED_POLICY_HPP
#define PEERKIT_GOSSIP_DETAIL_DERIVED_POLICY_HPP

#include <peerkit/detail/config.hpp>

#include <concepts>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// Whether `T` is derived from a built-in policy that has no settings. The only reason to do so is to replace a member,
/// so a class that replaces none has misspelt it.
template <typename T>
concept DerivedPolicy = std::derived_from<T, typename T::built_in> && !std::same_as<T, typename T::built_in>;

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
