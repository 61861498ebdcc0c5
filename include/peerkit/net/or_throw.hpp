// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Turns the error of a result into an exception, for programs that use exceptions.
#ifndef PEERKIT_NET_OR_THROW_HPP
#define PEERKIT_NET_OR_THROW_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>

#include <concepts>
#include <stdexcept>
#include <type_traits>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net {

/// What `or_throw` throws. Its `what()` is the sentence of the error.
/// @par Example
/// @code
/// try {
///     net::or_throw(node.start());
/// } catch (net::failure const& failed) {
///     log(failed.reason() == net::net_error::already_started ? "it runs" : failed.what());
/// }
/// @endcode
class failure : public std::runtime_error {
public:
    /// Makes the exception for an error.
    explicit failure(error const& reason) : std::runtime_error{reason.message()}, reason_{reason} {}
    /// Returns the error, to compare it.
    [[nodiscard]] error const& reason() const noexcept { return reason_; }

private:
    error reason_;
};

/// Returns the value of a result, or throws a `failure` with its error.
/// @par Example
/// @code
/// auto made = net::or_throw(net::node::create(loop.get_executor(), std::move(config)));
/// net::or_throw(made.start());
/// @endcode
template <typename Result>
    requires std::derived_from<Result, result<typename Result::value_type>>
typename Result::value_type or_throw(Result outcome) {
    if (!outcome) throw failure{outcome.error()};
    if constexpr (!std::is_void_v<typename Result::value_type>) return std::move(*outcome);
}

} // namespace net
PEERKIT_END_NAMESPACE

#endif
