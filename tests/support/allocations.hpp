// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Counts what this program allocates, and lets a chosen allocation fail; for the tests of the pure layers.
#ifndef PEERKIT_TESTS_SUPPORT_ALLOCATIONS_HPP
#define PEERKIT_TESTS_SUPPORT_ALLOCATIONS_HPP

#include <cstdint>
#include <new>

namespace tests::allocations {

/// Calls of operator new so far, by any thread. Under a sanitizer, the `std::nothrow` forms are not counted.
[[nodiscard]] std::uint64_t count() noexcept;
#if defined(__GLIBC__)
/// Bytes that the program holds on the heap. Under a sanitizer, the overhead of the allocator is not included.
[[nodiscard]] std::uint64_t bytes_in_use() noexcept;
#endif

/// While it lives, one allocation of this thread throws `std::bad_alloc`: the one after `successes` others.
class failing {
public:
    explicit failing(std::uint64_t successes) noexcept;
    failing(failing const&) = delete;
    failing& operator=(failing const&) = delete;
    ~failing();
};

/// Runs `act` on a fresh `make()` with the first allocation failing, then with the second, and so on until none fails.
/// Calls `check(state, failed)` after each run. Gives the number of allocations that failed.
template <typename Make, typename Act, typename Check>
std::uint64_t fail_each(Make make, Act act, Check check) {
    for (std::uint64_t successes = 0;; ++successes) {
        auto state = make();
        bool failed = false;
        try {
            failing const one{successes};
            act(state);
        } catch (std::bad_alloc const&) {
            failed = true;
        }
        check(state, failed);
        if (!failed) return successes;
    }
}

} // namespace tests::allocations

#endif
