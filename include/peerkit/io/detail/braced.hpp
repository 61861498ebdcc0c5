// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Makes braced arguments safe inside a co_await expression.
#ifndef PEERKIT_IO_DETAIL_BRACED_HPP
#define PEERKIT_IO_DETAIL_BRACED_HPP

#include <peerkit/detail/config.hpp>

#include <concepts>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

/// Receives the braces that a caller writes for an aggregate `T`, and converts to `T`.
///
/// If an aggregate is initialized inside a `co_await` expression, g++ 12 copies its members bitwise and destroys both
/// copies. A specialization has the same fields as references, so it accepts the same initializers and owns nothing.
/// An asynchronous function declares `template <std::convertible_to<T> Argument = braced<T>>`, so braces select the
/// default. It takes `Argument` by value, which lets it bind to a pointer to a function of `T`, and must convert it
/// before returning. tests/lint/awaited.py finds the functions that need this.
template <typename T>
struct braced;

/// Receives a whole `T` in braces, as in `request({message})`, which `braced<T>` would take for its first field. Each
/// function that has accepted this form keeps an overload for it.
template <typename T>
struct enclosed {
    template <std::convertible_to<T> Argument>
    enclosed(Argument&& argument) : value(std::forward<Argument>(argument)) {} // NOLINT: converts on purpose

    T value;
};

/// Supplies the fields that the braces leave out.
template <typename T>
[[nodiscard]] T const& defaults() {
    static T const instance{};
    return instance;
}

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
