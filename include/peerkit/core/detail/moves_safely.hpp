// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// What peerkit demands of the move constructor of a policy.
#ifndef PEERKIT_CORE_DETAIL_MOVES_SAFELY_HPP
#define PEERKIT_CORE_DETAIL_MOVES_SAFELY_HPP

#include <peerkit/detail/config.hpp>

#include <type_traits>

PEERKIT_BEGIN_NAMESPACE
namespace detail {

/// Whether moving a `T` cannot throw. In Microsoft's standard library, moving a map, a set or a list allocates. A
/// policy with such a member has to compile there too, so any move constructor counts. If it throws, the program may
/// end.
template <typename T>
inline constexpr bool moves_safely =
#ifdef _MSVC_STL_VERSION
    std::is_move_constructible_v<T>;
#else
    std::is_nothrow_move_constructible_v<T>;
#endif

} // namespace detail
PEERKIT_END_NAMESPACE

#endif
