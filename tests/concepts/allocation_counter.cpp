// Part of peerkit. Distributed under the Boost Software License 1.0 (see LICENSE).
// Tests of the replaced operator new. If it did not count, no check of allocations could fail.
#include <support/allocations.hpp>

#include <doctest/doctest.h>

#include <cstdint>
#include <new>

namespace {

/// The volatile pointer keeps the compiler from removing the allocations.
template <typename... Alignment>
void allocate_object_and_array(Alignment... alignment) {
    void* volatile made = ::operator new(64, alignment...);
    ::operator delete(made, alignment...);
    made = ::operator new[](64, alignment...);
    ::operator delete[](made, alignment...);
}

} // namespace

TEST_CASE("the counter of allocations counts objects and arrays") {
    std::uint64_t const before = tests::allocations::count();
    allocate_object_and_array();
    std::uint64_t const after = tests::allocations::count();
    CHECK(after - before == 2);
}

TEST_CASE("each allocation can be made to throw") {
    auto const failures = [](auto... alignment) {
        return tests::allocations::fail_each([] { return false; },
                                             [&](bool& finished) {
                                                 allocate_object_and_array(alignment...);
                                                 finished = true;
                                             },
                                             [](bool finished, bool failed) { CHECK(finished != failed); });
    };
    CHECK(failures() == 2);
#if !defined(_WIN32) // the aligned forms are not replaced there
    CHECK(failures(std::align_val_t{64}) == 2);
#endif
}
