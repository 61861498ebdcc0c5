// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// The concept of a store, which keeps what a node knows across restarts.
#ifndef PEERKIT_STORE_STORE_HPP
#define PEERKIT_STORE_STORE_HPP

#include <peerkit/core/detail/moves_safely.hpp>
#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/store/stored_state.hpp>

#include <concepts>
#include <string_view>

PEERKIT_BEGIN_NAMESPACE
namespace store {

/// A store can be moved, and that does not throw.
template <typename T>
concept HasStoreMove = std::move_constructible<T> && peerkit::detail::moves_safely<T>;

/// `s.name()` returns the kind of the store in one word.
template <typename T>
concept HasStoreName = requires(T const& held) {
    { held.name() } noexcept -> std::same_as<std::string_view>;
};

/// `s.claim()` reserves the place where the state is stored.
template <typename T>
concept HasStoreClaim = requires(T& held) {
    { held.claim() } -> std::same_as<result<void>>;
};

/// `s.load()` returns the state that was saved last.
template <typename T>
concept HasStoreLoad = requires(T& held) {
    { held.load() } -> std::same_as<result<loaded_state>>;
};

/// `s.save(state)` stores a state. It is on disk when the function returns.
template <typename T>
concept HasStoreSave = requires(T& held, stored_state const& state) {
    { held.save(state) } -> std::same_as<result<void>>;
};

/// Keeps the state of a node across restarts. Models: `file_store`, `sqlite_store`, `memory_store`, `any_store`. See
/// docs/internals/extend.md.
///
/// The functions may block. A node calls them one at a time, on threads other than its own.
///
/// - `claim` is called first, or `load` and `save` do the same. If another store uses the place, also in another
///   process, it fails with `in_use`. The claim ends when the store is destroyed or the process ends.
/// - `load` returns an empty state if nothing was saved yet. It reports damaged files in `loaded_state`, and fails only
///   if it cannot put them aside.
/// - `save` replaces the whole state. If it fails or the process ends, the old state stays.
template <typename T>
concept Store = HasStoreMove<T> && HasStoreName<T> && HasStoreClaim<T> && HasStoreLoad<T> && HasStoreSave<T>;

/// Returns true if `T` is a `Store`. Otherwise the program does not compile, and the message names what is missing.
///
/// @par Example
/// @code
/// static_assert(store::check_store<store::memory_store>());
/// @endcode
template <typename T>
consteval bool check_store() {
    static_assert(HasStoreMove<T>, "peerkit: a Store must be movable without throwing; see docs/internals/extend.md");
    static_assert(HasStoreName<T>, "peerkit: a Store needs `std::string_view name() const noexcept`; "
                                   "see docs/internals/extend.md");
    static_assert(HasStoreClaim<T>, "peerkit: a Store needs `result<void> claim()`; see docs/internals/extend.md");
    static_assert(HasStoreLoad<T>,
                  "peerkit: a Store needs `result<loaded_state> load()`; see docs/internals/extend.md");
    static_assert(HasStoreSave<T>,
                  "peerkit: a Store needs `result<void> save(stored_state const&)`; see docs/internals/extend.md");
    return Store<T>;
}

} // namespace store
PEERKIT_END_NAMESPACE

#endif
