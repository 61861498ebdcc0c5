// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Shared ownership of an immutable value, in half the size of a std::shared_ptr.
#ifndef PEERKIT_GOSSIP_MEMBERS_COUNTED_PTR_HPP
#define PEERKIT_GOSSIP_MEMBERS_COUNTED_PTR_HPP

#include <peerkit/detail/config.hpp>

#include <atomic>
#include <cstddef>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace membership::detail {

/// An intrusive reference-counted pointer, for fields that every member has. Copies may live on different threads.
template <typename T>
class counted_ptr {
public:
    counted_ptr() noexcept = default;
    explicit counted_ptr(T value) : block_{new block{std::move(value)}} {}
    counted_ptr(counted_ptr const& other) noexcept : block_{other.block_} {
        if (block_ != nullptr) block_->owners.fetch_add(1, std::memory_order_relaxed);
    }
    counted_ptr(counted_ptr&& other) noexcept : block_{std::exchange(other.block_, nullptr)} {}
    counted_ptr& operator=(counted_ptr other) noexcept {
        std::swap(block_, other.block_);
        return *this;
    }
    ~counted_ptr() {
        if (block_ != nullptr && block_->owners.fetch_sub(1, std::memory_order_acq_rel) == 1) delete block_;
    }

    [[nodiscard]] explicit operator bool() const noexcept { return block_ != nullptr; }
    [[nodiscard]] T const* operator->() const noexcept { return &block_->value; }

    /// Compares identity, not values.
    [[nodiscard]] friend bool operator==(counted_ptr const&, counted_ptr const&) noexcept = default;

private:
    struct block {
        T value;
        std::atomic<std::size_t> owners{1};
    };

    block* block_ = nullptr;
};

} // namespace membership::detail
PEERKIT_END_NAMESPACE

#endif
