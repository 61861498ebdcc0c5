// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Matches policy objects, passed in any order, to the policies of a node.
#ifndef PEERKIT_GOSSIP_DETAIL_POLICY_OBJECTS_HPP
#define PEERKIT_GOSSIP_DETAIL_POLICY_OBJECTS_HPP

#include <peerkit/detail/config.hpp>

#include <concepts>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace gossip::detail {

/// How many of `Types` are exactly `T`. Objects are matched by exact type, because converting one to a base class would
/// silently discard its overrides.
template <typename T, typename... Types>
inline constexpr int occurrences = (int{std::same_as<T, Types>} + ... + 0);

/// How many of the policies have the type `Object`.
template <typename Policies, typename Object>
inline constexpr int roles_of =
    occurrences<Object, typename Policies::signing, typename Policies::sealing, typename Policies::rng,
                typename Policies::announcements, typename Policies::anti_entropy, typename Policies::detector,
                typename Policies::compression, typename Policies::peer_selection>;

template <typename Policy, typename... Objects>
concept PassedOrDefault = occurrences<Policy, Objects...> != 0 || requires { Policy{}; };

/// Returns true if each object belongs to exactly one policy, and every gossip policy without an object has a default
/// constructor. Otherwise the program does not compile, and the message says what to change.
template <typename Policies, typename... Objects>
consteval bool check_policy_objects() {
    constexpr bool are_policies = ((roles_of<Policies, Objects> != 0) && ...);
    static_assert(are_policies, "peerkit: an argument is not one of this node's policies; name its exact type in "
                                "`with_announcements<T>`, `with_detector<T>`, `with_anti_entropy<T>`, "
                                "`with_peer_selection<T>` or `with_compression<T>`; see docs/policies.md");
    constexpr bool are_distinct = ((occurrences<Objects, Objects...> == 1 && roles_of<Policies, Objects> <= 1) && ...);
    static_assert(are_distinct, "peerkit: policy objects are matched by type, so pass each one once and give each "
                                "policy its own type; see docs/policies.md");
    constexpr bool has_handler = PassedOrDefault<typename Policies::announcements, Objects...>;
    static_assert(has_handler, "peerkit: the announcement handler has no default constructor, so pass an object, as "
                               "in `create(executor, std::move(config), my_handler{...})`; see docs/policies.md");
    constexpr bool has_detector = PassedOrDefault<typename Policies::detector, Objects...>;
    static_assert(has_detector, "peerkit: the failure detector has no default constructor, so pass an object, as in "
                                "`create(executor, std::move(config), my_detector{...})`; see docs/policies.md");
    constexpr bool has_others = PassedOrDefault<typename Policies::anti_entropy, Objects...> &&
                                PassedOrDefault<typename Policies::compression, Objects...>;
    static_assert(has_others, "peerkit: the anti-entropy or compression policy has no default constructor, so pass an "
                              "object after the configuration; see docs/policies.md");
    constexpr bool has_selection = PassedOrDefault<typename Policies::peer_selection, Objects...>;
    static_assert(has_selection, "peerkit: the peer selection policy has no default constructor, so pass an object "
                                 "after the configuration; see docs/policies.md");
    return are_policies && are_distinct && has_handler && has_detector && has_others && has_selection;
}

/// Moves out the object of type `Policy`, or returns a default-constructed one if there is none.
/// @{
template <typename Policy>
[[nodiscard]] Policy take_policy() {
    return Policy{};
}
template <typename Policy, typename First, typename... Rest>
[[nodiscard]] Policy take_policy([[maybe_unused]] First& first, [[maybe_unused]] Rest&... rest) {
    if constexpr (std::same_as<Policy, First>)
        return std::move(first);
    else
        return detail::take_policy<Policy>(rest...);
}
/// @}

} // namespace gossip::detail
PEERKIT_END_NAMESPACE

#endif
