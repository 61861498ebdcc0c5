// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Replaces operator new of a whole test program to count what it is asked for.
#include <support/allocations.hpp>

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <new>

#if defined(__GLIBC__)
#    include <malloc.h>
#endif

#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
#    define PEERKIT_TESTS_SANITIZED 1
#elif defined(__has_feature)
#    if __has_feature(address_sanitizer) || __has_feature(thread_sanitizer) || __has_feature(memory_sanitizer)
#        define PEERKIT_TESTS_SANITIZED 1
#    endif
#endif
#ifndef PEERKIT_TESTS_SANITIZED
#    define PEERKIT_TESTS_SANITIZED 0
#endif

namespace {

std::atomic<std::uint64_t> allocated{0};
thread_local std::int64_t left_until_failure = -1; // negative: none fails

} // namespace

std::uint64_t tests::allocations::count() noexcept { return allocated.load(std::memory_order_relaxed); }
tests::allocations::failing::failing(std::uint64_t successes) noexcept {
    left_until_failure = static_cast<std::int64_t>(successes);
}
tests::allocations::failing::~failing() { left_until_failure = -1; }

#if defined(__GLIBC__) && PEERKIT_TESTS_SANITIZED
extern "C" std::size_t __sanitizer_get_current_allocated_bytes(); // g++ has no header for it
std::uint64_t tests::allocations::bytes_in_use() noexcept { return __sanitizer_get_current_allocated_bytes(); }
#elif defined(__GLIBC__)
std::uint64_t tests::allocations::bytes_in_use() noexcept {
    auto const info = mallinfo2();
    return info.uordblks + info.hblkhd;
}
#endif

namespace {
void count_one() {
    allocated.fetch_add(1, std::memory_order_relaxed);
    if (left_until_failure >= 0 && left_until_failure-- == 0) throw std::bad_alloc{};
}
} // namespace

#if PEERKIT_TESTS_SANITIZED
namespace {
void* or_throw(void* made) { return made != nullptr ? made : throw std::bad_alloc{}; }
} // namespace

// The sanitizer keeps the nothrow forms and operator delete, so it still checks that each delete matches its new.
void* operator new(std::size_t size) {
    count_one();
    return or_throw(operator new(size, std::nothrow));
}
void* operator new[](std::size_t size) {
    count_one();
    return or_throw(operator new[](size, std::nothrow));
}
void* operator new(std::size_t size, std::align_val_t alignment) {
    count_one();
    return or_throw(operator new(size, alignment, std::nothrow));
}
void* operator new[](std::size_t size, std::align_val_t alignment) {
    count_one();
    return or_throw(operator new[](size, alignment, std::nothrow));
}
#else
// The forms for arrays and without exceptions end here too.
void* operator new(std::size_t size) {
    count_one();
    if (void* const made = std::malloc(size == 0 ? 1 : size)) return made;
    throw std::bad_alloc{};
}
void operator delete(void* gone) noexcept { std::free(gone); }
void operator delete(void* gone, std::size_t) noexcept { std::free(gone); }
#    if !defined(_WIN32) // it has no aligned_alloc
void* operator new(std::size_t size, std::align_val_t alignment) {
    count_one();
    std::size_t const step = static_cast<std::size_t>(alignment);
    if (void* const made = std::aligned_alloc(step, (size + step - 1) / step * step)) return made;
    throw std::bad_alloc{};
}
void operator delete(void* gone, std::align_val_t) noexcept { std::free(gone); }
void operator delete(void* gone, std::size_t, std::align_val_t) noexcept { std::free(gone); }
#    endif
#endif
#undef PEERKIT_TESTS_SANITIZED
