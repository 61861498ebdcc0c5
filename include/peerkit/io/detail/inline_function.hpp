// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A move-only function wrapper that never allocates.
#ifndef PEERKIT_IO_DETAIL_INLINE_FUNCTION_HPP
#define PEERKIT_IO_DETAIL_INLINE_FUNCTION_HPP

#include <peerkit/detail/config.hpp>

#include <concepts>
#include <cstddef>
#include <new>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace net::detail {

template <typename Signature, std::size_t Capacity>
class inline_function;

/// Holds any function object of up to `Capacity` bytes in place, to be called at most once. Each stored type costs the
/// compiler three small functions, whereas Asio instantiates 30 to 150 for each type of handler.
template <typename Result, typename... Args, std::size_t Capacity>
class inline_function<Result(Args...), Capacity> {
    static constexpr std::size_t alignment = 8;

public:
    template <typename Function>
    static constexpr bool fits = sizeof(Function) <= Capacity && alignof(Function) <= alignment;

    template <typename Function>
        requires(!std::same_as<Function, inline_function>)
    inline_function(Function function) : operations_{&operations_for<Function>} { // NOLINT(*-explicit-*, *-member-init)
        static_assert(fits<Function>, "peerkit: the function object is too large; capture less or by reference");
        ::new (static_cast<void*>(storage_)) Function(std::move(function));
    }
    /// Leaves `other` empty. If the function object's move throws, `other` keeps it.
    inline_function(inline_function&& other)
        : operations_{other.operations_} { // NOLINT(*-noexcept-move-*, *-member-init)
        if (operations_ != nullptr) operations_->relocate(other.storage_, storage_);
        other.operations_ = nullptr;
    }
    inline_function& operator=(inline_function&&) = delete;
    ~inline_function() {
        if (operations_ != nullptr) operations_->relocate(storage_, nullptr);
    }

    /// Calls the function object as an rvalue, as Asio calls handlers.
    Result operator()(Args... args) { return operations_->call(storage_, std::forward<Args>(args)...); }

private:
    struct operations {
        Result (*call)(void* function, Args&&... args);
        void (*relocate)(void* from, void* to); ///< only destroys if `to` is null
    };

    template <typename Function>
    static Result call(void* function, Args&&... args) {
        return static_cast<Result>(std::move(*static_cast<Function*>(function))(std::forward<Args>(args)...));
    }
    template <typename Function>
    static void relocate(void* from, void* to) {
        auto* const function = static_cast<Function*>(from);
        if (to != nullptr) ::new (to) Function(std::move(*function));
        function->~Function();
    }
    template <typename Function>
    static constexpr operations operations_for{&call<Function>, &relocate<Function>};

    operations const* operations_;
    alignas(alignment) std::byte storage_[Capacity]; // NOLINT(*-avoid-c-arrays)
};

} // namespace net::detail
PEERKIT_END_NAMESPACE

#endif
