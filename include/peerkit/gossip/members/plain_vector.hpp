// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// A minimal vector that is cheap to compile.
#ifndef PEERKIT_GOSSIP_MEMBERS_PLAIN_VECTOR_HPP
#define PEERKIT_GOSSIP_MEMBERS_PLAIN_VECTOR_HPP

#include <peerkit/detail/config.hpp>

#include <cstddef>
#include <new>
#include <span>
#include <type_traits>
#include <utility>

PEERKIT_BEGIN_NAMESPACE
namespace membership::detail {

/// The subset of `std::vector` that the engine's private lists need. Each instantiation generates about ten functions
/// instead of about a hundred. It grows by doubling, and a failed allocation changes nothing. Like `std::vector`, it
/// checks indexes if `_GLIBCXX_ASSERTIONS` is defined.
template <typename T>
class plain_vector {
public:
    plain_vector() noexcept = default;
    plain_vector(plain_vector const& other) : plain_vector{} {
        reserve(other.size_);
        for (T const& value : other) push_back(value);
    }
    plain_vector(plain_vector&& other) noexcept
        : values_{other.values_}, size_{other.size_}, capacity_{other.capacity_} {
        other.values_ = nullptr;
        other.size_ = other.capacity_ = 0;
    }
    plain_vector& operator=(plain_vector other) noexcept {
        std::swap(values_, other.values_);
        std::swap(size_, other.size_);
        std::swap(capacity_, other.capacity_);
        return *this;
    }
    ~plain_vector() {
        clear();
        ::operator delete(values_);
    }

    [[nodiscard]] std::size_t size() const noexcept { return size_; }
    [[nodiscard]] bool empty() const noexcept { return size_ == 0; }
    [[nodiscard]] std::size_t capacity() const noexcept { return capacity_; }
    [[nodiscard]] T* begin() noexcept { return values_; }
    [[nodiscard]] T* end() noexcept { return values_ + size_; }
    [[nodiscard]] T const* begin() const noexcept { return values_; }
    [[nodiscard]] T const* end() const noexcept { return values_ + size_; }
    [[nodiscard]] T& operator[](std::size_t i) noexcept { return values_[checked(i)]; }
    [[nodiscard]] T const& operator[](std::size_t i) const noexcept { return values_[checked(i)]; }
    [[nodiscard]] T& back() noexcept { return (*this)[size_ - 1]; }

    /// Returns the first matching element, or null.
    template <typename Predicate>
    [[nodiscard]] T* find_if(Predicate matches) const {
        for (std::size_t i = 0; i < size_; ++i) {
            if (matches(values_[i])) return values_ + i;
        }
        return nullptr;
    }

    void reserve(std::size_t count) {
        static_assert(std::is_nothrow_move_constructible_v<T> && alignof(T) <= alignof(std::max_align_t));
        if (count <= capacity_) return;
        T* const larger = static_cast<T*>(::operator new(count * sizeof(T)));
        for (std::size_t i = 0; i < size_; ++i) {
            ::new (larger + i) T(std::move(values_[i]));
            values_[i].~T();
        }
        ::operator delete(values_);
        values_ = larger;
        capacity_ = count;
    }
    T& emplace_back() {
        std::size_t const at = size_;
        T* const element = ::new (reserve_back()) T();
        size_ = at + 1;
        return *element;
    }
    void push_back(T value) {
        ::new (reserve_back()) T(std::move(value));
        ++size_;
    }
    /// Appends copies of `value` until the size is `count`, without reserving spare capacity.
    void fill_up(std::size_t count, T const& value) {
        reserve(count);
        for (; size_ < count; ++size_) ::new (values_ + size_) T(value);
    }
    /// Inserts before index `at`.
    T& insert(std::size_t at, T value) {
        push_back(value);
        for (std::size_t i = size_ - 1; i > at; --i) values_[i] = std::move(values_[i - 1]);
        return (*this)[at] = std::move(value);
    }

    void clear() noexcept { truncate(0); }
    void pop_back() noexcept { truncate(checked(size_ - 1)); }
    /// Removes `count` elements starting at `first`, preserving the order of the rest.
    void erase(T* first, std::size_t count = 1) noexcept {
        if (count == 0) return;
        for (; first + count != end(); ++first) *first = std::move(first[count]);
        truncate(size_ - count);
    }
    /// Removes the matching elements. The predicate is called exactly once per element, in order.
    template <typename Predicate>
    void erase_if(Predicate should_erase) {
        std::size_t kept = 0;
        for (std::size_t i = 0; i < size_; ++i) {
            if (!should_erase(values_[i])) values_[kept++] = values_[i];
        }
        truncate(kept);
    }

private:
    [[nodiscard]] std::size_t checked(std::size_t i) const noexcept {
#ifdef _GLIBCXX_ASSERTIONS
        (void)std::span<T>{values_, size_}[i]; // the standard library checks it
#endif
        return i;
    }
    void truncate(std::size_t count) noexcept {
        for (std::size_t i = count; i < size_; ++i) values_[i].~T();
        size_ = count;
    }
    [[nodiscard]] void* reserve_back() {
        if (size_ == capacity_) reserve(size_ == 0 ? 1 : 2 * size_);
        return values_ + size_;
    }

    T* values_ = nullptr;
    std::size_t size_ = 0;
    std::size_t capacity_ = 0;
};

} // namespace membership::detail
PEERKIT_END_NAMESPACE

#endif
