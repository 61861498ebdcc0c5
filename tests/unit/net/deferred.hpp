// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Asio's completion token `deferred`, which older releases have among the experimental ones.
#ifndef PEERKIT_TESTS_UNIT_NET_DEFERRED_HPP
#define PEERKIT_TESTS_UNIT_NET_DEFERRED_HPP

#if __has_include(<asio/deferred.hpp>)
#    include <asio/deferred.hpp>
namespace net_test {
inline constexpr auto const& deferred = asio::deferred;
} // namespace net_test
#else
#    include <asio/experimental/deferred.hpp>
namespace net_test {
inline constexpr auto const& deferred = asio::experimental::deferred;
} // namespace net_test
#endif

#endif
