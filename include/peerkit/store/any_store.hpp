// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Holds a store of any type, so that a program can choose one at run time.
#ifndef PEERKIT_STORE_ANY_STORE_HPP
#define PEERKIT_STORE_ANY_STORE_HPP

#include <peerkit/core/error.hpp>
#include <peerkit/detail/config.hpp>
#include <peerkit/store/error.hpp>
#include <peerkit/store/store.hpp>
#include <peerkit/store/stored_state.hpp>

#include <concepts>
#include <memory>
#include <string_view>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace store {

/// Holds one store of any type, or none. Models `Store`.
///
/// Without a store, `load` returns an empty state and `save` does nothing. If the store throws an exception, the
/// function returns the error `threw`.
///
/// @par Example
/// @code
/// store::any_store where;
/// if (!directory.empty()) where = store::file_store{directory};
/// @endcode
class any_store {
public:
    /// Holds no store.
    any_store() noexcept = default;
    /// Takes a store.
    // It is a store itself: that must be ruled out before the concept is asked.
    template <typename S>
        requires(!std::same_as<S, any_store> && Store<S>)
    any_store(S held) // NOLINT: every store is an any_store
        : held_{new model<S>{std::move(held)}} {}

    /// Returns whether there is a store.
    [[nodiscard]] explicit operator bool() const noexcept { return held_ != nullptr; }

    /// Returns the name of the store, or "none".
    [[nodiscard]] std::string_view name() const noexcept { return held_ ? held_->name() : std::string_view{"none"}; }
    /// Calls the function of the store.
    /// @{
    [[nodiscard]] PEERKIT_DECL result<void> claim() noexcept;
    [[nodiscard]] PEERKIT_DECL result<loaded_state> load() noexcept;
    [[nodiscard]] PEERKIT_DECL result<void> save(stored_state const& state) noexcept;
    /// @}

private:
    struct base {
        base() = default;
        base(base const&) = delete;
        base& operator=(base const&) = delete;
        virtual ~base() = default;
        [[nodiscard]] virtual std::string_view name() const noexcept = 0;
        [[nodiscard]] virtual result<void> claim() = 0;
        [[nodiscard]] virtual result<loaded_state> load() = 0;
        [[nodiscard]] virtual result<void> save(stored_state const& state) = 0;
    };
    template <typename S>
    struct model final : base {
        explicit model(S&& from) noexcept : store{std::move(from)} {}
        [[nodiscard]] std::string_view name() const noexcept override { return store.name(); }
        [[nodiscard]] result<void> claim() override { return store.claim(); }
        [[nodiscard]] result<loaded_state> load() override { return store.load(); }
        [[nodiscard]] result<void> save(stored_state const& state) override { return store.save(state); }
        S store;
    };

    template <typename Result, typename Call>
    [[nodiscard]] static Result guarded(Call call) noexcept {
#if defined(__cpp_exceptions)
        try {
            return call();
        } catch (...) {
            return fail(store_error::threw);
        }
#else
        return call();
#endif
    }

    std::unique_ptr<base> held_;
};

static_assert(check_store<any_store>());

} // namespace store
PEERKIT_END_NAMESPACE

#ifndef PEERKIT_COMPILED
#    include <peerkit/store/detail/any_store.ipp>
#endif

#endif
